package conformance

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
)

// names returns the name of each item. It skips items with an empty name.
func names[T any](items []T, name func(T) string) []string {
	var list []string
	for _, item := range items {
		if n := name(item); n != "" {
			list = append(list, n)
		}
	}
	return list
}

func distinct(names []string) []string {
	return slices.Compact(slices.Sorted(slices.Values(names)))
}

func createdNodes(plan daemonset.Plan) []string {
	return names(plan.Creates, func(c daemonset.PodCreate) string { return c.Node })
}

func deletedPods(plan daemonset.Plan) []string {
	return names(plan.Deletes, func(d daemonset.PodDelete) string { return d.Pod.Name })
}

func patchedPods(plan daemonset.Plan) []string {
	relabeled := names(plan.Relabels, func(r daemonset.Relabel) string { return r.Pod.Name })
	return append(relabeled, claimed(plan, daemonset.PodKind)...)
}

func claimed(plan daemonset.Plan, kind daemonset.Kind) []string {
	return names(plan.Claims, func(c daemonset.Claim) string {
		if c.Kind != kind {
			return ""
		}
		return c.Ref.Name
	})
}

// revisions returns the revisions that the plan creates, updates or deletes.
func revisions(plan daemonset.Plan, op daemonset.RevisionOp) []Revision {
	var list []Revision
	for _, c := range plan.Revisions {
		if c.Op == op {
			hash := c.Revision.Labels[appsv1.ControllerRevisionHashLabelKey]
			list = append(list, Revision{Name: c.Revision.Name, Revision: c.Revision.Revision, Hash: hash})
		}
	}
	return list
}

func deletedRevisions(plan daemonset.Plan) []string {
	return names(revisions(plan, daemonset.DeleteRevision), func(r Revision) string { return r.Name })
}

// lastByName returns the last state of each revision. Kubernetes writes its label and its number separately.
func lastByName(revisions []Revision) map[string]Revision {
	last := map[string]Revision{}
	for _, r := range revisions {
		last[r.Name] = r
	}
	return last
}

// createdTemplate returns the pod that the plan creates on a node, without the fields that a template does not have.
func createdTemplate(plan daemonset.Plan, node string) corev1.PodTemplateSpec {
	pod := plan.Pod(daemonset.PodCreate{Node: node})
	template := corev1.PodTemplateSpec{ObjectMeta: pod.ObjectMeta, Spec: pod.Spec}
	template.GenerateName, template.Namespace, template.OwnerReferences = "", "", nil
	return template
}
