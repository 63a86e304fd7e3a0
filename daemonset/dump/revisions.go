package dump

import (
	"bytes"
	"cmp"
	"encoding/json"
	"reflect"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	kjson "k8s.io/apimachinery/pkg/util/json"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// history says why the revisions of a DaemonSet are not those of the cluster. It is zero if they are.
type history int

const (
	inferredHistory history = iota + 1 // the pods show the current revision
	lostHistory                        // the pods do not show it
	lostRecord                         // the pods show it, but a policy needs the rollout record of that revision
)

// prepare returns a DaemonSet with the template and the revisions that the controller of its cluster sees.
func (c *Cluster) prepare(ds *appsv1.DaemonSet, others []*corev1.Pod) DaemonSet {
	result := DaemonSet{Namespace: ds.Namespace, Name: ds.Name}
	o := c.objectsOf(withMarks(ds, c.entryOf(result).text), others)
	o.Revisions = slices.Clone(o.Revisions)
	var newest *appsv1.ControllerRevision
	belongs := belongsTo(ds)
	for i, revision := range o.Revisions {
		if !belongs(revision) {
			continue
		}
		marked := *revision
		marked.Data.Raw = markUnknown(revision.Data.Raw)
		o.Revisions[i] = &marked
		if newest == nil || marked.Revision > newest.Revision {
			newest = &marked
		}
	}
	switch {
	case newest == nil && ds.Status.ObservedGeneration > 0:
		result.history = inferRevision(&o)
	case newest != nil && ds.Status.ObservedGeneration >= ds.Generation:
		o.DaemonSet = withMarksOf(o.DaemonSet, newest)
	}
	result.Objects = o
	return result
}

// inferRevision adds the current revision if the number of updated pods then equals the stored status. It takes the hash
// from the pods, because hashes depend on the Kubernetes version.
func inferRevision(o *daemonset.Objects) history {
	s := daemonset.Snapshot{Objects: *o, Now: time.Unix(1, 0)} // the time does not change which pods are updated
	plan, err := daemonset.Compute(s, daemonset.Options{})
	if err != nil || len(plan.Revisions) == 0 {
		return 0 // revisions would not change this result
	}
	revision := plan.Revisions[0].Revision
	hash := cmp.Or(currentHash(o), plan.Revision.Hash)
	revision.Name, revision.Labels[appsv1.ControllerRevisionHashLabelKey] = o.DaemonSet.Name+"-"+hash, hash
	s.Objects.Revisions = append(s.Objects.Revisions, revision)
	plan, err = daemonset.Compute(s, daemonset.Options{})
	if err != nil || plan.Status != nil && plan.Status.UpdatedNumberScheduled != o.DaemonSet.Status.UpdatedNumberScheduled {
		return lostHistory
	}
	*o = s.Objects
	status := &o.DaemonSet.Status
	if hasPolicy(o.DaemonSet) && status.UpdatedNumberScheduled < status.DesiredNumberScheduled {
		return lostRecord
	}
	return inferredHistory
}

// hasPolicy reports whether the DaemonSet has a rollout policy that a program can follow.
func hasPolicy(ds *appsv1.DaemonSet) bool {
	_, annotated := ds.Annotations[policy.Annotation]
	return annotated && steer.FollowerOf(ds) != steer.ByNobody || steer.HasOwnPolicy(ds)
}

// currentHash returns the hash of the newest pod with the current template generation. It is empty if there is none.
func currentHash(o *daemonset.Objects) string {
	generation, belongs := o.DaemonSet.Annotations[appsv1.DeprecatedTemplateGeneration], belongsTo(o.DaemonSet)
	newest := &corev1.Pod{}
	if hasPolicy(o.DaemonSet) { // older pods have the generation of an earlier DaemonSet
		newest.CreationTimestamp = o.DaemonSet.CreationTimestamp
	}
	for _, pod := range o.Pods {
		isCurrent := generation != "" && pod.Labels["pod-template-generation"] == generation && belongs(pod)
		if isCurrent && !pod.CreationTimestamp.Before(&newest.CreationTimestamp) {
			newest = pod
		}
	}
	return newest.Labels[appsv1.ControllerRevisionHashLabelKey]
}

// markUnknown turns the unknown fields of spec.template into annotations of the template. Plans then do not stop at these
// fields, and templates that differ only in them still differ. Text without such fields does not change.
func markUnknown(text []byte) []byte {
	var document map[string]any
	_ = kjson.Unmarshal(text, &document) // invalid text has no template
	spec, _ := document["spec"].(map[string]any)
	template, _ := spec["template"].(map[string]any)
	found := slices.DeleteFunc(findUnknown(template, reflect.TypeFor[corev1.PodTemplateSpec](), ""), func(u unknown) bool {
		return u.parent == nil || u.name == "$patch"
	})
	if len(found) == 0 {
		return text
	}
	if metadata, _ := template["metadata"].(map[string]any); metadata["annotations"] == nil {
		delete(metadata, "annotations") // charts often write a null, which cannot take marks
	}
	for _, u := range found {
		value, _ := json.Marshal(u.parent[u.name]) // it was decoded from JSON
		delete(u.parent, u.name)
		if unstructured.SetNestedField(template, string(value), "metadata", "annotations", plain.MarkPrefix+u.path) != nil {
			return text
		}
	}
	marked, _ := json.Marshal(document)
	return marked
}

// withMarks returns the DaemonSet with annotations for the unknown template fields in its text.
func withMarks(ds *appsv1.DaemonSet, text []byte) *appsv1.DaemonSet {
	marked := markUnknown(text)
	if bytes.Equal(marked, text) {
		return ds
	}
	ds = ds.DeepCopy()
	ds.Spec.Template.Annotations = templateIn(marked).Annotations
	if last, ok := ds.Annotations[corev1.LastAppliedConfigAnnotation]; ok {
		ds.Annotations[corev1.LastAppliedConfigAnnotation] = string(markUnknown([]byte(last)))
	}
	return ds
}

// withMarksOf restores unknown fields from the current revision. An old tool drops them from a DaemonSet, but not from there.
func withMarksOf(ds *appsv1.DaemonSet, current *appsv1.ControllerRevision) *appsv1.DaemonSet {
	if len(plain.MarkedFields(ds.Spec.Template.Annotations)) > 0 || !bytes.Contains(current.Data.Raw, []byte(plain.MarkPrefix)) {
		return ds
	}
	restored := ds.DeepCopy()
	restored.Spec.Template = templateIn(current.Data.Raw)
	known := restored.Spec.Template.DeepCopy()
	for _, field := range plain.MarkedFields(restored.Spec.Template.Annotations) {
		delete(known.Annotations, plain.MarkPrefix+field)
	}
	if equality.Semantic.DeepEqual(known, &ds.Spec.Template) {
		return restored
	}
	return ds
}

func templateIn(text []byte) corev1.PodTemplateSpec {
	var document struct {
		Spec appsv1.DaemonSetSpec `json:"spec"`
	}
	if plain.CheckQuantities(text, &document) == nil {
		_ = kjson.Unmarshal(text, &document) // the reader or the plan reports invalid text
	}
	return document.Spec.Template
}
