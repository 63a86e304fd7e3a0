// Package gen generates snapshots for property tests, fuzz tests and comparisons. The same data always gives the same
// case. Many cases are rolling updates, nodes with two pods, or times at which a plan changes.
package gen

import (
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/backoff"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/expectations"
	"github.com/daemonplan/daemonplan/placement"
)

// Options allow more kinds of cases. The zero value gives objects that an API server accepts, and that Kubernetes
// v1.37.2 interprets like this library.
type Options struct {
	// Nodes is the largest number of nodes. Zero means 12.
	Nodes int
	// Lenient adds values that an API server rejects but a controller interprets. Examples are an empty selector, two
	// budgets, and an invalid node affinity.
	Lenient bool
	// Rewritten adds revisions with other bytes than Kubernetes writes. They contain the same template, but Kubernetes
	// does not recognize it.
	Rewritten bool
}

// Case contains the arguments of daemonset.Compute.
type Case struct {
	Snapshot daemonset.Snapshot
	Options  daemonset.Options
}

// Make returns a valid case. Its objects share no memory with data or with each other. Without data, the case is a
// complete DaemonSet on one node.
func Make(data []byte, o Options) Case {
	b := newBuilder(data, o)
	b.addDaemonSet()
	b.addRevisions()
	b.addNodes(o.Nodes)
	b.addPods()
	b.setStatus()
	s := b.snapshot()
	s.Backoff = b.backoff()
	s.Pending = b.pending()
	return Case{Snapshot: s, Options: daemonset.Options{
		Burst:     pick(b, 0, 0, 0, 0, 1, 2, 3),
		Placement: placement.Options{ComparisonTolerations: b.oneIn(6)},
	}}
}

// situation is the state of most nodes.
type situation int

const (
	complete  situation = iota // one updated pod on each node
	updating                   // an outdated or updated pod on each node
	surging                    // the same, and nodes with both pods
	scalingUp                  // nodes without pods
	anything
)

// builder contains the objects of a case.
type builder struct {
	choices
	lenient   bool
	rewritten bool
	situation situation
	starting  bool // with surging: the updated pods are not ready yet
	now       time.Time

	daemonSet *appsv1.DaemonSet
	revisions []*appsv1.ControllerRevision
	hashes    [current + 1]string // by version of the template
	duplicate string              // hash of a second revision of the current template; empty means none
	nodes     []*corev1.Node
	pods      []*corev1.Pod
}

func newBuilder(data []byte, o Options) *builder {
	b := &builder{choices: choices{data: data}, lenient: o.Lenient, rewritten: o.Rewritten}
	b.situation = pick(b, complete, updating, updating, surging, surging, scalingUp, anything)
	b.unusual = pick(b, 0, 0, 3, 10, 30)
	b.starting = b.oneIn(2)
	b.now = epoch().Add(time.Duration(b.below(200)) * time.Second)
	if b.oneIn(8) {
		b.now = b.now.Add(time.Duration(b.below(256)) * time.Millisecond)
	}
	return b
}

func (b *builder) snapshot() daemonset.Snapshot {
	return daemonset.Snapshot{
		Objects: daemonset.Objects{DaemonSet: b.daemonSet, Nodes: b.nodes, Pods: b.pods, Revisions: b.revisions},
		Now:     b.now,
	}
}

// epoch is a few minutes before the time of each case.
func epoch() time.Time { return time.Date(2026, time.March, 1, 12, 0, 0, 0, time.UTC) }

// at returns a time in whole seconds, as an API server stores it.
func at(t time.Time) metav1.Time { return metav1.NewTime(t.Truncate(time.Second)) }

// backoff returns entries in any order. Some end at this time, some have expired, and some belong to another generation
// or DaemonSet.
func (b *builder) backoff() backoff.Entries {
	var entries backoff.Entries
	for _, node := range b.nodes {
		if b.oneIn(2) {
			continue
		}
		key := backoff.Key{Owner: b.daemonSet.UID, Generation: b.daemonSet.Status.ObservedGeneration, Node: node.Name}
		if b.isUnusual() {
			key.Generation--
		}
		if b.isUnusual() {
			key.Owner = otherUID
		}
		key.Create = b.oneIn(4)
		delay := time.Second << b.below(10)
		if b.oneIn(8) {
			delay = backoff.DefaultMax
		}
		ago := pick(b, 0, delay-1, delay, delay/2, 2*backoff.DefaultMax, 2*backoff.DefaultMax+1)
		entries = append(entries, backoff.Entry{Key: key, Delay: delay, Since: b.now.Add(-ago)})
	}
	if b.oneIn(2) {
		slices.Reverse(entries)
	}
	return entries
}

// pending returns writes that the cache does not show yet. Most cases have none.
func (b *builder) pending() expectations.Pending {
	if !b.oneIn(6) {
		return expectations.Pending{}
	}
	p := expectations.Pending{Creates: b.below(3), Deadline: b.now.Add(time.Duration(b.below(300)+1) * time.Second)}
	if b.oneIn(2) {
		p.Deletes = []types.UID{"uid-pod-017", "uid-pod-630"}
	}
	p.Deadline = pick(b, p.Deadline, p.Deadline, p.Deadline, b.now, time.Time{})
	return p
}
