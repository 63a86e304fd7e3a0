package rollout_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/rollout"
)

func TestBrokenAt(t *testing.T) {
	created := time.Date(2026, 3, 10, 12, 0, 0, 0, time.UTC)
	afterDeadline, atOnce := created.Add(5*time.Minute), time.Time{}
	restarted := func(times int32) []corev1.ContainerStatus { return []corev1.ContainerStatus{{RestartCount: times}} }
	waiting := func(reason string) []corev1.ContainerStatus {
		return []corev1.ContainerStatus{{State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason}}}}
	}
	for name, tt := range map[string]struct {
		give corev1.PodStatus
		want time.Time
	}{
		"still starts":                      {corev1.PodStatus{ContainerStatuses: waiting("ContainerCreating")}, afterDeadline},
		"one restart":                       {corev1.PodStatus{ContainerStatuses: restarted(1)}, afterDeadline},
		"one restart of each container":     {corev1.PodStatus{InitContainerStatuses: restarted(1), ContainerStatuses: restarted(1)}, afterDeadline},
		"two restarts":                      {corev1.PodStatus{ContainerStatuses: restarted(2)}, atOnce},
		"two restarts of an init container": {corev1.PodStatus{InitContainerStatuses: restarted(2)}, atOnce},
		"cannot start":                      {corev1.PodStatus{ContainerStatuses: waiting("ErrImagePull")}, atOnce},
		"has ended":                         {corev1.PodStatus{Phase: corev1.PodFailed}, atOnce},
	} {
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{CreationTimestamp: metav1.NewTime(created)}, Status: tt.give}
		assert.Equal(t, tt.want, rollout.BrokenAt(pod, 5*time.Minute), name)
	}
}

// The time of the Ready condition is optional. The year 1 in its place would end each bake time and each deadline at once.
func TestReadyChangedWithoutTime(t *testing.T) {
	created := time.Date(2026, 3, 10, 12, 0, 0, 0, time.UTC)
	restarted := created.Add(time.Hour)
	for ready, afterStart := range map[corev1.ConditionStatus]time.Time{corev1.ConditionTrue: restarted, corev1.ConditionFalse: created} {
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{CreationTimestamp: metav1.NewTime(created)}}
		pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: ready}}
		assert.Equal(t, created, rollout.ReadyChanged(pod))
		assert.Equal(t, created.Add(time.Minute), rollout.BrokenAt(pod, time.Minute))

		running := corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(restarted)}}
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{State: running}}
		assert.Equal(t, afterStart, rollout.ReadyChanged(pod), "a new container begins to bake again, but gets no new deadline")

		pod.Status.Conditions[0].LastTransitionTime = metav1.NewTime(created.Add(time.Second))
		assert.Equal(t, created.Add(time.Second), rollout.ReadyChanged(pod), "a time in the condition takes precedence")
	}
}
