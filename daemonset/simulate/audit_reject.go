package simulate

import (
	"reflect"
	"slices"
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/rollout"
)

func (a *attempt) hasAny(hashes ...string) bool {
	return slices.ContainsFunc(hashes, func(hash string) bool { return slices.Contains(a.Hashes, hash) })
}

// readPast reads the newest stored record, which can belong to another revision. The number is that of the attempt.
func (a *attempt) readPast(revisions []*appsv1.ControllerRevision, number int64) {
	newest := int64(0)
	for _, r := range revisions {
		record, ok := recordOf(r)
		if !ok || record.Attempt <= newest || record.Attempt > r.Revision {
			continue
		}
		newest, a.orders, a.rejected, a.storedStable = record.Attempt, record.Orders, a.hasAny(record.Rejected...), ""
		if record.Attempt+1 == number && !record.Unwatched && !a.hasAny(record.Stable, record.Previous) {
			a.storedStable = record.Stable
		}
	}
}

// useStoredStable prefers the stored record to the first plan, which could otherwise skip its stages by calling its revision stable.
func (a *attempt) useStoredStable() {
	if a.storedStable != "" && a.IsWayBack() {
		a.Record.Stable, a.Record.Previous = a.storedStable, ""
	}
	a.storedStable = ""
}

// readOrder applies an order that no record has yet.
func (a *attempt) readOrder(order string, revisions []*appsv1.ControllerRevision) {
	words := strings.Fields(order)
	if len(words) != 3 || !a.hasAny(words[2]) && (words[1] != "retry" || !a.canRestart(words[2], revisions)) {
		return
	}
	switch number, err := strconv.ParseInt(words[0], 10, 64); {
	case err != nil || number <= a.orders:
	case words[1] == "reject":
		a.rejected = true
	case words[1] == "retry" && a.rejected:
		a.rejected, a.Record.Failed = false, nil
	}
}

// canRestart reports whether the current revision has the same pod spec as another one, as after a restart.
func (a *attempt) canRestart(hash string, revisions []*appsv1.ControllerRevision) bool {
	specs := map[string]*corev1.PodSpec{}
	for _, r := range revisions {
		specs[hashOf(r.Labels)] = specOf(r)
	}
	return specs[hash] != nil && reflect.DeepEqual(specs[hash], specs[a.Hashes[0]])
}

func (s *simulation) countsAsUpdated(p *pod, health rollout.Health) bool {
	return s.isUpdated(p) && !s.attempt.failedBeforeRetry(p.obj, health)
}

// failedBeforeRetry reports whether a retry replaces the pod, so that it no longer counts against the revision. The attempt can be nil.
func (a *attempt) failedBeforeRetry(pod *corev1.Pod, health rollout.Health) bool {
	if a == nil || a.Record.RetriedAt.IsZero() {
		return false
	}
	if updated := rollout.UpdatedAt(pod); updated.IsZero() || !updated.Before(a.Record.RetriedAt) {
		return false
	}
	wasBlamed := a.Record.Undone == "" && slices.Contains(a.Record.UndoneOn, pod.Spec.NodeName)
	return wasBlamed || health == rollout.NotReady && rollout.ReadyChanged(pod).Before(a.Record.RetriedAt)
}
