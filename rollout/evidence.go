package rollout

import (
	"maps"
	"math/bits"
	"slices"
	"time"
)

// evidence adds up the facts of all nodes.
type evidence struct {
	nodes             [numFacts]int
	leftOut, needHelp names
	withoutPod        names
	bakedAt           time.Time // when the last baking member is complete; Totals.Remove does not change it
}

func (e *evidence) count(p *policyResult, by int) {
	for rest := uint64(p.facts); rest != 0; rest &= rest - 1 {
		e.nodes[bits.TrailingZeros64(rest)] += by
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
	if p.facts.has(isBaking) && p.terms.Until.After(e.bakedAt) {
		e.bakedAt = p.terms.Until
	}
}

// names is a set of node names. It sorts them only if the set has changed, because a changed node leaves it and returns.
type names struct {
	set  map[string]bool
	list []string // sorted, as of the last call of sorted
}

func (n *names) count(p *policyResult, by int) {
	switch {
	case by < 0:
		delete(n.set, p.name)
		return
	case n.set == nil:
		n.set = map[string]bool{}
	}
	n.set[p.name] = true
	if _, listed := slices.BinarySearch(n.list, p.name); !listed {
		n.list = nil
	}
}

func (n *names) sorted() []string {
	if len(n.list) != len(n.set) {
		n.list = slices.Sorted(maps.Keys(n.set))
	}
	return n.list
}
