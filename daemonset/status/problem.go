package status

import (
	"cmp"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/backoff"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/rollout"
)

// addProblems adds the problems of a node, and decides whether the node progresses. A change is progress, unless it has been
// refused or in vain for longer than the deadline.
func (e *evaluation) addProblems(report *daemonset.NodeReport) {
	inVain := false
	for i := range report.Pods {
		inVain = e.addPodProblem(report, &report.Pods[i]) || inVain
	}
	if p, ok := e.writeProblem(report); ok {
		inVain = e.addProblem(p).Overdue || inVain
	}
	if p, ok := e.methodProblem(report); ok {
		p.Node = report.Name
		inVain = e.addProblem(p).Overdue || inVain
	}
	if report.Reason == daemonset.Suspended {
		e.report.Problems = append(e.report.Problems, suspendedProblem(report))
	}
	if !inVain && e.changesWithoutHelp(report) {
		e.progresses = true
	}
}

// changesWithoutHelp is false for a wait without an end time, unless its reason is named here. See TestPhaseOfEachWait.
func (e *evaluation) changesWithoutHelp(report *daemonset.NodeReport) bool {
	refused := e.writes.create.Cause != "" || e.writes.remove.Cause != "" || e.method.refused
	_, written := e.method.refusals[report.Name]
	return written || e.Changed[report.Name] || e.needsPod(report) || !report.Until.IsZero() ||
		report.Reason == daemonset.BurstExceeded && !refused || report.Reason == daemonset.ShuttingDown || report.Reason == daemonset.Reason(rollout.Sick)
}

// addPodProblem adds the problem of a pod, if it has one. It reports whether the fault has repeated beyond the deadline.
func (e *evaluation) addPodProblem(node *daemonset.NodeReport, report *daemonset.PodReport) bool {
	p, ok := e.problemOf(node, report)
	if !ok {
		return false
	}
	pod := e.Pods[report.Ref]
	e.addEvidence(&p, pod)
	if p.Cause != NoReadyTime {
		e.addNodeState(&p, pod)
		e.addSuspicion(&p, pod, report)
	}
	replaced := node.Placement.Decision.ShouldRun() && (p.Cause != StillTerminating || e.isRecent(p.Since))
	repeats := replaced && e.addFailures(&p, pod) || p.Cause == Failing && e.inBackoff(node.Name, pod) ||
		p.Cause == CrashLoop && report.Updated && !e.Changed[node.Name]
	e.addShortage(&p, pod, report)
	return e.addProblem(p).Overdue && repeats
}

// suspendedProblem returns the problem of a node on which the pod does not fit. It is overdue, because time does not help.
func suspendedProblem(report *daemonset.NodeReport) Problem {
	p := Problem{Node: report.Name, Cause: NoRoom, Overdue: true}
	if findings := report.Placement.Findings; len(findings) > 0 {
		p.Text = plain.Join(": ", string(findings[0].Code), findings[0].Detail)
	}
	return p
}

// addPodsWithoutNode adds the pods that are not on an existing node. Pods on missing nodes use the budget of an update
// until they are deleted.
func (e *evaluation) addPodsWithoutNode() {
	for _, w := range e.plan.Warnings {
		pod := e.Pods[w.Ref]
		if pod == nil {
			continue
		}
		p := Problem{Pod: w.Ref.Name, Since: notReadySince(pod)}
		switch w.Reason {
		case daemonset.PodOnMissingNode:
			p.Node, p.Cause = w.Detail, NodeNotFound
			e.addProblem(p)
		case daemonset.PodWithoutNode:
			p.Cause, p.Text = notReadyCause(pod)
			e.report.Counts.Unscheduled++
			e.report.Problems = append(e.report.Problems, e.withDeadline(p)) // no node waits for the pod
		default:
		}
	}
}

// addProblem adds a problem with its deadline. Until the deadline, the pod can recover without help.
func (e *evaluation) addProblem(p Problem) Problem {
	p = e.withDeadline(p)
	e.dateOutage(&p)
	e.progresses = e.progresses || !p.Overdue
	e.report.Problems = append(e.report.Problems, p)
	return p
}

func (e *evaluation) withDeadline(p Problem) Problem {
	if p.Cause == NoReadyTime || p.Overdue {
		p.Overdue, p.Since = true, jsonTime(p.Since)
		return p
	}
	start := p.Since
	if start.IsZero() {
		start = e.snapshot.Now
	}
	p.Until = start.Add(e.options.Deadline)
	p.Overdue = !p.Until.After(e.snapshot.Now)
	p.Since, p.Until = jsonTime(p.Since), jsonTime(p.Until)
	return p
}

// jsonTime returns the time in UTC. JSON allows only years with four digits, so other times become zero.
func jsonTime(t time.Time) time.Time {
	t = t.UTC()
	if year := t.Year(); year < 0 || year > 9999 {
		return time.Time{}
	}
	return t
}

// problemOf returns the problem of a pod. It returns false if the pod is available, or becomes available if it stays
// ready, and is not in a crash loop.
func (e *evaluation) problemOf(node *daemonset.NodeReport, report *daemonset.PodReport) (p Problem, ok bool) {
	pod := e.Pods[report.Ref]
	if pod == nil {
		return Problem{}, false
	}
	p = Problem{Node: node.Name, Pod: report.Ref.Name}
	switch {
	case report.State == daemonset.Terminating:
		p.Cause, p.Since = StillTerminating, pod.DeletionTimestamp.Time
	case report.State != daemonset.Live:
		p.Cause, p.Since = Failing, e.failingSince(node.Name, pod)
		p.Text = plain.Join(": ", pod.Status.Reason, pod.Status.Message)
	case report.Health == rollout.Available:
		return e.crashesWhileReady(node.Name, pod)
	case report.Health == rollout.Ready:
		if ready := inspect.Condition(pod, corev1.PodReady); !ready.LastTransitionTime.IsZero() {
			return e.crashesWhileReady(node.Name, pod)
		}
		p.Cause, p.Text = NoReadyTime, "condition Ready has no lastTransitionTime"
	default:
		p.Cause, p.Text = notReadyCause(pod)
		p.Since, p.WasReady = notReadySince(pod), wasReady(pod)
		e.addCrash(&p, pod)
	}
	return p, true
}

// failingSince returns when the first pod of a series failed on the node. The backoff doubles with each failure, so the
// earlier delays add up to the current one, minus the first.
func (e *evaluation) failingSince(node string, pod *corev1.Pod) time.Time {
	if entry, ok := e.backoffOf(node); ok {
		initial := e.options.Plan.Backoff.Initial
		if initial <= 0 {
			initial = backoff.DefaultInitial
		}
		return entry.Since.Add(-max(0, entry.Delay-initial))
	}
	since := pod.CreationTimestamp.Time
	for i := range pod.Status.ContainerStatuses {
		if ended := pod.Status.ContainerStatuses[i].State.Terminated; ended != nil {
			since = kube.Later(since, ended.FinishedAt.Time)
		}
	}
	return since
}

// backoffOf returns the backoff of a node. It returns false if there is none, or if it is expired.
func (e *evaluation) backoffOf(node string) (backoff.Entry, bool) {
	entry, ok := e.backoff.Get(backoff.Key{Owner: e.ds.UID, Generation: e.ds.Status.ObservedGeneration, Node: node})
	return entry, ok && entry.Delay > 0 && !e.options.Plan.Backoff.Expired(entry, e.snapshot.Now)
}

// notReadyCause returns why a live pod is not ready, with details.
func notReadyCause(pod *corev1.Pod) (Cause, string) {
	if pod.Spec.NodeName == "" {
		return Unscheduled, conditionText(pod, corev1.PodScheduled)
	}
	if cause, text := containerCause(pod); cause != "" {
		return cause, text
	}
	if pod.Status.Phase != corev1.PodRunning {
		_, waiting := inspect.WaitingContainer(pod, func(string) bool { return true })
		_, running := inspect.RunningInit(pod)
		return NotStarted, cmp.Or(plain.Join(": ", pod.Status.Reason, pod.Status.Message), running, waiting)
	}
	return NotReady, conditionText(pod, corev1.PodReady)
}

func conditionText(pod *corev1.Pod, kind corev1.PodConditionType) string {
	c := inspect.Condition(pod, kind)
	return plain.Join(": ", c.Reason, c.Message)
}

// containerCause returns why the first container with an error does not run. The cause is empty if there is none.
func containerCause(pod *corev1.Pod) (Cause, string) {
	reason, text := inspect.WaitingContainer(pod, func(reason string) bool { return causeOf(reason) != "" })
	return causeOf(reason), text
}

// causeOf returns the cause for a reason of the kubelet. It is empty if the reason is no error.
func causeOf(waitingReason string) Cause {
	return [...]Cause{kube.CrashLoop: CrashLoop, kube.CannotPull: ImagePull, kube.CannotStart: BadConfig}[kube.WaitFor(waitingReason)]
}

// wasReady reports whether a pod that is not ready was ready before. The kubelet then changed the condition after the start
// of the pod. One second is allowed for rounding.
func wasReady(pod *corev1.Pod) bool {
	ready, start := inspect.Condition(pod, corev1.PodReady), pod.Status.StartTime
	return ready.Type != "" && ready.Status != corev1.ConditionTrue && start != nil && ready.LastTransitionTime.After(start.Add(time.Second))
}

// notReadySince returns when the pod was created or stopped being ready.
func notReadySince(pod *corev1.Pod) time.Time {
	return kube.Later(pod.CreationTimestamp.Time, inspect.Condition(pod, corev1.PodReady).LastTransitionTime.Time)
}
