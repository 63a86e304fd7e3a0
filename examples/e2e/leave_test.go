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
	require.Len(t, page, 3)
	handBack, removeConditions := page[1], page[2]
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
