package scenarios_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/rollout"
)

func TestMethodAnalysis(t *testing.T) {
	runMethodCases(t, "steps: [1, 26%], analysis: external", func(l *timeline) { l.expect("delete a"); l.expect("create a") }, []methodCase{
		{"no verdict", func(l *timeline) { l.now = l.now.Add(99 * time.Hour); l.expectPhase("", "AwaitingAnalysis") }, ""},
		{"another hash", func(l *timeline) { l.changePodOn("a", func(p *corev1.Pod) { p.Labels[rollout.PassedLabel] = "true" }) }, ""},
		{"an outdated pod", func(l *timeline) { l.giveVerdict("b", rollout.PassedLabel) }, ""},
		{"failed wins until it is removed", func(l *timeline) {
			l.giveVerdict("a", rollout.PassedLabel)
			l.giveVerdict("a", rollout.FailedLabel)
			l.expectPhase("", "AnalysisFailed")
			l.expectPhase("", "AnalysisFailed")
			l.changePodOn("a", func(p *corev1.Pod) { delete(p.Labels, rollout.FailedLabel) })
		}, "delete b"},
		{"each step needs verdicts, and rounds up", func(l *timeline) {
			l.giveVerdict("a", rollout.PassedLabel)
			l.expect("delete b")
			l.expect("create b")
			l.expectPhase("", "AwaitingAnalysis")
			l.giveVerdict("b", rollout.PassedLabel)
			l.expect("delete c")
			l.expect("create c")
		}, "delete d"},
		{"the next revision after a failure", func(l *timeline) {
			l.setPolicy("steps: [1], analysis: external, maxFailed: {pods: 1, deadline: 5m}")
			l.giveVerdict("a", rollout.FailedLabel)
			l.expectPhase("", "TooManyFailed")
			l.release("agent:3")
		}, "delete a"},
		{"the way back", func(l *timeline) {
			l.release("agent:1")
			l.expect("delete a")
			l.expect("create a")
			l.expectPhase("", "Complete")
		}, ""},
	})
}

func TestMethodGate(t *testing.T) {
	runMethodCases(t, "gate: drained", func(l *timeline) { l.expect("request a") }, []methodCase{
		{"no timeout", func(l *timeline) { l.now = l.now.Add(99 * time.Hour) }, ""},
		{"working", func(l *timeline) { l.label("a", "drained", "working") }, ""},
		{"held until the label goes", func(l *timeline) {
			l.openGate("a")
			l.expect("delete a")
			l.expect("create a")
			l.expect("")
			require.EqualValues(l.t, "GateHeld", l.reportOf("a").Reason)
			require.EqualValues(l.t, 4, l.plan.Status.NumberAvailable)
			l.endGate("a")
		}, "request b"},
		{"a pause", func(l *timeline) { l.openGate("a"); l.setPolicy("gate: drained, paused: true") }, "delete a"},
		{"a pause with keepStable", func(l *timeline) {
			l.openGate("a")
			l.setPolicy("gate: drained, paused: true, keepStable: true")
			l.expect("delete a")
			l.expect("create a")
			require.Equal(l.t, "agent:2", l.pod("a").Spec.Containers[0].Image)
		}, ""},
		{"another pod breaks", func(l *timeline) {
			l.openGate("a")
			l.changePodOn("c", crashPod)
			l.expect("withdraw a")
			l.expect("")
			l.endGate("a")
		}, "request c"},
		{"only the stable template selects the node", func(l *timeline) {
			l.setPolicy("gate: drained, keepStable: true")
			l.label("d", "pool", "x")
			l.edit(func(ds *appsv1.DaemonSet) { ds.Spec.Template.Spec.NodeSelector = map[string]string{"pool": "x"} })
			l.expect("request a")
			l.openGate("a")
			l.expect("delete a")
		}, ""},
		{"an undo", func(l *timeline) { l.release("agent:1") }, "withdraw a"},
		{"a removed gate", func(l *timeline) { l.setPolicy("paused: true") }, "withdraw a"},
		{"an invalid policy", func(l *timeline) { l.openGate("a"); l.setPolicy("gaet: drained") }, ""},
		{"an old answer", func(l *timeline) { l.openGate("a"); l.release("agent:3"); l.expect("request a") }, ""},
		{"all pods are broken", func(l *timeline) {
			for node := range l.nodes {
				l.changePodOn(node, crashPod)
			}
			l.expect("")
			l.openGate("a")
		}, "delete a"},
	})
}

func TestMethodOrder(t *testing.T) {
	l := withSidecars(t, "gate: drained, inPlace: true")
	l.release("agent:2")
	for _, node := range []string{"a", "b", "c", "d"} {
		l.expect("pull " + node)
		l.changePodOn("pull "+node, l.startContainers)
		l.expect("request " + node)
		l.removePod(l.pod("pull " + node).Name) // as a drain does
		l.expect("")
		l.openGate(node)
		l.expect("patch " + node)
		l.changePodOn(node, l.startContainers)
		l.expectPhase("", "Updating")
		l.endGate(node)
	}
	l.expectPhase("", "Complete")
}

func TestMethodPullsForARecoveredPod(t *testing.T) {
	l := withSidecars(t, "gate: drained, prePull: true")
	l.release("agent:2")
	l.changePodOn("a", crashPod)
	l.expect("request a")
	l.changePodOn("a", func(p *corev1.Pod) { p.Status.Conditions[0].Status = corev1.ConditionTrue })
	l.openGate("a")
	l.expect("pull a")
	l.changePodOn("pull a", l.startContainers)
	l.expect("delete a")
}

func TestMethodInvalid(t *testing.T) {
	surge := func(ds *appsv1.DaemonSet) {
		ds.Spec.UpdateStrategy = rollingUpdate(intstr.FromInt(0), intstr.FromInt(1))
	}
	for _, c := range []struct {
		policy, message string
		change          func(*appsv1.DaemonSet)
	}{
		{"prePull: true", "prePull.*maxSurge", surge},
		{"inPlace: true", "inPlace.*maxSurge", surge},
		{"gate: drained", "gate.*maxSurge", surge},
		{"gate: pool", "gate.*nodeSelector", func(ds *appsv1.DaemonSet) { ds.Spec.Template.Spec.NodeSelector = map[string]string{"pool": "x"} }},
		{"gate: role", "gate.*nodeSelector", func(ds *appsv1.DaemonSet) { ds.Spec.Template.Spec.NodeSelector = map[string]string{"role": ""} }},
		{"gate: pool", "gate.*node affinity", func(ds *appsv1.DaemonSet) {
			term := corev1.NodeSelectorTerm{MatchExpressions: []corev1.NodeSelectorRequirement{{Key: "pool", Operator: "Exists"}}}
			ds.Spec.Template.Spec.Affinity = &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{
				RequiredDuringSchedulingIgnoredDuringExecution: &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{term}},
			}}
		}},
		{"prePull: true", "prePull.*spec.selector", func(ds *appsv1.DaemonSet) {
			ds.Spec.Selector = &metav1.LabelSelector{MatchExpressions: []metav1.LabelSelectorRequirement{{Key: "x", Operator: "DoesNotExist"}}}
		}},
	} {
		t.Run(c.message, func(t *testing.T) {
			l := withSidecars(t, c.policy)
			for node := range l.nodes {
				l.label(node, "pool", "x")
				l.label(node, "role", "")
			}
			l.release("agent:2")
			l.edit(c.change)
			l.expectPhase("", "InvalidPolicy")
			require.Regexp(t, c.message, l.plan.Rollout.Message)
		})
	}
}
