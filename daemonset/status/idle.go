package status

import (
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/internal/kube"
)

// idleController returns a problem without a node if the stored status has been out of date for longer than the deadline.
// Otherwise it returns the zero value. The status of a custom resource need not have these fields.
func (e *evaluation) idleController() Problem {
	p := Problem{Cause: ControllerIdle, Overdue: true}
	switch stored := &e.ds.Status; {
	case stored.ObservedGeneration >= e.ds.Generation:
		p.Since, p.Text = e.uncountedSince(), "the stored status still counts "+plain.Count(int(stored.DesiredNumberScheduled), "node")
	case stored.ObservedGeneration == 0: // a later change of the spec has no reliable time
		p.Since, p.Text = e.ds.CreationTimestamp.Time, "the controller has never observed the DaemonSet"
	}
	if kind := e.plan.Owner.Kind; p.Since.IsZero() || e.isRecent(p.Since) || kind != "" && kind != string(daemonset.DaemonSetKind) {
		return Problem{}
	}
	p.Next = "Check that kube-controller-manager, or the program that replaces its DaemonSet controller, runs and has a leader. Then read its log."
	return p
}

// uncountedSince returns since when there are more eligible nodes than the stored status counts; zero if that is unknown.
// Labels and taints have no time, so the pod must tolerate everything, and select at most the platform.
func (e *evaluation) uncountedSince() time.Time {
	spec, stored := &e.ds.Spec.Template.Spec, int(e.ds.Status.DesiredNumberScheduled)
	toleratesAll := func(effect corev1.TaintEffect) bool {
		return slices.ContainsFunc(spec.Tolerations, func(t corev1.Toleration) bool {
			return t.Key == "" && t.Operator == corev1.TolerationOpExists && (t.Effect == "" || t.Effect == effect)
		})
	}
	selects := spec.Affinity != nil && spec.Affinity.NodeAffinity != nil || slices.ContainsFunc(slices.Sorted(maps.Keys(spec.NodeSelector)),
		func(key string) bool { return key != corev1.LabelOSStable && key != corev1.LabelArchStable })
	if selects || stored >= e.report.Counts.Desired || !toleratesAll(corev1.TaintEffectNoSchedule) || !toleratesAll(corev1.TaintEffectNoExecute) {
		return time.Time{}
	}
	var created []time.Time
	for i := range e.plan.Nodes {
		if node := e.Nodes[e.plan.Nodes[i].Name]; node != nil && e.plan.Nodes[i].Placement.Decision.ShouldRun() && !node.CreationTimestamp.IsZero() {
			created = append(created, node.CreationTimestamp.Time)
		}
	}
	if slices.SortFunc(created, time.Time.Compare); stored < 0 || stored >= len(created) || e.ds.CreationTimestamp.IsZero() {
		return time.Time{}
	}
	return kube.Later(created[stored], e.writes.lastPod)
}
