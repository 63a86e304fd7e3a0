package scenarios_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/rollout"
)

func TestPodThatBreaksAfterTheUpdateEndsThePhaseUpdating(t *testing.T) {
	for _, tt := range []struct {
		name, fields  string
		nodes, broken int
		want          rollout.Phase
	}{
		{"one of many", production, 12, 1, rollout.Complete},
		{"one of two", production, 2, 1, rollout.Complete},
		{"the only one", production, 1, 1, stillBroken},
		{"two of three", production, 3, 2, stillBroken},
		{"all", production, 12, 12, stillBroken},
		{"no tolerance", careful, 12, 1, rollout.ProgressDeadlineExceeded},
		{"a higher limit", strings.Replace(production, "pods: 1", "pods: 3", 1), 12, 1, rollout.ProgressDeadlineExceeded},
	} {
		for _, fault := range []string{"crash", "unready", "exits"} {
			t.Run(tt.name+"/"+fault, func(t *testing.T) {
				l, broken := newTimeline(t, tt.nodes, 1, tt.fields), numberedNodes(tt.broken)
				l.status = func(p *corev1.Pod) string {
					isBetweenCrashes := fault == "exits" && l.now.Second() == 0
					if isBetweenCrashes || !slices.Contains(broken, p.Spec.NodeName) {
						return "ready"
					}
					return fault
				}
				l.run(4 * time.Minute)
				l.requirePhase(rollout.Updating)
				l.run(2 * time.Minute)
				for range 12 {
					l.run(10 * time.Second)
					l.requirePhase(tt.want, "n00")
					require.Equal(t, tt.want != rollout.Complete, l.plan.Rollout.Stalled)
				}
				broken = nil
				l.run(time.Minute)
				l.requirePhase(rollout.Complete)
				require.Empty(t, l.plan.Rollout.LeftOut)
			})
		}
	}
}

func TestNodeThatIsLostAfterTheUpdateIsLeftOut(t *testing.T) {
	l := newTimeline(t, 12, 1, production)
	l.setNode("n03", corev1.ConditionUnknown)
	l.run(6 * time.Minute)
	l.requireUnattended("NodeLost=n03")
}

func TestYoungPodThatBreaksAfterTheUpdateIsNotLeftOut(t *testing.T) {
	l := newTimeline(t, 4, 1, production)
	l.release("v2")
	l.runUntil(4)
	l.run(time.Minute)
	l.requirePhase(rollout.Complete)
	l.statusOn("n03", "crash", time.Hour)
	l.run(6 * time.Minute)
	l.requirePhase(rollout.ProgressDeadlineExceeded, "n03", "return to an earlier revision")
}

func TestUndoOrFixFollowsALateCrashOfAllPods(t *testing.T) {
	for image, needs := range map[string]time.Duration{"v1": time.Minute, "v3": 12 * time.Minute} {
		l := withStableV2(t, 6, 1)
		l.run(time.Hour)
		l.crashImages("v2")
		l.run(6 * time.Minute)
		l.requirePhase(stillBroken, "return to an earlier revision")
		l.release(image)
		l.run(needs)
		require.Equal(t, 6, l.available(), image)
	}
}
