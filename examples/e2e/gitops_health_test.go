package e2e_test

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
	kstatus "github.com/fluxcd/cli-utils/pkg/kstatus/status"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	"sigs.k8s.io/yaml"
)

// phaseMessage has characters that a script could take for code.
const phaseMessage = `100% of "a" .. b`

// healthOfPhases returns the health that Argo CD should show in each phase. It fails if a documented phase has none.
func healthOfPhases(t *testing.T) map[string]string {
	t.Helper()
	byPhase := map[string]string{}
	for health, phases := range map[string]string{
		"Healthy":     "Complete",
		"Progressing": "Updating CanaryIncomplete",
		"Suspended":   "Paused AwaitingApproval AwaitingAnalysis PartitionReached OutsideWindow",
		"Degraded": "TooManyFailed CanariesLost AnalysisFailed Rejected StillBroken ProgressDeadlineExceeded PullFailed NoCanaryNodes " +
			"NoEligibleNodes InvalidPolicy UnreadableRecord NotOnDelete OtherProgram SpecNotObserved",
	} {
		for phase := range strings.FieldsSeq(phases) {
			byPhase[phase] = health
		}
	}
	_, ofRollouts, _ := strings.Cut(readText(t, "../../daemonset/explain/phases.txt"), "# A rollout runs or waits")
	documented := append(regexp.MustCompile(`(?m)^\w+`).FindAllString(ofRollouts, -1), "Complete")
	require.ElementsMatch(t, documented, slices.Collect(maps.Keys(byPhase)))
	return byPhase
}

// inPhase returns the steered DaemonSet of the set-ups, with the conditions that the programs write. One of its pods is unavailable.
// The wanted health decides whether it is Stalled, so these tests do not show which phases the programs stall.
func inPhase(t *testing.T, phase, health string) *appsv1.DaemonSet {
	t.Helper()
	ds := readDaemonSet(t, argoFolder+"agent/daemonset.yaml")
	ds.Generation = 1234567 // Lua has only floats
	ds.Status = appsv1.DaemonSetStatus{ObservedGeneration: ds.Generation, DesiredNumberScheduled: 4, UpdatedNumberScheduled: 4, NumberAvailable: 3}
	r := daemonset.Rollout{Account: rollout.Account{Phase: rollout.Phase(phase)}, Stalled: health == "Degraded", Message: phaseMessage}
	ds.Status.Conditions, _ = r.Report(ds, time.Now())
	return ds
}

// argoHealth returns what Argo CD concludes with the settings in a file.
func argoHealth(t *testing.T, settings string, ds *appsv1.DaemonSet) (health, message string) {
	t.Helper()
	text, err := yaml.Marshal(ds)
	require.NoError(t, err)
	file := t.TempDir() + "/daemonset.yaml"
	writeText(t, file, string(text))
	out := toolOutput(t, toolPath(t, "argocd"), "admin", "settings", "resource-overrides", "health", file, "--argocd-cm-path", settings)
	fields := regexp.MustCompile(`^STATUS: (\w+)\nMESSAGE: (.*)\n$`).FindStringSubmatch(out)
	require.NotNil(t, fields, out)
	return fields[1], fields[2]
}

// TestArgoCDHealth runs the health script without a cluster.
func TestArgoCDHealth(t *testing.T) {
	const script = argoFolder + "argocd-cm.yaml"
	for phase, want := range healthOfPhases(t) {
		health, message := argoHealth(t, script, inPhase(t, phase, want))
		assert.Equal(t, want+": "+phaseMessage, health+": "+message, phase)
	}
	for _, tt := range []struct {
		name       string
		observed   int64 // of generation 2
		conditions string
		want       string
	}{
		{"a new DaemonSet", 0, "", "Progressing"},
		{"no program", 2, "", "Progressing"},
		{"an unobserved hotfix", 1, "Stalled=True:Rejected", "Progressing"},
		{"the success of the last release", 2, "Reconciling=False:Complete RolledOut=True:Generation1", "Progressing"},
		{"the admission policy has responded", 2, "Reconciling=True:NoResponse Stalled=False:NoResponse RolledOut=True:Generation1", "Progressing"},
		{"failed pods in a pause", 2, "Reconciling=False:Paused Stalled=True:Paused", "Degraded"},
	} {
		ds := inPhase(t, "Complete", "Healthy")
		ds.Generation, ds.Status = 2, appsv1.DaemonSetStatus{ObservedGeneration: tt.observed, Conditions: parseConditions(tt.conditions)}
		health, _ := argoHealth(t, script, ds)
		assert.Equal(t, tt.want, health, tt.name)
	}
	t.Run("without a policy", func(t *testing.T) { testEqualsBuiltInHealth(t, script) })
}

func testEqualsBuiltInHealth(t *testing.T, script string) {
	t.Helper()
	builtIn := t.TempDir() + "/argocd-cm.yaml"
	writeText(t, builtIn, "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: argocd-cm}")
	for _, spec := range []struct {
		strategy    appsv1.DaemonSetUpdateStrategyType
		annotations map[string]string
	}{{"OnDelete", nil}, {"RollingUpdate", nil}, {"RollingUpdate", map[string]string{policy.Annotation: ""}}} {
		for _, status := range []appsv1.DaemonSetStatus{
			{},
			{ObservedGeneration: 1},
			{ObservedGeneration: 1, DesiredNumberScheduled: 2, NumberAvailable: 2},
			{ObservedGeneration: 1, DesiredNumberScheduled: 2, UpdatedNumberScheduled: 2},
			{ObservedGeneration: 1, DesiredNumberScheduled: 2, UpdatedNumberScheduled: 2, NumberAvailable: 2, Conditions: parseConditions("Stalled=True")},
		} {
			ds := inPhase(t, "Complete", "Healthy")
			ds.Generation, ds.Annotations, ds.Spec.UpdateStrategy.Type, ds.Status = 1, spec.annotations, spec.strategy, status
			want, _ := argoHealth(t, builtIn, ds)
			got, _ := argoHealth(t, script, ds)
			assert.Equal(t, want, got, fmt.Sprint(spec, status))
		}
	}
}

func TestFluxCheckInEachPhase(t *testing.T) {
	t.Parallel()
	check := fluxCheckOf(t, fluxKustomization)
	for phase, health := range healthOfPhases(t) {
		want, underSteer := kstatus.InProgressStatus, kstatus.InProgressStatus
		switch health {
		case "Healthy":
			want, underSteer = kstatus.CurrentStatus, kstatus.CurrentStatus
		case "Degraded":
			want = kstatus.FailedStatus
		}
		ds := inPhase(t, phase, health)
		assert.Equal(t, underSteer, check.status(t, ds), "%s under steer", phase)
		assert.Equal(t, want, fluxCheckWithConditions(t).status(t, ds), "%s with the admission policy", phase)
		ds.Spec.UpdateStrategy.Type = appsv1.RollingUpdateDaemonSetStrategyType
		assert.Equal(t, want, check.status(t, ds), "%s under the controller", phase)
	}
}
