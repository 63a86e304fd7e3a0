package diff

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	kjson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/strategicpatch"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/defaults"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/daemonset/internal/revisiondata"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/internal/deploytool"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// Merged is the result of [Merge].
type Merged struct {
	DaemonSet *appsv1.DaemonSet
	// Assumed contains the paths of stored fields that count as removed, although the last applied manifest is unknown.
	// Show them to the user. It is empty if the spec does not depend on that manifest.
	Assumed []string
}

// Merge returns the DaemonSet that an API server stores after kubectl apply. The manifest is JSON as the user wrote it, because
// nulls and zeros differ from missing fields. A stored field stays if neither this manifest nor the last applied one has it.
//
// Helm, server-side apply and kubectl create do not record the last applied manifest. Merge then assumes that it had all stored
// fields, apart from those that servers, steering and kubectl rollout restart add.
// An annotation of the DaemonSet, such as the rollout policy, is then removed only if the managed fields show that the deploy tool has set it.
// Without them, the rollout policy of a Helm release is assumed to be removed.
//
// Merge returns an error if the manifest cannot be decoded or merged, or has an invalid rollout policy. In all other respects it is like [Apply].
func Merge(stored *appsv1.DaemonSet, manifest []byte) (Merged, error) {
	written, err := decode(manifest)
	if err != nil {
		return Merged{}, fmt.Errorf("diff: the manifest is invalid: %w", err)
	}
	if err := checkPolicy(written); err != nil {
		return Merged{}, fmt.Errorf("diff: the rollout policy of the manifest is invalid: %w", err)
	}
	stored, assumed := dropAnnotations(stored, written)
	replaced, err := Apply(stored, written)
	if err != nil || stored == nil {
		return Merged{DaemonSet: replaced}, err
	}
	if _, known := lastApplied(stored); !known {
		return assume(stored, replaced, manifest, assumed), nil
	}
	patched, err := threeWay(stored, []byte(stored.Annotations[corev1.LastAppliedConfigAnnotation]), manifest)
	if err != nil {
		return Merged{}, fmt.Errorf("diff: the manifest of %s/%s cannot be merged: %w", stored.Namespace, stored.Name, err)
	}
	return Merged{DaemonSet: update(stored, patched)}, nil
}

// checkPolicy needs a plan, because a rollout policy can also conflict with the update strategy.
func checkPolicy(ds *appsv1.DaemonSet) error {
	o := steer.ProgramOptions()
	o.Steer = steer.IsRequested(ds)
	plan, _ := daemonset.Compute(daemonset.Snapshot{Objects: daemonset.Objects{DaemonSet: ds}, Now: time.Unix(1, 0)}, o) // Snapshots reports other errors
	if i := slices.IndexFunc(plan.Warnings, func(w daemonset.Warning) bool { return w.Reason == daemonset.InvalidPolicy }); i >= 0 {
		return errors.New(plan.Warnings[i].Detail)
	}
	return nil
}

// dropAnnotations removes what the deploy tool took from an earlier manifest, and the new one lacks. See Merged.Assumed for the paths.
func dropAnnotations(stored, written *appsv1.DaemonSet) (_ *appsv1.DaemonSet, assumed []string) {
	if stored == nil {
		return nil, nil
	}
	known := deploytool.IsRecorded(&stored.ObjectMeta)
	sent, lacks := stored.DeepCopy(), notIn(written.Annotations)
	maps.DeleteFunc(sent.Annotations, func(key, _ string) bool { return lacks(key) && deploytool.Removes(&stored.ObjectMeta, key) })
	if key := policy.Annotation; !known && lacks(key) && sent.Annotations[key] != "" && sent.Annotations["meta.helm.sh/release-name"] != "" {
		delete(sent.Annotations, key)
		assumed = []string{"metadata.annotations." + key}
	}
	return update(stored, sent), assumed
}

// assume corrects the result of Apply, and compares it with a merge that removes nothing.
func assume(stored, replaced *appsv1.DaemonSet, manifest []byte, assumed []string) Merged {
	var removed []Field
	if patched, err := threeWay(stored, nil, manifest); err == nil {
		keepAdded(&replaced.Spec.Template, &patched.Spec.Template)
		if steer.IsRequested(patched) { // the command that steers has probably set the strategy
			replaced.Spec.UpdateStrategy = patched.Spec.UpdateStrategy
		}
		removed = fields(update(stored, patched), update(stored, replaced))
	} else { // server-side apply merges more lists, such as one port with two protocols
		removed = slices.DeleteFunc(fields(stored, replaced), func(f Field) bool { return f.After != "" })
	}
	result := Merged{DaemonSet: update(stored, replaced), Assumed: assumed}
	for _, f := range removed {
		result.Assumed = append(result.Assumed, f.Path)
	}
	return result
}

func decode(text []byte) (*appsv1.DaemonSet, error) {
	ds := &appsv1.DaemonSet{}
	if err := plain.CheckQuantities(text, ds); err != nil {
		return nil, err
	}
	return ds, kjson.Unmarshal(text, ds)
}

// threeWay makes the patch of kubectl apply, and applies it as the server does. If last is nil, only nulls remove fields.
func threeWay(stored *appsv1.DaemonSet, last, manifest []byte) (ds *appsv1.DaemonSet, err error) {
	defer func() {
		if recover() != nil { // strategicpatch panics, for example for a null in a list
			ds, err = nil, errors.New("a list has an empty or invalid element")
		}
	}()
	stored = stored.DeepCopy()
	defaults.Set(stored)
	current, err := json.Marshal(stored)
	if err != nil {
		return nil, err
	}
	schema := strategicpatch.PatchMetaFromStruct{T: strategicpatch.GetTagStructTypeOrDie(stored)}
	patch, err := strategicpatch.CreateThreeWayMergePatch(last, withLastApplied(manifest), current, schema, true)
	if err != nil {
		return nil, err
	}
	patched, err := strategicpatch.StrategicMergePatchUsingLookupPatchMeta(current, patch, schema)
	if err != nil {
		return nil, err
	}
	return decode(patched)
}

// withLastApplied records a valid manifest in its own annotation, as kubectl does. So no patch removes all annotations.
func withLastApplied(manifest []byte) []byte {
	var object unstructured.Unstructured
	_ = kjson.Unmarshal(manifest, &object.Object) // the caller has decoded it
	annotations := merge(object.GetAnnotations(), map[string]string{}, func(key string) bool { return key != corev1.LastAppliedConfigAnnotation })
	object.SetAnnotations(annotations)
	text, _ := json.Marshal(object.Object)
	annotations[corev1.LastAppliedConfigAnnotation] = string(text)
	object.SetAnnotations(annotations)
	text, _ = json.Marshal(object.Object)
	return text
}

// keepAdded takes the fields from a patched template that probably no manifest contained.
func keepAdded(template, patched *corev1.PodTemplateSpec) {
	if _, ok := patched.Annotations[revisiondata.RestartedAt]; !ok {
		delete(template.Annotations, revisiondata.RestartedAt)
	}
	// The server restores each of the two fields from the other one.
	spec, from := &template.Spec, &patched.Spec
	spec.ServiceAccountName, spec.DeprecatedServiceAccount = from.ServiceAccountName, from.DeprecatedServiceAccount
	if !spec.HostNetwork {
		return
	}
	// Before Kubernetes v1.28, the server filled in the host ports of such templates.
	ports := map[string][]corev1.ContainerPort{}
	for _, c := range slices.Concat(from.InitContainers, from.Containers) {
		ports[c.Name] = c.Ports
	}
	for _, c := range slices.Concat(spec.InitContainers, spec.Containers) {
		for i, port := range c.Ports {
			if slices.ContainsFunc(ports[c.Name], func(p corev1.ContainerPort) bool {
				return p.HostPort == port.ContainerPort && p.Protocol == port.Protocol
			}) {
				c.Ports[i].HostPort = cmp.Or(port.HostPort, port.ContainerPort)
			}
		}
	}
}
