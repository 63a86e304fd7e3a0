package e2e_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/rollout/policy"
	"github.com/stretchr/testify/assert"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/examples/e2e/controlplane"
	"github.com/daemonplan/daemonplan/examples/e2e/witness"
)

// TestArgoCD deploys examples/gitops/argocd from Git, with the real controller of Argo CD.
func TestArgoCD(t *testing.T) {
	plane := startArgoCD(t)
	play := func(t *testing.T, program *controlplane.Process, strategy appsv1.DaemonSetUpdateStrategyType, scenarios []policyScenario) {
		t.Helper()
		for _, sc := range scenarios {
			t.Run(sc.name, func(t *testing.T) {
				t.Parallel()
				sc.play(t, plane, program, strategy)
			})
		}
	}
	t.Run("steer", func(t *testing.T) {
		controllers()[1].run(t, plane, launch{})
		play(t, runSteer(t, plane, "", withoutLease), appsv1.OnDeleteDaemonSetStrategyType, []policyScenario{
			{"good-release", 4, argoGoodRelease},
			{"crash-and-revert", 4, argoCrashAndRevert},
			{"hotfix", 2, argoHotfix},
			{"revert-during-bake", 4, argoRevertDuringBake},
			{"revert-without-abort", 2, argoRevertWithoutAbort},
			{"retry", 3, argoRetry},
			{"pod-breaks-later", 4, argoPodBreaksLater},
			{"pod-breaks-soon", 4, argoPodBreaksSoon},
			{"replace", 3, argoReplace},
			{"force", 3, argoForce},
		})
	})
	t.Run("controller", func(t *testing.T) {
		play(t, controllers()[0].run(t, plane, launch{}), appsv1.RollingUpdateDaemonSetStrategyType, []policyScenario{
			{"rollback", 4, argoCrashAndRevert},
			{"rollback-with-pruning", 4, argoRollbackWithPruning},
			{"revert-during-bake", 4, argoRevertDuringBake},
		})
	})
}

// bake releases v2, and returns while its canary bakes and Argo CD waits.
func (a argoApp) bake() {
	a.t.Helper()
	a.release("v2")
	a.waitForMessage(steer.CanaryIncomplete, "baking until")
	a.waitFor("Progressing", "Running")
	a.requireWaves("v2", "v1")
	assert.Zero(a.t, a.missingReferences())
}

// crash releases badImage, and returns when it is rejected.
func (a argoApp) crash() {
	a.t.Helper()
	a.release(badImage)
	nodes := len(a.nodes())
	a.waitForRejection(fmt.Sprint("bad:1 v1:", nodes-1), fmt.Sprint("v1:", nodes))
	a.waitFor("Degraded", "Running")
	a.requireWaves(badImage, "v1")
}

func argoGoodRelease(s policyFixture) {
	a := newArgoApp(s, recommendedPolicy+"\napproval: manual").install()
	a.release("v2")
	a.waitFor("Suspended", "Running")
	assert.Equal(s.t, "v1:3 v2:1", s.versions())
	a.requireWaves("v2", "v1")
	s.mustShell("kubectl dsplan approve agent")
	a.waitForSuccess("v2")
}

func argoCrashAndRevert(s policyFixture) {
	a := newArgoApp(s, recommendedPolicy).install()
	a.crash()
	assert.Zero(s.t, s.missingReferences())
	a.revert()
	a.waitForSuccess("v1")
	s.assertEverRan(badImage, 1)
	s.assertCleanUp(badImage)
}

// argoRollbackWithPruning shows that the set-up needs its annotation.
func argoRollbackWithPruning(s policyFixture) {
	a := newArgoApp(s, recommendedPolicy)
	a.replace("agent/kustomization.yaml", "Prune=false", "Validate=true")
	a.install().crash()
	assert.Equal(s.t, 2, s.missingReferences())
}

func argoHotfix(s policyFixture) {
	a := newArgoApp(s, recommendedPolicy).install()
	a.crash()
	a.release("fix")
	a.waitForSuccess("fix")
	s.assertEverRan(badImage, 1)
}

func argoRevertDuringBake(s policyFixture) {
	a := newArgoApp(s, longBakePolicy).install()
	a.bake()
	s.runAsUser(".", deployPageBlock(s.fixture, "abort"))
	a.revert()
	a.waitForSuccess("v1")
	s.assertEverRan("v2", 1)
}

// argoRevertWithoutAbort shows why the manual asks for an abort, and that a late one helps too.
func argoRevertWithoutAbort(s policyFixture) {
	a := newArgoApp(s, longBakePolicy).install()
	a.bake()
	a.revert()
	s.mustShell(pauseWithPlugin)
	a.waitFor("Suspended", "Running")
	s.settlesIn(steer.Paused)
	assert.EqualValues(s.t, 2, s.get().Generation, "the revert has not arrived")
	s.abort("")
	a.waitForSuccess("v1")
	s.assertEverRan("v2", 1)
}

func argoRetry(s policyFixture) {
	a := newArgoApp(s, recommendedPolicy+"\napproval: manual").install()
	a.release("v2")
	s.waitForPhase(steer.AwaitingApproval)
	s.abort("")
	a.waitFor("Degraded", "Running")
	s.mustShell("kubectl dsplan retry agent")
	s.follow(s.waitForPhase(steer.AwaitingApproval))
	a.waitForSuccess("v2")
}

// breakPodAfterRelease crashes one pod of v2 at this age, and then commits a change of other objects.
// That sync waits for the DaemonSet, and must not hold the next release.
func breakPodAfterRelease(s policyFixture, deadline, age time.Duration) argoApp {
	s.allowed = append(s.allowed, witness.OverBudget) // the broken node uses no budget
	a := newArgoApp(s, strings.Replace(recommendedPolicy, "5m", deadline.String(), 1)).install()
	a.release("v2")
	a.waitForSuccess("v2")
	s.waitUntilStable()
	time.Sleep(age)
	s.setRestarts(s.pods()[s.node(3)], 3, corev1.ConditionFalse)
	s.waitForStatus(allButOneReady(4))
	a.replace("agent/markers.yaml", "labels: {", "labels: {other: label, ")
	a.commit()
	return a
}

func argoPodBreaksLater(s policyFixture) {
	a := breakPodAfterRelease(s, 20*time.Second, 42*time.Second)
	s.waitForMessage(steer.Complete, "left out: "+s.node(3)+" (PodBroken")
	a.waitForSuccess("v2")
	a.release("v3")
	a.waitForSuccess("v3")
}

// argoPodBreaksSoon breaks the pod within two deadlines, so that its node is not left out.
func argoPodBreaksSoon(s policyFixture) {
	a := breakPodAfterRelease(s, time.Minute, 0)
	a.waitFor("Degraded", "Running")
	a.release("v3")
	a.waitForSuccess("v3")
}

// withSyncOptions annotates the DaemonSet in Git.
func (a argoApp) withSyncOptions(options string) argoApp {
	a.replace("agent/daemonset.yaml", "annotations:", "annotations:\n    argocd.argoproj.io/sync-options: "+options)
	return a
}

// argoReplace shows that the warning is true: a sync ends a pause, but not an abort.
func argoReplace(s policyFixture) {
	a := newArgoApp(s, longBakePolicy).withSyncOptions("Replace=true").install()
	assert.Regexp(s.t, "warning: With Replace=true.* abort", s.mustShell(pauseWithPlugin+" 2>&1"))
	a.bake()
	assert.NotContains(s.t, s.get().Annotations, policy.PausedAnnotation)
	s.abort("")
	a.replace("agent/daemonset.yaml", "bakeTime: 1h", "bakeTime: 1s")
	a.commit()
	s.eventually("the commit has arrived", func() (bool, string) {
		text := s.get().Annotations[policy.Annotation]
		return strings.Contains(text, "bakeTime: 1s"), text
	})
	s.settlesIn(steer.Rejected)
	s.assertEverRan("v2", 1)
}

// argoForce shows that the warning is true: all nodes get a crashing release, also if only the Application has Replace=true.
func argoForce(s policyFixture) {
	a := newArgoApp(s, recommendedPolicy).withSyncOptions("Force=true")
	a.replace("application.yaml", "CreateNamespace=true", "Replace=true")
	a.install()
	assert.Regexp(s.t, "warning: With Force=true.* without a canary", s.mustShell(pauseWithPlugin+" 2>&1"))
	a.release(badImage)
	s.eventually("all nodes have got the release", func() (bool, string) {
		nodes, _ := s.everRan(badImage)
		return nodes == 3, fmt.Sprint(nodes, " nodes")
	})
}
