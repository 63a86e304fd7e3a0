package status_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset/status"
)

// TestEvictions gives each deleted pod the events that real programs write.
func TestEvictions(t *testing.T) {
	const scaleDown, descheduler = "ScaleDown: deleting pod for node scale down", "sigs.k8s.io.descheduler"
	for _, tt := range []struct {
		reporter string
		events   []string
		evicts   bool
	}{
		{"cluster-autoscaler", []string{scaleDown}, true},
		{"cluster-autoscaler", []string{scaleDown, "ScaleDownFailed: failed to delete pod for ScaleDown"}, false},
		{"cluster-autoscaler", []string{"NotTriggerScaleUp: pod didn't trigger scale-up"}, false},
		{descheduler, []string{"EvictionFailed: pod eviction from a node by sigs.k8s.io/descheduler failed: total eviction limit exceeded (1)"}, false},
		{descheduler, []string{"RemoveFailedPods: pod evicted from a node by sigs.k8s.io/descheduler"}, true},
		{"karpenter", []string{"Evicted: Evicted pod: Underutilized"}, true},
		{"karpenter", []string{"Disrupted: Deleting the pod to accommodate the terminationTime of the node"}, true},
		{"node-drainer", []string{"Drain: cannot evict pod"}, false},
		{"taint-eviction-controller", []string{"TaintManagerEviction: Marking for deletion Pod demo/agent"}, true},
	} {
		steps := []step{ready, young, ownerEvent("SuccessfulCreate: Created pod", 0, minute), times(40, 2*time.Hour)}
		for _, text := range tt.events {
			steps = append(steps, removedPods(9, "agent", tt.reporter, text))
		}
		s := newSnapshot(t, func(*corev1.Pod, *corev1.Node) {})
		for _, change := range steps {
			change(&s.Objects)
		}
		r, err := status.FromSnapshot(s, status.Options{})
		require.NoError(t, err)
		require.NotEmpty(t, r.Problems)
		assert.Equal(t, tt.evicts, strings.Contains(r.Problems[0].Next, tt.reporter), tt.events)
	}
}
