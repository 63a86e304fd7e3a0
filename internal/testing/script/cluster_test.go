package script_test

import (
	"errors"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/testing/script"
)

func TestPlanChecksCompute(t *testing.T) {
	t.Parallel()
	const (
		reordered = "disagreement: another order of the input gives another plan\n"
		changed   = "disagreement: the input was changed\n"
	)
	tests := []struct {
		name, why string
		give      script.ComputeFunc
		want      string
	}{
		{
			name: "correct", why: "a correct function adds no line",
			give: daemonset.Compute, want: "create  c  MissingPod\n",
		},
		{
			name: "plan depends on the order", why: "equal snapshots must have equal plans",
			give: func(s daemonset.Snapshot, o daemonset.Options) (daemonset.Plan, error) {
				plan, err := daemonset.Compute(s, o)
				for i := range plan.Creates {
					plan.Creates[i].Node = s.Objects.Nodes[i].Name
				}
				return plan, err
			},
			want: "create  a  MissingPod\n" + reordered,
		},
		{
			name: "JSON depends on the order", why: "the text does not contain every field",
			give: func(s daemonset.Snapshot, o daemonset.Options) (daemonset.Plan, error) {
				plan, err := daemonset.Compute(s, o)
				plan.DaemonSetRef.UID += s.Objects.Pods[0].UID
				return plan, err
			},
			want: "create  c  MissingPod\n" + reordered,
		},
		{
			name: "error depends on the order", why: "errors must be equal as well",
			give: func(s daemonset.Snapshot, _ daemonset.Options) (daemonset.Plan, error) {
				return daemonset.Plan{}, errors.New(s.Objects.Nodes[0].Name)
			},
			want: "error: a\n" + reordered,
		},
		{
			name: "sorts the input", why: "the slice belongs to the caller",
			give: func(s daemonset.Snapshot, o daemonset.Options) (daemonset.Plan, error) {
				slices.Reverse(s.Objects.Nodes)
				return daemonset.Compute(s, o)
			},
			want: "create  c  MissingPod\n" + changed,
		},
		{
			name: "modifies an object", why: "the objects can come from a shared cache",
			give: func(s daemonset.Snapshot, o daemonset.Options) (daemonset.Plan, error) {
				s.Objects.Pods[0].Labels["modified"] = "yes"
				return daemonset.Compute(s, o)
			},
			want: "create  c  MissingPod\n" + changed,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			compute := daemonset.Compute
			cluster := script.NewCluster(func(s daemonset.Snapshot, o daemonset.Options) (daemonset.Plan, error) {
				return compute(s, o)
			})
			for _, command := range []string{
				"nodes a b c", "revision v1", "pod p1 node=a rev=v1 available", "pod p2 node=b rev=v1 available",
			} {
				_, err := cluster.Run(command)
				require.NoError(t, err)
			}
			compute = tt.give
			got, err := cluster.Run("plan only=create")
			require.NoError(t, err)
			assert.Equal(t, tt.want, got, tt.why)
		})
	}
}

func TestInvalidCommands(t *testing.T) {
	t.Parallel()
	tests := []struct{ name, why, give, want string }{
		{"unknown command", "the script would not test what it says", "nodez a", `unknown command`},
		{"unknown option", "the script would not test what it says", "pod p1 nod=a", `unknown option "nod"`},
		{"unknown node", "the taint would have no effect", "taint a x:NoSchedule", `no node "a"`},
		{"taint without effect", "Kubernetes rejects this taint", "taint n x", `taint "x" has no effect`},
		{"invalid number", "it must not become 0", "daemonset min-ready=1m", `option "min-ready": strconv.ParseInt: parsing "1m": invalid syntax`},
		{"unknown owner", "the pod would belong to the DaemonSet", "pod p1 owner=x", `option "owner": unknown owner "x"`},
		{"unknown data", "the revision would be an ordinary one", "revision v1 data=odd", `option "data": unknown data "odd"`},
		{"no status", "the last plan has no status to copy", "status written", `option "written": the last plan writes no status`},
		{"unknown objects", "nothing would be removed", "remove pad p1", `cannot remove "pad"`},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			cluster := script.NewCluster(daemonset.Compute)
			_, err := cluster.Run("nodes n")
			require.NoError(t, err)
			_, err = cluster.Run(tt.give)
			require.EqualError(t, err, tt.want, tt.why)
		})
	}
}

func TestPlanOnly(t *testing.T) {
	t.Parallel()
	cluster := script.NewCluster(daemonset.Compute)
	got, err := cluster.Run("plan only=create")
	require.NoError(t, err)
	assert.Equal(t, "nothing\n", got)
	_, err = cluster.Run("selector none")
	require.NoError(t, err)
	got, err = cluster.Run("plan only=create")
	require.NoError(t, err)
	assert.Equal(t, "error: daemonset: invalid daemonSet.spec.selector: is missing\n", got, "only= must not hide errors")
}
