package simulate

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/rollout"
)

// view is what the audit knows about a node before a plan.
type view struct {
	*node
	terms  rollout.Terms
	wanted bool // the node is eligible for the current template, or for the stable one of keepStable

	// These fields are false without a rollout policy.
	down, downBefore bool // the node is removed or not ready; the same since before the attempt
	stableRuns       bool // the node is eligible for the stable template of keepStable
	moved            bool // the node has no pod, and only one of the two templates selects it
	chosen           bool // the node is in Record.Chosen
	reached          bool // the update can be the cause of a problem on the node
	skipped          bool // the rules leave out the node, except for repairs
	broken           bool // an outdated pod is broken
	held, requested  bool // the node has a request or the label of the gate; the request applies to this attempt
	failing          bool // the node is reached, and an updated pod is broken
	sick             bool // the daemon was broken on the node before the update
	excused          bool // the update does not work on the sick or tolerated node, so it is no member of a stage
	spared           bool // the outdated pod of the sick node is unavailable, and uses no budget

	facts facts
	pool  string    // see poolOf
	until time.Time // when the view can change by itself; zero means never
}

func (v *view) hasUpdated() bool { return v.count.updated+v.count.finishedUpdated > 0 }

// counts reports whether the node counts for the limits.
func (v *view) counts() bool { return (v.wanted || v.reached) && !v.terms.Exempt && !v.moved }

// available does not believe the pods of a reached node that is down.
func (v *view) available() bool { return v.count.ready && (!v.reached || !v.down) }

// lacksPod reports whether the node uses maxUnavailable in Kubernetes, and no tolerance spares it.
func (v *view) lacksPod() bool { return v.wanted && !v.count.ready && !v.spared }

// done reports whether the node has an available updated pod and no other.
func (v *view) done() bool { return v.available() && v.hasUpdated() && v.count.total() == 1 }

func (v *view) baked() bool { return v.done() && !v.down && !v.terms.Pending }

// viewOf reads a node as it is now.
func (s *simulation) viewOf(n *node) view {
	v := view{node: n, wanted: n.eligible}
	s.census.until = time.Time{}
	for _, p := range n.pods {
		s.expireAt(s.changesAt(p))
	}
	if s.attempt != nil {
		s.readAttempt(&v)
	}
	s.attempt.noteFacts(&v)
	v.until = s.census.until
	return v
}

// changesAt returns when a pod becomes available or broken by itself. The time can be zero.
func (s *simulation) changesAt(p *pod) time.Time {
	health, availableAt := s.health(p)
	if health == rollout.NotReady {
		return rollout.BrokenAt(p.obj, s.deadline())
	}
	return availableAt
}

func (s *simulation) readAttempt(v *view) {
	a, n := s.attempt, v.node
	if a.stable != nil && !n.removed() {
		v.stableRuns = a.stable.Decide(n.obj).ShouldRun()
		v.wanted, v.moved = n.eligible || v.stableRuns, n.eligible != v.stableRuns && n.count.total() == 0
	}
	v.chosen = listed(a.Record.Chosen, n.obj.Name)
	if v.wanted || len(n.pods) > 0 || v.chosen && s.matcher.Decide(n.obj).ShouldContinueRunning() {
		s.readPods(v)
	}
}

// readPods sets the fields that depend on the pods of the node.
func (s *simulation) readPods(v *view) {
	a, outage := s.attempt, rollout.Outage(v.obj)
	v.down, v.downBefore = outage != nil || v.removed(), outage != nil && outage.LastTransitionTime.Time.Before(a.Record.Started)
	pods := make([]rollout.Pod, len(v.pods))
	for i, p := range v.pods {
		health, _ := s.health(p)
		pods[i] = rollout.Pod{Name: p.obj.Name, UID: p.obj.UID, Updated: s.countsAsUpdated(p, health), Health: health, Terminating: p.terminating(), Object: p.obj, Attempt: &a.Attempt}
	}
	if s.policy.Node != nil && !v.removed() {
		v.terms = s.policy.Node(v.obj, pods, s.clock())
		s.expireAt(v.terms.Until)
	}
	v.terms.Exempt = cmp.Or(v.terms.Exempt, a.hasEnded(v, pods))
	v.reached = !v.terms.Exempt && !v.downBefore && a.reaches(v, pods)
	v.broken = slices.ContainsFunc(pods, func(p rollout.Pod) bool { return !p.Updated && s.isBroken(p, outage) })
	a.readGate(v, pods)
	v.skipped = a.Rules.SkipDown && v.down && !v.reached && !v.held
	v.terms.Exempt = cmp.Or(v.terms.Exempt, v.skipped)
	s.readBlame(v, pods)
}

// hasEnded reports whether the node is being deleted, and it or its updated pod has stopped working since then. It counts as removed.
func (a *attempt) hasEnded(v *view, pods []rollout.Pod) bool {
	deleted := v.obj.DeletionTimestamp
	if deleted == nil || v.removed() || listed(a.Record.Failed, v.obj.Name) || listed(a.Record.Suspects, v.obj.Name) {
		return false
	}
	if outage := rollout.Outage(v.obj); outage != nil {
		return !outage.LastTransitionTime.Before(deleted)
	}
	return slices.ContainsFunc(pods, func(p rollout.Pod) bool {
		return p.Updated && p.Health == rollout.NotReady && !rollout.ReadyChanged(p.Object).Before(deleted.Time)
	})
}

// reaches reports whether the update has changed the node, whatever its taints are.
func (a *attempt) reaches(v *view, pods []rollout.Pod) bool {
	switch {
	case !v.chosen && wentDownFirst(rollout.Outage(v.obj), pods):
		return false
	case v.count.total() == 0:
		return v.wanted || v.chosen || !v.works()
	}
	return slices.ContainsFunc(pods, func(p rollout.Pod) bool {
		return p.Updated && !p.Terminating && !a.neverRanEarly(v, p.Object) && (!a.hasAny(a.Record.Stable) || !rollout.UpdatedAt(p.Object).Before(a.Record.Started))
	})
}

// neverRanEarly reports whether a node that is down got the pod before its turn, and the pod has never run.
func (a *attempt) neverRanEarly(v *view, pod *corev1.Pod) bool {
	early := rollout.UpdatedAt(pod).Before(a.Record.Opened) || a.Record.Passed < len(a.Rules.Stages) && !a.IsWayBack() && !a.belongsToAny(v, a.Rules.Stages[:a.Record.Passed+1])
	return early && a.recorded && v.down && !v.chosen && pod.Status.Phase != corev1.PodRunning && restartsOf(pod) == 0
}

// wentDownFirst reports whether the node went down with an outdated pod, before an update changed a pod there.
func wentDownFirst(outage *corev1.NodeCondition, pods []rollout.Pod) bool {
	return outage != nil && slices.ContainsFunc(pods, func(p rollout.Pod) bool { return !p.Updated }) &&
		!slices.ContainsFunc(pods, func(p rollout.Pod) bool { return p.ChangedBy(outage.LastTransitionTime.Time) })
}

func (s *simulation) isBroken(p rollout.Pod, outage *corev1.NodeCondition) bool {
	switch {
	case p.Terminating:
		return false
	case p.Health == rollout.NotReady:
		return s.hasCome(rollout.BrokenAt(p.Object, s.deadline()))
	}
	return outage != nil && s.hasPassed(outage.LastTransitionTime.Time, s.deadline())
}

// repairs reports whether the outdated pod can be replaced before its turn, because it can be the cause of a problem.
func (a *attempt) repairs(v *view) bool {
	switch {
	case !a.Rules.LimitDamage || !v.kubeletWorks():
		return false
	case a.IsWayBack():
		return v.down || !v.count.ready
	}
	return v.down && v.broken
}
