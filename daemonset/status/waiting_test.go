package status_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset/status"
	"github.com/daemonplan/daemonplan/rollout"
)

// TestStatusAgreesWithRollout checks that a pod that a policy calls broken at once is never reported as starting, and the reverse.
func TestStatusAgreesWithRollout(t *testing.T) {
	const restart = "RestartingAllContainers"
	for _, tt := range []struct {
		reason   string
		restarts int32
		want     status.Cause
		broken   bool
	}{
		{"", 0, status.NotReady, false},
		{"ContainerCreating", 0, status.NotReady, false},
		{"PodInitializing", 0, status.NotReady, false},
		{restart, 1, status.NotReady, false},
		{restart, 2, status.CrashLoop, true},
		{"CrashLoopBackOff", 1, status.CrashLoop, true},
		{"ImageInspectError", 0, status.ImagePull, true},
		{"PreStartHookError", 0, status.BadConfig, true},
		{"CreatePodSandboxError", 0, status.BadConfig, true},
		{"AnErrorOfALaterKubelet", 0, status.BadConfig, true},
	} {
		s := newSnapshot(t, func(pod *corev1.Pod, node *corev1.Node) {
			waiting(tt.reason)(pod, node)
			c := &pod.Status.ContainerStatuses[1]
			if c.RestartCount = tt.restarts; tt.reason == restart { // as the kubelet reports it, without times
				c.LastTerminationState.Terminated = &corev1.ContainerStateTerminated{Reason: restart, ExitCode: 137}
			}
		})
		r, err := status.FromSnapshot(s, status.Options{})
		require.NoError(t, err)
		require.Len(t, r.Problems, 1, tt)
		assert.Equal(t, tt.want, r.Problems[0].Cause, tt)
		assert.Equal(t, tt.reason == restart, strings.Contains(r.Problems[0].Next, "restart rule"), tt)
		assert.NotContains(t, r.Problems[0].Text+r.Problems[0].Evidence, "0001", tt)
		assert.Equal(t, tt.broken, rollout.BrokenAt(s.Objects.Pods[0], time.Hour).IsZero(), tt)
	}
}
