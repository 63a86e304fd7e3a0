package contract_test

import (
	"bytes"
	"context"
	"regexp"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/contract"
	"github.com/daemonplan/daemonplan/daemonset"
)

func (a *adapter) UpdatePod(ctx context.Context, pod daemonset.Ref, patch []byte) (*corev1.Pod, error) {
	return a.updatePod(ctx, pod, patch)
}

func inPlaceDefects() map[string]defect {
	const update, observe = "UpdatePod changes images", "Observe returns pull pods"
	send := func(change func([]byte) []byte) func(*adapter) {
		return func(a *adapter) {
			next := a.updatePod
			a.updatePod = func(ctx context.Context, pod daemonset.Ref, patch []byte) (*corev1.Pod, error) {
				return next(ctx, pod, change(patch))
			}
		}
	}
	return map[string]defect{
		"a wrapper hides UpdatePod": {part: update, message: "does not implement", harness: func(h *contract.Harness) { h.API = struct{ clusterapi.ClusterAPI }{h.API} }},
		"UpdatePod drops the spec": {part: update, message: "containers[0].image", adapter: send(func(patch []byte) []byte {
			return bytes.ReplaceAll(patch, []byte(`"spec"`), []byte(`"lost"`))
		})},
		"UpdatePod drops the version": {part: update, message: "expected a Conflict", adapter: send(func(patch []byte) []byte {
			return regexp.MustCompile(`"resourceVersion":"\d+",`).ReplaceAll(patch, nil)
		})},
		"Observe hides pull pods":     {part: observe, message: `Pod "pull"`, adapter: hidePods(func(p *corev1.Pod) bool { return p.Labels[daemonset.PullLabel] != "" })},
		"Observe drops container IDs": {part: observe, message: "containerID", adapter: changePods(func(p *corev1.Pod) { p.Status.ContainerStatuses = nil })},
	}
}
