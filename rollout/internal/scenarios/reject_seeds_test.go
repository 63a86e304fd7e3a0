package scenarios_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/rollout"
)

// The stable revision has no record if the policy came with the release. All pods still have it, which does not show a lost record.
func TestGoingBackBeforeTheFirstPodKeepsTheStableRevision(t *testing.T) {
	tests := []struct {
		name string
		give func(*timeline)
		want rollout.Phase
	}{
		{name: "undo", give: func(l *timeline) { l.release("v1") }, want: rollout.Complete},
		{name: "abort", give: func(l *timeline) { l.order("reject", l.plan.Revision.Hash) }, want: rejected},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			l := newTimeline(t, 4, 1, "canary: {nodes: 1}, approval: manual, keepStable: true, keepSpec: true")
			l.keepsRejected = true
			stable := l.plan.Revision.Hash
			l.editRevision(stable, func(r *appsv1.ControllerRevision) { delete(r.Annotations, daemonset.RecordAnnotation) })
			l.release("v2")
			l.sync()
			require.Len(t, l.plan.Deletes, 1)
			require.Empty(t, l.nodesWith("v2"))

			tt.give(l)
			l.sync()
			require.Equal(t, stable, l.plan.Rollout.Stable)
			require.True(t, l.plan.Rollout.WayBack)

			l.run(5 * time.Minute)
			l.requirePhase(tt.want)
			require.Len(t, l.nodesWith("v1"), 4)
		})
	}
}
