package simulate

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/internal/lifecycle"
	"github.com/daemonplan/daemonplan/rollout"
)

const (
	// maxDelay is how much later than the model a pod of the snapshot can be. After that, something that the model does
	// not know prevents the change, and it never happens.
	maxDelay = time.Minute

	// collectionTime is when pods on missing nodes are deleted. In Kubernetes v1.37.2, pod garbage collection waits 40
	// seconds and runs every 20 seconds.
	collectionTime = time.Minute
)

// task is something that the scheduler or a kubelet will do to a pod.
type task struct {
	at  time.Duration
	pod *pod // nil for a change of nodes
	// do reports whether the plan can change. Conditions can have changed since the task was scheduled, so it checks them.
	do func(*simulation, *pod) bool
}

// schedule adds a task, after the tasks of the same time.
func (s *simulation) schedule(at time.Duration, p *pod, do func(*simulation, *pod) bool) {
	at = s.roundUp(max(at, s.now))
	i, _ := slices.BinarySearchFunc(s.tasks, at+1, func(t task, at time.Duration) int { return cmp.Compare(t.at, at) })
	s.tasks = slices.Insert(s.tasks, i, task{at: at, pod: p, do: do})
}

// roundUp rounds a time up to the resolution of the model.
func (s *simulation) roundUp(at time.Duration) time.Duration {
	resolution := cmp.Or(max(s.options.Model.Resolution, 0), time.Second)
	if rest := at % resolution; rest > 0 {
		at += resolution - rest
	}
	return at
}

// runTasks runs the tasks that are due. It reports whether the plan can change.
func (s *simulation) runTasks() bool {
	changed := false
	for len(s.tasks) > 0 && s.tasks[0].at <= s.now {
		t := s.tasks[0]
		s.tasks = s.tasks[1:]
		if (t.pod == nil || s.pods[t.pod.obj.Name] == t.pod) && t.do(s, t.pod) {
			changed = true
			s.result.Duration = s.now
		}
	}
	return changed
}

// resume schedules the next task for a pod of the snapshot.
func (s *simulation) resume(p *pod) {
	health, availableAt := s.health(p)
	switch {
	case p.node == nil:
		if p.terminating() || p.bound() {
			s.schedule(collectionTime, p, (*simulation).remove)
		}
	case p.terminating():
		if at := p.obj.DeletionTimestamp.Sub(s.result.Start); at > -maxDelay {
			s.schedule(at, p, (*simulation).remove)
		}
	case p.finished():
	case !availableAt.IsZero():
		s.schedule(availableAt.Sub(s.result.Start), p, (*simulation).becomeAvailable)
	case health != rollout.NotReady:
	default:
		s.resumeStart(p)
	}
}

// resumeStart continues the start of a pod of the snapshot. A pod that is too late, cannot start or crashes stays broken.
func (s *simulation) resumeStart(p *pod) {
	at, next := s.options.Model.Bind, (*simulation).bind
	if p.bound() {
		at, next = at+s.duration(startTime, p), (*simulation).start
		if p.restarting {
			at += s.duration(stopTime, p)
		} else if !s.prePulls() {
			at += s.pullDuration(p)
		}
	}
	if since := rollout.UpdatedAt(p.obj); !since.IsZero() {
		at += since.Sub(s.result.Start)
	}
	switch {
	case at > -maxDelay && !rollout.BrokenAt(p.obj, maxDelay).IsZero():
		s.schedule(at, p, next)
	case !p.bound() && s.check(p).After.After(s.clock()): // it waits for a terminating pod
		s.schedule(0, p, next)
	case s.isUpdated(p):
		s.scheduleRemoval(p.node)
	}
}

// duration returns how long a pod pulls, starts or stops.
func (s *simulation) duration(of purpose, p *pod) time.Duration {
	model := &s.options.Model
	r := [...]DurationRange{startTime: model.Start, stopTime: model.Stop, pullTime: model.Pull}[of]
	d := r.pick(random(s.options.Seed, of, p.node.obj.Name, p.number))
	if p.node.result.Slow {
		d *= time.Duration(model.SlowFactor)
	}
	return d
}

// start makes a pod ready, unless the model lets it fail.
func (s *simulation) start(p *pod) bool {
	if !p.canRun() {
		return false
	}
	n, model := p.node, &s.options.Model
	n.result.Broken = s.isUpdated(p)
	if s.cannotPull(p) && !s.isStable(p) {
		s.update(p, setPullError)
		s.scheduleRemoval(n)
		return true
	}
	n.addImages(&p.obj.Spec)
	switch {
	case s.hasCrashImage(p):
		s.update(p, func(obj *corev1.Pod) { *obj = *lifecycle.Crashed(obj, s.clock()) })
		s.addEvent(p, Crashed, "")
		s.scheduleRemoval(n)
	case s.hasFault(p, model.StuckRate, nodeIsStuck):
		s.scheduleRemoval(n)
		return false
	case s.hasFault(p, model.NodeLossRate, nodeGoesDown):
		s.takeDown(n, corev1.ConditionUnknown)
	case s.hasFault(p, model.NodeNotReadyRate, nodeIsNotReady):
		s.takeDown(n, corev1.ConditionFalse)
	case happens(model.FailureRate, random(s.options.Seed, podFails, n.obj.Name, p.number)) && !s.isStable(p):
		s.setStatus(p, corev1.PodFailed, corev1.ConditionFalse)
		s.addEvent(p, Failed, "")
	default:
		n.result.Broken = false
		if s.hasFault(p, model.CrashRate, podCrashes) {
			s.scheduleCrash(p)
		}
		s.becomeReady(p)
	}
	return true
}

func (s *simulation) becomeReady(p *pod) bool {
	if !p.canRun() {
		return false
	}
	s.setStatus(p, corev1.PodRunning, corev1.ConditionTrue)
	s.reportContainers(p)
	s.addEvent(p, Ready, "")
	if minReady := s.planner.DaemonSet().Spec.MinReadySeconds; minReady > 0 {
		s.schedule(s.now+time.Duration(minReady)*time.Second, p, (*simulation).becomeAvailable)
	}
	return true
}

// becomeAvailable records that a pod has been ready for minReadySeconds. Its object does not change.
func (s *simulation) becomeAvailable(p *pod) bool {
	if health, _ := s.health(p); p.terminating() || health != rollout.Available {
		return false
	}
	s.addEvent(p, Available, "")
	s.recount(p.node)
	return true
}

// remove removes a pod that has terminated. Other pods of the node can wait for its room.
func (s *simulation) remove(p *pod) bool {
	needsKubelet := p.node != nil && p.bound() && !p.finished()
	if len(p.obj.Finalizers) > 0 || needsKubelet && !p.node.kubeletWorks() {
		return false
	}
	s.pods[p.obj.Name] = nil
	s.podTotal--
	s.each(func(planner *daemonset.Planner) { planner.RemovePod(kube.KeyOf(p.obj)) })
	s.addEvent(p, Gone, "")
	if p.node != nil {
		p.node.pods = slices.DeleteFunc(p.node.pods, func(other *pod) bool { return other == p })
		s.retry(p.node)
		s.recount(p.node)
	}
	return true
}

// setStatus sets the phase and the Ready condition of a pod.
func (s *simulation) setStatus(p *pod, phase corev1.PodPhase, ready corev1.ConditionStatus) {
	s.update(p, func(obj *corev1.Pod) {
		isReady := func(c corev1.PodCondition) bool { return c.Type == corev1.PodReady }
		obj.Status.Phase = phase
		obj.Status.Conditions = append(slices.DeleteFunc(slices.Clone(obj.Status.Conditions), isReady), corev1.PodCondition{
			Type: corev1.PodReady, Status: ready, LastTransitionTime: metav1.NewTime(s.clock()),
		})
	})
}

// update changes a copy of a pod, because others share the old object. The change must not modify what the copy points to.
func (s *simulation) update(p *pod, change func(*corev1.Pod)) {
	obj := *p.obj
	change(&obj)
	p.obj, p.original = &obj, false
	s.each(func(planner *daemonset.Planner) { planner.PutPod(&obj) })
	s.recount(p.node)
}
