package e2e_test

import (
	"fmt"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/examples/e2e/controlplane"
)

// undoRecord returns the keys "stable" and "previous" that a release stores during an undo.
type undoRecord func(target, undone string) []any

func undoneIsStable(target, undone string) []any { return []any{undone, target} }
func targetIsStable(target, _ string) []any      { return []any{target, nil} }

// migrateUndo makes v2 stable, and lets the earlier program begin the undo to v1 with this policy. The migration happens when one node is
// back, and the pod of the second node does not terminate. A call of the result lets that pod terminate.
func (s policyFixture) migrateUndo(spec string, want undoRecord, migrate func()) (proceed func()) {
	s.t.Helper()
	s.install("maxUnavailable: 1")
	first := s.waitUntilStable()
	s.change(image("v2"))
	s.waitForStatus(complete(migrationNodes))
	second := s.waitUntilStable()
	s.ageNodes()
	slow := s.pods()[s.node(1)]
	s.annotatePod(slow, controlplane.NeverTerminates, `"true"`)
	s.change(s.withPolicy(spec))
	s.rollout("undo")
	s.eventually("the undo waits for the second node", func() (bool, string) {
		return s.images() == "0=v1 2=v2 3=v2" && s.get().Status.NumberAvailable >= 3, s.images()
	})
	s.waitUntilIdle()
	record := s.storedRecord(first)
	require.Equal(s.t, want(first, second), []any{record["stable"], record["previous"]}, "the record of the earlier program")
	migrate()
	return func() { s.annotatePod(slow, controlplane.NeverTerminates, "null") }
}

// continueUndo has a policy that would stop any other update after one node.
func continueUndo(s policyFixture, record undoRecord, migrate func()) {
	s.migrateUndo(manualCanary, record, migrate)()
	s.waitForPhase(steer.Complete)
	s.requirePods("v1:4", 2*migrationNodes)
}

// failDuringUndo overtakes the undo with a bad release. The pods return to the revision that the earlier program has stored as stable.
func failDuringUndo(s policyFixture, record undoRecord, migrate func()) {
	proceed := s.migrateUndo("maxFailed: {pods: 1, deadline: 5m, rollback: true}", record, migrate)
	stable, other, otherPods := "v1", "v2", migrationNodes
	if record("v1", "v2")[0] == "v2" { // the undo has not finished, so it has not made v1 stable
		stable, other, otherPods = "v2", "v1", migrationNodes+1
	}
	want := s.get()
	image(stable)(want)
	s.change(s.crashing())
	s.waitForSync()
	proceed()
	if s.steers() { // steering does not write the template
		s.waitForPhase(steer.TooManyFailed)
		s.mustShell("kubectl dsplan abort agent")
	} else {
		s.waitForEvent(daemonset.EventRolledBack)
	}
	assert.Equal(s.t, want.Spec.Template, s.get().Spec.Template)
	s.waitForPhase(steer.Complete)
	assert.Equal(s.t, fmt.Sprint(stable, ":", migrationNodes), s.versions())
	_, pods := s.everRan(other)
	assert.Equal(s.t, otherPods, pods, "no node got %s again", other)
}
