package promises_test

import (
	"math/rand/v2"
	"slices"
)

type dice struct{ *rand.Rand }

func (d dice) chance(percent int) bool { return d.IntN(100) < percent }

func pick[T any](d dice, values ...T) T { return values[d.IntN(len(values))] }

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func find[T any](list []*T, matches func(*T) bool) *T {
	if i := slices.IndexFunc(list, matches); i >= 0 {
		return list[i]
	}
	return nil
}

func count[T any](list []T, matches func(T) bool) (sum int) {
	for _, v := range list {
		if matches(v) {
			sum++
		}
	}
	return sum
}

func filter[T any](list []T, matches func(T) bool) (result []T) {
	for _, v := range list {
		if matches(v) {
			result = append(result, v)
		}
	}
	return result
}

// replace returns a changed copy of the list. If from is nil it adds an element, and if to is nil it removes one.
func replace[T any](list []*T, from, to *T) []*T {
	if from == nil {
		return append(slices.Clip(list), to)
	}
	list = slices.Clone(list)
	list[slices.Index(list, from)] = to
	return slices.DeleteFunc(list, func(v *T) bool { return v == nil })
}

func without(set []string, element string) []string {
	if !slices.Contains(set, element) {
		return set
	}
	return filter(set, func(v string) bool { return v != element })
}

// with returns the set with one more element, and leaves the argument as it is.
func with[T comparable](set []T, element T) []T {
	if slices.Contains(set, element) {
		return set
	}
	return append(slices.Clip(set), element)
}
