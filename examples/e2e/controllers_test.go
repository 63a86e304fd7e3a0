package e2e_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/examples/e2e/components"
	"github.com/daemonplan/daemonplan/examples/e2e/controlplane"
)

// controller describes a DaemonSet controller to test.
type controller struct {
	name      string
	component string
	user      controlplane.User
	args      func(launch) []string
	program   string // for measurements; other tests run the controller from the test binary
}

// launch contains options for starting a controller.
type launch struct {
	server  string // address; if it is empty, the controller connects directly to the API server
	elect   bool   // use leader election, with short leases
	qps     int    // limit on API requests per second; zero means 500
	replica string // suffix for the name of the log
}

func (l launch) limit() int {
	if l.qps == 0 {
		return 500
	}
	return l.qps
}

func controllers() []controller {
	return []controller{
		{
			name: "daemonplan", component: components.Controller, args: daemonplanArgs,
			user: controlplane.ServiceAccount("daemonplan-system", "daemonplan-controller"),
		},
		{name: "stock", component: components.ControllerManager, user: controlplane.StockController(), args: stockArgs},
	}
}

func daemonplanArgs(l launch) []string {
	args := []string{
		"--listen=", fmt.Sprintf("--kube-api-qps=%d", l.limit()), fmt.Sprintf("--kube-api-burst=%d", 2*l.limit()),
		"--leader-elect-resource-namespace=daemonplan-system", fmt.Sprintf("--leader-elect=%t", l.elect),
	}
	return append(args, l.election()...)
}

// election returns the flags for leader election, which are the same for both controllers.
func (l launch) election() []string {
	if !l.elect {
		return nil
	}
	return []string{"--leader-elect-lease-duration=6s", "--leader-elect-renew-deadline=4s", "--leader-elect-retry-period=1s"}
}

// stockArgs returns the arguments for a kube-controller-manager that runs only the DaemonSet controller.
func stockArgs(l launch) []string {
	args := []string{
		"--controllers=daemonset-controller", "--secure-port=0", "--use-service-account-credentials=false",
		fmt.Sprintf("--kube-api-qps=%d", l.limit()), fmt.Sprintf("--kube-api-burst=%d", 2*l.limit()),
		fmt.Sprintf("--leader-elect=%t", l.elect),
	}
	return append(args, l.election()...)
}

// process returns the process of the controller without starting it.
func (s controller) process(t *testing.T, plane *controlplane.Plane, l launch) *controlplane.Process {
	t.Helper()
	server := l.server
	if server == "" {
		server = plane.Server()
	}
	kubeconfig, err := plane.Kubeconfig(s.user, server)
	require.NoError(t, err)
	args := append([]string{"--kubeconfig=" + kubeconfig}, s.args(l)...)
	return plane.Component(s.component, s.name+l.replica, args...)
}

// run starts the controller and stops it at the end of the test.
func (s controller) run(t *testing.T, plane *controlplane.Plane, l launch) *controlplane.Process {
	t.Helper()
	process := s.process(t, plane, l)
	start(t, process)
	return process
}

// start starts a process and stops it at the end of the test. If the test fails, start also prints the log.
func start(t *testing.T, process *controlplane.Process) {
	t.Helper()
	require.NoError(t, process.Start())
	t.Cleanup(func() { require.NoError(t, process.Kill()) })
	logOnFailure(t, process)
}

func logOnFailure(t *testing.T, process *controlplane.Process) {
	t.Helper()
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("log of %s:\n%s", process.Name, process.Tail(6000))
		}
	})
}
