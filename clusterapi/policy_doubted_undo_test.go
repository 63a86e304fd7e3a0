package clusterapi_test

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/fake"
)

// The undo never repeats the lost patch, so nothing ends the doubt about its pod.
func TestUndoRepairsPodWhilePatchIsInDoubt(t *testing.T) {
	w := newRecordCluster(t, "inPlace: true")
	w.update("v2")
	runUntilPatch := func(outcome clusterapi.Outcome) {
		for i := 0; w.count(clusterapi.UpdatePod, outcome) == 0; i++ {
			require.Less(t, i, 600)
			w.run(100 * time.Millisecond)
		}
	}
	runUntilPatch(clusterapi.Done)
	w.client.Inject(fake.Fault{Call: fake.UpdatePod, Times: -1, Err: errors.New("timeout")})
	runUntilPatch(clusterapi.Failed)

	w.cluster.SetPodBehavior(func(p *corev1.Pod) fake.PodBehavior {
		if p.Generation > 1 {
			return fake.PodBehavior{Outcome: fake.Flaps, After: time.Second}
		}
		return fake.PodBehavior{}
	})
	w.update("v1")
	w.run(30 * time.Second)
	w.requireVersion("v1", 4)
}
