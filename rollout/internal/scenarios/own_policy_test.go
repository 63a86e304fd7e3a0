package scenarios_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// These tests combine the rules with terms and paces that only a policy in Go can have.

// withPolicies returns a cluster of three nodes, whose DaemonSet has just got the image v2.
func withPolicies(t *testing.T, policies ...rollout.Policy) *timeline {
	t.Helper()
	l := newTimeline(t, 3, 1, "skipDownNodes: true")
	objects := l.planner.Snapshot().Objects
	l.options.Policy = policy.ForAll(policies...)
	l.planner = daemonset.NewPlanner(l.options)
	l.planner.Load(objects)
	l.release("v2")
	return l
}

// termsOn gives the terms to nodes such as "n01 n02". A test can change them before an event of these nodes.
func termsOn(nodes string, terms *rollout.Terms) rollout.Policy {
	return rollout.Policy{Node: func(n *corev1.Node, _ []rollout.Pod, _ time.Time) rollout.Terms {
		if !strings.Contains(nodes, n.Name) {
			return rollout.Terms{}
		}
		return *terms
	}}
}

func (l *timeline) reasonOf(node string) string {
	report := l.reportOf(node)
	return string(report.Reason)
}

func TestPauseInGoDelaysTheRollback(t *testing.T) {
	pace := rollout.Pace{}
	l := withPolicies(t, policy.MaxFailed(1, time.Minute, true), rollout.Policy{Update: func(rollout.Progress, time.Time) rollout.Pace { return pace }})
	l.runUntil(1)
	pace = rollout.Pace{Partition: rollout.AllNodes, Reason: rollout.Paused}
	l.crashImages("v2")
	l.run(5 * time.Minute)
	require.False(t, l.rollback)
	pace = rollout.Pace{}
	l.run(10 * time.Second)
	require.True(t, l.rollback)
}

func TestApprovalAfterNodesThatAPaceOrders(t *testing.T) {
	for name, tt := range map[string]struct {
		order  rollout.Policy
		before rollout.Phase
	}{
		"a canary": {handWritten(rollout.Pace{Canary: 1}), rollout.Phase(rollout.CanaryIncomplete)},
		"ranks":    {rollout.All(handWritten(rollout.Pace{InOrder: true}), termsOn("n01 n02", &rollout.Terms{Rank: 1})), rollout.Updating},
	} {
		t.Run(name, func(t *testing.T) {
			l := withPolicies(t, tt.order, policy.Approval(), policy.Bake(10*time.Minute))
			l.requirePhase(tt.before)
			l.run(2 * time.Minute)
			l.requirePhase(rollout.AwaitingApproval)
			l.approve()
			l.requirePhase(tt.before) // the first node still bakes
			l.run(30 * time.Minute)
			l.requirePhase(rollout.Complete)
		})
	}
}

func TestApprovalWithTheHashInGo(t *testing.T) {
	l := withPolicies(t, policy.Canary(1), policy.Approval())
	l.run(5 * time.Minute)
	l.requirePhase(rollout.AwaitingApproval)
	l = withPolicies(t, policy.Canary(1), policy.Approval(l.plan.Revision.Hash))
	l.run(5 * time.Minute)
	l.requirePhase(rollout.Complete)
}

func TestCanaryComesBeforeWavesInAnyOrder(t *testing.T) {
	l := withPolicies(t, policy.Waves(labels.SelectorFromSet(labels.Set{"pool": "a"})), policy.Canary(1))
	l.label("n02", "pool", "a")
	l.requirePhase(rollout.Phase(rollout.CanaryIncomplete))
}

func TestExemptNodeNeverFailsTheRelease(t *testing.T) {
	for name, harm := range map[string]func(*timeline){
		"its pod crashes":        func(l *timeline) { l.statusOn("n00", "crash", time.Hour) },
		"its pod is not created": func(l *timeline) { l.noPods = true },
	} {
		t.Run(name, func(t *testing.T) {
			l := withPolicies(t, policy.MaxFailed(1, time.Minute, true),
				termsOn("n00", &rollout.Terms{Exempt: true}), termsOn("n01 n02", &rollout.Terms{Wait: "Later"}))
			harm(l)
			l.run(5 * time.Minute)
			require.NotContains(t, l.nodesWith("v1"), "n00")
			require.Zero(t, l.plan.Rollout.Failed)
			require.False(t, l.rollback)
		})
	}
}

func TestExemptNodeNeedsNoBudget(t *testing.T) {
	for name, tt := range map[string]struct {
		method rollout.Policy
		status string
	}{
		"with a pod that is briefly unready": {policy.SkipDown(), "unready"},
		"behind a gate":                      {policy.Gate("drained"), "ready"},
	} {
		t.Run(name, func(t *testing.T) {
			terms := rollout.Terms{Wait: "Later"}
			l := withPolicies(t, tt.method, termsOn("n01", &terms))
			l.statusOn("n00", "unready", time.Hour)
			l.runUntil(1)
			l.status = func(p *corev1.Pod) string {
				return map[string]string{"n00": "unready", "n01": tt.status, "n02": "ready"}[p.Spec.NodeName]
			}
			l.run(10 * time.Second)
			terms = rollout.Terms{Exempt: true}
			l.label("n01", "drained", rollout.GateWorking)
			l.gateIsDown = true
			l.run(10 * time.Second)
			l.gateIsDown = false
			l.run(30 * time.Second)
			require.Equal(t, []string{"n00", "n01"}, l.nodesWith("v2"))
		})
	}
}

func TestReasonOfThePolicyComesBeforeThatOfARule(t *testing.T) {
	l := withPolicies(t, policy.SkipDown(), termsOn("n01", &rollout.Terms{Wait: "Busy"}))
	l.setNode("n01", corev1.ConditionUnknown)
	l.run(10 * time.Second)
	require.Equal(t, "Busy", l.reasonOf("n01"))
}

func TestPolicyFailsANodeWithOrWithoutAPod(t *testing.T) {
	for _, noPods := range []bool{false, true} {
		var terms rollout.Terms
		l := withPolicies(t, policy.MaxFailed(1, time.Hour, false), termsOn("n00", &terms))
		l.noPods = noPods
		l.run(30 * time.Second)
		terms.Failed = true
		l.label("n00", "checked", "bad")
		l.requirePhase(rollout.Phase(rollout.TooManyFailed), "n00")
	}
}

func TestProgressThatAPolicySees(t *testing.T) {
	limit := policy.MaxFailed(3, time.Minute, false)
	for name, tt := range map[string]struct {
		rules  rollout.Policy
		terms  rollout.Terms
		happen func(*timeline)
		want   rollout.Progress
	}{
		"a working pod":         {rules: limit, want: rollout.Progress{Complete: 1}},
		"Terms.Failed":          {rules: limit, terms: rollout.Terms{Failed: true}, want: rollout.Progress{Complete: 1, Failed: 1}},
		"a crash":               {rules: limit, happen: crashFirst, want: rollout.Progress{Unavailable: 1, Failed: 1}},
		"a crash without limit": {rules: policy.SkipDown(), happen: crashFirst, want: rollout.Progress{Unavailable: 1}},
		"a lost, pending node":  {rules: limit, terms: rollout.Terms{Pending: true}, want: rollout.Progress{Unavailable: 1}, happen: loseFirst},
		"a lost node":           {rules: limit, want: rollout.Progress{Unavailable: 1}, happen: loseFirst},
	} {
		t.Run(name, func(t *testing.T) {
			var got rollout.Progress
			l := withPolicies(t, tt.rules, termsOn("n00", &tt.terms), rollout.Policy{Update: func(p rollout.Progress, _ time.Time) rollout.Pace {
				got = p
				return rollout.Pace{Partition: 2}
			}})
			l.run(2 * time.Minute)
			if tt.happen != nil {
				tt.happen(l)
			}
			l.run(2 * time.Minute)
			tt.want.Desired, tt.want.Outdated, tt.want.Attempt = 3, 2, got.Attempt
			require.Equal(t, tt.want, got)
		})
	}
}

// loseFirst makes a node NotReady, whose pod still looks ready.
func loseFirst(l *timeline) { l.setNode("n00", corev1.ConditionFalse) }

func crashFirst(l *timeline) { l.statusOn("n00", "crash", time.Hour) }

func TestBakingUntilIsThatOfTheTerms(t *testing.T) {
	later := time.Date(2026, 3, 12, 0, 0, 0, 0, time.UTC)
	for _, terms := range []rollout.Terms{{Pending: true}, {Pending: true, Until: later}} {
		l := withPolicies(t, policy.Canary(1), termsOn("n00", &terms))
		l.run(5 * time.Minute)
		l.requirePhase(rollout.Phase(rollout.CanaryIncomplete))
		require.Equal(t, terms.Until, l.plan.Rollout.BakingUntil)
	}
}

func TestTimesOfAPolicyInThePastAreNoNextChange(t *testing.T) {
	past := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	l := withPolicies(t, policy.SkipDown(), termsOn("n00", &rollout.Terms{Until: past}), handWritten(rollout.Pace{Partition: 3, Until: past}))
	l.sync()
	require.Zero(t, l.plan.NextChange)
}

func TestPolicyThatReadsTheRecordSeesEachChange(t *testing.T) {
	l := withPolicies(t, policy.MaxFailed(1, time.Minute, false), policy.Canary(1), rollout.Policy{
		Node: func(n *corev1.Node, pods []rollout.Pod, _ time.Time) (terms rollout.Terms) {
			if n.Name == "n02" && len(pods[0].Attempt.Record.Chosen) > 0 {
				terms.Wait = "CanaryChosen"
			}
			return terms
		},
	})
	l.sync()
	require.Equal(t, "CanaryChosen", l.reasonOf("n02"))
}

func TestInPlaceIncludesPrePull(t *testing.T) {
	l := withPolicies(t, rollout.Policy{Rules: rollout.Rules{Method: rollout.Method{InPlace: true}}})
	l.pullsEndIn(pullRejected("OutOfpods"))
	l.run(10 * time.Minute)
	require.Empty(t, l.nodesWith("v2"))
	l.requirePhase(pullFailed)
}

func TestStageOfNoNodesGivesUpItsMembers(t *testing.T) {
	stage := &rollout.Stage{Nodes: intstr.FromInt32(1), Canary: true}
	l := withPolicies(t, rollout.Policy{Rules: rollout.Rules{Stages: []*rollout.Stage{stage}}}, policy.Partition(3))
	l.run(time.Minute)
	require.Equal(t, 1, l.plan.Rollout.Members)
	stage.Nodes = intstr.FromInt32(0)
	l.annotate("changed", "policy")
	l.sync()
	require.Zero(t, l.plan.Rollout.Members)
}

func TestClosedWindowAsksThePolicyWithTheAttempt(t *testing.T) {
	window, err := policy.During(policy.Window{Start: "14:00", End: "16:00"})
	require.NoError(t, err)
	var attempts []*rollout.Attempt
	l := withPolicies(t, window, rollout.Policy{Update: func(p rollout.Progress, _ time.Time) rollout.Pace {
		attempts = append(attempts, p.Attempt)
		return rollout.Pace{}
	}})
	l.requirePhase(rollout.Phase(rollout.OutsideWindow))
	require.NotEmpty(t, attempts)
	require.False(t, slices.Contains(attempts, nil))
}

func TestRankDecidesTheCanaryBeforeRestarts(t *testing.T) {
	l := withPolicies(t, policy.Canary(1), termsOn("n00 n02", &rollout.Terms{Rank: 1}))
	l.changePodOn("n01", func(p *corev1.Pod) { p.Status.ContainerStatuses[0].RestartCount = 1 })
	l.runUntil(1)
	require.Equal(t, []string{"n01"}, l.nodesWith("v2"))
}

func TestExemptNodeThatIsDownIsLeftOutAsDown(t *testing.T) {
	l := withPolicies(t, policy.SkipDown(), termsOn("n01", &rollout.Terms{Exempt: true, Wait: "Busy"}))
	l.setNode("n01", corev1.ConditionUnknown)
	l.run(2 * time.Minute)
	l.requireUnattended("NodeDown=n01")
}

func TestOutageOfTheNodesBehindAPartitionMakesNoRevisionStable(t *testing.T) {
	l := withPolicies(t, policy.SkipDown(), handWritten(rollout.Pace{Partition: 1, Reason: "Busy"}))
	l.run(5 * time.Minute)
	l.setNode("n02", corev1.ConditionUnknown)
	l.run(time.Minute)
	require.Equal(t, []string{"n00", "n01"}, l.nodesWith("v2"))
	require.NotEqual(t, l.plan.Revision.Hash, l.plan.Rollout.Stable)
}
