package status

import (
	"cmp"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/backoff"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/rollout"
)

// minSeries is the number of failed pods or restarts from which they count as one lasting fault.
const minSeries = 3

// addFailures reports whether one pod after the other fails on the node. If so, it makes the series the problem, so that a
// replacement does not renew the deadline. The pod is nil between two replacements.
func (e *evaluation) addFailures(p *Problem, pod *corev1.Pod) bool {
	node := e.Nodes[p.Node]
	if node == nil || rollout.Outage(node) != nil || pod != nil && !kube.Finished(pod) && !awaitsKubelet(pod) {
		return false
	}
	series, ok := e.pressure(node, pod)
	if !ok {
		series, ok = e.failureSeries(node, pod)
	}
	if !ok {
		return false
	}
	if p.Cause == Failing {
		p.note("", series.Text)
	} else {
		p.Cause, p.Text = Failing, series.Text
	}
	p.Reason, p.Since = cmp.Or(series.Reason, p.Reason), kube.Earlier(p.Since, series.Since)
	return true
}

// awaitsKubelet reports whether the kubelet has yet to admit a pod, and the scheduler has not refused it.
func awaitsKubelet(pod *corev1.Pod) bool {
	return pod.Status.Phase != corev1.PodRunning && len(pod.Status.ContainerStatuses) == 0 &&
		inspect.Condition(pod, corev1.PodScheduled).Status != corev1.ConditionFalse
}

// pressure returns the condition for which the kubelet rejects new pods. Kubernetes v1.37.2 admits critical pods always,
// and daemon pods under memory pressure.
func (e *evaluation) pressure(node *corev1.Node, pod *corev1.Pod) (Problem, bool) {
	class := inspect.Template(e.ds, &e.plan).Spec.PriorityClassName
	if pod != nil {
		class = cmp.Or(class, pod.Spec.PriorityClassName)
	}
	if kube.SystemPriority(class) > 0 {
		return Problem{}, false
	}
	for _, c := range node.Status.Conditions {
		if (c.Type == corev1.NodeDiskPressure || c.Type == corev1.NodePIDPressure) && c.Status == corev1.ConditionTrue {
			p := Problem{Reason: string(c.Type), Since: c.LastTransitionTime.Time}
			p.Text = "the kubelet rejects new pods, because the node has had " + p.Reason + " since " + plain.Time(p.Since)
			if !p.Since.IsZero() {
				p.Since = kube.Later(p.Since, e.ds.CreationTimestamp.Time)
			}
			return p, true
		}
	}
	return Problem{}, false
}

// failureSeries finds a series of failed pods in the events. Those of the kubelet also say why the pods failed.
func (e *evaluation) failureSeries(node *corev1.Node, pod *corev1.Pod) (Problem, bool) {
	list, start := e.events.failures[node.Name], kube.Later(e.writes.templateSince, node.CreationTimestamp.Time)
	last, ok := newest(list, func(v event) bool { return !v.last.Before(start) })
	const longestGap = backoff.DefaultMax + 5*time.Minute // clients delay frequent events
	if !ok || (pod == nil || !kube.Finished(pod)) && last.last.Before(kube.Later(lastRecovery(node), e.snapshot.Now.Add(-longestGap))) {
		return Problem{}, false
	}
	count, since := e.countFailures(list, start)
	p := Problem{Since: kube.Later(since, start)}
	if v, found := newest(list, func(v event) bool { return endsPod(v.Reason) && !v.last.Before(start) }); found {
		last, p.Reason = v, v.Reason
	}
	p.Text = "one pod after the other fails on the node; " + last.text()
	return p, count >= minSeries
}

// countFailures returns the number of failed pods since start, and the time of the first. Kubelet and controller report each.
func (e *evaluation) countFailures(list []event, start time.Time) (count int, since time.Time) {
	pods := map[string]bool{}
	for _, v := range list {
		switch {
		case v.last.Before(start):
			continue
		case v.InvolvedObject.Kind == string(daemonset.PodKind):
			pods[v.InvolvedObject.Name] = true
		case strings.HasPrefix(v.Message, combined) && e.report.Counts.Unavailable > 1: // it also counts other nodes
			count, v.first = count+1, v.last
		default:
			count += v.count
		}
		since = kube.Earlier(since, v.first)
	}
	return max(count, len(pods)), since
}

// inBackoff reports whether earlier pods failed on the node. A dump contains no backoff. A rejected pod that the stored
// status counts implies one, because the controller otherwise deletes it at once.
func (e *evaluation) inBackoff(node string, pod *corev1.Pod) bool {
	if _, ok := e.backoffOf(node); ok {
		return true
	}
	obj, created := e.Nodes[node], pod.CreationTimestamp.Time
	return strings.HasPrefix(pod.Status.Message, "Pod was rejected") && e.ds.Status.NumberUnavailable > 0 &&
		obj != nil && !created.Before(kube.Later(lastRecovery(obj), e.writes.templateSince))
}
