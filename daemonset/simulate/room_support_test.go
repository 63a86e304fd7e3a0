package simulate_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/diff"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/simulate"
	"github.com/daemonplan/daemonplan/placement/fit"
)

// TestSupportOfNodes checks that simulations and diffs agree about systems, features and devices.
func TestSupportOfNodes(t *testing.T) {
	device := plantest.Request("example.com/gpu", "1")
	for _, tt := range []struct {
		name            string
		give            plantest.DaemonSetOption
		scheduling      *fit.Options
		stuck, rejected bool
		want            string // part of the cause or the notes
	}{
		{
			name: "system", give: func(ds *appsv1.DaemonSet) { ds.Spec.Template.Spec.OS = &corev1.PodOS{Name: "windows"} },
			stuck: true, rejected: true, want: "spec.os requires",
		},
		{
			name: "label", give: func(ds *appsv1.DaemonSet) { ds.Spec.Template.Labels[corev1.LabelOSStable] = "windows" },
			stuck: true, rejected: true, want: "metadata.labels requires",
		},
		{
			name: "feature", stuck: true, want: "does not declare the feature RestartAll",
			give: func(ds *appsv1.DaemonSet) {
				ds.Spec.Template.Spec.Containers[0].RestartPolicyRules = []corev1.ContainerRestartRule{{Action: "RestartAllContainers"}}
			},
		},
		{name: "device", give: device, want: "assumed to fit where the node lists no example.com/gpu"},
		{name: "device without kube-scheduler", give: device, scheduling: &fit.Options{}, stuck: true, want: "insufficient example.com/gpu"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			v1, v2 := plantest.DaemonSet("ns/agent"), plantest.DaemonSet("ns/agent", tt.give)
			kubelet := func(n *corev1.Node) { n.Status.NodeInfo.KubeletVersion = "v1.37.2" }
			s := plantest.Snapshot(v2, v1, v2, plantest.Node("a", kubelet), plantest.Node("b", kubelet), plantest.Pod(v1, "a"), plantest.Pod(v1, "b"))
			o := daemonset.Options{Scheduling: tt.scheduling}
			result, err := simulate.Run(t.Context(), s, simulate.Options{Plan: o})
			require.NoError(t, err)
			checked, err := diff.CheckFit(s, o)
			require.NoError(t, err)

			assert.Equal(t, tt.stuck, result.Outcome != simulate.Complete, result.Outcome)
			assert.Equal(t, tt.stuck, len(result.Capacity.Stuck) == 2)
			assert.Equal(t, tt.stuck, len(checked.Stuck) == 2)
			for _, node := range result.Capacity.Stuck {
				assert.Equal(t, tt.rejected, node.Rejected)
			}
			assert.Contains(t, fmt.Sprint(result.Capacity), tt.want)
			assert.Contains(t, diff.DescribeFit(checked, -1), tt.want)
		})
	}
}
