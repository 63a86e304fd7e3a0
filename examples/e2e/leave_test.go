package e2e_test

import (
	"fmt"
	"testing"

	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
)

// TestLeaveController runs the commands with which docs/replace.md goes back to kube-controller-manager.
func TestLeaveController(t *testing.T) {
	page := pageCommands(t, "../../docs/replace.md")
	require.Len(t, page, 5)
	handBack, removeConditions := page[3], page[4]
	plane := sharedPlane(t)
	process := controllers()[0].run(t, plane, launch{replica: "-leave"})
	awaitApproval := func(name string) policyFixture {
		s := policyFixture{newFixture(t, plane, name, 2), appsv1.RollingUpdateDaemonSetStrategyType}
		s.waitForNodes(2)
		s.install(manualCanary)
		s.change(image("v2"))
		s.waitForPhase(steer.AwaitingApproval)
		return s
	}
	early, late := awaitApproval("leave-early"), awaitApproval("leave-late")
	early.mustShell(handBack)
	early.eventually("the conditions are false", func() (bool, string) {
		c := condition(early.get(), steer.Reconciling)
		return c.Status == corev1.ConditionFalse, fmt.Sprint(c)
	})
	require.NoError(t, process.Stop())
	controllers()[1].run(t, plane, launch{replica: "-leave"})
	late.mustShell(handBack)

	kstatus := func(s policyFixture) string {
		s.waitForStatus(complete(2))
		s.results.Reset()
		s.kstatus()
		return s.results.String()
	}
	assert.Contains(t, kstatus(early), "kstatus Current")
	assert.Contains(t, kstatus(late), "kstatus InProgress")
	late.mustShell(removeConditions)
	assert.Contains(t, kstatus(late), "kstatus Current")
}

// TestMoveToController follows docs/replace.md from steer to the controller, with a waiting canary and a rejected one.
func TestMoveToController(t *testing.T) {
	setStrategy := pageCommands(t, "../../docs/replace.md")[2]
	plane := sharedPlane(t)
	stock, program := controllers()[1].run(t, plane, launch{replica: "-move"}), runSteer(t, plane, "-move", withoutLease)
	awaitApproval := func(name string) policyFixture {
		s := policyFixture{newFixture(t, plane, name, 2), appsv1.OnDeleteDaemonSetStrategyType}
		s.waitForNodes(2)
		s.install(manualCanary + "\nkeepSpec: true")
		s.change(image("v2"))
		s.waitForPhase(steer.AwaitingApproval)
		return s
	}
	waiting, rejected := awaitApproval("move-waiting"), awaitApproval("move-rejected")
	rejected.abort("")
	rejected.waitForPhase(steer.Rejected)
	pods, approve := waiting.uids(), waiting.waitForPhase(steer.AwaitingApproval)

	require.NoError(t, stock.Stop())
	controllers()[0].run(t, plane, launch{replica: "-move"})
	require.NoError(t, program.Stop())
	for _, s := range []policyFixture{waiting, rejected} {
		s.mustShell(setStrategy)
		s.eventually("the conditions of steering are false", func() (bool, string) {
			ds := s.get()
			return condition(ds, steer.Steered).Status == corev1.ConditionFalse && condition(ds, steer.Recorded).Status == corev1.ConditionFalse,
				fmt.Sprint(ds.Status.Conditions)
		})
	}
	rejected.waitForVersions("v1:2")
	rejected.waitForPhase(steer.Rejected)
	assert.Equal(t, 2, rejected.replacements(), "only the canary gets the release, and returns")

	assert.Equal(t, approve, waiting.waitForPhase(steer.AwaitingApproval))
	assert.Equal(t, pods, waiting.uids())
	waiting.follow(approve)
	waiting.waitForPhase(steer.Complete)
	assert.Equal(t, 2, waiting.replacements(), "each pod is replaced once")
}
