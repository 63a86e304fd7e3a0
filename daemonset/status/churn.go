package status

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
)

// Churn needs at least minChanges changes, with at most slowestGap between them. People rarely release that often.
const (
	minChanges = 8
	slowestGap = 10 * time.Minute // between changes, on average
	// maxLabelReads limits the pods whose labels are read, which takes time after a large update.
	maxLabelReads = 100
)

const churnText = "pods are replaced again and again"

// churn compares the pods with their past. It returns a problem if they are replaced without end, although each one may work.
func (e *evaluation) churn() (Problem, bool) {
	creates, _ := newest(e.events.ofOwner, func(v event) bool { return v.Reason == "SuccessfulCreate" && v.count >= minChanges })
	if creates.Event == nil && e.ds.Generation <= minChanges {
		return Problem{}, false
	}
	pods := e.replacements()
	if len(pods) == 0 {
		return Problem{}, false
	}
	p := Problem{Node: pods[0].Spec.NodeName, Pod: pods[0].Name, Cause: Churn}
	if changes, since := e.templateChanges(pods); changes > 0 {
		p.Since, p.Text = jsonTime(since), fmt.Sprintf("the pod template has changed %d times", changes)
		p.Next = "Two programs can undo each other, or one changes the template in each run. See who writes it: " + e.commands(&p).managers
		return p, true
	}
	return e.deletedPods(p, creates, len(pods))
}

// deletedPods completes the problem if the controller creates pod after pod, although the template and the nodes stay.
func (e *evaluation) deletedPods(p Problem, creates event, replaced int) (Problem, bool) {
	if !e.isChurnRecent(creates.last) {
		return Problem{}, false
	}
	newNodes, newPods := e.createdSince(creates.first)
	rounds := creates.count / max(newPods, 1)
	if e.writes.templateSince.After(e.snapshot.Now.Add(-eventLifetime)) { // each release explains a new pod on each node
		rounds -= int(min(e.ds.Generation, int64(rounds)))
	}
	p.Since, p.Text = jsonTime(creates.first), fmt.Sprintf("the controller has created %d pods for %s", creates.count, plain.Count(e.report.Counts.Desired, "node"))
	p.Next = "Find what deletes the pods, such as an autoscaler, a descheduler, or a label or taint that comes and goes. See the events: " + e.commands(&p).allEvents
	// A few new pods and many creates also follow from nodes that have left, but the controller deletes no pods there.
	deleted, deletes := newest(e.events.ofOwner, func(v event) bool { return v.Reason == "SuccessfulDelete" && v.count >= minChanges })
	evictions := e.evictions()
	if last, _ := newest(evictions, event.evicts); len(evictions) >= minSeries && 2*len(evictions) > deleted.count {
		p.note("", last.reporter()+" has evicted "+plain.Count(len(evictions), "pod")+"; "+last.text())
		p.Next = "Find out why " + last.reporter() + " evicts the pods, and remove the cause. An autoscaler or a descheduler can also skip them. See the events: " + e.commands(&p).allEvents
	}
	widespread := deletes || 2*replaced > e.report.Counts.Desired
	return p, widespread && replaced > newNodes && isFast(rounds, creates.last.Sub(creates.first))
}

// These patterns cover the events of cluster-autoscaler, the descheduler, Karpenter, the VPA and Kubernetes itself.
var (
	// eviction matches the words in the name of a program, a reason or an action that show the removal of a pod.
	eviction = regexp.MustCompile(`(?i)evict|desched|preempt|delet|kill|terminat|drain`)
	// evictionMessage matches only the verb of a message, because the rest contains names.
	evictionMessage = regexp.MustCompile(`(?i)^(deleting|evicting) (the )?pod\b| evicted`)
	// failedReason ignores the middle of a reason, because the descheduler evicts with RemoveFailedPods.
	failedReason  = regexp.MustCompile(`^Failed|(Failed|Failure|Error|Blocked|Skipped)$`)
	failedMessage = regexp.MustCompile(`(?i)^(failed|cannot|could not|unable)\b`)
)

// isFailure reports whether an event says that its reporter could not act.
func (v event) isFailure() bool {
	return failedReason.MatchString(v.Reason) || failedMessage.MatchString(oneLine(v.Message))
}

// evicts reports whether an event says that its pod is removed.
func (v event) evicts() bool {
	switch message := oneLine(v.Message); {
	case v.reporter() == "kubelet" || strings.HasPrefix(message, "Stopping container "): // it reports each end of a container, whoever caused it
		return endsPod(v.Reason)
	case v.isFailure() || strings.HasPrefix(message, "Cancelling "):
		return false
	default:
		return eviction.MatchString(v.Reason+v.Action+v.reporter()) || evictionMessage.MatchString(message)
	}
}

// evictionOf returns the last eviction among the events of a pod, unless it has failed. cluster-autoscaler reports
// ScaleDown before it tries, and then ScaleDownFailed.
func evictionOf(events []event) (event, bool) {
	v, ok := newest(events, event.evicts)
	revokes := func(other event) bool {
		return other.isFailure() && strings.Contains(other.Reason, v.Reason) && !other.last.Before(v.last)
	}
	return v, ok && !slices.ContainsFunc(events, revokes)
}

// evictions returns one event for each pod of the program that has removed the most pods.
func (e *evaluation) evictions() []event {
	var found []event
	for _, pod := range slices.Sorted(maps.Keys(e.events.ofPod)) {
		if v, ok := evictionOf(e.events.ofPod[pod]); ok && inspect.PrefixOf(pod) == inspect.PodPrefix(e.ds.Name) {
			found = append(found, v)
		}
	}
	if len(found) == 0 {
		return nil
	}
	return largestFirst(inspect.GroupBy(found, (*event).reporter))[0]
}

// isChurnRecent reports whether a pod or an event is new enough for churn to be going on. Clients delay frequent events.
func (e *evaluation) isChurnRecent(t time.Time) bool { return e.snapshot.Now.Sub(t) <= 2*slowestGap }

func isFast(changes int, period time.Duration) bool {
	return changes >= minChanges && period/time.Duration(changes) <= slowestGap
}

// templateChanges returns the longest fast series of changes; zero if there is none.
// The DaemonSet, each revision and each pod show how many changes have happened since their creation.
func (e *evaluation) templateChanges(pods []*corev1.Pod) (most int, since time.Time) {
	add := func(changes int64, created metav1.Time) {
		n := int(min(changes, e.ds.Generation-1)) // a restored backup keeps the other numbers
		if isFast(n, e.snapshot.Now.Sub(created.Time)) && cmp.Or(cmp.Compare(n, most), since.Compare(created.Time)) > 0 {
			most, since = n, created.Time
		}
	}
	generation, _ := strconv.ParseInt(e.ds.Annotations[appsv1.DeprecatedTemplateGeneration], 10, 64) // zero shows no change
	add(generation-1, e.ds.CreationTimestamp)
	for _, r := range e.snapshot.Objects.Revisions {
		if r != nil && metav1.IsControlledBy(r, e.ds) {
			add(e.plan.Revision.Number-r.Revision, r.CreationTimestamp)
		}
	}
	for _, pod := range pods[:min(len(pods), maxLabelReads)] {
		if old, err := strconv.ParseInt(pod.Labels["pod-template-generation"], 10, 64); err == nil && old > 0 {
			add(generation-old, pod.CreationTimestamp)
		}
	}
	return most, since
}

// createdSince counts the nodes with a pod, and the pods, that were created since a time.
func (e *evaluation) createdSince(start time.Time) (nodes, pods int) {
	for i := range e.plan.Nodes {
		report := &e.plan.Nodes[i]
		if len(report.Pods) == 0 {
			continue
		}
		if node := e.Nodes[report.Name]; node != nil && node.CreationTimestamp.After(start) {
			nodes++
		}
		if pod := e.Pods[report.Pods[0].Ref]; pod != nil && pod.CreationTimestamp.After(start) {
			pods++
		}
	}
	return nodes, pods
}

// replacements returns the pods that are new, although their nodes are not.
func (e *evaluation) replacements() []*corev1.Pod {
	return slices.DeleteFunc(slices.Clone(e.writes.recentPods), func(pod *corev1.Pod) bool {
		node := e.Nodes[pod.Spec.NodeName]
		return node == nil || pod.CreationTimestamp.Sub(node.CreationTimestamp.Time) <= slowestGap
	})
}
