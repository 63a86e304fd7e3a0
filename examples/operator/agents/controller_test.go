package agents_test

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/simulate"
	"github.com/daemonplan/daemonplan/placement"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/examples/operator/agents"
)

// TestRollout simulates the first rollout on two nodes of different sizes. It needs no API server.
func TestRollout(t *testing.T) {
	cpu := func(quantity string) corev1.ResourceList {
		return corev1.ResourceList{corev1.ResourceCPU: resource.MustParse(quantity)}
	}
	node := func(name, capacity string) *corev1.Node {
		return &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name}, Status: corev1.NodeStatus{Capacity: cpu(capacity)}}
	}
	agent := &agents.NodeAgent{
		ObjectMeta: metav1.ObjectMeta{Namespace: "ops", Name: "logs", UID: "1", Generation: 1},
		Spec: agents.NodeAgentSpec{Image: "registry.example/logs:v1", Requests: []agents.SizeRequests{
			{Resources: cpu("50m")}, {MinCPU: resource.MustParse("8"), Resources: cpu("200m")},
		}},
	}
	result, err := simulate.Run(t.Context(), daemonset.Snapshot{
		Now:     time.Date(2026, 3, 10, 12, 0, 0, 0, time.UTC),
		Objects: daemonset.Objects{DaemonSet: agent.DaemonSet(), Nodes: []*corev1.Node{node("large", "8"), node("small", "2")}},
	}, simulate.Options{Plan: agents.PlanOptions()})
	require.NoError(t, err)
	require.Equal(t, simulate.Complete, result.Outcome)
	requests := map[string]string{}
	for _, pod := range result.Final.Objects.Pods {
		requests[pod.Spec.NodeName] = pod.Spec.Containers[0].Resources.Requests.Cpu().String()
	}
	require.Equal(t, map[string]string{"large": "200m", "small": "50m"}, requests)

	status := result.Final.Objects.DaemonSet.Status
	agent.SetDaemonSetStatus(status)
	require.True(t, meta.IsStatusConditionTrue(agent.Status.Conditions, "Ready"))
	status.NumberAvailable--
	agent.SetDaemonSetStatus(status)
	require.True(t, meta.IsStatusConditionFalse(agent.Status.Conditions, "Ready"))
}

func TestComparisonTolerations(t *testing.T) {
	spec := &corev1.PodSpec{Tolerations: []corev1.Toleration{{Key: "level", Operator: corev1.TolerationOpGt, Value: "1"}}}
	node := &corev1.Node{Spec: corev1.NodeSpec{Taints: []corev1.Taint{{Key: "level", Value: "5", Effect: corev1.TaintEffectNoExecute}}}}
	require.Equal(t, placement.Run, placement.NewMatcher(spec, agents.PlanOptions().Placement).Decide(node))
}

// TestReleased contains the keys, labels, annotations and reasons of stored objects. Never remove or change one.
func TestReleased(t *testing.T) {
	const requests = `[{"minCPU":"8","resources":{"cpu":"1"}}]`
	const stored = `{
		"metadata": {"name": "logs"},
		"spec": {"image": "logs", "nodeSelector": {"a": "b"}, "updateStrategy": {"type": "OnDelete"}, "requests": ` + requests + `},
		"status": {
			"nodes": {"currentNumberScheduled": 0, "numberMisscheduled": 0, "desiredNumberScheduled": 1, "numberReady": 0},
			"conditions": [{"type": "Ready", "status": "True", "reason": "Old", "message": "", "lastTransitionTime": null}]
		}
	}`
	var agent agents.NodeAgent
	require.NoError(t, json.Unmarshal([]byte(stored), &agent))
	written, err := json.Marshal(&agent)
	require.NoError(t, err)
	require.JSONEq(t, stored, string(written))
	template := agent.DaemonSet().Spec.Template
	require.Equal(t, "logs", template.Labels["agents.example.com/name"])
	require.Equal(t, requests, template.Annotations["agents.example.com/requests"])
	for desired, reason := range []string{"Complete", "Progressing"} {
		agent.Status.Nodes.DesiredNumberScheduled = int32(desired)
		agent.SetDaemonSetStatus(agent.Status.Nodes)
		require.Equal(t, reason, agent.Status.Conditions[0].Reason)
	}
}
