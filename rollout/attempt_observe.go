package rollout

import (
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/internal/recordmarks"
)

// observed is what the objects and the record say about one node, whoever is to blame for it. Only observe sets its fields,
// except that recheckAt sets recheck.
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
	hasTurn   bool // the stages let the node update, and it does not wait for Record.PodRemoved
	reached   bool // the attempt can be the cause of a problem on the node
	succeeded bool // the node is as the current template wants it

	// These fields say what is wrong. A node can have several problems.
	oldPod    *podTimeline // of the outdated pod
	newPod    *podTimeline // of the updated pod
	ended     bool         // see isEndedByDeletion
	oldBroken bool         // see hasBrokenOldPod
	newBroken bool         // see hasBrokenNewPod
	sick      bool         // the daemon was broken on the node before the update touched it
	overdue   Reason       // why the update makes no progress on the node, although no pod is broken; usually empty
	pull      pullProblem

	recheck time.Time // when an answer can change by itself; zero means never
}

// observe fills a zero value.
func (s *observed) observe(in *Input, n *Node, terms *Terms) {
	a := in.Attempt
	s.Node, s.terms, s.attempt = n, terms, a
	s.now, s.desired = in.Now, in.Desired
	s.stage = a.openStage()
	s.onTrial = s.stage != nil || a.onTrial()
	for i := range n.Pods {
		switch p := &n.Pods[i]; {
		case p.Terminating:
			continue
		case p.Updated:
			s.updated = p
		default:
			s.outdated = p
		}
	}
	s.digest = DigestOf(n.Name)
	s.down = Outage(n.Object)
	s.chosen = inSet(a.Record.Chosen, s.digest)
	s.held = s.hasGateLabel()
	s.requested = s.held && s.outdated != nil && a.IsRequested(s.outdated.Object)

	s.oldPod = s.timelineOf(s.outdated, asOld)
	s.newPod = s.timelineOf(s.updated, asNew)
	s.ended = s.isEndedByDeletion()

	s.hasTurn = s.stagesAllow() && !s.lostPodUnrecorded()
	s.reached = s.isReached()
	s.succeeded = s.hasSucceeded()

	s.oldBroken = s.hasBrokenOldPod()
	s.newBroken = s.hasBrokenNewPod()
	s.sick = s.isSick()
	s.overdue = s.whyOverdue()
	s.pull = s.findPullProblem()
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
	switch {
	case s.Role != OnlyStable || len(s.Pods) > 0:
		return false
	case len(removed) >= recordmarks.AllPodsRemoved:
		return false
	}
	return !inSet(removed, s.digest)
}

// stagesAllow reports whether the node belongs to the open stage or a passed one, or cannot wait for them.
func (s *observed) stagesAllow() bool {
	a := s.attempt
	switch {
	case s.stage == nil:
		return true
	case slices.ContainsFunc(a.Rules.Stages[:a.Record.Passed+1], s.belongsTo):
		return true
	case s.lacksFirstPod() && s.held: // its gate waits for a working pod, and the stable template gives it none
		return true
	case s.Missing && inSet(a.Record.Early, s.digest): // the stable template would bring back the broken pod
		return true
	}
	return s.endsRepair()
}

func (s *observed) belongsTo(stage *Stage) bool {
	if stage.Selector == nil {
		return s.chosen
	}
	return s.exists() && stage.Selector.Matches(labels.Set(s.Object.Labels))
}

func (s *observed) isInOpenStage() bool { return s.stage != nil && s.belongsTo(s.stage) }

// endsRepair reports whether the node needs the current template, because a repair would delete a stable pod again.
func (s *observed) endsRepair() bool { return s.Missing && s.downBefore() && !s.unreachable() }

// isReached reports whether the attempt can be the cause of a problem on the node. Such a node counts for every limit.
func (s *observed) isReached() bool {
	switch {
	case s.terms.Exempt: // the user has left out the node, so its problems must not stop the update
		return false
	case s.downBefore(): // a node in maintenance must not block or reject the release
		return false
	case s.ended: // it counts as removed
		return false
	case s.waitsToBeAdded(): // the node has no pod on purpose
		return false
	case s.wentDownByItself():
		return false
	case s.updated != nil: // even with a taint, because a node gets one when the new pod takes it down
		return !s.hasPodFromBeforeAttempt()
	case s.outdated != nil: // the release has not run there, so it cannot be to blame
		return false
	}
	return s.isBetweenPods()
}

// wentDownByItself reports whether the node went down before the attempt could have any effect there.
func (s *observed) wentDownByItself() bool {
	if s.chosen {
		// A stage relies on this node, so its result must count. For example, the pod of an earlier bad release takes the node
		// down during this attempt, and the stage tests the fix there. An unreached member would give its place to the next node.
		return false
	}
	return s.downUntouched() || s.downBeforeItsPodRan()
}

// hasPodFromBeforeAttempt reports whether the updated pod is no work of this attempt. In an undo, most nodes have simply kept
// their stable pod. Any other revision answers for all its pods, or deploying it again would hide its damage.
func (s *observed) hasPodFromBeforeAttempt() bool {
	return s.attempt.isStable() && UpdatedAt(s.updated.Object).Before(s.attempt.Record.Started)
}

// isBetweenPods reports whether the update can have taken the daemon from a node that has at most terminating pods.
func (s *observed) isBetweenPods() bool {
	switch {
	case s.Eligible: // the new pod is still to come
		return true
	case s.chosen: // a member that is tainted after the delete must not free its place for the next node
		return true
	}
	return s.isDown() && len(s.Pods) > 0 // the delete itself can have taken the node down, which taints it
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
func (s *observed) unreachable() bool { return s.isDown() && !s.reportsNotReady() }

// reportsNotReady reports whether the kubelet itself says that the node is down, as it does when the network plugin fails.
// An unreachable node is no sign of that, and the status of its pods is stale.
func (s *observed) reportsNotReady() bool {
	return s.isDown() && s.down.Status == corev1.ConditionFalse
}

// canGetPod reports whether a missing pod would be created on the node.
func (s *observed) canGetPod() bool { return s.Eligible && !s.ShuttingDown }

// downBefore reports whether the node has been down since before the attempt.
func (s *observed) downBefore() bool {
	return s.isDown() && s.downSince().Before(s.attempt.Record.Started)
}

// downUntouched reports whether the node went down with its outdated pod, before an update changed anything there.
func (s *observed) downUntouched() bool {
	if !s.isDown() {
		return false
	}
	hasOldPod := slices.ContainsFunc(s.Pods, func(p Pod) bool { return !p.Updated }) // without one, nothing shows what came first
	wasChanged := slices.ContainsFunc(s.Pods, func(p Pod) bool { return p.ChangedBy(s.downSince()) })
	return hasOldPod && !wasChanged
}

// downBeforeItsPodRan reports whether the node is down or removed, and got an updated pod before its turn that never ran.
// That happens in a shutdown: the kubelet ends the outdated pod, and its replacement has the new template.
func (s *observed) downBeforeItsPodRan() bool {
	r := &s.attempt.Record
	switch {
	case s.works() || s.updated == nil:
		return false
	case recordmarks.IsUnstored(r.Started): // without a record, the stage seems to have opened just now, and every pod would look early
		return false
	case hasRun(s.updated.Object): // the pod can have taken the node down
		return false
	case !s.hasTurn:
		return true
	case !s.onTrial && r.Passed == 0: // an undo has no stages
		return UpdatedAt(s.updated.Object).Before(r.Started)
	case UpdatedAt(s.updated.Object).Before(r.Opened): // its turn came only afterwards
		return true
	}
	return false // a pod that the node got in its turn can cut off the node before the kubelet reports its start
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

// worksUntouched reports whether the node is ready and untouched, whatever its pod does.
func (s *observed) worksUntouched() bool { return s.works() && s.isUntouched() }

// worksWithNewPod reports whether the node is ready and has an updated pod, whatever that pod does.
func (s *observed) worksWithNewPod() bool { return s.works() && s.updated != nil }

// lacksFirstPod reports whether the node needs a pod, and only the current template selects it.
func (s *observed) lacksFirstPod() bool { return s.Missing && s.Role == OnlyCurrent }

// waitsToBeAdded reports whether the node gets its first pod only in its turn.
func (s *observed) waitsToBeAdded() bool { return s.lacksFirstPod() && !s.hasTurn }

// isVacated reports whether the update has taken the pod from a node that only the stable template selects.
func (s *observed) isVacated() bool { return s.Role == OnlyStable && s.hasTurn && len(s.Pods) == 0 }

// hasSucceeded reports whether the node is as the current template wants it.
func (s *observed) hasSucceeded() bool {
	switch {
	case s.isVacated(): // a template that selects no node at all must not succeed, because that can be a typo
		return s.desired > 0
	case !s.works(), s.outdated != nil, s.hasVerdict(FailedLabel):
		return false
	case s.held: // the gate has yet to check the new pod
		return false
	}
	return pairOf(s.Pods).updated.available()
}

// hasStableHash reports whether an outdated pod has a revision that is expected to work. An undo of the stable revision ends that.
func (s *observed) hasStableHash(p *Pod) bool {
	return s.onTrial && !p.Updated && slices.Contains(s.attempt.StableHashes, p.hash())
}

func (p *Pod) hash() string { return p.Object.Labels[appsv1.ControllerRevisionHashLabelKey] }

func (s *observed) tolerates() bool { return s.attempt.Rules.Tolerate != nil }

// countsFailures reports whether a rule counts failing nodes. Otherwise it does not matter what has caused a failure.
func (s *observed) countsFailures() bool { return s.tolerates() || s.attempt.Rules.MaxFailed != nil }

func (s *observed) deadline() time.Duration { return s.attempt.Rules.deadline() }

// hasCome reports whether a time is not in the future. If it is, the answer changes then, so the node gets a timer.
// Rules for one node use it or isAtLeast for each time that can change their answer.
func (s *observed) hasCome(t time.Time) bool {
	s.recheckAt(t)
	return !t.After(s.now)
}

// isWithinDeadline reports whether an event is less than a deadline ago.
func (s *observed) isWithinDeadline(event time.Time) bool { return !s.hasCome(event.Add(s.deadline())) }

// recheckAt sets a timer at which the node is evaluated again. It ignores a time that has come.
func (s *observed) recheckAt(t time.Time) {
	if t.After(s.now) {
		s.recheck = kube.Earlier(s.recheck, t)
	}
}
