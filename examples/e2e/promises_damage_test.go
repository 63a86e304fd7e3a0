package e2e_test

import (
	"fmt"
	"strings"
	"time"

	"github.com/daemonplan/daemonplan/daemonset/simulate"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"
)

func damageScenarios() []policyScenario {
	return []policyScenario{
		{"canary-crashes-node", 10, canaryCrashesNode},
		{"canary-breaks-network", 4, func(s policyFixture) {
			s.install(manualCanary)
			p := s.changeAndPredict(neverReady(badImage), simulate.Model{NodeNotReadyRate: 1})
			s.spread(1, s.breakNetwork)
			s.assertOutcome(p, outcome{broken: 1, untouched: 3})
			s.rollout("undo")
			s.waitForVersions("v1:3") // the node gets no pod while it has the taint
			s.setNodeStatus(s.node(0), corev1.NodeRunning, corev1.ConditionTrue)
			s.requirePods("v1:4", 2)
			s.waitForPhase(steer.Complete)
		}},
		{"failed-canary-removed", 10, func(s policyFixture) {
			s.install("canary: {nodes: 1}\nmaxFailed: {pods: 1, deadline: 2s}")
			p := s.changeAndPredict(neverReady(badImage), simulate.Model{StuckRate: 1, RemoveAfter: 10 * time.Minute})
			s.spread(1, func(pod corev1.Pod) {
				s.waitForPhase(steer.TooManyFailed)
				s.scaleDown(pod)
			})
			s.assertOutcome(p, outcome{broken: 1, untouched: 9})
			s.waitForMessage(steer.TooManyFailed, "rollout restart")
			s.assertConditions("Reconciling=False Stalled=True RolledOut=False")
			s.waitForEvent(string(steer.TooManyFailed))
		}},
		{"replacement-refused", 3, func(s policyFixture) {
			s.install("maxFailed: {pods: 1, deadline: 5s}")
			s.change(func(ds *appsv1.DaemonSet) { ds.Spec.Template.Spec.PriorityClassName = "missing" })
			s.waitForMessage(steer.TooManyFailed, s.node(0))
			s.waitForVersions("v1:2")
			s.rollout("undo")
			s.waitForVersions("v1:3")
			s.waitForPhase(steer.Complete)
		}},
		{"canaries-lost", 6, func(s policyFixture) {
			s.install("canary: {nodes: 1}")
			p := s.changeAndPredict(neverReady(badImage), simulate.Model{StuckRate: 1, RemoveAfter: 10 * time.Minute})
			s.spread(2, s.scaleDown)
			s.assertOutcome(p, outcome{broken: 2, untouched: 4})
			s.waitForPhase(steer.CanariesLost)
		}},
	}
}

func canaryCrashesNode(s policyFixture) {
	s.install(manualCanary)
	p := s.changeAndPredict(neverReady(badImage), simulate.Model{NodeLossRate: 1})
	s.spread(1, s.crashNode)
	s.assertOutcome(p, outcome{broken: 1, untouched: 9})
	s.waitForMessage(steer.CanaryIncomplete, s.node(0))
}

func stageScenarios() []policyScenario {
	return []policyScenario{
		{"empty-first-wave", 4, func(s policyFixture) {
			s.install(fmt.Sprintf("waves: [{ring: first}, {%s: %s}]\napproval: manual", pool, s.ns), wideBudget)
			p := s.changeAndPredict(image("v2"), simulate.Model{})
			s.settlesIn(steer.NoCanaryNodes)
			s.assertOutcome(p, outcome{untouched: 4})
			s.changeNode(s.node(2), func(node *corev1.Node) { node.Labels["ring"] = "first" })
			message := s.settlesIn(steer.AwaitingApproval)
			assert.Equal(s.t, "0=v1 1=v1 2=v2 3=v1", s.images())
			s.follow(message)
			s.waitForVersions("v2:4")
		}},
		{"join-beside-broken-canary", 4, func(s policyFixture) {
			s.install("canary: {nodes: 1}", wideBudget)
			s.change(neverReady(badImage))
			s.spread(1, s.failPull)
			before := s.objects()
			s.addNode(4)
			s.waitForNodes(5)
			before.Nodes = s.objects().Nodes
			p := s.predict(before, simulate.Model{})
			s.eventually("the new node has a pod", func() (bool, string) { return strings.Contains(s.images(), "4=bad"), s.images() })
			letStart := []byte(`{"metadata": {"annotations": null}}`)
			_, err := s.client.CoreV1().Pods(s.ns).Patch(s.ctx, s.pods()[s.node(4)].Name, types.MergePatchType, letStart, metav1.PatchOptions{})
			require.NoError(s.t, err)
			s.waitForStatus(status{desired: 5, current: 5, ready: 4, available: 4, unavailable: 1, updated: 2})
			s.settlesIn(steer.CanaryIncomplete)
			s.assertOutcome(p, outcome{broken: 1, untouched: 4})
		}},
		{"undo-under-partition", 6, func(s policyFixture) {
			s.install("partition: 4", wideBudget)
			p := s.changeAndPredict(neverReady(badImage), simulate.Model{StuckRate: 1})
			s.spread(2, s.failPull)
			s.assertOutcome(p, outcome{broken: 2, untouched: 4})
			before := s.objects()
			s.rollout("undo")
			before.DaemonSet = s.get()
			s.waitForPhase(steer.Complete)
			s.assertOutcome(s.predict(before, simulate.Model{}), outcome{untouched: 4})
			assert.Equal(s.t, "v1:6", s.versions())
		}},
	}
}

func wrongSelector(ds *appsv1.DaemonSet) {
	ds.Spec.Template.Spec.NodeSelector["no-such-label"] = "true"
}

func controllerOnlyScenarios() []policyScenario {
	const keepStable = manualCanary + "\nkeepStable: true"
	return []policyScenario{
		{"refused-node", 4, refusedNodeIsLeftOut},
		{"surge-crashes-nodes", 10, func(s policyFixture) {
			s.install("maxUnavailable: 2\nskipDownNodes: true", rollingUpdate(intstr.FromInt(0), intstr.FromInt(2)))
			p := s.changeAndPredict(neverReady(badImage), simulate.Model{NodeLossRate: 1})
			s.spread(2, s.crashNode)
			s.assertOutcome(p, outcome{broken: 2, untouched: 8})
			s.waitForMessage(steer.Updating, s.node(0)+", "+s.node(1))
		}},
		{"keep-stable-new-pods", 4, func(s policyFixture) {
			s.install(keepStable, wideBudget)
			s.change(image("v2"))
			s.waitForPhase(steer.AwaitingApproval)
			s.addNode(4)
			s.deletePod(s.node(1))
			s.waitForStatus(status{desired: 5, current: 5, ready: 5, available: 5, updated: 1})
			message := s.settlesIn(steer.AwaitingApproval)
			assert.Equal(s.t, "0=v2 1=v1 2=v1 3=v1 4=v1", s.images())
			s.follow(message)
			s.waitForPhase(steer.Complete)
			s.requirePods("v2:5", 5+1)
		}},
		{"keep-stable-wrong-selector", 4, func(s policyFixture) {
			s.install(keepStable, wideBudget)
			p := s.changeAndPredict(wrongSelector, simulate.Model{})
			s.waitForVersions("v1:3")
			message := s.settlesIn(steer.NoEligibleNodes)
			s.assertOutcome(p, outcome{broken: 1, untouched: 3})
			s.follow(message)
			s.waitForPhase(steer.Complete)
			s.requirePods("v1:4", 1)
		}},
	}
}

func steerOnlyScenarios() []policyScenario {
	return []policyScenario{
		{"refused-node", 6, refusedNodeKeepsWorkingPods},
		{"dsplan-status", 4, dsplanStatus},
		{"keep-stable-refused", 2, func(s policyFixture) {
			s.install("")
			s.change(s.withPolicy("keepStable: true"))
			s.change(image("v2"))
			assert.Contains(s.t, s.settlesIn(steer.InvalidPolicy), "keepStable")
			assert.Equal(s.t, "v1:2", s.versions())
		}},
		{"wrong-selector", 4, func(s policyFixture) {
			s.install(manualCanary)
			p := s.changeAndPredict(wrongSelector, simulate.Model{})
			s.waitForStatus(status{})
			message := s.settlesIn(steer.NoEligibleNodes)
			s.assertOutcome(p, outcome{broken: 4})
			s.assertConditions("Reconciling=False Stalled=True RolledOut=False")
			s.follow(message)
			s.waitForPhase(steer.Complete)
			assert.Equal(s.t, "v1:4", s.versions())
		}},
	}
}
