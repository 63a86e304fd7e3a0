package control

import (
	"cmp"
	"encoding/json"
	"slices"
	"strconv"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/util/strategicpatch"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/refusal"
)

// ApplyTo returns the snapshot after the change, for tests and previews. It patches the DaemonSet and the pods, and raises the
// generations as an API server does. It needs no UID or resource version, adds no defaults, and does not modify the snapshot.
//
// ApplyTo returns an error if the objects have changed since the decision, so that the real request would fail.
func (c Change) ApplyTo(s daemonset.Snapshot) (daemonset.Snapshot, error) {
	stored := s.Objects.DaemonSet
	if stored == nil || c.basis == nil {
		return daemonset.Snapshot{}, refusal.New("a change needs a decision, and a snapshot with a DaemonSet")
	}
	basis, sent := *c.basis, *stored
	c.basis, basis.UID, sent.UID, sent.ResourceVersion = &basis, cmp.Or(basis.UID, "none"), cmp.Or(sent.UID, "none"), "none"
	patch, err := c.patchOf(&sent)
	if err != nil {
		return daemonset.Snapshot{}, err
	}
	ds, err := patched(stored, patch)
	if err != nil {
		return daemonset.Snapshot{}, err
	}
	ds.UID, ds.ResourceVersion, s.Objects.DaemonSet = stored.UID, stored.ResourceVersion, ds
	if !equality.Semantic.DeepEqual(stored.Spec, ds.Spec) {
		ds.Generation++
	}
	if !equality.Semantic.DeepEqual(stored.Spec.Template, ds.Spec.Template) {
		s.Objects.StoredTemplate = nil
		if n, err := strconv.ParseInt(ds.Annotations[appsv1.DeprecatedTemplateGeneration], 10, 64); err == nil {
			ds.Annotations[appsv1.DeprecatedTemplateGeneration] = strconv.FormatInt(n+1, 10)
		}
	}
	s.Objects.Pods = slices.Clone(s.Objects.Pods)
	for _, p := range c.Pods {
		if err := p.applyTo(s.Objects.Pods, ds.Namespace); err != nil {
			return daemonset.Snapshot{}, err
		}
	}
	return s, nil
}

// applyTo replaces the pod in the list. For labels, a strategic merge patch has the effect of a JSON merge patch.
func (p PodPatch) applyTo(pods []*corev1.Pod, namespace string) (err error) {
	i := slices.IndexFunc(pods, func(pod *corev1.Pod) bool { return pod != nil && pod.Namespace == namespace && pod.Name == p.Name })
	if i < 0 {
		return refusal.Errorf("the pod %s was deleted meanwhile", p.Name)
	}
	old := pods[i]
	if pods[i], err = patched(old, p.Patch); err == nil && (pods[i].UID != old.UID || pods[i].ResourceVersion != old.ResourceVersion) {
		err = refusal.Errorf("the pod %s was changed meanwhile", p.Name)
	}
	return err
}

func patched[T any](obj *T, patch []byte) (*T, error) {
	result := new(T)
	text, err := json.Marshal(obj)
	if err == nil {
		text, err = strategicpatch.StrategicMergePatch(text, patch, result)
	}
	if err == nil {
		err = json.Unmarshal(text, result)
	}
	return result, err
}
