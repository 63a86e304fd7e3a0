package clusterapi

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/pulls"
	"github.com/daemonplan/daemonplan/internal/storedtext"
)

// setbackTimeout is how long the Driver remembers a setback that no plan repeats. Expectations last as long.
const setbackTimeout = 5 * time.Minute

// setback is a methodWrite that did not succeed.
type setback struct {
	first, at time.Time
	delay     time.Duration // until the next attempt
	refusal   string        // the error, if the API server refused the write
	// doubted is a resource version that the pod may no longer have: the patch met a conflict, or its outcome is unknown.
	doubted string
}

// isRefusal reports whether a write certainly had no effect, and will probably fail again.
func isRefusal(err error) bool {
	var status apierrors.APIStatus
	return errors.As(err, &status) &&
		slices.Contains([]int32{http.StatusBadRequest, http.StatusForbidden, http.StatusUnprocessableEntity}, status.Status().Code)
}

// remember records or ends the setback of a write. It returns the result with Config.PermissionHint.
func (a *applier) remember(m methodWrite, result Write) Write {
	a.mu.Lock()
	defer a.mu.Unlock()
	if result.Outcome == Done || result.Outcome == AlreadyDone {
		delete(a.state.setbacks, m.Write)
		return result
	}
	if apierrors.IsForbidden(result.Err) && a.cfg.PermissionHint != "" && !exceedsQuota(result.Err.Error()) {
		result.Err = fmt.Errorf("%w. %s", result.Err, a.cfg.PermissionHint)
	}
	s := a.state.setbacks[m.Write]
	s.first = cmp.Or(s.first, a.cfg.Now())
	s.at, s.delay = a.cfg.Now(), min(max(2*s.delay, time.Second), maxRetryAfter)
	if isRefusal(result.Err) {
		s.refusal = (&ApplyError{result}).Error()
	} else {
		s.refusal, s.doubted = "", m.precondition().ResourceVersion
	}
	a.result.requeueWithin(s.delay)
	if result.Err == nil { // after a conflict, the next plan need not wait
		s.delay = 0
	}
	a.state.setbacks[m.Write] = s
	return result
}

// backsOff reports whether a write must wait after a failure.
func (a *applier) backsOff(w Write) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	s := a.state.setbacks[w]
	wait := s.at.Add(s.delay).Sub(a.cfg.Now())
	a.result.requeueWithin(wait)
	return wait > 0
}

// holdUpdate starts the update of no other node while the cache may hide a patch, because the plan could exceed the budget.
// An ordinary expectation would also stop repairs, and the second attempt that ends the doubt.
func (a *applier) holdUpdate() {
	if len(a.doubted) == 0 {
		return
	}
	all, held := a.plan, a.plan.WithoutUpdate()
	held.Rollback = all.Rollback
	if all.Rollout != nil && all.Rollout.WayBack { // these repairs need no budget
		held.Deletes = slices.DeleteFunc(slices.Clone(all.Deletes), func(d daemonset.PodDelete) bool {
			return d.Reason != daemonset.OutdatedUnavailable && !slices.Contains(held.Deletes, d)
		})
	}
	held.Requests = slices.DeleteFunc(slices.Clone(all.Requests), func(r daemonset.GateRequest) bool { return r.Token != "" && !a.doubted[r.Pod] })
	held.Updates = slices.DeleteFunc(slices.Clone(all.Updates), func(u daemonset.PodUpdate) bool { return !a.doubted[u.Pod] })
	a.reduce(held)
	a.result.requeueWithin(maxRetryAfter)
}

// doubtedPods returns the pods that the cache still shows in a doubted version. It also forgets old setbacks.
func (s *state) doubtedPods(now time.Time) map[daemonset.Ref]bool {
	maps.DeleteFunc(s.setbacks, func(_ Write, b setback) bool { return now.Before(b.at) || now.Sub(b.at) > setbackTimeout })
	pods := map[daemonset.Ref]bool{}
	for w, b := range s.setbacks {
		if pod := s.cached(object(daemonset.PodKind, w.Ref.Namespace, w.Ref.Name)); pod != nil && b.doubted != "" && pod.ResourceVersion == b.doubted {
			pods[w.Ref] = true
		}
	}
	return pods
}

// reportRefusal marks the rollout as stalled if the plan repeats a write that the API server has refused.
func (s *state) reportRefusal(plan *daemonset.Plan) {
	for _, m := range methodWrites(*plan) {
		b := s.setbacks[m.Write]
		if b.refusal == "" || plan.Rollout == nil || !explainsStall(m, plan.Rollout) {
			continue
		}
		stalled, canEnd := *plan.Rollout, m.pull != nil && exceedsQuota(b.refusal) && b.at.Sub(b.first) < setbackTimeout
		stalled.Next = daemonset.NextStep{}
		stalled.Stalled, stalled.Message = stalled.Stalled || !canEnd, "The old pod stays, because the API server "+storedtext.RefusesTo+b.refusal
		if m.pull != nil {
			stalled.Message += ". " + pulls.Remedy
		}
		plan.Rollout = &stalled
		return
	}
}

// exceedsQuota reports whether a refusal can end by itself, because other pull pods can be what fills the quota.
func exceedsQuota(refusal string) bool { return strings.Contains(refusal, "exceeded quota") }

// explainsStall reports whether the refusal of a write is what the user must correct. An undo soon continues without pull pods.
func explainsStall(m methodWrite, r *daemonset.Rollout) bool {
	if m.pull == nil {
		return !r.Stalled
	}
	return !r.WayBack && !r.Stalled || daemonset.Reason(r.Phase) == daemonset.PullFailed
}
