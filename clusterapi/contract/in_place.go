package contract

import (
	"fmt"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/daemonset"
)

const skipInPlace = "set Harness.InPlace if the adapter is used with prePull or inPlace"

func testUpdatePod(s *suite) {
	if !s.InPlace {
		s.Skip(skipInPlace)
	}
	s.rule = "A type that wraps a ClusterAPI must pass this method on"
	updater, ok := s.API.(clusterapi.PodUpdater)
	require.True(s, ok, "%T does not implement clusterapi.PodUpdater", s.API)
	update := func(pod *corev1.Pod, image string) (*corev1.Pod, error) {
		const patch = `{"metadata":{"uid":%q,"resourceVersion":%q,"labels":{"old":null}},"spec":{"containers":[{"name":"agent","image":%q}]}}`
		return updater.UpdatePod(s.Context(), refOf(pod), fmt.Appendf(nil, patch, pod.UID, pod.ResourceVersion, image))
	}
	old := s.pod("patched", nil)
	old.Spec.Containers = append(old.Spec.Containers, corev1.Container{Name: "other", Image: "registry.example/other:v1"})
	old = create(s, old)

	s.rule = "UpdatePod applies a strategic merge patch to the images and metadata of the pod, and returns the pod as stored"
	result, err := update(old, "registry.example/agent:v2")
	require.NoError(s, err)
	stored, expected := get(s, old), old.DeepCopy()
	expected.Spec.Containers[0].Image, expected.ResourceVersion, expected.Generation = "registry.example/agent:v2", stored.ResourceVersion, stored.Generation
	delete(expected.Labels, "old")
	requireEqual(s, "the stored pod", expected, stored)
	requireEqual(s, "the result", stored, result)

	conflicts := func(rule string, pod *corev1.Pod) {
		s.rule = rule
		_, err := update(pod, "registry.example/agent:v3")
		require.True(s, apierrors.IsConflict(err), "expected a Conflict error, got %v", err)
		requireEqual(s, "the stored pod", stored, get(s, old))
	}
	conflicts(ruleOldVersion, old)
	expected.UID = "another"
	conflicts(ruleRecreated, expected)
}

func testObservePull(s *suite) {
	if !s.InPlace {
		s.Skip(skipInPlace)
	}
	s.rule = "Pull pods count as orphans, unless the adapter is a [PullPodLister]. For prePull and inPlace, pods need their readiness " +
		"gates, and the name, image, container ID, image ID, readiness and state of each container"
	ds := s.daemonSet()
	old, pull := create(s, s.pod("old", ds)), s.pod("pull", nil)
	pull.OwnerReferences = []metav1.OwnerReference{{APIVersion: "v1", Kind: "Pod", Name: old.Name, UID: old.UID}}
	if o, ok := s.API.(clusterapi.PullPodLister); ok && o.ListsPullPods() {
		controls := true
		pull.OwnerReferences[0].Controller = &controls
	}
	pull.Labels, pull.Annotations = map[string]string{daemonset.PullLabel: string(ds.UID)}, map[string]string{daemonset.PullLabel: ds.Name}
	pull.Spec.ReadinessGates = []corev1.PodReadinessGate{{ConditionType: "example.com/contract"}}
	for _, pod := range []*corev1.Pod{old, create(s, pull)} {
		running := corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.Unix(1700000000, 0)}}
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "agent", ContainerID: "cri://1", ImageID: "sha256:1", Ready: true, State: running}}
		s.UpdateStatus(s.T, pod)
		requireObserved(s, s.observe().Pods, get(s, pod), func(pod *corev1.Pod) *corev1.Pod {
			fields := podFields(pod)
			fields.Annotations = map[string]string{daemonset.PullLabel: pod.Annotations[daemonset.PullLabel]}
			fields.Spec.ReadinessGates, fields.Status.ContainerStatuses = pod.Spec.ReadinessGates, pod.Status.ContainerStatuses
			for _, c := range pod.Spec.Containers {
				fields.Spec.Containers = append(fields.Spec.Containers, corev1.Container{Name: c.Name, Image: c.Image})
			}
			return fields
		})
	}
}
