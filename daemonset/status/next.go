package status

import (
	"cmp"
	"slices"
	"strings"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/internal/pulls"
)

const platformAdvice = "The image does not exist for the CPU or the system of the node. Build it for that platform, or exclude such nodes with a node selector."

// commands contains the commands that show more about a problem. Advice ends with one, so that users can copy it.
type commands struct{ log, previous, pod, node, events, allEvents, managers string }

func (e *evaluation) commands(p *Problem) commands {
	namespace, container := " --namespace "+plain.ShellArg(e.ds.Namespace)+" ", " --all-containers"
	if p.Container != "" {
		container = " --container " + plain.ShellArg(p.Container)
	}
	pod, name, kind := namespace+plain.ShellArg(p.Pod), plain.ShellArg(e.ds.Name), cmp.Or(e.plan.Owner.Kind, string(daemonset.DaemonSetKind))
	kubectl := func(arguments string) string { return plain.Words("kubectl", arguments, e.options.Plan.KubectlFlags) }
	return commands{
		log:       kubectl("logs" + pod + container),
		previous:  kubectl("logs --previous" + pod + container),
		pod:       kubectl("describe pod" + pod),
		node:      kubectl("describe node " + plain.ShellArg(p.Node)),
		events:    kubectl("get events" + namespace + "--field-selector involvedObject.name=" + name),
		allEvents: kubectl("get events" + strings.TrimRight(namespace, " ")),
		managers:  kubectl("get " + strings.ToLower(kind) + namespace + name + " --show-managed-fields -o yaml"),
	}
}

// nextStep says what the user can do. It is empty while a pod starts or stops normally.
func (e *evaluation) nextStep(p *Problem) string {
	if e.isNormal(p) {
		return ""
	}
	return e.advice(p, e.commands(p))
}

// advice combines the usual advice with the comparison of nodes. Advice for a known reason stays, unless the pod is on
// the wrong operating system, where its errors mislead.
func (e *evaluation) advice(p *Problem, show commands) string {
	known, usual := cmp.Or(p.Next, e.specialAdvice(p, show), reasonAdvice(p.Reason, show)), causeAdvice(p.Cause, show)
	switch d := e.differences[p.Node]; {
	case d == nil || !dependsOnNode(p.Cause):
		return cmp.Or(known, usual)
	case d.kind == osTrait && !d.worked && p.Reason != "OOMKilled":
		return "Keep the pod off these nodes with a node selector for kubernetes.io/os. Another system needs its own DaemonSet."
	case d.worked && known == platformAdvice:
		return "An older revision works on such nodes, but the new image does not exist for their platform. Build it for that platform."
	case known != "":
		return known
	case d.worked:
		return "An older revision works on such nodes, so do not exclude them. " + usual
	case d.kind == groupTrait:
		return "Start with what sets these nodes apart. " + usual
	case p.Cause == Unscheduled: // such nodes are often reserved, so that a higher priority would be wrong or in vain
		usual = causeAdvice(NoRoom, show)
	}
	return "If the pod is not meant for these nodes, exclude them with a node selector or a node affinity. Otherwise " + strings.ToLower(usual[:1]) + usual[1:]
}

// isNormal reports whether a healthy pod or a new node also passes through this state, and for this long.
func (e *evaluation) isNormal(p *Problem) bool {
	normal := slices.Contains([]Cause{Unscheduled, NotStarted, NotReady, StillTerminating, Pulling, GateClosed, GateHeld}, p.Cause) &&
		slices.Contains([]string{"", "Unhealthy", "ReadinessGatesNotReady", "Finalizers"}, p.Reason)
	node := e.Nodes[p.Node]
	joins := p.Cause == NodeDown && !p.WasReady && node != nil && e.isRecent(node.CreationTimestamp.Time)
	return (normal || joins) && !p.Overdue
}

// specialAdvice covers the problems for which the usual advice does not help.
func (e *evaluation) specialAdvice(p *Problem, show commands) string { //nolint:cyclop // one list of rules
	text := strings.ToLower(p.Text + p.Evidence)
	switch {
	case p.Cause == NodeDown:
		return inspect.OutageAdvice(e.Nodes[p.Node]) + " See the node: " + show.node
	case p.Cause == CrashLoop && p.Reason == "Unhealthy":
		return "Check the probe and its time limits, and read the log: " + show.previous
	case p.Cause == CrashLoop && p.Reason == "" && e.succeeds[p.Pod]:
		return "Containers of a DaemonSet must keep running. Move work that ends into an init container. Read the log: " + show.previous
	case p.Text == inspect.UnfinishedPatch:
		return "The kubelet has not started the new containers. See the events: " + show.pod
	case pulls.LacksPlatform(text):
		return platformAdvice
	case strings.Contains(text, "no space left on device"):
		return "Free disk space on the node, or make the image smaller. See the node: " + show.node
	case p.Reason != "Unschedulable":
		return ""
	case strings.Contains(text, "persistentvolume"):
		return reasonAdvice("FailedMount", show)
	case strings.Contains(text, "free ports"):
		return "Use another host port, or ask the owner of the pod that holds it." + e.surgeHint(p) + " See the node: " + show.node
	case strings.Contains(text, "affinity rules"), strings.Contains(text, "topology spread"):
		return "Relax the pod affinity or the topology spread, because the pod cannot move to another node."
	}
	return ""
}

// surgeHint is for a taken host port whose holder is unknown, as with trimmed pods.
func (e *evaluation) surgeHint(p *Problem) string {
	if report, _ := e.plan.Node(p.Node); e.surges && len(report.Pods) > 1 {
		return " If the old pod on the node holds it, use maxUnavailable instead of maxSurge."
	}
	return ""
}

func causeAdvice(cause Cause, show commands) string {
	return map[Cause]string{
		StillTerminating: "Check the kubelet and the container runtime of the node. See the events: " + show.pod,
		Failing:          "Correct the pod template or the node, so that the next pod does not fail. See the node: " + show.node,
		Unscheduled:      "Request less if the pod needs less, or ask the owners of other pods to make room. A higher priority helps too, but evicts those pods. See the node: " + show.node,
		ImagePull:        "Check the image name, the pull secrets, and whether the node can reach the registry.",
		CrashLoop:        "Read why the container ended: " + show.previous,
		BadConfig:        "Correct the pod template, or create the object that the error names.",
		NotStarted:       "Read the events of the pod: " + show.pod,
		NotReady:         "Check the readiness probe, and read the log: " + show.log,
		NoRoom:           "Request less if the pod needs less, or ask the owners of other pods to make room. See the node: " + show.node,
		NoReadyTime:      "Find the program that wrote the status of the pod. Deleting the pod helps too, but interrupts a working daemon.",
		NodeNotFound:     "Garbage collection deletes the pod. If it stays, check its finalizers.",
		NotCreated:       "Check that the controller runs, and look for FailedCreate: " + show.events,
		Pulling:          "The old pod stays. Check the registry and the network of the node. See the events: " + show.pod,
		PullFailed:       "The old pod stays. Correct why the kubelet rejects the pull pod. " + pulls.Remedy + " See the node: " + show.node,
		GateClosed:       "Check the program behind the gate, or raise --deadline. It must prepare the node, and set the label to the token. See the node: " + show.node,
		GateHeld:         "Check the program behind the gate, or raise --deadline. It must check the pod, and remove the label. See the node: " + show.node,
	}[cause]
}

func reasonAdvice(reason string, show commands) string { //nolint:cyclop // one table
	switch reason {
	case "OOMKilled":
		return "Raise the memory limit of the container, or reduce its use of memory."
	case "StartError", "ContainerCannotRun":
		return "Check the command, the user and the mounts of the container."
	case "Unhealthy":
		return "Check the probe and its time limits, and read the log: " + show.log
	case "RestartingAllContainers":
		return "A container has ended, and its restart rule restarts all containers. Read why it ended: " + show.previous
	case "ContainersNotInitialized":
		return "Read what the init container waits for: " + show.log
	case "FailedMount", "FailedAttachVolume", "FailedMapVolume":
		return "Provide what the volume needs, or correct the volume in the pod template."
	case "FailedCreatePodSandBox", "FailedPodSandBoxStatus", "NetworkNotReady":
		return "Check the container runtime and the network plugin of the node, and the RuntimeClass of the pod."
	case "SchedulingGated", "ReadinessGatesNotReady":
		return "Check the controller that is responsible for the gate."
	case "Finalizers":
		return "Check the controller that must remove the finalizer."
	case "AddedNodeSelector":
		return "Add the same node selector to the pod template. Removing it at its source also lets other pods onto these nodes."
	case "NoScheduler", "SchedulerError":
		return "Check schedulerName in the pod template, and that this scheduler works."
	case "DiskPressure", "PIDPressure":
		return "End the pressure on the node. Until then, its kubelet admits only critical pods. See the node: " + show.node
	}
	return ""
}

// refuser returns which check of the API server an error comes from, and the next step.
func refuser(message string) (reason, next string) {
	for _, r := range [...]struct{ part, reason, next string }{
		{" webhook ", "Webhook", "Check that the admission webhook runs, and follow its rules."},
		{"AdmissionPolicy", "AdmissionPolicy", "Follow the admission policy. An exemption needs the consent of its owner, because it weakens that check."},
		{"violates PodSecurity", "PodSecurity", "Change the pod template, or give the DaemonSet a namespace of its own that allows it. " +
			"Lowering the label pod-security.kubernetes.io/enforce weakens the check for every pod in the namespace."},
		{"service account", "ServiceAccount", "Create the service account, or correct serviceAccountName in the pod template."},
		{"PriorityClass with", "PriorityClass", "Create the PriorityClass, or correct priorityClassName in the pod template."},
		{"RuntimeClass", "RuntimeClass", "Create the RuntimeClass, or make the pod template agree with it."},
		{"quota to match these scopes", "ResourceQuota", "Create a ResourceQuota for these scopes in the namespace, or use another priority class."},
		{" quota", "ResourceQuota", "Set requests and limits that the quota of the namespace allows, or ask its owner to raise it."},
		{"namespace node label selector", "AddedNodeSelector", "Make the node selector of the pod template agree with that of the namespace."},
		{"must be less than or equal to ", "LimitRange", "Set a limit in the pod template. A LimitRange or a webhook adds one that is below the request."},
		{" ratio per ", "LimitRange", "Bring the limit as close to the request as the LimitRange of the namespace demands."},
		{" usage per ", "LimitRange", "Set requests and limits that the LimitRange of the namespace allows."},
		{` cannot patch resource "pods"`, "Forbidden", "Allow the program to patch pods. Steering needs the role daemonplan-steer-methods."},
		{` cannot create resource "pods"`, "Forbidden", "Allow the program to create pods. For pull pods, steering needs the role daemonplan-steer-methods."},
	} {
		if strings.Contains(" "+message, r.part) {
			return r.reason, r.next
		}
	}
	return "", "Correct what the error names. The controller then tries again."
}
