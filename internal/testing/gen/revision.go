package gen

import (
	"bytes"
	"encoding/json"
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/daemonset"
)

// addRevisions adds the history of the DaemonSet. Some revisions are missing.
func (b *builder) addRevisions() {
	for version := range current + 1 {
		r := b.revision(version)
		if r == nil { // nothing is planned for this DaemonSet
			return
		}
		b.hashes[version] = r.Labels[appsv1.ControllerRevisionHashLabelKey]
		switch {
		case version < current && b.oneIn(4):
		case version == current && b.situation != complete && b.oneIn(4):
			b.addCollision(r)
		default:
			b.changeRevision(r, version)
			b.revisions = append(b.revisions, r)
		}
	}
	if b.oneIn(6) {
		b.addDuplicate()
	}
	if b.isUnusual() {
		b.revisions = append(b.revisions, &appsv1.ControllerRevision{
			ObjectMeta: metav1.ObjectMeta{
				Name: "other-123", Namespace: namespace, UID: "uid-revision-other",
				Labels:          map[string]string{"app": "agent", appsv1.ControllerRevisionHashLabelKey: "123"},
				OwnerReferences: []metav1.OwnerReference{ownerReference("other", otherUID)},
			},
			Revision: 99,
		})
		b.revisions[len(b.revisions)-1].Data.Raw = []byte(`{"spec":{"template":{"$patch":"replace"}}}`)
	}
}

// revision returns the revision that the library creates for a version of the template.
func (b *builder) revision(version int) *appsv1.ControllerRevision {
	ds := b.daemonSet.DeepCopy()
	ds.Spec.Template.Spec.Containers[0].Image = image(version)
	plan, err := daemonset.Compute(daemonset.Snapshot{Objects: daemonset.Objects{DaemonSet: ds}, Now: b.now}, daemonset.Options{})
	if err != nil || len(plan.Revisions) != 1 {
		return nil
	}
	r := plan.Revisions[0].Revision
	r.Revision = int64(version + 1)
	r.UID = types.UID(fmt.Sprintf("uid-revision-%d", version))
	r.CreationTimestamp = at(epoch().Add(time.Duration(version-30) * time.Hour))
	if b.oneIn(4) {
		r.CreationTimestamp = at(epoch().Add(-30 * time.Hour))
	}
	return r
}

// addCollision sometimes adds a revision that has the name of the missing current revision, but another template or owner.
func (b *builder) addCollision(r *appsv1.ControllerRevision) {
	switch b.below(6) {
	case 4:
		r.Data.Raw = bytes.Replace(r.Data.Raw, []byte(image(current)), []byte(image(9)), 1)
	case 5:
		r.OwnerReferences[0].UID = otherUID
	default:
		return
	}
	b.revisions = append(b.revisions, r)
}

// changeRevision sometimes changes a revision, as users and older versions of Kubernetes do.
func (b *builder) changeRevision(r *appsv1.ControllerRevision, version int) {
	if b.rewritten && b.oneIn(4) {
		r.Data.Raw = b.rewrite(r.Data.Raw)
	}
	if b.oneIn(10) {
		r.OwnerReferences = nil
	}
	if version == current && b.oneIn(8) {
		r.Revision = 1 // a rollback
	}
	if !b.isUnusual() {
		return
	}
	switch b.below(4) {
	case 0:
		delete(r.Labels, appsv1.ControllerRevisionHashLabelKey)
		b.hashes[version] = r.Name
	case 1:
		if version != current {
			r.Data.Raw = []byte(pick(b, `{"spec":{}}`, `{"spec":{"template":{"metadata":{}}}}`, `{"other":1}`))
		}
	case 2:
		r.Labels["app"] = "moved-on"
		r.Labels["canary"] = "yes"
	case 3:
		r.Revision = int64(b.below(4))
	}
}

// rewrite returns other JSON for the same template.
func (b *builder) rewrite(data []byte) []byte {
	replace := func(old, replacement string) []byte {
		return bytes.Replace(data, []byte(old), []byte(replacement), 1)
	}
	switch b.below(4) {
	case 0:
		return replace(`"metadata":{`, `"metadata":{"creationTimestamp":null,`)
	case 1:
		return replace(`"containers":[`, `"retiredField":null,"containers":[`)
	case 2:
		return replace(`{"spec":{"template":{"$patch":"replace",`, `{"spec":{"template":{`)
	}
	var indented bytes.Buffer
	_ = json.Indent(&indented, data, "", "  ") // the data is valid
	return indented.Bytes()
}

// addDuplicate adds a second revision of the current template.
func (b *builder) addDuplicate() {
	r := b.revision(current)
	if r == nil {
		return
	}
	r.Name += "-twin"
	r.UID = "uid-revision-twin"
	b.duplicate = "twin" + r.Labels[appsv1.ControllerRevisionHashLabelKey]
	r.Labels[appsv1.ControllerRevisionHashLabelKey] = b.duplicate
	r.Revision = int64(b.below(6))
	b.revisions = append(b.revisions, r)
}
