package e2e_test

import (
	"slices"
	"time"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/simulate"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/rollout/policy"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// outcome says what an update has done to the nodes that existed before it.
type outcome struct {
	broken    int // nodes that are deleted, are down or have no ready pod
	untouched int // nodes that have only the pod from before
}

func outcomeOf(before, after daemonset.Objects) outcome {
	var o outcome
	for _, node := range before.Nodes {
		pods := slices.DeleteFunc(slices.Clone(after.Pods), func(p *corev1.Pod) bool { return p.Spec.NodeName != node.Name })
		works := slices.ContainsFunc(after.Nodes, func(n *corev1.Node) bool { return n.Name == node.Name && len(n.Spec.Taints) == 0 })
		if !works || !slices.ContainsFunc(pods, hasReadyCondition) {
			o.broken++
		}
		if len(pods) == 1 && slices.ContainsFunc(before.Pods, func(p *corev1.Pod) bool { return p.UID == pods[0].UID }) {
			o.untouched++
		}
	}
	return o
}

func hasReadyCondition(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue
	})
}

// prediction is a simulation that starts with the objects of a fixture.
type prediction struct {
	before daemonset.Objects
	result simulate.Result
}

// changeAndPredict changes the DaemonSet, and simulates this with the pods, nodes and revisions from before the change.
func (s *fixture) changeAndPredict(change func(*appsv1.DaemonSet), model simulate.Model) prediction {
	s.t.Helper()
	before := s.objects()
	before.DaemonSet = s.change(change)
	return s.predict(before, model)
}

func (s *fixture) predict(before daemonset.Objects, model simulate.Model) prediction {
	s.t.Helper()
	model.Start.Min = time.Second
	result, err := simulate.Run(s.ctx, daemonset.Snapshot{Objects: before, Now: time.Now()}, simulate.Options{
		Model: model, Steer: steer.IsRequested(before.DaemonSet),
		Plan: daemonset.Options{Policy: policy.FromAnnotation(policy.Annotation)},
	})
	require.NoError(s.t, err)
	return prediction{before, result}
}

// assertOutcome checks the cluster and the simulation.
func (s *fixture) assertOutcome(p prediction, want outcome) {
	s.t.Helper()
	assert.Equal(s.t, want, outcomeOf(p.before, s.objects()), "in the cluster")
	assert.Equal(s.t, want, outcomeOf(p.before, p.result.Final.Objects), "in the simulation")
	assert.Empty(s.t, p.result.Audit.Violations)
}

func (s *fixture) objects() daemonset.Objects {
	s.t.Helper()
	nodes, err := s.client.CoreV1().Nodes().List(s.ctx, metav1.ListOptions{LabelSelector: pool + "=" + s.ns})
	require.NoError(s.t, err)
	revisions, err := s.client.AppsV1().ControllerRevisions(s.ns).List(s.ctx, metav1.ListOptions{})
	require.NoError(s.t, err)
	return daemonset.Objects{DaemonSet: s.get(), Nodes: pointers(nodes.Items), Pods: pointers(s.allPods()), Revisions: pointers(revisions.Items)}
}

func pointers[T any](items []T) []*T {
	list := make([]*T, len(items))
	for i := range items {
		list[i] = &items[i]
	}
	return list
}

// settlesIn waits until the update has a phase and no pod changes. It returns the message of the phase.
func (s *fixture) settlesIn(phase steer.Phase) string {
	s.t.Helper()
	s.waitForPhase(phase)
	s.waitUntilIdle()
	return s.waitForPhase(phase)
}
