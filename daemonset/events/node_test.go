package events_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/events"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

func TestAffectsPlacement(t *testing.T) {
	taintKey := func(n *corev1.Node) { n.Spec.Taints[0].Key = "other" }
	taintValue := func(n *corev1.Node) { n.Spec.Taints[0].Value = "other" }
	taintTime := func(n *corev1.Node) { n.Spec.Taints[0].TimeAdded = &metav1.Time{Time: time.Unix(1, 0)} }
	label := func(n *corev1.Node) { n.Labels["disk"] = "hdd" }
	cordoned := func(n *corev1.Node) { n.Spec.Unschedulable = true }
	annotated := func(n *corev1.Node) { n.Annotations = map[string]string{"a": "b"} }
	ready := func(n *corev1.Node) {
		n.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}
		n.ResourceVersion = "2"
	}
	tests := []struct {
		name      string
		why       string
		prev, cur *corev1.Node
		want      bool
	}{
		{"added", "every DaemonSet may need a pod there", nil, newNode(), true},
		{"deleted", "the deletions of its pods trigger the syncs", newNode(), nil, false},
		{"deleted during a shutdown", "it may have no pods", newNode(shuttingDown("1")), nil, true},
		{"nothing", "there is no event", nil, nil, false},
		{"unchanged", "this is a resync", newNode(), newNode(), false},
		{"recreated", "another UID is a new node", newNode(), newNode(func(n *corev1.Node) { n.UID = "new" }), true},
		{"label changed", "selectors and affinity read labels", newNode(), newNode(label), true},
		{"taint added", "tolerations match taints", newNode(), newNode(tainted(corev1.TaintEffectNoSchedule)), true},
		{"taint removed", "tolerations match taints", newNode(tainted(corev1.TaintEffectNoSchedule)), newNode(), true},
		{"taint effect", "tolerations match it", newNode(tainted(corev1.TaintEffectNoSchedule)), newNode(tainted(corev1.TaintEffectNoExecute)), true},
		{"taint key", "tolerations match it", newNode(), newNode(taintKey), true},
		{"taint value", "tolerations match it", newNode(), newNode(taintValue), true},
		{"taint time", "placement does not read it", newNode(), newNode(taintTime), false},
		{"cordoned", "only the taint that follows counts", newNode(), newNode(cordoned), false},
		{"annotated", "placement does not read it", newNode(), newNode(annotated), false},
		{"now ready", "placement does not read this condition", newNode(), newNode(ready), false},
		{"shutdown starts", "a running update must leave the node out", newNode(), newNode(shuttingDown("1")), true},
		{"shutdown ends", "a pod may be missing", newNode(shuttingDown("1")), newNode(), true},
		{"heartbeat during a shutdown", "only the status of the conditions counts", newNode(shuttingDown("1")), newNode(shuttingDown("2")), false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			assert.Equal(t, tt.want, events.AffectsPlacement(tt.prev, tt.cur), tt.why)
		})
	}
}

func TestChangesThatOnlyPoliciesRead(t *testing.T) {
	for name, held := range map[string]*corev1.Node{
		"annotation": newNode(func(n *corev1.Node) { n.Annotations = map[string]string{"hold": "yes"} }),
		"deletion":   newNode(func(n *corev1.Node) { n.DeletionTimestamp = &metav1.Time{Time: time.Unix(1, 0)} }),
		"cordon":     newNode(func(n *corev1.Node) { n.Spec.Unschedulable = true }),
	} {
		steering := events.NewDaemonSetIndex(daemonset.Options{Steer: true})
		assert.True(t, steering.AffectsNode(held, newNode()), name)
		assert.False(t, steering.AffectsNode(held, held.DeepCopy()), name)
		assert.False(t, events.NewDaemonSetIndex(daemonset.Options{}).AffectsNode(held, newNode()), name)
	}
}

// shuttingDown returns a change that sets the conditions of a shutdown, as in the heartbeat with this number.
func shuttingDown(heartbeat string) func(*corev1.Node) {
	return func(n *corev1.Node) {
		for _, kind := range []corev1.NodeConditionType{"GracefulNodeShutdownInProgress", "DrainInProgress"} {
			n.Status.Conditions = append(n.Status.Conditions, corev1.NodeCondition{Type: kind, Status: corev1.ConditionTrue, Message: heartbeat})
		}
	}
}

func TestNodeChanged(t *testing.T) {
	run, keep, exclude := newNode(), newNode(tainted(corev1.TaintEffectNoSchedule)), newNode(tainted(corev1.TaintEffectNoExecute))
	plain, misscheduled := newDaemonSet("a"), newDaemonSet("a", func(ds *appsv1.DaemonSet) { ds.Status.NumberMisscheduled = 1 })
	own := newPod(ownedBy("a"))
	failed, failedTerminating := newPod(ownedBy("a")), newPod(ownedBy("a"), terminating)
	failed.Status.Phase, failedTerminating.Status.Phase = corev1.PodFailed, corev1.PodFailed
	tests := []struct {
		name string
		why  string
		ds   *appsv1.DaemonSet
		prev *corev1.Node
		cur  *corev1.Node
		pods []*corev1.Pod
		want bool
	}{
		{"added, eligible, no pod", "a pod is missing", plain, nil, run, nil, true},
		{"added, eligible, pod", "the status may not count the node", plain, nil, run, []*corev1.Pod{own}, true},
		{"added, not eligible, pod", "the status may not count the pod as misscheduled", plain, nil, keep, []*corev1.Pod{own}, true},
		{"now eligible, no pod", "a pod is missing", plain, exclude, run, nil, true},
		{"now eligible, pod", "the pod stays, and the status counts no misscheduled pods", plain, keep, run, []*corev1.Pod{own}, false},
		{"no longer eligible, no pod", "the node needs no pod", plain, run, keep, nil, false},
		{"no longer eligible, pod", "the pod stays", plain, run, keep, []*corev1.Pod{own}, false},
		{"excluded, no pod", "there is nothing to delete", plain, run, exclude, nil, false},
		{"excluded, pod", "the pod must be deleted", plain, run, exclude, []*corev1.Pod{own}, true},
		{"misscheduled, now eligible, pod", "the status may be out of date", misscheduled, keep, run, []*corev1.Pod{own}, true},
		{"misscheduled, no longer eligible, pod", "the status may be out of date", misscheduled, run, keep, []*corev1.Pod{own}, true},
		{"misscheduled, no longer eligible, no pod", "the misscheduled pod is on another node", misscheduled, run, keep, nil, false},
		{"misscheduled, excluded, no pod", "the misscheduled pod is on another node", misscheduled, run, exclude, nil, false},
		{"shutdown starts, no pod", "the node gets no pod", plain, run, newNode(shuttingDown("1")), nil, false},
		{"shutdown starts, pod", "the pod stays", plain, run, newNode(shuttingDown("1")), []*corev1.Pod{own}, false},
		{"shutdown ends, no pod", "a pod is missing", plain, newNode(shuttingDown("1")), run, nil, true},
		{"shutdown ends, pod", "the pod may be outdated", plain, newNode(shuttingDown("1")), run, []*corev1.Pod{own}, true},
		{"unchanged", "only labels, taints and shutdowns count", plain, run, run.DeepCopy(), nil, false},
		{"deleted", "the deletions of its pods trigger the syncs", plain, run, nil, nil, false},
		{"deleted during a shutdown, no pod", "the update may wait for the node", plain, newNode(shuttingDown("1")), nil, nil, true},
		{"pod of another DaemonSet", "it does not count", plain, nil, run, []*corev1.Pod{newPod(ownedBy("b"))}, true},
		{"pod of a recreated DaemonSet", "it does not count", plain, nil, run, []*corev1.Pod{newPod(controlledBy("DaemonSet", "a", "uid-old"))}, true},
		{"pod in another namespace", "it does not count", plain, nil, run, []*corev1.Pod{newPod(ownedBy("a"), inNamespace("ns2"))}, true},
		{"orphan", "it does not count before it is adopted", plain, nil, run, []*corev1.Pod{newPod()}, true},
		{"nil pod", "it has no effect", plain, nil, run, []*corev1.Pod{nil}, true},
		{"terminating pod", "the new pod must wait for it", plain, exclude, run, []*corev1.Pod{newPod(ownedBy("a"), terminating)}, false},
		{"failed pod", "the new pod must wait for it", plain, exclude, run, []*corev1.Pod{failed}, false},
		{"failed and terminating pod", "a new pod can start", plain, nil, run, []*corev1.Pod{failedTerminating}, true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var index events.DaemonSetIndex
			index.Update(tt.ds)
			var want []types.NamespacedName
			if tt.want {
				want = keys("a")
			}
			assert.Equal(t, want, index.NodeChanged(tt.prev, tt.cur, tt.pods), tt.why)
		})
	}
}

// TestNodeChangedWithPolicy checks events that affect only rollouts. The DaemonSets get their policies within a generation.
func TestNodeChangedWithPolicy(t *testing.T) {
	ready := func(status corev1.ConditionStatus, heartbeat string) *corev1.Node {
		return newNode(func(n *corev1.Node) {
			n.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: status, Message: heartbeat}}
		})
	}
	downAgain := ready("False", "1")
	downAgain.Status.Conditions[0].LastTransitionTime.Time = time.Unix(1, 0)
	pods, excluded := []*corev1.Pod{newPod(ownedBy("a"))}, newNode(tainted(corev1.TaintEffectNoSchedule))
	for _, tt := range []struct {
		name      string
		prev, cur *corev1.Node
		pods      []*corev1.Pod
		want      []types.NamespacedName
	}{
		{"down", ready("True", "1"), newNode(), pods, keys("a")},
		{"back", newNode(), ready("True", "1"), pods, keys("a")},
		{"not ready", ready("True", "1"), ready("False", "1"), pods, keys("a")},
		{"unreachable", ready("False", "1"), ready("Unknown", "1"), pods, keys("a")},
		{"reachable", ready("Unknown", "1"), ready("False", "1"), nil, keys("a")},
		{"another outage", ready("False", "1"), downAgain, pods, keys("a")},
		{"canary label", newNode(), newNode(func(n *corev1.Node) { n.Labels["canary"] = "true" }), pods, keys("a")},
		{"no longer eligible", newNode(), excluded, pods, keys("a")},
		{"no longer eligible without a pod", newNode(), excluded, nil, keys("a")},
		{"added, perhaps for the stable template", nil, excluded, nil, keys("a")},
		{"heartbeat", ready("True", "1"), ready("True", "2"), pods, nil},
		{"heartbeat while down", ready("False", "1"), ready("False", "2"), pods, nil},
		{"deleted", ready("True", "1"), nil, pods, keys("a")},
		{"deleted without a pod", newNode(), nil, nil, keys("a")},
	} {
		t.Run(tt.name, func(t *testing.T) {
			affected := func(options daemonset.Options, policies ...string) []types.NamespacedName {
				index := events.NewDaemonSetIndex(options)
				for _, text := range policies {
					index.Update(newDaemonSet("a", func(ds *appsv1.DaemonSet) {
						ds.Generation, ds.Annotations = 1, map[string]string{policy.Annotation: text}
					}))
				}
				return index.NodeChanged(tt.prev, tt.cur, tt.pods)
			}
			annotated := daemonset.Options{Policy: policy.FromAnnotation(policy.Annotation)}
			assert.Equal(t, tt.want, affected(annotated, "", "partition: 1"))
			assert.Equal(t, tt.want, affected(annotated, "invalid"))
			assert.Equal(t, tt.want, affected(daemonset.Options{Steer: true}, ""))
			assert.Empty(t, affected(annotated, "partition: 1", ""))
			assert.Empty(t, affected(daemonset.Options{}, "partition: 1"))
		})
	}
}

// manyDaemonSets returns an index of 1,000 DaemonSets that select Linux nodes, and a pod of each.
// Half of the DaemonSets tolerate the taint "db".
func manyDaemonSets() (*events.DaemonSetIndex, []*corev1.Pod) {
	index := events.NewDaemonSetIndex(daemonset.Options{})
	var pods []*corev1.Pod
	for i := range 1000 {
		name := fmt.Sprintf("agent-%04d", i)
		index.Update(newDaemonSet(name, func(ds *appsv1.DaemonSet) {
			ds.Generation = 1
			ds.Spec.Template.Spec.NodeSelector = map[string]string{"disk": "ssd"}
			if i%2 == 0 {
				ds.Spec.Template.Spec.Tolerations = []corev1.Toleration{{Key: "db", Operator: corev1.TolerationOpExists}}
			}
		}))
		pods = append(pods, newPod(ownedBy(name)))
	}
	return index, pods
}

// TestNodeChangedAllocations checks that events without an effect stay cheap in large clusters.
func TestNodeChangedAllocations(t *testing.T) {
	index, pods := manyDaemonSets()
	old, node := newNode(tainted(corev1.TaintEffectNoSchedule)), newNode()
	require.Empty(t, index.NodeChanged(old, node, pods))
	require.LessOrEqual(t, testing.AllocsPerRun(20, func() { index.NodeChanged(old, node, pods) }), 1.0)
	require.Zero(t, testing.AllocsPerRun(20, func() { index.NodeChanged(node, node, pods) }))

	ds := newDaemonSet("agent-0000", func(ds *appsv1.DaemonSet) { ds.Generation = 1 })
	require.LessOrEqual(t, testing.AllocsPerRun(20, func() { index.Update(ds) }), 1.0, "a status update parses nothing")
}

func BenchmarkNodeChanged(b *testing.B) {
	index, pods := manyDaemonSets()
	hdd := newNode(func(n *corev1.Node) { n.Labels["disk"] = "hdd" })
	benchmarks := []struct {
		name string
		node *corev1.Node
		pods []*corev1.Pod
		want int
	}{
		{"complete", newNode(), pods, 0},
		{"new", newNode(), nil, 1000},
		{"tainted", newNode(tainted(corev1.TaintEffectNoSchedule)), pods[:100], 450},
		{"excluded", hdd, nil, 0},
		{"excluded-with-pods", hdd, pods, 1000},
	}
	for _, bm := range benchmarks {
		b.Run("node="+bm.name, func(b *testing.B) {
			require.Len(b, index.NodeChanged(nil, bm.node, bm.pods), bm.want)
			b.ReportAllocs()
			for b.Loop() {
				index.NodeChanged(nil, bm.node, bm.pods)
			}
		})
	}
}
