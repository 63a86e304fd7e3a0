package status

import (
	"cmp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/internal/storedtext"
	"github.com/daemonplan/daemonplan/rollout"
)

// writes says what became of the creates and deletes of the controller.
type writes struct {
	creates        map[string]bool // nodes
	templateSince  time.Time       // earlier failures belong to another template
	lastProgress   time.Time       // when the last pod was created or, in an update, became available
	lastPod        time.Time       // when the last pod was created or patched
	working        int             // ready updated pods
	recentPods     []*corev1.Pod   // see isChurnRecent
	create, remove Problem         // refusals without their node; the cause is empty if there is none
}

func (e *evaluation) readWrites() {
	w := &e.writes
	w.creates = map[string]bool{}
	for _, c := range e.plan.Creates {
		w.creates[c.Node] = true
	}
	w.templateSince = kube.Later(e.ds.CreationTimestamp.Time, e.revisionTime())
	w.templateSince = kube.Later(w.templateSince, e.rollbackTime(w.templateSince))
	created, minReady := w.templateSince, time.Duration(e.ds.Spec.MinReadySeconds)*time.Second
	for i := range e.plan.Nodes {
		for _, r := range e.plan.Nodes[i].Pods {
			pod := e.Pods[r.Ref]
			if pod != nil && e.isChurnRecent(pod.CreationTimestamp.Time) {
				w.recentPods = append(w.recentPods, pod)
			}
			if pod == nil || !r.Updated {
				continue
			}
			created = kube.Later(created, pod.CreationTimestamp.Time)
			if r.Health == rollout.NotReady {
				continue
			}
			w.working++
			if e.rollingOut {
				w.lastProgress = kube.Later(w.lastProgress, inspect.Condition(pod, corev1.PodReady).LastTransitionTime.Add(minReady))
			}
		}
	}
	w.lastPod, w.lastProgress = created, kube.Later(w.lastProgress, created)
	idle := e.idleController()
	w.create = cmp.Or(e.refusal(CreateRefused, "FailedCreate", "SuccessfulCreate", created), idle)
	w.remove = cmp.Or(e.refusal(DeleteRefused, "FailedDelete", "SuccessfulDelete", created), idle)
}

// rollbackTime estimates when a revision of the given age became current again, or returns zero. A rollback stores no time.
// It follows the newest revision, and precedes the first ready pod after that.
func (e *evaluation) rollbackTime(created time.Time) time.Time {
	var undone, first time.Time
	for _, r := range e.snapshot.Objects.Revisions {
		if r != nil && metav1.IsControlledBy(r, e.ds) && r.CreationTimestamp.After(created) {
			undone = kube.Later(undone, r.CreationTimestamp.Time)
		}
	}
	if undone.IsZero() {
		return undone
	}
	for i := range e.plan.Nodes {
		for _, r := range e.plan.Nodes[i].Pods {
			if pod := e.Pods[r.Ref]; pod != nil && r.Updated && r.Health != rollout.NotReady && pod.CreationTimestamp.After(undone) {
				first = kube.Earlier(first, pod.CreationTimestamp.Time)
			}
		}
	}
	return kube.Later(undone, first)
}

// refusal returns what the events with the reason failed say. Those before the last success are superseded.
func (e *evaluation) refusal(cause Cause, failed, succeeded string, success time.Time) Problem {
	if v, ok := newest(e.events.ofOwner, func(v event) bool { return v.Reason == succeeded }); ok {
		success = kube.Later(success, v.last)
	}
	holds := func(v event) bool { // after an invalid patch, the Driver replaces the pod
		return v.Reason == failed && !v.last.Before(success) && !strings.HasPrefix(v.Message, storedtext.ReplacingPod)
	}
	last, ok := newest(e.events.ofOwner, holds)
	if !ok {
		return Problem{}
	}
	since := last.first
	for _, v := range e.events.ofOwner {
		if holds(v) && v.first.Before(since) {
			since = v.first
		}
	}
	p := Problem{Cause: cause, Text: oneLine(last.Message), Since: kube.Later(since, success), Evidence: last.source()}
	p.Reason, p.Next = refuser(last.Message)
	return p
}

// writeProblem returns why the change of a node does not happen, or will not help. It returns false if nothing shows that.
func (e *evaluation) writeProblem(report *daemonset.NodeReport) (Problem, bool) {
	node, p := e.Nodes[report.Name], e.writes.create
	switch {
	case node == nil:
		return Problem{}, false
	case !e.needsPod(report):
		if !e.Changed[report.Name] || report.Reason == daemonset.Patched {
			return Problem{}, false
		}
		p = e.writes.remove
	case p.Cause == "":
		p.Node = report.Name
		if !slices.ContainsFunc(report.Pods, func(r daemonset.PodReport) bool { return r.Updated }) && e.addFailures(&p, nil) {
			return p, true
		}
		return e.overdueCreate(report, node)
	}
	p.Node, p.Since = report.Name, kube.Later(p.Since, node.CreationTimestamp.Time)
	return p, p.Cause != ""
}

func (e *evaluation) needsPod(report *daemonset.NodeReport) bool {
	return e.writes.creates[report.Name] || len(report.Pods) == 0 && (report.Reason == daemonset.MissingPod || report.Reason == daemonset.BurstExceeded)
}

// overdueCreate finds a missing pod without events. No object says when a pod was deleted or a node was labeled. The stored
// status must therefore show that the controller knows that the pod is missing.
func (e *evaluation) overdueCreate(report *daemonset.NodeReport, node *corev1.Node) (Problem, bool) {
	stored := &e.ds.Status
	known := int(stored.DesiredNumberScheduled-stored.CurrentNumberScheduled) > len(e.plan.Suspended)
	if len(report.Pods) > 0 { // the status does not count surge pods, and a policy can have allowed this one just now
		known = e.plan.Rollout == nil && report.Reason != daemonset.NoLivePod && int(stored.NumberAvailable) == e.report.Counts.Available
	}
	known = known && stored.ObservedGeneration >= e.ds.Generation && int(stored.DesiredNumberScheduled) == e.report.Counts.Desired &&
		int(stored.UpdatedNumberScheduled) == e.report.Counts.Updated
	since := kube.Later(e.writes.lastProgress, lastRecovery(node))
	p := Problem{Node: report.Name, Cause: NotCreated, Since: since, Text: "the create is overdue, and no recent event in the input says why"}
	return p, known && !e.writes.templateSince.IsZero() && !e.isRecent(since)
}

// lastRecovery returns when the node was created, became ready, or lost a condition such as DiskPressure.
func lastRecovery(node *corev1.Node) time.Time {
	last := node.CreationTimestamp.Time
	for _, c := range node.Status.Conditions {
		if (c.Type == corev1.NodeReady) == (c.Status == corev1.ConditionTrue) {
			last = kube.Later(last, c.LastTransitionTime.Time)
		}
	}
	return last
}
