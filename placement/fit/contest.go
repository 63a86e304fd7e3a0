package fit

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/placement"
)

// decisionOf returns the decision that follows from a finding. Unlike in Kubernetes v1.12, a ready pod does not lose its
// host port to a newer, pending pod.
func (m *Matcher) decisionOf(code placement.Code, others []*podUsage, own []*corev1.Pod) placement.Decision {
	if code == placement.HostPortTaken && len(own) > 0 {
		established := slices.DeleteFunc(slices.Clone(others), func(u *podUsage) bool { return slices.ContainsFunc(own, u.yieldsTo) })
		if len(m.checkHostPorts(established)) == 0 {
			return placement.Suspend
		}
	}
	return code.Decision()
}

// yieldsTo reports whether pod is ready, and u is pending and not older. Creation times have only whole seconds.
func (u *podUsage) yieldsTo(pod *corev1.Pod) bool {
	return u.pending && isReady(pod) && (u.created.IsZero() || !u.created.Before(&pod.CreationTimestamp))
}

// isPending reports whether a pod has not started. A pod without a phase counts if it is only planned, or not bound.
func isPending(pod *corev1.Pod) bool {
	return pod.Status.Phase == corev1.PodPending || pod.Status.Phase == "" && (pod.Name == "" || pod.Spec.NodeName == "")
}

// isReady reports whether a pod is ready, and neither terminating nor finished.
func isReady(pod *corev1.Pod) bool {
	return pod != nil && pod.DeletionTimestamp == nil && !kube.Finished(pod) && kube.IsReady(pod)
}
