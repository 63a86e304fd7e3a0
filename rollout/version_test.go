package rollout_test

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/rollout"
)

// TestVersions compares the results of all versions for the same nodes.
func TestVersions(t *testing.T) {
	versions := []rollout.EmulatedVersion{rollout.Kubernetes137, rollout.Kubernetes127, rollout.Kubernetes112}
	tests := []struct {
		name       string
		why        string
		give       []string
		giveBudget rollout.Budget
		want       [3][]string // in the order of versions
	}{
		{
			name: "unavailable outdated pod", why: "v1.27 does not count its node",
			give:       []string{"a outdated:NotReady", "b outdated:Available", "c outdated:Available"},
			giveBudget: rollout.Budget{MaxUnavailable: 1},
			want: [3][]string{
				{"delete a/a-0 OutdatedUnavailable", "wait b BudgetExhausted", "wait c BudgetExhausted"},
				{"delete a/a-0 OutdatedUnavailable", "delete b/b-0 Outdated", "wait c BudgetExhausted"},
				{"delete a/a-0 OutdatedUnavailable", "wait b BudgetExhausted", "wait c BudgetExhausted"},
			},
		},
		{
			name: "one updated and one outdated pod", why: "v1.12 looks at single pods, and deletes the outdated one",
			give:       []string{"a outdated:Available updated:Available", "b outdated:Available"},
			giveBudget: rollout.Budget{MaxUnavailable: 1},
			want: [3][]string{
				{"wait a ExcessPods", "wait b BudgetExhausted"},
				{"wait a ExcessPods", "wait b BudgetExhausted"},
				{"delete a/a-0 Outdated", "wait b BudgetExhausted"},
			},
		},
		{
			name: "several outdated pods", why: "v1.12 can delete several pods of a node",
			give:       []string{"a outdated:Available outdated:NotReady outdated:NotReady outdated:Available", "b outdated:Available"},
			giveBudget: rollout.Budget{MaxUnavailable: 1},
			want: [3][]string{
				{"wait a ExcessPods", "wait b BudgetExhausted"},
				{"wait a ExcessPods", "wait b BudgetExhausted"},
				{"delete a/a-0 Outdated", "delete a/a-1 OutdatedUnavailable", "delete a/a-2 OutdatedUnavailable", "wait b BudgetExhausted"},
			},
		},
		{
			name: "several pods that wait", why: "the result contains the node only once",
			give: []string{"a outdated:Available outdated:Available"},
			want: [3][]string{{"wait a ExcessPods"}, {"wait a ExcessPods"}, {"wait a BudgetExhausted"}},
		},
		{
			name: "ineligible node without a pod", why: "v1.12 counts only eligible nodes",
			give:       []string{"a!", "b outdated:Available"},
			giveBudget: rollout.Budget{MaxUnavailable: 1},
			want: [3][]string{
				{"wait b BudgetExhausted"},
				{"wait b BudgetExhausted"},
				{"delete b/b-0 Outdated"},
			},
		},
		{
			name: "surge", why: "v1.12 has no surge",
			give:       []string{"a outdated:Available", "b outdated:NotReady"},
			giveBudget: rollout.Budget{MaxSurge: 1},
			want: [3][]string{
				{"surge a SurgeStarted", "surge b OutdatedUnavailable"},
				{"surge a SurgeStarted", "surge b OutdatedUnavailable"},
				{"delete b/b-0 OutdatedUnavailable", "wait a BudgetExhausted"},
			},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			for i, version := range versions {
				in := rollout.Input{Nodes: parseNodes(t, tt.give...), Budget: tt.giveBudget, Desired: len(tt.give), EmulatedVersion: version}
				got := rollout.Decide(in)
				require.Empty(t, gocmp.Diff(tt.want[i], lines(got)), "%s: %s", version, tt.why)
				require.Empty(t, gocmp.Diff(referenceForVersion(in), got), "%s: the reference has another result", version)
			}
		})
	}
}

// referenceForVersion is referenceDecide for any version.
func referenceForVersion(in rollout.Input) rollout.Result {
	switch {
	case in.EmulatedVersion == rollout.Kubernetes112:
		return referenceKubernetes112(in)
	case in.EmulatedVersion == rollout.Kubernetes127 && in.Budget.MaxSurge <= 0:
		// v1.27 does not count nodes with an unavailable outdated pod, so each one extends the budget.
		for _, n := range in.Nodes {
			if updated, outdated := podsByRevision(n); len(updated) == 0 && len(outdated) == 1 && !isAvailable(outdated[0]) {
				in.Budget.MaxUnavailable = max(in.Budget.MaxUnavailable, 0) + 1
			}
		}
	}
	return referenceDecide(in)
}

func referenceKubernetes112(in rollout.Input) rollout.Result {
	var out rollout.Result
	unavailable := 0
	for _, n := range in.Nodes {
		if n.Eligible && !slices.ContainsFunc(n.Pods, isAvailable) {
			unavailable++
		}
	}
	// selectNodes expects one pod per node, so each available outdated pod gets a node of its own.
	var candidates []rollout.Node
	for _, n := range in.Nodes {
		_, outdated := podsByRevision(n)
		for _, p := range outdated {
			if isAvailable(p) {
				candidates = append(candidates, rollout.Node{Name: n.Name, Object: n.Object, Eligible: n.Eligible, Pods: []rollout.Pod{p}})
				continue
			}
			out.Deletes = append(out.Deletes, rollout.Delete{Node: n.Name, Pod: p, Reason: rollout.OutdatedUnavailable})
		}
	}
	selected, waiting := selectNodes(candidates, max(in.Budget.MaxUnavailable, 0)-unavailable)
	for _, n := range selected {
		out.Deletes = append(out.Deletes, rollout.Delete{Node: n.Name, Pod: n.Pods[0], Reason: rollout.Outdated})
	}
	for _, n := range waiting {
		deletes := slices.ContainsFunc(out.Deletes, func(d rollout.Delete) bool { return d.Node == n.Name })
		waits := slices.ContainsFunc(out.Waits, func(w rollout.Wait) bool { return w.Node == n.Name })
		if !deletes && !waits {
			out.Waits = append(out.Waits, rollout.Wait{Node: n.Name, Reason: rollout.BudgetExhausted})
		}
	}
	return sortedResult(out)
}

// TestVersionsEqualReference compares older versions with the reference, for random nodes with unique
// names. Without surge, v1.27 must delete at least as many pods as v1.37.
func TestVersionsEqualReference(t *testing.T) {
	gen.SkipInSmallRun(t)
	seen := counter{}
	for seed := range 2000 {
		in := decodeInput(randomBytes(rand.New(rand.NewPCG(uint64(seed), 3))))
		slices.SortStableFunc(in.Nodes, func(a, b rollout.Node) int { return cmp.Compare(a.Name, b.Name) })
		in.Nodes = slices.CompactFunc(in.Nodes, func(a, b rollout.Node) bool { return a.Name == b.Name })
		for i := range in.Nodes {
			setRank(&in.Nodes[i], 0)
		}
		in.Budget.MaxSurge = 0
		latest := rollout.Decide(in)
		for _, version := range []rollout.EmulatedVersion{rollout.Kubernetes127, rollout.Kubernetes112} {
			in.EmulatedVersion = version
			got := rollout.Decide(in)
			require.Empty(t, gocmp.Diff(referenceForVersion(in), got), "seed %d, %s", seed, version)
			seen[version.String()] += toInt(len(got.Deletes) != len(latest.Deletes))
			if version == rollout.Kubernetes127 {
				require.GreaterOrEqual(t, len(got.Deletes), len(latest.Deletes), "seed %d", seed)
			}
		}
	}
	t.Log(seen)
	require.Positive(t, seen["v1.27"])
	require.Positive(t, seen["v1.12"])
}

func TestVersionString(t *testing.T) {
	require.Equal(t, "v1.37", rollout.EmulatedVersion(0).String())
	require.Equal(t, "EmulatedVersion(9)", rollout.EmulatedVersion(9).String())
}

func TestUnknownVersion(t *testing.T) {
	in := rollout.Input{Nodes: parseNodes(t, "a outdated:NotReady", "b outdated:Available"), Budget: rollout.Budget{MaxUnavailable: 1}}
	want := rollout.Decide(in)
	in.EmulatedVersion = 9
	require.Equal(t, want, rollout.Decide(in), "an unknown version counts as Kubernetes137")
}
