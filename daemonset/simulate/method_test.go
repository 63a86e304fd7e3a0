package simulate_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/diff"
	"github.com/daemonplan/daemonplan/daemonset/simulate"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

const allMethods = "{steps: [1, 50%], analysis: external, gate: example.com/g, inPlace: true}"

func methodOptions(text string) simulate.Options {
	return simulate.Options{
		Work: 5000,
		Model: simulate.Model{
			Start: simulate.DurationRange{Min: 5 * time.Second}, Pull: simulate.DurationRange{Min: 15 * time.Second},
			Gate: 7 * time.Second, Verdict: 9 * time.Second,
		},
		Plan: daemonset.Options{Policy: func(ds *appsv1.DaemonSet) (rollout.Policy, error) {
			ds = ds.DeepCopy()
			ds.Annotations = map[string]string{policy.Annotation: text}
			return policy.FromAnnotation(policy.Annotation)(ds)
		}},
	}
}

func runAudited(t *testing.T, s daemonset.Snapshot, o simulate.Options) simulate.Result {
	t.Helper()
	r, err := simulate.Run(t.Context(), s, o)
	require.NoError(t, err)
	require.Empty(t, r.Audit.Violations, simulate.Describe(r))
	return r
}

func sixNodes() daemonset.Snapshot { return updated(cluster(6, strategy{unavailable: "2"})) }

func TestMethods(t *testing.T) {
	for text, want := range map[string]string{
		"steps: [1, 50%]":     "Complete after 1m20s.*at most 20s on",
		"prePull: true":       "6 pull pods, 0 gate requests, 0 patched in place, 6 deleted.*at most 5s on",
		"gate: example.com/g": "Complete after 1m21s.*6 gate requests",
		"inPlace: true":       "6 patched in place, 0 deleted.*at most 5s on",
		allMethods:            "Complete after 2m6s.*6 pull pods, 6 gate requests, 6 patched",
	} {
		for _, steer := range []bool{false, true} {
			t.Run(fmt.Sprint(text, steer), func(t *testing.T) {
				o := methodOptions(text)
				o.Steer = steer
				whole := runAudited(t, sixNodes(), o)
				assert.Regexp(t, "(?s)"+want, simulate.Report(whole))
				first := o
				for first.Limit = time.Second; first.Limit < whole.Duration; first.Limit += time.Duration(gen.Stride()) * 5 * time.Second {
					r := runAudited(t, runAudited(t, sixNodes(), first).Final, o)
					require.Equal(t, simulate.Complete, r.Outcome, "from %s", first.Limit)
					if text == "prePull: true" {
						assert.Regexp(t, "at most [0-5]s on", simulate.Report(r), "no image is pulled twice")
					}
					assert.LessOrEqual(t, r.Worst.Unavailable, 2)
					assert.Len(t, r.Final.Objects.Pods, 6, "no pull pod stays")
				}
			})
		}
	}
}

func TestMethodsStall(t *testing.T) {
	for want, model := range map[string]simulate.Model{
		"complete, PullFailed.*0 of 6 nodes unavailable": {PullFailureRate: 1},
		"GateClosed.*0 of 6 nodes unavailable":           {},
		"1 of 6 nodes complete, AwaitingAnalysis":        {Gate: 1},
		"1 patched in place.*1 of 6 nodes unavailable":   {Gate: 1, Verdict: 1, StuckRate: 1},
	} {
		o := methodOptions(allMethods)
		o.Model = model
		assert.Regexp(t, "(?s)Stalled.*"+want, simulate.Report(runAudited(t, sixNodes(), o)))
	}
	full := sixNodes()
	for _, n := range full.Objects.Nodes {
		n.Status.Allocatable = corev1.ResourceList{corev1.ResourcePods: resource.MustParse("1")}
	}
	assert.Regexp(t, "Stalled.*PullFailed", simulate.Report(runAudited(t, full, methodOptions(allMethods))))
}

func TestMethodsWithFaults(t *testing.T) {
	for seed := range uint64(60) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			o := methodOptions([]string{allMethods, "inPlace: true", "gate: example.com/g", "steps: [1, 2, 70%]", "{prePull: true, maxFailed: {pods: 2}}"}[seed%5])
			o.Seed, o.Steer = seed, seed%2 == 0
			m := &o.Model
			m.Stop.Max, m.UnreadyRate, m.CrashRate, m.Joins, m.Leaves, m.Period = 9*time.Second, 0.3, 0.2, 1, 1, 2*time.Minute
			want := []simulate.Outcome{simulate.Complete}
			if seed%3 == 0 {
				m.PullFailureRate, m.NodeNotReadyRate, m.FailureRate = 0.1, 0.1, 0.1
			}
			if seed%3 == 0 || seed%5 == 4 {
				want = append(want, simulate.Stalled)
			}
			r := runAudited(t, sixNodes(), o)
			assert.Contains(t, want, r.Outcome, simulate.Describe(r))
		})
	}
}

// TestMethodsAudit checks the plan of one policy against a stricter one.
func TestMethodsAudit(t *testing.T) {
	for _, tt := range []struct {
		policy, planned string
		want            simulate.Rule
	}{
		{"prePull: true", "skipDownNodes: true", simulate.PolicyMethod},
		{"gate: example.com/g", "skipDownNodes: true", simulate.PolicyMethod},
		{"{gate: example.com/g, steps: [1]}", "gate: example.com/g", simulate.PolicyWait},
	} {
		plan, err := daemonset.Compute(sixNodes(), methodOptions(tt.planned).Plan)
		require.NoError(t, err)
		assert.Contains(t, fmt.Sprint(simulate.Audit(sixNodes(), plan, methodOptions(tt.policy).Plan)), string(tt.want), tt.policy)
	}
	s := sixNodes()
	plan, err := daemonset.Compute(s, daemonset.Options{})
	require.NoError(t, err)
	plan.Updates = []daemonset.PodUpdate{{Pod: daemonset.Ref{Name: s.Objects.Pods[5].Name}}}
	assert.Contains(t, fmt.Sprint(simulate.Audit(s, plan, daemonset.Options{})), "MaxUnavailable 2 3")

	o := methodOptions("{steps: [1, 2], analysis: external}")
	o.Model.Verdict = 0
	s = runAudited(t, s, o).Final
	plan, err = daemonset.Compute(s, methodOptions("steps: [1, 2]").Plan)
	require.NoError(t, err)
	assert.Contains(t, fmt.Sprint(simulate.Audit(s, plan, o.Plan)), "PolicyWait", "no verdict")
}

func TestMethodsDiff(t *testing.T) {
	o := methodOptions("inPlace: true")
	before := runAudited(t, cluster(6, strategy{unavailable: "2"}), o).Final
	after := updated(before)
	check := func(want string, needRoom int) {
		report, err := diff.Snapshots(before, after, o.Plan)
		require.NoError(t, err)
		assert.Regexp(t, want, diff.Describe(report, 0))
		fit, err := diff.CheckFit(after, o.Plan)
		require.NoError(t, err)
		assert.Equal(t, needRoom, fit.Checked)
	}
	check("(?s)pods are patched in place on 6 nodes\n.*method: pull, patch", 0)
	after.Objects.DaemonSet.Spec.Template.Spec.Containers[0].Args = []string{"-v"}
	check(`(?s)pods are replaced on 6 nodes.*method: pull, replace \(NotOnlyImages\)`, 6)
}

func TestConclusionHasNoCommandForTheRevision(t *testing.T) {
	for text, want := range map[string]string{
		"{steps: [1], approval: manual}":   "are available.\n",
		"{steps: [1], analysis: external}": "wait for a verdict.\n",
		"prePull: true":                    "the disk of the node.\n",
	} {
		o := methodOptions(text)
		o.Model.Verdict = 0
		if text == "prePull: true" {
			o.Model.PullFailureRate = 1
		}
		assert.Contains(t, simulate.Conclusion(runAudited(t, sixNodes(), o)), want)
	}
}

func TestConclusionKeepsWordsOfUsers(t *testing.T) {
	const message = "The rollout policy is invalid. It says run: kubectl annotate --overwrite x"
	r := simulate.Result{Writes: []simulate.Write{{Verb: "create"}}, Rollout: &daemonset.Rollout{Message: message}}
	assert.Contains(t, simulate.Conclusion(r), message+"\n")
	r.Rollout.SetNext(daemonset.NextStep{Action: daemonset.ActionRetry, Text: "Try:", Command: "kubectl x"})
	assert.Contains(t, simulate.Conclusion(r), message+"\n")
	r.Rollout.SetNext(daemonset.NextStep{Action: daemonset.ActionResume, Text: "Resume:", Command: "kubectl y"})
	assert.Contains(t, simulate.Conclusion(r), message+" Resume: kubectl y\n", "a pause is not about the revision")
}
