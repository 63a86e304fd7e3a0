package e2e_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/daemonplan/daemonplan/examples/drain/gate"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// drainLimit lets a user of one namespace remove the policy and request all nodes. Each node has a pod of another namespace.
func (r *methodRunner) drainLimit(t *testing.T) {
	t.Parallel()
	s, other := newFixture(t, r.plane, "drain", 4), newFixture(t, r.plane, "drain-other", 0)
	s.create(r.policy("gate: " + s.drainedLabel()))
	other.createWorkloads(s.node(0), s.node(1), s.node(2), s.node(3))
	g := gate.Gate{Client: s.drainAccount(), Namespace: s.ns, Name: daemonSetName, Label: s.drainedLabel()}
	s.waitForEnd()
	s.requestAllAsUser()

	for _, limit := range []int{0, 2} {
		g.MaxHeld = limit
		want := []string{s.node(0), s.node(1)}[:max(limit, 1)]
		s.eventually("the held nodes are drained", func() (bool, string) {
			time.Sleep(200 * time.Millisecond)
			err := g.Sync(s.ctx, time.Now())
			return len(s.nodesWith(func(node corev1.Node) bool { return node.Labels[g.Label] == "forged" })) >= len(want), fmt.Sprint(err)
		})
		for range 4 {
			require.ErrorContains(t, g.Sync(s.ctx, time.Now()), "nodes that wait")
		}
		assert.Equal(t, want, s.nodesWith(func(node corev1.Node) bool { return node.Spec.Unschedulable }))
		left := other.allPods()
		assert.Len(t, left, 4-len(want))
		for _, pod := range left {
			assert.NotContains(t, want, pod.Spec.NodeName)
			assert.Nil(t, pod.DeletionTimestamp, pod.Name)
		}
	}
}

// requestAllAsUser acts with rights in the namespace only.
func (s *fixture) requestAllAsUser() {
	s.kubectl("", "create", "role", "user", "--verb=patch", "--resource=pods,daemonsets.apps")
	s.kubectl("", "create", "rolebinding", "user", "--role=user", "--user="+s.ns+"-user")
	user := s.clientOf(s.ns + "-user")
	_, err := user.CoreV1().Nodes().Patch(s.ctx, s.node(0), types.MergePatchType, []byte("{}"), metav1.PatchOptions{})
	require.True(s.t, apierrors.IsForbidden(err), "the user has no rights on nodes: %v", err)
	s.eventually("the user removes the policy", func() (bool, string) {
		patch := fmt.Appendf(nil, `{"metadata": {"annotations": {%q: null}}}`, policy.Annotation)
		_, err := user.AppsV1().DaemonSets(s.ns).Patch(s.ctx, daemonSetName, types.MergePatchType, patch, metav1.PatchOptions{})
		return err == nil, fmt.Sprint(err)
	})
	s.eventually("steer has handed back, and withdraws no requests", func() (bool, string) {
		steered := condition(s.get(), "Steered")
		return steered.Status != corev1.ConditionTrue, fmt.Sprint(steered)
	})
	for _, pod := range s.allPods() {
		patch := fmt.Appendf(nil, `{"metadata": {"labels": {%q: "forged"}}}`, rollout.RequestLabel)
		_, err := user.CoreV1().Pods(s.ns).Patch(s.ctx, pod.Name, types.MergePatchType, patch, metav1.PatchOptions{})
		require.NoError(s.t, err)
	}
}

// createWorkloads creates a pod on each node. The pods have a controller, which never replaces them.
func (s *fixture) createWorkloads(nodes ...string) {
	owner, err := s.client.CoreV1().ConfigMaps(s.ns).Create(s.ctx, &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: "owner"}}, metav1.CreateOptions{})
	require.NoError(s.t, err)
	for _, node := range nodes {
		_, err := s.client.CoreV1().Pods(s.ns).Create(s.ctx, &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{
				Name: node, OwnerReferences: []metav1.OwnerReference{*metav1.NewControllerRef(owner, corev1.SchemeGroupVersion.WithKind("ConfigMap"))},
			},
			Spec: corev1.PodSpec{
				NodeName: node, TerminationGracePeriodSeconds: new(int64(1)),
				Containers: []corev1.Container{{Name: "main", Image: "registry.example/other:v1"}},
			},
		}, metav1.CreateOptions{})
		require.NoError(s.t, err)
	}
}

func (s *fixture) nodesWith(match func(corev1.Node) bool) []string {
	list, err := s.client.CoreV1().Nodes().List(s.ctx, metav1.ListOptions{LabelSelector: pool + "=" + s.ns})
	require.NoError(s.t, err)
	var names []string
	for node := range slices.Values(list.Items) {
		if match(node) {
			names = append(names, node.Name)
		}
	}
	return names
}
