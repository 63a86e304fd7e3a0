package errorrates_test

import (
	"fmt"
	"os"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/internal/testing/gen"
)

// ratedScenarios returns each kind of release under both programs. With 50 nodes, the policy tolerates the first crash.
func ratedScenarios() (all []scenario) {
	add := func(p profile, size int, r rule, kinds []release) {
		for _, kind := range kinds {
			all = append(all, scenario{profile: p, size: size, rule: r, release: kind})
		}
	}
	single := slices.Concat(releases, []release{goodNetwork}, disguised)
	for _, size := range []int{1, 2, 3, 10, 20, 50} {
		for _, r := range []rule{recommended, steered} {
			add(calm, size, r, single)
			add(spot, size, r, single)
			add(calm, size, r, hotfixes)
		}
		if size > 10 { // 10% of a smaller cluster is one node anyway
			add(calm, size, steeredOneByOne, hotfixes)
		}
	}
	return all
}

// ratedSeeds gives most trials to the releases whose result depends most on chance.
func (s scenario) ratedSeeds() uint64 {
	switch {
	case s.release.follows != nil, s.size >= 50:
		return 8
	case s.release.name == networkFlapsPool.name && s.size >= 10:
		return 100
	}
	return 20
}

// isQuickSample is true for each kind of release in one cluster.
func (s scenario) isQuickSample() bool {
	if s.release.follows != nil {
		return s.profile == calm && s.size == 50 && s.rule == steeredOneByOne
	}
	return s.profile == calm && s.size == 10 && s.rule == recommended
}

// TestRates allows no kind of release to be worse than in testdata/rates.txt. It plays each kind in all clusters with
// DAEMONPLAN_SEEDS=all, and in one with DAEMONPLAN_SEEDS=more.
// DAEMONPLAN_CELLS logs all that happens in the trials of one line:
//
//	DAEMONPLAN_CELLS=calm/10/policy/crash go test -v -run TestRates ./internal/testing/errorrates
func TestRates(t *testing.T) {
	table, traced := ratedScenarios(), os.Getenv("DAEMONPLAN_CELLS")
	if traced != "" {
		table = slices.DeleteFunc(table, func(s scenario) bool { return s.String() != traced })
	} else if !gen.IsFullRun() {
		gen.SkipInSmallRun(t)
		table = slices.DeleteFunc(table, func(s scenario) bool { return !s.isQuickSample() })
	}
	played := scores{}
	for _, s := range table {
		s.trace = traced != ""
		sum := s.measure(t, 0, s.ratedSeeds())
		played[s.String()] = score(fmt.Sprintf("seeds=%d wrong=%d harmed=%d most-harmed=%d", s.ratedSeeds(), sum.trials-sum.correct, sum.harm, sum.worstHarm))
	}
	require.NotEmpty(t, played, "no line of %s has the name in DAEMONPLAN_CELLS", ratesFile)
	checkScores(t, ratesFile, played)
}
