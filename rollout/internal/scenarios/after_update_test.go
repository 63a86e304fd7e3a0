package scenarios_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset/simulate"
	"github.com/daemonplan/daemonplan/daemonset/status"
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
				l.edit(func(ds *appsv1.DaemonSet) { ds.Spec.MinReadySeconds = 0 })
				l.status = func(p *corev1.Pod) string {
					isBetweenCrashes := fault == "exits" && l.now.Second() == 0
					if isBetweenCrashes || !slices.Contains(broken, p.Spec.NodeName) {
						return "ready"
					}
					return fault
				}
				l.run(270 * time.Second)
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
		report, err := status.FromSnapshot(l.snapshotNow(), status.Options{Plan: l.options})
		require.NoError(t, err)
		require.Contains(t, report.MainCause, "CrashLoop")
		l.release(image)
		l.run(needs)
		require.Equal(t, 6, l.available(), image)
	}
}

func TestKeptPodThatBreaksAfterAnUndoEndsThePhaseUpdating(t *testing.T) {
	for fields, want := range map[string]rollout.Phase{production: rollout.Complete, careful: rollout.ProgressDeadlineExceeded} {
		l := newTimeline(t, 6, 1, fields)
		l.release("v2")
		l.run(time.Minute)
		l.release("v1")
		l.run(20 * time.Minute)
		l.sicken("n05")
		l.run(6 * time.Minute)
		l.requirePhase(want, "n05")
	}
}

func TestNodeThatReturnsUpdatesUnlessManyPodsBroke(t *testing.T) {
	for broken, want := range map[int]string{1: "v2", 5: "v1"} {
		l := newTimeline(t, 6, 1, production)
		l.setNode("n05", corev1.ConditionUnknown)
		l.run(time.Minute)
		l.release("v2")
		l.run(time.Hour)
		l.sicken(numberedNodes(broken)...)
		l.run(6 * time.Minute)
		l.changePod(l.podsOn("n05")[0], func(p *corev1.Pod) { p.Status.Conditions[0].Status = corev1.ConditionTrue })
		l.setNode("n05", corev1.ConditionTrue)
		l.requireCleanSimulation()
		l.run(2 * time.Minute)
		require.Contains(t, l.nodesWith(want), "n05", "%d broken pods", broken)
	}
}

func TestUpdateStaysStalledWhileMorePodsBreak(t *testing.T) {
	l := newTimeline(t, 12, 1, production)
	l.sicken(numberedNodes(4)...)
	l.run(6 * time.Minute)
	l.status = func(*corev1.Pod) string { return "unready" }
	l.run(time.Minute)
	l.requirePhase(stillBroken)
}

// requireCleanSimulation checks that the audit of package simulate accepts the rest of the update.
func (l *timeline) requireCleanSimulation() {
	l.t.Helper()
	result, err := simulate.Run(l.t.Context(), l.snapshotNow(), simulate.Options{Plan: l.options, Model: simulate.DefaultModel()})
	require.NoError(l.t, err)
	require.Empty(l.t, result.Audit.Violations)
}
