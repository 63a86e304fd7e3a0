package simulate

import (
	"cmp"
	"maps"
	"reflect"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/rollout"
)

// census adds up the views of all nodes. It makes a view again when the simulation changes its node, when the attempt changes,
// or when a time comes that the view has read. It finds these changes itself, and shares nothing with the cache of the Planner.
type census struct {
	all           tally
	groups, pools map[string]*tally // by Terms.Group and by poolOf

	stale    []*node  // whose view must be made again
	expiries []expiry // by time; an entry can be obsolete
	strays   []*node  // stand for the missing nodes that have a pod
	byDigest map[rollout.Digest][]*node
	until    time.Time // the earliest future time that the running call of viewOf has read
}

// expiry is a time at which the view of a node can change.
type expiry struct {
	at   time.Duration
	node *node
}

func newCensus() census {
	return census{groups: map[string]*tally{}, pools: map[string]*tally{}, byDigest: map[rollout.Digest][]*node{}}
}

func (c *census) addNode(n *node) {
	digest := rollout.DigestOf(n.obj.Name)
	c.byDigest[digest] = append(c.byDigest[digest], n)
	c.mark(n)
}

// mark notes that the views of the nodes can have changed. It ignores nil.
func (c *census) mark(nodes ...*node) {
	for _, n := range nodes {
		if n != nil && !n.stale {
			n.stale, c.stale = true, append(c.stale, n)
		}
	}
}

// count adds a view to the tallies, or subtracts it.
func (c *census) count(v *view, by int) {
	c.all.add(&v.facts, by)
	addTo := func(tallies map[string]*tally, key string) {
		if tallies[key] == nil {
			tallies[key] = &tally{}
		}
		tallies[key].add(&v.facts, by)
	}
	if v.terms.Group != "" {
		addTo(c.groups, v.terms.Group)
	}
	if v.facts[isInPool] {
		addTo(c.pools, v.pool)
	}
}

// expireAt lets the view that is being made expire at a time, if that is in the future. It must follow each read of the clock.
func (s *simulation) expireAt(t time.Time) {
	if t.After(s.clock()) {
		s.census.until = kube.Earlier(s.census.until, t)
	}
}

// hasCome reports whether a time is not in the future. Otherwise the view expires then.
func (s *simulation) hasCome(t time.Time) bool {
	s.expireAt(t)
	return !t.After(s.clock())
}

// takeCensus brings the views and their tallies up to date.
func (s *simulation) takeCensus() {
	c := &s.census
	for ; len(c.expiries) > 0 && c.expiries[0].at <= s.now; c.expiries = c.expiries[1:] {
		c.mark(c.expiries[0].node)
	}
	for _, n := range c.stale {
		c.count(&n.view, -1)
		before := n.view.until
		if n.view, n.stale = (view{}), false; !n.removed() {
			n.view = s.viewOf(n)
			c.count(&n.view, 1)
		}
		if until := n.view.until; !until.IsZero() && !until.Equal(before) {
			e := expiry{until.Sub(s.result.Start), n}
			c.expiries = slices.Insert(c.expiries, c.expiredBy(e.at), e)
		}
	}
	c.stale = c.stale[:0]
	s.countStrays()
}

// expiredBy returns how many expiries are not after a time.
func (c *census) expiredBy(at time.Duration) int {
	i, _ := slices.BinarySearchFunc(c.expiries, at, func(e expiry, at time.Duration) int { return cmp.Or(cmp.Compare(e.at, at), -1) })
	return i
}

// countStrays makes the views of the missing nodes. With a policy, they count while they have a pod.
func (s *simulation) countStrays() {
	c := &s.census
	for _, n := range c.strays {
		c.count(&n.view, -1)
	}
	c.strays = nil
	s.strays = slices.DeleteFunc(s.strays, func(p *pod) bool { return s.pods[p.obj.Name] == nil })
	for _, p := range s.strays {
		name, _ := placement.TargetNode(p.obj)
		i := slices.IndexFunc(c.strays, func(n *node) bool { return n.obj.Name == name })
		if i < 0 {
			i, c.strays = len(c.strays), append(c.strays, &node{obj: &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name}}, result: Node{Removed: 1}})
		}
		c.strays[i].pods = append(c.strays[i].pods, p)
	}
	for _, n := range c.strays {
		n.count = s.countPods(n, nil)
		n.view = s.viewOf(n)
		c.count(&n.view, 1)
	}
}

// views returns all views of the last census. A rule that runs for most plans must read the tallies instead.
func (s *simulation) views() []*view {
	views := make([]*view, 0, len(s.nodes))
	for _, n := range slices.Concat(s.nodes, s.census.strays) {
		if n.view.node != nil {
			views = append(views, &n.view)
		}
	}
	return views
}

// markAffected marks the nodes whose view can differ now that the attempt has followed a plan.
func (s *simulation) markAffected(before *attempt) {
	a, c := s.attempt, &s.census
	old, r := before.Record, a.Record
	if s.policy.IgnoresRecord() {
		old, r = sharedFields(old), sharedFields(r)
	}
	if a.recorded != before.recorded || a.stable != before.stable || !reflect.DeepEqual(&old, &r) {
		c.mark(s.nodes...)
		return
	}
	for _, record := range []*rollout.Record{&before.Record, &a.Record} {
		for _, name := range slices.Sorted(maps.Keys(record.Awaited)) {
			c.mark(s.node(name))
		}
	}
	old, r = before.Record, a.Record
	c.markMoved(old.Chosen, r.Chosen)
	c.markMoved(before.brokeLater, a.brokeLater)
	c.markMoved(old.Sick, r.Sick)
	c.markMoved(old.Tolerated, r.Tolerated)
	c.markMoved(slices.Sorted(maps.Keys(old.Unsteady)), slices.Sorted(maps.Keys(r.Unsteady)))
}

// sharedFields returns the part of a record that affects all views. markAffected must compare each cleared field that a view reads.
func sharedFields(r rollout.Record) rollout.Record {
	r.Awaited, r.Chosen, r.Sick, r.Tolerated, r.Unsteady = nil, nil, nil, nil, nil
	r.LastAwaited, r.PullWaits, r.Early, r.PodRemoved, r.Pools, r.Baked, r.Suspects = time.Time{}, nil, nil, nil, nil, nil, nil
	return r
}

// markMoved marks the nodes that have joined or left a sorted list.
func (c *census) markMoved(old, list []rollout.Digest) {
	if slices.Equal(old, list) {
		return
	}
	for _, digest := range slices.Concat(old, list) {
		_, was := slices.BinarySearch(old, digest)
		if _, is := slices.BinarySearch(list, digest); is != was {
			c.mark(c.byDigest[digest]...)
		}
	}
}
