package events

import (
	"maps"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/placement/fit"
)

// DaemonSetIndex contains the DaemonSets of a cluster, and finds the ones that an event affects. It
// parses each selector and template only once, because many events need them. The zero value is an
// empty index with default options.
//
// Update and Delete need exclusive access. All other methods only read, so callers can run them
// concurrently. The index keeps references to the pod templates, which the caller must not modify.
type DaemonSetIndex struct {
	options    daemonset.Options
	daemonSets []*indexedDaemonSet // sorted by key
}

// indexedDaemonSet contains the parts of a DaemonSet that decide which events affect it.
type indexedDaemonSet struct {
	key          types.NamespacedName
	uid          types.UID
	generation   int64
	misscheduled bool              // the status counts misscheduled pods
	hasPolicy    bool              // a rollout policy applies
	annotations  map[string]string // with which hasPolicy was set
	labels       map[string]string // likewise
	selector     labels.Selector   // of the orphans to adopt
	matcher      *placement.Matcher
	ports        *fit.Matcher // see portMatcher
}

// NewDaemonSetIndex returns an empty index for plans with these options.
func NewDaemonSetIndex(options daemonset.Options) *DaemonSetIndex {
	return &DaemonSetIndex{options: options}
}

// Update adds a DaemonSet, or replaces the one with the same namespace and name. If ds is nil,
// Update does nothing.
func (x *DaemonSetIndex) Update(ds *appsv1.DaemonSet) {
	if ds == nil {
		return
	}
	key := kube.KeyOf(ds)
	position, found := x.search(key)
	if !found {
		x.daemonSets = slices.Insert(x.daemonSets, position, nil)
	} else if old := x.daemonSets[position]; !kube.IsCustomOwner(x.options.Owner) && old.uid == ds.UID && old.generation == ds.Generation && ds.Generation != 0 {
		// The spec is the same. This is not certain for a custom resource, because its template can also depend on metadata.
		old.misscheduled = ds.Status.NumberMisscheduled > 0
		if !maps.Equal(old.annotations, ds.Annotations) || !maps.Equal(old.labels, ds.Labels) {
			old.hasPolicy, old.annotations, old.labels = x.hasPolicy(ds), maps.Clone(ds.Annotations), maps.Clone(ds.Labels)
		}
		return
	}
	x.daemonSets[position] = &indexedDaemonSet{
		key:          key,
		uid:          ds.UID,
		generation:   ds.Generation,
		misscheduled: ds.Status.NumberMisscheduled > 0,
		hasPolicy:    x.hasPolicy(ds),
		annotations:  maps.Clone(ds.Annotations),
		labels:       maps.Clone(ds.Labels),
		selector:     adoptionSelector(ds.Spec.Selector),
		matcher:      placement.NewMatcher(&ds.Spec.Template.Spec, x.options.Placement),
		ports:        x.portMatcher(&ds.Spec.Template.Spec),
	}
}

// hasPolicy reports whether the plans of the DaemonSet contain Plan.Rollout. An annotation can change this within a generation.
func (x *DaemonSetIndex) hasPolicy(ds *appsv1.DaemonSet) bool {
	if x.options.Steer {
		return true
	}
	if x.options.Policy == nil || ds.Spec.UpdateStrategy.Type == appsv1.OnDeleteDaemonSetStrategyType {
		return false
	}
	policy, err := x.options.Policy(ds)
	return err != nil || !policy.IsZero()
}

// Delete removes the DaemonSet with this namespace and name, if the index contains it.
func (x *DaemonSetIndex) Delete(key types.NamespacedName) {
	if position, found := x.search(key); found {
		x.daemonSets = slices.Delete(x.daemonSets, position, position+1)
	}
}

// search returns the position of a DaemonSet, or the position at which to insert it.
func (x *DaemonSetIndex) search(key types.NamespacedName) (position int, found bool) {
	return slices.BinarySearchFunc(x.daemonSets, key, func(ds *indexedDaemonSet, key types.NamespacedName) int {
		return kube.CompareKeys(ds.key, key)
	})
}

// find returns the DaemonSet with this name and UID, or nil.
func (x *DaemonSetIndex) find(owner daemonset.Ref) *indexedDaemonSet {
	position, found := x.search(types.NamespacedName{Namespace: owner.Namespace, Name: owner.Name})
	if !found || owner.UID == "" || owner.UID != x.daemonSets[position].uid {
		return nil
	}
	return x.daemonSets[position]
}

// adoptionSelector returns the selector for the orphans that a DaemonSet adopts. As in Kubernetes
// v1.37.2, a DaemonSet with an empty or invalid selector adopts nothing.
func adoptionSelector(selector *metav1.LabelSelector) labels.Selector {
	parsed, err := metav1.LabelSelectorAsSelector(selector)
	if err != nil || parsed.Empty() {
		return labels.Nothing()
	}
	return parsed
}
