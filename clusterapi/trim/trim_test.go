package trim_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/clusterapi/trim"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/policyfields"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// TestSamePlans checks that plans from trimmed objects are equal to plans from complete ones, also with rollout policies.
func TestSamePlans(t *testing.T) {
	options := []daemonset.Options{
		{},
		{Policy: policy.ForAll(policy.SkipDown(), policy.MaxFailed(1, time.Minute, true))},
		{Policy: policy.ForAll(policy.Canary(1), policy.Bake(time.Minute))},
	}
	for seed := range uint64(gen.Sample(gen.Seeds(300, 5000))) {
		options := options[seed%3]
		snapshot := gen.Make(gen.Bytes(seed), gen.Options{}).Snapshot
		want, wantErr := daemonset.Compute(snapshot, options)
		snapshot.Objects = daemonset.Objects{
			DaemonSet: transformed(t, trim.Object, snapshot.Objects.DaemonSet),
			Nodes:     all(t, trim.Object, snapshot.Objects.Nodes),
			Pods:      all(t, trim.Object, snapshot.Objects.Pods),
			Revisions: all(t, trim.Object, snapshot.Objects.Revisions),
		}
		got, err := daemonset.Compute(snapshot, options)
		require.Equal(t, wantErr, err)
		require.Equal(t, want, got, "seed %d", seed)
	}
}

func TestKeepsWhatPoliciesRead(t *testing.T) {
	for _, f := range []transform{trim.Object, trim.ForScheduling} {
		node, pod := transformed(t, f, policyfields.Node()), transformed(t, f, policyfields.Pod())
		pod.Spec.Containers[0].Resources.Requests = nil // ForScheduling adds them
		require.Empty(t, cmp.Diff(policyfields.Node(), node, cmpopts.EquateEmpty()))
		require.Empty(t, cmp.Diff(policyfields.Pod(), pod, cmpopts.EquateEmpty()))
	}
}

// TestControllers checks that only pods of other built-in workloads lose the fields that plans need.
func TestControllers(t *testing.T) {
	for _, tt := range []struct {
		apiVersion, kind string
		kept             bool
	}{
		{"apps/v1", "DaemonSet", true},
		{"example.com/v1", "NodeAgent", true},
		{"apps/v1", "ReplicaSet", false},
		{"batch/v1", "Job", false},
		{"v1", "ReplicationController", false},
	} {
		controller := true
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Labels: map[string]string{"app": "a"}, OwnerReferences: []metav1.OwnerReference{
			{APIVersion: tt.apiVersion, Kind: tt.kind, Name: "a", UID: "1", Controller: &controller},
		}}}
		require.Equal(t, tt.kept, transformed(t, trim.Object, pod).Labels != nil, tt.kind)
	}
}

type transform func(any) (any, error)

func all[T any, P object[T]](t *testing.T, f transform, objects []P) []P {
	t.Helper()
	var result []P
	for _, obj := range objects {
		result = append(result, transformed(t, f, obj))
	}
	return result
}

type object[T any] interface {
	*T
	DeepCopy() *T
}

func transformed[T any, P object[T]](t *testing.T, f transform, obj P) P {
	t.Helper()
	before := P(obj.DeepCopy())
	result, err := f(obj)
	require.NoError(t, err)
	require.IsType(t, obj, result)
	require.Equal(t, before, obj, "a transform does not modify its argument")
	again, err := f(result)
	require.NoError(t, err)
	require.True(t, equality.Semantic.DeepEqual(result, again), "an informer can transform an object twice")
	return result.(P)
}

// TestDeployTool checks that a rollback can still name the manager of the template.
func TestDeployTool(t *testing.T) {
	helm := metav1.ManagedFieldsEntry{Manager: "helm", Operation: metav1.ManagedFieldsOperationApply}
	ds := &appsv1.DaemonSet{ObjectMeta: metav1.ObjectMeta{ManagedFields: []metav1.ManagedFieldsEntry{
		{Manager: "kubectl-set", Operation: metav1.ManagedFieldsOperationUpdate},
		helm,
		{Manager: "reporter", Operation: metav1.ManagedFieldsOperationApply, Subresource: "status"},
	}}}
	require.Equal(t, []metav1.ManagedFieldsEntry{helm}, transformed(t, trim.Object, ds).ManagedFields)
	require.Len(t, ds.ManagedFields, 3)
}
