package errorrates_test

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/daemonplan/daemonplan/internal/testing/gen"
)

// tally sums up the trials of a scenario.
type tally struct {
	trials, correct int
	harmless        int // trials of a bad release that harmed no node; no other field counts them
	harm, worstHarm int
	duration        time.Duration       // of the correct trials
	wrong           map[string][]uint64 // seeds by ending
	noise           map[string]int
}

func (s scenario) measure(tb testing.TB, first, seeds uint64) tally {
	tb.Helper()
	sum := tally{wrong: map[string][]uint64{}, noise: map[string]int{}}
	for seed := first; seed < first+seeds; seed++ {
		r := s.run(tb, seed)
		if !s.release.isGood() && r.harm == 0 {
			sum.harmless++
			continue
		}
		sum.trials++
		sum.harm, sum.worstHarm = sum.harm+r.harm, max(sum.worstHarm, r.harm)
		if r.correct {
			sum.correct++
			sum.duration += r.duration
		} else {
			sum.wrong[r.ending] = append(sum.wrong[r.ending], seed)
		}
		for name, count := range r.noise {
			sum.noise[name] += count
		}
	}
	return sum
}

// BenchmarkErrorRates compares the recommended policy with an update without a policy.
func BenchmarkErrorRates(b *testing.B) { benchmark(b, releases, noPolicy, recommended) }

// BenchmarkVariants measures the recommended policy with steering, with one canary in each pool, and with tolerateFailed: 1.
func BenchmarkVariants(b *testing.B) { benchmark(b, releases, steered, perPool, tolerant) }

// BenchmarkDisguised measures what the excuses of the recommended policy cost.
func BenchmarkDisguised(b *testing.B) { benchmark(b, disguised, recommended) }

func benchmark(b *testing.B, kinds []release, rules ...rule) {
	b.Helper()
	first, seeds := gen.SeedRange(200)
	for _, p := range []profile{calm, spot} {
		for _, size := range []int{1, 2, 3, 5, 10, 20, 100, 1000} {
			for _, rule := range rules {
				for _, release := range kinds {
					s := scenario{profile: p, size: size, rule: rule, release: release, trace: seeds == 1}
					b.Run(s.String(), func(b *testing.B) {
						var sum tally
						for b.Loop() {
							sum = s.measure(b, uint64(first), s.trials(uint64(seeds)))
						}
						sum.report(b, release)
					})
				}
			}
		}
	}
}

// trials returns how many of the seeds the benchmark runs. Most time goes to good releases with a policy, whose errors are rare.
func (s scenario) trials(seeds uint64) uint64 {
	switch {
	case s.trace:
		return 1
	case s.size > 100:
		seeds /= 10
	case s.size <= 20:
		seeds *= 5
	}
	if !s.release.isGood() {
		seeds /= 4
	}
	if s.rule == noPolicy {
		seeds /= 2
	}
	return max(1, seeds)
}

func (sum tally) report(b *testing.B, r release) {
	b.Helper()
	trials := float64(sum.trials)
	b.ReportMetric(0, "ns/op") // hides it
	b.ReportMetric(trials, "trials")
	if r.isGood() {
		b.ReportMetric(100*float64(sum.correct)/trials, "%finished")
		b.ReportMetric(100*float64(len(sum.wrong[neverComplete]))/trials, "%only-updated")
		b.ReportMetric(sum.duration.Minutes()/float64(max(1, sum.correct)), "minutes")
	} else {
		b.ReportMetric(float64(sum.harmless), "harmless")
		b.ReportMetric(100*float64(sum.correct)/trials, "%stopped")
		b.ReportMetric(float64(sum.harm)/trials, "harmed-mean")
		b.ReportMetric(float64(sum.worstHarm), "harmed-max")
	}
	for _, ending := range slices.Sorted(maps.Keys(sum.wrong)) {
		seeds := sum.wrong[ending]
		b.Logf("%s: %d, such as the seeds %v", ending, len(seeds), seeds[:min(len(seeds), 8)])
	}
}
