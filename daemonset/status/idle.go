package status

import (
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/placement"
)

// idleController returns a problem without a node if the stored status has been out of date for longer than the deadline.
// Otherwise it returns the zero value. The status of a custom resource need not have these fields.
func (e *evaluation) idleController() Problem {
	p := Problem{Cause: ControllerIdle, Overdue: true}
	switch stored := &e.ds.Status; {
	case stored.ObservedGeneration >= e.ds.Generation:
		p.Since, p.Text = e.uncountedSince(), fmt.Sprintf("the status of the DaemonSet still counts %s, but %d are eligible",
			plain.Count(int(stored.DesiredNumberScheduled), "node"), e.report.Counts.Desired)
	case stored.ObservedGeneration == 0: // a later change of the spec has no reliable time
		p.Since, p.Text = e.ds.CreationTimestamp.Time, "the controller has never observed the DaemonSet"
	}
	if p.Since.IsZero() || e.lastSeen().Sub(p.Since) <= e.options.Deadline || kube.IsCustomOwner(schema.GroupVersionKind(e.plan.Owner)) {
		return Problem{}
	}
	p.Next = "Check that kube-controller-manager, or the program that replaces its DaemonSet controller, runs and has a leader. Then read its log."
	return p
}

// lastSeen returns the last heartbeat of a node, or else the time of the snapshot. An old dump shows no idle time after its end.
func (e *evaluation) lastSeen() (last time.Time) {
	for _, node := range e.snapshot.Objects.Nodes {
		if node != nil && kube.ReadyCondition(node) != nil {
			last = kube.Later(last, kube.ReadyCondition(node).LastHeartbeatTime.Time)
		}
	}
	return kube.Earlier(last, e.snapshot.Now)
}

// uncountedSince returns since when there are more eligible nodes than the stored status counts; zero if that is unknown.
func (e *evaluation) uncountedSince() time.Time {
	stored := max(0, int(e.ds.Status.DesiredNumberScheduled))
	if stored >= e.report.Counts.Desired || e.ds.CreationTimestamp.IsZero() || !needsOnlyPlatform(&e.ds.Spec.Template.Spec) {
		return time.Time{}
	}
	var created []time.Time
	for i := range e.plan.Nodes {
		if node := e.Nodes[e.plan.Nodes[i].Name]; node != nil && e.plan.Nodes[i].Placement.Decision.ShouldRun() && !node.CreationTimestamp.IsZero() {
			created = append(created, node.CreationTimestamp.Time)
		}
	}
	if slices.SortFunc(created, time.Time.Compare); stored >= len(created) {
		return time.Time{}
	}
	acted, _ := newest(e.events.ofOwner, func(v event) bool { return v.Reason == "SuccessfulCreate" || v.Reason == "SuccessfulDelete" })
	return kube.Later(created[stored], kube.Later(e.writes.lastPod, acted.last))
}

// needsOnlyPlatform reports whether an eligible node has always been eligible. Any other label or taint can have changed just now.
func needsOnlyPlatform(spec *corev1.PodSpec) bool {
	var node corev1.Node
	node.Labels = map[string]string{corev1.LabelOSStable: spec.NodeSelector[corev1.LabelOSStable], corev1.LabelArchStable: spec.NodeSelector[corev1.LabelArchStable]}
	node.Spec.Taints = []corev1.Taint{{Key: "any", Effect: corev1.TaintEffectNoSchedule}, {Key: "any", Effect: corev1.TaintEffectNoExecute}}
	return (spec.Affinity == nil || spec.Affinity.NodeAffinity == nil) && placement.NewMatcher(spec, placement.Options{}).Decide(&node).ShouldRun()
}
