package dump

import (
	"encoding/json"
	"reflect"

	kjson "k8s.io/apimachinery/pkg/util/json"
)

// Typos returns an error that names the unknown fields and enum values of objects without a resourceVersion. Other objects
// come from an API server, which can be newer than this program.
func (c *Cluster) Typos() error {
	return c.typosWhere(func(e *entry) bool { return e.object.GetResourceVersion() == "" && e.text != nil })
}

// NodeTypos is Typos for a file of Nodes that someone wrote or edited, with or without a resourceVersion.
func (c *Cluster) NodeTypos() error {
	return c.typosWhere(func(e *entry) bool { return e.id.kind == nodeKind })
}

func (c *Cluster) typosWhere(isTyped func(*entry) bool) error {
	var list []*objectError
	for _, e := range c.entries() {
		if isTyped(e) && e.id.kind != classKind { // a class must not make an input fail
			list = append(list, e.typos(nil)...)
		}
	}
	return join(list)
}

// typos returns the unknown fields and values of an object, except those that the live object has too. That can be nil.
func (e *entry) typos(live *entry) []*objectError {
	accepted := map[string]bool{}
	for _, u := range live.unknowns() {
		accepted[childPath(u.in.Name(), u.name)] = true
	}
	var list []*objectError
	root := reflect.TypeOf(e.object).Elem()
	for _, u := range e.unknowns() {
		if !accepted[childPath(u.in.Name(), u.name)] {
			list = append(list, &objectError{
				Place: e.place, Kind: root.Name(), Namespace: e.object.GetNamespace(), Name: e.object.GetName(), Err: &typoError{u, root},
			})
		}
	}
	return list
}

func (e *entry) unknowns() []unknown {
	if e == nil {
		return nil
	}
	text := e.text
	if text == nil {
		text, _ = json.Marshal(e.object) // it still has the enum values
	}
	var document map[string]any
	_ = kjson.Unmarshal(text, &document) // the reader has decoded it before
	if e.object.GetResourceVersion() != "" {
		delete(document, "status") // the server wrote it
	}
	return findUnknown(document, reflect.TypeOf(e.object).Elem(), "")
}

// typoError searches the right form only if it is printed, because a file can have many mistakes.
type typoError struct {
	unknown
	root reflect.Type
}

func (e *typoError) Error() string { return e.describe(e.root) }
