package status

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/capacity"
	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/placement/fit"
)

// minRaise is the factor from which a raised request, and not that of the template, is likely to be the cause.
const minRaise = 1.25

// These words precede the holder of a host port, and its owner.
const (
	usedByPod = " is used by the pod "
	ofOwner   = " of the "
)

// LacksPort reports whether the scheduler or the kubelet refuses the pod, because one of its host ports is taken.
// The evidence names the holder if the snapshot has the other pods of the node.
func (p Problem) LacksPort() bool {
	return p.Reason == "NodePorts" || p.Cause == Unscheduled && strings.Contains(p.Text+p.Evidence, "free ports")
}

// addShortage compares a pod that the scheduler or the kubelet refuses with its template, and with the other pods of its node.
func (e *evaluation) addShortage(p *Problem, pod *corev1.Pod, report *daemonset.PodReport) {
	if p.Cause != Unscheduled && p.Cause != Failing {
		return
	}
	refusal := p.Text + p.Evidence
	if p.LacksPort() {
		e.addPortHolders(p, pod)
	}
	if !report.Updated || e.options.Plan.CustomizePod != nil || p.LacksPort() {
		return
	}
	if e.requests == nil {
		e.requests = fit.Requests(&inspect.Template(e.ds, &e.plan).Spec)
	}
	for _, raise := range capacity.Raises(e.requests, &pod.Spec) {
		if name := string(raise.Resource); strings.Contains(refusal, "Insufficient "+name) || p.Reason == "OutOf"+name {
			p.note("", "the pod "+raise.String())
			if raise.Pod.AsApproximateFloat64() < minRaise*raise.Template.AsApproximateFloat64() {
				continue
			}
			p.Next = "Admission has raised the requests, so it may not help to lower those of the template. Check vertical autoscalers, " +
				"webhooks, LimitRanges and the RuntimeClass, or free what the pod needs on the node. See the pod: " + e.commands(p).pod
		}
	}
}

// volumeTaken matches the errors of the scheduler, the attach controller and CSI drivers for a volume that belongs to another node.
var volumeTaken = regexp.MustCompile(`(?i)multi-attach|already (exclusively )?(attached|used|in use|being used)|in_?use\b|` +
	`volume('s)? node affinity|readwriteoncepod`)

// lacksSharedVolume reports whether a pod waits for a volume that another node has. The event about that is not repeated, and
// expires. It is therefore enough that a single pod works, while this one waits without another error.
func (e *evaluation) lacksSharedVolume(p *Problem) bool {
	aboutVolume := slices.Contains([]string{"FailedMount", "FailedAttachVolume", "FailedMapVolume", "Unschedulable"}, p.Reason)
	silent := p.Evidence == "" && strings.Contains(p.Text, "ContainerCreating") || p.Reason == "FailedMount" && !strings.Contains(p.Evidence, "MountVolume.")
	return aboutVolume && volumeTaken.MatchString(p.Text+p.Evidence) || silent && e.writes.working == 1
}

// addClaim finds a claim that all pods share, although its volume serves only one node.
func (e *evaluation) addClaim(p *Problem) {
	var claims []string
	for _, v := range inspect.Template(e.ds, &e.plan).Spec.Volumes {
		if v.PersistentVolumeClaim != nil {
			claims = append(claims, v.PersistentVolumeClaim.ClaimName)
		}
	}
	if len(claims) > 0 && e.writes.working <= 1 && e.report.Counts.Desired > 1 && e.lacksSharedVolume(p) {
		p.Next = "All pods share the claim " + plain.Clip(strings.Join(claims, " and the claim ")) + ". Only one node can use a claim with ReadWriteOnce. " +
			"For such a claim, use ReadWriteMany, or give each pod its own volume (hostPath, emptyDir or ephemeral). The new volumes start empty."
	}
}

func (e *evaluation) addPortHolders(p *Problem, pod *corev1.Pod) {
	if e.portHolders == nil {
		e.portHolders = portHoldersOf(e.snapshot.Objects)
	}
	for _, own := range hostPorts(pod) {
		holders := slices.DeleteFunc(slices.Clone(e.portHolders[p.Node]), func(other hostPort) bool {
			return !own.conflictsWith(other) || other.holder() == own.holder()
		})
		if len(holders) == 0 {
			continue
		}
		holder := slices.MinFunc(holders, func(a, b hostPort) int { return cmp.Compare(a.holder(), b.holder()) })
		p.note("", fmt.Sprintf("the host port %d/%s", own.number, own.protocol)+usedByPod+holder.withOwner())
		p.Next = "Give one of the two pods another host port, or keep one of them off the node. Change their owners, because a deleted pod returns."
		if metav1.IsControlledBy(holder.pod, e.ds) {
			p.Next = "An earlier pod of the DaemonSet holds the port. " + e.freesPort(holder.pod)
		}
	}
}

// freesPort says how another pod of the DaemonSet gives up its host port.
func (e *evaluation) freesPort(holder *corev1.Pod) string {
	if e.surges && holder.DeletionTimestamp == nil {
		return "With maxSurge it stays until the new pod works, so use maxUnavailable instead."
	}
	return "The port is free when that pod has terminated."
}

// hostPort is a port that a pod has on its node. Package fit finds the same conflicts, but also adds up all requests.
type hostPort struct {
	pod      *corev1.Pod
	number   int32
	protocol corev1.Protocol
	address  string // empty for all
}

func (h hostPort) holder() string { return h.pod.Namespace + "/" + h.pod.Name }

// withOwner adds the controller to the holder, because users must change that. The node of a static pod does not count.
func (h hostPort) withOwner() string {
	owner := metav1.GetControllerOfNoCopy(h.pod)
	if owner == nil || owner.Name == "" || owner.Kind == "Node" {
		return h.holder()
	}
	return h.holder() + ofOwner + owner.Kind + " " + owner.Name
}

// withoutOwnedPod removes the name of the holder from the evidence of addPortHolders, if its owner follows.
func withoutOwnedPod(evidence string) string {
	port, holder, _ := strings.Cut(evidence, usedByPod)
	pod, owner, found := strings.Cut(holder, ofOwner)
	if !found {
		return evidence
	}
	namespace, _, _ := strings.Cut(pod, "/")
	return plain.Words(port, namespace, owner)
}

func (h hostPort) conflictsWith(other hostPort) bool {
	return h.number == other.number && h.protocol == other.protocol && (h.address == other.address || h.address == "" || other.address == "")
}

func hostPorts(pod *corev1.Pod) (ports []hostPort) {
	for kind, containers := range [...][]corev1.Container{pod.Spec.InitContainers, pod.Spec.Containers} {
		for i := range containers {
			if kind == 0 && !inspect.IsSidecar(pod, containers[i].Name) {
				continue
			}
			for _, p := range containers[i].Ports {
				if pod.Spec.HostNetwork {
					p.HostPort = p.ContainerPort
				}
				if p.HostPort > 0 {
					ports = append(ports, hostPort{pod, p.HostPort, cmp.Or(p.Protocol, corev1.ProtocolTCP), strings.TrimPrefix(p.HostIP, "0.0.0.0")})
				}
			}
		}
	}
	return ports
}

// portHoldersOf returns the ports of the pods that have not ended, by node.
func portHoldersOf(o daemonset.Objects) map[string][]hostPort {
	byNode := map[string][]hostPort{}
	for _, pod := range slices.Concat(o.Pods, o.OtherPods) {
		if pod == nil {
			continue
		}
		if ports := hostPorts(pod); len(ports) > 0 && !kube.Finished(pod) {
			byNode[pod.Spec.NodeName] = append(byNode[pod.Spec.NodeName], ports...)
		}
	}
	return byNode
}
