package scenarios_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/rollout"
)

// rejectedUnderSteering returns three nodes with a budget of one, of which n00 keeps the failed pod of v2. The policy
// tolerates one node, as "production" does from 50 nodes.
func rejectedUnderSteering(t *testing.T, status string) *timeline {
	t.Helper()
	ds := plantest.DaemonSet("demo/agent", plantest.Image("v1"), plantest.OnDelete(), plantest.Policy("{"+careful+", keepSpec: true, tolerateFailed: 1}"))
	l := install(t, ds, daemonset.Options{Steer: true}, numberedNodes(3))
	l.keepsRejected = true
	l.runForADay()
	l.newPodsOn("", status)
	l.release("v2")
	l.run(7 * time.Minute)
	require.True(t, l.plan.Rollout.IsRejected())
	require.Equal(t, []string{"n00"}, l.nodesWith("v2"))
	return l
}

// releaseHotfix releases v3, whose pods have this status.
func (l *timeline) releaseHotfix(status string) {
	before := l.status
	l.status = func(p *corev1.Pod) string {
		if p.Spec.Containers[0].Image == "v3" {
			return status
		}
		return before(p)
	}
	l.release("v3")
}

func TestSteeredHotfixHasOneCanary(t *testing.T) {
	const notFound = "ErrImagePull: not found"
	for failure, hotfixes := range map[string][]string{
		"crash":                      {"ready", "crash", notFound},
		"unready":                    {"ready", "unready"},
		notFound:                     {"ready", "crash", notFound},
		"InvalidImageName":           {notFound},
		"CreateContainerConfigError": {"CreateContainerConfigError"},
		"ErrImagePull: unauthorized": {"ready", "crash"},
		"pending":                    {"ready", "unready"},
	} {
		for _, hotfix := range hotfixes {
			t.Run(fmt.Sprint(hotfix, " after ", failure), func(t *testing.T) {
				l := rejectedUnderSteering(t, failure)
				l.releaseHotfix(hotfix)
				l.run(9 * time.Minute)
				require.Equal(t, []string{"n00"}, l.nodesWith("v3"))
				require.Equal(t, hotfix != "ready", l.plan.Rollout.IsRejected())
				if hotfix == "ready" {
					l.run(5 * time.Minute)
					l.requirePhase(rollout.Complete)
				}
			})
		}
	}
}

func TestHotfixGoesToPodBetweenTwoCrashes(t *testing.T) {
	l := rejectedUnderSteering(t, "crash")
	l.newPodsOn("", "ready")
	l.run(2 * time.Minute)
	l.releaseHotfix("ready")
	l.run(9 * time.Minute)
	require.Equal(t, []string{"n00"}, l.nodesWith("v3"))
}

func TestNodeThatStartsNoPodRejectsNoHotfix(t *testing.T) {
	for _, status := range []string{"ErrImagePull: unauthorized", "pending"} {
		l := rejectedUnderSteering(t, status)
		l.newPodsOn("n00", status)
		l.release("v3")
		l.run(25 * time.Minute)
		l.requirePhase(rollout.Complete, "n00 (Tolerated")
	}
}

// TestUndoFreesHotfixFromBadNode plays a node on which each new pod crashes. A hotfix that crashes looks the same there,
// and so does a stable template that no longer starts. A second node therefore needs room in the budget.
func TestUndoFreesHotfixFromBadNode(t *testing.T) {
	l := rejectedUnderSteering(t, "crash")
	l.sicken("n00")
	l.release("v3")
	l.run(2 * time.Minute)
	require.True(t, l.plan.Rollout.IsRejected())

	l.release("v1")
	l.run(2 * time.Minute)
	l.release("v4")
	l.run(10 * time.Minute)
	l.requirePhase(rollout.Phase(rollout.StillBroken), "a higher budget lets the update continue")
	require.Equal(t, []string{"n00"}, l.nodesWith("v4"))

	l.edit(plantest.MaxUnavailable("2"))
	l.edit(plantest.OnDelete())
	l.run(25 * time.Minute)
	l.requirePhase(rollout.Complete, "n00 (Sick")
}
