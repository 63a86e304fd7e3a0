package e2e_test

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/examples/e2e/components"
	"github.com/daemonplan/daemonplan/examples/e2e/controlplane"
	"github.com/daemonplan/daemonplan/examples/e2e/witness"
)

const (
	// nodesVariable is the environment variable for the number of nodes in tests that compare the controllers.
	nodesVariable = "DAEMONPLAN_E2E_NODES"
	defaultNodes  = 100
)

// measurement contains the time and resources that a controller used in one phase.
type measurement struct {
	phase       string
	wall        time.Duration
	cpu         time.Duration
	peak        int64   // memory in bytes, since the process started
	unavailable float64 // average number of nodes without an available pod, added up over all DaemonSets
	calls       calls
}

// measuredFixture is the fixture of a controller that runs as its own program.
type measuredFixture struct {
	*fixture

	user   string // of the controller
	phases []measurement
}

// compareControllers runs a test with each controller, one after the other, on the same control plane. Both have the
// same limit on API requests. It returns the measurements of both controllers by phase.
func compareControllers(t *testing.T, nodes int, test func(*measuredFixture)) (own, stock []measurement) {
	t.Helper()
	plane := sharedPlane(t)
	programs := buildPrograms(t)
	results := map[string][]measurement{}
	for _, controller := range controllers() {
		t.Run(controller.name, func(t *testing.T) {
			controller.program = programs[controller.name]
			m := newMeasuredFixture(t, plane, controller, nodes)
			test(m)
			results[controller.name] = m.phases
			m.witness.Stop() // before the cleanup, so that the witness checks the pods of the test
			m.deleteDaemonSets()
		})
	}
	own, stock = results["daemonplan"], results["stock"]
	if t.Failed() {
		t.FailNow()
	}
	if own == nil || stock == nil {
		t.Skip("-run selects only one controller")
	}
	for i := range own {
		fmt.Print(table(nodes, own[i], stock[i]))
	}
	return own, stock
}

// buildPrograms builds both controllers as separate programs. The test binary also contains the control plane, so a
// controller that runs from the test binary needs more memory.
func buildPrograms(t *testing.T) map[string]string {
	t.Helper()
	return map[string]string{
		"daemonplan": buildProgram(t, "github.com/daemonplan/daemonplan/examples/controller"),
		"stock":      buildProgram(t, "k8s.io/kubernetes/cmd/kube-controller-manager"),
	}
}

func newMeasuredFixture(t *testing.T, plane *controlplane.Plane, controller controller, nodes int) *measuredFixture {
	t.Helper()
	s := newFixture(t, plane, "measured-"+controller.name, nodes)
	if controller.component == components.ControllerManager {
		// On a busy machine the stock controller exceeded a maxUnavailable of 10 by two nodes. It counts both events
		// of a graceful deletion, so its expectations can be satisfied too early.
		s.allowed = append(s.allowed, witness.OverBudget)
	}
	s.waitForNodes(nodes)
	s.controller = controller.process(t, plane, launch{qps: 200, replica: "-measured"})
	s.controller.Path, s.controller.Env = controller.program, nil
	start(t, s.controller)
	s.waitForController()
	return &measuredFixture{fixture: s, user: controller.user.Name}
}

// waitForNodes returns when the nodes are ready and have no taints. The control plane has then finished its work on new nodes.
// Taints alone do not show this, because a node has none until its kubelet has reported.
func (s *fixture) waitForNodes(nodes int) {
	s.t.Helper()
	isReady := func(c corev1.NodeCondition) bool {
		return c.Type == corev1.NodeReady && c.Status == corev1.ConditionTrue
	}
	s.eventually("the nodes are ready", func() (bool, string) {
		list, err := s.client.CoreV1().Nodes().List(s.ctx, metav1.ListOptions{LabelSelector: pool + "=" + s.ns})
		if err != nil {
			return false, err.Error()
		}
		ready := 0
		for _, node := range list.Items {
			if len(node.Spec.Taints) == 0 && slices.ContainsFunc(node.Status.Conditions, isReady) {
				ready++
			}
		}
		return ready == nodes, fmt.Sprintf("%d of %d", ready, nodes)
	})
}

// waitForController returns when the controller has synced a DaemonSet that has no eligible nodes.
func (s *fixture) waitForController() {
	s.t.Helper()
	ds := s.newDaemonSet("warm")
	ds.Spec.Template.Spec.NodeSelector = map[string]string{pool: "none"}
	s.createDaemonSet(ds)
	s.waitForStatusOf("warm", status{})
}

// deleteDaemonSets deletes the DaemonSets and waits until their pods terminate, so that they do not affect the next
// measurement.
func (s *fixture) deleteDaemonSets() {
	s.t.Helper()
	background := metav1.DeletePropagationBackground
	require.NoError(s.t, s.client.AppsV1().DaemonSets(s.ns).DeleteCollection(s.ctx, metav1.DeleteOptions{PropagationPolicy: &background}, metav1.ListOptions{}))
	s.eventually("the pods terminate", func() (bool, string) {
		running := slices.DeleteFunc(s.allPods(), func(pod corev1.Pod) bool { return pod.DeletionTimestamp != nil })
		return len(running) == 0, fmt.Sprint(len(running))
	})
}

// measure measures the controller while f runs, and until the pods stop changing.
func (m *measuredFixture) measure(phase string, f func()) {
	m.t.Helper()
	before, err := m.controller.Usage()
	require.NoError(m.t, err)
	offset, started := fileSize(m.t, m.plane.AuditLog()), time.Now()
	f()
	result := measurement{phase: phase, wall: time.Since(started)}
	result.unavailable = witness.AverageUnavailable(m.witness.History(), started)
	// The last writes, such as the status and events, also belong to the measurement.
	m.waitUntilIdle()
	after, err := m.controller.Usage()
	require.NoError(m.t, err)
	result.cpu, result.peak = after.CPU-before.CPU, after.PeakMemory
	result.calls = countCalls(m.t, m.plane.AuditLog(), offset, m.user)
	m.phases = append(m.phases, result)
	m.t.Logf("%+v", result)
}

// table compares the measurements of both controllers in one phase.
func table(nodes int, own, stock measurement) string {
	var text strings.Builder
	fmt.Fprintf(&text, "\n%-32s %12s %12s %8s\n", fmt.Sprintf("%s, %d nodes", own.phase, nodes), "daemonplan", "stock", "ratio")
	row := func(name, format string, own, stock float64) {
		ratio := "-"
		if stock != 0 {
			ratio = fmt.Sprintf("%.2f", own/stock)
		}
		fmt.Fprintf(&text, "%-32s %12s %12s %8s\n", name, fmt.Sprintf(format, own), fmt.Sprintf(format, stock), ratio)
	}
	row("wall time, s", "%.2f", own.wall.Seconds(), stock.wall.Seconds())
	row("CPU, s", "%.2f", own.cpu.Seconds(), stock.cpu.Seconds())
	row("peak memory, MiB", "%.0f", float64(own.peak)/(1<<20), float64(stock.peak)/(1<<20))
	row("unavailable pods, average", "%.1f", own.unavailable, stock.unavailable)
	row("API calls", "%.0f", float64(own.calls.total()), float64(stock.calls.total()))
	for _, what := range sortedCalls(own.calls, stock.calls) {
		row("  "+what, "%.0f", float64(own.calls[what]), float64(stock.calls[what]))
	}
	return text.String()
}

// totalCalls returns the number of API calls in all phases, without the ignored ones.
func totalCalls(phases []measurement, ignored ...string) int {
	total := 0
	for _, m := range phases {
		for what, n := range m.calls {
			if !slices.Contains(ignored, what) {
				total += n
			}
		}
	}
	return total
}

func fromEnv(t *testing.T, variable string, defaultValue int) int {
	t.Helper()
	text := os.Getenv(variable)
	if text == "" {
		return defaultValue
	}
	n, err := strconv.Atoi(text)
	require.NoError(t, err, variable)
	require.Positive(t, n, variable)
	return n
}
