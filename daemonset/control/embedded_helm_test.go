package control_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/daemonset/control"
)

// TestAbortWarnsAboutHelmInsideAnotherProgram uses the field managers of Helm 3, which have the name of the running program.
func TestAbortWarnsAboutHelmInsideAnotherProgram(t *testing.T) {
	const (
		releaseField = `"f:metadata":{"f:annotations":{"f:meta.helm.sh/release-name":{}}}`
		installed    = `{` + releaseField + `,"f:spec":{"f:template":{}}}`
		terraform    = "terraform-provider-helm_v2.13.0_x5"
	)
	for _, tt := range []struct {
		name string
		give []edit
		want string // the tool in the warning; empty means no warning
	}{
		{"Terraform", []edit{managedBy(terraform, "Update", installed)}, terraform},
		{
			"Terraform after an upgrade of its provider",
			[]edit{managedBy("terraform-provider-helm_v2.12.1_x5", "Update", `{`+releaseField+`}`), managedBy(terraform, "Update", templateField)},
			terraform,
		},
		{"a program with any name", []edit{managedBy("installer", "Update", installed)}, "installer"},
		{"a user has taken the template from Helm", []edit{managedBy("installer", "Update", `{`+releaseField+`}`), managedBy("kubectl-edit", "Update", templateField)}, ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			change, err := control.Abort(canary(append(tt.give, annotate("meta.helm.sh/release-name", "agent"))...))
			require.NoError(t, err)
			warnings := strings.Join(change.Warnings, " ")
			require.Equal(t, tt.want != "", strings.Contains(warnings, "still has the bad release"), warnings)
			require.Contains(t, warnings, tt.want)
		})
	}
}
