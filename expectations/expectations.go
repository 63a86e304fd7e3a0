// Package expectations remembers the writes that a cache does not show yet.
//
// A cache is always a little older than the API server. A controller that plans before the cache shows its
// own writes creates the same pods twice. It therefore records every write in [Expectations], and waits
// until the cache shows all of them.
//
// Kubernetes counts creations and deletions. This package remembers which objects they concern, so that a
// late event of an earlier write never satisfies the expectation of a new one.
package expectations

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/resourceversion"
)

// timeout is how long a controller waits for its cache, as in Kubernetes v1.37.2.
const timeout = 5 * time.Minute

// Object identifies an object in a cluster.
type Object struct {
	Kind string
	types.NamespacedName
}

// Expectations contains the writes of a controller that its cache may not show yet. The zero value is
// empty. It is not safe for concurrent use.
type Expectations struct {
	writes   map[Object]write
	deadline time.Time
}

// write is the last write to one object.
type write struct {
	uid     types.UID // of the created or deleted object; empty for an update, and before the response to a create
	deletes bool
	updated string    // resource version after an update
	removed types.UID // last object with this name that was deleted before the response to the create
	unnamed int       // creates with generateName that wait for their response; only for an object without a name
}

// ExpectCreation records that the caller creates an object. The caller must call it before it sends the
// request, because the cache can show the object, and even its deletion, before the response arrives. After
// the response, the caller must call [Expectations.Created].
//
// With generateName, leave the name empty, and pass the stored name to Created. If that object is deleted before the response
// arrives, the caller waits for five minutes.
func (e *Expectations) ExpectCreation(o Object, now time.Time) {
	var w write
	if o.Name == "" {
		w.unnamed = e.writes[o].unnamed + 1
	}
	e.expect(o, w, now)
}

// Created records the UID of a created object, so that an older object with the same name does not satisfy
// the expectation. If the create failed, the UID is empty. With generateName, o needs the stored name; without it, the
// expectation lasts for five minutes.
func (e *Expectations) Created(o Object, uid types.UID) {
	switch w, ok := e.writes[o]; {
	case !ok || w.unnamed > 0:
		e.createdUnnamed(o, uid)
	case uid == "" || uid == w.removed:
		delete(e.writes, o)
	default:
		w.uid = uid
		e.writes[o] = w
	}
}

// createdUnnamed records the response to a create with generateName, if there is one.
func (e *Expectations) createdUnnamed(o Object, uid types.UID) {
	request := o
	request.Name = ""
	waiting := e.writes[request].unnamed
	if waiting == 0 || uid != "" && o.Name == "" {
		return
	}
	delete(e.writes, request)
	if waiting > 1 {
		e.writes[request] = write{unnamed: waiting - 1}
	}
	if uid != "" {
		e.writes[o] = write{uid: uid}
	}
}

// Deleted records a delete event. No cache will show the object again.
func (e *Expectations) Deleted(o Object, uid types.UID) {
	w, ok := e.writes[o]
	switch {
	case !ok:
	case w.uid == uid:
		delete(e.writes, o)
	default:
		w.removed = uid
		e.writes[o] = w
	}
}

// ExpectUpdate records an update after which the object has this resource version.
func (e *Expectations) ExpectUpdate(o Object, resourceVersion string, now time.Time) {
	e.expect(o, write{updated: resourceVersion}, now)
}

// ExpectDeletion records the deletion of the object with this UID. A terminating object counts as deleted.
func (e *Expectations) ExpectDeletion(o Object, uid types.UID, now time.Time) {
	e.expect(o, write{uid: uid, deletes: true}, now)
}

func (e *Expectations) expect(o Object, w write, now time.Time) {
	if e.writes == nil {
		e.writes = map[Object]write{}
	}
	e.writes[o] = w
	e.deadline = now.Add(timeout)
}

// Unsatisfied returns the first object, by name, whose last write the cache does not show. If ok is false,
// the cache shows all writes, or the caller has waited for five minutes. The function get returns an object
// from the cache, or nil if the cache does not contain it.
func (e *Expectations) Unsatisfied(now time.Time, get func(Object) *metav1.ObjectMeta) (o Object, ok bool) {
	if latest := now.Add(timeout); e.deadline.After(latest) {
		e.deadline = latest // the clock was set back
	}
	if !e.deadline.After(now) {
		clear(e.writes)
	}
	for candidate, w := range e.writes {
		if w.shownBy(get(candidate)) {
			delete(e.writes, candidate)
		} else if !ok || candidate.String() < o.String() {
			o, ok = candidate, true
		}
	}
	return o, ok
}

// shownBy reports whether the cached state of the object is not older than the write.
func (w write) shownBy(cached *metav1.ObjectMeta) bool {
	switch {
	case w.deletes:
		return cached == nil || cached.UID != w.uid || cached.DeletionTimestamp != nil
	case w.updated != "":
		return cached == nil || !Older(cached.ResourceVersion, w.updated)
	}
	return cached != nil && (w.uid == "" || cached.UID == w.uid)
}

// Older reports whether resource version a is older than b. If they cannot be compared, it returns false.
func Older(a, b string) bool {
	order, err := resourceversion.CompareResourceVersion(a, b)
	return err == nil && order < 0
}
