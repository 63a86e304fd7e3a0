package witness

import (
	"slices"
	"strings"
	"time"

	"github.com/go-logr/logr"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/apimachinery/pkg/watch"
	scheduling "k8s.io/component-helpers/scheduling/corev1"
	podutil "k8s.io/kubernetes/pkg/api/v1/pod"
	daemonutil "k8s.io/kubernetes/pkg/controller/daemon/util"
)

// cluster contains the objects after a change.
type cluster struct {
	daemonSets map[types.UID]*appsv1.DaemonSet
	nodes      map[string]*corev1.Node
	pods       map[types.UID]*corev1.Pod
}

func newCluster() *cluster {
	return &cluster{
		daemonSets: map[types.UID]*appsv1.DaemonSet{},
		nodes:      map[string]*corev1.Node{},
		pods:       map[types.UID]*corev1.Pod{},
	}
}

func (c *cluster) apply(change Change) {
	deleted := change.Type == watch.Deleted
	switch object := change.Object.(type) {
	case *appsv1.DaemonSet:
		if c.daemonSets[object.UID] = object; deleted {
			delete(c.daemonSets, object.UID)
		}
	case *corev1.Node:
		if c.nodes[object.Name] = object; deleted {
			delete(c.nodes, object.Name)
		}
	case *corev1.Pod:
		if c.pods[object.UID] = object; deleted {
			delete(c.pods, object.UID)
		}
	}
}

// desiredNodes returns the sorted names of the nodes that should run a pod of the DaemonSet.
func (c *cluster) desiredNodes(ds *appsv1.DaemonSet) []string {
	var names []string
	for name, node := range c.nodes {
		if shouldRun(ds, node) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

func shouldRun(ds *appsv1.DaemonSet, node *corev1.Node) bool {
	spec := ds.Spec.Template.Spec
	if !labels.SelectorFromSet(spec.NodeSelector).Matches(labels.Set(node.Labels)) {
		return false
	}
	_, untolerated := scheduling.FindMatchingUntoleratedTaint(logr.Discard(), node.Spec.Taints, spec.Tolerations, func(taint *corev1.Taint) bool {
		// The pods of DaemonSets tolerate the taints that Kubernetes adds to nodes.
		return taint.Effect != corev1.TaintEffectPreferNoSchedule && !strings.HasPrefix(taint.Key, "node.kubernetes.io/")
	}, false)
	return !untolerated
}

// podsByNode returns the pods of a DaemonSet.
func (c *cluster) podsByNode(ds *appsv1.DaemonSet) map[string][]*corev1.Pod {
	byNode := map[string][]*corev1.Pod{}
	for _, pod := range c.pods {
		if metav1.IsControlledBy(pod, ds) {
			byNode[nodeOf(pod)] = append(byNode[nodeOf(pod)], pod)
		}
	}
	return byNode
}

// nodeOf returns the node that a pod is bound or pinned to. It returns an empty string if there is none.
func nodeOf(pod *corev1.Pod) string {
	node, _ := daemonutil.GetTargetNodeName(pod)
	return node
}

func revisionOf(pod *corev1.Pod) string { return pod.Labels[appsv1.ControllerRevisionHashLabelKey] }

// stockController is the field manager of the DaemonSet controller of Kubernetes.
const stockController = "kube-controller-manager"

// creatorOf returns the field manager of a pod that was just added.
func creatorOf(pod *corev1.Pod) string {
	if len(pod.ManagedFields) == 0 {
		return "an unknown client"
	}
	return pod.ManagedFields[0].Manager
}

// isLive reports whether a pod is neither terminating nor finished.
func isLive(pod *corev1.Pod) bool {
	return pod.DeletionTimestamp == nil && pod.Status.Phase != corev1.PodFailed && pod.Status.Phase != corev1.PodSucceeded
}

func isAvailable(ds *appsv1.DaemonSet, pod *corev1.Pod, now time.Time) bool {
	return isLive(pod) && podutil.IsPodAvailable(pod, ds.Spec.MinReadySeconds, metav1.NewTime(now))
}

// unavailable returns the number of desired nodes without an available pod.
func (c *cluster) unavailable(ds *appsv1.DaemonSet, now time.Time) int {
	pods, count := c.podsByNode(ds), 0
	for _, node := range c.desiredNodes(ds) {
		if !slices.ContainsFunc(pods[node], func(pod *corev1.Pod) bool { return isAvailable(ds, pod, now) }) {
			count++
		}
	}
	return count
}

// budget returns maxUnavailable and maxSurge as numbers of nodes. Both are 0 without a rolling update.
func (c *cluster) budget(ds *appsv1.DaemonSet) (maxUnavailable, maxSurge int) {
	rolling := ds.Spec.UpdateStrategy.RollingUpdate
	if ds.Spec.UpdateStrategy.Type != appsv1.RollingUpdateDaemonSetStrategyType || rolling == nil {
		return 0, 0
	}
	nodes := len(c.desiredNodes(ds))
	maxUnavailable, _ = intstr.GetScaledValueFromIntOrPercent(rolling.MaxUnavailable, nodes, true) // 0 for nil
	maxSurge, _ = intstr.GetScaledValueFromIntOrPercent(rolling.MaxSurge, nodes, true)
	return maxUnavailable, maxSurge
}
