package scenarios_test

import (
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
