package witness_test

import (
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/daemonplan/daemonplan/examples/e2e/witness"
)

var start = time.Date(2026, 3, 10, 12, 0, 0, 0, time.UTC)

// recording creates a history with one change per second.
type recording struct {
	history witness.History
	ds      *appsv1.DaemonSet
	pods    map[string]*corev1.Pod
	creator string // field manager of the next pods
}

// newRecording starts with a DaemonSet on three nodes. Each node has a ready pod.
func newRecording(unavailable, surge int) *recording {
	down, extra := intstr.FromInt(unavailable), intstr.FromInt(surge)
	labels := map[string]string{"app": "x"}
	t := &recording{creator: "daemonplan-controller", pods: map[string]*corev1.Pod{}, ds: &appsv1.DaemonSet{
		ObjectMeta: metav1.ObjectMeta{Namespace: "n", Name: "s", UID: "set"},
		Spec: appsv1.DaemonSetSpec{
			Selector: &metav1.LabelSelector{MatchLabels: labels},
			Template: corev1.PodTemplateSpec{Spec: corev1.PodSpec{NodeSelector: map[string]string{"pool": "a"}}},
			UpdateStrategy: appsv1.DaemonSetUpdateStrategy{
				Type:          appsv1.RollingUpdateDaemonSetStrategyType,
				RollingUpdate: &appsv1.RollingUpdateDaemonSet{MaxUnavailable: &down, MaxSurge: &extra},
			},
		},
	}}
	t.add(watch.Added, t.ds)
	for _, name := range []string{"a", "b", "c"} {
		t.node(name)
	}
	t.node("other").Labels = nil
	for _, name := range []string{"a", "b", "c"} {
		t.create("p-"+name, name, "1")
		t.ready("p-" + name)
	}
	return t
}

func (t *recording) now() time.Time { return start.Add(time.Duration(len(t.history)) * time.Second) }

func (t *recording) add(what watch.EventType, object metav1.Object) {
	object.SetResourceVersion(strconv.Itoa(100 + len(t.history)))
	t.history = append(t.history, witness.Change{Type: what, Object: object, Seen: t.now()})
}

func (t *recording) node(name string) *corev1.Node {
	node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name, UID: types.UID(name), Labels: map[string]string{"pool": "a"}}}
	t.add(watch.Added, node)
	return node
}

func (t *recording) wait(seconds int) {
	for range seconds {
		t.node("other").Labels = nil
	}
}

func (t *recording) create(name, node, revision string) {
	controller := true
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{
		Namespace: "n", Name: name, UID: types.UID(name),
		Labels:          map[string]string{"app": "x", appsv1.ControllerRevisionHashLabelKey: revision},
		OwnerReferences: []metav1.OwnerReference{{UID: "set", Kind: "DaemonSet", Name: "s", Controller: &controller}},
		ManagedFields:   []metav1.ManagedFieldsEntry{{Manager: t.creator}},
	}, Spec: corev1.PodSpec{NodeName: node}}
	t.pods[name] = pod
	t.add(watch.Added, pod)
}

func (t *recording) change(name string, f func(*corev1.Pod)) {
	pod := t.pods[name].DeepCopy()
	f(pod)
	t.pods[name] = pod
	t.add(watch.Modified, pod)
}

func (t *recording) ready(name string) {
	t.change(name, func(pod *corev1.Pod) {
		pod.Status.Conditions = []corev1.PodCondition{{
			Type: corev1.PodReady, Status: corev1.ConditionTrue, LastTransitionTime: metav1.NewTime(t.now()),
		}}
	})
}

func (t *recording) unready(name string) {
	t.change(name, func(pod *corev1.Pod) { pod.Status.Conditions = nil })
}

// terminate deletes a pod with a grace period.
func (t *recording) terminate(name string) {
	t.change(name, func(pod *corev1.Pod) { pod.DeletionTimestamp = new(metav1.NewTime(t.now())) })
}

func (t *recording) remove(name string) { t.add(watch.Deleted, t.pods[name].DeepCopy()) }

func TestCheck(t *testing.T) {
	tests := []struct {
		name               string
		unavailable, surge int
		give               func(*recording)
		want               []witness.Kind
	}{
		{"no change", 1, 0, func(*recording) {}, nil},
		{"one node after the other", 1, 0, func(w *recording) {
			for _, node := range []string{"a", "b", "c"} {
				w.terminate("p-" + node)
				w.remove("p-" + node)
				w.create("q-"+node, node, "2")
				w.ready("q-" + node)
			}
		}, nil},
		{"next node before the new pod is ready", 1, 0, func(w *recording) {
			w.terminate("p-a")
			w.remove("p-a")
			w.create("q-a", "a", "2")
			w.remove("p-b")
			w.create("q-b", "b", "2")
		}, []witness.Kind{witness.OverBudget}},
		{"next node before the end of minReadySeconds", 1, 0, func(w *recording) {
			w.ds.Spec.MinReadySeconds = 3
			w.wait(3)
			w.terminate("p-a")
			w.remove("p-a")
			w.create("q-a", "a", "2")
			w.ready("q-a")
			w.terminate("p-b")
			w.remove("p-b")
			w.create("q-b", "b", "2")
		}, []witness.Kind{witness.OverBudget}},
		{"deleted pod was not ready", 1, 0, func(w *recording) {
			w.unready("p-a")
			w.unready("p-b")
			w.terminate("p-b")
			w.remove("p-b")
			w.create("q-b", "b", "2")
		}, nil},
		{"another node is already unavailable", 1, 0, func(w *recording) {
			w.unready("p-a")
			w.terminate("p-b")
			w.remove("p-b")
			w.create("q-b", "b", "2")
		}, []witness.Kind{witness.OverBudget}},
		{"two pods on a node", 1, 0, func(w *recording) {
			w.create("q-a", "a", "2")
		}, []witness.Kind{witness.Duplicate}},
		{"new pod before the end of a terminating pod", 1, 0, func(w *recording) {
			w.terminate("p-a")
			w.create("q-a", "a", "2")
		}, nil},
		{"second pod is pinned, but not bound", 1, 0, func(w *recording) {
			w.create("q-a", "", "1")
			w.history[len(w.history)-1].Object.(*corev1.Pod).Spec.Affinity = pinned("a")
		}, []witness.Kind{witness.Duplicate}},
		{"surge", 0, 1, func(w *recording) {
			w.create("q-a", "a", "2")
			w.ready("q-a")
			w.terminate("p-a")
			w.remove("p-a")
			w.create("q-b", "b", "2")
		}, nil},
		{"surge with the same revision", 0, 1, func(w *recording) {
			w.create("q-a", "a", "1")
		}, []witness.Kind{witness.Duplicate}},
		{"surge on too many nodes", 0, 1, func(w *recording) {
			w.create("q-a", "a", "2")
			w.create("q-b", "b", "2")
		}, []witness.Kind{witness.OverSurge}},
		{"next surge before the outdated pod is deleted", 0, 1, func(w *recording) {
			w.create("q-a", "a", "2")
			w.ready("q-a")
			w.create("q-b", "b", "2")
			w.terminate("p-a")
		}, []witness.Kind{witness.OverSurge}},
		{"stock controller: next surge before the outdated pod is deleted", 0, 1, func(w *recording) {
			w.creator = "kube-controller-manager"
			w.create("q-a", "a", "2")
			w.ready("q-a")
			w.create("q-b", "b", "2")
			w.terminate("p-a")
		}, nil},
		{"stock controller: next surge before the updated pod is ready", 0, 1, func(w *recording) {
			w.creator = "kube-controller-manager"
			w.create("q-a", "a", "2")
			w.create("q-b", "b", "2")
		}, []witness.Kind{witness.OverSurge}},
		{"stock controller: next surge before the end of minReadySeconds", 0, 1, func(w *recording) {
			w.creator, w.ds.Spec.MinReadySeconds = "kube-controller-manager", 3
			w.create("q-a", "a", "2")
			w.ready("q-a")
			w.create("q-b", "b", "2")
		}, []witness.Kind{witness.OverSurge}},
		{"takeover: the exception depends on who creates the next pod", 0, 1, func(w *recording) {
			w.creator = "kube-controller-manager"
			w.create("q-a", "a", "2")
			w.ready("q-a")
			w.creator = "daemonplan-controller"
			w.create("q-b", "b", "2")
		}, []witness.Kind{witness.OverSurge}},
		{"surge deletes the outdated pod too early", 0, 1, func(w *recording) {
			w.create("q-a", "a", "2")
			w.terminate("p-a")
		}, []witness.Kind{witness.OverBudget}},
		{"surge with three pods on a node", 0, 3, func(w *recording) {
			w.create("q-a", "a", "2")
			w.create("r-a", "a", "3")
		}, []witness.Kind{witness.Duplicate}},
		{"pod without an owner", 1, 0, func(w *recording) {
			w.change("p-a", func(pod *corev1.Pod) { pod.OwnerReferences = nil })
			w.create("q-a", "a", "1")
		}, []witness.Kind{witness.Orphaned}},
		{"released pod whose labels do not match", 1, 0, func(w *recording) {
			w.change("p-a", func(pod *corev1.Pod) { pod.OwnerReferences, pod.Labels = nil, nil })
			w.create("q-a", "a", "1")
		}, nil},
		{"deleted pod without a new pod", 1, 0, func(w *recording) {
			w.terminate("p-a")
			w.remove("p-a")
		}, []witness.Kind{witness.Missing}},
		{"new node without a pod", 1, 0, func(w *recording) {
			w.node("d")
		}, []witness.Kind{witness.Missing}},
		{"new node with a taint", 1, 0, func(w *recording) {
			w.node("d").Spec.Taints = []corev1.Taint{{Key: "gpu", Effect: corev1.TaintEffectNoSchedule}}
		}, nil},
		{"taint that the pods of DaemonSets tolerate", 1, 0, func(w *recording) {
			w.node("d").Spec.Taints = []corev1.Taint{{Key: corev1.TaintNodeNotReady, Effect: corev1.TaintEffectNoExecute}}
		}, []witness.Kind{witness.Missing}},
		{"taint that the template tolerates", 1, 0, func(w *recording) {
			w.node("d").Spec.Taints = []corev1.Taint{{Key: "gpu", Value: "x", Effect: corev1.TaintEffectNoSchedule}}
			w.ds.Spec.Template.Spec.Tolerations = []corev1.Toleration{{Key: "gpu", Value: "x"}}
		}, []witness.Kind{witness.Missing}},
		{"pod on a node without the label", 1, 0, func(w *recording) {
			w.create("q", "other", "1")
		}, []witness.Kind{witness.Misscheduled}},
		{"pod on a deleted node", 1, 0, func(w *recording) {
			w.add(watch.Deleted, w.node("a"))
		}, nil},
		{"pod that is pinned to a missing node", 1, 0, func(w *recording) {
			w.create("q", "", "1")
			w.history[len(w.history)-1].Object.(*corev1.Pod).Spec.Affinity = pinned("d")
		}, []witness.Kind{witness.Misscheduled}},
		{"user deletes pods with OnDelete", 1, 0, func(w *recording) {
			w.ds.Spec.UpdateStrategy = appsv1.DaemonSetUpdateStrategy{Type: appsv1.OnDeleteDaemonSetStrategyType}
			for _, node := range []string{"a", "b"} {
				w.terminate("p-" + node)
				w.create("q-"+node, node, "2")
			}
		}, nil},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			w := newRecording(tt.unavailable, tt.surge)
			tt.give(w)
			var got []witness.Kind
			for _, violation := range witness.Check(w.history) {
				got = append(got, violation.Kind)
			}
			assert.Equal(t, tt.want, got, "%v", witness.Check(w.history))
		})
	}
}

func pinned(node string) *corev1.Affinity {
	return &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{
		RequiredDuringSchedulingIgnoredDuringExecution: &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{{
			MatchFields: []corev1.NodeSelectorRequirement{{Key: metav1.ObjectNameField, Operator: corev1.NodeSelectorOpIn, Values: []string{node}}},
		}}},
	}}
}

func TestCheckOrdersByVersion(t *testing.T) {
	w := newRecording(1, 0)
	w.terminate("p-a")
	w.remove("p-a")
	w.create("q-a", "a", "2")
	w.ready("q-a")
	shuffled := append(witness.History{}, w.history...)
	for i, j := 0, len(shuffled)-1; i < j; i, j = i+1, j-1 {
		shuffled[i], shuffled[j] = shuffled[j], shuffled[i]
	}
	assert.Empty(t, witness.Check(shuffled))
}

func TestAround(t *testing.T) {
	history := newRecording(1, 0).history // versions 100 to 110
	assert.Equal(t, history[3:7], history.Around(105, 2))
	assert.Equal(t, history[:3], history.Around(101, 2))
	assert.Equal(t, history[9:], history.Around(0, 2))
}

func TestCountPods(t *testing.T) {
	w := newRecording(1, 0)
	w.remove("p-a")
	w.create("q-a", "a", "2")
	assert.Equal(t, 4, w.history.CountPods(w.ds))
}

func TestWorstUnavailable(t *testing.T) {
	w := newRecording(2, 0)
	after := w.history[len(w.history)-1].Version()
	w.terminate("p-a")
	w.terminate("p-b")
	w.remove("p-a")
	w.remove("p-b")
	for _, node := range []string{"a", "b"} {
		w.create("q-"+node, node, "2")
		w.ready("q-" + node)
	}
	assert.Equal(t, 2, witness.WorstUnavailable(w.history, w.ds, after))
	assert.Equal(t, 0, witness.WorstUnavailable(w.history, w.ds, w.history[len(w.history)-1].Version()-1))
}

func TestAverageUnavailable(t *testing.T) {
	w := newRecording(2, 0)
	since := w.now() // with one change per second
	w.terminate("p-a")
	w.terminate("p-b")
	w.create("q-b", "b", "2")
	w.ready("q-b")
	w.wait(2)
	assert.InDelta(t, (1+2+2+1+1)/5.0, witness.AverageUnavailable(w.history, since), 0.001)
}
