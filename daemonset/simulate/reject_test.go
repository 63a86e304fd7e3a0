package simulate_test

import (
	"fmt"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/explain"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/simulate"
	"github.com/daemonplan/daemonplan/daemonset/status"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/daemonset/summary"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

const keepSpec = "keepSpec: true\nmaxFailed: {pods: 1, deadline: 2m, rollback: true}\n"

func withOrder(s daemonset.Snapshot, number int, verb, hash string) daemonset.Snapshot {
	s.Objects.DaemonSet = s.Objects.DaemonSet.DeepCopy()
	metav1.SetMetaDataAnnotation(&s.Objects.DaemonSet.ObjectMeta, rollout.OrderAnnotation, fmt.Sprint(number, " ", verb, " ", hash))
	return s
}

// TestKeepSpec continues after the rejection. The rejected template selects only one zone.
func TestKeepSpec(t *testing.T) {
	s := update(strategy{}, keepSpec)
	s.Objects.DaemonSet.Spec.Template.Spec.NodeSelector = map[string]string{corev1.LabelTopologyZone: "zone-a"}
	r := run(t, s, faulty(simulate.Model{StuckRate: 1}))
	require.Equal(t, simulate.RolledBack, r.Outcome)
	assert.Equal(t, r.Revision.Hash, r.Rollout.Rejected)
	assert.Contains(t, r.Rollback, r.Revision.Hash+" stays rejected")
	assert.Equal(t, 1, r.BrokenNodes)
	assert.Empty(t, r.Audit.Violations)

	back := run(t, r.Final, faulty(simulate.Model{}))
	assert.Regexp(t, `^outcome +RolledBack after \w+: the template is rejected\n(?s).*10 of 10 nodes on the stable revision`, simulate.Report(back))
	assert.Empty(t, back.Audit.Violations)
	assert.Equal(t, s.Objects.DaemonSet.Spec, back.Final.Objects.DaemonSet.Spec)
}

// TestAuditRejection audits plans that ignore a rejection or an undo.
func TestAuditRejection(t *testing.T) {
	steered, stuck := strategy{unavailable: "OnDelete"}, faulty(simulate.Model{StuckRate: 1})
	fresh := update(strategy{}, "keepSpec: true")
	hash := plantest.Compute(t, fresh).Revision.Hash
	aborted := run(t, withOrder(fresh, 1, "reject", hash), stuck).Final
	erased := aborted
	erased.Objects.DaemonSet = fresh.Objects.DaemonSet

	// The canary has failed under steering, and works now.
	healed := run(t, update(steered, keepSpec), stuck).Final
	healed.Objects.Pods = slices.DeleteFunc(healed.Objects.Pods, func(pod *corev1.Pod) bool { return pod.Spec.NodeName == "node-00000" })
	healed = run(t, healed, faulty(simulate.Model{})).Final

	// A retry names the rejected revision, and also applies to its restart.
	rejected := plantest.Compute(t, healed).Revision.Hash
	restarted := healed
	restarted.Objects.DaemonSet = healed.Objects.DaemonSet.DeepCopy()
	restarted.Objects.DaemonSet.Spec.Template.Annotations = map[string]string{"kubectl.kubernetes.io/restartedAt": "now"}
	restarted = run(t, restarted, faulty(simulate.Model{})).Final
	retried := run(t, withOrder(restarted, 1, "retry", rejected), faulty(simulate.Model{}))
	assert.Equal(t, rollout.Complete, retried.Rollout.Phase)
	assert.Empty(t, retried.Audit.Violations)

	for _, tt := range []struct {
		name    string
		give    daemonset.Snapshot
		allowed bool
	}{
		{"the rejected template is restarted", restarted, false},
		{"no order", fresh, true},
		{"the order is not recorded", withOrder(fresh, 1, "reject", hash), false},
		{"the order is for another revision", withOrder(fresh, 1, "reject", "other"), true},
		{"the order is erased", erased, false},
		{"a retry", withOrder(aborted, 2, "retry", hash), true},
		{"a retry with an old number", withOrder(aborted, 1, "retry", hash), false},
		{"keepSpec has rejected under steering", healed, false},
		{"a retry under steering", withOrder(healed, 1, "retry", hash), true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			plan, err := steer.Preview(tt.give, annotated)
			require.NoError(t, err)
			require.Empty(t, simulate.Audit(tt.give, plan, annotated), "the original plan")
			plan = plantest.Compute(t, tt.give)
			pod := tt.give.Objects.Pods[slices.IndexFunc(tt.give.Objects.Pods, func(pod *corev1.Pod) bool { return pod.Spec.NodeName == "node-00005" })]
			plan.Deletes = []daemonset.PodDelete{{Node: pod.Spec.NodeName, Pod: daemonset.Ref{Name: pod.Name}}}
			violations := simulate.Audit(tt.give, plan, annotated)
			assert.Equal(t, tt.allowed, len(violations) == 0, "%v", violations)
		})
	}
}

// TestAuditReturnAfterUndo applies a release again that was stable. It needs its canary again once the undo has finished.
func TestAuditReturnAfterUndo(t *testing.T) {
	done := run(t, update(strategy{unavailable: "3"}, "canary: {nodes: 1}"), faulty(simulate.Model{}))
	o := faulty(simulate.Model{})
	o.Limit = 40 * time.Second
	s := updated(run(t, undone(done.Final), o).Final)
	plan, err := daemonset.Compute(s, annotated)
	require.NoError(t, err)
	require.True(t, plan.Rollout.WayBack)
	require.Empty(t, run(t, s, faulty(simulate.Model{})).Audit.Violations)

	s = updated(run(t, undone(done.Final), faulty(simulate.Model{})).Final)
	plan, err = daemonset.Compute(s, annotated)
	require.NoError(t, err)
	require.False(t, plan.Rollout.WayBack)
	require.Empty(t, simulate.Audit(s, plan, annotated))

	plan.Deletes, plan.Creates = nil, nil
	for _, pod := range s.Objects.Pods[:3] {
		plan.Deletes = append(plan.Deletes, daemonset.PodDelete{Node: pod.Spec.NodeName, Pod: daemonset.Ref{Name: pod.Name}})
	}
	changeRecord(t, s, &plan, func(r *rollout.Record) { r.Attempt, r.Stable = plan.Revision.Number, done.Revision.Hash })
	assert.True(t, slices.ContainsFunc(simulate.Audit(s, plan, annotated), func(v simulate.Violation) bool { return v.Rule == simulate.PolicyWait }))
}

// TestRandomRejections aborts the update of random clusters at a random time, and retries it. Every plan must pass the audit, and
// no reader may report success in between.
func TestRandomRejections(t *testing.T) {
	gen.SkipInSmallRun(t)
	specs := []string{"keepSpec: true", keepSpec, keepSpec + "canary: {nodes: 1}\nskipDownNodes: true\ntolerateFailed: 10%", "partition: 2", keepSpec + "prePull: true"}
	seen := map[string]int{}
	for seed := range uint64(gen.Seeds(100, 1000)) {
		c := gen.Make(gen.Bytes(seed), gen.Options{Nodes: 20, Rewritten: true})
		spec := specs[seed/5%5]
		o := simulate.Options{Model: model(seed), Seed: seed, Plan: c.Options, Limit: time.Duration(1+seed%7*seed%200) * time.Second, Work: 20_000}
		o.Plan.Policy = annotated.Policy
		s := c.Snapshot
		s.Objects.DaemonSet = s.Objects.DaemonSet.DeepCopy()
		metav1.SetMetaDataAnnotation(&s.Objects.DaemonSet.ObjectMeta, policy.Annotation, spec)
		first := run(t, s, o)
		require.Empty(t, first.Audit.Violations, "seed %d", seed)
		if first.Rollout == nil {
			continue
		}
		o.Limit = time.Hour
		aborted := withOrder(first.Final, 1, "reject", first.Revision.Hash)
		second := run(t, aborted, o)
		require.Empty(t, second.Audit.Violations, "seed %d", seed)
		require.NotEqual(t, simulate.Complete, second.Outcome, "seed %d", seed)
		checkRejected(t, aborted, o.Plan, first.Revision.Hash)
		checkRejected(t, second.Final, o.Plan, first.Revision.Hash)
		require.False(t, t.Failed(), "seed %d", seed)
		third := run(t, withOrder(second.Final, 2, "retry", first.Revision.Hash), o)
		require.Empty(t, third.Audit.Violations, "seed %d", seed)
		seen[fmt.Sprint(second.Outcome, " ", second.Rollout.Steered, " ", second.Rollout.WayBack)]++
		seen["then "+string(third.Outcome)]++
	}
	t.Log(seen)
	for _, kind := range []string{"RolledBack false true", "Stalled false true", "Stalled false false", "Stalled true false", "then Complete"} {
		assert.NotZero(t, seen[kind], kind)
	}
}

// undoWithNumber is the only advice about an undo that works during a rejection.
var undoWithNumber = regexp.MustCompile(`rollout\s+undo\s+needs\s+--to-revision=\d+`)

// checkRejected checks what the readers say while the template with this hash is rejected.
func checkRejected(t *testing.T, s daemonset.Snapshot, o daemonset.Options, hash string) {
	t.Helper()
	plan, err := steer.Preview(s, o)
	require.NoError(t, err)
	report := status.FromPlan(s, plan, status.Options{Plan: o})
	assert.Equal(t, "Failed", report.KStatus())
	assert.Zero(t, report.Counts.Complete)
	assert.Contains(t, report.Headline, hash+" is rejected")
	nodes := explain.NodesWith(s, plan, status.Options{Plan: o})
	text := status.DescribeCauses(report, -1) + summary.Progress(report, summary.Options{}) + summary.Plan(plan, summary.Options{}) +
		explain.DescribeRemarks(explain.Remarks(plan)) + explain.DescribeCauses(explain.Grouped(nodes), -1)
	assert.NotRegexp(t, `rollout undo|rollout restart|up to date|: updated,`, undoWithNumber.ReplaceAllString(text, ""))
	if plan.Revision.Hash != hash {
		assert.Zero(t, report.Counts.Updated)
		assert.NotContains(t, text, "updated pod")
	}
}
