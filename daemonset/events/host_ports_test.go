package events_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/events"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/placement/fit"
)

func TestPodChangedFindsRivalsForAHostPort(t *testing.T) {
	indexWith := func(o daemonset.Options) *events.DaemonSetIndex {
		index := events.NewDaemonSetIndex(o)
		index.Update(plantest.DaemonSet("ns/x", plantest.HostPort(80)))
		index.Update(plantest.DaemonSet("ns/y", plantest.HostPort(443)))
		index.Update(plantest.DaemonSet("ns/z"))
		return index
	}
	web := plantest.DaemonSet("else/web", plantest.HostPort(80))
	running, unready := plantest.Pod(web, "a"), plantest.Pod(web, "a", plantest.NotReady())
	pending := running.DeepCopy()
	pending.Status = corev1.PodStatus{Phase: corev1.PodPending}
	for _, tt := range []struct {
		name      string
		prev, cur *corev1.Pod
		want      []types.NamespacedName
	}{
		{"takes the port", nil, running, keys("x")},
		{"frees the port", running, nil, keys("x")},
		{"starts, and so no longer yields the port", pending, running, keys("x")},
		{"loses its readiness", running, unready, nil},
		{"has no node", nil, plantest.Pod(web, ""), nil},
		{"has no port", nil, podOn("a", "p"), nil},
	} {
		assert.Equal(t, tt.want, indexWith(daemonset.Options{Scheduling: &fit.Options{}}).PodChanged(tt.prev, tt.cur), tt.name)
		assert.Empty(t, indexWith(daemonset.Options{}).PodChanged(tt.prev, tt.cur), tt.name)
	}
	customized := daemonset.Options{Scheduling: &fit.Options{}, CustomizePod: func(*corev1.Node, *corev1.PodTemplateSpec) {}}
	assert.Equal(t, keys("x", "y", "z"), indexWith(customized).PodChanged(nil, running), "the function can add the port")
}
