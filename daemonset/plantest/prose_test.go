package plantest_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// edited returns a file with the text, in which all occurrences of one part are replaced.
func edited(t *testing.T, text, from, to string) string {
	t.Helper()
	t.Setenv("UPDATE_GOLDEN", "")
	require.Contains(t, text, from)
	file := filepath.Join(t.TempDir(), "golden.txt")
	require.NoError(t, os.WriteFile(file, []byte(strings.ReplaceAll(text, from, to)), 0o600))
	return file
}

func TestOnlyProseIsIgnored(t *testing.T) {
	const passes, fails = 0, 1
	plans := releasedPlans(t)
	for _, tt := range []struct {
		name, file, from, to string
		want                 int
	}{
		{"note", "troubled.txt", "Pod agent-a failed on node a and will be deleted", "Other words", passes},
		{"note of a placement", "troubled.txt", "No pod can be placed", "Nothing fits", passes},
		{"words of findings", "troubled.txt", "the node has no such label", "which is missing (for now)", passes},
		{"words between values", "troubled.txt", "is used by", "belongs to", passes},
		{"detail of a warning", "troubled.txt", "holds no data", "is empty", passes},
		{"note of a rollback", "rollback.txt", "is current again", "is back", passes},
		{"rollback in a play", "play.txt", "The update failed, and was rolled back", "Other words", passes},
		{"refusal through a closure", "play.txt", "steer it first", "other words", passes},

		{"reason of an event", "troubled.txt", "FailedDaemonPod", "SucceededDaemonPod", fails},
		{"type of an event", "troubled.txt", "event  Warning", "event  Normal", fails},
		{"one more event", "troubled.txt", "suspended", "event  Warning  FailedDaemonPod  Words\nsuspended", fails},
		{"reason of a warning", "troubled.txt", "UnreadableRevision", "UnreadableRecord", fails},
		{"node of a warning", "troubled.txt", "PodOnMissingNode  gone", "PodOnMissingNode  lost", fails},
		{"node with findings", "troubled.txt", "node  c", "node  d", fails},
		{"pod", "troubled.txt", "agent-a", "agent-x", fails},
		{"code of a finding", "troubled.txt", "(HostPortTaken", "(VolumeConflict", fails},
		{"field of a finding", "troubled.txt", "[pool]", "[zone]", fails},
		{"value in a finding", "troubled.txt", `"ssd"`, `"hdd"`, fails},
		{"pod in a finding", "troubled.txt", "other/proxy-b", "other/cache-b", fails},
		{"finding with fewer values", "troubled.txt", "is used by other/proxy-b", "is taken", fails},
		{"finding with more values", "troubled.txt", "used by", "used by 1 pod:", fails},
		{"order of values", "troubled.txt", "0.0.0.0:80 is used by other/proxy-b", "of other/proxy-b is 0.0.0.0:80", fails},
		{"protocol in a finding", "troubled.txt", "TCP", "UDP", fails},
		{"resource in a finding", "troubled.txt", "host port", "memory", fails},
		{"one more finding", "troubled.txt", "proxy-b)", "proxy-b)  (NodeNotReady words)", fails},
		{"reason of a rollback", "rollback.txt", "(TooManyFailed)", "(AnalysisFailed)", fails},
		{"reason of a node", "steered.txt", "CanaryIncomplete", "Paused", fails},
		{"phase of an event", "steered.txt", "AwaitingApproval", "Updating", fails},
		{"own error", "own-error.txt", "calendar", "clock", fails},
		{"own part of an error", "wrapped-error.txt", "my operator", "my program", fails},
		{"phase of a step", "play.txt", "abort -> Complete", "abort -> Updating", fails},
		{"nodes of a step", "play.txt", "b, c: Outdated", "b: Outdated", fails},
		{"pod of a step", "play.txt", "Starting  agent:v2", "Starting  agent:v3", fails},
		{"no refusal", "play.txt", "REFUSED: no program", "no program", fails},
		{"no rollback", "play.txt", "The update failed, and was rolled back.", "d: Updated  agent:v1", fails},
		{"own refusal", "play.txt", "Fridays", "Mondays", fails},
		{"own start of a refusal", "play.txt", "my operator", "my program", fails},
		{"own end of a refusal", "play.txt", "ask the team", "ask me", fails},
	} {
		t.Run(tt.name, func(t *testing.T) {
			file, got := edited(t, read(t, "testdata/released/13fe684e/"+tt.file), tt.from, tt.to), &recorder{}
			if plan, ok := plans[tt.file]; ok {
				plantest.Golden(got, file, plan)
			} else {
				playRefusals(got, file)
			}
			assert.Len(t, got.errors, tt.want)
			assert.Empty(t, got.fatals)
		})
	}
	assert.Equal(t, releasedPlans(t), plans, "the plans are not modified")
}

func TestProseOfOtherPlans(t *testing.T) {
	unreadable, ordered := halfUpdated("production"), halfUpdated("production")
	unreadable.Objects.Revisions[1].Annotations = map[string]string{daemonset.RecordAnnotation: `{"version":2}`}
	ordered.Objects.DaemonSet.Annotations[rollout.OrderAnnotation] = "stop"
	ownKey := plantest.Snapshot(plantest.DaemonSet("demo/agent", annotated("example.com/policy", "bakeTime: long")))
	compute := func(s daemonset.Snapshot, o daemonset.Options) daemonset.Plan {
		plan, err := daemonset.Compute(s, o)
		require.NoError(t, err)
		return plan
	}
	for words, plan := range map[string]daemonset.Plan{
		"this program knows": compute(unreadable, steer.ProgramOptions()),
		"NUMBER reject":      compute(ordered, steer.ProgramOptions()),
		"must be":            compute(ownKey, daemonset.Options{Policy: policy.FromAnnotation("example.com/policy")}),
		"is impossible":      compute(halfUpdated("keepStable: true"), daemonset.Options{Steer: true}),
		"was removed":        steer.HandBack(plantest.DaemonSet("demo/agent"), plantest.Now()).Plan,
	} {
		plantest.Golden(t, edited(t, daemonset.Describe(plan), words, "other words"), plan)
	}
}

func TestOwnTextStaysExact(t *testing.T) {
	const own = "my words"
	for name, plan := range map[string]daemonset.Plan{
		"event":    {Events: []daemonset.Event{{Type: "Normal", Reason: "Mine", Note: own}}, Rollout: &daemonset.Rollout{}},
		"warning":  {Warnings: []daemonset.Warning{{Reason: "Mine", Detail: own}}},
		"rollback": {Rollback: &daemonset.Rollback{Event: daemonset.Event{Note: own}}},
		"reason":   {Nodes: []daemonset.NodeReport{{Reason: own}}},
		"finding":  {Nodes: []daemonset.NodeReport{{Placement: placement.Result{Findings: []placement.Finding{{Code: "Mine", Detail: own}}}}}},
	} {
		got := &recorder{}
		plantest.Golden(got, edited(t, daemonset.Describe(plan), own, "other words"), plan)
		assert.Len(t, got.errors, 1, name)
	}
	for _, text := range []string{"event  Warning  FailedDaemonPod  my words\n", "            REFUSED: my words\n", "⟦prose⟦my words⟧⟧"} {
		got := &recorder{}
		plantest.GoldenText(got, edited(t, text, own, "other words"), text)
		assert.Len(t, got.errors, 1, text)
	}
}

func TestFailureAndUpdateWithOldProse(t *testing.T) {
	plan, got := releasedPlans(t)["invalid-policy.txt"], &recorder{}
	const released = "testdata/released/d736b10/invalid-policy.txt"
	same, changed := edited(t, read(t, released), "", ""), edited(t, read(t, released), "event  Warning", "event  Normal")
	plantest.Golden(got, changed, plan)
	require.Len(t, got.errors, 1)
	event := "event  Warning  InvalidPolicy  " + plan.Events[0].Note + "\n"
	assert.Contains(t, got.errors[0], "+"+event)
	assert.NotContains(t, got.errors[0], "+warning", "a reworded line is no difference")

	t.Setenv("UPDATE_GOLDEN", "1")
	plantest.Golden(t, same, plan)
	assert.Equal(t, read(t, released), read(t, same))
	plantest.Golden(t, changed, plan)
	assert.Contains(t, read(t, changed), event)
}
