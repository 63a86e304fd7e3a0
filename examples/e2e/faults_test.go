package e2e_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/examples/e2e/controlplane"
)

// fault is a failure during a rolling update. In spite of the fault, the controller must replace the pod of each node
// exactly once, and the witness must report no violations.
type fault struct {
	name        string
	description string
	// run causes the fault. The test calls run after the update has started. The update can end after run returns.
	run func(f *faultTest)
}

// faultTest is the fixture for one fault.
type faultTest struct {
	*fixture
	process *controlplane.Process // the controller
	proxy   *controlplane.Proxy   // between the controller and the API server
	second  *controlplane.Process // another replica, which waits for the lease
}

const (
	faultTestNodes = 20
	// leaderKilled is the only fault that needs leader election. The other faults run without it, so that the
	// controller does not have to exit while it cannot reach the API server.
	leaderKilled = "leader-killed"
)

func faults() []fault {
	return []fault{
		{"api-server-killed", "the API server is killed and restarted", func(f *faultTest) {
			require.NoError(f.t, f.plane.APIServer.Kill())
			time.Sleep(2 * time.Second)
			require.NoError(f.t, f.plane.APIServer.Start())
			require.NoError(f.t, f.plane.WaitReady(f.ctx))
		}},
		{"etcd-slow", "etcd responds slowly", func(f *faultTest) {
			f.plane.EtcdProxy.SetDelay(150 * time.Millisecond)
			f.t.Cleanup(func() { f.plane.EtcdProxy.SetDelay(0) })
			time.Sleep(10 * time.Second)
			f.plane.EtcdProxy.SetDelay(0)
		}},
		{"etcd-killed", "etcd is killed and restarted with its stored data", func(f *faultTest) {
			require.NoError(f.t, f.plane.Etcd.Kill())
			time.Sleep(time.Second)
			require.NoError(f.t, f.plane.Etcd.Start())
			require.NoError(f.t, f.plane.WaitReady(f.ctx))
		}},
		{"connections-cut", "the connections of the controller, including its watches, are closed repeatedly", func(f *faultTest) {
			cut := 0
			for range 20 {
				cut += f.proxy.Cut()
				time.Sleep(300 * time.Millisecond)
			}
			assert.Positive(f.t, cut)
		}},
		{leaderKilled, "the leader of two replicas is killed", func(f *faultTest) {
			require.NoError(f.t, f.process.Kill())
			f.controller = f.second
		}},
		{"controller-killed", "the controller is killed and restarted at random times", func(f *faultTest) {
			seed := uint64(time.Now().UnixNano())
			f.t.Logf("seed %d", seed)
			random := rand.New(rand.NewPCG(seed, 0)) //nolint:gosec // not used for security
			f.controller = nil
			for range 8 {
				time.Sleep(time.Duration(random.Int64N(int64(2500 * time.Millisecond))))
				require.NoError(f.t, f.process.Kill())
				require.NoError(f.t, f.process.Start())
			}
			f.controller = f.process
		}},
	}
}

func TestFaults(t *testing.T) {
	plane := sharedPlane(t)
	for _, controller := range faultControllers() {
		for _, fault := range faults() {
			t.Run(controller.name+"/"+fault.name, func(t *testing.T) {
				f := newFaultTest(t, plane, controller, fault.name)
				f.create(rollingUpdate(intstr.FromInt(2), intstr.FromInt(0)), slowUpdate)
				f.waitForStatus(complete(faultTestNodes))
				ds := f.change(image("v2"))
				if fault.name == leaderKilled {
					f.second = f.replica(controller, "-second")
				}
				f.waitForUpdateStart()
				fault.run(f)
				f.waitForStatus(complete(faultTestNodes))
				assert.Equal(t, 2*faultTestNodes, f.witness.History().CountPods(ds), "every node's pod is replaced once")
				assert.Equal(t, "1 2", f.revisions())
			})
		}
	}
}

// faultControllers returns our controller. For a comparison, it adds the stock controller if -run names that.
func faultControllers() []controller {
	if strings.Contains(flag.Lookup("test.run").Value.String(), "TestFaults/stock") {
		return controllers()
	}
	return controllers()[:1]
}

// newFaultTest creates a fixture and starts a controller that connects to the API server through a proxy.
func newFaultTest(t *testing.T, plane *controlplane.Plane, controller controller, name string) *faultTest {
	t.Helper()
	proxy, err := plane.Proxy()
	require.NoError(t, err)
	f := &faultTest{proxy: proxy}
	f.process = controller.run(t, plane, launch{server: "https://" + proxy.Address(), elect: name == leaderKilled, replica: "-" + name})
	f.fixture = newFixture(t, plane, name+"-"+controller.name, faultTestNodes)
	f.controller = f.process
	return f
}

func (f *faultTest) replica(controller controller, name string) *controlplane.Process {
	f.t.Helper()
	return controller.run(f.t, f.plane, launch{elect: true, replica: name})
}

// waitForUpdateStart returns when some pods, but not all, are updated.
func (s *fixture) waitForUpdateStart() {
	s.t.Helper()
	s.eventually("the update has begun", func() (bool, string) {
		ds := s.get()
		if ds.Status.ObservedGeneration != ds.Generation {
			return false, "the change is not seen yet"
		}
		updated, desired := ds.Status.UpdatedNumberScheduled, ds.Status.DesiredNumberScheduled
		require.Less(s.t, updated, desired, "the update was over before it was seen")
		return updated > 1, fmt.Sprintf("%d of %d", updated, desired)
	})
}

// slowUpdate makes an update slow enough for the test to do something before the update ends.
func slowUpdate(ds *appsv1.DaemonSet) { ds.Spec.MinReadySeconds = 1 }
