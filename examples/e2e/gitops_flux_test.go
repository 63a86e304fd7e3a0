package e2e_test

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/fluxcd/pkg/ssa"
	ssautils "github.com/fluxcd/pkg/ssa/utils"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/daemonplan/daemonplan/examples/e2e/controlplane"
)

// TestFluxFiles checks both set-ups for Flux with its command line tool, its CRDs and its library. No controller of Flux runs.
func TestFluxFiles(t *testing.T) {
	t.Parallel()
	components := toolOutput(t, toolPath(t, "flux"), "install", "--export")
	t.Run("gate", func(t *testing.T) { testFluxGate(t, components) })
	t.Run("schemas", func(t *testing.T) { testFluxSchemas(t, components) })
	scenarios := []policyScenario{{"kustomization", 3, fluxKustomizationReverts}, {"chart", 3, fluxChartReverts}}
	runWithPrograms(t, scenarios, scenarios)
}

// TestFluxInstallsNothingOptional gives Flux each folder of steer that docs/install.md applies.
func TestFluxInstallsNothingOptional(t *testing.T) {
	t.Parallel()
	folder := copyOf(t, "../steer")
	required := fluxBuild(t, fluxKustomization, folder)
	assert.NotRegexp(t, "steer-methods|steer-conditions", required)
	assert.Equal(t, required, fluxBuild(t, fluxKustomization, folder+"manifests"))
	require.NoError(t, os.Remove(folder+"manifests/Kustomization"))
	assert.Contains(t, fluxBuild(t, fluxKustomization, folder+"manifests"), "steer-methods", "that file is the reason")
}

// fluxBuild returns the manifests that the Kustomization of a set-up would apply from a folder. Flux writes into that folder.
func fluxBuild(t *testing.T, setUp, folder string) string {
	t.Helper()
	return toolOutput(t, toolPath(t, "flux"), "build", "kustomization", "agent", "-n", "agent", "--dry-run", "--kustomization-file", setUp+"sync.yaml", "--path", folder)
}

func parseObjects(t *testing.T, manifests string) []*unstructured.Unstructured {
	t.Helper()
	objects, err := ssautils.ReadObjects(strings.NewReader(manifests))
	require.NoError(t, err)
	return objects
}

// testFluxGate requires that only the two controllers get the gate, because the others refuse to start with it.
func testFluxGate(t *testing.T, components string) {
	t.Helper()
	for _, setUp := range []string{fluxKustomization, fluxHelmRelease} {
		folder := copyOf(t, setUp+"flux-system")
		writeText(t, folder+"gotk-components.yaml", components)
		writeText(t, folder+"gotk-sync.yaml", "")
		var withGate []string
		for _, object := range parseObjects(t, toolOutput(t, toolPath(t, "kustomize"), "build", folder)) {
			if strings.Contains(ssautils.ObjectToYAML(object), "- --feature-gates=CancelHealthCheckOnNewRevision=true\n") {
				withGate = append(withGate, object.GetName())
			}
		}
		assert.ElementsMatch(t, []string{"kustomize-controller", "helm-controller"}, withGate, setUp)
	}
}

// testFluxSchemas applies the set-ups beside the CRDs of Flux. kubectl refuses unknown fields.
func testFluxSchemas(t *testing.T, components string) {
	t.Helper()
	s := &fixture{t: t, ctx: t.Context(), plane: startPlane(t, controlplane.Options{Bare: true}), ns: "agent"}
	_, err := s.plane.KubectlWith(s.ctx, components, "create", "-f", "-")
	require.NoError(t, err)
	s.runAsUser(".", "kubectl wait --for=condition=Established crd --all")
	s.runAsUser(fluxKustomization, "kubectl apply --validate=strict -f sync.yaml")
	s.runAsUser(fluxHelmRelease, "kubectl apply --validate=strict -f sync.yaml")

	// Without a controller, the command runs into its timeout.
	out := s.runAsUser(binariesOf("flux"), "./"+strings.TrimSpace(deployPageBlock(s, "--reset"))+" --timeout=10s || kubectl get helmrelease agent -n agent -o yaml")
	assert.Contains(t, out, "reconcile.fluxcd.io/resetAt")
}

func fluxKustomizationReverts(s policyFixture) {
	f, setUp := newFlux(s.fixture), copyOf(s.t, fluxKustomization)
	replaceInFile(s.t, setUp+"sync.yaml", "targetNamespace: agent", "targetNamespace: "+s.ns)
	s.adaptDaemonSet(setUp+"agent/daemonset.yaml", longBakePolicy)
	var applied []*unstructured.Unstructured
	s.revertDuringBake(func(version string) {
		s.setRelease(setUp+"agent/", version)
		manifests := fluxBuild(s.t, setUp, setUp+"agent")
		_, err := f.applyAll(manifests)
		require.NoError(s.t, err)

		// kustomize-controller prunes in this way, before its health check.
		stale := slices.DeleteFunc(applied, func(o *unstructured.Unstructured) bool { return strings.Contains(manifests, o.GetName()) })
		options := ssa.DefaultDeleteOptions()
		options.Exclusions = map[string]string{"kustomize.toolkit.fluxcd.io/prune": "disabled"}
		_, err = f.manager.DeleteAll(s.ctx, stale, options)
		require.NoError(s.t, err)
		applied = parseObjects(s.t, manifests)
	})
}

func fluxChartReverts(s policyFixture) {
	h, chart := newHelm(s.fixture), copyOf(s.t, fluxHelmRelease+"agent")
	s.adaptDaemonSet(chart+"templates/daemonset.yaml", longBakePolicy)
	s.revertDuringBake(func(version string) {
		require.NoError(s.t, h.run(h.path, "upgrade", "--install", daemonSetName, chart, "--set=config.PORT=8080",
			"--set=image=registry.example/agent:"+version, "--set=config.LOG_LEVEL="+version, "--set=secret.TOKEN="+version))
	})
}

// revertDuringBake deploys v1, v2 and v1 again. Each version has its own ConfigMap and Secret.
func (s policyFixture) revertDuringBake(deploy func(version string)) {
	deploy("v1")
	s.waitForPhase(steer.Complete)
	s.waitUntilStable()
	s.ageNodes()
	deploy("v2")
	s.waitForMessage(steer.CanaryIncomplete, "baking until")
	assert.Zero(s.t, s.missingReferences())
	deploy("v1")
	s.waitForPhase(steer.Complete)
	assert.Equal(s.t, "v1:3", s.versions())
	s.assertEverRan("v2", 1)
	s.assertCleanUp("v2")
}
