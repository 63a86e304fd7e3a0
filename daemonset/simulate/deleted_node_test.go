package simulate_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/simulate"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/rollout"
)

// withEndedNode deletes a node that has a finalizer. Then its pods fail, and its kubelet reports this status.
func withEndedNode(s daemonset.Snapshot, index int, ready corev1.ConditionStatus) daemonset.Snapshot {
	deleted, ended := metav1.NewTime(s.Now.Add(time.Second)), metav1.NewTime(s.Now.Add(2*time.Second))
	s.Now = ended.Time
	s.Objects.Nodes, s.Objects.Pods = slices.Clone(s.Objects.Nodes), slices.Clone(s.Objects.Pods)
	node := s.Objects.Nodes[index].DeepCopy()
	node.DeletionTimestamp = &deleted
	if ready != corev1.ConditionTrue {
		node.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: ready, LastTransitionTime: ended}}
	}
	s.Objects.Nodes[index] = node
	for i, pod := range s.Objects.Pods {
		if pod.Spec.NodeName == node.Name {
			pod = pod.DeepCopy()
			pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionFalse, LastTransitionTime: ended}}
			s.Objects.Pods[i] = pod
		}
	}
	return s
}

func TestAuditAcceptsUpdateBesideEndedNode(t *testing.T) {
	gen.SkipInSmallRun(t)
	for i, spec := range []string{production, tolerant, tolerant + "\nprePull: true", pools, "canary: {nodes: 2}\nbakeTime: 10m"} {
		for _, steered := range []bool{false, true} {
			for _, running := range []time.Duration{time.Second, 5 * time.Minute, 11 * time.Minute} {
				t.Run(fmt.Sprint(i, "/", steered, "/", running), func(t *testing.T) {
					o := faulty(simulate.Model{})
					o.Steer, o.Limit = steered, running
					s := run(t, update(strategy{}, spec), o).Final
					o.Limit = 0
					for _, node := range []int{0, 1, 9} {
						for _, ready := range []corev1.ConditionStatus{corev1.ConditionUnknown, corev1.ConditionFalse, corev1.ConditionTrue} {
							r := run(t, withEndedNode(s, node, ready), o)
							assert.Empty(t, r.Audit.Violations, "node %d, Ready %s", node, ready)
							assert.Equal(t, rollout.Complete, r.Rollout.Phase, "node %d, Ready %s", node, ready)
						}
					}
				})
			}
		}
	}
}
