package dump

import (
	"fmt"
)

// position says where an object is in a dump.
type position struct {
	File     string
	Document int    // from 1
	Item     string // in a list, such as "items[3]"; empty if the object is not in a list
	Line     int    // in which the object begins, from 1; zero if it is unknown
}

// String returns text such as "dump.yaml: document 1: items[3] (line 70)".
func (p position) String() string {
	text := fmt.Sprintf("%s: document %d", p.File, p.Document)
	if p.Item != "" {
		text += ": " + p.Item
	}
	if p.Line > 1 {
		text += fmt.Sprintf(" (line %d)", p.Line)
	}
	return text
}

// objectError reports an invalid object.
type objectError struct {
	Place     position
	Kind      string // empty if unknown
	Namespace string // empty if unknown, and for a Node
	Name      string // empty if unknown
	Err       error
}

func (e *objectError) Error() string {
	text := e.Place.String() + ": "
	if e.Kind != "" {
		text += e.Kind + " "
	}
	if e.Name != "" && e.Namespace != "" {
		text += e.Namespace + "/"
	}
	if e.Name != "" {
		text += e.Name + ": "
	}
	return text + e.Err.Error()
}

// Unwrap returns the cause.
func (e *objectError) Unwrap() error { return e.Err }

// scope returns the DaemonSets whose plans could need the invalid object: one, those of a namespace, or all of them.
func (e *objectError) scope() identity {
	switch e.Kind {
	case daemonSetKind:
		return identity{kind: daemonSetKind, namespace: e.Namespace, name: e.Name}
	case podKind, revisionKind:
		return identity{namespace: e.Namespace}
	}
	return identity{}
}

// errorsByDaemonSet returns a function that joins the errors of the objects that the plan for a DaemonSet could need.
func errorsByDaemonSet(invalid []*objectError) func(DaemonSet) error {
	byScope := map[identity][]*objectError{}
	for _, e := range invalid {
		byScope[e.scope()] = append(byScope[e.scope()], e)
	}
	all := byScope[identity{}]
	delete(byScope, identity{}) // because the namespace of an invalid DaemonSet can be empty
	return func(ds DaemonSet) error {
		own := identity{kind: daemonSetKind, namespace: ds.Namespace, name: ds.Name}
		return join(byScope[own], byScope[identity{namespace: ds.Namespace}], all)
	}
}

// maxJoined is the most errors that join includes, because every pod of a dump can be invalid.
const maxJoined = 3

// join returns the errors as one error with one line, or nil if there are none.
func join(lists ...[]*objectError) error {
	var first []*objectError
	total := 0
	for _, list := range lists {
		first = append(first, list[:min(len(list), maxJoined-len(first))]...)
		total += len(list)
	}
	if total == 0 {
		return nil
	}
	var joined error = first[0]
	for _, e := range first[1:] {
		joined = fmt.Errorf("%w; %w", joined, e)
	}
	if total > maxJoined {
		return fmt.Errorf("%w; and %d more", joined, total-maxJoined)
	}
	return joined
}
