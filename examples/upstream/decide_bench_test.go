package upstream_test

import (
	"fmt"
	"slices"
	"testing"
	_ "unsafe" // for go:linkname

	"github.com/daemonplan/daemonplan/placement"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	"k8s.io/klog/v2"
	"k8s.io/kubernetes/pkg/controller/daemon"
)

// The stock controller prepares a template once for all nodes, with functions that an importer cannot call.

//go:linkname stockTolerations k8s.io/kubernetes/pkg/controller/daemon.daemonPodTolerations
func stockTolerations(ds *appsv1.DaemonSet) []corev1.Toleration

//go:linkname stockPrepared k8s.io/kubernetes/pkg/controller/daemon.nodeShouldRunDaemonPod
func stockPrepared(klog.Logger, *corev1.Node, *appsv1.DaemonSet, []corev1.Toleration, nodeaffinity.RequiredNodeAffinity) (run, keep bool)

// BenchmarkDecide alternates between Matcher.Decide and NodeShouldRunDaemonPod for 5,000 nodes, in the same way as
// BenchmarkSideBySide. The time for NewMatcher is always included. It reports how many times longer Kubernetes takes:
//
//   - times-faster, with one matcher for all nodes
//   - times-faster-new-matcher, with a new matcher for each node
//   - times-faster-than-prepared, with one matcher, and beside the unexported function of the stock controller
func BenchmarkDecide(b *testing.B) {
	for _, affinity := range []string{"none", "exclusion"} {
		for _, tolerations := range []string{"none", "some"} {
			b.Run(fmt.Sprintf("affinity=%s/tolerations=%s", affinity, tolerations), func(b *testing.B) {
				ds := daemonSet()
				if affinity == "exclusion" {
					ds.Spec.Template.Spec.Affinity = exclusion()
				}
				if tolerations == "none" {
					ds.Spec.Template.Spec.Tolerations = nil
				} else {
					ds.Spec.Template.Spec.Tolerations = []corev1.Toleration{
						{Key: "node-role.kubernetes.io/control-plane", Operator: corev1.TolerationOpExists},
						{Key: "CriticalAddonsOnly", Operator: corev1.TolerationOpExists},
						{Key: "pool", Value: "spot", Effect: corev1.TaintEffectNoSchedule},
					}
				}
				decideSideBySide(b, ds, mixedNodes(b))
			})
		}
	}
}

// mixedNodes returns nodes in random order. Four of ten have a taint, and one of ten has a label that exclusion refuses.
func mixedNodes(b *testing.B) []*corev1.Node {
	b.Helper()
	taints := [10][]corev1.Taint{
		{{Key: "pool", Value: "spot", Effect: corev1.TaintEffectNoSchedule}},
		{{Key: "pool", Value: "gpu", Effect: corev1.TaintEffectNoSchedule}},
		{{Key: "retired", Effect: corev1.TaintEffectNoExecute}},
		{{Key: corev1.TaintNodeUnschedulable, Effect: corev1.TaintEffectNoSchedule}},
	}
	nodes := newSnapshot(b, 5000, false, false).Objects.Nodes
	for i, node := range nodes {
		node.Spec.Taints = slices.Clone(taints[i%10])
		if i%10 == 9 {
			node.Labels["example.com/c"] = "true"
		}
		for _, kind := range []corev1.NodeConditionType{corev1.NodeMemoryPressure, corev1.NodeDiskPressure, corev1.NodePIDPressure} {
			node.Status.Conditions = append(node.Status.Conditions, corev1.NodeCondition{Type: kind, Status: corev1.ConditionFalse})
		}
		// Only Decide reads conditions, so nodes without them would favour it.
		node.Status.Conditions = append(node.Status.Conditions, corev1.NodeCondition{Type: corev1.NodeReady, Status: corev1.ConditionTrue})
	}
	shuffle(nodes, 1)
	return nodes
}

// verdict contains the results of NodeShouldRunDaemonPod.
type verdict struct{ run, keep bool }

func verdictOf(d placement.Decision) verdict {
	return verdict{d.ShouldRun(), d.ShouldContinueRunning()}
}

func decideSideBySide(b *testing.B, ds *appsv1.DaemonSet, nodes []*corev1.Node) {
	b.Helper()
	spec, logger, got := &ds.Spec.Template.Spec, klog.Background(), make([]verdict, len(nodes))
	stock := side{call: func(int) error {
		for i, node := range nodes {
			got[i].run, got[i].keep = daemon.NodeShouldRunDaemonPod(logger, node, ds)
		}
		return nil
	}}
	prepared := side{call: func(int) error {
		tolerations, affinity := stockTolerations(ds), nodeaffinity.NewRequiredNodeAffinity(spec.NodeSelector, spec.Affinity)
		for i, node := range nodes {
			got[i].run, got[i].keep = stockPrepared(logger, node, ds, tolerations, affinity)
		}
		return nil
	}}
	oneMatcher := side{call: func(int) error {
		matcher := placement.NewMatcher(spec, placement.Options{})
		for i, node := range nodes {
			got[i] = verdictOf(matcher.Decide(node))
		}
		return nil
	}}
	newMatcher := side{call: func(int) error {
		for i, node := range nodes {
			got[i] = verdictOf(placement.NewMatcher(spec, placement.Options{}).Decide(node))
		}
		return nil
	}}
	require.NoError(b, stock.call(0))
	want := slices.Clone(got)
	require.Subset(b, want, []verdict{{true, true}, {false, true}, {false, false}}, "the nodes must give all answers")
	for b.Loop() {
		for i, s := range []*side{&stock, &oneMatcher, &prepared, &newMatcher} {
			clear(got)
			s.measure(b, callsPerIteration)
			require.True(b, slices.Equal(want, got), "side %d gives other answers than NodeShouldRunDaemonPod", i)
		}
	}
	b.ReportMetric(stock.least.time.Seconds()/oneMatcher.least.time.Seconds(), "times-faster")
	b.ReportMetric(stock.least.time.Seconds()/newMatcher.least.time.Seconds(), "times-faster-new-matcher")
	b.ReportMetric(prepared.least.time.Seconds()/oneMatcher.least.time.Seconds(), "times-faster-than-prepared")
	b.ReportMetric(float64(stock.least.time)/float64(callsPerIteration*len(nodes)), "stock-ns/node")
	b.ReportMetric(float64(oneMatcher.least.time)/float64(callsPerIteration*len(nodes)), "decide-ns/node")
}
