package dump

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	kjson "k8s.io/apimachinery/pkg/util/json"
)

// maxNesting limits lists in lists, because each level is scanned again.
const maxNesting = 8

var (
	errNoName   = errors.New("has no metadata.name")
	errOldGroup = errors.New("is of extensions/v1beta1, which Kubernetes stopped serving in v1.16; want apps/v1")
)

// identity identifies an object in a cluster.
type identity struct{ kind, namespace, name string }

// object is implemented by all kinds of objects.
type object interface {
	metav1.Object
	runtime.Object
}

// knownObject is an object that was read before.
type knownObject struct {
	object object
	place  Place
}

// addDocument adds an object or the items of a list. An error concerns the whole document.
func (c *Cluster) addDocument(object []byte, at Place) error {
	if isNull(object) {
		return nil
	}
	h, err := readHeader(object, header{})
	if err != nil {
		return err
	}
	return c.add(object, h, at)
}

func (c *Cluster) add(object []byte, h header, at Place) error {
	if inherited, ok := h.itemHeader(); ok {
		return c.addItems(h.items, inherited, at)
	}
	if h.isNeeded() {
		c.addObject(object, h, at)
	}
	return nil
}

func (c *Cluster) addItems(items []byte, inherited header, at Place) error {
	prefix := "items"
	if at.Item != "" {
		prefix = at.Item + ".items"
	}
	if items != nil && !isArray(items) && !isNull(items) {
		return fmt.Errorf("%s is not a list", prefix)
	}
	if strings.Count(at.Item, "[") >= maxNesting {
		return fmt.Errorf("%s: lists are nested more than %d deep", at.Item, maxNesting)
	}
	for i, item := range elements(items) {
		at.Item = fmt.Sprintf("%s[%d]", prefix, i)
		if err := c.addItem(item, inherited, at); err != nil {
			return err
		}
	}
	return nil
}

func (c *Cluster) addItem(item []byte, inherited header, at Place) error {
	if isNull(item) {
		return nil
	}
	h, err := readHeader(item, inherited)
	if err == nil {
		return c.add(item, h, at)
	}
	c.invalid = append(c.invalid, &ObjectError{Place: at, Err: err})
	return nil
}

// addObject adds an object of a kind that plans need, or the error that makes it invalid.
func (c *Cluster) addObject(text []byte, h header, at Place) {
	id := readIdentity(h)
	var err error
	switch {
	case id.name == "":
		err = errNoName
	case h.group() == oldGroup:
		err = errOldGroup
	default:
		err = c.decode(text, id, at)
	}
	if err != nil {
		c.invalid = append(c.invalid, &ObjectError{Place: at, Kind: id.kind, Namespace: id.namespace, Name: id.name, Err: err})
	}
}

// readIdentity reads the name of an object even if the rest of the object is invalid. As in kubectl, objects without a
// namespace are in the default one. The namespace is empty if it is not a string.
func readIdentity(h header) identity {
	id := identity{kind: h.kind}
	if h.kind != nodeKind {
		id.namespace = metav1.NamespaceDefault
	}
	for name, value := range members(h.metadata) {
		switch name {
		case "name":
			id.name = stringOf(value)
		case "namespace":
			if h.kind != nodeKind && string(value) != `""` && !isNull(value) {
				id.namespace = stringOf(value)
			}
		}
	}
	return id
}

// decode converts an object to its type and stores it. An object can be in several files. If its copies differ, decode returns
// an error, because the files are not from the same time.
func (c *Cluster) decode(text []byte, id identity, at Place) error {
	obj := newObject(id.kind)
	if err := kjson.Unmarshal(text, obj); err != nil {
		return err
	}
	obj.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{}) // because items of a typed list have none
	obj.SetNamespace(id.namespace)
	trim(obj)
	if revision, ok := obj.(*appsv1.ControllerRevision); ok {
		normalizeJSON(&revision.Data)
	}
	if first, ok := c.known[id]; ok {
		if equality.Semantic.DeepEqual(first.object, obj) {
			return nil
		}
		return fmt.Errorf("differs from the one in %s", first.place)
	}
	c.store(obj)
	c.known[id] = knownObject{object: obj, place: at}
	return nil
}

// normalizeJSON converts the data of a revision to the bytes that Kubernetes writes, because plans compare the bytes.
// Invalid JSON does not change.
func normalizeJSON(data *runtime.RawExtension) {
	decoder := json.NewDecoder(bytes.NewReader(data.Raw))
	decoder.UseNumber()
	var value any
	if err := decoder.Decode(&value); err != nil {
		return
	}
	if raw, err := json.Marshal(value); err == nil {
		data.Raw = raw
	}
}

func newObject(kind string) object {
	switch kind {
	case daemonSetKind:
		return &appsv1.DaemonSet{}
	case nodeKind:
		return &corev1.Node{}
	case podKind:
		return &corev1.Pod{}
	}
	return &appsv1.ControllerRevision{}
}

func (c *Cluster) store(obj object) {
	if c.known == nil {
		c.known = map[identity]knownObject{}
		c.pods = map[string][]*corev1.Pod{}
		c.revisions = map[string][]*appsv1.ControllerRevision{}
	}
	switch obj := obj.(type) {
	case *appsv1.DaemonSet:
		c.daemonSets = append(c.daemonSets, obj)
	case *corev1.Node:
		c.nodes = append(c.nodes, obj)
	case *corev1.Pod:
		c.pods[obj.Namespace] = append(c.pods[obj.Namespace], obj)
	case *appsv1.ControllerRevision:
		c.revisions[obj.Namespace] = append(c.revisions[obj.Namespace], obj)
	}
}
