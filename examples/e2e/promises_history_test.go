package e2e_test

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/examples/e2e/controlplane"
)

const (
	// undoOnlyPolicy keeps each new release on its canary, so only an undo can complete.
	undoOnlyPolicy = bakingPolicy + "\napproval: manual"
	// manyRestarts is so high that one deadline for each restart is longer than a test waits.
	manyRestarts = 500
)

// sequenceScenarios play several releases, undos and restarts in a row. The budget is one node.
func sequenceScenarios() []policyScenario {
	return []policyScenario{
		{"history-failed-undo", 4, failedUndo},
		{"history-urgent-fix", 4, urgentFix},
		{"history-retry", 3, retryAfterRepair},
		{"history-old-restarts", 3, outageAfterFirstPolicy},
		{"history-restart-by-vault", 3, restartByVault},
		{"history-advised-undo", 3, advisedUndo},
	}
}

// failedUndo goes back to a template that has worked, and no longer starts.
func failedUndo(s policyFixture) {
	s.create(neverReady("v1"), s.withPolicy(recommendedPolicy))
	s.startPods(4)
	s.waitUntilStable()
	s.ageNodes()
	v2 := func(ds *appsv1.DaemonSet) { image("v2")(ds); ds.Spec.Template.Annotations = nil }
	s.change(v2)
	s.waitForStatus(complete(4))
	s.waitUntilStable()
	s.change(s.withPolicy(undoOnlyPolicy))

	s.rollout("undo")
	broken := s.crashFirstPod()
	s.waitForPhase(steer.TooManyFailed)
	s.assertConditions(stalled)
	s.requirePods("v1:1 v2:3", 4+1)
	working := s.uids()
	delete(working, broken.Spec.NodeName)

	s.restartOnce(s.pods()[s.node(3)])
	s.waitForPhase(steer.TooManyFailed)
	s.assertConditions(stalled)

	s.change(s.crashing())
	s.settlesIn(steer.StillBroken)
	s.assertConditions(stalled)
	require.Subset(s.t, s.uids(), working, "the bad fix leaves the working pods alone")

	s.change(v2)
	s.waitForStatus(complete(4))
	s.waitForPhase(steer.Complete)
	s.assertConditions(rolledOut)
	assert.Equal(s.t, "v2:4", s.versions())
	assert.Subset(s.t, s.uids(), working, "only one node has ever lost its v2 pod")
}

// urgentFix ships a release without the policy, which returns while one pod is broken.
func urgentFix(s policyFixture) {
	s.installStable(undoOnlyPolicy)
	s.mustShell("kubectl dsplan hand-back agent")
	s.eventually("the program has noticed that the policy is gone", func() (bool, string) {
		c := condition(s.get(), steer.Reconciling)
		return c.Reason != string(steer.Complete), fmt.Sprint(c)
	})
	s.change(image("fix"))
	s.waitForStatus(complete(4))
	broken := s.pods()[s.node(0)]
	s.setRestarts(broken, 3, corev1.ConditionFalse)
	s.waitForStatus(allButOneReady(4))

	s.change(s.withPolicy(strings.Replace(undoOnlyPolicy, "5m", "2s", 1)))
	s.waitWhileNotRejected(s.node(0))
	s.requirePods("fix:4", 4) // this waits for longer than the deadline
	s.waitWhileNotRejected(s.node(0))

	s.setRestarts(broken, 3, corev1.ConditionTrue)
	s.waitForPhase(steer.Complete)
	assert.NotContains(s.t, s.events(), string(steer.Rejected))
	_, pods := s.everRan("v1")
	assert.Equal(s.t, 4, pods, "no pod got the old image again")
}

// retryAfterRepair has a canary that crashes for a reason outside its template.
func retryAfterRepair(s policyFixture) {
	s.installStable(recommendedPolicy)
	s.change(neverReady("v2"))
	canary := s.crashFirstPod()
	s.waitForRejection("v1:2 v2:1", "v1:3")
	if s.steers() { // the pod stays, and keeps crashing until the repair
		s.setRestarts(canary, manyRestarts, corev1.ConditionFalse)
		s.setRestarts(canary, manyRestarts, corev1.ConditionTrue)
		s.settlesIn(steer.Rejected)
	}

	s.mustShell("kubectl dsplan retry agent")
	s.startPods(3)
	s.waitForPhase(steer.Complete)
	s.assertConditions(rolledOut)
	_, pods := s.everRan("v2")
	assert.Equal(s.t, 3+1, pods, "the failed pod is replaced once")
}

// outageAfterFirstPolicy has pods with many restarts in their life, which recover from a short outage while no update runs.
func outageAfterFirstPolicy(s policyFixture) {
	s.create()
	s.waitForStatus(complete(3))
	s.ageNodes()
	s.change(s.withPolicy(fmt.Sprintf(lastPodsPolicy, "2s")))
	s.waitForPhase(steer.Complete)
	for _, ready := range []corev1.ConditionStatus{corev1.ConditionFalse, corev1.ConditionTrue} {
		for _, pod := range s.pods() {
			s.setRestarts(pod, manyRestarts, ready)
		}
		s.requirePods("v1:3", 0) // this waits for longer than the deadline
	}
	s.waitForPhase(steer.Complete)
	s.assertConditions(rolledOut)
}

// restartByVault restarts an aborted release as the Vault Secrets Operator does.
func restartByVault(s policyFixture) {
	s.installStable(undoOnlyPolicy)
	s.change(image("v2"))
	s.waitForMessage(steer.CanaryIncomplete, "baking until")
	s.abort("")
	s.waitForRejection("v1:2 v2:1", "v1:3")
	s.change(s.withPolicy(recommendedPolicy)) // only the rejection stops the release
	s.change(func(ds *appsv1.DaemonSet) {
		ds.Spec.Template.Annotations = map[string]string{"vso.secrets.hashicorp.com/restartedAt": time.Now().Format(time.RFC3339)}
	})
	s.waitForMessage(steer.Rejected, "only by a restart")
	s.waitUntilIdle()
	s.waitForRejection("v1:2 v2:1", "v1:3")

	s.change(s.withPolicy(undoOnlyPolicy))
	s.change(image("v1")) // the annotation stays, as with helm rollback
	s.waitForPhase(steer.Complete)
	assert.Equal(s.t, "v1:3", s.versions())
	_, pods := s.everRan("v2")
	assert.Equal(s.t, 1, pods, "only the canary had the aborted image")
}

// advisedUndo goes back with kubectl, to the revision in the message of a rejection.
func advisedUndo(s policyFixture) {
	s.installStable(undoOnlyPolicy)
	stable := s.get().Spec.Template
	s.change(s.crashing())
	s.waitForRejection("bad:1 v1:2", "v1:3")
	message := s.settlesIn(steer.Rejected)
	flags := regexp.MustCompile(`--to-revision=\d+`).FindAllString(message, 1)
	if !s.steers() { // the controller renumbers the history, so kubectl would choose the rejected revision
		require.NotEmpty(s.t, flags, message)
	}
	s.rollout("undo", flags...)
	require.Equal(s.t, stable, s.get().Spec.Template)
	s.waitForPhase(steer.Complete)
	assert.Equal(s.t, "v1:3", s.versions())
}

// installStable returns when v1 is the stable revision, and no recent boot excuses a pod.
func (s policyFixture) installStable(spec string) {
	s.t.Helper()
	s.install(spec)
	s.waitUntilStable()
	s.ageNodes()
}

// startPods lets the pods of a template from neverReady start, until all nodes have one that works.
func (s *fixture) startPods(nodes int32) {
	s.t.Helper()
	s.eventually("all pods have started", func() (bool, string) {
		for _, pod := range s.pods() {
			if pod.Status.Phase == corev1.PodPending && pod.Annotations[controlplane.NeverReady] != "" {
				s.annotatePod(pod, controlplane.NeverReady, "null")
			}
		}
		ds := s.get()
		return statusOf(ds) == complete(nodes), fmt.Sprintf("%+v, %s", ds.Status.Conditions, s.versions())
	})
}

// crashFirstPod waits until the first node has a pod of a template from neverReady, and puts that pod into a crash loop.
func (s *fixture) crashFirstPod() (pod corev1.Pod) {
	s.t.Helper()
	s.eventually("a pod waits on the first node", func() (bool, string) {
		pod = s.pods()[s.node(0)]
		return pod.Annotations[controlplane.NeverReady] != "", s.images()
	})
	s.annotatePod(pod, controlplane.CrashesOn, strconv.Quote(s.node(0)))
	return pod
}

// restartOnce restarts the container of a pod without a crash loop, and checks that the pod stays while it is not ready.
func (s *fixture) restartOnce(pod corev1.Pod) {
	s.t.Helper()
	patch := fmt.Appendf(nil, `{"status": {"conditions": [{"type": "Ready", "status": "False", "lastTransitionTime": %[1]q}],
		"containerStatuses": [{"name": "main", "image": %[2]q, "restartCount": 1, "state": {"running": {"startedAt": %[1]q}}}]}}`,
		time.Now().UTC().Format(time.RFC3339), pod.Spec.Containers[0].Image)
	_, err := s.client.CoreV1().Pods(s.ns).Patch(s.ctx, pod.Name, types.StrategicMergePatchType, patch, metav1.PatchOptions{}, "status")
	require.NoError(s.t, err)
	s.waitUntilIdle()
	require.Equal(s.t, pod.UID, s.pods()[pod.Spec.NodeName].UID, "the pod that has restarted once stays: %s", s.images())
	s.setRestarts(pod, 1, corev1.ConditionTrue)
}
