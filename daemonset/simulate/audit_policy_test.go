package simulate_test

import (
	"encoding/json"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/simulate"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/rollout"
)

// TestAuditChangingCluster continues updates that must wait. The bad plans also write a record that would allow their changes.
func TestAuditChangingCluster(t *testing.T) {
	const canary, next = "canary: {nodes: 1}\n", "node-00005"
	wide := strategy{unavailable: "5"}
	lost, stuck := simulate.Model{NodeLossRate: 1}, simulate.Model{StuckRate: 1}
	removed := simulate.Model{StuckRate: 1, RemoveAfter: 10 * time.Minute}
	after := func(s daemonset.Snapshot, m simulate.Model) daemonset.Snapshot { return run(t, s, faulty(m)).Final }
	onNext := func(pod *corev1.Pod) bool { return pod.Spec.NodeName == next }
	deletes := func(s daemonset.Snapshot, p *daemonset.Plan) {
		p.Deletes = []daemonset.PodDelete{{Node: next, Pod: daemonset.Ref{Name: s.Objects.Pods[slices.IndexFunc(s.Objects.Pods, onNext)].Name}}}
	}
	creates := func(_ daemonset.Snapshot, p *daemonset.Plan) { p.Creates = []daemonset.PodCreate{{Node: next}} }
	passes := func(r *rollout.Record) { r.Passed = 1 }
	chooses := func(r *rollout.Record) { r.Failed, r.Chosen = nil, append(r.Chosen, rollout.DigestOf(next)) }

	joined := after(update(wide, canary+"keepStable: true"), stuck)
	joined.Objects.Nodes = append(joined.Objects.Nodes, plantest.Node("new"))
	unready := after(update(strategy{}, "skipDownNodes: true"), stuck)
	condition := &unready.Objects.Pods[slices.IndexFunc(unready.Objects.Pods, onNext)].Status.Conditions[0]
	condition.Status, condition.LastTransitionTime.Time = corev1.ConditionFalse, unready.Now
	wait := []simulate.Rule{simulate.PolicyWait}
	for _, tt := range []struct {
		name   string
		give   daemonset.Snapshot
		change func(daemonset.Snapshot, *daemonset.Plan)
		record func(*rollout.Record)
		want   []simulate.Rule
	}{
		{
			"the steered canary took its node down", after(update(strategy{unavailable: "OnDelete"}, canary+"approval: manual"), lost),
			deletes, chooses,
			[]simulate.Rule{simulate.PolicyWait, simulate.MaxUnavailable},
		},
		{
			"surge took two nodes down", after(update(strategy{surge: "2"}, "maxUnavailable: 2\nskipDownNodes: true"), lost),
			creates, nil,
			[]simulate.Rule{simulate.PolicyBudget, simulate.MaxSurge},
		},
		{"the first wave is empty", after(update(wide, "waves: [{pool: none}]"), stuck), deletes, passes, wait},
		{"the approval is missing", after(update(wide, canary+"approval: manual"), simulate.Model{}), deletes, passes, wait},
		{"the failed canary is removed", after(update(wide, canary+"maxFailed: {pods: 1, deadline: 1m}"), removed), deletes, chooses, wait},
		{"two canaries are removed", after(update(wide, canary), removed), deletes, chooses, wait},
		{"a new node works beside the broken canary", after(after(update(wide, canary), stuck), simulate.Model{Joins: 1}), deletes, passes, wait},
		{"a new node gets the new template", joined, func(_ daemonset.Snapshot, p *daemonset.Plan) { p.Creates[0].Template = nil }, nil, wait},
		{"an old pod is briefly unready", unready, deletes, nil, []simulate.Rule{simulate.PolicyBudget}},
		{
			"an undo keeps broken pods", undone(after(update(wide, "partition: 8"), stuck)),
			func(_ daemonset.Snapshot, p *daemonset.Plan) { p.Deletes = nil }, nil,
			[]simulate.Rule{simulate.WayBack},
		},
	} {
		t.Run(tt.name, func(t *testing.T) {
			plan, err := steer.Preview(tt.give, annotated)
			require.NoError(t, err)
			require.Empty(t, simulate.Audit(tt.give, plan, annotated), "the original plan")
			tt.change(tt.give, &plan)
			if tt.record != nil {
				changeRecord(t, tt.give, &plan, tt.record)
			}
			var got []simulate.Rule
			for _, v := range simulate.Audit(tt.give, plan, annotated) {
				got = append(got, v.Rule)
			}
			assert.Equal(t, tt.want, got)
		})
	}
}

// changeRecord makes the plan write a changed copy of the stored record.
func changeRecord(t *testing.T, s daemonset.Snapshot, plan *daemonset.Plan, change func(*rollout.Record)) {
	t.Helper()
	i := slices.IndexFunc(s.Objects.Revisions, func(r *appsv1.ControllerRevision) bool { return r.Name == plan.Revision.Name })
	revision := s.Objects.Revisions[i].DeepCopy()
	record, err := rollout.ParseRecord([]byte(revision.Annotations[daemonset.RecordAnnotation]))
	require.NoError(t, err)
	change(&record)
	text, err := json.Marshal(record)
	require.NoError(t, err)
	revision.Annotations[daemonset.RecordAnnotation] = string(text)
	plan.Revisions = []daemonset.RevisionChange{{Op: daemonset.UpdateRevision, Revision: revision}}
}
