package events

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/placement"
)

// Suspensions remembers on which nodes a DaemonSet waits until its pod fits. It finds the events
// that end the wait. Only callers that set Options.Scheduling or Options.Surge need it. The zero
// value is empty. All methods except Get need exclusive access.
//
// A suspended node is an eligible node on which the pod does not fit now. It has nothing to do with
// the suspend field of a Job.
type Suspensions struct {
	daemonSets map[types.NamespacedName]waitingDaemonSet
}

type waitingDaemonSet struct {
	suspended []daemonset.Suspension // in the last plan
	nodes     []string               // on which the last plan waits, including updates with surge
	freed     map[string]bool        // nodes that changed since the first BeginSync after RecordPlan; nil before it
}

// BeginSync records that a sync of a DaemonSet starts. The caller must call it before the sync reads
// the cluster, because RecordPlan looks for later changes.
func (s *Suspensions) BeginSync(key types.NamespacedName) {
	ds := s.daemonSets[key]
	if ds.freed == nil {
		ds.freed = map[string]bool{}
	}
	s.put(key, ds)
}

// RecordPlan replaces the last plan of a DaemonSet. It returns true if the DaemonSet must be synced
// again, because the pod may fit on a node that changed during the sync.
func (s *Suspensions) RecordPlan(plan daemonset.Plan) (syncAgain bool) {
	key := types.NamespacedName{Namespace: plan.DaemonSetRef.Namespace, Name: plan.DaemonSetRef.Name}
	freed := s.daemonSets[key].freed
	nodes := slices.Clone(plan.SurgeBlocked)
	for _, suspension := range plan.Suspended {
		nodes = append(nodes, suspension.Node)
	}
	if len(nodes) == 0 {
		s.Forget(key)
		return false
	}
	s.put(key, waitingDaemonSet{suspended: plan.Suspended, nodes: nodes})
	return slices.ContainsFunc(nodes, func(node string) bool { return freed[node] })
}

func (s *Suspensions) put(key types.NamespacedName, ds waitingDaemonSet) {
	if s.daemonSets == nil {
		s.daemonSets = map[types.NamespacedName]waitingDaemonSet{}
	}
	s.daemonSets[key] = ds
}

// Get returns the suspensions in the last plan of a DaemonSet, for its next snapshot. The caller
// must not modify them.
func (s *Suspensions) Get(key types.NamespacedName) []daemonset.Suspension {
	return s.daemonSets[key].suspended
}

// Forget removes a DaemonSet.
func (s *Suspensions) Forget(key types.NamespacedName) { delete(s.daemonSets, key) }

// PodChanged returns the DaemonSets that wait on a node which a pod leaves. A finished pod counts as well,
// as in Kubernetes v1.12.
func (s *Suspensions) PodChanged(prev, cur *corev1.Pod) []types.NamespacedName {
	before, occupied := occupiedNode(prev)
	after, occupies := occupiedNode(cur)
	if !occupied || occupies && after == before && cur.UID == prev.UID {
		return nil
	}
	return s.nodeFreed(before)
}

func occupiedNode(pod *corev1.Pod) (node string, ok bool) {
	if pod == nil || kube.Finished(pod) {
		return "", false
	}
	return placement.TargetNode(pod)
}

// NodeChanged returns the DaemonSets that wait on a node whose allocatable resources, conditions, declared features or system information change.
// [DaemonSetIndex.NodeChanged] handles labels and taints.
func (s *Suspensions) NodeChanged(prev, cur *corev1.Node) []types.NamespacedName {
	if prev == nil || cur == nil {
		return nil
	}
	sameCondition := func(a, b corev1.NodeCondition) bool { return a.Type == b.Type && a.Status == b.Status }
	if equality.Semantic.DeepEqual(prev.Status.Allocatable, cur.Status.Allocatable) &&
		slices.Equal(prev.Status.DeclaredFeatures, cur.Status.DeclaredFeatures) && equality.Semantic.DeepEqual(prev.Status.NodeInfo, cur.Status.NodeInfo) &&
		slices.EqualFunc(prev.Status.Conditions, cur.Status.Conditions, sameCondition) {
		return nil
	}
	return s.nodeFreed(cur.Name)
}

// nodeFreed returns the DaemonSets whose pods may fit on the node now.
func (s *Suspensions) nodeFreed(node string) []types.NamespacedName {
	var keys []types.NamespacedName
	for _, key := range slices.SortedFunc(maps.Keys(s.daemonSets), kube.CompareKeys) {
		ds := s.daemonSets[key]
		if ds.freed != nil {
			ds.freed[node] = true
		}
		if slices.Contains(ds.nodes, node) {
			keys = append(keys, key)
		}
	}
	return keys
}
