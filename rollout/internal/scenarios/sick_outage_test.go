package scenarios_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/rollout"
)

// changeInTurn gives the pod of each node two restarts and a readiness. The controller sees each change by itself.
func (l *timeline) changeInTurn(order []int, ready corev1.ConditionStatus) {
	for _, i := range order {
		l.now = l.now.Add(time.Second)
		for _, p := range l.podsOn(numberedNodes(len(order))[i]) {
			l.changePod(p, func(p *corev1.Pod) {
				if len(p.Status.ContainerStatuses) > 0 {
					p.Status.ContainerStatuses[0].RestartCount = 2
					l.setReady(p, ready)
				}
			})
		}
		l.sync()
	}
	l.now = l.now.Truncate(10 * time.Second).Add(10 * time.Second)
	l.status = func(*corev1.Pod) string {
		return map[corev1.ConditionStatus]string{corev1.ConditionTrue: "ready", corev1.ConditionFalse: "unready"}[ready]
	}
	l.sync()
}

func TestOrderOfEventsInAnOutageDoesNotMatter(t *testing.T) {
	for _, tt := range []struct{ nodes, updated int }{{2, 1}, {3, 1}, {3, 2}, {6, 1}, {6, 3}} {
		for seed := range uint64(gen.Sample(20)) {
			random := rand.New(rand.NewPCG(seed, 0))
			fail, recovery := random.Perm(tt.nodes), random.Perm(tt.nodes)
			t.Run(fmt.Sprint(tt.updated, fail, recovery), func(t *testing.T) {
				l := newTimeline(t, tt.nodes, 1, production)
				l.release("v2")
				l.runUntil(tt.updated)
				l.run(20 * time.Second)
				l.changeInTurn(fail, corev1.ConditionFalse)
				l.run(2 * time.Minute)
				require.Contains(t, l.plan.Rollout.Message, "Old pods have begun to fail")
				require.Empty(t, l.plan.Rollout.LeftOut)
				require.Len(t, l.nodesWith("v2"), tt.updated)
				l.changeInTurn(recovery, corev1.ConditionTrue)
				l.run(20 * time.Minute)
				l.requireUnattended("")
			})
		}
	}
}

func TestReleaseInAShortOutageTakesOneNode(t *testing.T) {
	for _, nodes := range []int{2, 3, 6} {
		for _, isBad := range []bool{false, true} {
			t.Run(fmt.Sprint(nodes, " nodes, bad ", isBad), func(t *testing.T) {
				l := newTimeline(t, nodes, 1, production)
				end, reached := l.now.Add(4*time.Minute), map[string]bool{}
				l.crashOn(func(node, image string) bool {
					if image == "v2" {
						reached[node] = true
					}
					return l.now.Before(end) || isBad && image == "v2"
				})
				l.run(time.Minute)
				l.release("v2")
				l.run(30 * time.Minute)
				if !isBad {
					l.requireUnattended("")
					return
				}
				require.Len(t, reached, 1)
				require.True(t, l.rollback)
				require.Equal(t, nodes, l.available())
			})
		}
	}
}

// TestLongOutageLooksLikeBadCanary shows why a second sick canary follows after two deadlines. In one cluster, an outage ends later,
// and the release is bad. In the other, the stable pods never recover, and their fix fails only on the first canary.
func TestLongOutageLooksLikeBadCanary(t *testing.T) {
	outage, badCanary := newTimeline(t, 4, 1, production), newTimeline(t, 4, 1, production)
	outage.crashImages("v1", "v2")
	badCanary.crashOn(func(node, image string) bool { return image == "v1" || node == "n00" })
	for _, l := range []*timeline{outage, badCanary} {
		l.run(time.Minute)
		l.release("v2")
		l.runUntil(2)
	}
	require.Equal(t, outage.snapshotNow(), badCanary.snapshotNow())

	badCanary.run(20 * time.Minute)
	badCanary.requireUnattended("Sick=n00")
	outage.run(time.Minute)
	outage.crashImages("v2")
	for range 20 {
		outage.run(time.Minute)
		require.False(t, slices.Contains(outage.nodesWith("v2"), "n02"), "no third node follows")
	}
	require.True(t, outage.rollback)
	outage.requirePhase(rollout.Complete)
}

func TestOneHealedNodeIsNoOutage(t *testing.T) {
	l := newTimeline(t, 6, 1, production)
	l.sicken(numberedNodes(6)...)
	l.release("v2")
	l.run(time.Minute)
	l.sicken(numberedNodes(5)...)
	l.run(30 * time.Minute)
	require.False(t, l.rollback)
	require.Contains(t, l.nodesWith("v2"), "n05")
}
