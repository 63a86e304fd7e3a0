package e2e_test

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/examples/e2e/witness"
)

// TestSteerCost compares an update of 100 nodes by examples/steer with one by the stock controller. It then repeats the update
// while the program is killed 20 times.
func TestSteerCost(t *testing.T) {
	const nodes, budget = 100, 10
	plane, stock := sharedPlane(t), controllers()[1]
	s := newFixture(t, plane, "steer-cost", nodes)
	s.allowed = append(s.allowed, witness.OverBudget) // by the stock controller; see newMeasuredFixture
	s.waitForNodes(nodes)
	s.controller = stock.run(t, plane, launch{qps: 200, replica: "-steer-cost"})
	process := runSteer(t, plane, "-cost")
	s.create(rollingUpdate(intstr.FromString("10%"), intstr.FromInt(0)))
	s.waitForStatus(complete(nodes))

	update := func(version string, during func()) (calls int) {
		s.waitUntilIdle()
		offset, replaced, started := fileSize(t, plane.AuditLog()), s.replacements(), time.Now()
		since := s.change(image(version)).ResourceVersion
		during()
		s.waitForStatus(complete(nodes))
		wall := time.Since(started)
		s.waitUntilIdle()
		assert.Equal(t, nodes, s.replacements()-replaced, "every pod is replaced once")
		stockCalls, steerCalls := countCalls(t, plane.AuditLog(), offset, stock.user.Name), countCalls(t, plane.AuditLog(), offset, steerUser().Name)
		t.Logf("%s: %v, %v", version, stockCalls, steerCalls)
		calls = stockCalls.total() + steerCalls.total() - steerCalls["update leases"] // the stock controller runs without a lease
		fmt.Printf("%s: %.1fs, %d API calls, %d nodes unavailable at a time\n", version, wall.Seconds(), calls, s.worst(since))
		if version != "stock" {
			assert.LessOrEqual(t, s.worst(since), budget)
		}
		return calls
	}
	stockCalls := update("stock", func() {})
	s.change(steered(""))
	s.waitForPhase(steer.Complete)
	wait := func() { s.waitForPhase(steer.Complete) }
	calls, limit := update("steered", wait), stockCalls+stockCalls*15/100
	if calls > limit { // the stock controller writes the status more or less often, depending on its timing
		calls = update("steered-again", wait)
	}
	assert.LessOrEqual(t, calls, limit)

	s.change(slowUpdate) // so that the update takes long enough
	update("killed", func() {
		for range 20 {
			time.Sleep(time.Duration(300+rand.IntN(700)) * time.Millisecond) //nolint:gosec // not used for security
			require.NoError(t, process.Kill())
			require.NoError(t, process.Start())
		}
		s.waitForPhase(steer.Complete)
	})
}

// TestSteerConflict starts a second program, and selects one of both with the command in the message.
func TestSteerConflict(t *testing.T) {
	plane := sharedPlane(t)
	s := newFixture(t, plane, "steer-conflict", 5)
	controllers()[1].run(t, plane, launch{replica: "-steer-conflict"})
	runSteer(t, plane, "-first")
	s.createSteered("")
	runSteer(t, plane, "-second", "--leader-elect=false")
	message := s.waitForPhase(steer.OtherProgram)
	assert.Contains(t, message, "daemonplan-steer and kube-system/daemonplan-steer", "the second program writes its name, and the first one objects")
	s.waitForEvent(string(steer.OtherProgram))
	s.change(image("v2"))
	s.waitUntilIdle()
	assert.Equal(t, "v1:5", s.versions())
	s.kubectl("", "annotate", "daemonset/"+daemonSetName, steer.ProgramAnnotation+"=daemonplan-steer")
	s.waitForVersions("v2:5")
	s.waitForPhase(steer.Complete)
}

// TestSteerAlone stops the stock controller before and during an update.
func TestSteerAlone(t *testing.T) {
	const nodes = 40
	plane := sharedPlane(t)
	s := newFixture(t, plane, "steer-alone", nodes)
	s.waitForNodes(nodes)
	stock := controllers()[1].run(t, plane, launch{replica: "-steer-alone"})
	s.controller = runSteer(t, plane, "-alone")
	s.createSteered("", slowUpdate)
	require.NoError(t, stock.Kill())
	since := s.change(image("v2")).ResourceVersion
	s.eventually("the user is told", func() (bool, string) {
		c := condition(s.get(), steer.Stalled)
		return c.Status == "True" && c.Reason == string(steer.SpecNotObserved), fmt.Sprint(c)
	})
	s.waitForEvent(string(steer.SpecNotObserved))
	assert.Equal(t, "v1:40", s.versions())

	require.NoError(t, stock.Start())
	s.waitForUpdateStart()
	require.NoError(t, stock.Kill())
	s.waitUntilIdle()
	assert.GreaterOrEqual(t, len(s.pods()), nodes-4)
	require.NoError(t, stock.Start())
	s.waitForPhase(steer.Complete)
	assert.Equal(t, "v2:40", s.versions())
	assert.LessOrEqual(t, s.worst(since), 4)
	assert.Equal(t, nodes, s.replacements())
}
