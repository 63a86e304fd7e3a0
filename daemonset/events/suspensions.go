package events

import (
	"maps"
	"reflect"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/placement/fit"
)

// Suspensions remembers on which nodes a DaemonSet waits until its pod fits. It finds the events
// that end or change the wait. Only callers that set Options.Scheduling or Options.Surge need it. The zero
// value is empty. All methods except Get need exclusive access.
//
// A suspended node is an eligible node on which the pod does not fit now. It has nothing to do with
// the suspend field of a Job.
type Suspensions struct {
	daemonSets map[types.NamespacedName]waitingDaemonSet
	keys       []types.NamespacedName // of daemonSets, sorted
}

type waitingDaemonSet struct {
	suspended []daemonset.Suspension // in the last plan
	nodes     [2][]string            // of suspended and of Plan.SurgeBlocked; each list is sorted
	changed   map[string]bool        // nodes that changed since the first BeginSync after RecordPlan; nil before it
}

func (ds *waitingDaemonSet) waitsOn(node string) bool {
	return slices.ContainsFunc(ds.nodes[:], func(nodes []string) bool {
		_, found := slices.BinarySearch(nodes, node)
		return found
	})
}

// BeginSync records that a sync of a DaemonSet starts. The caller must call it before the sync reads
// the cluster, because RecordPlan looks for later changes.
func (s *Suspensions) BeginSync(key types.NamespacedName) {
	ds := s.daemonSets[key]
	if ds.changed == nil {
		ds.changed = map[string]bool{}
	}
	s.put(key, ds)
}

// RecordPlan replaces the last plan of a DaemonSet. It returns true if the DaemonSet must be synced
// again, because the pod may fit on a node that changed during the sync.
func (s *Suspensions) RecordPlan(plan daemonset.Plan) (syncAgain bool) {
	key := types.NamespacedName{Namespace: plan.DaemonSetRef.Namespace, Name: plan.DaemonSetRef.Name}
	if len(plan.Suspended)+len(plan.SurgeBlocked) == 0 {
		s.Forget(key)
		return false
	}
	suspended, blocked := make([]string, len(plan.Suspended)), slices.Clone(plan.SurgeBlocked)
	for i, suspension := range plan.Suspended {
		suspended[i] = suspension.Node
	}
	slices.Sort(suspended)
	slices.Sort(blocked)
	changed, ds := s.daemonSets[key].changed, waitingDaemonSet{suspended: plan.Suspended, nodes: [2][]string{suspended, blocked}}
	s.put(key, ds)
	return slices.ContainsFunc(slices.Sorted(maps.Keys(changed)), ds.waitsOn)
}

func (s *Suspensions) put(key types.NamespacedName, ds waitingDaemonSet) {
	if s.daemonSets == nil {
		s.daemonSets = map[types.NamespacedName]waitingDaemonSet{}
	}
	if at, found := slices.BinarySearchFunc(s.keys, key, kube.CompareKeys); !found {
		s.keys = slices.Insert(s.keys, at, key)
	}
	s.daemonSets[key] = ds
}

// Get returns the suspensions in the last plan of a DaemonSet, for its next snapshot. The caller
// must not modify them.
func (s *Suspensions) Get(key types.NamespacedName) []daemonset.Suspension {
	return s.daemonSets[key].suspended
}

// Forget removes a DaemonSet.
func (s *Suspensions) Forget(key types.NamespacedName) {
	if at, found := slices.BinarySearchFunc(s.keys, key, kube.CompareKeys); found {
		s.keys = slices.Delete(s.keys, at, at+1)
	}
	delete(s.daemonSets, key)
}

// PodChanged returns the DaemonSets that wait on a node where a pod comes, leaves, or changes what it uses. A finished pod
// has left, as in Kubernetes v1.12. A pod that takes more does not end the wait, but can change its reason and the status.
func (s *Suspensions) PodChanged(prev, cur *corev1.Pod) []types.NamespacedName {
	before, occupied := occupiedNode(prev)
	after, occupies := occupiedNode(cur)
	staysOnNode := occupied && occupies && before == after
	if staysOnNode && (!s.matters(after) || sameUsage(prev, cur)) {
		return nil
	}
	var left, entered []types.NamespacedName
	if occupied {
		left = s.nodeChanged(before)
	}
	if occupies {
		entered = s.nodeChanged(after)
	}
	return sorted(left, entered)
}

func occupiedNode(pod *corev1.Pod) (node string, ok bool) {
	if pod == nil || kube.Finished(pod) {
		return "", false
	}
	return placement.TargetNode(pod)
}

// sameUsage reports whether package fit cannot tell two versions of a pod apart. Either can be nil.
func sameUsage(a, b *corev1.Pod) bool {
	return reflect.DeepEqual(fit.NewOccupancy(a), fit.NewOccupancy(b))
}

// NodeChanged returns the DaemonSets that wait on a node which is deleted or changes. Heartbeats and the lists of
// images and volumes are no change. [DaemonSetIndex.NodeChanged] handles new nodes.
func (s *Suspensions) NodeChanged(prev, cur *corev1.Node) []types.NamespacedName {
	switch {
	case prev == nil || !s.matters(prev.Name):
		return nil
	case cur != nil && sameForFit(prev, cur):
		return nil
	}
	return s.nodeChanged(prev.Name)
}

// sameForFit compares more than package fit reads, because Options.CustomizePod can make requests depend on other fields.
func sameForFit(a, b *corev1.Node) bool {
	fields := func(n *corev1.Node) []any {
		return []any{n.UID, n.Labels, n.Annotations, n.Spec, n.Status.Capacity, n.Status.Allocatable, n.Status.DeclaredFeatures, n.Status.NodeInfo}
	}
	sameCondition := func(a, b corev1.NodeCondition) bool { return a.Type == b.Type && a.Status == b.Status }
	return slices.EqualFunc(a.Status.Conditions, b.Status.Conditions, sameCondition) && equality.Semantic.DeepEqual(fields(a), fields(b))
}

// matters reports whether a DaemonSet waits on a node, or has a running sync whose plan can wait there. It saves comparing the objects of most events.
func (s *Suspensions) matters(node string) bool {
	return slices.ContainsFunc(s.keys, func(key types.NamespacedName) bool {
		ds := s.daemonSets[key]
		return ds.changed != nil || ds.waitsOn(node)
	})
}

// nodeChanged returns the DaemonSets that wait on a node.
func (s *Suspensions) nodeChanged(node string) []types.NamespacedName {
	var keys []types.NamespacedName
	for _, key := range s.keys {
		ds := s.daemonSets[key]
		if ds.changed != nil {
			ds.changed[node] = true
		}
		if ds.waitsOn(node) {
			keys = append(keys, key)
		}
	}
	return keys
}
