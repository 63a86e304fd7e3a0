package steer_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// TestStoredApproval reads the conditions of an operator that has its own policy. Released operators advise an annotation.
func TestStoredApproval(t *testing.T) {
	const text = "The first updated pods are available. To update the other nodes, run: "
	const approve = "kubectl dsplan approve --namespace demo agent "
	for _, stored := range []string{
		approve, "kubectl annotate --overwrite --field-manager=dsplan --namespace demo daemonset/agent daemonplan.dev/approved-revision=",
	} {
		s := withAnnotations(snapshot("nooo", "1"), policy.Annotation, "{canary: {nodes: 1}, approval: manual}")
		d, _ := next(t, s, "operator")
		ds, approval := s.Objects.DaemonSet, d.Plan.Rollout.Approval
		delete(ds.Annotations, policy.Annotation)
		for i, c := range ds.Status.Conditions {
			if c.Reason == string(steer.AwaitingApproval) {
				ds.Status.Conditions[i].Message = text + stored + approval
			}
		}
		plan, err := steer.Preview(s, daemonset.Options{KubectlFlags: "--context=c"})
		require.NoError(t, err)
		assert.Equal(t, daemonset.ActionApprove, plan.Rollout.Next.Action)
		assert.Equal(t, text+approve+approval+" --context=c", plan.Rollout.Message)
	}
}
