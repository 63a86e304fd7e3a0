package e2e_test

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/examples/e2e/controlplane"
)

// badImage is the tag of an image that does not work.
const badImage = "bad"

// badPods returns the bound pods with the bad image.
func (s *fixture) badPods() []corev1.Pod {
	return slices.DeleteFunc(s.allPods(), func(pod corev1.Pod) bool {
		return pod.Spec.NodeName == "" || !strings.HasSuffix(pod.Spec.Containers[0].Image, ":"+badImage)
	})
}

// spread calls harm once for each pod with the bad image. It returns when the update has stopped, after at least this many pods.
func (s *fixture) spread(atLeast int, harm func(corev1.Pod)) {
	s.t.Helper()
	harmed := map[types.UID]bool{}
	s.eventually("the bad image stops spreading", func() (bool, string) {
		if len(harmed) >= atLeast {
			s.waitUntilIdle()
		}
		pods := slices.DeleteFunc(s.badPods(), func(pod corev1.Pod) bool { return harmed[pod.UID] })
		for _, pod := range pods {
			harmed[pod.UID] = true
			harm(pod)
		}
		return len(pods) == 0 && len(harmed) >= atLeast, fmt.Sprint(len(harmed), " pods")
	})
}

// crashNode takes the kubelet of the pod away, as a broken driver does.
func (s *fixture) crashNode(pod corev1.Pod) {
	s.killNodes([]string{pod.Spec.NodeName})
	s.waitForTaint(pod.Spec.NodeName, corev1.TaintNodeUnreachable)
}

// breakNetwork makes the node of the pod not ready, as a broken network plugin does. Its kubelet still runs.
func (s *fixture) breakNetwork(pod corev1.Pod) {
	s.setNodeStatus(pod.Spec.NodeName, corev1.NodePending, corev1.ConditionFalse) // kwok repairs only running nodes
	s.waitForTaint(pod.Spec.NodeName, corev1.TaintNodeNotReady)
}

func (s *fixture) setNodeStatus(name string, phase corev1.NodePhase, ready corev1.ConditionStatus) {
	patch := fmt.Appendf(nil, `{"status": {"phase": %q, "conditions": [{"type": "Ready", "status": %q, "lastTransitionTime": %q}]}}`,
		phase, ready, time.Now().UTC().Format(time.RFC3339))
	_, err := s.client.CoreV1().Nodes().PatchStatus(s.ctx, name, patch)
	require.NoError(s.t, err)
}

// waitForTaint returns when the node lifecycle controller has made the node ineligible.
func (s *fixture) waitForTaint(name, key string) {
	s.eventually("the taint "+key, func() (bool, string) {
		node, err := s.client.CoreV1().Nodes().Get(s.ctx, name, metav1.GetOptions{})
		require.NoError(s.t, err)
		return slices.ContainsFunc(node.Spec.Taints, func(t corev1.Taint) bool {
			return t.Key == key && t.Effect == corev1.TaintEffectNoSchedule
		}), fmt.Sprint(node.Spec.Taints)
	})
}

// failPull reports that the kubelet cannot pull the image of the pod.
func (s *fixture) failPull(pod corev1.Pod) {
	patch := `{"status": {"containerStatuses": [{"name": "main", "state": {"waiting": {"reason": "ImagePullBackOff"}}}]}}`
	_, err := s.client.CoreV1().Pods(s.ns).Patch(s.ctx, pod.Name, types.MergePatchType, []byte(patch), metav1.PatchOptions{}, "status")
	require.NoError(s.t, err)
}

// scaleDown removes the node of the pod, as an autoscaler does. It also removes the pod, for which Kubernetes needs a minute.
func (s *fixture) scaleDown(pod corev1.Pod) {
	require.NoError(s.t, s.client.CoreV1().Nodes().Delete(s.ctx, pod.Spec.NodeName, metav1.DeleteOptions{}))
	s.waitUntilIdle()
	require.NoError(s.t, s.client.CoreV1().Pods(s.ns).Delete(s.ctx, pod.Name, *metav1.NewDeleteOptions(0)))
}

// crashesOn changes the image tag, and makes the pods of the template crash on these nodes.
func crashesOn(version string, nodes ...string) func(*appsv1.DaemonSet) {
	return func(ds *appsv1.DaemonSet) {
		image(version)(ds)
		ds.Spec.Template.Annotations = map[string]string{controlplane.CrashesOn: strings.Join(nodes, ",")}
	}
}

// ageNodes says that all nodes have been ready for an hour, because a recent boot excuses the problems of a pod.
// Call it only once the nodes run pods, because kwok can initialize a new node twice.
func (s *fixture) ageNodes() {
	s.t.Helper()
	for _, name := range s.nodes() {
		_, err := s.client.CoreV1().Nodes().PatchStatus(s.ctx, name, readyPatch(corev1.ConditionTrue, time.Now().Add(-time.Hour)))
		require.NoError(s.t, err)
	}
}

// flap takes the readiness of a pod away, and gives it back.
func (s *fixture) flap(pod corev1.Pod) {
	s.t.Helper()
	for _, ready := range []corev1.ConditionStatus{corev1.ConditionFalse, corev1.ConditionTrue} {
		_, err := s.client.CoreV1().Pods(s.ns).Patch(s.ctx, pod.Name, types.StrategicMergePatchType, readyPatch(ready, time.Now()), metav1.PatchOptions{}, "status")
		require.NoError(s.t, err)
	}
}

// readyPatch sets the condition Ready of a node or pod.
func readyPatch(ready corev1.ConditionStatus, since time.Time) []byte {
	return fmt.Appendf(nil, `{"status": {"conditions": [{"type": "Ready", "status": %q, "lastTransitionTime": %q}]}}`, ready, since.UTC().Format(time.RFC3339))
}

// annotatePod sets an annotation to a JSON value. The value null removes the annotation.
func (s *fixture) annotatePod(pod corev1.Pod, key, value string) {
	s.t.Helper()
	patch := fmt.Appendf(nil, `{"metadata": {"annotations": {%q: %s}}}`, key, value)
	_, err := s.client.CoreV1().Pods(s.ns).Patch(s.ctx, pod.Name, types.MergePatchType, patch, metav1.PatchOptions{})
	require.NoError(s.t, err)
}

// nodesWithV2 returns the sorted names of the nodes whose pod has the image tag v2.
func (s *fixture) nodesWithV2() (names []string) {
	s.t.Helper()
	for name, pod := range s.pods() {
		if strings.HasSuffix(pod.Spec.Containers[0].Image, ":v2") {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}
