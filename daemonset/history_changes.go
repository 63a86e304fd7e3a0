package daemonset

import (
	"cmp"
	"iter"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// revisionChanges returns the writes to history before pods change: the new revision, updates by name,
// and deletes of duplicates.
func (ds *daemonSet) revisionChanges(h history) []RevisionChange {
	var changes []RevisionChange
	if h.create != nil {
		changes = append(changes, RevisionChange{Op: CreateRevision, Revision: h.create.DeepCopy(), Reasons: []Reason{NewTemplate}})
	}
	for _, list := range [][]*revision{h.old, h.equal, h.duplicates, {h.kept}} {
		for _, r := range list {
			if r != nil && len(r.updates) > 0 {
				changes = append(changes, RevisionChange{Op: UpdateRevision, Revision: ds.updated(r), Reasons: slices.Clone(r.updates)})
			}
		}
	}
	slices.SortFunc(changes, func(a, b RevisionChange) int {
		return cmp.Or(cmp.Compare(a.Op, b.Op), strings.Compare(a.Revision.Name, b.Revision.Name))
	})
	for _, r := range h.duplicates {
		changes = append(changes, deleteRevision(r, DuplicateRevision))
	}
	return changes
}

// updated returns the object of a revision with the hash, number and owner that it should have.
func (ds *daemonSet) updated(r *revision) *appsv1.ControllerRevision {
	obj := r.obj.DeepCopy()
	obj.Labels = withLabel(obj.Labels, appsv1.ControllerRevisionHashLabelKey, r.hash)
	obj.Revision = r.number
	if r.adopted {
		isOwner := func(o metav1.OwnerReference) bool { return o.UID == ds.ref.UID }
		obj.OwnerReferences = slices.DeleteFunc(obj.OwnerReferences, isOwner)
		obj.OwnerReferences = append(obj.OwnerReferences, ds.ref.controllerReference(ds.kind))
	}
	return obj
}

// deleteRevision leaves out the data of the revision, because a plan with invalid data could not be
// written as JSON.
func deleteRevision(r *revision, reason Reason) RevisionChange {
	obj := &appsv1.ControllerRevision{ObjectMeta: *r.obj.ObjectMeta.DeepCopy(), Revision: r.obj.Revision}
	return RevisionChange{Op: DeleteRevision, Revision: obj, Reasons: []Reason{reason}}
}

// relabels returns the pods that get the hash of the kept revision when its duplicates are deleted. As
// in Kubernetes v1.37.2, these are all pods with another hash.
//
// Pods of an equal revision get the hash if their label pod-template-generation is outdated. Otherwise kube-controller-manager would
// replace them after a hand-back.
func (h *history) relabels(pods iter.Seq[*pod], templateGeneration string) []Relabel {
	if len(h.duplicates) == 0 && (len(h.equal) == 0 || !h.recognized) {
		return nil
	}
	var relabels []Relabel
	for p := range pods {
		atRisk := p.hasHash && p.obj.Labels[legacyGenerationLabel] != templateGeneration
		if hashOf(p.obj.Labels) != h.current.Hash && (len(h.duplicates) > 0 || atRisk) {
			relabels = append(relabels, Relabel{Pod: refTo(&p.obj.ObjectMeta), Hash: h.current.Hash})
		}
	}
	slices.SortFunc(relabels, func(a, b Relabel) int { return strings.Compare(a.Pod.Name, b.Pod.Name) })
	return relabels
}

// cleanup returns the deletes of old revisions beyond the history limit. A revision stays while a pod
// has its hash, or while it is stable. As in Kubernetes v1.37.2, pods without a node do not count, and equal revisions count as old.
func (h *history) cleanup(limit int, isUsed func(hash string) bool, stable []string) []RevisionChange {
	excess := len(h.old) + len(h.equal) - limit
	if excess <= 0 {
		return nil
	}
	var changes []RevisionChange
	for _, r := range slices.SortedFunc(slices.Values(slices.Concat(h.old, h.equal)), compareRevisions) {
		if excess > 0 && !isUsed(r.hash) && !slices.Contains(stable, r.hash) {
			changes = append(changes, deleteRevision(r, HistoryLimit))
			excess--
		}
	}
	return changes
}
