package e2e_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/daemonplan/daemonplan/examples/e2e/witness"
)

// TestWitness checks that the witness reports violations. The test acts as a faulty controller, which creates two pods
// for one node and none for the other node.
func TestWitness(t *testing.T) {
	t.Parallel()
	s := newFixture(t, sharedPlane(t), "witness", 2)
	s.allowed = append(s.allowed, witness.Duplicate, witness.Missing)
	ds := s.create()
	for _, name := range []string{"one", "two"} {
		pod := &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Name: name, Labels: ds.Spec.Template.Labels, OwnerReferences: []metav1.OwnerReference{
				*metav1.NewControllerRef(ds, ds.GroupVersionKind()),
			}},
			Spec: *ds.Spec.Template.Spec.DeepCopy(),
		}
		pod.OwnerReferences[0].APIVersion, pod.OwnerReferences[0].Kind = "apps/v1", "DaemonSet"
		pod.Spec.NodeName = s.node(0)
		_, err := s.client.CoreV1().Pods(s.ns).Create(s.ctx, pod, metav1.CreateOptions{})
		require.NoError(t, err)
	}
	s.waitUntilIdle()
	var kinds []witness.Kind
	for _, violation := range witness.Check(s.witness.History()) {
		kinds = append(kinds, violation.Kind)
	}
	assert.Equal(t, []witness.Kind{witness.Duplicate, witness.Missing}, kinds)

	require.NoError(t, s.client.CoreV1().Pods(s.ns).Delete(s.ctx, "two", metav1.DeleteOptions{}))
	s.eventually("the witness records the deletion", func() (bool, string) {
		history := s.witness.History()
		return slices.ContainsFunc(history, func(c witness.Change) bool {
			return c.Type == watch.Deleted && c.Object.GetName() == "two"
		}), history.String()
	})
}
