package e2e_test

import (
	"fmt"

	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/stretchr/testify/assert"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/examples/e2e/controlplane"
)

// lastPodsPolicy is the recommended policy with a short bake time. It has a verb for the deadline.
const lastPodsPolicy = "canary: {nodes: 1}\nbakeTime: 2s\nskipDownNodes: true\nmaxFailed: {pods: 1, deadline: %s, rollback: true}\n" +
	"tolerateFailed: 2%%\nkeepSpec: true"

// lastPodsScenarios let the last two of eight pods crash. Only a controller returns the pods of a rejected revision.
func lastPodsScenarios() []policyScenario {
	return []policyScenario{
		{"last-two-crash", 8, func(s policyFixture) {
			good := s.installOnEight()
			s.change(crashesOn("v2", s.node(6), s.node(7)))
			s.requireReturn(good)
		}},
		{"last-two-crash-late", 8, lastTwoCrashLate},
	}
}

// installOnEight returns the hash of the first revision.
func (s policyFixture) installOnEight() (hash string) {
	s.t.Helper()
	s.install(fmt.Sprintf(lastPodsPolicy, "5m"), rollingUpdate(intstr.FromInt(2), intstr.FromInt(0)))
	s.ageNodes()
	return s.waitUntilStable()
}

func (s policyFixture) requireReturn(good string) {
	s.t.Helper()
	s.waitForPhase(steer.Rejected)
	s.waitForVersions("v1:8")
	s.assertConditions(stalled)
	assert.Equal(s.t, good, s.stableHash())
}

// lastTwoCrashLate keeps the last old pods for longer than the deadline, as a busy machine can. The deadline is short only
// while no other pod starts.
func lastTwoCrashLate(s policyFixture) {
	good, pods := s.installOnEight(), s.pods()
	last := []string{s.node(6), s.node(7)}
	for _, node := range last {
		s.annotatePod(pods[node], controlplane.NeverTerminates, `"true"`)
	}
	s.change(crashesOn("v2", last...))
	s.waitForVersions("v2:6")
	s.eventually("six pods are available", func() (bool, string) {
		now := statusOf(s.get())
		return now.updated == 6 && now.available >= 6, fmt.Sprintf("%+v", now)
	})
	s.change(s.withPolicy(fmt.Sprintf(lastPodsPolicy, "2s")))
	s.waitForMessage(steer.ProgressDeadlineExceeded, last[0]+", "+last[1])
	if !assert.Equal(s.t, good, s.stableHash()) {
		return
	}
	s.change(s.withPolicy(fmt.Sprintf(lastPodsPolicy, "5m")))
	s.waitForPhase(steer.Updating)
	for _, node := range last {
		s.annotatePod(pods[node], controlplane.NeverTerminates, "null")
	}
	s.requireReturn(good)
}
