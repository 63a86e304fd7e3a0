package e2e_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/daemonplan/daemonplan/daemonset/steer"
	kstatus "github.com/fluxcd/cli-utils/pkg/kstatus/status"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
)

// newSteeredFixture returns a fixture with three ready nodes.
func newSteeredFixture(t *testing.T, name string) policyFixture {
	t.Helper()
	s := newFixture(t, sharedPlane(t), name, 3)
	s.waitForNodes(3)
	return policyFixture{s, appsv1.OnDeleteDaemonSetStrategyType}
}

// TestResultsBeforeSteerResponds stops steer, so that the moment between the writes of the two programs lasts.
func TestResultsBeforeSteerResponds(t *testing.T) {
	s := newSteeredFixture(t, "no-response")
	controllers()[1].run(t, s.plane, launch{replica: "-no-response"})
	f := newFlux(s.fixture)
	check := fluxCheckWithConditions(t)
	results := func() string {
		var ds *appsv1.DaemonSet
		s.eventually("the controller has observed the spec", func() (bool, string) {
			ds = s.get()
			return ds.Status.ObservedGeneration == ds.Generation, fmt.Sprint(ds.Status)
		})
		return fmt.Sprintf("Helm=%s Flux=%s", helmStatus(t, ds), check.status(t, ds))
	}
	deploy := func(change ...func(*appsv1.DaemonSet)) string {
		require.NoError(t, f.apply(s.version(recommendedPolicy, change...)))
		return results()
	}
	const waits, fails, succeeds = "Helm=InProgress Flux=InProgress", "Helm=Failed Flux=Failed", "Helm=Current Flux=Current"

	assert.Contains(t, deploy(), "Flux=InProgress", "no conditions yet")
	process := runSteer(t, s.plane, "-no-response", withoutLease)
	s.deployFirst(f, s.version(recommendedPolicy))
	assert.Equal(t, succeeds, results())
	deploy(s.crashing())
	s.waitForPhase(steer.Rejected)
	assert.Equal(t, fails, results())

	require.NoError(t, process.Stop())
	assert.Equal(t, fails, deploy(image("fix")), "without the admission policy, a good hotfix fails")
	assert.Equal(t, kstatus.InProgressStatus, fluxCheckOf(t, fluxKustomization).status(t, s.get()), "but not with the unchanged check")
	s.installConditionsPolicy()
	assert.Equal(t, waits, deploy(s.crashing()), "the rejected template again")
	require.NoError(t, process.Start())
	s.waitForPhase(steer.Rejected)
	assert.Equal(t, fails, results())

	require.NoError(t, process.Stop())
	assert.Equal(t, waits, deploy(image("fix")))
	out, err := s.shell("kubectl dsplan status agent")
	require.ErrorContains(t, err, "exit status 3", out)
	require.NoError(t, process.Start())
	s.mustShell("kubectl dsplan status agent --watch")
	assert.Equal(t, "fix:3", s.versions())
	s.waitForPhase(steer.Complete)
	assert.Equal(t, succeeds, results())

	require.NoError(t, process.Stop())
	assert.Equal(t, waits, deploy(image("fix"), func(ds *appsv1.DaemonSet) { ds.Spec.RevisionHistoryLimit = new(int32(20)) }), "the last success does not count")
	require.NoError(t, process.Start())
	s.mustShell(pageBlock(t, "helm.md", "RolledOut"))
	assert.Equal(t, succeeds, results())
	for _, c := range s.get().Status.Conditions {
		assert.False(t, c.LastTransitionTime.IsZero(), c.Type)
	}
}

// TestHelmResults releases bad templates and hotfixes with the wait of Helm 4, beside steer and its optional admission policy.
func TestHelmResults(t *testing.T) {
	s := newFixture(t, sharedPlane(t), "helm-results", 0)
	newHelm(s)
	s.installConditionsPolicy()
	controllers()[1].run(t, s.plane, launch{replica: "-results"})
	process := runSteer(t, s.plane, "-results", withoutLease)
	run := func(name string, scenario func(s policyFixture, h helm)) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newSteeredFixture(t, name)
			s.controller = process
			h := newHelm(s.fixture)
			s.deployFirst(h, s.version(recommendedPolicy))
			scenario(s, h)
			s.assertStoredResults()
		})
	}
	const rounds = 2
	run("rollbacks", func(s policyFixture, h helm) {
		for i := range rounds {
			err := h.release(s.badVersion(i))
			require.ErrorContains(s.t, err, "status: Failed")
			assert.ErrorContains(s.t, err, "has been rolled back", "round %d", i)
			s.waitForPhase(steer.Complete)
			require.Equal(s.t, "v1:3", s.versions())
		}
	})
	run("hotfixes", func(s policyFixture, h helm) {
		for i := range rounds {
			require.NoError(s.t, h.apply(s.badVersion(i)))
			s.waitForPhase(steer.Rejected)
			fix := fmt.Sprint("fix", i)
			if assert.NoError(s.t, h.release(s.version(recommendedPolicy, image(fix))), "round %d", i) {
				require.Equal(s.t, fix+":3", s.versions())
			}
		}
	})
	run("bad-hotfix", func(s policyFixture, h helm) {
		require.NoError(s.t, h.apply(s.badVersion(0)))
		s.waitForPhase(steer.Rejected)
		bad := s.badVersion(1)
		require.ErrorContains(s.t, h.upgrade(bad, "--wait"), "status: Failed")
		nodes, _ := s.everRan(badImage + "1")
		assert.Positive(s.t, nodes, "the hotfix has failed by itself")
		bad.Spec.MinReadySeconds++
		require.ErrorContains(s.t, h.upgrade(bad, "--wait"), "status: Failed", "a new generation with the rejected template")
	})
}

// badVersion returns a release that crashes, and that has another template for each number.
func (s policyFixture) badVersion(number int) *appsv1.DaemonSet {
	return s.version(recommendedPolicy, crashesOn(fmt.Sprint(badImage, number), s.nodes()...))
}

// assertStoredResults checks every stored version of the DaemonSet, because a tool sees a wrong one only by chance.
func (s *fixture) assertStoredResults() {
	s.t.Helper()
	check := fluxCheckWithConditions(s.t)
	seen := map[kstatus.Status]int{}
	for _, change := range s.witness.History().InOrder() {
		ds, ok := change.Object.(*appsv1.DaemonSet)
		if !ok {
			continue
		}
		image, wrong := ds.Spec.Template.Spec.Containers[0].Image, kstatus.FailedStatus
		if strings.Contains(image, ":"+badImage) {
			wrong = kstatus.CurrentStatus
		}
		result := check.status(s.t, ds)
		assert.NotContains(s.t, []kstatus.Status{helmStatus(s.t, ds), result}, wrong, "generation %d with %s: %v", ds.Generation, image, ds.Status.Conditions)
		seen[result]++
	}
	assert.Len(s.t, seen, 3, "the history must contain each result: %v", seen)
}
