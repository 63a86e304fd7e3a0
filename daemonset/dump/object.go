package dump

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"path"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

const (
	maxNesting = 8        // of lists in lists, because each level is scanned again
	maxObject  = 16 << 20 // bytes of JSON; etcd stores at most 1.5 MiB by default
	maxValues  = 250_000  // in an object, because a decoded value can take a hundred times the size of its text
)

var (
	errLargeObject = fmt.Errorf("has more than %d MiB or %d values", maxObject>>20, maxValues)
	errNoName      = errors.New("has no metadata.name")
	errOldGroup    = errors.New("is of extensions/v1beta1, which Kubernetes stopped serving in v1.16; want apps/v1")
)

// identity identifies an object in a cluster.
type identity struct{ kind, namespace, name string }

// object is implemented by all kinds of objects.
type object interface {
	metav1.Object
	runtime.Object
}

// entry is an object with its origin.
type entry struct {
	id           identity
	object       object
	place        position
	hasCopies    bool   // the input has the object in several states
	isManifest   bool   // it is from a manifest in a directory or an archive, so a copy with a UID replaces it
	hasNamespace bool   // false if the text names no namespace
	text         []byte // the JSON of a DaemonSet, or of another object that a person may have typed; otherwise nil
}

// value decodes a JSON document or an item of a list: an object, a list or an array.
func (d *decoder) value(p part) content {
	if isNull(p.text) {
		return content{}
	}
	var found content
	h, err := readHeader(p.text, p.implied)
	switch {
	case err == nil:
		found = d.objectOrList(p, h)
	case p.place.Item != "": // an invalid item does not affect the others
		found.invalid = []*objectError{{Place: p.place, Err: err}}
	default:
		found.err = err
	}
	if h.isClass() || h.kind == "" && p.implied.isClass() {
		found.skipClasses(p.place)
	}
	return found
}

func (d *decoder) objectOrList(p part, h header) content {
	implied, isList := h.itemHeader(p.implied)
	switch {
	case !isList && (h.isNeeded() || h.meantKind() != ""):
		return d.object(p, h)
	case h.kind == daemonSetKind:
		return content{notes: []string{fmt.Sprintf("skipped the DaemonSet %.100q of %.100q; only apps/v1 is planned", readIdentity(h).name, h.apiVersion)}}
	case !isList:
		return content{}
	case !isArray(h.items) && !isNull(h.items) && stringOf(h.items) != "null": // Rancher quotes it
		return content{err: fmt.Errorf("%s is not a list", strings.TrimPrefix(p.place.Item+".items", "."))}
	case strings.Count(p.place.Item, "[") >= maxNesting:
		return content{err: fmt.Errorf("%s: lists are nested more than %d deep", p.place.Item, maxNesting)}
	}
	if bytes.IndexByte(p.text, '\n') < 0 { // converted from YAML, or the line does not help
		p.place.Line = 0
	}
	return decodeAll(p.items(elements(h.items), implied), d.value)
}

// object decodes an object of a kind that plans need.
func (d *decoder) object(p part, h header) content {
	e := &entry{id: readIdentity(h), place: p.place}
	var err error
	switch {
	case !h.isNeeded():
		group, _ := groupOf(e.id.kind)
		err = fmt.Errorf("has the kind %q of %q; want %s of %s", h.kind, h.apiVersion, e.id.kind, path.Join(group, "v1"))
	case e.id.name == "":
		err = errNoName
	case h.group() == oldGroup:
		err = errOldGroup
	case len(p.text) > maxObject || bytes.Count(p.text, []byte(",")) > maxValues:
		err = errLargeObject
	default:
		e.object, err = decodeObject(p.text, h)
	}
	if err != nil {
		return content{invalid: []*objectError{e.id.errorAt(p.place, err)}}
	}
	e.hasNamespace = e.object.GetNamespace() != ""
	e.object.SetName(e.id.name) // so that each object finds its own entry
	e.object.SetNamespace(e.id.namespace)
	e.object.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{}) // because items of a typed list have none
	d.trim(e.object)
	if h.kind == daemonSetKind || d.mayBeTyped && (h.kind == nodeKind || e.object.GetResourceVersion() == "") {
		e.text = bytes.Clone(p.text)
	}
	return content{entries: []*entry{e}}
}

func (id identity) errorAt(place position, err error) *objectError {
	return &objectError{Place: place, Kind: id.kind, Namespace: id.namespace, Name: id.name, Err: err}
}

// readIdentity reads the name of an object even if the rest of the object is invalid. As in kubectl, objects without a
// namespace are in the default one. The namespace is empty if it is not a string.
func readIdentity(h header) identity {
	id := identity{kind: cmp.Or(h.meantKind(), h.kind)}
	isNamespaced := id.kind != nodeKind && id.kind != classKind
	if isNamespaced {
		id.namespace = metav1.NamespaceDefault
	}
	for name, value := range members(h.metadata) {
		switch name {
		case "name":
			id.name = stringOf(value)
		case "namespace":
			if isNamespaced && string(value) != `""` && !isNull(value) {
				id.namespace = stringOf(value)
			}
		}
	}
	return id
}
