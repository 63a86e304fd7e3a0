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

// affects reports whether the plan for a DaemonSet could need the invalid object. An object of an unknown kind affects all
// DaemonSets.
func (e *objectError) affects(ds DaemonSet) bool {
	switch e.Kind {
	case daemonSetKind:
		return e.Namespace == ds.Namespace && e.Name == ds.Name
	case podKind, revisionKind:
		return e.Namespace == "" || e.Namespace == ds.Namespace
	}
	return true
}

// maxJoined is the most errors that join includes, because every pod of a dump can be invalid.
const maxJoined = 3

// join returns the errors as one error with one line, or nil if there are none.
func join(list []*objectError) error {
	var joined error
	for i, e := range list {
		switch i {
		case 0:
			joined = e
		case maxJoined:
			return fmt.Errorf("%w; and %d more", joined, len(list)-i)
		default:
			joined = fmt.Errorf("%w; %w", joined, e)
		}
	}
	return joined
}
