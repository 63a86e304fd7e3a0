package program_test

import (
	"testing"

	"github.com/daemonplan/daemonplan/clusterapi/clientgo"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/examples/steer/program"
)

func TestFormerNames(t *testing.T) {
	lease := &clientgo.LeaderConfig{Namespace: "kube-system", Name: "daemonplan-steer"}
	for _, tt := range []struct {
		leader  *clientgo.LeaderConfig
		stored  string
		isOther bool
	}{
		{lease, "daemonplan-steer", false},
		{nil, "kube-system/daemonplan-steer", false},
		{lease, "team/daemonplan-steer", true},
		{lease, "example.com/operator", true},
		{nil, "example.com/operator", true},
	} {
		p := program.New()
		p.Configure(&clientgo.Config{Name: p.Name, Leader: tt.leader})
		ds := plantest.DaemonSet("ops/agent", plantest.OnDelete(), plantest.Policy("{}"))
		ds.Status.Conditions = []appsv1.DaemonSetCondition{{Type: steer.Steered, Status: corev1.ConditionTrue, Message: tt.stored}}
		plan, err := p.Plan(plantest.Snapshot(ds), daemonset.Options{})
		require.NoError(t, err)
		assert.Equal(t, tt.isOther, steer.Phase(plan.Rollout.Phase) == steer.OtherProgram, "%+v", tt)
	}
}
