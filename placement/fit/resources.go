package fit

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/placement/internal/text"
)

const requestsField = "spec.containers.resources.requests"

// isCritical also uses the name of the priority class, because only admission sets the priority.
func isCritical(spec *corev1.PodSpec) bool {
	return kube.SystemPriority(spec.PriorityClassName) > 0 || spec.Priority != nil && *spec.Priority >= kube.CriticalPriority
}

// allocatable returns the allocatable resources of a node. Like the API server, it uses the capacity
// if there are none.
func allocatable(node *corev1.Node) corev1.ResourceList {
	if node.Status.Allocatable == nil {
		return node.Status.Capacity
	}
	return node.Status.Allocatable
}

// checkResources compares the requests of the template with what the other pods leave free. Like the scheduler, it
// counts a pod that has its devices from a class against the devices that the node lists.
func (m *Matcher) checkResources(node *corev1.Node, others []*podUsage, own []*corev1.Pod) []placement.Finding {
	var findings, unknown []placement.Finding
	for _, request := range m.requests {
		if problem := invalidRequest(request); problem != "" {
			detail := text.Limit(string(request.name)) + " " + problem
			findings = append(findings, placement.Finding{Code: placement.InvalidRequest, Field: requestsField, Detail: detail})
			continue
		}
		total := valueOf(request.name, allocatable(node)[request.name])
		free := total
		for _, other := range others {
			free = max(free-other.request(request.name), -maxAmount)
		}
		if request.value == 0 || request.value <= free {
			continue
		}
		if total <= 0 { // a device plugin that was removed leaves a zero
			supplied, known := m.fromDeviceClass(request, node, own)
			if !known {
				detail := "the node lists no " + text.Limit(string(request.name)) + ", but a device class can supply it"
				unknown = append(unknown, placement.Finding{Code: placement.FitUnknown, Field: requestsField, Detail: detail})
			}
			if supplied || !known {
				continue
			}
		}
		findings = append(findings, insufficient(request, free, total, others))
	}
	return append(limit(findings), limit(unknown)...)
}

// insufficient returns the finding for a request that does not fit.
func insufficient(request amount, free, total int64, others []*podUsage) placement.Finding {
	var users []placement.Holder
	for _, other := range others {
		if used := other.request(request.name); used > 0 {
			users = append(users, other.holder(request.name, used))
		}
	}
	field := requestsField
	if request.name == corev1.ResourcePods {
		field = ""
	}
	return shortage(placement.InsufficientResources, field, contention(request, free, total, users))
}

// invalidRequest returns why the API server rejects a request, or "" if it is valid.
func invalidRequest(request amount) string {
	switch {
	case !isContainerResource(request.name):
		return "is not a resource that containers can request"
	case request.value < 0:
		return "has a negative request"
	case request.value == maxAmount:
		return "has a request that is too large"
	}
	return ""
}

func isContainerResource(name corev1.ResourceName) bool {
	standard := []corev1.ResourceName{corev1.ResourcePods, corev1.ResourceCPU, corev1.ResourceMemory, corev1.ResourceEphemeralStorage}
	extended := strings.Contains(string(name), "/") && !strings.HasPrefix(string(name), corev1.DefaultResourceRequestsPrefix)
	return slices.Contains(standard, name) || extended || isHugePages(name)
}
