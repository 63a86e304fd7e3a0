package fit

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"
	"k8s.io/apimachinery/pkg/util/version"
)

// fromDeviceClass reports whether a device class supplies a resource of which the node lists none, and whether the input shows that.
func (m *Matcher) fromDeviceClass(request amount, node *corev1.Node, own []*corev1.Pod) (supplied, known bool) {
	name := string(request.name)
	extended := strings.Contains(name, "/") && !strings.Contains(name, corev1.ResourceDefaultNamespacePrefix)
	if !extended && !strings.HasPrefix(name, resourcev1.ResourceDeviceClassPrefix) {
		return false, true
	}
	if m.options.DeviceClasses != nil {
		return slices.ContainsFunc(m.options.DeviceClasses, func(class *resourcev1.DeviceClass) bool {
			return class != nil && (name == resourcev1.ResourceDeviceClassPrefix+class.Name ||
				class.Spec.ExtendedResourceName != nil && name == *class.Spec.ExtendedResourceName)
		}), true
	}
	if slices.ContainsFunc(own, request.isClaimedBy) {
		return true, true
	}
	// Kubelets support such resources since v1.34.
	kubelet, err := version.ParseGeneric(node.Status.NodeInfo.KubeletVersion)
	return false, err == nil && kubelet.LessThan(version.MajorMinor(1, 34))
}

// isClaimedBy reports whether a running pod has got at least this amount from a device class.
func (a amount) isClaimedBy(pod *corev1.Pod) bool {
	if pod == nil || pod.Status.Phase != corev1.PodRunning || pod.Status.ExtendedResourceClaimStatus == nil {
		return false
	}
	mapped := slices.ContainsFunc(pod.Status.ExtendedResourceClaimStatus.RequestMappings, func(r corev1.ContainerExtendedResourceRequest) bool {
		return r.ResourceName == string(a.name)
	})
	return mapped && valueOf(a.name, Requests(&pod.Spec)[a.name]) >= a.value
}
