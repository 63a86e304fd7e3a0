package scenarios_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// One plan notes that the outdated pod is unsteady, and creates its surge pod.
func TestSlowSurgePodDoesNotFlapBecauseOfOldPod(t *testing.T) {
	l := newTimeline(t, 4, 1, "paused: true")
	l.edit(func(ds *appsv1.DaemonSet) {
		ds.Spec.UpdateStrategy = rollingUpdate(intstr.FromInt(0), intstr.FromInt(1))
	})
	l.release("v2")
	l.join("cordoned") // it fills the budget
	l.changeNode("cordoned", func(n *corev1.Node) { n.Spec.Unschedulable = true })
	l.run(time.Minute)
	unready := func(image string) {
		l.status = func(p *corev1.Pod) string {
			if p.Spec.NodeName == "n00" && p.Spec.Containers[0].Image == image {
				return "unready"
			}
			return "ready"
		}
	}
	unready("v1")
	l.run(10 * time.Second)
	unready("v2")
	l.setPolicy("countCordonedNodes: true")
	l.run(6 * time.Minute)
	unready("none")
	l.run(10 * time.Second)
	require.Contains(t, l.nodesWith("v2"), "n00")
	require.Empty(t, l.plan.Rollout.NeedHelp)
}
