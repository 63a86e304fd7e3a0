package gen

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strconv"
	"testing"
)

// These environment variables say how much the tests search.
const (
	seedsVariable = "DAEMONPLAN_SEEDS" // "more", "all", or a number for the tests that call SeedRange
	firstVariable = "DAEMONPLAN_FIRST_SEED"
)

// selectedSeeds returns the value of seedsVariable. It panics for an invalid one, because the tests would pass with too few seeds.
func selectedSeeds() string {
	text := os.Getenv(seedsVariable)
	if n, err := strconv.Atoi(text); (err == nil && n > 0) || slices.Contains([]string{"", "more", "all"}, text) {
		return text
	}
	panic(fmt.Sprintf("%s is %q, but must be more, all or a positive number", seedsVariable, text))
}

// IsSmallRun reports whether no environment variable selects seeds, as in the command of the README.
func IsSmallRun() bool { return selectedSeeds() == "" && os.Getenv(firstVariable) == "" }

// SkipInSmallRun leaves a test to the gate. It is for a search that needs all its cases, and for a test with very large input.
func SkipInSmallRun(t *testing.T) {
	t.Helper()
	if IsSmallRun() {
		t.Skip("a small run leaves this out; set " + seedsVariable + "=more")
	}
}

// IsFullRun reports whether DAEMONPLAN_SEEDS is "all".
func IsFullRun() bool { return selectedSeeds() == "all" }

// Seeds returns how many seeds a property test runs: all in a full run, and otherwise few.
func Seeds(few, all int) int {
	if IsFullRun() {
		return all
	}
	return few
}

// SeedRange returns the numbers in DAEMONPLAN_FIRST_SEED and DAEMONPLAN_SEEDS. Without them, it returns zero and the usual count.
func SeedRange(usual int) (first, count int) {
	first, err := strconv.Atoi(cmp.Or(os.Getenv(firstVariable), "0"))
	if err != nil || first < 0 {
		panic(fmt.Sprintf("%s is %q, but must be a number from 0", firstVariable, os.Getenv(firstVariable)))
	}
	if count, err = strconv.Atoi(selectedSeeds()); err != nil {
		return first, usual
	}
	return first, count
}

// Stride returns 20 in a small run, in which slow tests play one of 20 seeds or cells. Otherwise it returns 1.
func Stride() int {
	if IsSmallRun() {
		return 20
	}
	return 1
}

// Sample returns n, or a twentieth of n in a small run. It rounds up.
func Sample(n int) int { return (n + Stride() - 1) / Stride() }

// SampleOf returns a copy of cells, or every 20th cell in a small run.
func SampleOf[T any](cells []T) (kept []T) {
	for chunk := range slices.Chunk(cells, Stride()) {
		kept = append(kept, chunk[0])
	}
	return kept
}

// Missing returns the cases that a test has never seen. A small run can miss rare cases, so there Missing returns nil
// if three quarters of the cases have occurred.
func Missing[T comparable](seen map[T]int, cases ...T) []T {
	missing := slices.DeleteFunc(slices.Clone(cases), func(c T) bool { return seen[c] > 0 })
	if IsSmallRun() && len(missing) <= len(cases)/4 {
		return nil
	}
	return missing
}
