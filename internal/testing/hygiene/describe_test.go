package hygiene_test

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/daemonset"
)

// TestDescribeShowsEveryField checks that each field of a plan has an effect on its text, except for these fields.
func TestDescribeShowsEveryField(t *testing.T) {
	hidden := slices.DeleteFunc(hiddenFields(daemonset.Describe), func(path string) bool {
		return strings.HasPrefix(path, "Rollout.") || // the golden files of users have no such line
			strings.HasPrefix(path, "Nodes[].Placement.Findings[].Contention.") // the detail has the same facts
	})
	require.Equal(t, []string{
		// The text shows only the names of objects. Pods are in the namespace of their DaemonSet.
		"DaemonSetRef.UID",
		"Claims[].Ref.Namespace",
		"Claims[].Ref.UID",
		"Relabels[].Pod.Namespace",
		"Relabels[].Pod.UID",
		"Creates[].Stable", // only for another plan
		"Requests[].Pod.Namespace", "Requests[].Pod.UID", "Requests[].Patch[]",
		"Updates[].Pod.Namespace", "Updates[].Pod.UID", "Updates[].Patch[]",
		"Deletes[].Pod.Namespace", "Deletes[].Pod.UID",
		"Failures[].Owner",
		"Failures[].Create", // never set in a plan
		"SurgeBlocked[]",    // the reports of these nodes contain the reason
		"Nodes[].Pods[].Ref.Namespace",
		"Nodes[].Pods[].Ref.UID",
		"Nodes[].Method.Method.Gate", "Nodes[].Analysis", // as Rollout, which has the key and the phase
		"Warnings[].Ref.Namespace",
		"Warnings[].Ref.UID",
	}, hidden)
}

// hiddenFields returns the exported fields that have no effect on the text of a value. It looks into the structs of this
// module, and into slices and pointers.
func hiddenFields[T any](describe func(T) string) []string {
	hidden := map[string]int{}
	var paths []string
	// A field can be visible only if the other fields are set, or only if they are zero.
	for _, others := range []int{1, 0} {
		var value T
		root := reflect.ValueOf(&value).Elem()
		if others != 0 {
			fill(root, others)
		}
		visitFields(root, "", func(path string, field reflect.Value) {
			fill(field, 1)
			text := describe(value)
			if fill(field, 2); text == describe(value) {
				hidden[path]++
			}
			fill(field, others)
			if others == 0 {
				paths = append(paths, path)
			}
		})
	}
	return slices.DeleteFunc(paths, func(path string) bool { return hidden[path] < 2 })
}

// visitFields calls visit for each field that is not a struct of this module. It visits one element of each slice. An
// empty slice and a nil pointer get an element only during the visit.
func visitFields(v reflect.Value, path string, visit func(string, reflect.Value)) {
	switch {
	case v.Kind() == reflect.Pointer:
		if v.IsNil() {
			v.Set(reflect.New(v.Type().Elem()))
			defer v.SetZero()
		}
		visitFields(v.Elem(), path, visit)
	case v.Kind() == reflect.Slice:
		if v.Len() == 0 {
			v.Set(reflect.MakeSlice(v.Type(), 1, 1))
			defer v.SetZero()
		}
		visitFields(v.Index(0), path+"[]", visit)
	case v.Kind() == reflect.Struct && strings.HasPrefix(v.Type().PkgPath(), module):
		for i := range v.NumField() {
			if field := v.Type().Field(i); field.IsExported() {
				visitFields(v.Field(i), strings.TrimPrefix(path+"."+field.Name, "."), visit)
			}
		}
	default:
		visit(path, v)
	}
}

// fill sets a value and its exported fields. 1 and 2 give different values, and 0 gives the zero value.
func fill(v reflect.Value, number int) {
	v.SetZero()
	if number == 0 {
		return
	}
	switch v.Kind() {
	case reflect.String:
		v.SetString(strings.Repeat("x", number))
	case reflect.Bool:
		v.SetBool(number == 1)
	case reflect.Int, reflect.Int32, reflect.Int64:
		v.SetInt(int64(number))
	case reflect.Uint8:
		v.SetUint(uint64(number))
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem(), number)
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fill(v.Index(0), number)
	case reflect.Map:
		key, element := reflect.New(v.Type().Key()).Elem(), reflect.New(v.Type().Elem()).Elem()
		fill(key, number)
		fill(element, number)
		v.Set(reflect.MakeMap(v.Type()))
		v.SetMapIndex(key, element)
	case reflect.Struct:
		if v.Type() == reflect.TypeFor[time.Time]() {
			v.Set(reflect.ValueOf(time.Time{}.AddDate(number, 0, 0)))
			return
		}
		for i := range v.NumField() {
			if v.Field(i).CanSet() {
				fill(v.Field(i), number)
			}
		}
	}
}

func TestHiddenFields(t *testing.T) {
	type inner struct {
		Flag      bool
		Numbers   map[string]int
		Name      string
		Otherwise string // visible if Name is empty
	}
	type outer struct {
		Until   time.Time
		List    []inner
		Pointer *inner
		Error   error // fill cannot set an interface
	}
	describe := func(o outer) string {
		text := fmt.Sprint(o.Until, o.Pointer != nil && o.Pointer.Flag)
		for _, i := range o.List {
			text += fmt.Sprint(i.Numbers, i.Name)
			if i.Name == "" {
				text += i.Otherwise
			}
		}
		return text
	}
	require.Equal(t, []string{"List[].Flag", "Pointer.Numbers", "Pointer.Name", "Pointer.Otherwise", "Error"}, hiddenFields(describe))
}
