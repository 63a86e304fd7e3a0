package e2e_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"
)

// recommendedPolicy is the recommended policy with a short bake time.
const recommendedPolicy = tolerantPolicy + "\nkeepSpec: true"

// TestDeployTools runs both programs beside Helm, the apply library of Flux, and operators that restore the template.
func TestDeployTools(t *testing.T) {
	t.Parallel()
	runWithPrograms(t, deployScenarios(), deployScenarios())
}

func deployScenarios() []policyScenario {
	return []policyScenario{
		{"helm-bad-release", 3, helmBadRelease},
		{"flux-bad-release", 3, fluxBadRelease},
		{"flux-restart", 3, fluxRestart},
		{"helm-orders", 4, func(s policyFixture) { s.survive(newHelm(s.fixture), pauseWithPlugin, s.follow) }},
		{"flux-orders", 4, func(s policyFixture) { s.survive(newFlux(s.fixture), pauseWithPlugin, s.approveWithKubectl) }},
		{"flux-other-orders", 4, func(s policyFixture) { s.survive(newFlux(s.fixture), pauseWithKubectl, s.approveWithPlugin) }},
		{"loop-orders", 4, func(s policyFixture) { s.survive(startLoop(&loop{fixture: s.fixture}), pauseWithPlugin, s.follow) }},
		{"erasing-loop", 4, abortBesideErasingLoop},
		{"helm-without-keep-spec", 3, helmWithoutKeepSpec},
		{"flux-without-keep-spec", 3, fluxWithoutKeepSpec},
		{"sick-node-pipeline", 4, sickNodePipeline},
		{"namespace-role", 3, namespaceRole},
	}
}

// steers reports whether examples/steer applies the policy.
func (s policyFixture) steers() bool { return s.strategy == appsv1.OnDeleteDaemonSetStrategyType }

// deployTool writes a DaemonSet.
type deployTool interface {
	apply(ds *appsv1.DaemonSet) error
}

// pipeline is a deploy tool that can wait for the update.
type pipeline interface {
	deployTool
	release(ds *appsv1.DaemonSet) error
}

// manifestOf returns a DaemonSet as a user would write it.
func (s *fixture) manifestOf(ds *appsv1.DaemonSet) string {
	object, err := runtime.DefaultUnstructuredConverter.ToUnstructured(ds)
	require.NoError(s.t, err)
	object["apiVersion"], object["kind"] = "apps/v1", "DaemonSet"
	unstructured.RemoveNestedField(object, "status")
	text, err := yaml.Marshal(object)
	require.NoError(s.t, err)
	return string(text)
}

// version returns the DaemonSet of a release, with a policy and a budget for all nodes.
func (s policyFixture) version(spec string, change ...func(*appsv1.DaemonSet)) *appsv1.DaemonSet {
	return s.newDaemonSet(daemonSetName, slices.Concat([]func(*appsv1.DaemonSet){wideBudget}, change, []func(*appsv1.DaemonSet){s.withPolicy(spec)})...)
}

// crashing changes the template so that the pods crash on all nodes.
func (s *fixture) crashing() func(*appsv1.DaemonSet) { return crashesOn(badImage, s.nodes()...) }

// deployFirst applies the first release, and returns when it is stable.
func (s policyFixture) deployFirst(tool deployTool, ds *appsv1.DaemonSet) {
	s.t.Helper()
	require.NoError(s.t, tool.apply(ds))
	s.waitForStatus(complete(int32(len(s.nodes()))))
	s.waitForPhase(steer.Complete)
	s.waitUntilStable()
	s.ageNodes()
}

// everRan returns how many nodes have had a pod with this image tag, and how many such pods there were.
func (s *fixture) everRan(version string) (nodes, pods int) {
	nodeNames, podNames := map[string]bool{}, map[string]bool{}
	for _, change := range s.witness.History() {
		if pod, ok := change.Object.(*corev1.Pod); ok && pod.Spec.NodeName != "" && strings.HasSuffix(pod.Spec.Containers[0].Image, ":"+version) {
			nodeNames[pod.Spec.NodeName], podNames[pod.Name] = true, true
		}
	}
	return len(nodeNames), len(podNames)
}
