package main_test

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestComparisonTolerations requires that a taint changes no output if the operator Gt or Lt tolerates it.
func TestComparisonTolerations(t *testing.T) {
	data, err := os.ReadFile("testdata/problems.yaml")
	require.NoError(t, err)
	const template = "metadata: {labels: {app: agent}}\n"
	const tolerations = `tolerations: [{key: a, operator: Gt, value: "1"}, {key: b, operator: Lt, value: "9"}]`
	plain := string(data)
	for _, indent := range []string{"      ", "        "} { // of the DaemonSet and its revision
		spec := template + indent + "spec:\n"
		plain = strings.Replace(plain, spec, spec+indent+"  "+tolerations+"\n", 1)
	}
	tainted := func(value string) string {
		return strings.ReplaceAll(plain, "kind: Node\n",
			"kind: Node\n  spec: {taints: [{key: a, value: '5', effect: NoExecute}, {key: b, value: '"+value+"', effect: NoExecute}]}\n")
	}
	files := write(t, "plain.yaml", plain)
	for _, args := range [][]string{
		{"plan"}, {"explain"}, {"status"}, {"diff", "-with", files[0]}, {"simulate", "-image=agent=v2"}, {"simulate", "-image=agent=v2", "-steer"},
	} {
		args = append(args, "-f", "-")
		want := dsplan(plain, args...)
		assert.Equal(t, want, dsplan(tainted("5"), args...), args)
		assert.NotEqual(t, want, dsplan(tainted("9"), args...), args)
	}
}
