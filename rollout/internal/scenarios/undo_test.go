package scenarios_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/rollout"
)

// duringUndo completes v2, and then returns two of four nodes to v1. It also returns the hash of v2.
func duringUndo(t *testing.T, fields string) (l *timeline, v2 string) {
	t.Helper()
	l = newTimeline(t, 4, 1, "canary: {nodes: 1}")
	l.release("v2")
	l.run(10 * time.Minute)
	l.requireUnattended("")
	v2 = l.plan.Revision.Hash
	l.setPolicy(fields)
	l.release("v1")
	for steps := 0; len(l.nodesWith("v1")) < 2; steps++ {
		require.Less(t, steps, 100)
		l.run(10 * time.Second)
	}
	return l, v2
}

func TestFailedFixReturnsToTheLastTemplateOnAllNodes(t *testing.T) {
	for want, stored := range map[string]string{
		"v2": "",
		"v1": `{"version":1,"attempt":3,"stable":%q,"stages":"AAAAAAAA"}`, // 13fe684e forgot v2 when the undo began
	} {
		l, v2 := duringUndo(t, "keepStable: true, "+careful)
		hashes := map[string]string{"v1": l.plan.Revision.Hash, "v2": v2}
		if stored != "" {
			l.editRevision(hashes["v1"], func(r *appsv1.ControllerRevision) {
				r.Annotations[daemonset.RecordAnnotation] = fmt.Sprintf(stored, hashes["v1"])
			})
		}
		l.release("fix")
		l.run(2 * time.Minute)
		l.join("new")
		l.run(10 * time.Second)
		require.Contains(t, l.nodesWith(want), "new")
		l.crashImages("fix")
		l.run(10 * time.Second)
		require.Equal(t, "agent-"+hashes[want], l.plan.Rollback.Revision.Name)
	}
}

func TestUndoneRevisionNeedsItsStagesOnceTheUndoHasWorked(t *testing.T) {
	for wait, want := range map[time.Duration]rollout.Phase{0: rollout.Complete, 3 * time.Minute: rollout.AwaitingApproval} {
		l, _ := duringUndo(t, "canary: {nodes: 1}, approval: manual")
		l.run(wait)
		l.release("v2")
		l.run(10 * time.Minute)
		l.requirePhase(want)
	}
}

func TestKeepStableWithoutAStableTemplate(t *testing.T) {
	for name, lose := range map[string]func(*timeline){
		"unknown field": func(l *timeline) { l.editRevision(l.plan.Revision.Hash, withUnknownField) },
		"other labels":  func(l *timeline) { l.editRevision(l.plan.Revision.Hash, withOtherLabels) },
		"wrong type": func(l *timeline) {
			l.editRevision(l.plan.Revision.Hash, func(r *appsv1.ControllerRevision) { r.Data.Raw = []byte(`{"spec":{"template":{"spec":7}}}`) })
		},
		"deleted": func(l *timeline) {
			l.planner.RemoveRevision(types.NamespacedName{Namespace: "demo", Name: l.plan.Revision.Name})
		},
	} {
		t.Run(name+", wrong selector", func(t *testing.T) {
			l := newTimeline(t, 6, 1, "canary: {nodes: 1}, keepStable: true")
			lose(l)
			l.edit(func(ds *appsv1.DaemonSet) { ds.Spec.Template.Spec.NodeSelector = map[string]string{"typo": "x"} })
			l.run(time.Hour)
			require.GreaterOrEqual(t, l.available(), 5)
			require.True(t, l.plan.Rollout.Stalled, l.plan.Rollout.String())
		})
		t.Run(name+", new node", func(t *testing.T) {
			l := newTimeline(t, 4, 1, "canary: {nodes: 1}, approval: manual, keepStable: true")
			lose(l)
			l.release("v2")
			l.run(time.Minute)
			l.join("new")
			l.run(time.Minute)
			l.requirePhase(rollout.AwaitingApproval, "A node without a pod waits for its turn")
			require.Empty(t, l.podsOn("new"))
			l.approve()
			l.run(10 * time.Minute)
			l.requirePhase(rollout.Complete)
			require.Len(t, l.nodesWith("v2"), 5)
		})
	}
}

func TestLostRecordBringsBackNoOldRelease(t *testing.T) {
	for _, record := range []string{`{"version":2}`, "{", ""} {
		l := newTimeline(t, 4, 1, "canary: {nodes: 1}, keepStable: true")
		l.release("v2")
		l.run(10 * time.Minute)
		l.setPolicy("canary: {nodes: 1}, approval: manual, keepStable: true")
		l.editRevision(l.plan.Revision.Hash, func(r *appsv1.ControllerRevision) {
			if r.Annotations[daemonset.RecordAnnotation] = record; record == "" {
				delete(r.Annotations, daemonset.RecordAnnotation)
			}
		})
		l.join("new")
		l.run(time.Minute)
		require.Len(t, l.nodesWith("v2"), 5, "record %q", record)
	}
}

func TestUnreadableRecordKeepsTheStableTemplateDuringAnUpdate(t *testing.T) {
	l := newTimeline(t, 4, 1, "canary: {nodes: 1}, approval: manual, keepStable: true")
	l.release("v2")
	l.run(time.Minute)
	l.editRevision(l.plan.Revision.Hash, func(r *appsv1.ControllerRevision) { r.Annotations[daemonset.RecordAnnotation] = "{" })
	l.join("new")
	l.run(time.Minute)
	require.Contains(t, l.nodesWith("v1"), "new")
}

func TestNoAdviceToUndoIntoABadRevision(t *testing.T) {
	t.Run("failed pull on the way back", func(t *testing.T) {
		l, _ := duringUndo(t, "prePull: true")
		for steps := 0; len(l.plan.Pulls) == 0; steps++ {
			require.Less(t, steps, 100)
			l.run(10 * time.Second)
		}
		pull := l.pods[l.plan.Pulls[0].Pod.Name].DeepCopy()
		pull.Status, pull.CreationTimestamp.Time = pullError("ErrImagePull", "not found"), pull.CreationTimestamp.Add(-time.Minute)
		l.putPod(pull)
		l.requirePhase(rollout.Phase(rollout.PullFailed), "remove prePull")
		require.Zero(t, l.plan.Rollout.Next)
	})
	t.Run("deleted stable revision", func(t *testing.T) {
		l := newTimeline(t, 4, 1, "maxFailed: {pods: 1, deadline: 5m}")
		stable := l.plan.Revision.Name
		l.crashImages("v2", "v3")
		l.release("v2")
		l.run(time.Minute)
		l.release("v3")
		l.run(time.Minute)
		l.requirePhase(rollout.Phase(rollout.TooManyFailed), "dsplan abort --namespace demo agent "+l.plan.Revision.Hash)
		l.planner.RemoveRevision(types.NamespacedName{Namespace: "demo", Name: stable})
		l.requirePhase(rollout.Phase(rollout.TooManyFailed), "deploy a template that works")
	})
}
