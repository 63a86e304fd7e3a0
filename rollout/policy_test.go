package rollout_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	gocmp "github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/rollout"
)

var now = time.Date(2026, 3, 10, 12, 0, 0, 0, time.UTC)

// fixed returns a policy with the same pace at any time. The terms are those of the node with this name.
func fixed(pace rollout.Pace, terms map[string]rollout.Terms) rollout.Policy {
	return rollout.Policy{
		Node:   func(node *corev1.Node, _ []rollout.Pod, _ time.Time) rollout.Terms { return terms[node.Name] },
		Update: func(rollout.Progress, time.Time) rollout.Pace { return pace },
	}
}

func TestDecideWithPolicy(t *testing.T) {
	later := now.Add(time.Minute)
	ranks := map[string]rollout.Terms{"a": {Rank: 1}, "b": {}, "c": {Rank: 1}}
	pending := rollout.Terms{Pending: true, Until: later}
	tests := []struct {
		name       string
		why        string
		give       []string
		giveBudget rollout.Budget
		givePace   rollout.Pace
		giveTerms  map[string]rollout.Terms
		want       []string
	}{
		{
			name: "pause", why: "also outdated pods that are not available stay",
			give:     []string{"a outdated:Available", "b outdated:NotReady", "c! outdated:Available"},
			givePace: rollout.Pace{Partition: rollout.AllNodes, Reason: "Paused", Until: later},
			want:     []string{"wait a Paused until 12:01", "wait b Paused until 12:01", "wait c Paused until 12:01"},
		},
		{
			name: "uses the budget", why: "a complete node counts, and an exempt one does not",
			give:       []string{"a updated:Available", "b outdated:Available", "c outdated:Available", "d updated:Available"},
			giveBudget: rollout.Budget{MaxUnavailable: 2}, giveTerms: map[string]rollout.Terms{"a": {UsesBudget: true}, "d": {UsesBudget: true, Exempt: true}},
			want: []string{"delete b/b-0 Outdated", "wait c BudgetExhausted"},
		},
		{
			name: "uses the budget and is outdated", why: "such nodes do not wait for themselves, but maxUnavailable still holds",
			give:       []string{"a outdated:Available", "b outdated:Available", "c outdated:Available"},
			giveBudget: rollout.Budget{MaxUnavailable: 1}, giveTerms: map[string]rollout.Terms{"b": {UsesBudget: true}, "c": {UsesBudget: true}},
			want: []string{"delete b/b-0 Outdated", "wait a BudgetExhausted", "wait c BudgetExhausted"},
		},
		{
			name: "uses the budget of its group", why: "also if all nodes of its rank are complete",
			give:       []string{"a updated:Available", "b outdated:Available", "c outdated:Available"},
			giveBudget: rollout.Budget{MaxUnavailable: 3}, givePace: rollout.Pace{PerGroup: 1},
			giveTerms: map[string]rollout.Terms{"a": {Group: "x", UsesBudget: true}, "b": {Group: "x", Rank: 1}, "c": {Group: "y"}},
			want:      []string{"delete c/c-0 Outdated", "wait b GroupLimitReached"},
		},
		{
			name: "pause with surge", why: "a surge that has started continues",
			give:       []string{"a outdated:Available updated:Available", "b outdated:Available updated:Ready", "c outdated:Available"},
			giveBudget: rollout.Budget{MaxSurge: 3}, givePace: rollout.Pace{Partition: rollout.AllNodes},
			want: []string{"delete a/a-0 SurgeComplete", "wait b SurgeWaiting", "wait c PartitionReached"},
		},
		{
			name: "partition", why: "nodes with an available pod update first, because the others prove nothing",
			give:     []string{"a outdated:NotReady", "b outdated:Available", "c outdated:Available"},
			givePace: rollout.Pace{Partition: 2},
			want:     []string{"delete b/b-0 Outdated", "wait a PartitionReached", "wait c PartitionReached"},
		},
		{
			name: "canary", why: "the canary has started, but it is not complete",
			give:     []string{"a updated:Ready", "b outdated:Available"},
			givePace: rollout.Pace{Canary: 1},
			want:     []string{"wait b CanaryIncomplete"},
		},
		{
			name: "pending canary", why: "the wait ends without an event",
			give:     []string{"a updated:Available", "b outdated:Available"},
			givePace: rollout.Pace{Canary: 1}, giveTerms: map[string]rollout.Terms{"a": pending},
			want: []string{"wait b CanaryIncomplete until 12:01"},
		},
		{
			name: "terminating canary", why: "its update has started, so no other canary starts",
			give:     []string{"a terminating:Available", "b outdated:Available"},
			givePace: rollout.Pace{Canary: 1},
			want:     []string{"wait b CanaryIncomplete"},
		},
		{
			name: "two pending canaries", why: "the wait ends when the first of them is complete, and this time is not known",
			give:     []string{"a updated:Available", "b updated:Available", "c outdated:Available"},
			givePace: rollout.Pace{Canary: 1}, giveTerms: map[string]rollout.Terms{"a": pending, "b": {Pending: true, Until: later.Add(time.Hour)}},
			want: []string{"wait c CanaryIncomplete"},
		},
		{
			name: "more canaries than nodes", why: "no node can be the second canary, so the last outdated pod can leave",
			give:     []string{"a updated:Available", "b! outdated:Available"},
			givePace: rollout.Pace{Canary: 2},
			want:     []string{"delete b/b-0 Outdated"},
		},
		{
			name: "pending rank", why: "nodes do not wait for higher ranks",
			give:      []string{"a updated:Available", "b outdated:Available", "c updated:Available"},
			givePace:  rollout.Pace{InOrder: true},
			giveTerms: map[string]rollout.Terms{"a": pending, "b": {Rank: 1}, "c": {Rank: 2, Pending: true, Until: later.Add(time.Hour)}},
			want:      []string{"wait b LowerRanksFirst until 12:01"},
		},
		{
			name: "canary with a label", why: "nodes with a rank below zero are canaries",
			give:     []string{"a outdated:Available", "b updated:Available"},
			givePace: rollout.Pace{InOrder: true}, giveTerms: map[string]rollout.Terms{"b": {Rank: -1, Pending: true, Until: later}},
			want: []string{"wait a CanaryIncomplete until 12:01"},
		},
		{
			name: "ranks in order", why: "the budget allows more nodes, but the lower rank must be complete first",
			give:     []string{"a outdated:Available", "b outdated:Available", "c outdated:Available"},
			givePace: rollout.Pace{InOrder: true}, giveTerms: ranks,
			want: []string{"delete b/b-0 Outdated", "wait a LowerRanksFirst", "wait c LowerRanksFirst"},
		},
		{
			name: "limit for a group", why: "the nodes that are unavailable already count",
			give:     []string{"a outdated:Available", "b updated:NotReady", "c outdated:Available"},
			givePace: rollout.Pace{PerGroup: 1}, giveTerms: map[string]rollout.Terms{"a": {Group: "x"}, "b": {Group: "x"}, "c": {Group: "y"}},
			want: []string{"delete c/c-0 Outdated", "wait a GroupLimitReached"},
		},
		{
			name: "lower budget", why: "the policy can only lower maxUnavailable",
			give:     []string{"a outdated:Available", "b outdated:Available"},
			givePace: rollout.Pace{Budget: 1},
			want:     []string{"delete a/a-0 Outdated", "wait b TooManyUnavailable"},
		},
		{
			name: "higher budget", why: "the policy can only lower maxUnavailable",
			give:       []string{"a outdated:Available", "b outdated:Available"},
			giveBudget: rollout.Budget{MaxUnavailable: 1}, givePace: rollout.Pace{Budget: 2},
			want: []string{"delete a/a-0 Outdated", "wait b BudgetExhausted"},
		},
		{
			name: "budget with surge", why: "nodes without an available pod and nodes with a surge pod count",
			give:       []string{"a updated:NotReady", "b outdated:Available updated:Ready", "c outdated:Available", "d outdated:Available"},
			giveBudget: rollout.Budget{MaxSurge: 9}, givePace: rollout.Pace{Budget: 3},
			want: []string{"surge c SurgeStarted", "wait b SurgeWaiting", "wait d TooManyUnavailable"},
		},
		{
			name: "exempt node", why: "the node uses no budget and no rank waits for it",
			give:       []string{"a outdated:NotReady", "b outdated:Available"},
			giveBudget: rollout.Budget{MaxUnavailable: 1}, givePace: rollout.Pace{InOrder: true},
			giveTerms: map[string]rollout.Terms{"a": {Rank: -1, Exempt: true, Wait: "NodeDown", Until: later}},
			want:      []string{"delete b/b-0 Outdated", "wait a NodeDown until 12:01"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			in := rollout.Input{Nodes: parseNodes(t, tt.give...), Budget: tt.giveBudget, Now: now}
			if in.Budget == (rollout.Budget{}) {
				in.Budget.MaxUnavailable = 10
			}
			for i := range in.Nodes {
				in.Nodes[i].Object = &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: in.Nodes[i].Name}}
			}
			in.Policy = fixed(tt.givePace, tt.giveTerms)
			require.Empty(t, gocmp.Diff(tt.want, lines(rollout.Decide(in))), tt.why)
		})
	}
}

// TestPolicyProperties compares the results for random nodes under random policies with the limits of these policies.
func TestPolicyProperties(t *testing.T) {
	seen := counter{}
	for seed := range uint64(gen.Sample(3000)) {
		rng := rand.New(rand.NewPCG(seed, 3))
		in := decodeInput(randomBytes(rng))
		terms, nodes := map[string]rollout.Terms{}, map[string]rollout.Node{}
		for i := range in.Nodes {
			n := &in.Nodes[i]
			n.Name = fmt.Sprintf("n%02d", i)
			n.Object = &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: n.Name}}
			terms[n.Name] = rollout.Terms{Rank: rng.IntN(3) - 1, Group: []string{"", "x", "y"}[rng.IntN(3)], Exempt: rng.IntN(8) == 0}
			nodes[n.Name] = *n
		}
		zero := fixed(rollout.Pace{}, nil)
		in.Policy = rollout.Policy{}
		want := rollout.Decide(in)
		in.Policy = zero
		require.Empty(t, gocmp.Diff(want, rollout.Decide(in), ignoreObjects), "seed %d: a policy without limits changes nothing", seed)

		pace := rollout.Pace{
			Partition: rng.IntN(20) - 10, Canary: rng.IntN(12) - 9, InOrder: rng.IntN(3) == 0,
			PerGroup: max(0, rng.IntN(6)-2), Budget: max(0, rng.IntN(10)-5),
		}
		in.Policy = fixed(pace, terms)
		paceCheck{t, nodes, terms, pace, seen}.check(rollout.Decide(in))
		if t.Failed() {
			t.Fatalf("seed %d, %+v", seed, pace)
		}
	}
	t.Log(seen)
	for _, situation := range []string{"started", "partition", "order", "group", "budget", "exempt"} {
		require.Positive(t, seen[situation], situation)
	}
}

var ignoreObjects = gocmp.FilterPath(func(p gocmp.Path) bool { return p.Last().String() == ".Object" }, gocmp.Ignore())

// paceCheck compares the steps of one result with the limits of its policy.
type paceCheck struct {
	*testing.T
	nodes map[string]rollout.Node
	terms map[string]rollout.Terms
	pace  rollout.Pace
	seen  counter
}

func (c paceCheck) check(r rollout.Result) {
	c.Helper()
	starts, costs := startsOf(r)
	outdated, lowest, unavailable := 0, 1, map[string]int{}
	for name, n := range c.nodes {
		if terms, state := c.terms[name], stateOf(n); n.Eligible {
			outdated += toInt(state.outdated)
			if !terms.Exempt && !state.complete {
				lowest = min(lowest, terms.Rank)
			}
			unavailable[terms.Group] += toInt(!terms.Exempt && !state.available)
		}
	}
	for _, name := range starts {
		c.seen["started"]++
		c.seen["exempt"] += toInt(c.terms[name].Exempt)
		if c.pace.InOrder {
			c.seen["order"]++
			assert.LessOrEqual(c, c.terms[name].Rank, lowest, "node %s starts before a lower rank is complete", name)
		}
		if c.pace.Partition > 0 {
			c.seen["partition"]++
			assert.True(c, c.nodes[name].Eligible, "a pod leaves the ineligible node %s", name)
		}
	}
	if c.pace.Partition > 0 {
		assert.LessOrEqual(c, len(starts), max(0, outdated-c.pace.Partition), "partition")
	}
	c.checkCosts(costs, unavailable)
}

// checkCosts checks PerGroup and MaxUnavailable with the nodes that this step makes unavailable, or that get a surge pod.
func (c paceCheck) checkCosts(nodes []string, unavailable map[string]int) {
	c.Helper()
	costs, total := map[string]int{}, 0
	for _, name := range nodes {
		if terms := c.terms[name]; !terms.Exempt {
			costs[terms.Group]++
			total++
		}
	}
	for group, cost := range costs {
		if group != "" && c.pace.PerGroup > 0 {
			c.seen["group"]++
			assert.LessOrEqual(c, unavailable[group]+cost, c.pace.PerGroup, "group %s", group)
		}
	}
	if c.pace.Budget > 0 && total > 0 {
		c.seen["budget"]++
		for _, count := range unavailable {
			total += count
		}
		assert.LessOrEqual(c, total, c.pace.Budget, "budget")
	}
}

// startsOf returns the nodes on which the update starts, and those of them that need the budget.
func startsOf(r rollout.Result) (starts, costs []string) {
	add := func(node string, reason rollout.Reason) {
		if reason != rollout.SurgeComplete {
			starts = append(starts, node)
		}
		if reason == rollout.Outdated || reason == rollout.SurgeStarted {
			costs = append(costs, node)
		}
	}
	for _, d := range r.Deletes {
		add(d.Node, d.Reason)
	}
	for _, s := range r.Surges {
		add(s.Node, s.Reason)
	}
	return starts, costs
}

type nodeState struct{ outdated, complete, available bool }

func stateOf(n rollout.Node) nodeState {
	isUpdated := func(p rollout.Pod) bool { return p.Updated }
	isAvailable := func(p rollout.Pod) bool { return p.Health == rollout.Available }
	return nodeState{
		outdated:  len(n.Pods) > 0 && !slices.ContainsFunc(n.Pods, isUpdated),
		complete:  len(n.Pods) == 1 && isUpdated(n.Pods[0]) && isAvailable(n.Pods[0]),
		available: slices.ContainsFunc(n.Pods, isAvailable),
	}
}

// TestAll checks that the strictest limit applies, and the first reason.
func TestAll(t *testing.T) {
	early, late := now, now.Add(time.Hour)
	node := func(terms rollout.Terms) rollout.Policy {
		return rollout.Policy{Node: func(*corev1.Node, []rollout.Pod, time.Time) rollout.Terms { return terms }}
	}
	all := rollout.All(
		node(rollout.Terms{Rank: 1, Until: late}), rollout.Policy{},
		node(rollout.Terms{Rank: 2, Group: "a", Wait: "A", Exempt: true, Until: early}),
		node(rollout.Terms{Group: "b", Wait: "B", Pending: true, Failed: true}),
	)
	want := rollout.Terms{Rank: 3, Group: "a", Wait: "A", Exempt: true, Pending: true, Failed: true, Until: early}
	assert.Equal(t, want, all.Node(nil, nil, now))

	limits := rollout.Pace{Canary: 3, InOrder: true, PerGroup: 1, Budget: 2, Rollback: "A"}
	for _, tt := range []struct {
		name       string
		give, want rollout.Pace
	}{
		{"larger partition", rollout.Pace{Partition: 5, Reason: "B", Until: early}, rollout.Pace{Partition: 5, Reason: "B", Until: early}},
		{"smaller partition", rollout.Pace{Partition: 3, Reason: "B"}, rollout.Pace{Partition: 4, Reason: "A", Until: early}},
		{"larger partition that stays", rollout.Pace{Partition: 5, Reason: "B"}, rollout.Pace{Partition: 5, Reason: "B", Until: early}}, // the other one can become larger
		{"all nodes", rollout.Pace{Partition: rollout.AllNodes, Reason: "B"}, rollout.Pace{Partition: rollout.AllNodes, Reason: "B"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			first := rollout.Pace{Partition: 4, Reason: "A", Until: early, Canary: 2, PerGroup: 2, Budget: 3, Rollback: "A"}
			second := limits
			second.Partition, second.Reason, second.Until, second.Rollback = tt.give.Partition, tt.give.Reason, tt.give.Until, "B"
			want := limits
			want.Partition, want.Reason, want.Until = tt.want.Partition, tt.want.Reason, tt.want.Until
			assert.Equal(t, want, rollout.All(fixed(first, nil), fixed(second, nil)).Update(rollout.Progress{}, now))
		})
	}

	short := fixed(rollout.Pace{Partition: rollout.AllNodes, Reason: "A", Until: early}, nil)
	long := fixed(rollout.Pace{Partition: rollout.AllNodes, Reason: "B", Until: late}, nil)
	for _, both := range []rollout.Policy{rollout.All(short, long), rollout.All(long, short)} {
		assert.Equal(t, long.Update(rollout.Progress{}, now), both.Update(rollout.Progress{}, now), "the longer pause applies")
	}
}
