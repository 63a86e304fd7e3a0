package steer_test

import (
	"bytes"
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/steer"
)

// Steering creates pull pods itself. They would lack an unknown field, such as the profile of a newer seccomp type.
func TestNoPullPodFromPartOfATemplate(t *testing.T) {
	for _, field := range []string{"", `"securityContext":{"seccompProfile":{"type":"Later","later":{}}},`} {
		add := func(text []byte) []byte {
			return bytes.Replace(text, []byte(`"containers"`), []byte(field+`"containers"`), 1)
		}
		v1 := plantest.DaemonSet("demo/agent", plantest.Image("agent:v1"))
		v2 := plantest.DaemonSet("demo/agent", plantest.Image("agent:v2"), plantest.OnDelete(), plantest.Policy("prePull: true"))
		s := plantest.Snapshot(v2, v1, v2, plantest.Node("a"), plantest.Pod(v1, "a"))
		template, err := json.Marshal(v2.Spec.Template)
		require.NoError(t, err)
		s.Objects.StoredTemplate, s.Objects.Revisions[1].Data.Raw = add(template), add(s.Objects.Revisions[1].Data.Raw)
		require.NoError(t, json.Unmarshal(s.Objects.StoredTemplate, &s.Objects.DaemonSet.Spec.Template))

		decision, err := steer.Next(s, steer.Options{})
		require.NoError(t, err)
		if field == "" {
			require.Len(t, decision.Plan.Pulls, 1)
			continue
		}
		require.Empty(t, decision.Plan.Pulls)
		require.Len(t, decision.Plan.Deletes, 1)
		event := decision.Plan.Events[len(decision.Plan.Events)-1]
		require.Equal(t, daemonset.EventUnknownTemplateFields, event.Reason)
		require.Regexp(t, `without a pull in advance.*seccompProfile\.later`, event.Note)

		s.Objects.DaemonSet.Status.Conditions = decision.Conditions
		decision, err = steer.Next(s, steer.Options{})
		require.NoError(t, err)
		require.Empty(t, decision.Plan.Events, "it comes only with a change of the rollout")
	}
}
