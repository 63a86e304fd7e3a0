package scenarios_test

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/rollout"
)

// TestClosedWindowKeepsItsPromise closes the window after the first node. The judge is what happens when it opens again.
func TestClosedWindowKeepsItsPromise(t *testing.T) {
	const window, promise = `window: {start: "14:00", end: "16:00"}, `, "The update continues when the time window"
	nothing := func(*timeline) {}
	for _, tt := range []struct {
		name, policy string
		mishap       func(*timeline)
		want         string
	}{
		{"only the window", "", nothing, promise},
		{"partition that is not reached", "partition: 1", nothing, promise},
		{"canary that has passed", "canary: {nodes: 1}", nothing, promise},
		{"approved canary", "canary: {nodes: 1}, approval: manual", (*timeline).approve, promise},
		{"partition", "partition: 2", nothing, "lower its partition"},
		{"approval", "canary: {nodes: 1}, approval: manual", nothing, "dsplan approve"},
		{"long bake", "canary: {nodes: 1}, bakeTime: 10h", nothing, "baking until"},
		{"broken pod", "", func(l *timeline) { l.crashOn(func(_, image string) bool { return image == "v2" }) }, "fails or has crashed"},
		{"node that is down", "", func(l *timeline) { l.setNode(l.nodesWith("v2")[0], corev1.ConditionUnknown) }, "can still wait"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			l := newTimeline(t, 3, 1, "maxUnavailable: 1, "+tt.policy)
			l.release("v2")
			l.runUntil(1)
			l.setPolicy(window + tt.policy)
			tt.mishap(l)
			l.run(20 * time.Minute)
			l.requirePhase(rollout.Phase(rollout.OutsideWindow), tt.want)
			if tt.want != promise {
				assert.NotContains(t, l.plan.Rollout.Message, promise)
			}
			l.run(2 * time.Hour)
			assert.Equal(t, tt.want == promise, len(l.nodesWith("v2")) > 1, l.plan.Rollout.String())
		})
	}
}

func TestFirstInstallPromisesNoStage(t *testing.T) {
	for _, policy := range []string{
		"{canary: {nodes: 1}}", "{canary: {nodes: 1}, approval: manual}", "{waves: [{zone: a}]}", "{canary: {nodeSelector: {zone: none}}}", "{partition: 1}", "production",
	} {
		for _, strategy := range []plantest.DaemonSetOption{plantest.MaxUnavailable("1"), plantest.OnDelete()} {
			ds := plantest.DaemonSet("demo/agent", plantest.Policy(policy), strategy)
			nodes := []*corev1.Node{plantest.Node("a", plantest.Label("zone", "a")), plantest.Node("b")}
			plan, err := steer.Preview(daemonset.Snapshot{Now: plantest.Now(), Objects: daemonset.Objects{DaemonSet: ds, Nodes: nodes}}, steer.ProgramOptions())
			require.NoError(t, err)
			assert.Len(t, plan.Creates, 2, policy)
			assert.Contains(t, plan.Rollout.Message, "does not limit a first install", policy)
		}
	}
}

// TestOpenWindowMakesRevisionStable closes the window while a node is down and has no pod. The revision must wait, because the
// node can return. No outdated pod is left, so only a timer can tell a controller that the wait is over.
func TestOpenWindowMakesRevisionStable(t *testing.T) {
	l := newTimeline(t, 3, 1, "skipDownNodes: true")
	stable := l.plan.Rollout.Stable
	l.setNode("n02", corev1.ConditionUnknown)
	l.changeNode("n02", func(n *corev1.Node) {
		n.Spec.Taints = []corev1.Taint{{Key: corev1.TaintNodeUnreachable, Effect: corev1.TaintEffectNoSchedule}}
	})
	l.removePod(l.podsOn("n02")[0].Name)
	l.release("v2")
	l.runUntil(2)
	l.setPolicy(`skipDownNodes: true, window: {start: "13:00", end: "14:00"}`)
	l.run(45 * time.Minute)
	require.Equal(t, stable, l.plan.Rollout.Stable)
	l.run(15 * time.Minute)
	assert.Equal(t, l.plan.Revision.Hash, l.plan.Rollout.Stable)
}

// TestWindowNamesItsTimes lets a window close and open in several states of an update. Nothing else happens, so only a timer
// can tell a controller that the plan has changed.
func TestWindowNamesItsTimes(t *testing.T) {
	lastNodeDown := func(l *timeline) { l.setNode("n02", corev1.ConditionUnknown) }
	states := map[string]func(*timeline){
		"first node": func(*timeline) {},
		"all nodes":  func(l *timeline) { l.run(5 * time.Minute) },
		"node down":  lastNodeDown,
		"crash":      func(l *timeline) { l.crashOn(func(_, image string) bool { return image == "v2" }) },
		"undo":       func(l *timeline) { l.release("v1") },
		"node down in closed window": func(l *timeline) {
			l.run(10 * time.Second)
			l.removeNode("n01")
			l.join("n03")
			l.join("n04")
			lastNodeDown(l)
		},
		"new node without a pod": func(l *timeline) {
			l.removeNode("n01")
			l.removeNode("n02")
			l.join("n03")
			l.run(time.Minute)
			l.join("n04")
			l.setNode("n04", corev1.ConditionUnknown)
			l.status = func(p *corev1.Pod) string {
				return map[bool]string{true: "pending", false: "ready"}[p.Spec.NodeName == "n04"]
			}
		},
	}
	for _, policy := range []string{
		"", "skipDownNodes: true", "partition: 1", "paused: true", "keepStable: true", "canary: {nodes: 1}, approval: manual",
		"canary: {nodes: 1}, bakeTime: 30m", "maxFailed: {pods: 1, deadline: 5m}",
	} {
		for _, name := range slices.Sorted(maps.Keys(states)) {
			for _, window := range []string{`{start: "12:20", end: "12:40"}`, `{start: "12:40", end: "12:20"}`} {
				t.Run(name+", "+policy+", "+window, func(t *testing.T) {
					l := newTimeline(t, 3, 1, "maxUnavailable: 1")
					l.release("v2")
					l.runUntil(1)
					l.setPolicy("window: " + window + ", " + policy)
					states[name](l)
					l.run(45 * time.Minute)
				})
			}
		}
	}
}

func TestClosedWindowDoesNotHidePartition(t *testing.T) {
	l := newTimeline(t, 3, 1, "partition: 2")
	l.release("v2")
	l.runUntil(1)
	l.setPolicy(`partition: 1, window: {start: "12:40", end: "12:20"}`)
	l.removeNode("n01")
	l.removeNode("n02")
	l.join("n03")
	l.run(25 * time.Minute)
	l.requirePhase(rollout.Phase(rollout.PartitionReached))
	require.NotEqual(t, l.plan.Revision.Hash, l.plan.Rollout.Stable)
}
