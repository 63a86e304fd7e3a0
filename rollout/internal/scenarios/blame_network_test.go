package scenarios_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset/simulate"
)

// networkCrash is the end of a container, around the time at which its node goes down.
type networkCrash struct {
	restarts     int32
	ran, earlier time.Duration // how long the container ran, and by how much its end comes before the outage
	reason       string
	exitCode     int32
	backsOff     bool // otherwise the kubelet shows the container as terminated
	node         corev1.ConditionStatus
}

// secondCrash is typical of a bad network plugin.
var secondCrash = networkCrash{
	restarts: 1, ran: time.Minute, earlier: 5 * time.Second, reason: "Error", exitCode: 1, backsOff: true, node: corev1.ConditionFalse,
}

// crashWithNode shows the crash and the outage to the same plan.
func (l *timeline) crashWithNode(node string, crash networkCrash) {
	l.showCrashWithNode(node, crash)
	l.sync()
	l.sync()
}

func (l *timeline) showCrashWithNode(node string, crash networkCrash) {
	end := l.now.Add(-crash.earlier)
	l.changePod(l.podsOn(node)[0], func(p *corev1.Pod) {
		c := &p.Status.ContainerStatuses[0]
		c.Ready, c.RestartCount = false, crash.restarts
		c.State = corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{
			Reason: crash.reason, ExitCode: crash.exitCode, StartedAt: metav1.NewTime(end.Add(-crash.ran)), FinishedAt: metav1.NewTime(end),
		}}
		if crash.backsOff {
			c.LastTerminationState, c.State = c.State, corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}}
		}
		l.setReady(p, corev1.ConditionFalse)
	})
	l.setNode(node, crash.node)
	l.now = l.now.Add(10 * time.Second)
}

func TestOutageExcusesNoEarlierCrashLoop(t *testing.T) {
	for _, tt := range []struct {
		name         string
		change       func(*networkCrash)
		wantRollback bool
	}{
		{"the second crash", func(*networkCrash) {}, true},
		{"three quick crashes", func(c *networkCrash) { c.restarts, c.ran = 2, time.Second }, true},
		{"no backoff yet", func(c *networkCrash) { c.restarts, c.backsOff = 2, false }, true},
		{"a daemon that exits with 0", func(c *networkCrash) { c.exitCode = 0 }, true},
		{"the first crash", func(c *networkCrash) { c.restarts = 0 }, false},
		{"two quick crashes", func(c *networkCrash) { c.ran = 29 * time.Second }, false},
		{"two crashes half a minute apart", func(c *networkCrash) { c.ran = 30 * time.Second }, true},
		{"the node was first", func(c *networkCrash) { c.earlier = -5 * time.Second }, false},
		{"the same second", func(c *networkCrash) { c.earlier = 0 }, false},
		{"an unreachable node", func(c *networkCrash) { c.node = corev1.ConditionUnknown }, false},
		{"a reboot", func(c *networkCrash) { c.restarts, c.backsOff, c.reason = 2, false, "Unknown" }, false},
		{"a completed container", func(c *networkCrash) { c.restarts, c.backsOff, c.exitCode = 2, false, 0 }, false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			for _, nodes := range []int{1, 3} {
				l, crash := newTimeline(t, nodes, 1, production), secondCrash
				tt.change(&crash)
				l.release("v2")
				l.run(4 * time.Minute)
				l.crashWithNode("n00", crash)
				l.now = l.now.Add(2 * time.Minute) // longer than the grace time of a start
				l.sync()
				l.sync()
				require.Equal(t, tt.wantRollback, l.rollback, "%d nodes", nodes)
			}
		})
	}
}

// TestCrashThatTakesItsNodeDownIsNoLostNode has 20 nodes, from which 2% tolerates a lost node, but no crash.
func TestCrashThatTakesItsNodeDownIsNoLostNode(t *testing.T) {
	l := newTimeline(t, 20, 1, production)
	l.release("v2")
	l.runUntil(5)
	l.crashWithNode("n01", secondCrash)
	require.True(t, l.rollback)
}

func TestBackendOfNetworkPluginRejectsNothing(t *testing.T) {
	for name, othersGoDown := range map[string]bool{"the other nodes are ready": false, "they are down": true} {
		t.Run(name, func(t *testing.T) {
			l := newTimeline(t, 3, 1, production)
			l.release("v2")
			l.run(time.Minute)
			l.crashImages("v1")
			l.run(time.Minute)
			if othersGoDown {
				l.setNode("n01", corev1.ConditionFalse)
				l.setNode("n02", corev1.ConditionFalse)
				l.run(6 * time.Minute)
			}
			l.crashWithNode("n00", secondCrash)
			require.False(t, l.rollback)
		})
	}
}

func TestNodeThatTheOldPluginTookDownIsSick(t *testing.T) {
	for earlier, wantRollback := range map[time.Duration]bool{5 * time.Second: false, -5 * time.Second: true} {
		l, oldCrash := newTimeline(t, 3, 1, production), secondCrash
		oldCrash.earlier = earlier
		l.crashWithNode("n02", oldCrash)
		l.release("v2")
		l.sync()
		l.sync()
		l.run(time.Minute)
		require.Contains(t, l.nodesWith("v2"), "n02")
		l.setNode("n02", corev1.ConditionTrue)
		l.run(time.Minute)
		l.crashWithNode("n02", secondCrash)
		require.Equal(t, wantRollback, l.rollback, earlier)
	}
}

// TestAuditAcceptsRulesForNetworkPlugins simulates from a dump, because a simulation itself has no such crashes.
func TestAuditAcceptsRulesForNetworkPlugins(t *testing.T) {
	for _, fields := range []string{production, careful, careful + ", tolerateFailed: 1"} {
		for _, updated := range []int{0, 1, 3} {
			l := newTimeline(t, 5, 1, fields)
			if updated > 0 {
				l.release("v2")
				l.runUntil(updated)
				l.run(20 * time.Second)
			}
			l.showCrashWithNode("n00", secondCrash)
			l.release("v2")
			result, err := simulate.Run(t.Context(), l.snapshotNow(), simulate.Options{Plan: l.options, Limit: time.Hour})
			require.NoError(t, err)
			require.Empty(t, result.Audit.Violations, "%s, %d updated nodes", fields, updated)
		}
	}
}
