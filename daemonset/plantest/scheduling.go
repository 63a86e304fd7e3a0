package plantest

import (
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

// Request sets a request of the first container to a quantity such as "500m".
func Request(name corev1.ResourceName, quantity string) DaemonSetOption {
	return func(ds *appsv1.DaemonSet) {
		r := &ds.Spec.Template.Spec.Containers[0].Resources
		if r.Requests == nil {
			r.Requests = corev1.ResourceList{}
		}
		r.Requests[name] = parseQuantity(quantity)
	}
}

// HostPort adds a TCP host port to the first container.
func HostPort(port int32) DaemonSetOption {
	if port < 1 || port > 65535 {
		panic(fmt.Sprintf("plantest: %d is not a port; want 1 to 65535", port))
	}
	return func(ds *appsv1.DaemonSet) {
		c := &ds.Spec.Template.Spec.Containers[0]
		c.Ports = append(c.Ports, corev1.ContainerPort{ContainerPort: port, HostPort: port, Protocol: corev1.ProtocolTCP})
	}
}

// Affinity sets the affinity of the template.
func Affinity(affinity *corev1.Affinity) DaemonSetOption {
	return func(ds *appsv1.DaemonSet) { ds.Spec.Template.Spec.Affinity = affinity.DeepCopy() }
}

// Capacity sets how much of a resource the node has. All of it is allocatable.
func Capacity(name corev1.ResourceName, quantity string) NodeOption {
	return func(node *corev1.Node) {
		node.Status.Capacity[name] = parseQuantity(quantity)
		node.Status.Allocatable[name] = parseQuantity(quantity)
	}
}

func parseQuantity(text string) resource.Quantity {
	q, err := resource.ParseQuantity(text)
	if err != nil || q.Sign() < 0 {
		panic(fmt.Sprintf("plantest: %q is not a quantity of 0 or more, such as 500m or 2Gi", text))
	}
	return q
}
