package dump

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	"k8s.io/apimachinery/pkg/runtime"
	kjson "k8s.io/apimachinery/pkg/util/json"

	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
)

// quotedNull matches a missing time as the support bundles of Rancher write it.
var quotedNull = regexp.MustCompile(`((?:Time|Timestamp|edAt|timeAdded|"time)":\s*)"null"`)

// decodeObject converts JSON to the type of its kind. Events of both groups become those of the core group.
func decodeObject(text []byte, h header) (object, error) {
	obj := newObject(h)
	if err := plain.CheckQuantities(text, obj); err != nil {
		return nil, err
	}
	if err := kjson.Unmarshal(text, obj); err != nil {
		if quotedNull.Match(text) {
			return decodeObject(quotedNull.ReplaceAll(text, []byte("${1}null")), h)
		}
		return nil, nameField(err, text, h)
	}
	switch obj := obj.(type) {
	case *appsv1.ControllerRevision:
		normalizeJSON(&obj.Data)
		obj.Data.Raw = bytes.ReplaceAll(obj.Data.Raw, []byte(`"creationTimestamp":"null"`), []byte(`"creationTimestamp":null`))
	case *eventsv1.Event:
		return CoreEvent(obj), nil
	case *schedulingv1.PriorityClass:
		return obj, checkClass(obj)
	}
	return obj, nil
}

func newObject(h header) object {
	switch {
	case h.kind == daemonSetKind:
		return &appsv1.DaemonSet{}
	case h.kind == nodeKind:
		return &corev1.Node{}
	case h.kind == podKind:
		return &corev1.Pod{}
	case h.kind == revisionKind:
		return &appsv1.ControllerRevision{}
	case h.kind == classKind:
		return &schedulingv1.PriorityClass{}
	case h.group() == eventsv1.GroupName:
		return &eventsv1.Event{}
	}
	return &corev1.Event{}
}

// nameField adds the field to an error of the decoder.
func nameField(err error, text []byte, h header) error {
	var mismatch *json.UnmarshalTypeError
	if errors.As(err, &mismatch) && mismatch.Field != "" {
		hint := ""
		if mismatch.Type.String() == "string" && (mismatch.Value == "number" || mismatch.Value == "bool") {
			hint = "; put the value in quotes"
		}
		return fmt.Errorf("%s: %s where %s belongs%s", mismatch.Field, mismatch.Value, mismatch.Type, hint)
	}
	// Times and quantities do not know their field, so try which field has the error on its own.
	path := pathOf(text, maxFieldDepth, func(value string) bool {
		alone := kjson.Unmarshal([]byte(value), newObject(h))
		return alone != nil && alone.Error() == err.Error()
	})
	return fmt.Errorf("%s: %w", strings.TrimPrefix(path, "."), err)
}

// maxFieldDepth is more than the depth of any field of a DaemonSet.
const maxFieldDepth = 16

// pathOf returns the path to the innermost part of a JSON value that fails without the other parts.
func pathOf(value []byte, depth int, fails func(string) bool) string {
	if depth == 0 {
		return ""
	}
	for name, member := range members(value) {
		if in := func(text string) bool { return fails(fmt.Sprintf("{%q:%s}", name, text)) }; in(string(member)) {
			return "." + name + pathOf(member, depth-1, in)
		}
	}
	for i, element := range elements(value) {
		if in := func(text string) bool { return fails("[" + text + "]") }; in(string(element)) {
			return fmt.Sprintf("[%d]%s", i, pathOf(element, depth-1, in))
		}
	}
	return ""
}

// CoreEvent converts an Event of the group events.k8s.io for daemonset.Objects.Events. The result shares memory with it.
// Nil stays nil.
func CoreEvent(e *eventsv1.Event) *corev1.Event {
	if e == nil {
		return nil
	}
	return &corev1.Event{
		ObjectMeta: e.ObjectMeta, InvolvedObject: e.Regarding, Related: e.Related,
		Type: e.Type, Reason: e.Reason, Action: e.Action, Message: e.Note,
		Source: e.DeprecatedSource, ReportingController: e.ReportingController, ReportingInstance: e.ReportingInstance,
		EventTime: e.EventTime, Series: (*corev1.EventSeries)(e.Series),
		FirstTimestamp: e.DeprecatedFirstTimestamp, LastTimestamp: e.DeprecatedLastTimestamp, Count: e.DeprecatedCount,
	}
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
