package status

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/internal/kube"
)

const (
	// eventLifetime is how long an API server keeps an event by default. A fault that lasts repeats its event sooner.
	eventLifetime = time.Hour
	// combined begins the message of an event that stands for many with different messages.
	combined = "(combined from similar events): "
)

// event is an Event with the times and the count of its series. Its zero value means that there is none.
type event struct {
	*corev1.Event
	first, last time.Time
	count       int
}

func newEvent(obj *corev1.Event) event {
	v := event{Event: obj, count: max(1, int(obj.Count))}
	v.first = cmp.Or(obj.FirstTimestamp.UTC(), obj.EventTime.UTC(), obj.LastTimestamp.UTC(), obj.CreationTimestamp.UTC())
	v.last = kube.Later(v.first, obj.LastTimestamp.Time)
	if s := obj.Series; s != nil {
		v.last, v.count = kube.Later(v.last, s.LastObservedTime.Time), max(v.count, int(s.Count))
	}
	return v
}

// isAbout reports whether the event is about this object, and not about an earlier one with its name.
func (v event) isAbout(obj *metav1.ObjectMeta) bool {
	if uid := v.InvolvedObject.UID; uid != "" && obj.UID != "" {
		return uid == obj.UID
	}
	return !v.last.Before(obj.CreationTimestamp.Time)
}

func (v event) source() string {
	return fmt.Sprintf("event %s (%s, last at %s)", plain.Clip(v.Reason), plain.Count(v.count, "time"), plain.Time(v.last))
}

// reporter names the program that wrote the event.
func (v event) reporter() string {
	return plain.Clip(cmp.Or(v.Source.Component, v.ReportingController, "the source of the events "+v.Reason))
}

func (v event) text() string { return v.source() + ": " + oneLine(v.Message) }

func oneLine(message string) string {
	return plain.Message(strings.Join(strings.Fields(strings.TrimPrefix(message, combined)), " "))
}

// newest returns the last event that matches. The order of the list does not matter.
func newest(list []event, matches func(event) bool) (found event, ok bool) {
	for _, v := range list {
		if matches(v) && (!ok || cmp.Or(v.last.Compare(found.last), cmp.Compare(v.Type, found.Type), cmp.Compare(v.Name, found.Name),
			cmp.Compare(v.Message, found.Message)) > 0) {
			found, ok = v, true
		}
	}
	return found, ok
}

// eventIndex contains the recent events of a DaemonSet and its pods.
type eventIndex struct {
	ofOwner  []event
	ofPod    map[string][]event
	failures map[string][]event // of pods that may be deleted by now, by node
}

func (e *evaluation) readEvents() {
	e.events = eventIndex{ofPod: map[string][]event{}, failures: map[string][]event{}}
	oldest := e.snapshot.Now.Add(-eventLifetime)
	for _, obj := range e.snapshot.Objects.Events {
		if obj == nil || cmp.Or(obj.InvolvedObject.Namespace, obj.Namespace) != e.ds.Namespace {
			continue
		}
		if v := newEvent(obj); !v.last.Before(oldest) {
			e.addEvent(v)
		}
	}
}

func (e *evaluation) addEvent(v event) {
	index, about, node := &e.events, &v.InvolvedObject, ""
	switch {
	case about.Kind == string(daemonset.PodKind):
		index.ofPod[about.Name] = append(index.ofPod[about.Name], v)
		if endsPod(v.Reason) && inspect.PrefixOf(about.Name) == inspect.PodPrefix(e.ds.Name) {
			node = cmp.Or(v.Source.Host, v.ReportingInstance)
		}
	case about.Kind == cmp.Or(e.plan.Owner.Kind, string(daemonset.DaemonSetKind)) && about.Name == e.ds.Name && v.isAbout(&e.ds.ObjectMeta):
		index.ofOwner = append(index.ofOwner, v)
		if v.Reason == daemonset.EventFailedDaemonPod || v.Reason == daemonset.EventSucceededDaemonPod {
			_, node, _ = strings.Cut(v.Message, " on node ")
			node, _, _ = strings.Cut(node, " ")
			node = strings.TrimRight(node, ",.")
		}
	}
	if node != "" {
		index.failures[node] = append(index.failures[node], v)
	}
}

// endsPod reports whether the kubelet of Kubernetes v1.38 rejects or evicts a pod with this reason.
func endsPod(reason string) bool {
	return strings.HasPrefix(reason, "OutOf") || slices.Contains([]string{
		"Evicted", "Preempting", "NodeAffinity", "NodeName", "NodePorts", "TaintToleration", "NodeShutdown", "AppArmor", "SysctlForbidden",
		"TopologyAffinityError", "SMTAlignmentError", "UnexpectedAdmissionError", "InvalidNodeInfo", "VolumeAttachmentLimitExceeded",
		"PodOSNotSupported", "PodOSSelectorNodeLabelDoesNotMatch", "PodFeatureUnsupported", "PodLevelResourcesNotSupported",
		"InitContainerRestartPolicyForbidden", "SupplementalGroupsPolicyNotSupported", "UnknownReason", "UnexpectedPredicateFailureType",
		"PerPodPIDLimitNotSupported", "SecurityProfileOCIUnsupported", "SecurityProfileRejected",
	}, reason)
}

// podEvent returns the last event of a pod since a time. One of the patterns must match it. A pattern is a reason, and
// after a space optionally a part of the message.
func (e *evaluation) podEvent(pod *corev1.Pod, since time.Time, patterns ...string) (event, bool) {
	return newest(e.events.ofPod[pod.Name], func(v event) bool {
		return v.isAbout(&pod.ObjectMeta) && !v.last.Before(since) && slices.ContainsFunc(patterns, func(pattern string) bool {
			reason, part, _ := strings.Cut(pattern, " ")
			return v.Reason == reason && strings.Contains(v.Message, part)
		})
	})
}

// cite adds the result of podEvent to the evidence. A warning also gives the reason, if the problem has none.
func (e *evaluation) cite(p *Problem, pod *corev1.Pod, since time.Time, patterns ...string) {
	if v, ok := e.podEvent(pod, since, patterns...); ok {
		p.note("", v.text())
		if v.Type != corev1.EventTypeNormal {
			p.Reason = cmp.Or(p.Reason, v.Reason)
		}
	}
}
