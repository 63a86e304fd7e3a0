package clusterapi_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
)

// TestCrash lets the controller crash at every single write of a rollout and an update, before and after
// the write takes effect. A small run takes a sample of the writes.
func TestCrash(t *testing.T) {
	for _, deterministic := range []bool{false, true} {
		for _, when := range []fake.When{fake.Before, fake.After} {
			writes := 0
			for crashed := true; crashed; writes += gen.Stride() {
				w := newTestCluster(t, 4, func(c *clusterapi.Config) { c.DeterministicNames = deterministic })
				w.client.Inject(fake.Fault{Call: fake.AnyWrite, Skip: writes, When: when, Crash: true})
				crashed = w.updateWithCrash(deterministic)
			}
			require.Greater(t, writes, 20, "an update of four nodes needs more writes")
		}
	}
}

// updateWithCrash creates the pods and updates them. It starts a new controller after a crash, and returns whether
// there was one.
func (w *testCluster) updateWithCrash(deterministic bool) (crashed bool) {
	w.Helper()
	for _, version := range []string{"v1", "v2"} {
		w.update(version)
		for range 60 {
			_, err := w.sync()
			if w.client.Crashed() {
				crashed = true
				w.restart(func(c *clusterapi.Config) { c.DeterministicNames = deterministic })
				err = nil
			}
			require.NoError(w, err)
			w.cluster.Run(3 * time.Second)
			w.requireNoDuplicates()
		}
		w.runUntilIdle()
		w.requireVersion(version, 4)
	}
	return crashed
}

func (w *testCluster) requireNoDuplicates() {
	w.Helper()
	live := map[string]string{}
	for _, pod := range w.pods() {
		if isLive(pod) {
			require.Empty(w, live[nodeOf(pod)], "%s has another live pod besides %s", nodeOf(pod), pod.Name)
			live[nodeOf(pod)] = pod.Name
		}
	}
}
