package scenarios_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestEndings states how some histories end. The judge allows more than one ending, and the gate does not play the longer ones.
// An ending has the pods, with those in brackets that crash, and the phase.
func TestEndings(t *testing.T) {
	for _, tt := range []struct{ steps, want, steered string }{
		// An undo is judged like each attempt.
		{steps: "good undo-broken-v1 crash crash", want: "[v1] v2 v2 v2 TooManyFailed"},
		{steps: "good undo-broken-v1 outage", want: "[v1] v2 v2 v2 TooManyFailed"},
		{steps: "good undo-broken-v1! outage", want: "[v1] v2 v2 v2 TooManyFailed"},
		{steps: "good undo-broken-v1 undo-v2!", want: "v2 v2 v2 v2 Complete"},
		{steps: "good undo-broken-v1 repair", want: "v1 v1 v1 v1 Complete"},
		{steps: "good undo-broken-v1 bad bad", want: "[v4] v2 v2 v2 StillBroken"},
		{steps: "good undo-broken-v1 bad good", want: "v4 v4 v4 v4 Complete"},
		{steps: "bad! undo-broken-v1", want: "[v1] v1 v1 v1 TooManyFailed"},
		{steps: "bad! undo-broken-v1 bad undo-v1 bad", want: "[v4] v1 v1 v1 StillBroken"},
		{steps: "bad undo-broken-v1 bad bad bad bad", want: "[v6] [v1] v1 v1 StillBroken", steered: "[v6] v1 v1 v1 StillBroken"},
		{steps: "bad undo-broken-v1 restart restart", want: "v1 [v1+4] v1 v1 StillBroken", steered: "[v1+4] v1 v1 v1 StillBroken"},
		{steps: "good undo-v1! undo-broken-v2 undo-broken-v1", want: "v1 [v1] v2 v2 TooManyFailed"},
		{steps: "good undo-v1 break", want: "v1 v1 v1 [v1] Complete"},

		// The pods say which revision is stable.
		{steps: "policy-off good break policy-on", want: "v2 v2 v2 [v2] Complete"},
		{steps: "good! policy-off break policy-on", want: "v2 v2 v2 [v2] Complete"},
		{steps: "good! policy-off bad! policy-on", want: "v2 v2 v2 v2 Rejected", steered: "[v3] v2 v2 v2 Rejected"},
		{steps: "policy-off good policy-on undo-v1!", want: "v1 v2 v2 v2 Updating"},
		{steps: "good policy-off undo-v1 policy-on undo-v2!", want: "v2 v1 v1 v1 CanaryIncomplete"},
		{steps: "good undo-v1! restart undo-v2!", want: "v2 v1+3 v1+3 v1+3 CanaryIncomplete"},
		{steps: "outage! bad! policy-off policy-on", want: "v1 v1 v1 v1 Rejected", steered: "[v2] v1 v1 v1 Rejected"},
		{steps: "good good undo-v1!", want: "v1 v3 v3 v3 CanaryIncomplete"},
		{steps: "good undo-v1! bad", want: "v1 v2 v2 v2 Rejected", steered: "v1 [v3] v2 v2 Rejected"},

		// Old restarts are no failure.
		{steps: "bad! undo-v1 outage!", want: "v1 v1 v1 v1 Complete"},
		{steps: "bad! pause repair crash", want: "v2 v1 v1 v1 Paused"},
		{steps: "bad repair! retry", want: "v2 v2 v2 v2 Complete"},
		{steps: "bad retry", want: "v1 v1 v1 v1 Rejected", steered: "[v2] v1 v1 v1 Rejected"},

		// No excuse lets a bad release exceed the budget.
		{steps: "outage! bad! outage", want: "v1 v1 v1 v1 Rejected", steered: "[v2] v1 v1 v1 Rejected"},
		{steps: "good undo-v1! bad undo-gone-v1", want: "v1 [v1] v2 v2 TooManyFailed"},
		{steps: "good undo-v1! bad undo-gone-v2", want: "[v2] v2 v2 v2 TooManyFailed", steered: "v1 [v2] v2 v2 TooManyFailed"},

		// Old pods that never recover hide no failure.
		{steps: "bad! outage! break! break", want: "[v2] v1 [v1] [v1] ProgressDeadlineExceeded"},

		// A restart is the same release, but needs its canary.
		{steps: "restart!", want: "v1+2 v1 v1 v1 CanaryIncomplete"},
		{steps: "good restart restart helm-v1!", want: "v1+4 v2+4 v2+4 v2+4 Updating"},
		{steps: "bad restart helm-v1!", want: "v1+3 v1 v1 v1 Updating"},
		{steps: "restart! break restart", want: "v1+3 v1+3 v1+3 v1+3 Complete"},
		{steps: "bad undo-v1 restart!", want: "v1 v1+3 v1 v1 CanaryIncomplete"},
		{steps: "restart! abort restart", want: "v1 v1 v1 v1 Rejected", steered: "v1+2 v1 v1 v1 Rejected"},
	} {
		for _, v := range []variant{{keepSpec: true, budget: 1}, {keepSpec: true, budget: 1, steers: true}} {
			t.Run(tt.steps+"/"+v.String(), func(t *testing.T) {
				h := playSteps(t, v, tt.steps)
				want := tt.want
				if v.steers && tt.steered != "" {
					want = tt.steered
				}
				require.Equal(t, want, h.ending(), h.message())
				h.finish()
				require.Zero(t, h.judge.violations)
			})
		}
	}
}

// TestLongHistories plays histories of four actions, in variants for which the search plays fewer. Each guards another rule.
func TestLongHistories(t *testing.T) {
	for _, steps := range []string{
		"good approve! undo-broken-v1 outage",         // a failed undo of an unfinished update sits out an outage
		"good approve! undo-broken-v1 undo-broken-v2", // an approval hides no new pods that fail
		"good undo-broken-v1 outage! undo-broken-v2!", // an outage delays the fix for the damage of an undo
		"bad! crash! bad! outage!",                    // the same for the damage of a release
	} {
		for _, v := range variants() {
			if v.budget != 2 || strings.Contains(steps, "approve") && !v.approval {
				continue
			}
			t.Run(steps+"/"+v.String(), func(t *testing.T) {
				h := playSteps(t, v, steps)
				h.finish()
				require.Zero(t, h.judge.violations)
			})
		}
	}
}

func TestApprovalNamesFailedNewPods(t *testing.T) {
	for _, steers := range []bool{false, true} {
		v := variant{keepSpec: true, approval: true, budget: 2, steers: steers}
		h := playSteps(t, v, "good approve! undo-broken-v1 undo-broken-v2")
		require.Equal(t, "[v2] v2 v2 [v1] AwaitingApproval", h.ending())
		require.True(t, h.judge.stalled)
		require.Contains(t, h.message(), "each new pod fails")

		h = playSteps(t, v, "good approve! undo-broken-v1 undo-v2")
		require.Equal(t, "v2 v2 v2 v2 AwaitingApproval", h.ending())
		require.False(t, h.judge.stalled)
	}
}

func TestAdviceAfterAHistory(t *testing.T) {
	for _, tt := range []struct {
		steers      bool
		steps, want string
	}{
		{false, "bad", "--to-revision=3."},
		{true, "bad bad", "--to-revision=1."},
		{true, "good undo-broken-v1", "The undo fails"},
		{true, "good undo-broken-v1 bad", "--to-revision=2."},
		{true, "restart! break", "and restart again."},
		{false, "bad! undo-broken-v1 restart abort", "kubectl dsplan retry"},
		{false, "bad! pause", "Too many pods have failed."},
	} {
		require.Contains(t, playSteps(t, variant{keepSpec: true, budget: 1, steers: tt.steers}, tt.steps).message(), tt.want, tt.steps)
	}
}

func playSteps(t *testing.T, v variant, steps string) *history {
	t.Helper()
	h := newHistory(t, v)
	for step := range strings.FieldsSeq(steps) {
		h = h.thenStep(step)
		require.NotNil(t, h, step)
	}
	return h
}

func (h *history) ending() string {
	var words []string
	for _, p := range h.judge.pods {
		word := p.version.String()
		if p.defect != noDefect {
			word = "[" + word + "]"
		}
		words = append(words, word)
	}
	return strings.Join(append(words, h.judge.phase), " ")
}
