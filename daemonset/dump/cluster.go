package dump

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"

	"github.com/daemonplan/daemonplan/daemonset"
)

// Cluster contains the objects of one cluster at one time. Its zero value is empty, and Read adds objects. Callers must not
// modify the objects that it returns, because DaemonSets share them.
type Cluster struct {
	// Trim saves memory by dropping fields that the library does not read. Set it before the first Read, unless your own code,
	// such as a policy, reads these fields. Nodes lose their images, and pods their commands, variables and mounts. Pods of ReplicaSets,
	// StatefulSets and Jobs keep little more than their labels and their use of the node. Only DaemonSets keep their managed fields.
	Trim bool

	daemonSets []*appsv1.DaemonSet
	nodes      []*corev1.Node
	pods       map[string][]*corev1.Pod // by namespace
	revisions  map[string][]*appsv1.ControllerRevision
	known      map[identity]*entry
	events     []*corev1.Event
	notes      []string
	changed    int // objects that the input has in several states
	invalid    []*objectError
	stored     int // copies of DaemonSets that come from a server
	deferred   []deferredContent
	skipped    int      // files
	unreadable []string // the skipped files with an error
	unrelated  []string // the other skipped files that are named like a dump

	classes      []*schedulingv1.PriorityClass
	skippedClass bool // a PriorityClass is invalid
}

// DaemonSet is a DaemonSet of a Cluster with the objects that its plan needs.
type DaemonSet struct {
	Namespace string
	Name      string            // empty if it is missing in the dump
	Objects   daemonset.Objects // empty if the DaemonSet is invalid
	Err       error             // the invalid objects that prevent a plan; nil if there are none
	Manifest  []byte            // the JSON as written, for diff.Merge; see [Cluster.Manifests]

	history history
}

// DaemonSets returns all DaemonSets by namespace and name. It includes invalid ones.
//
// If a DaemonSet lacks its revisions, the current one is inferred from the pods. Template fields that the Go types lack
// become annotations with the prefix "unknown-field/". [Cluster.Check] reports both. Do not write such objects to a cluster.
func (c *Cluster) DaemonSets() []DaemonSet {
	found, others, events := map[identity]DaemonSet{}, c.otherPods(), c.eventsOf()
	for _, ds := range c.daemonSets {
		id := identity{namespace: ds.Namespace, name: ds.Name}
		prepared := c.prepare(ds, others(ds))
		prepared.Objects.Events = events(ds)
		found[id] = prepared
	}
	for _, e := range c.invalid {
		if e.Kind == daemonSetKind {
			found[identity{namespace: e.Namespace, name: e.Name}] = DaemonSet{Namespace: e.Namespace, Name: e.Name}
		}
	}
	sorted := slices.SortedFunc(maps.Values(found), func(a, b DaemonSet) int {
		return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
	})
	errorOf := errorsByDaemonSet(c.invalid)
	for i := range sorted {
		sorted[i].Err = errorOf(sorted[i])
	}
	return sorted
}

// ObjectsOf returns the objects that a plan for ds needs. The Cluster does not have to contain ds. Plans need no
// events, so only [Cluster.DaemonSets] and [Cluster.Snapshot] add them.
func (c *Cluster) ObjectsOf(ds *appsv1.DaemonSet) daemonset.Objects {
	return c.objectsOf(ds, c.otherPods()(ds))
}

func (c *Cluster) objectsOf(ds *appsv1.DaemonSet, others []*corev1.Pod) daemonset.Objects {
	return daemonset.Objects{
		DaemonSet: ds, Nodes: slices.Clip(c.nodes), OtherPods: others, PriorityClasses: priorityClasses(c),
		Pods: slices.Clip(c.pods[ds.Namespace]), Revisions: slices.Clip(c.revisions[ds.Namespace]),
	}
}

// Nodes returns the Nodes in the order of the dump.
func (c *Cluster) Nodes() []*corev1.Node { return slices.Clone(c.nodes) }

// Err returns an error that names the invalid objects, or nil if there are none.
func (c *Cluster) Err() error { return join(c.invalid) }

// Events returns the Events of both API groups, as those of the core group.
func (c *Cluster) Events() []*corev1.Event { return slices.Clone(c.events) }

// maxNotes is the most notes about single places that Notes returns.
const maxNotes = 10

// Notes says which parts of the input are not used, such as logs, messages and older copies of objects. Show them to the user.
func (c *Cluster) Notes() []string {
	notes := slices.Clone(c.notes)
	slices.SortStableFunc(notes, func(a, b string) int { return strings.Count(b, mayLackObjects) - strings.Count(a, mayLackObjects) })
	if more := len(notes) - maxNotes; more > 0 {
		notes = append(notes[:maxNotes], fmt.Sprintf("further notes: %d", more))
	}
	if err := join(slices.DeleteFunc(slices.Clone(c.invalid), func(e *objectError) bool { return e.Kind != podKind })); err != nil && !c.IsManifest() {
		notes = append(notes, "the requests of invalid pods are unknown: "+err.Error())
	}
	if c.skipped > 0 {
		notes = append(notes, c.skipNote())
	}
	if c.changed > 0 {
		notes = append(notes, fmt.Sprintf("objects that the input has in several states: %d; the newest state counts", c.changed))
	}
	return notes
}
