package crd_test

import (
	"reflect"
	"testing"
	"time"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/status"
	"github.com/daemonplan/daemonplan/rollout/policy"
	"github.com/stretchr/testify/assert"
	"k8s.io/apimachinery/pkg/util/intstr"

	v1 "github.com/daemonplan/daemonplan/examples/e2e/crd/testdata/v1"
)

// TestDeepCopies fails for a new field that a copy forgets or shares.
func TestDeepCopies(t *testing.T) {
	parts := filled[v1.Parts]()
	copied := parts.DeepCopy()
	assert.Equal(t, filled[v1.Parts](), *copied)
	assertSeparate(t, "Parts", reflect.ValueOf(parts), reflect.ValueOf(*copied))

	new(policy.Spec).DeepCopyInto(&parts.Spec)
	assert.Zero(t, parts.Spec)
	assert.Equal(t, &daemonset.Rollout{}, new(daemonset.Rollout).DeepCopy())
	assert.Nil(t, (*policy.Spec)(nil).DeepCopy())
	assert.Nil(t, (*daemonset.Rollout)(nil).DeepCopy())
	assert.Nil(t, (*status.Problem)(nil).DeepCopy())
}

func assertSeparate(t *testing.T, path string, a, b reflect.Value) {
	t.Helper()
	if kind := a.Kind(); kind == reflect.Pointer || kind == reflect.Slice || kind == reflect.Map {
		assert.NotEqual(t, a.Pointer(), b.Pointer(), path)
	}
	switch kind := a.Kind(); {
	case kind == reflect.Pointer:
		assertSeparate(t, path, a.Elem(), b.Elem())
	case kind == reflect.Slice:
		assertSeparate(t, path, a.Index(0), b.Index(0))
	case kind == reflect.Map:
		assertSeparate(t, path, a.MapIndex(a.MapKeys()[0]), b.MapIndex(a.MapKeys()[0]))
	case kind == reflect.Struct && a.Type() != reflect.TypeFor[time.Time]():
		for i := range a.NumField() {
			assertSeparate(t, path+"."+a.Type().Field(i).Name, a.Field(i), b.Field(i))
		}
	}
}

// filled returns a value in which no field is zero, and each list and map has one entry.
func filled[T any]() (value T) {
	fill(reflect.ValueOf(&value).Elem())
	return value
}

func fill(v reflect.Value) {
	switch kind := v.Kind(); {
	case v.Type() == reflect.TypeFor[time.Time]():
		v.Set(reflect.ValueOf(time.Date(2026, 1, 2, 3, 4, 5, 6, time.UTC)))
	case v.Type() == reflect.TypeFor[intstr.IntOrString]():
		v.Set(reflect.ValueOf(intstr.FromString("1%")))
	case kind == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem())
	case kind == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fill(v.Index(0))
	case kind == reflect.Map:
		entry := reflect.New(v.Type().Elem()).Elem()
		fill(entry)
		v.Set(reflect.MakeMap(v.Type()))
		v.SetMapIndex(reflect.ValueOf("a"), entry)
	case kind == reflect.Struct:
		for _, field := range v.Fields() {
			fill(field)
		}
	case kind == reflect.String:
		v.SetString("a")
	case kind == reflect.Bool:
		v.SetBool(true)
	default:
		v.SetInt(1)
	}
}
