package e2e_test

import (
	"slices"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/daemonplan/daemonplan/examples/e2e/controlplane"
)

// scenario tests one use of a DaemonSet. It runs once with every controller, in its own fixture and in parallel with
// other scenarios.
type scenario struct {
	name        string // also the prefix of the namespace
	description string
	nodes       int
	run         func(s *fixture)
}

func scenarios() []scenario {
	return slices.Concat(
		placementScenarios(), nodeScenarios(), updateScenarios(), historyScenarios(),
		deletionScenarios(), adoptionScenarios(), refusalScenarios(), kubectlScenarios(),
	)
}

func TestScenarios(t *testing.T) {
	t.Parallel()
	var mu sync.Mutex
	results := map[string]map[string]string{} // by scenario and controller
	run := func(t *testing.T, controller string, plane *controlplane.Plane, process *controlplane.Process) {
		t.Helper()
		for _, sc := range scenarios() {
			t.Run(sc.name, func(t *testing.T) {
				t.Parallel()
				s := newFixture(t, plane, sc.name+"-"+controller, sc.nodes)
				s.controller = process
				sc.run(s)
				mu.Lock()
				defer mu.Unlock()
				if results[sc.name] == nil {
					results[sc.name] = map[string]string{}
				}
				results[sc.name][controller] = s.results.String()
			})
		}
	}
	t.Run("daemonplan", func(t *testing.T) {
		plane, process := controlledPlane(t)
		run(t, "daemonplan", plane, process)
	})
	t.Run("stock", func(t *testing.T) {
		plane, process := stockPlane(t)
		run(t, "stock", plane, process)
	})
	for _, sc := range scenarios() {
		by := results[sc.name]
		own, ok := by["daemonplan"]
		stock, both := by["stock"]
		if ok && both { // false if -run selects only one controller
			assert.Equal(t, stock, own, "scenario %s: the answers of stock (expected) and daemonplan (actual)", sc.name)
		}
	}
}
