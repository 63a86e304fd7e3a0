// Package events finds the DaemonSets that an informer event affects.
//
// A controller passes each event of a pod, node or ControllerRevision to the function for its kind, such as
// [DaemonSetIndex.PodChanged]. It then enqueues the DaemonSets that the function returns. The keys are sorted
// and without duplicates. Each event of a DaemonSet affects the DaemonSet itself, including periodic resyncs.
//
// Each function receives an object before and after the event. If prev is nil, the object was added. If
// cur is nil, the object was deleted.
package events

import (
	"slices"

	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/internal/kube"
)

// sorted returns the keys of all lists, sorted and without duplicates.
func sorted(lists ...[]types.NamespacedName) []types.NamespacedName {
	keys := slices.Concat(lists...)
	slices.SortFunc(keys, kube.CompareKeys)
	return slices.Compact(keys)
}
