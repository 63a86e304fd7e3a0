package daemonset

import (
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/rollout"
)

// With steering, the pods of a rejected release stay. This file lets a retry replace those that have failed. They would otherwise
// fail it at once, because of their restarts or a long backoff.

// forgetFailures lets an attempt continue after a retry. No pod could clear a failed node that was removed.
func forgetFailures(r *rollout.Record) {
	r.Undone, r.UndoneOn, r.Cause = "", failedNodes(r), ""
	r.Failed, r.Failures = nil, nil
	// Creates and pulls get a new deadline.
	r.Awaited, r.PullWaits = maps.Clone(r.Awaited), nil
	maps.DeleteFunc(r.Awaited, func(node string, _ time.Time) bool { return !awaitedBefore(r, node) })
}

// beginsRetry reports whether an order that is not stored yet has ended the rejection of the running attempt.
func (a *attempt) beginsRetry() bool {
	r := &a.records
	return r.running && slices.Contains(r.stored.Rejected, r.hash) && !slices.Contains(r.newest.Rejected, r.hash)
}

// isRetry reports whether the running attempt has continued after a rejection.
func (a *attempt) isRetry() bool {
	return a.beginsRetry() || a.records.running && !a.records.newest.RetriedAt.IsZero()
}

// replacesUpdated reports whether a pod had failed before the retry.
func (a *attempt) replacesUpdated(obj *corev1.Pod) bool {
	if !a.isRetry() {
		return false
	}
	r := &a.records.newest
	beforeRetry := func(t time.Time) bool { return a.beginsRetry() || t.Before(r.RetriedAt) }
	switch {
	case rollout.UpdatedAt(obj).IsZero(): // in a store without creation times, each replacement would look as old
		return false
	case !beforeRetry(rollout.UpdatedAt(obj)): // this is the replacement, whatever the clock of its node says
		return false
	case r.Undone == "" && slices.Contains(r.UndoneOn, obj.Spec.NodeName): // the pod can be ready between two crashes; a later rejection lists other nodes
		return true
	}
	return !isReady(obj) && beforeRetry(rollout.ReadyChanged(obj)) // the record names only the first failed nodes
}
