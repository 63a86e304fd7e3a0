package rollout

import (
	"cmp"
	"maps"
	"math/bits"
	"slices"
	"time"

	"github.com/daemonplan/daemonplan/internal/kube"
)

// evidence adds up the facts of all nodes.
type evidence struct {
	nodes             factCounts
	pools             map[Digest]*factCounts // empty without Stage.PerLabel
	leftOut, needHelp names
	withoutPod        names
	baking            map[time.Time]int // how many members have baked at which time
	bakedAt           time.Time         // the last of these times, after Select
}

// factCounts says for how many nodes each fact is true.
type factCounts [numFacts]int

func (c *factCounts) add(f facts, by int) {
	for rest := uint64(f); rest != 0; rest &= rest - 1 {
		c[bits.TrailingZeros64(rest)] += by
	}
}

func (e *evidence) count(p *policyResult, by int) {
	e.nodes.add(p.facts, by)
	if p.pool != 0 {
		e.countInPool(p, by)
	}
	if p.facts.has(isLeftOut) {
		e.leftOut.count(p, by)
	}
	if p.facts.has(isWithoutPod) {
		e.withoutPod.count(p, by)
	}
	if p.facts.has(needsHelp) {
		e.needHelp.count(p, by)
	}
	if p.facts.has(isBaking) {
		countKey(&e.baking, p.terms.Until.UTC(), by)
		e.bakedAt = kube.Later(e.bakedAt, p.terms.Until.UTC())
	}
}

func (e *evidence) countInPool(p *policyResult, by int) {
	if e.pools == nil {
		e.pools = map[Digest]*factCounts{}
	}
	if e.pools[p.pool] == nil {
		e.pools[p.pool] = &factCounts{}
	}
	nodes := e.pools[p.pool]
	if nodes.add(p.facts, by); *nodes == (factCounts{}) {
		delete(e.pools, p.pool)
	}
}

// countKey changes a count in a map, which can be nil. The map contains no zero.
func countKey[K comparable](counts *map[K]int, key K, by int) {
	if *counts == nil {
		*counts = map[K]int{}
	}
	if (*counts)[key] += by; (*counts)[key] == 0 {
		delete(*counts, key)
	}
}

// readBaking corrects bakedAt if no member bakes that long any more.
func (e *evidence) readBaking() {
	if e.bakedAt.IsZero() || e.baking[e.bakedAt] > 0 {
		return
	}
	e.bakedAt = time.Time{}
	if times := slices.SortedFunc(maps.Keys(e.baking), time.Time.Compare); len(times) > 0 {
		e.bakedAt = times[len(times)-1]
	}
}

// names is a set of nodes with their reasons. It sorts them only if the set has changed, because a changed node leaves it and returns.
type names struct {
	reasons map[string]Reason
	list    []string    // sorted, as of the last call of sorted
	groups  []NodeGroup // of list
}

func (n *names) count(p *policyResult, by int) {
	switch {
	case by < 0:
		delete(n.reasons, p.name)
		return
	case n.reasons == nil:
		n.reasons = map[string]Reason{}
	}
	n.reasons[p.name] = p.why
	if !slices.ContainsFunc(n.groups, func(g NodeGroup) bool {
		_, listed := slices.BinarySearch(g.Nodes, p.name)
		return listed && g.Reason == p.why
	}) {
		n.list, n.groups = nil, nil
	}
}

func (n *names) sorted() []string {
	if len(n.list) != len(n.reasons) {
		n.list = slices.Sorted(maps.Keys(n.reasons))
		n.groups = groupByReason(n.list, n.reasons)
	}
	return n.list
}

func (n *names) grouped() []NodeGroup {
	n.sorted()
	return n.groups
}

// groupByReason returns the groups of sorted nodes, sorted by reason.
func groupByReason(nodes []string, reasons map[string]Reason) (groups []NodeGroup) {
	for _, name := range nodes {
		i, found := slices.BinarySearchFunc(groups, reasons[name], func(g NodeGroup, r Reason) int { return cmp.Compare(g.Reason, r) })
		if !found {
			groups = slices.Insert(groups, i, NodeGroup{Reason: reasons[name]})
		}
		groups[i].Nodes = append(groups[i].Nodes, name)
	}
	return groups
}
