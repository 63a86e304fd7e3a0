package gen_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/daemonplan/daemonplan/internal/testing/gen"
)

func TestOnlySmallRunPlaysLess(t *testing.T) {
	seeds := map[string]int{"DAEMONPLAN_MORE_SEEDS": 300, "DAEMONPLAN_ALL_SEEDS": 2000, "DAEMONPLAN_SEEDS": 300, "DAEMONPLAN_FIRST_SEED": 300}
	cells, seen := []int{0, 1, 2, 3, 4, 5}, map[string]int{"a": 1, "b": 2, "c": 3}
	for variable := range seeds {
		t.Setenv(variable, "")
	}
	assert.Equal(t, 60, gen.Sample(gen.Seeds(300, 2000)))
	assert.Equal(t, 1, gen.Sample(1))
	assert.Equal(t, []int{0, 5}, gen.SampleOf(cells))
	assert.Empty(t, gen.Missing(seen, "a", "b", "c", "d"))
	assert.Equal(t, []string{"d"}, gen.Missing(seen, "a", "b", "d"))

	for variable, want := range seeds {
		t.Run(variable, func(t *testing.T) {
			t.Setenv(variable, "1")
			assert.Equal(t, want, gen.Sample(gen.Seeds(300, 2000)))
			assert.Equal(t, cells, gen.SampleOf(cells))
			assert.Equal(t, []string{"d"}, gen.Missing(seen, "a", "b", "c", "d"))
		})
	}
}
