package rollout

import (
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/internal/kube"
)

// podState says how badly a pod is doing. The values are a scale, so what holds from one state on also holds for the later ones.
type podState uint8

const (
	// podFine means that the pod works, or still starts.
	podFine podState = iota
	// podUnwell means that the pod has had one recent restart, or is briefly unready. From here on, it can witness or share an outage.
	podUnwell
	// podExplained means that the pod fails, after an event of its node or an outage. From here on, a sick node stays sick.
	podExplained
	// podFailing means that the pod fails. An old pod makes its node sick, and a new one counts against the release.
	podFailing
)

// podRole says what the state of a pod decides. A new pod gets more time than an old one, both to start and to show that it
// has recovered, because a release depends on it.
type podRole uint8

const (
	asOld podRole = iota // the state shows how the daemon did on the node before the attempt
	asNew                // the state shows whether the current revision works on the node
)

// podTimeline says when a pod has which problem, if nothing happens to it or its node. Nil means that the pod stays fine.
type podTimeline struct{ unwell, fails, explained period }

func (l *podTimeline) staysFine() bool { return l == nil }

// stateAt returns the state of the pod at a time.
func (l *podTimeline) stateAt(t time.Time) podState {
	switch {
	case l.fails.contains(t) && l.explained.contains(t):
		return podExplained
	case l.fails.contains(t):
		return podFailing
	case l.unwell.contains(t):
		return podUnwell
	}
	return podFine
}

// isAtLeast reports whether a pod has a state or a worse one now. Like hasCome, it sets a timer for when the answer changes.
// A change between other states therefore triggers no sync.
func (s *observed) isAtLeast(l *podTimeline, state podState) bool {
	if l.staysFine() {
		return state == podFine
	}
	answerAt := func(t time.Time) bool { return l.stateAt(t) >= state }
	answer := answerAt(s.now)
	for _, t := range [...]time.Time{l.unwell.edge, l.fails.edge, l.explained.edge} {
		if t.After(s.now) && answerAt(t) != answer {
			s.recheckAt(t)
		}
	}
	return answer
}

// timelineOf returns the timeline of a pod, which can be nil.
func (s *observed) timelineOf(p *Pod, role podRole) *podTimeline {
	switch {
	case p == nil:
		return nil
	case p.ready() && restartsOf(p.Object) == 0:
		return nil
	}
	unwell, fails := s.whenUnwell(p), s.whenFails(p, role)
	if unwell.isOver(s.now) && fails.isOver(s.now) { // the restarts are long ago
		return nil
	}
	return &podTimeline{unwell: unwell, fails: fails, explained: s.whenExplained(p, role)}
}

// whenUnwell returns when a pod is unwell. The pod must be unready, or must have restarted.
func (s *observed) whenUnwell(p *Pod) period {
	switch pod := p.Object; {
	case p.ready():
		return before(ReadyChanged(pod).Add(s.deadline()))
	case !hasRun(pod): // the pod still starts
		return never()
	case restartsOf(pod) > 0, wasEverReady(pod):
		return always()
	default: // a pod that starts during an outage never becomes ready
		return from(UpdatedAt(pod).Add(outageSpread))
	}
}

// whenFails returns when a pod has had all the time that it gets to become ready, or counts as ready only between two crashes.
func (s *observed) whenFails(p *Pod, role podRole) period {
	pod, deadline := p.Object, s.deadline()
	switch {
	case !p.ready() && role == asNew: // a first error can go away when the kubelet tries again
		return from(kube.Later(BrokenAt(pod, deadline), startGraceEnd(pod, deadline)))
	case !p.ready(): // a short failure of a probe must not make the node sick, which would excuse a bad release there
		return from(BrokenAt(pod, deadline))
	case role == asNew:
		return before(recoveredAt(pod, deadline))
	case keepsRestarting(pod): // one deadline is enough, because an old pod can have collected its restarts over months
		return before(ReadyChanged(pod).Add(deadline))
	}
	return never()
}

// whenExplained returns when the failure of a pod can follow from an event of its node.
func (s *observed) whenExplained(p *Pod, role podRole) period {
	switch end := s.nodeGraceEnd(p, role); {
	case !p.ready():
		return before(end)
	case ReadyChanged(p.Object).Before(end): // the pod has recovered in time, and has not crashed since
		return always()
	}
	return never()
}

// nodeGraceEnd returns until when an event of the node explains the failure of a pod. The pod gets a new deadline after each
// event, because any pod restarts in a reboot. The time is zero, and so long past, if no event can explain the failure.
func (s *observed) nodeGraceEnd(p *Pod, role podRole) time.Time {
	event := s.readyChanged() // the node has joined, booted or gone down
	switch {
	case role == asOld && showsError(p): // the update can replace the pod at any time, so its node must be known as sick at once
		return time.Time{}
	case role == asOld:
		return event.Add(s.deadline())
	case s.failedLongBeforeNode(p), s.crashedBeforeNode(p): // the node cannot explain what came first
		return time.Time{}
	case s.endedWithNode(p):
		event = kube.Later(event, ReadyChanged(p.Object))
	}
	// The return of a backend counts as a boot, because the pod can still be in its backoff.
	return kube.Later(event, s.attempt.Record.Recovered).Add(s.deadline())
}

// showsError reports whether the kubelet says why a pod is not ready, and that is not an ordinary shutdown of the node.
func showsError(p *Pod) bool {
	switch {
	case p.ready():
		return false
	case waitsWithError(p.Object):
		return true
	}
	return hasEnded(p.Object) && !endedByShutdown(p.Object)
}

// endedWithNode reports whether a shutdown or removal of the node has ended the pod, and only the pod shows when.
func (s *observed) endedWithNode(p *Pod) bool {
	switch {
	case !hasEnded(p.Object):
		return false
	case s.isDown(): // the controller replaces ended pods again and again, so their deadlines would never end
		return false
	case !s.exists(): // Kubernetes ends the pods of a node that an autoscaler has removed
		return true
	}
	return endedByShutdown(p.Object) // the event of the pod can come before that of the node
}

// failedLongBeforeNode reports whether a pod keeps restarting, and had been unready for a deadline when its node became NotReady.
// A network plugin that takes its node down again and again must not get a new deadline each time.
// A shorter time shows nothing, because a failing node can make its pod unready before it is reported.
func (s *observed) failedLongBeforeNode(p *Pod) bool {
	if !s.reportsNotReady() || !keepsRestarting(p.Object) {
		return false
	}
	return s.downSince().Sub(ReadyChanged(p.Object)) > s.deadline()
}

// crashedBeforeNode reports whether a pod was in a crash loop before its node became NotReady, as a bad network plugin is.
// The pod can be nil.
func (s *observed) crashedBeforeNode(p *Pod) bool {
	if p == nil || !s.reportsNotReady() {
		return false
	}
	if s.ranDuringPodOutage(p) { // the backend can still be down, because old pods stop being witnesses when their nodes go down too
		return false
	}
	patch := PatchOf(p.Object)
	return anyContainer(p.Object, func(c *corev1.ContainerStatus) bool {
		switch crash, restarts := currentCrash(c), patch.Restarts(c); {
		case crash == nil: // the container runs, so it does not keep the node down
			return false
		case !crash.FinishedAt.Time.Before(s.downSince()): // the node failed first
			return false
		case restarts == 0: // single crashes happen all the time
			return false
		case restarts < kube.CrashLoopRestarts: // a failing runtime can end a container twice before the kubelet reports the node
			return crash.FinishedAt.Sub(crash.StartedAt.Time) >= runtimeNoticeTime
		}
		return true
	})
}

// runtimeNoticeTime is how long the container runtime must be down until the kubelet of Kubernetes v1.37.2 makes its node NotReady.
const runtimeNoticeTime = 30 * time.Second

// period is either all time before an edge, or all time from that edge on.
type period struct {
	edge   time.Time
	begins bool // at the edge; otherwise it ends there
}

func from(t time.Time) period   { return period{edge: t, begins: true} }
func before(t time.Time) period { return period{edge: t} }
func always() period            { return from(time.Time{}) }
func never() period             { return before(time.Time{}) }

func (p period) contains(t time.Time) bool {
	if p.begins {
		return !t.Before(p.edge)
	}
	return t.Before(p.edge)
}

func (p period) isOver(now time.Time) bool { return !p.begins && !p.contains(now) }
