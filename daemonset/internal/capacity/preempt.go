package capacity

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/placement/fit"
)

// preempt removes all pods with a lower priority. Then it puts back those that leave enough room, the most important first.
func (p *Pod) preempt(node *corev1.Node, used *fit.Occupancy, pods []*corev1.Pod, lacks []placement.Finding) Answer {
	a := Answer{Result: NoRoom, Findings: lacks}
	priority := p.priorityOf(&corev1.Pod{Spec: *p.spec})
	if !p.canPreempt(priority, lacks) {
		return a
	}
	var lower []*corev1.Pod
	for _, pod := range pods {
		_, static := pod.Annotations[corev1.MirrorPodAnnotationKey] // it keeps running if its object is deleted
		if !static && pod.DeletionTimestamp == nil && p.priorityOf(pod) < priority && used.Remove(pod) {
			lower = append(lower, pod)
		}
	}
	if still, _ := p.evaluate(node, used); len(still) > 0 {
		return a
	}
	now := &metav1.Time{Time: p.cluster.now}
	slices.SortStableFunc(lower, func(a, b *corev1.Pod) int {
		started := cmp.Or(a.Status.StartTime, now).Compare(cmp.Or(b.Status.StartTime, now).Time)
		return cmp.Or(cmp.Compare(p.priorityOf(b), p.priorityOf(a)), started, compareNames(a, b))
	})
	for _, pod := range lower {
		used.Add(pod)
		if still, _ := p.evaluate(node, used); len(still) > 0 {
			used.Remove(pod)
			a.Victims = append(a.Victims, pod)
		}
	}
	p.cluster.notes["The cluster can preempt other pods than these, for example because of disruption budgets. "+
		"Replacements of preempted pods are not counted."] = true
	a.Result = Preempts
	return a
}

func (p *Pod) canPreempt(priority int32, lacks []placement.Finding) bool {
	if p.spec.NodeName != "" { // the kubelet frees only resources, and only for critical pods
		return priority >= kube.CriticalPriority &&
			!slices.ContainsFunc(lacks, func(f placement.Finding) bool { return f.Code != placement.InsufficientResources })
	}
	return p.spec.PreemptionPolicy == nil || *p.spec.PreemptionPolicy != corev1.PreemptNever
}

// priorityOf returns the priority of a pod, and notes if it is unknown.
func (p *Pod) priorityOf(pod *corev1.Pod) int32 {
	priority, known := p.cluster.admission.priority(&pod.Spec)
	if !known {
		p.cluster.notes["The priority of the class "+pod.Spec.PriorityClassName+
			" is assumed to be 0; a higher one can preempt pods. To be sure, include priorityclasses in the dump, or get the permission to list them."] = true
	}
	return priority
}
