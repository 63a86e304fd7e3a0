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
	runRigCases(t, "{steps: [1, 26%], analysis: external}", func(r *rig) { r.expect("delete a"); r.expect("create a") }, []rigCase{
		{"no verdict", func(r *rig) { r.now = r.now.Add(99 * time.Hour); r.expectPhase("", "AwaitingAnalysis") }, ""},
		{"another hash", func(r *rig) { r.change("a", func(p *corev1.Pod) { p.Labels[rollout.PassedLabel] = "true" }) }, ""},
		{"an outdated pod", func(r *rig) { r.verdict("b", rollout.PassedLabel) }, ""},
		{"failed wins until it is removed", func(r *rig) {
			r.verdict("a", rollout.PassedLabel)
			r.verdict("a", rollout.FailedLabel)
			r.expectPhase("", "AnalysisFailed")
			r.expectPhase("", "AnalysisFailed")
			r.change("a", func(p *corev1.Pod) { delete(p.Labels, rollout.FailedLabel) })
		}, "delete b"},
		{"each step needs verdicts, and rounds up", func(r *rig) {
			r.verdict("a", rollout.PassedLabel)
			r.expect("delete b")
			r.expect("create b")
			r.expectPhase("", "AwaitingAnalysis")
			r.verdict("b", rollout.PassedLabel)
			r.expect("delete c")
			r.expect("create c")
		}, "delete d"},
		{"the next revision after a failure", func(r *rig) {
			r.setPolicy("{steps: [1], analysis: external, maxFailed: {pods: 1, deadline: 5m}}")
			r.verdict("a", rollout.FailedLabel)
			r.expectPhase("", "TooManyFailed")
			r.release("agent:3")
		}, "delete a"},
		{"the way back", func(r *rig) {
			r.release("agent:1")
			r.expect("delete a")
			r.expect("create a")
			r.expectPhase("", "Complete")
		}, ""},
	})
}

func TestMethodGate(t *testing.T) {
	runRigCases(t, "gate: drained", func(r *rig) { r.expect("request a") }, []rigCase{
		{"no timeout", func(r *rig) { r.now = r.now.Add(99 * time.Hour) }, ""},
		{"working", func(r *rig) { r.label("a", map[string]string{"drained": "working"}) }, ""},
		{"held until the label goes", func(r *rig) {
			r.open("a")
			r.expect("delete a")
			r.expect("create a")
			r.expect("")
			require.EqualValues(r.t, "GateHeld", r.plan.Nodes[0].Reason)
			require.EqualValues(r.t, 4, r.plan.Status.NumberAvailable)
			r.label("a", nil)
		}, "request b"},
		{"a pause", func(r *rig) { r.open("a"); r.setPolicy("{gate: drained, paused: true}") }, "delete a"},
		{"a pause with keepStable", func(r *rig) {
			r.open("a")
			r.setPolicy("{gate: drained, paused: true, keepStable: true}")
			r.expect("delete a")
			r.expect("create a")
			require.Equal(r.t, "agent:2", r.pods["a"].Spec.Containers[0].Image)
		}, ""},
		{"another pod breaks", func(r *rig) {
			r.open("a")
			r.change("c", crashPod)
			r.expect("withdraw a")
			r.expect("")
			r.label("a", nil)
		}, "request c"},
		{"only the stable template selects the node", func(r *rig) {
			r.setPolicy("{gate: drained, keepStable: true}")
			r.label("d", map[string]string{"pool": "x"})
			r.edit(func(ds *appsv1.DaemonSet) { ds.Spec.Template.Spec.NodeSelector = map[string]string{"pool": "x"} })
			r.expect("request a")
			r.open("a")
			r.expect("delete a")
		}, ""},
		{"an undo", func(r *rig) { r.release("agent:1") }, "withdraw a"},
		{"a removed gate", func(r *rig) { r.setPolicy("paused: true") }, "withdraw a"},
		{"an invalid policy", func(r *rig) { r.open("a"); r.setPolicy("gaet: drained") }, ""},
		{"an old answer", func(r *rig) { r.open("a"); r.release("agent:3"); r.expect("request a") }, ""},
		{"all pods are broken", func(r *rig) {
			for node := range r.pods {
				r.change(node, crashPod)
			}
			r.expect("")
			r.open("a")
		}, "delete a"},
	})
}

func TestMethodOrder(t *testing.T) {
	r := newRig(t, "{gate: drained, inPlace: true}")
	r.release("agent:2")
	for _, node := range []string{"a", "b", "c", "d"} {
		r.expect("pull " + node)
		r.change("pull "+node, r.start)
		r.expect("request " + node)
		r.remove("pull " + node) // as a drain does
		r.expect("")
		r.open(node)
		r.expect("patch " + node)
		r.change(node, r.start)
		r.expectPhase("", "Updating")
		r.label(node, nil)
	}
	r.expectPhase("", "Complete")
}

func TestMethodPullsForARecoveredPod(t *testing.T) {
	r := newRig(t, "{gate: drained, prePull: true}")
	r.release("agent:2")
	r.change("a", crashPod)
	r.expect("request a")
	r.change("a", func(p *corev1.Pod) { p.Status.Conditions[0].Status = corev1.ConditionTrue })
	r.open("a")
	r.expect("pull a")
	r.change("pull a", r.start)
	r.expect("delete a")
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
			r := newRig(t, c.policy)
			for node := range r.pods {
				r.label(node, map[string]string{"pool": "x", "role": ""})
			}
			r.release("agent:2")
			r.edit(c.change)
			r.expectPhase("", "InvalidPolicy")
			require.Regexp(t, c.message, r.plan.Rollout.Message)
		})
	}
}
