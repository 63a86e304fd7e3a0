package expectations_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/expectations"
)

var (
	start = time.Date(2026, 3, 10, 12, 0, 0, 0, time.UTC)
	pod   = expectations.Object{Kind: "Pod", NamespacedName: types.NamespacedName{Namespace: "demo", Name: "agent"}}
)

// TestUnsatisfied checks which state of the cache shows a write.
func TestUnsatisfied(t *testing.T) {
	type expecting = func(*expectations.Expectations)
	created := func(e *expectations.Expectations) { e.ExpectCreation(pod, start); e.Created(pod, "new") }
	deleted := func(e *expectations.Expectations) { e.ExpectDeletion(pod, "old", start) }
	updated := func(e *expectations.Expectations) { e.ExpectUpdate(pod, "7", start) }
	for name, test := range map[string]struct {
		expect  expecting
		cached  *metav1.ObjectMeta
		waiting bool
	}{
		"creation, no object":              {created, nil, true},
		"creation, old object, same name":  {created, &metav1.ObjectMeta{UID: "old"}, true},
		"creation, new object":             {created, &metav1.ObjectMeta{UID: "new"}, false},
		"deletion, object still exists":    {deleted, &metav1.ObjectMeta{UID: "old"}, true},
		"deletion, object is terminating":  {deleted, &metav1.ObjectMeta{UID: "old", DeletionTimestamp: &metav1.Time{Time: start}}, false},
		"deletion, no object":              {deleted, nil, false},
		"deletion, recreated object":       {deleted, &metav1.ObjectMeta{UID: "new"}, false},
		"update, older version":            {updated, &metav1.ObjectMeta{ResourceVersion: "6"}, true},
		"update, same version":             {updated, &metav1.ObjectMeta{ResourceVersion: "7"}, false},
		"update, object was deleted since": {updated, nil, false},
	} {
		var e expectations.Expectations
		test.expect(&e)
		o, waiting := e.Unsatisfied(start, func(expectations.Object) *metav1.ObjectMeta { return test.cached })
		require.Equal(t, test.waiting, waiting, name)
		if waiting {
			require.Equal(t, pod, o, name)
		}
	}
}

// TestDeleteEvents covers objects that are deleted before the cache shows them.
func TestDeleteEvents(t *testing.T) {
	for name, test := range map[string]struct {
		before, after types.UID // of deleted objects with this name, before and after the response
		waiting       bool
	}{
		"new object, before the response": {before: "new"},
		"new object, after the response":  {after: "new"},
		"old object, before the response": {before: "old", waiting: true},
		"old object, after the response":  {after: "old", waiting: true},
	} {
		var e expectations.Expectations
		e.ExpectCreation(pod, start)
		if test.before != "" {
			e.Deleted(pod, test.before)
		}
		e.Created(pod, "new")
		if test.after != "" {
			e.Deleted(pod, test.after)
		}
		require.Equal(t, test.waiting, waits(&e, start), name)
	}
}

func TestTimeout(t *testing.T) {
	var e expectations.Expectations
	e.ExpectCreation(pod, start)
	e.Created(pod, "new")
	require.True(t, waits(&e, start.Add(5*time.Minute-1)))
	require.True(t, waits(&e, start.Add(-24*time.Hour)), "a clock that is set back does not end the wait")
	require.False(t, waits(&e, start.Add(-24*time.Hour+5*time.Minute)), "and does not make it longer")
}

func waits(e *expectations.Expectations, now time.Time) bool {
	_, ok := e.Unsatisfied(now, func(expectations.Object) *metav1.ObjectMeta { return nil })
	return ok
}

func TestGenerateName(t *testing.T) {
	cache := map[expectations.Object]*metav1.ObjectMeta{}
	get := func(o expectations.Object) *metav1.ObjectMeta { return cache[o] }
	unnamed, deadline := pod, start.Add(5*time.Minute)
	unnamed.Name = ""

	var e expectations.Expectations
	e.ExpectCreation(unnamed, start)
	e.ExpectCreation(unnamed, start)
	require.Equal(t, expectations.Pending{Creates: 2, Deadline: deadline}, e.Pending(start, get))
	e.Created(unnamed, "")
	require.Equal(t, 1, e.Pending(start, get).Creates, "one create has failed")
	e.Created(pod, "new")
	require.Equal(t, 1, e.Pending(start, get).Creates, "the cache lacks the other pod")
	cache[pod] = &metav1.ObjectMeta{UID: "new"}
	require.Zero(t, e.Pending(start, get))

	clear(cache)
	e.Created(pod, "new")
	require.Zero(t, e.Pending(start, get), "no create is left to which the response could belong")
	e.ExpectCreation(unnamed, start)
	e.ExpectCreation(unnamed, start)
	e.Created(unnamed, "other")
	require.Equal(t, 2, e.Pending(start, get).Creates, "without the stored name, no cache can show the pod")
	require.Zero(t, e.Pending(deadline, get))
}

func TestPendingDeletes(t *testing.T) {
	var e expectations.Expectations
	for _, name := range []string{"c", "a", "gone", "b"} {
		e.ExpectDeletion(expectations.Object{Kind: "Pod", NamespacedName: types.NamespacedName{Name: name}}, types.UID(name), start)
	}
	pending := e.Pending(start, func(o expectations.Object) *metav1.ObjectMeta {
		if o.Name == "gone" {
			return nil
		}
		return &metav1.ObjectMeta{UID: types.UID(o.Name)}
	})
	require.Equal(t, expectations.Pending{Deletes: []types.UID{"a", "b", "c"}, Deadline: start.Add(5 * time.Minute)}, pending)
}
