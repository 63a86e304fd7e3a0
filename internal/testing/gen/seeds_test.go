package gen_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/daemonplan/daemonplan/internal/testing/gen"
)

func TestOnlySmallRunPlaysLess(t *testing.T) {
	cells, seen := []int{1: 1, 19: 19, 20: 20}, map[string]int{"a": 1, "b": 2, "c": 3}
	selectSeeds(t, "", "")
	assert.Equal(t, 15, gen.Sample(gen.Seeds(300, 2000)))
	assert.Equal(t, 1, gen.Sample(1))
	assert.Equal(t, []int{0, 20}, gen.SampleOf(cells))
	assert.Empty(t, gen.Missing(seen, "a", "b", "c", "d"))
	assert.Equal(t, []string{"d"}, gen.Missing(seen, "a", "b", "d"))

	for _, tt := range []struct {
		first, seeds string
		want         int
	}{{"", "more", 300}, {"", "all", 2000}, {"", "1", 300}, {"1", "", 300}} {
		selectSeeds(t, tt.first, tt.seeds)
		assert.Equal(t, tt.want, gen.Sample(gen.Seeds(300, 2000)), tt)
		assert.Equal(t, cells, gen.SampleOf(cells), tt)
		assert.Equal(t, []string{"d"}, gen.Missing(seen, "a", "b", "c", "d"), tt)
	}
}

func TestSeedRange(t *testing.T) {
	for give, want := range map[[2]string][2]int{{"", ""}: {0, 200}, {"7", "1"}: {7, 1}, {"7", "all"}: {7, 200}, {"", "32"}: {0, 32}} {
		selectSeeds(t, give[0], give[1])
		first, count := gen.SeedRange(200)
		assert.Equal(t, want, [2]int{first, count}, give)
	}
	for _, give := range [][2]string{{"", "al"}, {"", "0"}, {"-1", ""}, {"all", ""}} {
		selectSeeds(t, give[0], give[1])
		assert.Panics(t, func() { gen.SeedRange(200) }, give)
	}
}

func selectSeeds(t *testing.T, first, seeds string) {
	t.Helper()
	t.Setenv("DAEMONPLAN_FIRST_SEED", first)
	t.Setenv("DAEMONPLAN_SEEDS", seeds)
}
