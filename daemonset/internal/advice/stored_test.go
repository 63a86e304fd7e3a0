package advice_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/advice"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

func situation(phase rollout.Phase, name string) *advice.Situation {
	return &advice.Situation{
		Account: rollout.Account{Phase: phase, LeftOutBy: []rollout.NodeGroup{{Reason: "x. Now run: kubectl annotate y", Nodes: []string{"a.b"}}}},
		Rules:   &rollout.Rules{}, Kind: "DaemonSet", Selector: labels.SelectorFromSet(labels.Set{"a.b/c": "d"}), Hash: "abc", Approval: "abc/2",
		Owner: &metav1.ObjectMeta{Namespace: "demo", Name: name, Annotations: map[string]string{policy.PausedAnnotation: "true"}},
	}
}

// TestMessageEndsWithStep also requires that a reader of the message finds the same step.
func TestMessageEndsWithStep(t *testing.T) {
	for phase, want := range map[rollout.Phase]daemonset.Action{
		"AwaitingApproval": daemonset.ActionApprove, "Paused": daemonset.ActionResume, "AwaitingAnalysis": daemonset.ActionVerdict,
		"CanaryIncomplete": daemonset.ActionUndo, "TooManyFailed": daemonset.ActionUndo, "AnalysisFailed": daemonset.ActionUndo,
		"StillBroken": daemonset.ActionUndo, "ProgressDeadlineExceeded": daemonset.ActionUndo, "CanariesLost": daemonset.ActionUndo,
		"NoEligibleNodes": daemonset.ActionUndo, "Updating": daemonset.ActionUndo, "Complete": "", "PartitionReached": "", "NoCanaryNodes": "",
	} {
		plain, dotted, keepsSpec := situation(phase, "agent"), situation(phase, "a.b-c"), situation(phase, "odd name")
		keepsSpec.Rules.KeepSpec = true
		for _, s := range []*advice.Situation{plain, dotted, keepsSpec} {
			text, next := s.Message()
			assert.EqualValues(t, want, next.Action, text)
			assert.True(t, want == "" || strings.HasSuffix(text, ". "+next.Text+" "+next.Command), text)
			assert.Equal(t, next, advice.StoredStep(phase, text), text)

			s.Rejected = "bad"
			text, next = s.Message()
			assert.EqualValues(t, daemonset.ActionRetry, next.Action, text)
			assert.True(t, strings.HasSuffix(text, " bad") && strings.HasPrefix(next.Command, "kubectl dsplan retry "), text)
			assert.Equal(t, "revision bad is rejected", advice.StoredGivenUp(text))
		}
	}
}

// TestReleasedMessages contains messages that are stored in clusters. Never change them.
func TestReleasedMessages(t *testing.T) {
	const undo = "Too many updated pods fail. To return to the previous template, run: kubectl rollout undo --namespace demo daemonset/agent"
	for _, tt := range []struct {
		phase      rollout.Phase
		give, want string
	}{
		{"AwaitingApproval", "The first updated pods are available. To update the other nodes, run: " +
			"kubectl annotate --overwrite --namespace demo daemonset/agent daemonplan.dev/approved=abc", "approve"},
		{"Paused", "The update is paused. To continue, run: kubectl annotate --namespace demo daemonset/agent daemonplan.dev/paused-", "resume"},
		{"AwaitingAnalysis", "The updated pods wait for a verdict. If they work, run: kubectl label --overwrite --namespace demo pods --selector 'a in (b)' c=d", "verdict"},
		{"TooManyFailed", undo, "undo"},
		{"TooManyFailed", undo + ". Another sentence.", ""},
		{"InvalidPolicy", "The policy is invalid: " + undo, ""},
		{"Updating", "The old pod stays, because the API server refuses to patch pod demo/a: denied. " + undo, ""},
	} {
		assert.Equal(t, tt.want, advice.StoredStep(tt.phase, tt.give).Action, tt.give)
	}
	for give, want := range map[string]string{
		"Revision abc was undone. The update is complete.":                "revision abc was undone",
		"Revision abc failed on a.b, c, and is rejected until a retry. X": "revision abc failed on a.b, c, and is rejected",
		"The update is complete.":                                         "",
	} {
		assert.Equal(t, want, advice.StoredGivenUp(give))
	}
}

// TestApprovalNamesRevision requires a command that refuses after the next release. Released readers take a message without
// the approval for out of date.
func TestApprovalNamesRevision(t *testing.T) {
	s := situation(rollout.AwaitingApproval, "agent")
	text, _ := s.Message()
	assert.True(t, strings.HasSuffix(text, "run: kubectl dsplan approve --namespace demo agent abc/2"), text)

	s.CustomResource, s.Kind = true, "Agent"
	_, next := s.Message()
	assert.Contains(t, next.Command, "agent/agent "+policy.ApprovedAnnotation+"=abc/2", "the plugin knows only DaemonSets")
}
