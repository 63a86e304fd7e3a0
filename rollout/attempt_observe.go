package rollout

import (
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/daemonplan/daemonplan/internal/kube"
)

// nodeState is what an attempt knows about one node.
type nodeState struct {
	*Node
	now     time.Time
	desired int
	attempt *Attempt
	terms   *Terms

	digest            Digest
	updated, outdated *Pod                  // nil if the node has no such pod that is not terminating
	outage            *corev1.NodeCondition // nil if the node is ready

	chosen  bool      // the node is in Record.Chosen
	turn    bool      // the stages let the node update
	reached bool      // the attempt can be the cause of a problem on the node
	broken  bool      // the outdated pod is broken
	stuck   bool      // the updated pod is broken, whatever the cause
	sick    bool      // the daemon was broken on the node before the update touched it
	overdue Reason    // why the update makes no progress on the node; usually empty
	blame   blame     // see weigh
	refused bool      // the updated pod has FailedLabel
	skipped Reason    // why the rules leave out the node; empty if they do not
	recheck time.Time // when one of these fields changes by itself; zero means never

	held      bool // see RequestLabel
	requested bool // see Attempt.IsRequested; it counts as the start of the update
	losesPod  bool // only the stable template selects the node, which has lost its pod in its turn and is not in Record.PodRemoved
	pull      pullProblem
}

func (in *Input) stateOf(n *Node, terms *Terms) nodeState {
	s := nodeState{Node: n, now: in.Now, desired: in.Desired, attempt: in.Attempt, terms: terms, digest: DigestOf(n.Name), outage: Outage(n.Object)}
	for i := range n.Pods {
		switch p := &n.Pods[i]; {
		case p.Terminating:
		case p.Updated:
			s.updated = p
		default:
			s.outdated = p
		}
	}
	s.chosen = inSet(s.attempt.Record.Chosen, s.digest)
	s.readGate()
	s.readTurn()
	s.reached = !terms.Exempt && s.isReached()
	s.broken, s.stuck = s.isBroken(s.outdated) || s.oldPodFlaps(), s.isBroken(s.updated)
	s.refused, s.pull = s.hasVerdict(FailedLabel), s.readPull()
	s.readSick()
	s.readOverdue()
	s.blame = s.weigh()
	s.skipped = s.skipReason()
	s.leaveOut()
	return s
}

// readTurn sets turn and losesPod. A node that has lost its pod stays without one only if the record says so, because the pace can forbid it.
func (s *nodeState) readTurn() {
	listed := s.attempt.Record.PodRemoved
	s.turn = s.hasTurn()
	if s.isVacated() && len(listed) < maxListed && !inSet(listed, s.digest) {
		s.turn, s.losesPod = false, true
	}
}

// hasTurn reports whether the node belongs to the open stage or a passed one.
func (s *nodeState) hasTurn() bool {
	a := s.attempt
	if a.openStage() == nil || slices.ContainsFunc(a.Rules.Stages[:a.Record.Passed+1], s.belongsTo) {
		return true
	}
	if s.lacksFirstPod() && s.held { // its gate waits for a working pod, and the stable template gives it none
		return true
	}
	return s.Missing && inSet(a.Record.Early, s.digest) || s.endsRepair() // the stable template did not work there
}

func (s *nodeState) belongsTo(stage *Stage) bool {
	if stage.Selector == nil {
		return s.chosen
	}
	return s.Object != nil && stage.Selector.Matches(labels.Set(s.Object.Labels))
}

// isReached ignores taints, because a node gets them when a new pod takes it down.
func (s *nodeState) isReached() bool {
	switch {
	case s.downBefore(), s.waitsToBeAdded(), !s.chosen && s.downUntouched():
		return false
	case s.updated != nil:
		return !s.attempt.IsWayBack() || !UpdatedAt(s.updated.Object).Before(s.attempt.Record.Started)
	case s.outdated != nil:
		return false
	}
	return s.Eligible || s.chosen || s.outage != nil && len(s.Pods) > 0
}

// downBefore reports whether the node has been down since before the attempt.
func (s *nodeState) downBefore() bool {
	return s.outage != nil && s.outage.LastTransitionTime.Time.Before(s.attempt.Record.Started)
}

// downUntouched reports whether the node went down with its outdated pod, before an update changed anything there.
func (s *nodeState) downUntouched() bool {
	return s.outage != nil && slices.ContainsFunc(s.Pods, func(p Pod) bool { return !p.Updated }) &&
		!slices.ContainsFunc(s.Pods, func(p Pod) bool { return p.ChangedBy(s.outage.LastTransitionTime.Time) })
}

// unreachable reports whether the kubelet does not answer, so that a delete would not finish.
func (s *nodeState) unreachable() bool {
	return s.outage != nil && s.outage.Status != corev1.ConditionFalse
}

// waitsToBeAdded reports whether the node gets its first pod only in its turn.
func (s *nodeState) waitsToBeAdded() bool { return s.lacksFirstPod() && !s.turn }

// lacksFirstPod reports whether the node needs a pod, and only the current template selects it.
func (s *nodeState) lacksFirstPod() bool { return s.Missing && s.Role == OnlyCurrent }

// isVacated reports whether the update has taken the pod from a node that only the stable template selects.
func (s *nodeState) isVacated() bool { return s.Role == OnlyStable && s.turn && len(s.Pods) == 0 }

// works reports whether the node exists and is ready. Otherwise the Ready condition of its pod proves nothing.
func (s *nodeState) works() bool { return s.Object != nil && s.outage == nil }

// isComplete reports whether the update has succeeded on the node. A template that selects no node at all never succeeds.
func (s *nodeState) isComplete() bool {
	return s.works() && !s.refused && !s.held && s.outdated == nil && pairOf(s.Pods).updated.available() || s.isVacated() && s.desired > 0
}

// takesPart reports whether the update is incomplete without the node. A held node can keep all others from getting a request.
func (s *nodeState) takesPart() bool {
	return s.reached || (s.held || s.Eligible && s.skipped == "") && !s.terms.Exempt
}

func (s *nodeState) isStable(p *Pod) bool {
	return !p.Updated && slices.Contains(s.attempt.StableHashes, p.hash())
}

func (p *Pod) hash() string { return p.Object.Labels[appsv1.ControllerRevisionHashLabelKey] }

// readyChanged returns when the node last went down or became ready. The time is zero without a Ready condition.
func (s *nodeState) readyChanged() time.Time {
	if ready := kube.ReadyCondition(s.Object); ready != nil {
		return ready.LastTransitionTime.Time
	}
	return time.Time{}
}

func (s *nodeState) deadline() time.Duration { return s.attempt.Rules.deadline() }

// hasCome reports whether a time is not in the future. Otherwise it notes that the node must be evaluated again then.
func (s *nodeState) hasCome(t time.Time) bool {
	if t.After(s.now) {
		s.recheck = kube.Earlier(s.recheck, t)
		return false
	}
	return true
}

func (s *nodeState) skipReason() Reason {
	switch rules := &s.attempt.Rules; {
	case s.reached || s.Object == nil || !s.Eligible && len(s.Pods) == 0:
	case rules.SkipIneligible && !s.Eligible:
		return Misscheduled
	case rules.SkipDown && s.outage != nil && !s.held: // a gate can restart the node
		return NodeDown
	}
	return ""
}
