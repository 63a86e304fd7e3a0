package control_test

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/control"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// Kubernetes v1.38 keeps podNetwork if an update omits it. The stable template without that field would be a new, isolated release.
func TestAbortUndoesPodNetwork(t *testing.T) {
	const isolated = `"podNetwork":"Isolated",`
	keepSpec := annotate(policy.Annotation, "keepSpec: true")
	for _, tt := range []struct {
		name, stable, rejected string // more fields of the pod spec
		give                   []edit
		want                   any // podNetwork in the patch
		template               bool
		warning                string
	}{
		{name: "steering", rejected: isolated, template: true, want: "Default", warning: "It is set to Default"},
		{name: "already Default", rejected: `"podNetwork":"Default",`, template: true, want: "Default", warning: "It is set to Default"},
		{name: "controller", rejected: isolated, give: []edit{runBy("daemonplan-controller")}, warning: "deploy podNetwork: Default in a template that works"},
		{name: "keepSpec", rejected: isolated, give: []edit{keepSpec}, warning: "deploy podNetwork: Default in a template that works"},
		{name: "back to hostNetwork, which drops the field", stable: `"hostNetwork":true,`, rejected: isolated, template: true},
		{name: "back to isolation", stable: isolated, rejected: `"podNetwork":"Default",`, template: true, want: "Isolated"},
		{name: "without the field", template: true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := canary(append(tt.give, func(o *daemonset.Objects) {
				for i, fields := range map[int]string{0: tt.stable, 2: tt.rejected} {
					data := &o.Revisions[i].Data
					data.Raw = bytes.Replace(data.Raw, []byte(`"containers"`), []byte(fields+`"containers"`), 1)
				}
				require.NoError(t, json.Unmarshal(o.Revisions[2].Data.Raw, o.DaemonSet))
			})...)
			c, err := control.Abort(s)
			require.NoError(t, err)
			patch, err := c.Patch(s.Objects.DaemonSet)
			require.NoError(t, err)
			var sent struct {
				Spec struct{ Template struct{ Spec map[string]any } }
			}
			require.NoError(t, json.Unmarshal(patch, &sent))
			require.Contains(t, string(patch), "1 reject ")
			require.Equal(t, tt.template, sent.Spec.Template.Spec["containers"] != nil)
			require.Equal(t, tt.want, sent.Spec.Template.Spec["podNetwork"])
			warnings := strings.Join(c.Warnings, " ")
			require.Contains(t, warnings, tt.warning)
			require.Equal(t, tt.warning != "", strings.Contains(warnings, "podNetwork"))
		})
	}
}

func TestSecondAbortLeavesTheRepairOfPodNetworkAlone(t *testing.T) {
	s := canary(func(o *daemonset.Objects) {
		o.Revisions[2].Data.Raw = bytes.Replace(o.Revisions[0].Data.Raw, []byte(`"containers"`), []byte(`"podNetwork":"Default","containers"`), 1)
		o.DaemonSet.Spec.Template = corev1.PodTemplateSpec{}
		require.NoError(t, json.Unmarshal(o.Revisions[2].Data.Raw, o.DaemonSet))
		var stored struct {
			Spec struct{ Template map[string]any }
		}
		require.NoError(t, json.Unmarshal(o.Revisions[2].Data.Raw, &stored))
		delete(stored.Spec.Template, "$patch")
		o.StoredTemplate, _ = json.Marshal(stored.Spec.Template)
	})
	_, err := control.Abort(s)
	require.ErrorContains(t, err, "already that of the stable revision")
}
