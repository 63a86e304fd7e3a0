package e2e_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/examples/e2e/witness"
)

func hostPID(ds *appsv1.DaemonSet) { ds.Spec.Template.Spec.HostPID = true }

func helmBadRelease(s policyFixture) {
	h, bad := newHelm(s.fixture), s.version(recommendedPolicy, s.crashing())
	s.deployFirst(h, s.version(recommendedPolicy, hostPID))
	first := s.get().Spec.Template
	err := h.release(bad)
	require.ErrorContains(s.t, err, "status: Failed")
	if !s.steers() { // with steering, Helm can see the old condition Stalled, and then calls its rollback failed
		require.ErrorContains(s.t, err, "has been rolled back")
	}
	assert.Equal(s.t, first, s.get().Spec.Template)
	s.waitForPhase(steer.Complete)
	assert.Equal(s.t, "v1:3", s.versions())
	assert.EqualValues(s.t, 3, s.get().Generation, "Helm has written the release and the rollback")

	require.NoError(s.t, h.apply(bad))
	s.waitForPhase(steer.Rejected)
	require.ErrorContains(s.t, h.upgrade(bad, "--wait"), "status: Failed")
	s.assertEverRan(badImage, 1)
	s.hotfix(h, "helm")
}

func fluxBadRelease(s policyFixture) {
	f, bad := newFlux(s.fixture), s.version(recommendedPolicy, s.crashing())
	s.deployFirst(f, s.version(recommendedPolicy, hostPID))
	require.ErrorContains(s.t, f.release(bad), "failed early due to stalled resources")
	s.waitForRejection("bad:1 v1:2", "v1:3")
	require.ErrorContains(s.t, f.release(bad), "failed early due to stalled resources")
	s.assertEverRan(badImage, 1)
	assert.EqualValues(s.t, 2, s.get().Generation, "only Flux has written the template")

	_, retry, _ := strings.Cut(s.waitForPhase(steer.Rejected), "run: ")
	require.Contains(s.t, retry, "kubectl dsplan retry")
	s.mustShell(retry)
	s.eventually("the retry creates one new pod", func() (bool, string) {
		_, pods := s.everRan(badImage)
		return pods == 2, fmt.Sprint(pods, " pods")
	})
	s.settlesIn(steer.Rejected)
	s.waitForRejection("bad:1 v1:2", "v1:3")
	s.hotfix(f, fluxManager)
}

// fluxRestart applies the manifest again after a restart, as each interval of Flux does.
func fluxRestart(s policyFixture) {
	f, ds := newFlux(s.fixture), s.version(recommendedPolicy)
	s.deployFirst(f, ds)
	s.mustShell("kubectl rollout restart daemonset agent")
	require.NoError(s.t, f.apply(ds))
	require.Empty(s.t, s.get().Spec.Template.Annotations, "Flux undoes a plain restart")
	s.waitForPhase(steer.Complete)

	before := s.uids()
	s.mustShell(deployPageBlock(s.fixture, "rollout restart"))
	require.NoError(s.t, f.apply(ds))
	s.waitForPhase(steer.Complete)
	assert.Zero(s.t, countSamePods(before, s.uids()))
}

// waitForRejection returns when the template is rejected, and the pods have the versions that the running program should leave.
func (s policyFixture) waitForRejection(withSteering, withController string) {
	s.t.Helper()
	s.waitForPhase(steer.Rejected)
	if s.steers() {
		s.waitForVersions(withSteering)
	} else {
		s.waitForVersions(withController)
	}
	s.assertConditions(stalled)
}

// assertEverRan checks how many nodes have had a pod with an image tag, once no pod changes.
func (s *fixture) assertEverRan(version string, want int) {
	s.t.Helper()
	s.waitUntilIdle()
	nodes, _ := s.everRan(version)
	assert.Equal(s.t, want, nodes, "nodes that have run %s", version)
}

// hotfix releases a template without hostPID and without force, while the DaemonSet is stalled.
func (s policyFixture) hotfix(tool pipeline, manager string) {
	s.t.Helper()
	fix := s.version(recommendedPolicy, image("fix"))
	if s.steers() { // the wait of the tool must not see the old condition Stalled
		require.NoError(s.t, tool.apply(fix))
		s.eventually("the DaemonSet is no longer stalled", func() (bool, string) {
			c := condition(s.get(), steer.Stalled)
			return c.Status == "False", fmt.Sprint(c)
		})
	}
	require.NoError(s.t, tool.release(fix))
	assert.Equal(s.t, "fix:3", s.versions())
	for _, pod := range s.pods() {
		assert.False(s.t, pod.Spec.HostPID, pod.Name)
	}
	assert.Equal(s.t, []string{manager}, s.specManagers())
}

// specManagers returns the field managers that own a part of the spec.
func (s *fixture) specManagers() (names []string) {
	for _, entry := range s.get().ManagedFields {
		if strings.Contains(entry.FieldsV1.String(), `"f:spec"`) {
			names = append(names, entry.Manager)
		}
	}
	return names
}

// helmWithoutKeepSpec shows the conflict after a write of the template, and the repair of docs/helm.md.
func helmWithoutKeepSpec(s policyFixture) {
	h := newHelm(s.fixture)
	s.deployFirst(h, s.version(strictPolicy, hostPID))
	stable := s.get().Spec.Template
	out := s.mustShell("echo 'partition: 1' | kubectl dsplan steer agent --policy - --dry-run=server 2>&1")
	assert.Regexp(s.t, "warning: .*helm", out)

	require.NoError(s.t, h.apply(s.version(strictPolicy, s.crashing())))
	if s.steers() {
		s.waitForPhase(steer.TooManyFailed)
		assert.Regexp(s.t, "warning: .*helm", s.mustShell("kubectl dsplan abort agent 2>&1"))
	} else {
		assert.Contains(s.t, s.noteOf(daemonset.EventRolledBack), "helm")
	}
	s.waitForMessage(steer.Complete, s.hashOf(badImage))
	assert.Equal(s.t, stable, s.get().Spec.Template)

	require.ErrorContains(s.t, h.apply(s.version(recommendedPolicy, image("fix"))), "conflict")
	require.NoError(s.t, h.script(pageBlock(s.t, "helm.md", "--force-conflicts")))
	assert.True(s.t, s.get().Spec.Template.Spec.HostPID, "the restored field stays")
	require.NoError(s.t, h.script(pageBlock(s.t, "helm.md", "hostPID")))
	assert.NotContains(s.t, s.waitForPhase(steer.Complete), s.hashOf(badImage))
	assert.Equal(s.t, "fix:3", s.versions())
	assert.False(s.t, s.get().Spec.Template.Spec.HostPID)
}

// fluxWithoutKeepSpec aborts a release whose template Flux then restores.
func fluxWithoutKeepSpec(s policyFixture) {
	f := newFlux(s.fixture)
	s.deployFirst(f, s.version("partition: 2"))
	require.NoError(s.t, f.apply(s.version("partition: 2", image("v2"))))
	s.waitForVersions("v1:2 v2:1")
	assert.Regexp(s.t, "warning: .*"+fluxManager, s.mustShell("kubectl dsplan abort agent 2>&1"))
	s.waitForMessage(steer.Complete, s.hashOf("v2"))
	s.applyOften(f, s.version("{}", image("v2")))
	s.waitForRejection("v1:3", "v1:3")
	s.assertEverRan("v2", 1)
}

// noteOf waits for an event, and returns its text.
func (s *fixture) noteOf(reason string) string {
	s.t.Helper()
	s.waitForEvent(reason)
	list, err := s.client.CoreV1().Events(s.ns).List(s.ctx, metav1.ListOptions{FieldSelector: "reason=" + reason})
	require.NoError(s.t, err)
	return list.Items[0].Message
}

// hashOf returns the hash of the revision with an image tag.
func (s *fixture) hashOf(version string) string {
	s.t.Helper()
	for _, revision := range s.objects().Revisions {
		if strings.Contains(string(revision.Data.Raw), "/agent:"+version+`"`) {
			return revision.Labels[appsv1.ControllerRevisionHashLabelKey]
		}
	}
	s.t.Fatal("no revision has the image tag", version)
	return ""
}

// sickNodePipeline runs the pipeline of docs/helm.md in a cluster in which helm --wait cannot succeed.
func sickNodePipeline(s policyFixture) {
	s.allowed = append(s.allowed, witness.OverBudget) // the sick node uses no budget
	h, commands := newHelm(s.fixture), pageBlock(s.t, "helm.md", "--watch")
	require.NoError(s.t, h.apply(s.version(recommendedPolicy, crashesOn("v1", s.node(0)))))
	s.waitForStatus(allButOneReady(4))
	s.waitUntilStable()
	s.ageNodes()

	good := s.version(recommendedPolicy, crashesOn("v2", s.node(0)))
	h.write(good)
	require.NoError(s.t, h.script(commands))
	s.waitForMessage(steer.Complete, "left out: "+s.node(0))
	s.waitForStatus(allButOneReady(4))
	s.assertConditions(rolledOut)
	require.ErrorContains(s.t, h.upgrade(good, "--wait", "--timeout=5s"), "status: InProgress, message: Available: 3/4")

	template := s.get().Spec.Template
	h.write(s.version(recommendedPolicy, s.crashing()))
	require.ErrorContains(s.t, h.script(commands), "exit status 1")
	assert.Equal(s.t, template, s.get().Spec.Template)
	s.waitForVersions("v2:4")
}

func deployPageBlock(s *fixture, text string) string {
	s.t.Helper()
	return pageBlock(s.t, "deploy-tools.md", text)
}

// pageBlock returns the only indented block of a page of the manual that contains a text.
func pageBlock(t *testing.T, page, text string) string {
	t.Helper()
	var found []string
	for _, block := range regexp.MustCompile(`\n(\n {4}\w.*)+`).FindAllString(readText(t, "../../docs/"+page), -1) {
		if strings.Contains(block, text) {
			found = append(found, block)
		}
	}
	require.Len(t, found, 1, text)
	return found[0]
}
