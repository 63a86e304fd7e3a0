package gen

import (
	"math"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/internal/ptr"
)

// Hostile returns a case with one or two changes that no API server accepts. Examples are nil objects, duplicates,
// missing fields and extreme numbers. Compute may return an InvalidError for it.
func Hostile(data []byte, o Options) Case {
	choices := &choices{data: data}
	numbers := make([]int, 1+choices.below(2))
	count := len(invalidChanges(&Case{}))
	for i := range numbers {
		numbers[i] = choices.below(count)
	}
	c := Make(choices.data, o)
	for _, i := range numbers {
		if c.Snapshot.Objects.DaemonSet != nil {
			invalidChanges(&c)[i]()
		}
	}
	return c
}

// invalidChanges returns functions that change a case.
func invalidChanges(c *Case) []func() {
	s, o := &c.Snapshot, &c.Snapshot.Objects
	return slices.Concat([]func(){
		func() { o.Nodes = append(o.Nodes, nil) },
		func() { o.Pods = append(o.Pods, nil) },
		func() { o.Revisions = append(o.Revisions, nil) },
		func() { o.Nodes = slices.Repeat(o.Nodes, 2) },
		func() { o.Pods = slices.Repeat(o.Pods, 2) },
		func() { o.Revisions = slices.Repeat(o.Revisions, 2) },
		func() { s.Backoff = slices.Repeat(s.Backoff, 2) },
		func() { s.Now = time.Time{} },
		func() { s.Now = time.Date(9900, time.December, 31, 23, 59, 59, 0, time.UTC) },
		func() { s.Pending.Creates = -5 },
	}, invalidDaemonSets(c), invalidObjects(c))
}

func invalidDaemonSets(c *Case) []func() {
	ds := c.Snapshot.Objects.DaemonSet
	budget := func(value intstr.IntOrString) {
		if rolling := ds.Spec.UpdateStrategy.RollingUpdate; rolling != nil {
			rolling.MaxUnavailable, rolling.MaxSurge = ptr.To(value), ptr.To(value)
		}
	}
	return []func(){
		func() { c.Snapshot.Objects.DaemonSet = nil },
		func() { ds.Name = "" },
		func() { ds.UID = "" },
		func() { ds.Spec.Selector = nil },
		func() { ds.Spec.Selector = &metav1.LabelSelector{MatchLabels: map[string]string{"": "?"}} },
		func() { budget(intstr.FromString("abc%")) },
		func() { budget(intstr.FromInt32(-1)) },
		func() { budget(intstr.FromString("99999999999%")) },
		func() { ds.Spec.UpdateStrategy.Type = "Sideways" },
		func() { ds.Spec.MinReadySeconds = -1 },
		func() { ds.Spec.MinReadySeconds = math.MaxInt32 },
		func() { ds.Spec.RevisionHistoryLimit = ptr.To(int32(-1)) },
		func() { ds.Status.CollisionCount = ptr.To(int32(math.MaxInt32)) },
		func() { ds.Spec.Template = corev1.PodTemplateSpec{} },
	}
}

func invalidObjects(c *Case) []func() {
	o := &c.Snapshot.Objects
	return []func(){
		func() {
			edit(o.Nodes, func(n *corev1.Node) { n.Labels, n.Spec.Taints = nil, []corev1.Taint{{}} })
		},
		func() {
			edit(o.Pods, func(p *corev1.Pod) { p.Status, p.UID = corev1.PodStatus{}, "" })
		},
		func() {
			edit(o.Pods, func(p *corev1.Pod) {
				p.Labels["noise"] = strings.Repeat("x", 1<<12)
				p.OwnerReferences = slices.Repeat(p.OwnerReferences, 2)
			})
		},
		func() {
			data := [][]byte{nil, []byte("7"), []byte(`{"spec":{"template":[]}}`), []byte("null"), []byte(`{"spec":{"template":{"$patch":"x"}}}`)}
			edit(o.Revisions, func(r *appsv1.ControllerRevision) { r.Data.Raw = data[int(r.Revision&0xff)%len(data)] })
		},
		func() {
			edit(o.Revisions, func(r *appsv1.ControllerRevision) { r.Revision, r.Labels = math.MaxInt64, nil })
		},
	}
}

// edit changes all objects except those that another change has set to nil.
func edit[T any](objects []*T, change func(*T)) {
	for _, object := range objects {
		if object != nil {
			change(object)
		}
	}
}
