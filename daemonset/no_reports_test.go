package daemonset_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
	"github.com/daemonplan/daemonplan/daemonset/simulate"
	"github.com/daemonplan/daemonplan/daemonset/steer"
)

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
