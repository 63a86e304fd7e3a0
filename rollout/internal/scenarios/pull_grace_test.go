package scenarios_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
)

func TestOnlyAnErrorAboutTheImageGetsTheShortWait(t *testing.T) {
	for cause, isShort := range map[string]bool{
		"toomanyrequests: You have reached your pull rate limit":                            false,
		"denied: Too many requests, try again later":                                        false,
		"dial tcp: lookup registry.example on 192.0.2.53:53: server misbehaving":            false,
		"dial tcp: lookup registry.example: host not found":                                 false,
		"dial tcp 192.0.2.1:443: connect: no route to host":                                 false,
		`failed to do request: Head "https://registry.example/v2/": Not Found`:              false,
		`Get "https://unauthorized.example/v2/": EOF`:                                       false,
		"stream error: stream ID 7; INTERNAL_ERROR":                                         false,
		"registry.example/toomanyrequests:v2: not found":                                    true,
		"(Mirrors also failed: [mirror.example: dial tcp: no such host]): manifest unknown": true,
		"error from registry: denied":                                                       true,
		"write /var/lib/containerd/tmp: no space left on device":                            true,
	} {
		t.Run(cause, func(t *testing.T) {
			l := newTimeline(t, 4, 1, rollsBack)
			l.release("v2")
			for i := 0; i < 10 && len(l.nodesWith("v2")) == 0; i++ {
				l.run(10 * time.Second)
			}
			l.changePodOn("n00", func(p *corev1.Pod) { p.Status = pullError("ErrImagePull", resolving+cause) })
			l.now = l.now.Add(2 * time.Minute)
			l.sync()
			require.Equal(t, isShort, l.rollback || l.plan.Rollout.Failed > 0)
		})
	}
}

// A kubelet before v1.32 shows the cause only for a moment after each try.
func TestBackOffWithoutCauseWaitsForTheNextTry(t *testing.T) {
	backOff := pullError("ImagePullBackOff", `Back-off pulling image "v2"`)
	for _, c := range []struct {
		name       string
		next       corev1.PodStatus
		after      time.Duration
		wantFailed bool
	}{
		{"the registry is still down", pullError("ErrImagePull", resolving+"dial tcp 192.0.2.1:443: i/o timeout"), 10 * time.Second, false},
		{"the image does not exist", pullError("ErrImagePull", resolving+"not found"), 10 * time.Second, true},
		{"no try shows a cause", backOff, 4 * time.Minute, true},
	} {
		for _, nodes := range []int{1, 2, 4} {
			t.Run(fmt.Sprint(c.name, "/", nodes), func(t *testing.T) {
				l := newTimeline(t, nodes, 1, rollsBack)
				l.release("v2")
				l.runUntil(1)
				failsAfter := func(d time.Duration, status corev1.PodStatus) bool {
					l.changePodOn("n00", func(p *corev1.Pod) { p.Status = status })
					l.now = l.now.Add(d)
					l.sync()
					return l.rollback || l.plan.Rollout.Failed > 0
				}
				require.False(t, failsAfter(2*time.Minute, backOff))
				require.Equal(t, c.wantFailed, failsAfter(c.after, c.next))
			})
		}
	}
}
