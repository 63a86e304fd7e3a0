// Package capacity predicts what kube-scheduler and the kubelet of Kubernetes v1.37.2 do with a new daemon pod.
// It checks resources, the pod limit, host ports, node pressure, the operating system and declared features.
// Its types are not safe for concurrent use.
package capacity

import (
	"cmp"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/internal/kube"
)

// Cluster contains the pods of other owners, and what admission has added to pods.
type Cluster struct {
	NoScheduler bool // the controller binds its own pods, so they get no devices from a class

	now       time.Time
	others    map[string][]*corev1.Pod // by node; a pod can occur twice
	admission admission

	unknownNodes map[string]bool // checked nodes without a needed allocatable resource
	notes        map[string]bool
}

// New reads a snapshot that has a DaemonSet. The function isOwn selects the pods of that DaemonSet.
// They use room only if the caller passes them to Check.
func New(s daemonset.Snapshot, isOwn func(*corev1.Pod) bool) *Cluster {
	c := &Cluster{
		now: s.Now, others: map[string][]*corev1.Pod{}, unknownNodes: map[string]bool{}, notes: map[string]bool{},
		admission: admission{
			ds: s.Objects.DaemonSet, classes: newClasses(s.Objects.PriorityClasses),
			priorities: map[string]*corev1.Pod{}, runtimes: map[string]*corev1.Pod{},
		},
	}
	hasOtherNamespaces := false
	for _, pod := range slices.Concat(s.Objects.Pods, s.Objects.OtherPods) {
		if pod == nil {
			continue
		}
		c.admission.learn(pod)
		hasOtherNamespaces = hasOtherNamespaces || pod.Namespace != s.Objects.DaemonSet.Namespace
		switch node := cmp.Or(pod.Spec.NodeName, pod.Status.NominatedNodeName); {
		case isOwn(pod):
			c.admission.own = newer(c.admission.own, pod)
		case kube.Finished(pod):
		case node == "":
			c.notes["Pending pods of other owners are not counted. They can take the room of a deleted pod."] = true
		default:
			c.others[node] = append(c.others[node], pod)
		}
	}
	if !hasOtherNamespaces {
		c.notes["The input has no pods of other namespaces, so nodes can have less room. Add the pods of all namespaces."] = true
	}
	c.admission.compareOwn(s.Objects.Revisions)
	return c
}

// Terminate records that a victim is deleted at a time.
func (c *Cluster) Terminate(victim *corev1.Pod, at time.Time) {
	pods := c.others[victim.Spec.NodeName]
	for i, pod := range pods {
		if compareNames(pod, victim) == 0 {
			deleted := *pod
			deleted.DeletionTimestamp = &metav1.Time{Time: at}
			pods[i] = &deleted
		}
	}
}

// Notes returns sentences about what the checks so far needed, and the snapshot did not show.
func (c *Cluster) Notes() []string {
	notes := slices.Sorted(maps.Keys(c.notes))
	if len(c.unknownNodes) > 0 {
		notes = append(notes, "The input lacks allocatable resources of "+plain.Count(len(c.unknownNodes), "node")+
			". They are assumed to be enough.")
	}
	return notes
}

func compareNames(a, b *corev1.Pod) int {
	return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
}

// newer returns the pod that was created later. The first one can be nil.
func newer(a, b *corev1.Pod) *corev1.Pod {
	if a == nil || cmp.Or(a.CreationTimestamp.Compare(b.CreationTimestamp.Time), compareNames(a, b)) < 0 {
		return b
	}
	return a
}
