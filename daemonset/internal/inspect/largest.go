package inspect

import (
	"cmp"
	"slices"
)

// Largest keeps the four largest groups of each label, in their order, so that no message can make a text grow with the nodes.
// It combines the other groups into one for each label. The groups must not be empty.
func Largest[T any](groups [][]T, label func(*T) string) (kept, others [][]T) {
	const perLabel = 4
	bySize := slices.Clone(groups)
	slices.SortStableFunc(bySize, func(a, b []T) int { return cmp.Compare(len(b), len(a)) })
	counts, ranks := map[string]int{}, map[*T]int{}
	for _, g := range bySize {
		key := label(&g[0])
		counts[key]++
		ranks[&g[0]] = counts[key]
	}
	var rest []T
	for _, g := range groups {
		if ranks[&g[0]] <= perLabel {
			kept = append(kept, g)
		} else {
			rest = append(rest, g...)
		}
	}
	return kept, GroupBy(rest, label)
}
