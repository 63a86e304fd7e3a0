package rollout_test

import (
	"errors"
	"iter"
	"os"
	"reflect"
	"regexp"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/rollout"
)

// The tests in this file fail if a struct gets a field, and a function that lists its fields does not.

func TestAllKeepsEveryField(t *testing.T) {
	bothOrders := func(p rollout.Policy) []rollout.Policy {
		return []rollout.Policy{rollout.All(p, rollout.Policy{}), rollout.All(rollout.All(), p)}
	}
	for field, terms := range withOneField[rollout.Terms]() {
		for _, all := range bothOrders(rollout.Policy{Node: func(*corev1.Node, []rollout.Pod, time.Time) rollout.Terms { return terms }}) {
			assert.Equal(t, terms, all.Node(nil, nil, time.Time{}), "Terms.add drops %s", field)
		}
	}
	for field, pace := range withOneField[rollout.Pace]() {
		pace.Partition = 1 // the reason belongs to a partition
		for _, all := range bothOrders(rollout.Policy{Update: func(rollout.Progress, time.Time) rollout.Pace { return pace }}) {
			assert.Equal(t, pace, all.Update(rollout.Progress{}, time.Time{}), "Pace.and drops %s", field)
		}
	}
	for field, rules := range withOneField[rollout.Rules]() {
		assert.Equal(t, field == "Approved", rollout.Policy{Rules: rules}.IsZero(), "Rules.isZero ignores %s", field) // approvals alone change nothing
		for _, all := range bothOrders(rollout.Policy{Rules: rules}) {
			if field != "Notes" {
				all.Rules.Notes.Err = nil // the sample values need not be valid
			}
			assert.Equal(t, rules, all.Rules, "Rules.and drops %s", field)
		}
	}
}

func TestPaceKeepsFieldsBesideLargerPartition(t *testing.T) {
	larger := rollout.Policy{Update: func(rollout.Progress, time.Time) rollout.Pace { return rollout.Pace{Partition: 2} }}
	for field, pace := range withOneField[rollout.Pace]() {
		all := rollout.All(larger, rollout.Policy{Update: func(rollout.Progress, time.Time) rollout.Pace { return pace }})
		want := pace
		want.Partition, want.Reason = 2, ""
		assert.Equal(t, want, all.Update(rollout.Progress{}, time.Time{}), "Pace.and drops %s", field)
	}
}

func TestRecordEqualReadsEveryField(t *testing.T) {
	for field, record := range withOneField[rollout.Record]() {
		assert.False(t, record.Equal(&rollout.Record{}), "Record.Equal ignores %s, so a plan would not store it", field)
	}
}

// withOneField returns, for each field of a struct, a value in which only that field is set.
func withOneField[T any]() iter.Seq2[string, T] {
	return func(yield func(string, T) bool) {
		for i, field := range reflect.VisibleFields(reflect.TypeFor[T]()) {
			var value T
			if fill(reflect.ValueOf(&value).Elem().Field(i)); !yield(field.Name, value) {
				return
			}
		}
	}
}

func fill(v reflect.Value) {
	switch {
	case v.Type() == reflect.TypeFor[time.Time]():
		v.Set(reflect.ValueOf(time.Unix(1, 0)))
	case v.Type() == reflect.TypeFor[error]():
		v.Set(reflect.ValueOf(errors.ErrUnsupported))
	case v.CanInt(), v.CanUint():
		v.Set(reflect.ValueOf(1).Convert(v.Type()))
	case v.Kind() == reflect.Bool:
		v.SetBool(true)
	case v.Kind() == reflect.String:
		v.SetString("a")
	case v.Kind() == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
	case v.Kind() == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fill(v.Index(0))
	case v.Kind() == reflect.Map:
		v.Set(reflect.MakeMap(v.Type()))
		v.SetMapIndex(reflect.Zero(v.Type().Key()), reflect.Zero(v.Type().Elem()))
	case v.Kind() == reflect.Struct:
		for i := range v.NumField() {
			fill(v.Field(i))
		}
	}
}

func TestEachFieldOfTheRecordIsInOneGroup(t *testing.T) {
	source, err := os.ReadFile("attempt_record.go")
	require.NoError(t, err)
	var grouped, fields []string
	for _, group := range regexp.MustCompile(`//   - [^:]*:([^.]*)`).FindAllStringSubmatch(string(source), -1) {
		grouped = append(grouped, regexp.MustCompile(`\w+`).FindAllString(group[1], -1)...)
	}
	for field := range withOneField[rollout.Record]() {
		fields = append(fields, field)
	}
	assert.ElementsMatch(t, fields, grouped, "the comment of Record")
}
