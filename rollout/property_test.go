package rollout_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/rollout"
)

// properties returns checks that must succeed for any input. Each one counts the situations that it is
// about.
func properties() map[string]func(t *testing.T, in rollout.Input, seen counter) {
	return map[string]func(t *testing.T, in rollout.Input, seen counter){
		"same result as the reference":            checkReference,
		"input is not modified":                   checkInputUnmodified,
		"order of the input does not matter":      checkInputOrder,
		"every candidate is in exactly one list":  checkCandidates,
		"maxUnavailable is not exceeded":          checkMaxUnavailable,
		"maxSurge is not exceeded":                checkMaxSurge,
		"desired number stays available":          checkIneligibleNodes,
		"larger budget includes the smaller one":  checkLargerBudget,
		"totals of all nodes give the same steps": checkTotals,
	}
}

func TestDecideProperties(t *testing.T) {
	runs := gen.Sample(2000)
	for name, check := range properties() {
		t.Run(name, func(t *testing.T) {
			seen := counter{}
			for seed := range runs {
				data := randomBytes(rand.New(rand.NewPCG(uint64(seed), 1)))
				check(t, decodeInput(data), seen)
				if t.Failed() {
					t.Fatalf("seed %d, for testdata/fuzz/FuzzDecide:\ngo test fuzz v1\n[]byte(%q)", seed, data)
				}
			}
			require.NotEmpty(t, seen)
			t.Log(seen)
			for situation, count := range seen {
				require.Positive(t, count, "never seen: %s", situation)
			}
		})
	}
}

func FuzzDecide(f *testing.F) {
	for seed := range 8 {
		f.Add(randomBytes(rand.New(rand.NewPCG(uint64(seed), 2))))
	}
	checks := properties()
	f.Fuzz(func(t *testing.T, data []byte) {
		in := decodeInput(data[:min(len(data), headerBytes+nodeBytes*60)])
		for name, check := range checks {
			check(t, in, counter{})
			if t.Failed() {
				t.Fatal(name)
			}
		}
	})
}

func checkReference(t *testing.T, in rollout.Input, seen counter) {
	t.Helper()
	got := rollout.Decide(in)
	checkEqual(t, referenceDecide(in), got)
	for _, reason := range []rollout.Reason{
		rollout.OutdatedUnavailable, rollout.Outdated, rollout.SurgeStarted, rollout.SurgeComplete,
		rollout.LeftIneligibleNode, rollout.BudgetExhausted, rollout.SurgeWaiting, rollout.AvailabilityShort,
		rollout.ExcessPods,
	} {
		seen[string(reason)] += countReason(got, reason)
	}
}

func checkInputUnmodified(t *testing.T, in rollout.Input, seen counter) {
	t.Helper()
	before := slices.Clone(in.Nodes)
	for i := range before {
		before[i].Pods = slices.Clone(before[i].Pods)
	}
	got := rollout.Decide(in)
	checkEqual(t, before, in.Nodes)
	sorted := slices.IsSortedFunc(in.Nodes, func(a, b rollout.Node) int { return cmp.Compare(a.Name, b.Name) })
	seen["unsorted nodes of which some wait"] += toInt(!sorted &&
		countReason(got, rollout.BudgetExhausted) > 0 && countReason(got, rollout.Outdated) > 0)
}

func checkInputOrder(t *testing.T, in rollout.Input, seen counter) {
	t.Helper()
	rng := rand.New(rand.NewPCG(uint64(len(in.Nodes)), 3))
	want := rollout.Decide(in)
	for range 3 {
		checkEqual(t, want, rollout.Decide(shuffled(in, rng)))
	}
	names := map[string]bool{}
	for _, d := range want.Deletes {
		seen["two deletes with the same node name"] += toInt(names[d.Node])
		names[d.Node] = true
	}
	ranked := slices.ContainsFunc(in.Nodes, func(n rollout.Node) bool { return rankOf(&n) != 0 })
	seen["budget used in order of rank"] += toInt(ranked && countReason(want, rollout.BudgetExhausted) > 0)
	seen["budget used in order of name"] += toInt(!ranked && countReason(want, rollout.BudgetExhausted) > 0)
}

// checkCandidates checks that exactly the nodes with an outdated pod or with excess pods are in the
// result, each in one list. It also checks that the lists are sorted.
func checkCandidates(t *testing.T, in rollout.Input, seen counter) {
	t.Helper()
	got := rollout.Decide(in)
	missing := map[string]int{} // by node name, which need not be unique
	for _, n := range in.Nodes {
		updated, outdated := podsByRevision(n)
		if len(outdated) > 0 || len(updated) > 1 {
			missing[n.Name]++
			seen["candidates"]++
		} else {
			seen["other nodes"]++
		}
	}
	var deletes, surges, waits []string
	for _, d := range got.Deletes {
		deletes = append(deletes, d.Node)
		if d.Pod.Updated {
			t.Errorf("an updated pod is deleted: %+v", d)
		}
	}
	for _, s := range got.Surges {
		surges = append(surges, s.Node)
	}
	for _, w := range got.Waits {
		waits = append(waits, w.Node)
	}
	for _, names := range [][]string{deletes, surges, waits} {
		if !slices.IsSorted(names) {
			t.Errorf("not sorted: %v", names)
		}
		for _, name := range names {
			missing[name]--
		}
	}
	for name, count := range missing {
		if count != 0 {
			t.Errorf("%s is not in exactly one list: %d missing", name, count)
		}
	}
	seen["no list is empty"] += toInt(len(deletes) > 0 && len(surges) > 0 && len(waits) > 0)
}

// checkMaxUnavailable checks how many available pods an update without surge deletes. Together with
// the nodes that have no available pod, they must not exceed the budget.
func checkMaxUnavailable(t *testing.T, in rollout.Input, seen counter) {
	t.Helper()
	if in.Budget.MaxSurge > 0 {
		return
	}
	unavailable := 0
	for _, n := range in.Nodes {
		unavailable += toInt(len(n.Pods) != 1 || !isAvailable(n.Pods[0]))
	}
	got := rollout.Decide(in)
	deleted := 0
	for _, d := range got.Deletes {
		deleted += toInt(isAvailable(d.Pod))
		if isAvailable(d.Pod) != (d.Reason == rollout.Outdated) {
			t.Errorf("wrong reason: %+v", d)
		}
	}
	waiting := countReason(got, rollout.BudgetExhausted)
	if deleted > 0 && deleted+unavailable > in.Budget.MaxUnavailable {
		t.Errorf("%d deleted, %d unavailable, budget %+v", deleted, unavailable, in.Budget)
	}
	if waiting > 0 && deleted+unavailable < in.Budget.MaxUnavailable {
		t.Errorf("%d nodes wait, but the budget %+v is not used up", waiting, in.Budget)
	}
	seen["available pods deleted"] += toInt(deleted > 0)
	seen["some nodes wait"] += toInt(deleted > 0 && waiting > 0)
	seen["no remaining budget"] += toInt(unavailable >= in.Budget.MaxUnavailable && waiting > 0)
}

// checkMaxSurge checks on how many nodes a surge starts. Together with the nodes that already have two
// pods, they must not exceed the budget.
func checkMaxSurge(t *testing.T, in rollout.Input, seen counter) {
	t.Helper()
	if in.Budget.MaxSurge <= 0 {
		return
	}
	got := rollout.Decide(in)
	surging := countReason(got, rollout.SurgeWaiting) + countReason(got, rollout.ExcessPods)
	started, waiting := countReason(got, rollout.SurgeStarted), countReason(got, rollout.BudgetExhausted)
	if started > 0 && surging+started > in.Budget.MaxSurge {
		t.Errorf("%d started, %d already surging, budget %+v", started, surging, in.Budget)
	}
	if waiting > 0 && surging+started < in.Budget.MaxSurge {
		t.Errorf("%d nodes wait, but the budget %+v is not used up", waiting, in.Budget)
	}
	for _, s := range got.Surges {
		if !slices.ContainsFunc(in.Nodes, func(n rollout.Node) bool {
			return n.Name == s.Node && n.Eligible && len(n.Pods) == 1
		}) {
			t.Errorf("not an eligible node with one pod: %+v", s)
		}
	}
	seen["no node waits"] += toInt(started > 0 && waiting == 0)
	seen["some nodes wait"] += toInt(started > 0 && waiting > 0)
	seen["no remaining budget"] += toInt(surging >= in.Budget.MaxSurge && waiting > 0)
}

// checkIneligibleNodes checks how many available pods an update with surge deletes from ineligible
// nodes. At least the desired number of pods must stay available.
func checkIneligibleNodes(t *testing.T, in rollout.Input, seen counter) {
	t.Helper()
	if in.Budget.MaxSurge <= 0 {
		return
	}
	available := 0
	for _, n := range in.Nodes {
		updated, outdated := podsByRevision(n)
		if len(updated) > 1 || len(outdated) > 1 {
			continue
		}
		available += toInt(isAvailableWithSurge(updated, outdated))
	}
	got := rollout.Decide(in)
	deleted := 0
	for _, d := range got.Deletes {
		deleted += toInt(d.Reason == rollout.LeftIneligibleNode && isAvailable(d.Pod))
	}
	waiting := countReason(got, rollout.AvailabilityShort)
	if deleted > 0 && available-deleted < in.Desired {
		t.Errorf("%d of %d available pods deleted, %d desired", deleted, available, in.Desired)
	}
	if waiting > 0 && available-deleted > max(in.Desired, 0) {
		t.Errorf("%d nodes wait, %d of %d available pods deleted, %d desired", waiting, deleted, available, in.Desired)
	}
	seen["some nodes wait"] += toInt(deleted > 0 && waiting > 0)
	seen["no node waits"] += toInt(deleted > 0 && waiting == 0)
	seen["all nodes wait"] += toInt(deleted == 0 && waiting > 0)
}

// checkLargerBudget checks that a budget with one more node gives the same steps, and at most one more.
func checkLargerBudget(t *testing.T, in rollout.Input, seen counter) {
	t.Helper()
	smaller := rollout.Decide(in)
	in.Budget.MaxUnavailable++
	if in.Budget.MaxSurge > 0 {
		in.Budget.MaxSurge++
	}
	larger := rollout.Decide(in)
	for _, d := range smaller.Deletes {
		if !slices.Contains(larger.Deletes, d) {
			t.Errorf("only the smaller budget has %+v", d)
		}
	}
	for _, s := range smaller.Surges {
		if !slices.Contains(larger.Surges, s) {
			t.Errorf("only the smaller budget has %+v", s)
		}
	}
	added := len(larger.Deletes) + len(larger.Surges) - len(smaller.Deletes) - len(smaller.Surges)
	if added < 0 || added > 1 {
		t.Errorf("a budget with one more node gives %d more steps", added)
	}
	seen["one more step without surge"] += toInt(added == 1 && in.Budget.MaxSurge <= 0)
	seen["one more step with surge"] += toInt(added == 1 && in.Budget.MaxSurge > 0)
	seen["no more steps"] += toInt(added == 0)
}

// TestDecideCompletesUpdate applies results until no step is left. Every node must then have one
// updated pod, after at most one result per node.
func TestDecideCompletesUpdate(t *testing.T) {
	for _, budget := range []rollout.Budget{{MaxUnavailable: 1}, {MaxUnavailable: 7}, {MaxSurge: 1}, {MaxSurge: 7}} {
		t.Run(fmt.Sprintf("%+v", budget), func(t *testing.T) {
			nodes := eligibleNodes(20, func(int) rollout.Pod { return rollout.Pod{Name: "outdated", Health: rollout.Available} })
			results := 0
			for ; results <= 2*len(nodes); results++ {
				got := rollout.Decide(rollout.Input{Nodes: nodes, Desired: len(nodes), Budget: budget})
				if len(got.Deletes)+len(got.Surges) == 0 {
					break
				}
				apply(nodes, got)
			}
			for _, n := range nodes {
				require.Len(t, n.Pods, 1)
				require.True(t, n.Pods[0].Updated, n.Name)
			}
			assert.LessOrEqual(t, results, len(nodes)+1)
		})
	}
}

// apply replaces the deleted pods, and creates the pods next to outdated ones. All new pods are
// available.
func apply(nodes []rollout.Node, result rollout.Result) {
	updated := rollout.Pod{Name: "updated", Updated: true, Health: rollout.Available}
	for i := range nodes {
		n := &nodes[i]
		for _, d := range result.Deletes {
			if d.Node == n.Name {
				n.Pods = []rollout.Pod{updated}
			}
		}
		for _, s := range result.Surges {
			if s.Node == n.Name {
				n.Pods = append(n.Pods, updated)
			}
		}
	}
}

// checkEqual formats a difference only if there is one, because gocmp.Diff is slow.
func checkEqual(t *testing.T, want, got any) {
	t.Helper()
	if !reflect.DeepEqual(want, got) {
		t.Error(gocmp.Diff(want, got))
	}
}

// countReason counts the deletes, surges and waits with a reason.
func countReason(r rollout.Result, reason rollout.Reason) int {
	total := 0
	for _, d := range r.Deletes {
		total += toInt(d.Reason == reason)
	}
	for _, s := range r.Surges {
		total += toInt(s.Reason == reason)
	}
	for _, w := range r.Waits {
		total += toInt(w.Reason == reason)
	}
	return total
}
