package inspect

import (
	"cmp"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/advice"
	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/rollout"
)

// IsBaking reports whether only the bake time keeps the open stage from passing. The rollout can be nil.
func IsBaking(r *daemonset.Rollout) bool { return r != nil && advice.IsBaking(&r.Account) }

// HasFailed reports whether the update is stalled, and not only because its policy or record is unusable. The rollout can be nil.
func HasFailed(r *daemonset.Rollout) bool {
	return r.IsRejected() || r != nil && r.Stalled && r.Phase != rollout.Phase(daemonset.InvalidPolicy) && r.Phase != rollout.Phase(daemonset.UnreadableRecord)
}

// IsUnfinished reports whether the update waits for a node, or its revision needs a bake or a person although all pods are updated.
// The rollout can be nil.
func IsUnfinished(r *daemonset.Rollout) bool {
	return r != nil && (r.Incomplete > 0 || r.Phase != rollout.Complete && !r.Stalled && !r.WayBack && r.Stable != "")
}

// Restores reports whether the template is rejected, and the pods return to the stable revision. The plan then calls
// the stable revision current, and its pods updated. The rollout can be nil.
func Restores(r *daemonset.Rollout) bool { return r.IsRejected() && r.WayBack && !r.Steered }

// GivenUp names the rejected template, or else the release that is undone. It is empty if there is none. The rollout can be nil.
func GivenUp(r *daemonset.Rollout) string {
	switch {
	case r.IsRejected():
		return "revision " + r.Rejected + " is rejected"
	case r != nil && r.Undone != "" && r.WayBack:
		return "revision " + r.Undone + " was undone"
	}
	return ""
}

// FirstInstall is the text for a plan for which SkipsStages is true.
const FirstInstall = "Stages do not apply to a first install, so all nodes get their pod at once. To start on a few nodes, " +
	"select a node label of your own in the pod template, and add it to more nodes step by step."

// SkipsStages reports whether the rollout policy has stages, although no node has an earlier pod to keep.
func SkipsStages(p *daemonset.Plan) bool {
	r := p.Rollout
	return r != nil && r.Stages > 0 && p.Revision.Number == 1 && r.Stable == "" && r.Outdated == 0 && r.Incomplete > 0
}

// Template returns the pod template that the plan follows.
func Template(ds *appsv1.DaemonSet, p *daemonset.Plan) *corev1.PodTemplateSpec {
	if Restores(p.Rollout) && p.Template != nil {
		return p.Template
	}
	return &ds.Spec.Template
}

// IsTolerated reports whether tolerateFailed leaves out the node, whatever happens to its pods. The rollout can be nil.
func IsTolerated(r *daemonset.Rollout, node string) bool {
	reasons := []rollout.Reason{rollout.Sick, rollout.Tolerated, rollout.PodBroken, rollout.NodeLost, rollout.NodeNew, rollout.NodeRemoved}
	return r != nil && slices.Contains(reasons, r.WhyLeftOut(node))
}

// LosingNodes is like [daemonset.Plan.LostNodes], but includes the nodes whose pods are already terminating, or
// are deleted by the controller beside steering.
func LosingNodes(p *daemonset.Plan) []string {
	nodes, r := p.LostNodes(), cmp.Or(p.Rollout, &daemonset.Rollout{})
	stays := func(pod daemonset.PodReport) bool { return pod.State != daemonset.Terminating }
	for i := range p.Nodes {
		n := &p.Nodes[i]
		excluded := n.Placement.Decision == placement.Exclude
		switch {
		case len(n.Pods) == 0, !excluded && r.WhyLeftOut(n.Name) != rollout.Misscheduled:
		case excluded && r.Steered, !slices.ContainsFunc(n.Pods, stays):
			nodes = append(nodes, n.Name)
		}
	}
	slices.Sort(nodes)
	return slices.Compact(nodes)
}

// Account returns a copy of the rollout status for people; nil without one. It calls no node left out that loses its pod.
func Account(p *daemonset.Plan) *daemonset.Rollout {
	r := p.Rollout.DeepCopy()
	if r == nil || len(r.LeftOut) == 0 {
		return r
	}
	if losing := LosingNodes(p); len(losing) > 0 {
		r.LeftOutBy = advice.WithoutNodes(r.LeftOutBy, losing)
		r.LeftOut = slices.DeleteFunc(r.LeftOut, func(node string) bool {
			_, found := slices.BinarySearch(losing, node)
			return found
		})
	}
	return r
}
