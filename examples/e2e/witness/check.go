package witness

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/watch"
)

// Kind is the kind of a violation.
type Kind string

// The kinds of violations.
const (
	// Duplicate means that a node got a second live pod, but not because of a surge.
	Duplicate Kind = "Duplicate"
	// OverSurge means that more nodes than maxSurge have an outdated and an updated pod. For a pod that
	// kube-controller-manager creates, the nodes whose updated pod is available do not count.
	OverSurge Kind = "OverSurge"
	// OverBudget means that an available pod was deleted although maxUnavailable nodes had no available pod.
	OverBudget Kind = "OverBudget"
	// Orphaned means that a pod lost its owner although the selector matches its labels.
	Orphaned Kind = "Orphaned"
	// Missing means that a node has no live pod at the end, although it should run one.
	Missing Kind = "Missing"
	// Misscheduled means that a node has a live pod at the end, although it should not run one.
	Misscheduled Kind = "Misscheduled"
)

// Violation is an error of the controller.
type Violation struct {
	Kind      Kind
	DaemonSet string // namespace and name
	Node      string
	Version   uint64 // resource version of the change; 0 at the end of the history
	Detail    string
}

func (v Violation) String() string {
	return fmt.Sprintf("%s of %s on node %q at version %d: %s", v.Kind, v.DaemonSet, v.Node, v.Version, v.Detail)
}

func violation(kind Kind, ds *appsv1.DaemonSet, node, detail string) Violation {
	return Violation{Kind: kind, DaemonSet: ds.Namespace + "/" + ds.Name, Node: node, Detail: detail}
}

// Check returns the violations in a history, and then the violations in its last state. It accepts all deletions of pods
// if the DaemonSet is deleted or has the strategy OnDelete.
func Check(history History) []Violation {
	c := newCluster()
	var all []Violation
	for _, change := range history.InOrder() {
		var found []Violation
		pod, isPod := change.Object.(*corev1.Pod)
		if isPod {
			found = c.checkDeletion(change, pod)
		}
		c.apply(change)
		switch {
		case isPod && change.Type == watch.Added:
			found = append(found, c.checkNewPod(pod, change.Seen)...)
		case isPod && change.Type == watch.Modified:
			found = append(found, c.checkOwner(pod)...)
		}
		for _, v := range found {
			v.Version = change.Version()
			all = append(all, v)
		}
	}
	return append(all, c.checkEnd()...)
}

// ownerOf returns nil if no DaemonSet owns the pod.
func (c *cluster) ownerOf(pod *corev1.Pod) *appsv1.DaemonSet {
	owner := metav1.GetControllerOfNoCopy(pod)
	if owner == nil {
		return nil
	}
	return c.daemonSets[owner.UID]
}

// checkDeletion checks the update budget before the cluster contains the change.
func (c *cluster) checkDeletion(change Change, pod *corev1.Pod) []Violation {
	ds := c.ownerOf(pod)
	if ds == nil || pod.DeletionTimestamp == nil && change.Type != watch.Deleted || !c.needsBudget(ds, pod, change.Seen) {
		return nil
	}
	maxUnavailable, _ := c.budget(ds)
	unavailable := c.unavailable(ds, change.Seen)
	if unavailable < maxUnavailable {
		return nil
	}
	return []Violation{violation(OverBudget, ds, nodeOf(pod), fmt.Sprintf(
		"pod %s is deleted while %d nodes have no available pod, the limit is %d", pod.Name, unavailable, maxUnavailable))}
}

// needsBudget reports whether a deletion makes a node unavailable.
func (c *cluster) needsBudget(ds *appsv1.DaemonSet, pod *corev1.Pod, now time.Time) bool {
	if ds.DeletionTimestamp != nil || ds.Spec.UpdateStrategy.Type == appsv1.OnDeleteDaemonSetStrategyType {
		return false
	}
	before, node := c.pods[pod.UID], c.nodes[nodeOf(pod)]
	if before == nil || !isAvailable(ds, before, now) || node == nil || !shouldRun(ds, node) {
		return false
	}
	return !slices.ContainsFunc(c.podsByNode(ds)[node.Name], func(other *corev1.Pod) bool {
		return other.UID != pod.UID && isAvailable(ds, other, now)
	})
}

// checkNewPod checks whether the node already has a pod.
func (c *cluster) checkNewPod(pod *corev1.Pod, now time.Time) []Violation {
	ds, node := c.ownerOf(pod), nodeOf(pod)
	if ds == nil || node == "" || !isLive(pod) {
		return nil
	}
	live := livePods(c.podsByNode(ds)[node])
	if len(live) < 2 {
		return nil
	}
	_, maxSurge := c.budget(ds)
	if maxSurge == 0 || len(live) > 2 || revisionOf(live[0]) == revisionOf(live[1]) {
		return []Violation{violation(Duplicate, ds, node, fmt.Sprintf("%s created pod %s, so the node has %v", creatorOf(pod), pod.Name, names(live)))}
	}
	if surging := c.surging(ds, pod, now); surging > maxSurge {
		return []Violation{violation(OverSurge, ds, node, fmt.Sprintf(
			"%s created pod %s, so %d nodes count toward maxSurge, the limit is %d", creatorOf(pod), pod.Name, surging, maxSurge))}
	}
	return nil
}

// surging returns the number of nodes that count toward maxSurge after the creation of a pod.
//
// These are all nodes with two pods. If kube-controller-manager created the pod, nodes whose updated pod is available do not count.
// In v1.37.2, a pod can become available between the steps manage and rollingUpdate of one sync. The second step then creates the
// next pod before it deletes the outdated one.
func (c *cluster) surging(ds *appsv1.DaemonSet, created *corev1.Pod, now time.Time) int {
	byStock, count := creatorOf(created) == stockController, 0
	for _, pods := range c.podsByNode(ds) {
		replaced := slices.ContainsFunc(pods, func(pod *corev1.Pod) bool {
			return revisionOf(pod) == revisionOf(created) && isAvailable(ds, pod, now)
		})
		if len(livePods(pods)) > 1 && (!byStock || !replaced) {
			count++
		}
	}
	return count
}

// checkOwner checks whether a DaemonSet has released a pod that its selector matches.
func (c *cluster) checkOwner(pod *corev1.Pod) []Violation {
	if metav1.GetControllerOfNoCopy(pod) != nil || !isLive(pod) {
		return nil
	}
	var found []Violation
	for _, ds := range c.daemonSets {
		selector, err := metav1.LabelSelectorAsSelector(ds.Spec.Selector)
		if err == nil && ds.Namespace == pod.Namespace && ds.DeletionTimestamp == nil && selector.Matches(labels.Set(pod.Labels)) {
			found = append(found, violation(Orphaned, ds, nodeOf(pod), "pod "+pod.Name+" has no owner"))
		}
	}
	return found
}

// checkEnd compares the live pods with the desired nodes.
func (c *cluster) checkEnd() []Violation {
	var found []Violation
	for _, ds := range c.daemonSets {
		if ds.DeletionTimestamp != nil {
			continue
		}
		byNode, desired := c.podsByNode(ds), c.desiredNodes(ds)
		for _, node := range desired {
			if len(livePods(byNode[node])) == 0 {
				found = append(found, violation(Missing, ds, node, "no live pod"))
			}
		}
		for node, pods := range byNode {
			live := livePods(pods)
			if len(live) == 0 || slices.Contains(desired, node) {
				continue
			}
			// The pod garbage collector deletes the pods that are bound to a deleted node.
			if live[0].Spec.NodeName == "" || c.nodes[node] != nil {
				found = append(found, violation(Misscheduled, ds, node, fmt.Sprint("pods ", names(live))))
			}
		}
	}
	slices.SortFunc(found, func(a, b Violation) int {
		return cmp.Or(cmp.Compare(a.DaemonSet, b.DaemonSet), cmp.Compare(a.Node, b.Node), cmp.Compare(a.Kind, b.Kind))
	})
	return found
}

func livePods(pods []*corev1.Pod) []*corev1.Pod {
	return slices.DeleteFunc(slices.Clone(pods), func(pod *corev1.Pod) bool { return !isLive(pod) })
}

func names(pods []*corev1.Pod) []string {
	list := make([]string, 0, len(pods))
	for _, pod := range pods {
		list = append(list, pod.Name)
	}
	slices.Sort(list)
	return list
}
