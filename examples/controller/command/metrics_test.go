package command_test

import (
	"strings"
	"testing"

	"github.com/daemonplan/daemonplan/rollout/policy"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestLeftOutNodesMetric(t *testing.T) {
	const metric = `daemonplan_rollout_left_out_nodes{name="agent",namespace="ops"} `
	down := func(name string) *corev1.Node {
		n := node(name)
		n.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionUnknown}}
		return n
	}
	ds := daemonSet("agent", "")
	ds.Annotations = map[string]string{policy.Annotation: "skipDownNodes: true"}
	client := newClient(node("a"), down("b"), down("c"), ds)
	p := start(t, client, "--listen=127.0.0.1:0")
	shows := func(text string) bool { return strings.Contains(p.get(t, "/metrics"), text) }
	eventually(t, func() bool { return shows(metric + "2\n") })

	_, err := client.CoreV1().Nodes().Update(t.Context(), node("b"), metav1.UpdateOptions{})
	require.NoError(t, err)
	eventually(t, func() bool { return shows(metric + "1\n") })

	require.NoError(t, client.AppsV1().DaemonSets("ops").Delete(t.Context(), "agent", metav1.DeleteOptions{}))
	eventually(t, func() bool { return !shows(metric) })
}
