package status

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/rollout"
)

// addEvidence adds what the pod and its events say about the cause. Events that do not fit the state of the pod are superseded.
func (e *evaluation) addEvidence(p *Problem, pod *corev1.Pod) {
	var ever time.Time
	switch p.Cause {
	case Unscheduled:
		e.addScheduling(p, pod)
		e.addClaim(p)
	case ImagePull:
		p.Reason, _ = inspect.WaitingContainer(pod, func(reason string) bool { return causeOf(reason) == ImagePull })
		e.cite(p, pod, ever, "Failed pull image", "InspectFailed")
		e.cite(p, pod, ever, "FailedToRetrieveImagePullSecret")
	case BadConfig:
		if p.Reason != "StartError" { // it stays while the container alternates between RunContainerError and CrashLoopBackOff
			p.Reason, _ = inspect.WaitingContainer(pod, func(reason string) bool { return causeOf(reason) == BadConfig })
		}
	case CrashLoop:
		e.cite(p, pod, p.Since.Add(-time.Minute), "FailedPostStartHook")
		if c, ok := lastCrash(pod, e.snapshot.Now); ok {
			e.addProbe(p, pod, c)
			e.addSandbox(p, pod, c)
		} else {
			e.cite(p, pod, p.Since.Add(-stableRun), "Unhealthy Liveness probe", "Unhealthy Startup probe")
		}
	case NotStarted, NotReady:
		e.addStart(p, pod)
		e.addStaleReady(p, pod)
		e.addClaim(p)
	case StillTerminating, Failing:
		e.addEnd(p, pod)
	case NodeDown, NoRoom, NoReadyTime, NodeNotFound, CreateRefused, DeleteRefused, NotCreated, ControllerIdle,
		PatchRefused, Pulling, PullFailed, GateClosed, GateHeld, AnalysisFailed, Churn:
	}
}

// addEnd says why a pod failed, or why it does not terminate.
func (e *evaluation) addEnd(p *Problem, pod *corev1.Pod) {
	if p.Cause == Failing {
		p.Reason = plain.Clip(pod.Status.Reason)
		if c, ok := lastCrash(pod, e.snapshot.Now); ok {
			p.note(plain.Clip(c.end.Reason), c.text())
		}
		return
	}
	if p.Since.After(e.snapshot.Now) { // the grace period has not ended
		return
	}
	if !kube.Finished(pod) {
		e.cite(p, pod, time.Time{}, "FailedKillPod", "FailedPreStopHook", "ExceededGracePeriod")
	}
	if len(pod.Finalizers) > 0 {
		p.note("Finalizers", "the pod has the finalizers "+strings.Join(pod.Finalizers, ", "))
	}
}

// note adds evidence. The first reason stays.
func (p *Problem) note(reason, evidence string) {
	p.Reason, p.Evidence = cmp.Or(p.Reason, reason), strings.TrimPrefix(p.Evidence+"\n"+oneLine(evidence), "\n")
}

func (e *evaluation) addScheduling(p *Problem, pod *corev1.Pod) {
	for _, gate := range pod.Spec.SchedulingGates {
		p.note(corev1.PodReasonSchedulingGated, "the pod has the scheduling gate "+gate.Name)
	}
	e.addSelectors(p, pod)
	if pod.Status.NominatedNodeName != "" {
		p.note("", "the scheduler has nominated the node, and may wait for preempted pods to terminate")
	}
	c := inspect.Condition(pod, corev1.PodScheduled)
	p.Reason = cmp.Or(p.Reason, plain.Clip(c.Reason))
	if c.Message == "" {
		e.cite(p, pod, time.Time{}, "FailedScheduling")
	}
	if p.Reason == "" && c.Type == "" && !e.isRecent(p.Since) && len(pod.Spec.Containers) > 0 { // a trimmed pod has neither
		p.note("NoScheduler", "the scheduler "+cmp.Or(pod.Spec.SchedulerName, corev1.DefaultSchedulerName)+" has not reported on the pod")
	}
}

// addSelectors names the node selectors that the template lacks, and that the node does not match.
func (e *evaluation) addSelectors(p *Problem, pod *corev1.Pod) {
	node := e.Nodes[p.Node]
	report, _ := e.plan.Node(p.Node)
	if node == nil || slices.ContainsFunc(report.Pods, func(r daemonset.PodReport) bool { return r.Ref.Name == pod.Name && !r.Updated }) {
		return
	}
	source := "the namespace or a webhook"
	if class := pod.Spec.RuntimeClassName; class != nil {
		source = "the RuntimeClass " + *class + ", " + source
	}
	for _, key := range slices.Sorted(maps.Keys(pod.Spec.NodeSelector)) {
		_, inTemplate := inspect.Template(e.ds, &e.plan).Spec.NodeSelector[key]
		if value, ok := node.Labels[key]; !inTemplate && (!ok || value != pod.Spec.NodeSelector[key]) {
			p.note("AddedNodeSelector", source+" added the node selector "+key+"="+pod.Spec.NodeSelector[key]+", which the node does not match")
		}
	}
}

// addStart finds the step at which a pod stands: its volumes and sandbox, an init container, a probe or a readiness gate.
func (e *evaluation) addStart(p *Problem, pod *corev1.Pod) {
	initName, _ := inspect.RunningInit(pod)
	waiting, _ := inspect.WaitingContainer(pod, func(string) bool { return true })
	if initName == "" && (p.Cause == NotStarted || waiting != "") {
		e.addSetup(p, pod)
		return
	}
	name, started := unreadyContainer(pod)
	p.Container = cmp.Or(initName, name, p.Container)
	if name != "" || len(pod.Status.ContainerStatuses) == 0 {
		e.cite(p, pod, kube.Later(started, p.Since.Add(-maxRestartDelay)), "Unhealthy")
		e.addFlapping(p, pod)
	}
	if initName != "" && !e.isRecent(p.Since) {
		p.Reason = cmp.Or(p.Reason, "ContainersNotInitialized")
	}
	for _, gate := range pod.Spec.ReadinessGates {
		if c := inspect.Condition(pod, gate.ConditionType); name == "" && c.Status != corev1.ConditionTrue {
			p.note("ReadinessGatesNotReady", plain.Join(": ", "the readiness gate "+string(gate.ConditionType)+" is not true", c.Reason, c.Message))
		}
	}
}

// addStaleReady finds a condition Ready that the node controller has set to False, and that the kubelet has not set back.
func (e *evaluation) addStaleReady(p *Problem, pod *corev1.Pod) {
	containers := inspect.Condition(pod, corev1.ContainersReady)
	if p.Cause == NotReady && p.Text+p.Reason == "" && containers.Status == corev1.ConditionTrue && !e.isRecent(p.Since) {
		p.note("StaleReady", "the containers are ready, but the condition Ready has stayed False, as after an outage of the node")
		p.Next = "Restart the kubelet of the node, so that it reports the state again. Deleting the pod helps too, but interrupts a working daemon."
	}
}

// addFlapping keeps a readiness probe that has failed twice a minute from renewing the deadline with each success.
func (e *evaluation) addFlapping(p *Problem, pod *corev1.Pod) {
	v, ok := e.podEvent(pod, p.Since.Add(-maxRestartDelay), "Unhealthy Readiness probe")
	if ok && p.WasReady && p.Since.Sub(v.first) > stableRun && v.last.Sub(v.first)/time.Duration(v.count) <= 30*time.Second {
		p.Since = v.first
		p.note("Unhealthy", "the pod was ready at times, but its probe fails again and again")
	}
}

// addSetup cites the last event of the steps before a container starts, unless a later step has succeeded.
func (e *evaluation) addSetup(p *Problem, pod *corev1.Pod) {
	var since time.Time
	if v, ok := e.podEvent(pod, since, "Pulled", "Created", "Started"); ok {
		since = v.last.Add(time.Nanosecond)
	}
	if inspect.Condition(pod, corev1.PodReadyToStartContainers).Status == corev1.ConditionTrue {
		e.cite(p, pod, since, "Pulling", "Failed")
		return
	}
	e.cite(p, pod, since, "Pulling", "Failed", "FailedCreatePodSandBox", "FailedPodSandBoxStatus", "NetworkNotReady",
		"FailedMount", "FailedAttachVolume", "FailedMapVolume", "FailedMountOnFilesystemMismatch", "VolumePermissionChangeInProgress",
		"FailedCreatePodContainer", "FailedPrepareDynamicResources", "FailedNodeDeclaredFeaturesCheck", "FailedSync", "FailedValidation")
	if p.Reason == "FailedMount" && !strings.Contains(p.Evidence, "MountVolume.") { // only a timeout
		e.cite(p, pod, since, "FailedMount MountVolume.", "FailedAttachVolume", "FailedMapVolume")
	}
}

// unreadyContainer returns the first container that runs, but is not ready.
func unreadyContainer(pod *corev1.Pod) (name string, started time.Time) {
	for _, c := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		if c.State.Running != nil && !c.Ready {
			return c.Name, c.State.Running.StartedAt.Time
		}
	}
	return "", time.Time{}
}

// addNodeState makes a node that is down the cause, unless the pod may be the network agent that broke the node.
func (e *evaluation) addNodeState(p *Problem, pod *corev1.Pod) {
	switch c := rollout.Outage(e.Nodes[p.Node]); {
	case c == nil:
	case mayBreakNetwork(pod, c):
		p.note("", "if this pod provides the pod network, it is why the node is not ready: "+c.Message)
	default:
		*p = Problem{Node: p.Node, Pod: p.Pod, Since: p.Since, WasReady: p.WasReady, Cause: NodeDown, Text: inspect.OutageText(c)}
		if c.Message != "" {
			p.note("", c.Message)
		}
	}
}

// addSuspicion adds that a node went down soon after the update had given it this pod.
func (e *evaluation) addSuspicion(p *Problem, pod *corev1.Pod, report *daemonset.PodReport) {
	outage := rollout.Outage(e.Nodes[p.Node])
	if p.Cause != NodeDown || !report.Updated || !e.rollingOut {
		return
	}
	if after := outage.LastTransitionTime.Sub(pod.CreationTimestamp.Time); after >= 0 && after <= e.options.Deadline {
		p.note("", "the node went down soon after it got the new pod")
		p.Next = "The new template can be the cause, so consider an undo. " + inspect.OutageAdvice(e.Nodes[p.Node]) + " See the node: " + e.commands(p).node
	}
}

// dateOutage gives the problem NodeDown the time of its node. The deadline stays that of the pod, which can be newer or older.
func (e *evaluation) dateOutage(p *Problem) {
	c := rollout.Outage(e.Nodes[p.Node])
	if p.Cause != NodeDown || c == nil {
		return
	}
	down := jsonTime(c.LastTransitionTime.Time)
	if !p.Since.IsZero() && down.Sub(p.Since) > e.options.Deadline {
		p.note("", "the pod had a problem before the node went down, since "+plain.Time(p.Since))
	}
	p.Since = down
}

// brokeItsNode reports whether a node may be ineligible only because its network agent fails. The status does not count
// such a node, but the DaemonSet is not complete.
func (e *evaluation) brokeItsNode(report *daemonset.NodeReport) bool {
	c := rollout.Outage(e.Nodes[report.Name])
	otherReason := slices.ContainsFunc(report.Placement.Findings, func(f placement.Finding) bool { return f.Taint.Key != corev1.TaintNodeNotReady })
	return c != nil && !otherReason && slices.ContainsFunc(report.Pods, func(r daemonset.PodReport) bool {
		return r.Health == rollout.NotReady && e.Pods[r.Ref] != nil && mayBreakNetwork(e.Pods[r.Ref], c)
	})
}

func mayBreakNetwork(pod *corev1.Pod, ready *corev1.NodeCondition) bool {
	message := strings.ToLower(ready.Reason + ready.Message)
	return pod.Spec.HostNetwork && ready.Status == corev1.ConditionFalse &&
		(strings.Contains(message, "network") || strings.Contains(message, "cni")) &&
		!strings.Contains(message, "runtime is down") && !strings.Contains(message, "pleg")
}
