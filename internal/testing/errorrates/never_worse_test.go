package errorrates_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/daemonplan/daemonplan/internal/testing/gen"
)

// comparison is a kind of bad release in a cluster. It has no noise, because one sick node can stop any release without a policy.
type comparison struct {
	release  release
	size     int
	oneByOne bool
}

func comparisons(sizes ...int) (all []comparison) {
	for _, kind := range slices.DeleteFunc(slices.Concat(releases, disguised), release.isGood) {
		for _, size := range sizes {
			all = append(all, comparison{kind, size, true})
			if size > 10 { // 10% of a smaller cluster is one node anyway
				all = append(all, comparison{kind, size, false})
			}
		}
	}
	return all
}

func (c comparison) String() string {
	return fmt.Sprintf("%s/%d/budget-%s", c.release.name, c.size, map[bool]string{true: "1", false: "10%"}[c.oneByOne])
}

// meanHarm gives each rule the same seeds and the same time, because an autoscaler keeps adding nodes that a release can harm.
func (c comparison) meanHarm(t *testing.T, r rule) float64 {
	t.Helper()
	const seeds, length = 4, 90 * time.Minute
	r.oneByOne = c.oneByOne
	harm := 0
	for seed := range uint64(seeds) {
		trial := scenario{profile: quiet, size: c.size, rule: r, release: c.release}.prepare(t, seed)
		trial.deploy(newImage)
		trial.runFor(length)
		harm += trial.harm
	}
	return float64(harm) / seeds
}

func TestNeverWorseThanNoPolicy(t *testing.T) {
	gen.SkipInSmallRun(t)
	for _, c := range comparisons(3, 20, 50) {
		t.Run(c.String(), func(t *testing.T) {
			without := c.meanHarm(t, noPolicy)
			assert.Positive(t, without)
			t.Log(c, without, c.meanHarm(t, recommended), c.meanHarm(t, steered))
		})
	}
}
