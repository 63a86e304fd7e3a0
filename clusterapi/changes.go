package clusterapi

import (
	"cmp"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/expectations"
	"github.com/daemonplan/daemonplan/internal/kube"
)

// maxChanges is how many events can wait for one planner. They keep old versions of objects in memory.
const maxChanges = 4096

// update calls change if events keep the planner up to date, which needs Config.Incremental. It never waits: while a step holds
// the planner, it queues the change. If the queue is full, the next sync loads all objects instead.
func (s *state) update(change func(*state)) {
	switch {
	case !s.held:
		if s.loaded {
			change(s)
		}
	case len(s.changes) < maxChanges:
		s.changes = append(s.changes, change)
	default:
		s.changes[maxChanges-1], s.lostEvents = unload, true
	}
}

func (d *Driver) daemonSetChanged(prev, cur *appsv1.DaemonSet) {
	d.mu.Lock()
	defer d.mu.Unlock()
	s := d.daemonSets[keyOf(prev, cur)]
	if s == nil {
		return
	}
	if restored(prev, cur) {
		d.daemonSetRestored(s)
		return
	}
	s.update(func(s *state) {
		resync := prev != nil && cur != nil && prev.ResourceVersion == cur.ResourceVersion
		switch known := s.planner.DaemonSet(); {
		case cur == nil || cur.UID != s.uid || resync:
			s.loaded = false // a periodic resync repairs the effects of a lost event
		case !isNews(s, known, prev, cur):
		case !sameTemplate(known, cur):
			s.loaded = false // only Observe supplies the stored template, so the planner keeps the checked generation until then
		default:
			s.planner.SetDaemonSet(cur)
		}
	})
}

// podChanged updates the planners and expectations. It returns the DaemonSets that wait for free resources on
// the node of this pod.
func (d *Driver) podChanged(prev, cur *corev1.Pod) []types.NamespacedName {
	d.mu.Lock()
	defer d.mu.Unlock()
	key := keyOf(prev, cur)
	pod := object(daemonset.PodKind, key.Namespace, key.Name)
	if cur == nil && d.sharedPods != nil {
		d.sharedPods.Deleted(pod, prev.UID)
	}
	wentBack, before, after := restored(prev, cur), readersOf(prev), readersOf(cur)
	change := func(s *state) { s.updatePod(prev, cur, after.include(s.uid)) }
	for ds, s := range d.daemonSets {
		if cur == nil {
			s.pods.Deleted(pod, prev.UID)
		}
		if ds.Namespace != key.Namespace {
			continue
		}
		if wentBack {
			s.objectRestored(pod)
		}
		if before.include(s.uid) || after.include(s.uid) {
			s.update(change)
		}
	}
	return d.otherPodChanged(prev, cur)
}

func (s *state) updatePod(prev, cur *corev1.Pod, needed bool) {
	key := keyOf(prev, cur)
	switch known := s.planner.Pod(key); {
	case known == nil && !needed:
	case !isNews(s, known, prev, cur):
	case needed:
		s.planner.PutPod(cur)
		if s.absentLabels.onPod(cur) {
			s.absentLabels = labelKeys{}
		}
	default:
		s.planner.RemovePod(key)
	}
}

// revisionChanged updates all planners in the namespace, because a revision of another owner can have a name that they need.
func (d *Driver) revisionChanged(prev, cur *appsv1.ControllerRevision) {
	d.mu.Lock()
	defer d.mu.Unlock()
	key, wentBack := keyOf(prev, cur), restored(prev, cur)
	change := func(s *state) {
		switch {
		case !isNews(s, s.planner.Revision(key), prev, cur):
		case cur != nil:
			s.planner.PutRevision(cur)
		default:
			s.planner.RemoveRevision(key)
		}
	}
	for ds, s := range d.daemonSets {
		if ds.Namespace != key.Namespace {
			continue
		}
		if wentBack {
			s.objectRestored(object(daemonset.RevisionKind, key.Namespace, key.Name))
		}
		if cur == nil {
			s.objects.Deleted(object(daemonset.RevisionKind, key.Namespace, key.Name), prev.UID)
		}
		s.update(change)
	}
}

// nodeChanged updates the planners. It returns the DaemonSets that wait for free resources on this node.
// Every change counts, because a caller can read any field of a node in Observation.Snapshot.
func (d *Driver) nodeChanged(prev, cur *corev1.Node) []types.NamespacedName {
	d.mu.Lock()
	defer d.mu.Unlock()
	suspended := d.suspensions.NodeChanged(prev, cur)
	if restored(prev, cur) { // even if nothing else changed, or the following events would look old
		for _, s := range d.daemonSets {
			s.reload()
		}
	}
	name := keyOf(prev, cur).Name
	change := func(s *state) {
		switch {
		case !isNews(s, s.planner.Node(name), prev, cur):
		case cur != nil:
			s.planner.PutNode(cur)
			if s.absentLabels.onNode(cur) {
				s.absentLabels = labelKeys{}
			}
		default:
			s.planner.RemoveNode(name)
		}
	}
	for _, s := range d.daemonSets {
		s.update(change)
	}
	return suspended
}

// readers says which DaemonSets need a pod for their plans. The zero value means none.
type readers struct {
	all                  bool
	controller, pullsFor types.UID
}

// readersOf returns the DaemonSets in the namespace of a pod that control it, could adopt it, or pull with it. The pod can be nil.
func readersOf(pod *corev1.Pod) readers {
	if pod == nil {
		return readers{}
	}
	controller := metav1.GetControllerOfNoCopy(pod)
	if controller == nil {
		return readers{all: true}
	}
	pullsFor, _ := daemonset.PullFor(pod)
	return readers{controller: controller.UID, pullsFor: pullsFor.UID}
}

// include reports whether a DaemonSet can be among the readers. Its UID is empty until its first load has read it.
func (r readers) include(ds types.UID) bool {
	return r.all || ds == "" || ds == r.controller || ds == r.pullsFor
}

// reads reports whether the planner needs a pod, which can be nil.
func (s *state) reads(pod *corev1.Pod) bool {
	return pod != nil && pod.Namespace == s.namespace && readersOf(pod).include(s.uid)
}

// pointer is a pointer to a Kubernetes object of type T, which can be nil.
type pointer[T any] interface {
	*T
	metav1.Object
}

// isNews reports whether the planner needs an event. Right after the planner was loaded, events can be older than
// its objects.
func isNews[T any, P pointer[T]](s *state, known, prev, cur P) bool {
	switch {
	case known == nil && prev != nil && cur != nil:
		s.loaded = false // the object was already deleted, or an event was lost
		return false
	case known == nil:
		return cur != nil
	case cur == nil:
		return known.GetUID() == prev.GetUID()
	}
	return !expectations.Older(cur.GetResourceVersion(), known.GetResourceVersion())
}

// keyOf returns the key of the object before or after an event.
func keyOf[T any, P pointer[T]](prev, cur P) types.NamespacedName {
	return kube.KeyOf(cmp.Or(cur, prev))
}
