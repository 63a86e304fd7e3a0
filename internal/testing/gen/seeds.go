package gen

import (
	"os"
	"slices"
)

// Seeds returns how many seeds a property test runs. This is few by default, and all if the environment variable
// DAEMONPLAN_ALL_SEEDS is set.
func Seeds(few, all int) int {
	if os.Getenv("DAEMONPLAN_ALL_SEEDS") != "" {
		return all
	}
	return few
}

// Stride returns 5 in a small run, in which slow tests play one of five seeds or cells. Otherwise it returns 1.
// A run is small unless an environment variable selects seeds, as DAEMONPLAN_MORE_SEEDS does in .ci/run.
func Stride() int {
	for _, variable := range []string{"DAEMONPLAN_MORE_SEEDS", "DAEMONPLAN_ALL_SEEDS", "DAEMONPLAN_SEEDS", "DAEMONPLAN_FIRST_SEED"} {
		if os.Getenv(variable) != "" {
			return 1
		}
	}
	return 5
}

// Sample returns n, or a fifth of n in a small run. It rounds up.
func Sample(n int) int { return (n + Stride() - 1) / Stride() }

// SampleOf returns a copy of cells, or every fifth cell in a small run.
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
	if Stride() > 1 && len(missing) <= len(cases)/4 {
		return nil
	}
	return missing
}
