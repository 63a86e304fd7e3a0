package rollout

import (
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/daemonplan/daemonplan/internal/kube"
)

// observed is what the objects and the record say about one node, whoever is to blame for it. Only observe sets its fields,
// except that hasCome sets recheck.
type observed struct {
	*Node
	now     time.Time
	desired int
	terms   *Terms // of Policy.Node
	attempt *Attempt
	stage   *Stage // the open one; nil if it is the turn of every node
	onTrial bool   // see Attempt.onTrial

	// These fields say what the node has.
	digest            Digest
	updated, outdated *Pod                  // nil if the node has no such pod that is not terminating
	down              *corev1.NodeCondition // the Ready condition of a node that is down; otherwise nil
	chosen            bool                  // the node is in Record.Chosen
	held              bool                  // the node uses the budget because of the gate; see RequestLabel
	requested         bool                  // the request for the outdated pod applies; that counts as the start of the update

	// These fields say how near the update has come.
	hasTurn bool // the stages let the node update, and it does not wait for Record.PodRemoved
	reached bool // the attempt can be the cause of a problem on the node

	// These symptoms do not depend on each other, and a node can have several.
	oldBroken bool   // the outdated pod has had all the time that it gets
	newBroken bool   // the same for the updated pod
	sick      bool   // the daemon was broken on the node before the update touched it
	overdue   Reason // why the update makes no progress on the node, although no pod is broken; usually empty
	pull      pullProblem

	recheck time.Time // the next time at which hasCome has another result; zero means never
}

func (s *observed) observe(in *Input, n *Node, terms *Terms) {
	a := in.Attempt
	*s = observed{Node: n, now: in.Now, desired: in.Desired, terms: terms, attempt: a, stage: a.openStage()}
	s.onTrial = s.stage != nil || a.onTrial()
	for i := range n.Pods {
		switch p := &n.Pods[i]; {
		case p.Terminating:
		case p.Updated:
			s.updated = p
		default:
			s.outdated = p
		}
	}
	s.digest, s.down = DigestOf(n.Name), Outage(n.Object)
	s.chosen, s.held = inSet(a.Record.Chosen, s.digest), s.hasGateLabel()
	s.requested = s.held && s.outdated != nil && a.IsRequested(s.outdated.Object)

	s.hasTurn = s.stagesAllow() && !s.lostPodUnrecorded()
	s.reached = s.isReached()

	s.oldBroken, s.newBroken = s.isBroken(s.outdated) || s.oldPodFlaps(), s.isBroken(s.updated)
	s.sick, s.overdue, s.pull = s.isSick(), s.whyOverdue(), s.findPullProblem()
}

// needsVerdict reports whether Rules.Analysis applies to a pod of the node.
func (s *observed) needsVerdict() bool {
	return s.attempt.Rules.Analysis && s.updated != nil && s.onTrial
}

// hasVerdict reports whether the updated pod needs a verdict, and has this one: PassedLabel or FailedLabel.
func (s *observed) hasVerdict(label string) bool {
	return s.needsVerdict() && slices.Contains(s.attempt.Hashes, s.updated.Object.Labels[label])
}

// lostPodUnrecorded reports whether only the stable template selects the node, which has lost its pod. It stays without
// a pod only once it is in Record.PodRemoved, because the pace can forbid that.
func (s *observed) lostPodUnrecorded() bool {
	removed := s.attempt.Record.PodRemoved
	return s.Role == OnlyStable && len(s.Pods) == 0 && len(removed) < maxListed && !inSet(removed, s.digest)
}

// stagesAllow reports whether the node belongs to the open stage or a passed one, or cannot wait for them.
func (s *observed) stagesAllow() bool {
	a := s.attempt
	if s.stage == nil || slices.ContainsFunc(a.Rules.Stages[:a.Record.Passed+1], s.belongsTo) {
		return true
	}
	if s.lacksFirstPod() && s.held { // its gate waits for a working pod, and the stable template gives it none
		return true
	}
	return s.Missing && inSet(a.Record.Early, s.digest) || s.endsRepair() // the stable template did not work there
}

func (s *observed) belongsTo(stage *Stage) bool {
	if stage.Selector == nil {
		return s.chosen
	}
	return s.exists() && stage.Selector.Matches(labels.Set(s.Object.Labels))
}

// endsRepair reports whether the node needs the current template, because a repair would delete a stable pod again.
func (s *observed) endsRepair() bool { return s.Missing && s.downBefore() && !s.unreachable() }

// isReached reports whether the attempt can be the cause of a problem on the node. It ignores taints,
// because a node gets them when a new pod takes it down.
func (s *observed) isReached() bool {
	switch {
	case s.terms.Exempt, s.downBefore(), s.waitsToBeAdded(), !s.chosen && (s.downUntouched() || s.downBeforeItsPodRan()):
		return false
	case s.updated != nil:
		return s.onTrial || !UpdatedAt(s.updated.Object).Before(s.attempt.Record.Started)
	case s.outdated != nil:
		return false
	}
	return s.Eligible || s.chosen || s.isDown() && len(s.Pods) > 0
}

// exists is false for a removed node whose pods are left.
func (s *observed) exists() bool { return s.Object != nil }

// isDown reports whether the node is NotReady or unreachable.
func (s *observed) isDown() bool { return s.down != nil }

// downSince returns when the node went down. The node must be down.
func (s *observed) downSince() time.Time { return s.down.LastTransitionTime.Time }

// works reports whether the node exists and is ready. Otherwise the Ready condition of its pod proves nothing.
func (s *observed) works() bool { return s.exists() && !s.isDown() }

// unreachable reports whether the kubelet does not answer, so that a delete would not finish.
func (s *observed) unreachable() bool {
	return s.isDown() && s.down.Status != corev1.ConditionFalse
}

// downBefore reports whether the node has been down since before the attempt.
func (s *observed) downBefore() bool {
	return s.isDown() && s.downSince().Before(s.attempt.Record.Started)
}

// downUntouched reports whether the node went down with its outdated pod, before an update changed anything there.
func (s *observed) downUntouched() bool {
	return s.isDown() && slices.ContainsFunc(s.Pods, func(p Pod) bool { return !p.Updated }) &&
		!slices.ContainsFunc(s.Pods, func(p Pod) bool { return p.ChangedBy(s.downSince()) })
}

// downBeforeItsPodRan reports whether the node is down or removed, and got an updated pod before its turn that never ran. That happens
// in a shutdown, in which the kubelet ends the outdated pod. Without a record, each stage seems to have opened just now.
func (s *observed) downBeforeItsPodRan() bool {
	r, p := &s.attempt.Record, s.updated
	return !s.works() && p != nil && !r.Started.IsZero() && !hasRun(p.Object) && (!s.hasTurn || UpdatedAt(p.Object).Before(r.Opened))
}

// readyChanged returns when the node last went down or became ready. The time is zero without a Ready condition.
func (s *observed) readyChanged() time.Time {
	if ready := kube.ReadyCondition(s.Object); ready != nil {
		return ready.LastTransitionTime.Time
	}
	return time.Time{}
}

// joinedInAttempt reports whether the node, which must exist, is younger than the attempt.
func (s *observed) joinedInAttempt() bool {
	return s.Object.CreationTimestamp.After(s.attempt.Record.Started)
}

// isUntouched reports whether the node has an outdated pod and no updated one.
func (s *observed) isUntouched() bool { return s.outdated != nil && s.updated == nil }

// lacksFirstPod reports whether the node needs a pod, and only the current template selects it.
func (s *observed) lacksFirstPod() bool { return s.Missing && s.Role == OnlyCurrent }

// waitsToBeAdded reports whether the node gets its first pod only in its turn.
func (s *observed) waitsToBeAdded() bool { return s.lacksFirstPod() && !s.hasTurn }

// isVacated reports whether the update has taken the pod from a node that only the stable template selects.
func (s *observed) isVacated() bool { return s.Role == OnlyStable && s.hasTurn && len(s.Pods) == 0 }

// hasSucceeded reports whether the node is as the current template wants it. A template that selects no node at all never succeeds.
func (s *observed) hasSucceeded() bool {
	runs := s.works() && s.outdated == nil && pairOf(s.Pods).updated.available()
	return runs && !s.hasVerdict(FailedLabel) && !s.held || s.isVacated() && s.desired > 0
}

func (s *observed) hasStableHash(p *Pod) bool {
	return !p.Updated && slices.Contains(s.attempt.StableHashes, p.hash())
}

func (p *Pod) hash() string { return p.Object.Labels[appsv1.ControllerRevisionHashLabelKey] }

func (s *observed) tolerates() bool { return s.attempt.Rules.Tolerate != nil }

func (s *observed) deadline() time.Duration { return s.attempt.Rules.deadline() }

// hasCome reports whether a time is not in the future. Otherwise it notes that the node must be evaluated again then.
// Rules for one node never compare with now in another way.
func (s *observed) hasCome(t time.Time) bool {
	if t.After(s.now) {
		s.recheck = kube.Earlier(s.recheck, t)
		return false
	}
	return true
}
