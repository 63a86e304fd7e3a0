package steering_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/clusterapi/steering"
	"github.com/daemonplan/daemonplan/daemonset/control"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// requireAbort checks that the release can still be rejected.
func (w *world) requireAbort() {
	w.Helper()
	require.NoError(w, w.do(control.Abort))
	w.requireReport("Rejected")
}

// departures are the ways in which the nodes n0, n1 and n2 lose their outdated pods without the update.
func departures() map[string]func(w *world) {
	return map[string]func(w *world){
		"new nodes come first": func(w *world) { w.addNodes(3); w.removeNodes("n1"); w.removeNodes("n2"); w.removeNodes("n0") },
		"old nodes leave first": func(w *world) {
			w.removeNodes("n")
			phase, _ := w.report()
			require.NotEqual(w, "Complete", phase)
			w.addNodes(3)
		},
		"one node replaces all": func(w *world) { w.removeNodes("n"); w.addNodes(1) },
		"only the canary stays": func(w *world) { w.removeNodes("n1"); w.removeNodes("n2") },
		"pods are evicted": func(w *world) {
			for _, pod := range fake.List[*corev1.Pod](w.cluster, "") {
				require.NoError(w, fake.Delete[*corev1.Pod](w.cluster, types.NamespacedName{Namespace: pod.Namespace, Name: pod.Name}, metav1.DeleteOptions{}))
			}
		},
	}
}

func TestDepartureOfOldNodesIsNoApproval(t *testing.T) {
	all := departures()
	all["each canary leaves next"] = func(w *world) { w.addNodes(3); w.removeNodes("n0"); w.removeNodes("n1"); w.removeNodes("n2") }
	for name, depart := range all {
		for ending, end := range map[string]func(*world){
			"abort":   (*world).requireAbort,
			"approve": func(w *world) { w.approve(); w.requireReport("Complete") },
		} {
			t.Run(name+", "+ending, func(t *testing.T) {
				underEachProgram(t, 3, manual, func(w *world) {
					w.edit(plantest.Image("v2"))
					w.run(3 * time.Minute)
					require.Equal(w, "AwaitingApproval v2 v1 v1", w.state())
					depart(w)
					w.run(10 * time.Minute)
					require.Zero(w, w.nodesWith("v1"))
					w.requireReport("AwaitingApproval", "not stable without an approval")
					end(w)
				})
			})
		}
	}
}

func TestDepartureOfOldNodesEndsNoOtherWait(t *testing.T) {
	for phase, fields := range map[string]string{
		"CanaryIncomplete": "canary: {nodes: 1}, bakeTime: 1h",
		"AwaitingAnalysis": "canary: {nodes: 1}, analysis: external",
		"PartitionReached": "partition: 2",
		"Paused":           "paused: true",
	} {
		for name, depart := range departures() {
			t.Run(phase+", "+name, func(t *testing.T) {
				underEachProgram(t, 3, fields+", keepSpec: true", func(w *world) {
					w.edit(plantest.Image("v2"))
					depart(w)
					w.run(2 * time.Minute)
					w.requireReport(phase)
					w.requireAbort()
				})
			})
		}
	}
}

func TestReleaseWithoutNodesNeedsItsStageLater(t *testing.T) {
	deploy := func(w *world) {
		w.removeNodes("n")
		w.edit(plantest.Image("v2"))
		w.requireReport("Complete")
	}
	for _, nodes := range []int{1, 3} {
		underEachProgram(t, 3, manual, func(w *world) {
			deploy(w)
			w.addNodes(nodes)
			w.requireReport("CanaryIncomplete", "baking")
			w.run(10 * time.Minute)
			w.requireReport("AwaitingApproval")
			w.approve()
			w.requireReport("Complete")
			require.ErrorContains(w, w.do(control.Abort), "already current")
		})
		underEachProgram(t, 3, rejecting, func(w *world) {
			deploy(w)
			w.neverReady("v2")
			w.addNodes(nodes)
			w.run(3 * time.Minute)
			w.requireReport("Rejected", "failed on new0")
		})
	}
	underEachProgram(t, 3, manual, func(w *world) {
		deploy(w)
		w.requireAbort()
	})
}

func TestOnlyNodeNeedsItsBakeButNoApproval(t *testing.T) {
	for name, change := range map[string]func(*world){
		"unchanged": func(*world) {},
		"paused":    func(w *world) { w.edit(annotate(policy.PausedAnnotation, "false")) },
		"replaced":  func(w *world) { w.removeNodes("n"); w.addNodes(1) },
		"joined":    func(w *world) { w.addNodes(2) },
	} {
		t.Run(name, func(t *testing.T) {
			underEachProgram(t, 1, "canary: {nodes: 1}, bakeTime: 5m, approval: manual", func(w *world) {
				w.edit(annotate(policy.PausedAnnotation, map[bool]string{true: "true", false: "false"}[name == "paused"]))
				w.edit(plantest.Image("v2"))
				change(w)
				phase, message := w.report()
				require.NotEqual(w, "Complete", phase)
				w.requireReport(phase, "baking")
				require.NotContains(w, message, "other nodes wait")
				w.run(6 * time.Minute)
				w.requireReport("Complete")
			})
		})
	}
}

// TestAbortWithoutKnownStages covers the plugin, which plans without the stages of an invalid policy or of an operator.
func TestAbortWithoutKnownStages(t *testing.T) {
	replace := departures()["new nodes come first"]
	underEachProgram(t, 3, manual, func(w *world) {
		w.edit(plantest.Image("v2"))
		replace(w)
		w.edit(annotate(policy.Annotation, "{canari: 1, keepSpec: true}"))
		require.NoError(w, w.do(control.Abort))
		w.edit(annotate(policy.Annotation, "{"+manual+"}"))
		w.requireReport("Rejected")
	})
	w := newWorld(t, 3)
	w.addOperator(steering.Options{}, policy.Canary(1), policy.Approval())
	w.run(time.Minute)
	w.edit(plantest.Image("v2"))
	replace(w)
	w.requireReport("AwaitingApproval")
	w.requireAbort()
}

func TestClosedWindowDoesNotKeepANewNodeFromBaking(t *testing.T) {
	underEachProgram(t, 3, manual+`, window: {start: "03:00", end: "04:00"}`, func(w *world) {
		w.removeNodes("n")
		w.edit(plantest.Image("v2"))
		w.addNodes(2)
		w.run(5 * time.Minute)
		w.requireReport("AwaitingApproval")
	})
}
