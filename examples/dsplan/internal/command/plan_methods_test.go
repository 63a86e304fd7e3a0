package command //nolint:testpackage // it converts a plan that no dump gives

import (
	"encoding/json"
	"testing"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/stretchr/testify/require"
)

func TestPlanJSONHasMethods(t *testing.T) {
	ds := plantest.DaemonSet("demo/agent")
	text, err := json.Marshal(planToJSON(planned{snapshot: plantest.Snapshot(ds), plan: daemonset.Plan{
		Pulls:    []daemonset.PodPull{{Node: "a", Pod: plantest.Pod(ds, "a")}},
		Requests: []daemonset.GateRequest{{Node: "b"}},
		Updates:  []daemonset.PodUpdate{{Node: "c"}},
		Nodes:    []daemonset.NodeReport{{Method: &daemonset.NodeMethod{Method: rollout.Method{PrePull: true}}}},
	}}))
	require.NoError(t, err)
	for _, want := range []string{`"pulls":[{"pod":"agent-a"`, `"requests":[{"node":"b"`, `"updates":[{"node":"c"`, `"method":{"prePull":true}`} {
		require.Contains(t, string(text), want)
	}
}
