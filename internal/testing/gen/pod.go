package gen

import (
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/internal/ptr"
	"github.com/daemonplan/daemonplan/placement"
)

// addPods adds pods to the nodes, and sometimes pods without an existing node.
func (b *builder) addPods() {
	matcher := placement.NewMatcher(&b.daemonSet.Spec.Template.Spec, placement.Options{})
	for _, node := range b.nodes {
		decision := matcher.Evaluate(node).Decision
		if decision == placement.Exclude && !b.isUnusual() || decision == placement.Keep && b.oneIn(2) {
			continue
		}
		for _, version := range b.versions() {
			b.addPod(node.Name, version)
		}
	}
	if b.isUnusual() || b.situation == anything && b.oneIn(2) {
		for range 1 + b.below(4) {
			b.addPod(pick(b, "gone-2", "gone-1", "gone-3", "", ""), b.version())
		}
	}
	if b.isUnusual() {
		b.addPod(nodeName(b.below(3)), b.version())
	}
}

// versions returns the template versions of the pods on one node.
func (b *builder) versions() []int {
	switch {
	case b.situation == complete:
		return []int{current}
	case b.situation == surging && b.oneIn(3):
		return []int{b.below(current), current}
	case b.situation == scalingUp && b.oneIn(2):
		return nil
	case b.situation != anything:
		return []int{b.version()}
	}
	versions := make([]int, pick(b, 1, 1, 1, 0, 2, 2, 3))
	for i := range versions {
		versions[i] = b.version()
	}
	return versions
}

func (b *builder) version() int { return pick(b, current, current, 2, 2, 2, 1, 0) }

// addPod adds a pod for a node that may not exist. An empty name means no node.
func (b *builder) addPod(node string, version int) {
	// The names of pods have another order than the names of their nodes, as in a real cluster.
	number := fmt.Sprintf("%03d", (len(b.pods)*613+17)%997)
	template := b.daemonSet.Spec.Template.DeepCopy()
	pod := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{
			Name: daemonSetName + "-" + number, Namespace: namespace, UID: types.UID("uid-pod-" + number),
			Labels:            template.Labels,
			OwnerReferences:   []metav1.OwnerReference{ownerReference(daemonSetName, daemonSetUID)},
			CreationTimestamp: at(epoch().Add(-time.Hour)),
		},
		Spec: template.Spec,
	}
	pod.Spec.Containers[0].Image = image(version)
	pod.Spec.NodeName = ""
	if b.oneIn(4) {
		pod.CreationTimestamp = at(epoch().Add(-time.Duration(b.below(4)) * time.Hour))
	}
	if node == "" {
		pod.Spec.Affinity = nil
	} else {
		pod.Spec.Affinity = placement.PinTo(pod.Spec.Affinity, node)
		if b.unusual == 0 || !b.oneIn(6) {
			pod.Spec.NodeName = node
		}
	}
	b.setRevision(pod, version)
	b.setPodStatus(pod, version)
	if b.isUnusual() {
		b.changeOwner(pod)
	}
	b.pods = append(b.pods, pod)
}

// setRevision sets the labels that Kubernetes uses to find the revision of the pod.
func (b *builder) setRevision(pod *corev1.Pod, version int) {
	hash := b.hashes[version]
	if version == current && b.duplicate != "" && b.oneIn(2) {
		hash = b.duplicate
	}
	if b.isUnusual() {
		hash = pick(b, "", "unknown")
	}
	if hash != "" {
		pod.Labels[appsv1.ControllerRevisionHashLabelKey] = hash
	}
	if len(b.daemonSet.Annotations) > 0 && b.oneIn(3) {
		pod.Labels["pod-template-generation"] = pick(b, "7", "6", "07")
	}
}

func (b *builder) setPodStatus(pod *corev1.Pod, version int) {
	pod.Status.Phase = corev1.PodRunning
	minReady := time.Duration(b.daemonSet.Spec.MinReadySeconds) * time.Second
	ready := corev1.PodCondition{Type: corev1.PodReady, Status: corev1.ConditionTrue}
	switch {
	case b.isReady(version):
		ago := pick(b, 10*time.Minute, minReady, minReady+time.Second, minReady-time.Second, 0)
		if b.oneIn(2) {
			ago = 10 * time.Minute
		}
		ready.LastTransitionTime = at(b.now.Add(-ago))
		pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodScheduled, Status: corev1.ConditionTrue}, ready}
	case b.oneIn(3):
		ready.LastTransitionTime = at(b.now.Add(-time.Minute))
		ready.Status = pick(b, corev1.ConditionFalse, corev1.ConditionUnknown)
		pod.Status.Conditions = []corev1.PodCondition{ready}
	case b.isUnusual():
		pod.Status.Conditions = []corev1.PodCondition{ready}
	default:
		pod.Status.Phase = corev1.PodPending
	}
	if b.isUnusual() {
		pod.Status.Phase = pick(b, corev1.PodFailed, corev1.PodFailed, corev1.PodSucceeded, corev1.PodUnknown)
	}
	if b.isUnusual() || b.situation == updating && b.oneIn(20) {
		pod.DeletionTimestamp = ptr.To(at(b.now.Add(-time.Second)))
		pod.DeletionGracePeriodSeconds = ptr.To(int64(30))
	}
}

func (b *builder) isReady(version int) bool {
	notReady := b.isUnusual() || b.oneIn(6)
	if b.situation == surging && b.starting {
		return version != current
	}
	return !notReady
}

// changeOwner makes it unclear whether the pod belongs to the DaemonSet.
func (b *builder) changeOwner(pod *corev1.Pod) {
	switch b.below(10) {
	case 0, 1:
		pod.OwnerReferences = nil // the DaemonSet can adopt the pod
	case 2:
		pod.Labels["app"] = "moved-on" // the DaemonSet must release the pod
	case 3:
		pod.OwnerReferences[0].UID = otherUID // a deleted DaemonSet with the same name
	case 4:
		pod.OwnerReferences = []metav1.OwnerReference{ownerReference("other", otherUID)}
	case 5:
		pod.OwnerReferences[0].Controller = nil
	case 6:
		pod.Namespace = "elsewhere"
	case 7:
		pod.OwnerReferences = nil
		pod.Labels = map[string]string{"app": "unrelated"}
	case 8:
		pod.OwnerReferences[0].Name = "other"
	case 9:
		pod.OwnerReferences[0].Kind = "ReplicaSet"
	}
}

func ownerReference(name string, uid types.UID) metav1.OwnerReference {
	return metav1.OwnerReference{
		APIVersion: "apps/v1", Kind: "DaemonSet", Name: name, UID: uid,
		Controller: ptr.To(true), BlockOwnerDeletion: ptr.To(true),
	}
}
