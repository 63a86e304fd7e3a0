package contract_test

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/clusterapi/contract"
	"github.com/daemonplan/daemonplan/clusterapi/trim"
)

// loggedDefects must pass with a warning.
func loggedDefects() map[string]defect {
	const lastState = "status.containerStatuses.lastState.terminated.exitCode"
	all := map[string]defect{
		"the harness cannot delete a node slowly": {
			warns: true, message: "set Harness.StartNodeDeletion", harness: func(h *contract.Harness) { h.StartNodeDeletion = nil },
		},
	}
	for field, drop := range map[string]func(*adapter){
		"metadata.deletionTimestamp": changeNodes(func(node *corev1.Node) { node.DeletionTimestamp = nil }),
		"spec.unschedulable":         changeNodes(func(node *corev1.Node) { node.Spec.Unschedulable = false }),
		"status.reason":              changePods(func(pod *corev1.Pod) { pod.Status.Reason = "" }),
		lastState: changePods(func(pod *corev1.Pod) {
			for i := range pod.Status.ContainerStatuses {
				pod.Status.ContainerStatuses[i].LastTerminationState = corev1.ContainerState{}
			}
		}),
	} {
		all["Observe omits "+field] = defect{warns: true, message: field, adapter: drop}
	}
	return all
}

// trimObjects gives the adapter a trimmed cache.
func trimObjects(a *adapter) {
	changeNodes(trimInPlace[corev1.Node])(a)
	changePods(trimInPlace[corev1.Pod])(a)
}

func trimInPlace[T any](obj *T) {
	trimmed, _ := trim.Object(obj) // the error is always nil
	*obj = *trimmed.(*T)
}
