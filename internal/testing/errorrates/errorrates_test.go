package errorrates_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/internal/testing/gen"
)

// storm has so much noise that each kind occurs in a short trial.
var storm = profile{
	name: "storm", sick: 0.1, latent: 0.1, dead: 0.1, outages: 2, pullErrors: 0.3,
	removals: 0.5, deaths: 0.2, reboots: 1, crashes: 0.5, sickenings: 0.2,
}

func TestGoodReleasesFinish(t *testing.T) {
	gen.SkipInSmallRun(t)
	for _, test := range []struct {
		give        scenario
		seeds       uint64
		wantAtLeast int // less than all, because a few good releases fail in any large sample
	}{
		{give: scenario{profile: calm, size: 10, rule: recommended}, seeds: 8, wantAtLeast: 8},
		{give: scenario{profile: spot, size: 100, rule: recommended}, seeds: 8, wantAtLeast: 7},
		{give: scenario{profile: spot, size: 100, rule: steered}, seeds: 4, wantAtLeast: 3},
		{give: scenario{profile: spot, size: 1000, rule: recommended}, seeds: 1, wantAtLeast: 1},
	} {
		test.give.release = good
		t.Run(test.give.String(), func(t *testing.T) {
			got := test.give.measure(t, 0, test.seeds)
			require.GreaterOrEqual(t, got.correct, test.wantAtLeast, "seeds by ending: %v", got.wrong)
			require.Zero(t, got.harm)
			if test.give.profile == spot {
				requireNoise(t, got, "sick node", "dead node", "removal", "new node", "reboot")
			}
		})
	}
}

// TestWithoutPolicy shows that the noise, and nothing else, keeps "kubectl rollout status" from ending.
func TestWithoutPolicy(t *testing.T) {
	s := scenario{profile: quiet, size: 10, rule: noPolicy, release: good}
	got := s.measure(t, 0, 4)
	require.Empty(t, got.wrong)
	require.Empty(t, got.noise)

	s.profile, s.size = spot, 100
	require.NotEmpty(t, s.measure(t, 0, 2).wrong[neverComplete])
}

func TestBadReleasesStop(t *testing.T) {
	for _, test := range []struct {
		why        string
		give       release
		rule       rule
		wantAtMost int // harmed nodes in one trial
	}{
		{why: "the canary, and nodes that join meanwhile", give: crash, rule: recommended, wantAtMost: 5},
		{why: "the crash comes within bakeTime", give: lateCrash, rule: recommended, wantAtMost: 5},
		{why: "a dead canary is a failure", give: killsNode, rule: recommended, wantAtMost: 5},
		{why: "at most the budget", give: onePool, rule: recommended, wantAtMost: 10},
		{why: "at most the budget", give: fewNodes, rule: recommended, wantAtMost: 10},
		{why: "a rollback saves the first batches", give: killsAfterBake, rule: recommended, wantAtMost: 25},
		{why: "the batches before the canary fails", give: crashesAfterBake, rule: recommended, wantAtMost: 55},
		{why: "without a rollback, new nodes get the release", give: lateCrash, rule: steered, wantAtMost: 10},
	} {
		s := scenario{profile: spot, size: 100, rule: test.rule, release: test.give}
		t.Run(s.String(), func(t *testing.T) {
			got := s.measure(t, 0, uint64(gen.Sample(3)))
			require.Empty(t, got.wrong)
			require.GreaterOrEqual(t, got.harm, got.trials, "the release must reach a working node")
			require.LessOrEqual(t, got.worstHarm, test.wantAtMost, test.why)
		})
	}
}

func TestLateCrashHarmsMoreWithoutPolicy(t *testing.T) {
	s := scenario{profile: calm, size: 40, rule: recommended, release: lateCrash}
	with := s.measure(t, 0, 2)
	s.rule = noPolicy
	require.Positive(t, with.harm)
	require.Greater(t, s.measure(t, 0, 2).harm, 10*with.harm)
}

func TestCanaryInEachPool(t *testing.T) {
	s := scenario{profile: quiet, size: 50, rule: perPool, release: onePool}
	for seed := range uint64(4) {
		got := s.run(t, seed)
		require.Equal(t, rolledBack, got.ending, "seed %d", seed)
		require.Equal(t, 1, got.harm, "seed %d", seed)
	}
	s.rule = recommended
	require.Greater(t, s.measure(t, 0, 4).worstHarm, 1, "a single canary can miss the pool")
}

func TestNoise(t *testing.T) {
	s := scenario{profile: storm, size: 30, rule: noPolicy, release: good}
	got := s.measure(t, 0, 2)
	requireNoise(t, got, "sick node", "latent node", "dead node", "removal", "new node", "death", "reboot", "rough boot",
		"single crash", "sickening", "pull error", "zone outage")
	require.Equal(t, got, s.measure(t, 0, 2), "the same seeds give the same result")
}

func requireNoise(t *testing.T, got tally, kinds ...string) {
	t.Helper()
	for _, kind := range kinds {
		require.Positive(t, got.noise[kind], "%s, in %v", kind, got.noise)
	}
}
