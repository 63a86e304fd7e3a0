package dump

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
)

// The kinds that plans need.
const (
	daemonSetKind = "DaemonSet"
	nodeKind      = "Node"
	podKind       = "Pod"
	revisionKind  = "ControllerRevision"
	eventKind     = "Event"         // only for diagnoses
	classKind     = "PriorityClass" // only for predictions
	listKind      = "List"
)

// oldGroup is the group of DaemonSets before Kubernetes v1.16. They had other defaults, so their plans would be wrong.
const oldGroup = "extensions"

var (
	errNoObject     = errors.New("is not an object")
	errNoKind       = errors.New("has no kind; it may be cut off")
	errNoItems      = errors.New("is a list without items; it may be cut off")
	errNoAPIVersion = errors.New("has no apiVersion, such as v1 or apps/v1")
)

// header contains the members that all objects have.
type header struct {
	apiVersion string
	kind       string
	items      []byte // nil if the object is not a list
	metadata   []byte
}

func isHeaderKey(key string) bool {
	return key == "apiVersion" || key == "kind" || key == "items" || key == "metadata"
}

// readHeader reads the header of a JSON value. An array is a list. A typed list, such as a PodList, or the name of the file
// can imply the kind.
func readHeader(value []byte, implied header) (header, error) {
	if isArray(value) {
		return header{apiVersion: "v1", kind: listKind, items: value}, nil
	}
	h, err := writtenHeader(value)
	if err != nil {
		return h, err
	}
	if h.kind == "" && implied.kind != "" {
		switch {
		case h.items == nil:
			h.kind = implied.kind
		case h.apiVersion == "": // otherwise the list is cut off before its kind
			h.kind = implied.kind + listKind
		}
	}
	if strings.TrimSuffix(h.kind, listKind) == implied.kind {
		h.apiVersion = cmp.Or(h.apiVersion, implied.apiVersion)
	}
	switch {
	case h.kind == "":
		return h, errNoKind
	case h.apiVersion == "":
		return h, errNoAPIVersion
	}
	return h, h.checkList()
}

func writtenHeader(object []byte) (header, error) {
	if !isObject(object) {
		return header{}, errNoObject
	}
	values := map[string][]byte{}
	for name, value := range members(object) {
		if !isHeaderKey(name) {
			continue
		}
		if values[name] != nil {
			return header{}, fmt.Errorf("has %s twice; give each object its own braces", name)
		}
		values[name] = value
	}
	return header{
		apiVersion: stringOf(values["apiVersion"]), kind: stringOf(values["kind"]), items: values["items"], metadata: values["metadata"],
	}, nil
}

// checkList returns an error for a list that was cut off before its items, or inside its kind at the end. Only lists of the
// core group have items.
func (h header) checkList() error {
	_, isList := h.itemHeader(header{})
	itemKind, hasSuffix := strings.CutSuffix(h.kind, listKind)
	_, isKnown := groupOf(itemKind)
	switch {
	case isList && h.items == nil:
		return errNoItems
	case !isList && h.items != nil && h.group() == corev1.GroupName && (isKnown || !hasSuffix):
		return fmt.Errorf("has items, but %q is no list of them; it may be cut off", h.kind)
	}
	return nil
}

// itemHeader returns what the items of a list inherit. It returns false if the object is not a list, or if plans do not need
// its items.
func (h header) itemHeader(implied header) (inherited header, ok bool) {
	kind, ok := strings.CutSuffix(h.kind, listKind)
	if !ok {
		return header{}, false
	}
	if kind == "" {
		return implied, h.group() == corev1.GroupName
	}
	inherited = header{apiVersion: h.apiVersion, kind: kind}
	return inherited, inherited.isNeeded()
}

// isNeeded reports whether plans need objects of the kind.
func (h header) isNeeded() bool {
	group, ok := groupOf(h.kind)
	return ok && (h.group() == group || h.kind == daemonSetKind && h.group() == oldGroup ||
		h.kind == eventKind && h.group() == eventsv1.GroupName)
}

// meantKind returns the needed kind that the header names, also with a typing mistake, or an empty string. The groups of
// custom resources contain a dot.
func (h header) meantKind() string {
	for _, kind := range []string{daemonSetKind, nodeKind, podKind, revisionKind} {
		if !strings.Contains(h.apiVersion, ".") && editDistance(h.kind, kind) <= 1+len(kind)/8 {
			return kind
		}
	}
	return ""
}

func (h header) group() string {
	group, _, ok := strings.Cut(h.apiVersion, "/")
	if !ok {
		return corev1.GroupName
	}
	return group
}

// groupOf returns the API group of a kind. It returns false if plans do not need the kind.
func groupOf(kind string) (group string, ok bool) {
	switch kind {
	case daemonSetKind, revisionKind:
		return appsv1.GroupName, true
	case nodeKind, podKind, eventKind:
		return corev1.GroupName, true
	case classKind:
		return schedulingv1.GroupName, true
	}
	return "", false
}
