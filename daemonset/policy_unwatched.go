package daemonset

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset/internal/condition"
	"github.com/daemonplan/daemonplan/rollout"
)

// A user can remove the policy to ship an urgent fix. The record misses that update, so this file asks the pods when the policy returns.
// The pods alone are not enough: under a policy, new nodes can give them all a template that nobody has approved.

// planUnwatched notes once in the last record that the DaemonSet has no policy. Steering has a condition for that.
func (c *cluster) planUnwatched(plan *Plan) {
	switch ds := c.ds.obj; {
	case c.lastRecorded == nil:
		return
	case condition.IsTrue(ds, condition.Steered) && condition.WasLastSteered(ds), condition.Of(ds, RolledOut).Reason == condition.HandedBack:
		return
	case len(plan.Creates)+len(plan.Deletes)+len(plan.Revisions) > 0: // a failed write of a record would stop these
		return
	}
	record, err := c.lastRecorded.readRecord(c.lastRecorded.number)
	if err != nil || record.Unwatched {
		return
	}
	record.Unwatched = true
	obj := c.ds.updated(c.lastRecorded)
	obj.Annotations[RecordAnnotation] = c.lastRecorded.recordText.Format(record)
	plan.Revisions = []RevisionChange{{Op: UpdateRevision, Revision: obj, Reasons: []Reason{RecordChanged}}}
}

// wasUnwatched reports whether the DaemonSet has been without a policy since the last record.
func (a *attempt) wasUnwatched() bool {
	if a.records.holder == nil {
		return false
	}
	return a.records.stored.Unwatched || a.options.Steer && condition.MissedUpdates(a.ds.obj)
}

// finishedUnwatched reports whether the attempt of the last record has reached all nodes without a policy.
func (a *attempt) finishedUnwatched() bool {
	if !a.wasUnwatched() || a.rejected != "" || slices.Contains(a.hashes, a.records.newest.Stable) {
		return false
	}
	return a.stableWithoutPolicy() == a.revision.Hash
}

// stableWithoutPolicy returns the last revision that has reached all nodes. A later update has begun with its pods, so it is that of
// the oldest pod. The result is empty if the pods prove nothing.
func (a *attempt) stableWithoutPolicy() string {
	oldest := a.oldestOf(a.podsOfWorkingNodes)
	if oldest == nil {
		return ""
	}
	ready, unready := 0, 0
	for p := range a.podsOfWorkingNodes {
		switch {
		case !p.updated && !a.wasCurrentSinceRecord(hashOf(p.obj.Labels)): // no update since then has reached this node
			return ""
		case hashOf(p.obj.Labels) != hashOf(oldest.obj.Labels):
			continue
		case !isReady(p.obj):
			unready++
		case a.hasBeenAvailable(p.obj):
			ready++
		}
	}
	switch {
	case ready == 0, unready > ready: // a release that crashes late reaches all nodes too; one broken pod of two must not undo a fix
		return ""
	case oldest.updated:
		return a.revision.Hash
	}
	return hashOf(oldest.obj.Labels)
}

// hasBeenAvailable reports whether a ready pod is available, or so old that it only waits for minReadySeconds after a restart.
func (a *attempt) hasBeenAvailable(obj *corev1.Pod) bool {
	health, _ := rollout.HealthOf(obj, a.ds.obj.Spec.MinReadySeconds, a.now)
	minReady := time.Duration(a.ds.obj.Spec.MinReadySeconds) * time.Second
	return health == rollout.Available || a.now.Sub(rollout.UpdatedAt(obj))-minReady > a.deadline()
}

// podsOfWorkingNodes leaves out the nodes that are down, because a revision can become stable without them. It also leaves out
// the last pods that an update has deleted, because it has then reached all nodes.
func (a *attempt) podsOfWorkingNodes(yield func(*pod) bool) {
	reachedAll := a.hasOnlyUpdatedPods()
	for _, n := range a.nodes {
		if n.obj == nil || rollout.Outage(n.obj) != nil {
			continue
		}
		for i := range n.pods {
			if p := &n.pods[i]; (p.updated || !reachedAll) && !yield(p) {
				return
			}
		}
	}
}

// wasCurrentSinceRecord reports whether an old revision has the last record, or came after it.
func (a *attempt) wasCurrentSinceRecord(hash string) bool {
	return slices.ContainsFunc(a.history.old, func(r *revision) bool { return r.hash == hash && r.number >= a.records.stored.Attempt })
}
