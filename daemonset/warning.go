package daemonset

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/placement"
)

// planWarnings lists irregular input that Kubernetes ignores silently.
func (c *cluster) planWarnings(plan *Plan) {
	if err := c.matcher.Err(); err != nil {
		errs := []error{err}
		if joined, ok := err.(interface{ Unwrap() []error }); ok {
			errs = joined.Unwrap()
		}
		for _, err := range errs {
			plan.Warnings = append(plan.Warnings, c.ds.warning(UnparsableNodeAffinity, err))
		}
	}
	if _, err := c.ds.legacyGeneration(); err != nil {
		plan.Warnings = append(plan.Warnings, c.ds.warning(UnparsableGeneration, err))
	}
	c.planPolicyWarnings(plan)
	c.planUnknownFields(plan)
	plan.Warnings = append(plan.Warnings, c.history.warnings...)
	c.planPodWarnings(plan)
}

func (ds *daemonSet) warning(reason Reason, err error) Warning {
	return Warning{Kind: DaemonSetKind, Ref: ds.ref, Reason: reason, Detail: err.Error()}
}

// planPodWarnings lists the pods that are on no node, by name, and then those on missing nodes.
func (c *cluster) planPodWarnings(plan *Plan) {
	first := len(plan.Warnings)
	for i := range c.unplaced {
		if obj := c.unplaced[i].obj; !hasNode(obj) {
			plan.Warnings = append(plan.Warnings, Warning{Kind: PodKind, Ref: refTo(&obj.ObjectMeta), Reason: PodWithoutNode})
		}
	}
	slices.SortFunc(plan.Warnings[first:], func(a, b Warning) int { return strings.Compare(a.Ref.Name, b.Ref.Name) })
	for _, n := range c.lists.podOnMissing {
		for i := range n.pods {
			if p := &n.pods[i]; p.bound {
				plan.Warnings = append(plan.Warnings, Warning{
					Kind: PodKind, Ref: refTo(&p.obj.ObjectMeta), Reason: PodOnMissingNode, Detail: n.name,
				})
			}
		}
	}
}

// hasNode reports whether a pod is bound or pinned to a node.
func hasNode(obj *corev1.Pod) bool {
	_, ok := placement.TargetNode(obj)
	return ok
}
