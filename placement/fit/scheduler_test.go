package fit_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/placement/fit"
)

func TestNamelessDaemonPodCountsOnce(t *testing.T) {
	t.Parallel()
	of := func(kind, name string) *corev1.Pod {
		yes := true
		return &corev1.Pod{ObjectMeta: metav1.ObjectMeta{OwnerReferences: []metav1.OwnerReference{{Kind: kind, Name: name, Controller: &yes}}}}
	}
	o := fit.NewOccupancy(of("DaemonSet", "a"), of("DaemonSet", "a"), of("DaemonSet", "b"), of("Job", "a"), of("Job", "a"))
	assert.Equal(t, 4, o.Len())
	assert.True(t, o.Remove(of("DaemonSet", "a")))
	assert.Equal(t, 3, o.Len())
}

func TestNoDaemonTolerations(t *testing.T) {
	t.Parallel()
	cordoned := &corev1.Node{}
	cordoned.Spec.Taints = []corev1.Taint{{Key: corev1.TaintNodeUnschedulable, Effect: corev1.TaintEffectNoSchedule}}
	o := placement.Options{NoDaemonTolerations: true}
	assert.Empty(t, placement.Tolerations(nil, o))
	assert.Equal(t, placement.Keep, fit.NewMatcher(nil, fit.Options{Placement: o}).Evaluate(cordoned, nil).Decision)
}
