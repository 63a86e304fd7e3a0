package clusterapi

import (
	"time"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/api/equality"
)

// statusHistory is what Config.StatusDelay needs to know of earlier syncs.
type statusHistory struct {
	written     *counts   // of the last write; nil if there was none, or if it failed
	staleSince  time.Time // since when plans have had other counts than the stored status
	interrupted time.Time // when a write showed that a complete rollout lacks pods again; zero during a rollout
}

// recordWrite remembers a write that has replaced the status old.
func (h *statusHistory) recordWrite(old, status *appsv1.DaemonSetStatus, now time.Time) {
	written := countsOf(status)
	h.written = &written
	switch {
	case startsRollout(old, status):
		h.interrupted = time.Time{}
	case countsOf(old).isComplete() && !written.isComplete():
		h.interrupted = now
	}
}

// statusWait returns how much longer the write of a status can wait; see Config.StatusDelay.
func (a *applier) statusWait(status *appsv1.DaemonSetStatus, staleSince time.Time) time.Duration {
	history, cached := &a.state.status, &a.daemonSet.Status
	old, next := countsOf(cached), countsOf(status)
	switch {
	case history.written == nil || *history.written != old: // the API server can have better counts than the cache shows
		return 0
	case next.isWorseThan(old):
		return 0
	case startsRollout(cached, status):
		return 0
	case !equality.Semantic.DeepEqual(status.Conditions, cached.Conditions):
		return 0
	case a.result.errors() != nil: // the caller then ignores RequeueAfter
		return 0
	case next.isComplete() && !old.isComplete(): // tools wait for this write, but nodes that join in a row should share it
		return a.restOfDelay(history.interrupted)
	}
	return a.restOfDelay(staleSince)
}

// restOfDelay returns what is left of a delay that began at this time. Nothing is left if the clock was set back.
func (a *applier) restOfDelay(began time.Time) time.Duration {
	waited := a.cfg.Now().Sub(began)
	if waited < 0 || waited >= a.cfg.StatusDelay {
		return 0
	}
	return a.cfg.StatusDelay - waited
}

func startsRollout(old, status *appsv1.DaemonSetStatus) bool {
	return status.ObservedGeneration != old.ObservedGeneration || old.DesiredNumberScheduled == 0
}

// counts contains the numbers of a status from which tools conclude that a rollout is complete.
type counts struct{ desired, current, updated, ready, available int32 }

func countsOf(s *appsv1.DaemonSetStatus) counts {
	return counts{s.DesiredNumberScheduled, s.CurrentNumberScheduled, s.UpdatedNumberScheduled, s.NumberReady, s.NumberAvailable}
}

// isComplete reports whether the counts are those for which "kubectl rollout status" waits.
func (c counts) isComplete() bool { return c.updated >= c.desired && c.available >= c.desired }

// missing returns how many nodes lack a pod, an updated pod, a ready pod and an available pod.
func (c counts) missing() [4]int64 {
	return [...]int64{int64(c.desired - c.current), int64(c.desired - c.updated), int64(c.desired - c.ready), int64(c.desired - c.available)}
}

// isWorseThan reports whether more nodes lack something, or a larger share of them. Each tool has its own idea of a complete
// rollout. For example, Helm 3 accepts as many pods that are not ready as maxUnavailable allows, which can be a percentage.
func (c counts) isWorseThan(old counts) bool {
	before := old.missing()
	for i, now := range c.missing() {
		if now > before[i] || now*int64(old.desired) > before[i]*int64(c.desired) {
			return true
		}
	}
	return false
}
