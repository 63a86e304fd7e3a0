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

// lookLikeBadNode has the kinds whose first failure production tolerates, and the size of the cluster from which it does.
// With a budget of 1, they harm one node more than without a policy; see TestOneBadNodeNeedsASecondTry.
var lookLikeBadNode = map[string]int{
	"too-large": 2, "network-pool": 20,
	"one-pool": 50, "few-nodes": 50, "no-image-pool": 50, "late-crash-pool": 50, "network-flaps-pool": 50,
}

func TestNeverWorseThanNoPolicy(t *testing.T) {
	gen.SkipInSmallRun(t)
	sizes := []int{3, 50}
	if gen.IsFullRun() {
		sizes = []int{1, 2, 3, 20, 50}
	}
	for _, c := range comparisons(sizes...) {
		t.Run(c.String(), func(t *testing.T) {
			without := c.meanHarm(t, noPolicy)
			assert.Positive(t, without)
			size, looksAlike := lookLikeBadNode[c.release.name]
			for _, r := range []rule{recommended, steered} {
				with, most := c.meanHarm(t, r), without
				if looksAlike && c.oneByOne && c.size >= size {
					assert.Greater(t, with, without, "%s needs no exception", r.name)
					most++
				}
				assert.LessOrEqual(t, with, most, r.name)
			}
		})
	}
}

// TestOneBadNodeNeedsASecondTry shows what the exceptions pay for. A good release fails on one node as those kinds do on their first.
// With a budget of 1, it finishes only if the next node loses its pod too.
func TestOneBadNodeNeedsASecondTry(t *testing.T) {
	for name, spoil := range map[string]func([]*node){
		"the canary has a full disk":    func(nodes []*node) { nodes[0].pullError = noSpace },
		"new pods crash on a later one": func(nodes []*node) { nodes[5].latent, nodes[5].full = true, false },
	} {
		for r, want := range map[rule]string{noPolicy: stuck, recommended: complete} {
			r.oneByOne = true
			trial := scenario{profile: quiet, size: 50, rule: r, release: good}.prepare(t, 0)
			spoil(trial.inOrder())
			trial.deploy(newImage)
			trial.evaluate()
			assert.Equal(t, want, trial.ending, "%s, with the rule %s", name, r.name)
		}
	}
}
