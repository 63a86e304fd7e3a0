package steering_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/clusterapi/steering"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// TestConditionsStayWithTheirGeneration changes the DaemonSet shortly before a bad canary misses its deadline. Steering sees
// neither the change nor a new revision. A deploy tool would take a stalled hotfix for failed.
func TestConditionsStayWithTheirGeneration(t *testing.T) {
	for name, tt := range map[string]struct {
		change func(*appsv1.DaemonSet)
		want   string
	}{
		"hotfix":          {plantest.Image("v3"), "CanaryIncomplete v2 v1 v1"},
		"same generation": {annotate("other", "value"), "TooManyFailed v2 v1 v1"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 3)
			w.cluster.SetPodBehavior(func(pod *corev1.Pod) fake.PodBehavior {
				if pod.Spec.Containers[0].Image == "v2" {
					return fake.PodBehavior{Outcome: fake.NeverReady}
				}
				return fake.PodBehavior{}
			})
			operator := w.addOperator(steering.Options{}, policy.Canary(1), policy.MaxFailed(1, 75*time.Second, false))
			w.run(5 * time.Minute)
			w.edit(plantest.Image("v2"))
			require.Equal(t, "CanaryIncomplete v2 v1 v1", w.state())

			operator.SetLag(fake.Lag{Age: 2 * time.Minute}, fake.DaemonSetKind)
			w.programs = w.programs[1:] // the DaemonSet controller would create the revision
			w.edit(tt.change)
			assert.Equal(t, tt.want, w.state())
		})
	}
}
