package dump

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	kjson "k8s.io/apimachinery/pkg/util/json"

	"github.com/daemonplan/daemonplan/daemonset"
)

// redacted replaces secret values in the support bundles of troubleshoot.
const redacted = "***HIDDEN***"

// IsManifest reports whether the input has no Nodes. It then describes a change, as the output of Helm or kustomize does.
func (c *Cluster) IsManifest() bool {
	return len(c.nodes) == 0 && !slices.ContainsFunc(c.invalid, func(e *objectError) bool { return e.Kind == nodeKind })
}

// Manifests returns the DaemonSets as manifests for the live cluster. Their Objects have only the DaemonSet, and the
// PriorityClasses after an apply. If [Cluster.IsManifest] is true, they also have Manifest; pass that to diff.Merge.
//
// A manifest without a namespace gets the given one. If that is empty, it gets the namespace of the only live DaemonSet
// with its name, and a note says so. DaemonSet.Err reports several such DaemonSets, and a patch. It also reports unknown
// fields and enum values, unless the live DaemonSet has them too.
func (c *Cluster) Manifests(live *Cluster, namespace string) (manifests []DaemonSet, notes []string) {
	existing, seen := live.DaemonSets(), map[string]int{}
	errorOf := errorsByDaemonSet(slices.DeleteFunc(slices.Clone(c.invalid), func(e *objectError) bool { return e.Kind != daemonSetKind && e.Kind != "" }))
	for _, written := range c.DaemonSets() {
		e := c.entryOf(written)
		m := DaemonSet{Namespace: written.Namespace, Name: written.Name, Err: errorOf(written)}
		if m.Namespace == metav1.NamespaceDefault && (e == nil || !e.hasNamespace) {
			notes = append(notes, m.findNamespace(existing, namespace)...)
		}
		if m.Err == nil {
			m.Objects = daemonset.Objects{DaemonSet: written.Objects.DaemonSet.DeepCopy(), PriorityClasses: priorityClasses(c, live)}
			m.Objects.DaemonSet.Namespace = m.Namespace
			m.Manifest = c.manifestText(e, m.Namespace)
			m.Err = c.checkManifest(m.Objects.DaemonSet, e, live.entryOf(m))
		}
		if stored := live.entryOf(m); stored != nil && bytes.Contains(stored.text, []byte(redacted)) {
			notes = append(notes, fmt.Sprintf("the dump has %s for values of %s, so they count as changed", redacted, m.key()))
		}
		if i, ok := seen[m.key()]; ok {
			manifests[i].Err = fmt.Errorf("%s has one manifest with a namespace and one without; remove one", m.key())
			continue
		}
		seen[m.key()] = len(manifests)
		manifests = append(manifests, m)
	}
	return manifests, notes
}

// manifestText returns the JSON of a manifest with its namespace and the marks for unknown fields. It returns nil for a dump.
func (c *Cluster) manifestText(e *entry, namespace string) []byte {
	if !c.IsManifest() {
		return nil
	}
	text := e.text
	if kjson.Unmarshal(text, &appsv1.DaemonSet{}) != nil { // the reader has made the same repair
		text = quotedNull.ReplaceAll(text, []byte("${1}null"))
	}
	var manifest unstructured.Unstructured
	_ = kjson.Unmarshal(markUnknown(text), &manifest.Object) // the reader has decoded it
	manifest.SetNamespace(namespace)
	text, _ = json.Marshal(manifest.Object)
	return text
}

// findNamespace sets the namespace or the error of a manifest, and returns notes.
func (ds *DaemonSet) findNamespace(existing []DaemonSet, given string) []string {
	ds.Namespace = cmp.Or(given, ds.Namespace)
	switch candidates := withName(existing, ds.Name); {
	case given != "":
		return nil
	case len(candidates) == 0:
		return []string{fmt.Sprintf("the manifest of %s has no namespace; using %s", ds.Name, ds.Namespace)}
	case len(candidates) == 1:
		ds.Namespace = candidates[0].Namespace
		return []string{fmt.Sprintf("the manifest of %s has no namespace; using %s, the only DaemonSet with this name", ds.Name, ds.key())}
	default:
		ds.Err = cmp.Or(ds.Err, fmt.Errorf("the manifest of %s has no namespace, and fits %s; choose one with -n or metadata.namespace",
			ds.Name, listKeys(candidates)))
		return nil
	}
}

// checkManifest returns why kubectl apply would refuse a manifest. The live entry is nil for a new DaemonSet.
func (c *Cluster) checkManifest(ds *appsv1.DaemonSet, e, live *entry) error {
	stored := &appsv1.DaemonSet{}
	if live != nil {
		stored, _ = live.object.(*appsv1.DaemonSet)
	}
	if !c.IsManifest() && ds.ResourceVersion != "" && ds.ResourceVersion != stored.ResourceVersion {
		return nil // a dump of another time, so a server has accepted it
	}
	if err := join(e.typos(live)); err != nil {
		return err
	}
	if part := missingPart(&ds.Spec, &stored.Spec); part != "" {
		err := fmt.Errorf("%s is missing; a whole manifest is needed, not a patch. "+
			"Create it with kustomize build, or with kubectl patch --dry-run=client -o yaml", part)
		return &objectError{Place: e.place, Kind: daemonSetKind, Namespace: ds.Namespace, Name: ds.Name, Err: err}
	}
	return nil
}

func missingPart(spec, stored *appsv1.DaemonSetSpec) string {
	switch {
	case spec.Selector == nil:
		return "spec.selector"
	case len(spec.Template.Labels) == 0 && len(spec.Selector.MatchLabels) > 0:
		return "spec.template.metadata.labels"
	case len(spec.Template.Spec.Containers) == 0 && len(stored.Template.Spec.Containers) > 0:
		return "spec.template.spec.containers"
	}
	return ""
}
