package dump

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	"k8s.io/apimachinery/pkg/api/equality"
)

// store adds decoded objects.
func (c *Cluster) store(found content) {
	if c.known == nil {
		c.known = map[identity]*entry{}
		c.pods = map[string][]*corev1.Pod{}
		c.revisions = map[string][]*appsv1.ControllerRevision{}
	}
	for _, e := range found.invalid {
		if e.Kind == eventKind { // no plan needs it
			c.notes = append(c.notes, e.Error()+"; the event is skipped")
		} else {
			c.invalid = append(c.invalid, e)
		}
	}
	for _, e := range found.skippedClasses {
		c.notes, c.skippedClass = append(c.notes, e.Error()+"; the PriorityClass is skipped"), true
	}
	for _, e := range found.entries {
		if e.id.kind == daemonSetKind && e.object.GetUID() != "" {
			c.stored++
		}
		c.storeEntry(e)
	}
}

func (c *Cluster) storeEntry(e *entry) {
	switch first := c.known[e.id]; {
	case first == nil:
		c.storeNew(e)
	case c.areEqual(first.object, e.object):
	case e.id.kind == classKind:
		c.storeClassAgain(first, e)
	default:
		c.storeAgain(first, e)
	}
}

func (c *Cluster) storeNew(e *entry) {
	c.known[e.id] = e
	switch obj := e.object.(type) {
	case *appsv1.DaemonSet:
		c.daemonSets = append(c.daemonSets, obj)
	case *corev1.Node:
		c.nodes = append(c.nodes, obj)
	case *corev1.Pod:
		c.pods[obj.Namespace] = append(c.pods[obj.Namespace], obj)
	case *appsv1.ControllerRevision:
		c.revisions[obj.Namespace] = append(c.revisions[obj.Namespace], obj)
	case *corev1.Event:
		c.events = append(c.events, obj)
	case *schedulingv1.PriorityClass:
		c.classes = append(c.classes, obj)
	}
}

// storeAgain keeps the newer copy of an object.
func (c *Cluster) storeAgain(first, second *entry) {
	for _, pair := range [][2]*entry{{first, second}, {second, first}} {
		if manifest, state := pair[0], pair[1]; manifest.isManifest && manifest.object.GetUID() == "" && state.object.GetUID() != "" {
			if note := "skipped the manifest " + manifest.place.File; !slices.Contains(c.notes, note) {
				c.notes = append(c.notes, note)
			}
			first.become(state)
			return
		}
	}
	order, err := compareCopies(first.object, second.object)
	switch {
	case first.id.kind == eventKind: // no plan depends on it
	case order == 0:
		err = fmt.Errorf("differs from the one in %s: %w", first.place, cmp.Or(err, errNoOrder))
		c.invalid = append(c.invalid, second.id.errorAt(second.place, err))
	case !first.hasCopies:
		first.hasCopies = true
		c.changed++
	}
	if order < 0 {
		first.become(second)
	}
}

// areEqual ignores the fields that Trim drops, because collectors omit or redact them in some copies of an object.
func (c *Cluster) areEqual(a, b object) bool {
	if !c.Trim {
		a, b = trimmedCopy(a), trimmedCopy(b)
	}
	return equality.Semantic.DeepEqual(a, b)
}

// become takes the value of another copy. The lists point to the object of the first one.
func (e *entry) become(other *entry) {
	reflect.ValueOf(e.object).Elem().Set(reflect.ValueOf(other.object).Elem())
	e.place, e.text = other.place, other.text
}
