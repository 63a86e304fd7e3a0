package rollout

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/daemonplan/daemonplan/internal/kube"
)

// attemptTotals adds up the answers of all nodes.
type attemptTotals struct {
	nodes             counts
	pools             map[Digest]*counts // empty without Stage.PerLabel
	leftOut, needHelp names
	withoutPod        names
	baking            map[time.Time]int // how many members have baked at which time
	bakedAt           time.Time         // the last of these times, after Select
	lifetimes         lifetimes
}

func (t *attemptTotals) countAnswers(p *policyResult, by int) {
	t.nodes.add(&p.answers, by)
	t.lifetimes.count(p, by)
	if p.pool != 0 {
		t.addToPool(p, by)
	}
	if p.completion.isLeftOut() {
		t.leftOut.count(p, by)
	}
	if p.isIn(nodesWithoutPod) {
		t.withoutPod.count(p, by)
	}
	if p.isIn(nodesNeedingHelp) {
		t.needHelp.count(p, by)
	}
	if p.standing == memberBaking {
		countKey(&t.baking, p.terms.Until.UTC(), by)
		t.bakedAt = kube.Later(t.bakedAt, p.terms.Until.UTC())
	}
}

func (t *attemptTotals) addToPool(p *policyResult, by int) {
	if t.pools == nil {
		t.pools = map[Digest]*counts{}
	}
	if t.pools[p.pool] == nil {
		t.pools[p.pool] = &counts{}
	}
	nodes := t.pools[p.pool]
	if nodes.add(&p.answers, by); *nodes == (counts{}) {
		delete(t.pools, p.pool)
	}
}

// readBaking corrects bakedAt if no member bakes that long any more.
func (t *attemptTotals) readBaking() {
	if t.bakedAt.IsZero() || t.baking[t.bakedAt] > 0 {
		return
	}
	t.bakedAt = time.Time{}
	if times := slices.SortedFunc(maps.Keys(t.baking), time.Time.Compare); len(times) > 0 {
		t.bakedAt = times[len(times)-1]
	}
}

// counts says how many nodes give each answer.
type counts struct {
	byCompletion [numCompletions]int
	byEvidence   [numEvidence]int
	byStanding   [numStandings]int
	byCandidacy  [numCandidacies]int
	byEntry      [numLists][numEntries]int
	bySet        [numSets]int
}

// count returns how many nodes are in a set.
func (c *counts) count(set nodeSet) int { return c.bySet[set] }

func (c *counts) add(a *answers, by int) {
	c.byCompletion[a.completion] += by
	c.byEvidence[a.evidence] += by
	c.byStanding[a.standing] += by
	c.byCandidacy[a.candidacy] += by
	for list, entry := range &a.entries {
		c.byEntry[list][entry] += by
	}
	for set, contains := range &a.sets {
		c.bySet[set] += by * toInt(contains)
	}
}

// sum returns how many nodes give one of the answers that match.
func sum[Answer ~uint8](nodes []int, matches func(Answer) bool) (total int) {
	for answer, n := range nodes {
		total += n * toInt(matches(Answer(answer)))
	}
	return total
}

func (c *counts) updated() int        { return c.byCompletion[nodeUpdated] }
func (c *counts) incomplete() int     { return sum(c.byCompletion[:], completion.isIncomplete) }
func (c *counts) againstRelease() int { return sum(c.byEvidence[:], evidence.isAgainst) }
func (c *counts) failedPulls() int    { return sum(c.byEvidence[:], evidence.isAboutPull) }
func (c *counts) members() int        { return sum(c.byStanding[:], standing.isMember) }
func (c *counts) delayingStage() int  { return sum(c.byStanding[:], standing.delaysStage) }
func (c *counts) spares() int         { return sum(c.byCandidacy[:], candidacy.isSpare) }

// A few broken nodes are normal in any cluster: a tenth, or two in a small one.
const (
	nodesPerExcused = 10
	fewExcused      = 2
)

// manyExcused reports whether so many nodes are excused that the daemon is the cause, and not the nodes.
func (c *counts) manyExcused() bool {
	excused := c.count(excusedFailures)
	if excused > c.updated() { // the daemon fails on more nodes than it works on
		return true
	}
	return excused > max(fewExcused, c.count(countedNodes)/nodesPerExcused)
}

// onlyBakes reports whether a member bakes, and the open stage needs nothing but time and verdicts.
func (c *counts) onlyBakes() bool {
	return c.byStanding[memberBaking] > 0 && c.byStanding[memberUpdating] == 0 && c.againstRelease() == 0
}

// onlyLacksVerdicts reports whether a member needs a verdict, and none needs anything else.
func (c *counts) onlyLacksVerdicts() bool {
	return c.byStanding[memberUpdating]+c.byStanding[memberBaking] == 0 && sum(c.byStanding[:], standing.lacksVerdict) > 0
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
