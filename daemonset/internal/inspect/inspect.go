// Package inspect finds and groups nodes and pods for the packages that describe plans.
package inspect

import (
	"cmp"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/rollout"
)

// Index contains the objects of a snapshot and the changes of its plan.
type Index struct {
	Nodes   map[string]*corev1.Node
	Pods    map[daemonset.Ref]*corev1.Pod // a patched pod looks as if its patch had created it
	Changed map[string]bool               // nodes on which the plan creates, patches or deletes daemon pods
}

// NewIndex returns the index of a snapshot and its plan. It ignores nil objects.
func NewIndex(s daemonset.Snapshot, p daemonset.Plan) Index {
	index := Index{
		Nodes:   make(map[string]*corev1.Node, len(s.Objects.Nodes)),
		Pods:    make(map[daemonset.Ref]*corev1.Pod, len(s.Objects.Pods)),
		Changed: make(map[string]bool, len(p.Creates)+len(p.Deletes)),
	}
	for _, node := range s.Objects.Nodes {
		if node != nil {
			index.Nodes[node.Name] = node
		}
	}
	for _, pod := range s.Objects.Pods {
		if pod != nil {
			index.Pods[daemonset.Ref{Namespace: pod.Namespace, Name: pod.Name, UID: pod.UID}] = sincePatch(pod)
		}
	}
	for _, node := range slices.Sorted(maps.Keys(changeReasons(p))) {
		index.Changed[node] = true
	}
	return index
}

// DaemonDeletes returns the deletes of a plan without those of pull pods.
func DaemonDeletes(p daemonset.Plan) []daemonset.PodDelete {
	return slices.DeleteFunc(slices.Clone(p.Deletes), func(d daemonset.PodDelete) bool { return d.Reason == daemonset.PullEnded })
}

// IsOutdated reports whether a pod has an older revision and is not terminating.
func IsOutdated(pod daemonset.PodReport) bool {
	return !pod.Updated && pod.State != daemonset.Terminating
}

// HasOutdated reports whether [IsOutdated] is true for a pod of the node.
func HasOutdated(node daemonset.NodeReport) bool { return slices.ContainsFunc(node.Pods, IsOutdated) }

// WaitsForOldPod reports whether an eligible node has an available updated pod, but the status still counts the terminating one before it.
func WaitsForOldPod(node daemonset.NodeReport) bool {
	if len(node.Pods) < 2 || !node.Placement.Decision.ShouldRun() {
		return false
	}
	isNew := func(pod daemonset.PodReport) bool {
		return pod.Updated && pod.State == daemonset.Live && pod.Health == rollout.Available
	}
	return !node.Pods[0].Updated && node.Pods[0].State == daemonset.Terminating && slices.ContainsFunc(node.Pods, isNew)
}

// Condition returns a condition of a pod. If the pod does not have it, the result is empty.
func Condition(pod *corev1.Pod, kind corev1.PodConditionType) corev1.PodCondition {
	return *cmp.Or(kube.PodCondition(pod, kind), &corev1.PodCondition{})
}

// WaitingContainer returns the first container that waits for a reason that matches, as text. Init containers are
// first, because they run first. The results are empty if there is no such container.
func WaitingContainer(pod *corev1.Pod, matches func(reason string) bool) (reason, text string) {
	for _, containers := range [...][]corev1.ContainerStatus{pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses} {
		for i := range containers {
			if w := containers[i].State.Waiting; w != nil && matches(w.Reason) {
				return w.Reason, plain.Join(": ", "container "+containers[i].Name, w.Reason, w.Message)
			}
		}
	}
	return "", ""
}

// GroupBy returns groups of items with the same key, in the order of their first items.
func GroupBy[T any](items []T, key func(*T) string) [][]T {
	index := map[string]int{}
	var groups [][]T
	for i := range items {
		k := key(&items[i])
		at, ok := index[k]
		if !ok {
			at = len(groups)
			index[k] = at
			groups = append(groups, nil)
		}
		groups[at] = append(groups[at], items[i])
	}
	return groups
}

// Texts returns one text for each item, such as its name.
func Texts[T any](items []T, text func(T) string) []string {
	var texts []string
	for _, item := range items {
		texts = append(texts, text(item))
	}
	return texts
}

// CountFunc returns the number of items that match.
func CountFunc[T any](items []T, matches func(T) bool) int {
	count := 0
	for _, item := range items {
		if matches(item) {
			count++
		}
	}
	return count
}

// RunningInit returns the init container for which a pending pod waits, and a text about it. The results are empty if
// there is none. A sidecar that has started does not count.
func RunningInit(pod *corev1.Pod) (name, text string) {
	for i := range pod.Status.InitContainerStatuses {
		c := &pod.Status.InitContainerStatuses[i]
		started := IsSidecar(pod, c.Name) && (c.Ready || c.Started != nil && *c.Started)
		if c.State.Running != nil && !started && pod.Status.Phase == corev1.PodPending {
			return c.Name, "init container " + c.Name + " has been running since " + plain.Time(c.State.Running.StartedAt.Time)
		}
	}
	return "", ""
}

// IsSidecar reports whether an init container keeps running beside the other containers.
func IsSidecar(pod *corev1.Pod, name string) bool {
	return slices.ContainsFunc(pod.Spec.InitContainers, func(c corev1.Container) bool {
		return c.Name == name && c.RestartPolicy != nil && *c.RestartPolicy == corev1.ContainerRestartPolicyAlways
	})
}
