// Package deepcopy helps to write the methods that the code of controller-gen calls.
package deepcopy

// Of returns a copy of a value, or nil for nil. The copy is deep if the type has the method DeepCopyInto.
func Of[T any](in *T) *T {
	if in == nil {
		return nil
	}
	out := *in
	if deep, ok := any(in).(interface{ DeepCopyInto(out *T) }); ok {
		deep.DeepCopyInto(&out)
	}
	return &out
}
