package scenarios_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/rollout"
)

// steeredWith returns a steered cluster in which each node has its name as the label "name".
func steeredWith(t *testing.T, nodes int, fields string) *timeline {
	t.Helper()
	ds := plantest.DaemonSet("demo/agent", plantest.Image("v1"), plantest.OnDelete(), plantest.Policy("{"+fields+"}"))
	l := install(t, ds, daemonset.Options{Steer: true}, numberedNodes(nodes))
	l.keepsRejected = true
	for _, name := range numberedNodes(nodes) {
		l.label(name, "name", name)
	}
	l.runForADay()
	return l
}

// besideRefusal returns a steered cluster in which n00 gets no pod, and v1 crashes on the broken nodes. The image "bad" crashes everywhere.
func besideRefusal(t *testing.T, nodes int, fields string, broken ...string) *timeline {
	t.Helper()
	l := steeredWith(t, nodes, fields)
	l.refuseCreatesOn("n00")
	l.crashOn(func(node, image string) bool { return image == "bad" || image == "v1" && slices.Contains(broken, node) })
	l.run(15 * time.Minute)
	return l
}

func (l *timeline) requireStalledBy(node string) {
	l.t.Helper()
	r := l.compute().Rollout
	require.Contains(l.t, r.Message, "while it fails for these nodes: "+node+".")
	require.Contains(l.t, r.Message, `operator: NotIn, values: ["`+node+`"]`)
	require.True(l.t, r.Stalled)
}

func (l *timeline) excludeByAffinity(node string) {
	term := corev1.NodeSelectorTerm{MatchFields: []corev1.NodeSelectorRequirement{
		{Key: "metadata.name", Operator: corev1.NodeSelectorOpNotIn, Values: []string{node}},
	}}
	l.edit(func(ds *appsv1.DaemonSet) {
		ds.Spec.Template.Spec.Affinity = &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{
			RequiredDuringSchedulingIgnoredDuringExecution: &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{term}},
		}}
	})
}

func productionWithCanary(canary string) string {
	return strings.Replace(production, "{nodes: 1}", canary, 1)
}

func TestRefusalKeepsWorkingPodsUntilItEnds(t *testing.T) {
	for name, wayOut := range map[string]func(*timeline){
		"repair":   func(l *timeline) { l.refuses = nil },
		"affinity": func(l *timeline) { l.excludeByAffinity("n00") },
	} {
		for _, nodes := range []int{2, 3, 51} {
			t.Run(fmt.Sprint(name, nodes), func(t *testing.T) {
				l := besideRefusal(t, nodes, production)
				l.release("v2")
				for _, d := range []time.Duration{80 * time.Second, 20 * time.Minute} {
					l.run(d)
					l.requirePhase(rollout.ProgressDeadlineExceeded, "Working pods stay")
					l.requireStalledBy("n00")
					require.Len(t, l.nodesWith("v1"), nodes-1)
				}
				wayOut(l)
				l.run(time.Hour)
				l.requirePhase(rollout.Complete)
				require.Subset(t, l.nodesWith("v2"), numberedNodes(nodes)[1:])
			})
		}
	}
}

func TestRefusalOnOnlyNode(t *testing.T) {
	l := besideRefusal(t, 1, production)
	l.release("v2")
	l.run(20 * time.Minute)
	l.requirePhase(rollout.Phase(rollout.StillBroken), "n00")
	require.NotContains(t, l.plan.Rollout.Message, "affinity", "the template would select no node")
}

func TestRefusalDoesNotHoldFixOfAllPods(t *testing.T) {
	for _, nodes := range []int{2, 3, 51} {
		l := besideRefusal(t, nodes, production, numberedNodes(nodes)...)
		l.release("v2")
		l.run(30 * time.Minute)
		l.requirePhase(rollout.Complete, "n00 (Sick")
		require.Len(t, l.nodesWith("v2"), nodes-1)
	}
}

func TestRefusalDoesNotHoldFixOfSomePods(t *testing.T) {
	for name, fields := range map[string]string{
		"production":        production,
		"no tolerance":      careful,
		"no maxFailed":      "tolerateFailed: 0",
		"prePull":           production + ", prePull: true",
		"inPlace":           production + ", inPlace: true",
		"gate":              production + ", gate: drained",
		"two canaries":      productionWithCanary("{nodes: 2}"),
		"working canary":    productionWithCanary("{nodeSelector: {name: n01}}"),
		"refused canary":    productionWithCanary("{nodeSelector: {name: n00}}"),
		"only working wave": "waves: [{name: n01}, {name: n02}], " + rollsBack,
	} {
		t.Run(name, func(t *testing.T) {
			broken := []string{"n03", "n04", "n05"}
			l := besideRefusal(t, 6, fields, broken...)
			working := l.podsOn("n01")[0].UID
			l.release("v2")
			l.run(30 * time.Minute)
			require.Equal(t, working, l.podsOn("n01")[0].UID)
			if name == "inPlace" { // a patch needs no create
				l.requirePhase(rollout.Complete)
				return
			}
			require.Equal(t, broken, l.nodesWith("v2"))
			l.requireStalledBy("n00")
		})
	}
}

func TestRefusalMakesBrokenNodeTheCanary(t *testing.T) {
	l := besideRefusal(t, 6, production, "n03", "n04", "n05")
	l.release("v2")
	l.run(5 * time.Minute)
	require.Equal(t, []string{"n03"}, l.nodesWith("v2"))
}

func TestRefusalLimitsBadFix(t *testing.T) {
	for _, working := range []int{0, 3} {
		l := besideRefusal(t, 10, production, numberedNodes(10)[1+working:]...)
		l.release("bad")
		l.run(time.Hour)
		require.Len(t, l.nodesWith("bad"), 2)
		require.Equal(t, working, l.available())
		l.requireStalledBy("n00")

		l.release("v3")
		l.run(30 * time.Minute)
		require.Equal(t, 9, l.available())
	}
}

func TestRefusalEndsAndBadReleaseIsRejected(t *testing.T) {
	l := besideRefusal(t, 4, production)
	l.release("bad")
	l.run(20 * time.Minute)
	l.refuses = nil
	l.run(20 * time.Minute)
	require.True(t, l.plan.Rollout.IsRejected())
	require.Len(t, l.nodesWith("v1"), 2)
}

// damagedBesideRefusal returns a cluster in which n01 has a pod of a bad release. kube-controller-manager skips all further creates.
func damagedBesideRefusal(t *testing.T) *timeline {
	t.Helper()
	l := besideRefusal(t, 4, production)
	l.release("bad")
	l.run(2 * time.Minute)
	l.removePod(l.podsOn("n01")[0].Name)
	l.run(10 * time.Minute)
	require.True(t, l.plan.Rollout.IsRejected())
	l.noPods = true
	return l
}

func TestRefusalDelaysFixWithoutRejectingIt(t *testing.T) {
	l := damagedBesideRefusal(t)
	l.release("v3")
	l.run(time.Hour)
	require.Empty(t, l.podsOn("n01"))
	l.requirePhase(rollout.ProgressDeadlineExceeded)
	l.requireStalledBy("n00")
	l.step()
	require.Empty(t, l.compute().Revisions, "the wait needs no writes")

	l.removeNode("n00")
	l.run(2 * time.Minute) // the deadline of n01 begins only now
	l.noPods = false
	l.run(30 * time.Minute)
	l.requirePhase(rollout.Complete)
	require.Len(t, l.nodesWith("v3"), 3)
}

func TestRefusalDoesNotHoldUndo(t *testing.T) {
	l := damagedBesideRefusal(t)
	l.release("v1")
	l.run(30 * time.Second)
	require.Empty(t, l.nodesWith("bad"))
	l.run(11 * time.Minute)
	l.requirePhase(rollout.ProgressDeadlineExceeded, "New pods can be late")
	l.requireStalledBy("n00")

	l.noPods = false
	l.run(10 * time.Minute)
	l.requirePhase(rollout.Complete)
}

func TestRefusalOfToleratedNodeKeepsWorkingPods(t *testing.T) {
	l := steeredWith(t, 8, careful+", tolerateFailed: 1, keepSpec: true")
	l.refuses = func(node string, _ *corev1.Pod) bool { return node == "n04" }
	l.release("v2")
	l.run(time.Hour)
	l.requireStalledBy("n04")
	require.Equal(t, []string{"n05", "n06", "n07"}, l.nodesWith("v1"))

	l.refuses = nil
	l.run(30 * time.Minute)
	l.requirePhase(rollout.Complete)
}

func TestRefusalIsNotAssumedForBrieflyMissingPod(t *testing.T) {
	for _, reboots := range []bool{false, true} {
		l := steeredWith(t, 4, production)
		l.refuseCreatesOn("n03")
		l.release("v2")
		l.run(20 * time.Second)
		if reboots {
			l.setNode("n03", corev1.ConditionFalse)
			l.changeNode("n03", func(n *corev1.Node) {
				n.Spec.Taints = []corev1.Taint{{Key: corev1.TaintNodeNotReady, Effect: corev1.TaintEffectNoSchedule}}
			})
			l.run(3 * time.Minute)
			l.changeNode("n03", func(n *corev1.Node) { n.Spec.Taints = nil })
			l.setNode("n03", corev1.ConditionTrue)
		}
		l.run(20 * time.Second)
		l.refuses = nil
		l.run(30 * time.Minute)
		l.requirePhase(rollout.Complete)
		require.Empty(t, l.stalled)
	}
}
