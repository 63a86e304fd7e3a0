package clientgo

import (
	"sync/atomic"

	"github.com/daemonplan/daemonplan/clusterapi/trim"
	"github.com/daemonplan/daemonplan/daemonset"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// trimmer trims the cached objects that no code of the caller can read; see Config.Trim.
type trimmer struct {
	cfg       Config      // as the caller passed it, because New adds functions of the library
	hasDriver atomic.Bool // whether the caller has called Controller.Driver
}

// transform is a cache.TransformFunc. The error is always nil.
func (t *trimmer) transform(obj any) (any, error) {
	switch {
	case t.keepsComplete(obj):
		return obj, nil
	case readsAllPods(t.cfg):
		return trim.ForScheduling(obj)
	}
	return trim.Object(obj)
}

func (t *trimmer) keepsComplete(obj any) bool {
	options := &t.cfg.Driver.Options
	_, isNode := obj.(*corev1.Node)
	pod, isPod := obj.(*corev1.Pod)
	readsSnapshots := t.cfg.WrapSyncer != nil || t.hasDriver.Load()
	switch {
	case isNode && options.CustomizePod != nil:
		return true
	case t.cfg.Trim:
		return false
	case isPod && hasOtherOwner(pod):
		return readsSnapshots && readsAllPods(t.cfg)
	case readsSnapshots, options.Policy != nil:
		return true
	case isNode, isPod:
		return false
	}
	// Select gets DaemonSets, as does a gate, which needs Select. OnSync gets the revisions in a plan.
	return t.cfg.Driver.Select != nil || t.cfg.Runner.OnSync != nil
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
