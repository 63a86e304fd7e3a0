package e2e_test

import (
	"strings"
	"testing"

	"github.com/daemonplan/daemonplan/rollout/policy"
	kstatus "github.com/fluxcd/cli-utils/pkg/kstatus/status"
	"github.com/google/cel-go/cel"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"
)

// The folders of examples/gitops with a set-up for Flux.
const fluxKustomization, fluxHelmRelease = gitopsFolder + "flux-kustomization/", gitopsFolder + "flux-helmrelease/"

// fluxCheck has the fields of a Kustomization or a HelmRelease that decide how Flux waits.
type fluxCheck struct {
	Wait             bool                  // of a Kustomization
	WaitStrategy     struct{ Name string } // of a HelmRelease
	Timeout          metav1.Duration
	HealthCheckExprs []struct{ APIVersion, Kind, Failed, Current string }
}

// fluxCheckOf returns the check of a set-up, without the lines that contain one of the texts.
func fluxCheckOf(t *testing.T, folder string, without ...string) fluxCheck {
	t.Helper()
	documents := strings.Split(withoutLines(t, readText(t, folder+"sync.yaml"), without...), "\n---\n")
	var object struct{ Spec fluxCheck }
	require.NoError(t, yaml.Unmarshal([]byte(documents[len(documents)-1]), &object))
	require.Len(t, object.Spec.HealthCheckExprs, 1)
	return object.Spec
}

// fluxCheckWithConditions returns the check as users change it who have installed conditionsManifest.
func fluxCheckWithConditions(t *testing.T) fluxCheck {
	t.Helper()
	return fluxCheckOf(t, fluxKustomization, "!=")
}

// TestFluxCheckWaitsLongEnough compares the checks with the policy beside them. The other tests evaluate only the first check.
func TestFluxCheckWaitsLongEnough(t *testing.T) {
	t.Parallel()
	check, ofHelm := fluxCheckOf(t, fluxKustomization), fluxCheckOf(t, fluxHelmRelease)
	require.True(t, check.Wait, "otherwise a Kustomization never evaluates the expressions")
	require.Equal(t, "poller", ofHelm.WaitStrategy.Name, "the same for a HelmRelease")
	require.Equal(t, check.HealthCheckExprs, ofHelm.HealthCheckExprs)
	require.Equal(t, check.Timeout, ofHelm.Timeout)
	spec, err := policy.Parse([]byte(readDaemonSet(t, fluxKustomization+"agent/daemonset.yaml").Annotations[policy.Annotation]))
	require.NoError(t, err)
	require.Equal(t, policy.Production(), spec)
	require.Positive(t, spec.BakeTime.Duration)
	require.Greater(t, check.Timeout.Duration, spec.BakeTime.Duration+spec.MaxFailed.Deadline.Duration)
}

// status evaluates the check as github.com/fluxcd/pkg/runtime v0.111 does. The expressions have no declared types, and the top-level
// fields of the object are their variables.
func (c fluxCheck) status(t *testing.T, ds *appsv1.DaemonSet) kstatus.Status {
	t.Helper()
	object, rules := asUnstructured(t, ds), c.HealthCheckExprs[0]
	require.Equal(t, object.GetAPIVersion()+" "+object.GetKind(), rules.APIVersion+" "+rules.Kind)
	env, err := cel.NewEnv()
	require.NoError(t, err)
	holds := func(expression string) bool {
		parsed, issues := env.Parse(expression)
		require.NoError(t, issues.Err())
		program, err := env.Program(parsed)
		require.NoError(t, err)
		result, _, err := program.Eval(object.Object)
		require.NoError(t, err, expression)
		require.IsType(t, true, result.Value())
		return result.Value() == true
	}
	switch observed := ds.Status.ObservedGeneration; {
	case observed != 0 && observed != ds.Generation:
	case holds(rules.Failed):
		return kstatus.FailedStatus
	case holds(rules.Current):
		return kstatus.CurrentStatus
	}
	return kstatus.InProgressStatus
}

// helmStatus returns what the wait of Helm 4 concludes.
func helmStatus(t *testing.T, ds *appsv1.DaemonSet) kstatus.Status {
	t.Helper()
	result, err := kstatus.Compute(asUnstructured(t, ds))
	require.NoError(t, err)
	return result.Status
}

func asUnstructured(t *testing.T, ds *appsv1.DaemonSet) *unstructured.Unstructured {
	t.Helper()
	fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(ds)
	require.NoError(t, err)
	object := &unstructured.Unstructured{Object: fields}
	object.SetGroupVersionKind(appsv1.SchemeGroupVersion.WithKind("DaemonSet"))
	return object
}
