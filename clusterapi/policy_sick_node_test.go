package clusterapi_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/fake"
)

func TestSickNodeStopsNoRelease(t *testing.T) {
	const careful = "canary: {nodes: 1}, bakeTime: 10m, skipDownNodes: true, maxFailed: {pods: 1, deadline: 5m, rollback: true}"
	for text, budget := range map[string]int32{"": 2, "{" + careful + "}": 2, "{" + careful + ", tolerateFailed: 2%}": 1} {
		w := newRecordCluster(t, text)
		w.edit(func(ds *appsv1.DaemonSet) {
			ds.Spec.UpdateStrategy.RollingUpdate = &appsv1.RollingUpdateDaemonSet{MaxUnavailable: &intstr.IntOrString{IntVal: budget}}
		})
		sick := nodeOf(w.pods()[0])
		w.cluster.SetPodBehavior(func(p *corev1.Pod) (b fake.PodBehavior) {
			if nodeOf(p) == sick {
				b.Outcome = fake.NeverStarts
			}
			return b
		})
		w.removePodOn(sick)
		for _, version := range []string{"v1", "v2", "v3", "v4"} {
			w.update(version)
			w.run(20 * time.Minute)
			for _, pod := range w.pods() {
				require.Contains(t, pod.Spec.Containers[0].Image, version, text)
			}
		}
		require.Zero(t, w.count(clusterapi.RollBack, clusterapi.Done), text)
	}
}
