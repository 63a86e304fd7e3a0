package daemonset_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
	"github.com/daemonplan/daemonplan/daemonset/simulate"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/placement/fit"
)

func TestAuditWithNoNodeReports(t *testing.T) {
	s := clusterCase(20, rollingUpdate(percent10(), percent10()), halfMissing).Snapshot
	for _, n := range s.Objects.Nodes {
		plenty := resource.MustParse("100G")
		n.Status.Allocatable = corev1.ResourceList{"pods": resource.MustParse("10"), "cpu": plenty, "memory": plenty}
	}
	o := daemonset.Options{NoNodeReports: true, Scheduling: &fit.Options{}}
	plan, err := daemonset.Compute(s, o)
	require.NoError(t, err)
	require.Len(t, plan.Creates, 10)
	require.Empty(t, simulate.Audit(s, plan, o))
}

func TestNoNodeReports(t *testing.T) {
	for _, bc := range benchCases() {
		t.Run(bc.name, func(t *testing.T) {
			s := bc.newCase(t, 20).Snapshot
			results := func(o daemonset.Options) []any {
				plan, err := daemonset.Compute(s, o)
				require.NoError(t, err)
				require.Equal(t, o.NoNodeReports, plan.Nodes == nil)
				preview, err := steer.Preview(s, o)
				require.NoError(t, err)
				run, err := simulate.Run(t.Context(), s, simulate.Options{Plan: o})
				require.NoError(t, err)
				return []any{inspect.WithReports(s, plan, o), preview, run, steer.Options{Plan: o}.PlanOptions()}
			}
			require.Equal(t, results(daemonset.Options{}), results(daemonset.Options{NoNodeReports: true}))
		})
	}
}
