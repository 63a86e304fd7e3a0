package clientgo

import (
	"github.com/daemonplan/daemonplan/clusterapi/trim"
	"github.com/daemonplan/daemonplan/daemonset"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// transform is the cache.TransformFunc of a Controller; see Config.Trim. The error is always nil.
func (cfg *Config) transform(obj any) (any, error) {
	switch {
	case cfg.keepsComplete(obj):
		return obj, nil
	case readsAllPods(*cfg):
		return trim.ForScheduling(obj)
	}
	return trim.Object(obj)
}

func (cfg *Config) keepsComplete(obj any) bool {
	if cfg.Trim {
		_, isNode := obj.(*corev1.Node)
		return isNode && cfg.Driver.Options.CustomizePod != nil
	}
	if pod, isPod := obj.(*corev1.Pod); isPod && hasOtherOwner(pod) {
		return readsAllPods(*cfg) // otherwise no snapshot contains it
	}
	return true
}

// hasOtherOwner reports whether no DaemonSet controls the pod, can adopt it or pulls with it.
func hasOtherOwner(pod *corev1.Pod) bool {
	controller := metav1.GetControllerOfNoCopy(pod)
	if controller == nil || controller.Kind == string(daemonset.DaemonSetKind) {
		return false
	}
	_, pulls := daemonset.PullFor(pod)
	return !pulls
}
