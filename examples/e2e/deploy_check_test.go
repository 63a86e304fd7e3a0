package e2e_test

import (
	"os"
	"regexp"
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

// fluxCheck has the fields of a Kustomization that decide how Flux waits.
type fluxCheck struct {
	Wait             bool            `json:"wait"`
	Timeout          metav1.Duration `json:"timeout"`
	HealthCheckExprs []struct {
		APIVersion string `json:"apiVersion"`
		Kind       string `json:"kind"`
		Failed     string `json:"failed"`
		Current    string `json:"current"`
	} `json:"healthCheckExprs"`
}

// deployPageYAML returns the blocks of docs/deploy-tools.md: the DaemonSet, and the check for Flux.
func deployPageYAML(t *testing.T) (ds appsv1.DaemonSet, check fluxCheck) {
	t.Helper()
	page, err := os.ReadFile("../../docs/deploy-tools.md")
	require.NoError(t, err)
	blocks := regexp.MustCompile("(?s)```yaml\n(.*?)```").FindAllSubmatch(page, -1)
	require.Len(t, blocks, 2)
	require.NoError(t, yaml.UnmarshalStrict(blocks[0][1], &ds))
	var kustomization struct {
		Spec fluxCheck `json:"spec"`
	}
	require.NoError(t, yaml.UnmarshalStrict(blocks[1][1], &kustomization))
	require.Len(t, kustomization.Spec.HealthCheckExprs, 1)
	return ds, kustomization.Spec
}

// TestFluxCheckWaitsLongEnough compares the check with the policy on the same page.
func TestFluxCheckWaitsLongEnough(t *testing.T) {
	t.Parallel()
	ds, check := deployPageYAML(t)
	require.True(t, check.Wait, "otherwise a Kustomization never evaluates the expressions")
	spec, err := policy.Parse([]byte(ds.Annotations[policy.Annotation]))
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
