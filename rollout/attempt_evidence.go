package rollout

import (
	"cmp"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/internal/kube"
)

// side says what a node shows about the current template.
type side uint8

const (
	neither side = iota // the node has no result yet, or the template cannot be the cause of its problem
	inFavor
	against
)

// blame is what a node shows about the current template, and why. The reason is empty if the node has no problem.
type blame struct {
	side side
	why  Reason
}

// weigh says whether the node is evidence for the current template, against it, or neither. The first rule that applies decides.
func (s *nodeState) weigh() blame {
	problem := s.problem()
	switch {
	case s.refused:
		return blame{against, Reason(AnalysisFailed)}
	case s.pull == imageErrorCounts:
		return blame{against, PullFailed}
	case s.isStillSick():
		return blame{neither, Sick}
	case s.isTolerated() && s.hasTrouble(problem):
		return blame{neither, Tolerated}
	case s.sharesOutage():
		return blame{neither, NodeDown}
	case problem != "":
		return blame{against, problem}
	case s.overdue != "":
		return blame{neither, s.overdue}
	case s.pull != noPullProblem:
		return blame{neither, PullFailed}
	case s.isComplete():
		return blame{inFavor, ""}
	case s.outage != nil:
		return blame{neither, NodeDown}
	}
	return blame{neither, ""}
}

func (s *nodeState) hasTrouble(problem Reason) bool {
	return cmp.Or(problem, s.overdue) != "" || !s.isComplete()
}

// fails reports whether the node is evidence against the template.
func (s *nodeState) fails() bool { return s.blame.side == against }

// isExcused reports whether the update does not work on the node, and the node itself gets the blame.
func (s *nodeState) isExcused() bool { return s.blame.why == Sick || s.blame.why == Tolerated }

// problem returns what has failed since the update reached the node; empty if nothing has, or if it is too early to say.
func (s *nodeState) problem() Reason {
	switch {
	case s.isCreateLate():
		return PodNotCreated
	case !s.reached:
	case s.stuck && s.isLost():
		return NodeLost
	case s.stuck || s.crashes() || s.terms.Failed:
		return PodBroken
	}
	return ""
}

// isBroken reports whether an outdated or updated pod has had all the time that it gets. The pod can be nil.
func (s *nodeState) isBroken(p *Pod) bool {
	switch {
	case p == nil:
	case p.Health == NotReady && p.Updated:
		return s.hasCome(kube.Later(s.startsBy(p), s.nodeGraceEnd(p)))
	case p.Health == NotReady:
		return s.hasCome(BrokenAt(p.Object, s.deadline()))
	case !s.isStable(p): // a kubelet can report a ready pod while that pod keeps the node down
		return s.isLost()
	}
	return false
}

// crashes reports whether the updated pod is only ready between two crashes. A boot of the node explains its restarts.
func (s *nodeState) crashes() bool {
	p := s.updated
	return s.attempt.Rules.MaxFailed != nil && p != nil && !ReadyChanged(p.Object).Before(s.nodeGraceEnd(p)) &&
		!s.hasCome(recoveredAt(p.Object, s.deadline()))
}

// startsBy returns from when an updated pod that is not ready is broken, if nothing has happened to its node.
func (s *nodeState) startsBy(p *Pod) time.Time {
	return kube.Later(BrokenAt(p.Object, s.deadline()), startGraceEnd(p.Object, s.deadline()))
}

// nodeGraceEnd returns until when a shutdown, outage, boot or removal of the node explains the problems of an updated pod.
func (s *nodeState) nodeGraceEnd(p *Pod) (until time.Time) {
	ended := p.Object.Status.Phase == corev1.PodFailed
	if ended && (s.Object == nil || endedByShutdown(p.Object)) { // the event of the pod can come before that of the node
		until = ReadyChanged(p.Object).Add(s.deadline())
	}
	ready := kube.ReadyCondition(s.Object)
	if ready == nil {
		return until
	}
	if restarts, cannotStart := containerProblems(p.Object); ready.Status == corev1.ConditionFalse && !ended && (restarts > 1 || cannotStart) {
		return time.Time{} // the pod can be what keeps the node down, as a network plugin does
	}
	if s.outage != nil { // a controller replaces ended pods, and each would get a new deadline
		until = time.Time{}
	}
	return kube.Later(until, ready.LastTransitionTime.Add(s.deadline()))
}

// isLost reports whether the node has been down for a deadline.
func (s *nodeState) isLost() bool {
	return s.outage != nil && s.hasCome(s.outage.LastTransitionTime.Add(s.deadline()))
}

// wentDownEarly reports whether the node went down before its updated pod had run for a deadline.
func (s *nodeState) wentDownEarly() bool {
	return s.outage != nil && s.updated != nil && s.outage.LastTransitionTime.Time.Before(UpdatedAt(s.updated.Object).Add(s.deadline()))
}

// isUnproven reports whether Rules.MaxFailed waits for the result on this node, before the revision becomes stable. It does not
// wait for nodes that have joined since the attempt began, because a large cluster always has some.
func (s *nodeState) isUnproven() bool {
	a := s.attempt
	if a.Rules.MaxFailed == nil || a.Record.Stable == "" || a.IsWayBack() || !s.reached || s.Object == nil || s.hasJoined() {
		return false
	}
	switch s.blame {
	case blame{neither, ""}:
		return s.updated != nil || s.Eligible && !s.ShuttingDown
	case blame{neither, NodeDown}:
		return s.wentDownEarly() && !s.sharesOutage()
	}
	return s.blame.why == Flapping
}

// hasJoined reports whether the node, which must exist, is younger than the attempt.
func (s *nodeState) hasJoined() bool {
	return s.Object.CreationTimestamp.After(s.attempt.Record.Started)
}
