package e2e_test

import (
	"strconv"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/examples/e2e/controlplane"
	"github.com/daemonplan/daemonplan/examples/e2e/witness"
)

func updateScenarios() []scenario {
	one, none := intstr.FromInt(1), intstr.FromInt(0)
	return []scenario{
		{
			name: "max-unavailable-1", description: "the controller updates one node at a time", nodes: 4,
			run: func(s *fixture) { s.update(one, none) },
		},
		{
			name: "max-unavailable-50", description: "a percentage refers to the desired number of pods, rounded up", nodes: 5,
			run: func(s *fixture) { s.update(intstr.FromString("50%"), none) },
		},
		{
			name: "max-surge-1", description: "with maxSurge every node always has an available pod", nodes: 4,
			run: func(s *fixture) {
				since := s.update(none, one)
				assert.Zero(s.t, s.worst(since), "no node is without an available pod during the update")
			},
		},
		{
			name: "max-surge-all", description: "maxSurge of 100% updates all nodes at the same time", nodes: 4,
			run: func(s *fixture) {
				since := s.update(none, intstr.FromString("100%"))
				assert.Zero(s.t, s.worst(since), "no node is without an available pod during the update")
			},
		},
		{
			name: "min-ready", description: "the next node waits until the new pod has been ready for minReadySeconds", nodes: 3,
			run: func(s *fixture) {
				s.create(rollingUpdate(one, none), func(ds *appsv1.DaemonSet) { ds.Spec.MinReadySeconds = 2 })
				s.waitForStatus(complete(3))
				s.change(image("v2"))
				s.waitForStatus(complete(3))
			},
		},
		{
			name: "on-delete", description: "a pod is updated when the user deletes it", nodes: 3,
			run: func(s *fixture) {
				s.create(func(ds *appsv1.DaemonSet) {
					ds.Spec.UpdateStrategy = appsv1.DaemonSetUpdateStrategy{Type: appsv1.OnDeleteDaemonSetStrategyType}
				})
				s.waitForStatus(complete(3))
				s.change(image("v2"))
				old := complete(3)
				old.updated = 0
				s.waitForStatus(old)
				s.waitUntilIdle()
				assert.Equal(s.t, "0=v1 1=v1 2=v1", s.images())
				s.deletePod(s.node(1))
				old.updated = 1
				s.waitForStatus(old)
				s.recordResult("images %s, revisions %s", s.images(), s.revisions())
			},
		},
		{
			name: "paused-by-broken-image", description: "an update whose pods never become ready stops at maxUnavailable, and a rollback keeps the pods that were not updated", nodes: 4,
			run: func(s *fixture) {
				s.create(rollingUpdate(one, none))
				s.waitForStatus(complete(4))
				before := s.uids()
				s.change(neverReady("v2"))
				s.waitForStatus(status{desired: 4, current: 4, ready: 3, updated: 1, available: 3, unavailable: 1})
				s.waitUntilIdle()
				s.waitForStatus(status{desired: 4, current: 4, ready: 3, updated: 1, available: 3, unavailable: 1})
				s.change(func(ds *appsv1.DaemonSet) {
					ds.Spec.Template.Annotations = nil
					image("v1")(ds)
				})
				s.waitForStatus(complete(4))
				assert.Equal(s.t, 3, countSamePods(before, s.uids()))
				s.recordResult("revisions %s", s.revisions())
			},
		},
		{
			name: "broken-surge", description: "with maxSurge, outdated pods keep running if the updated pod never becomes ready", nodes: 3,
			run: func(s *fixture) {
				s.create(rollingUpdate(none, one))
				s.waitForStatus(complete(3))
				// The controller keeps the older of two outdated pods. Creation times are in whole seconds.
				// If they are equal, the controller keeps the pod whose name sorts first, even if it is not ready.
				time.Sleep(1100 * time.Millisecond)
				s.change(neverReady("v2"))
				s.eventually("one pod of the update is there", func() (bool, string) {
					n := len(s.allPods())
					return n == 4, ""
				})
				s.waitUntilIdle()
				assert.Len(s.t, s.allPods(), 4)
				assert.Equal(s.t, int32(3), s.get().Status.NumberAvailable)
				s.change(func(ds *appsv1.DaemonSet) { ds.Spec.Template.Annotations = nil })
				s.waitForStatus(complete(3))
			},
		},
		{
			name: "changed-midway", description: "if the template changes again during an update, all pods get the last template", nodes: 5,
			run: func(s *fixture) {
				s.create(rollingUpdate(one, none), slowUpdate)
				s.waitForStatus(complete(5))
				s.change(image("v2"))
				s.waitForUpdateStart()
				s.change(image("v3"))
				s.waitForStatus(complete(5))
				s.recordResult("images %s, revisions %s", s.images(), s.revisions())
			},
		},
	}
}

// update creates a DaemonSet, updates it to v2 with this maxUnavailable and maxSurge, and checks that all pods were
// replaced. It returns the resource version of the update.
func (s *fixture) update(unavailable, surge intstr.IntOrString) (since string) {
	s.t.Helper()
	nodes := int32(len(s.nodes()))
	s.create(rollingUpdate(unavailable, surge))
	s.waitForStatus(complete(nodes))
	before := s.uids()
	since = s.change(image("v2")).ResourceVersion
	s.waitForStatus(complete(nodes))
	assert.Zero(s.t, countSamePods(before, s.uids()))
	s.recordResult("images %s, revisions %s", s.images(), s.revisions())
	return since
}

// worst returns the highest number of nodes that had no available pod at the same time, since a resource version.
func (s *fixture) worst(since string) int {
	s.t.Helper()
	version, err := strconv.ParseUint(since, 10, 64)
	require.NoError(s.t, err)
	return witness.WorstUnavailable(s.witness.History(), s.get(), version)
}

// neverReady changes the template so that new pods never become ready.
func neverReady(version string) func(*appsv1.DaemonSet) {
	return func(ds *appsv1.DaemonSet) {
		image(version)(ds)
		ds.Spec.Template.Annotations = map[string]string{controlplane.NeverReady: "true"}
	}
}

// countSamePods returns the number of nodes that have the same pod before and after.
func countSamePods(before, after map[string]string) int {
	count := 0
	for node, uid := range before {
		if after[node] == uid {
			count++
		}
	}
	return count
}
