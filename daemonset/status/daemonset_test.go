package status_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/status"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// numbers is what a DaemonSet contains about its rollout.
type numbers struct {
	template, generation, observed int64
	desired, updated, available    int32
}

func (n numbers) daemonSet() *appsv1.DaemonSet {
	ds := plantest.DaemonSet("demo/agent", plantest.Generation(n.generation))
	if n.template > 0 {
		ds.Annotations = map[string]string{appsv1.DeprecatedTemplateGeneration: string(rune('0' + n.template))}
	}
	ds.Status = appsv1.DaemonSetStatus{
		ObservedGeneration: n.observed, DesiredNumberScheduled: n.desired, CurrentNumberScheduled: n.desired,
		UpdatedNumberScheduled: n.updated, NumberAvailable: n.available, NumberReady: n.available, NumberUnavailable: n.desired - n.available,
	}
	return ds
}

// TestFromDaemonSet passes the remembered rollout from each step to the next one.
func TestFromDaemonSet(t *testing.T) {
	type step struct {
		why      string
		give     numbers
		uid      types.UID // of a recreated DaemonSet
		forget   bool      // the caller lost the remembered rollout
		phase    status.Phase
		activity status.Activity
	}
	done := func(generation int64) step {
		return step{why: "complete", give: numbers{0, generation, generation, 3, 3, 3}, phase: status.Complete, activity: status.Idle}
	}
	tests := []struct {
		name  string
		steps []step
	}{
		{name: "first rollout", steps: []step{
			{why: "the controller has not seen the DaemonSet", give: numbers{0, 1, 0, 0, 0, 0}, phase: status.Progressing, activity: status.RollingOut},
			{why: "pods are missing", give: numbers{0, 1, 1, 3, 1, 0}, phase: status.Progressing, activity: status.RollingOut},
			{why: "the last pod starts", give: numbers{0, 1, 1, 3, 3, 2}, phase: status.Progressing, activity: status.RollingOut},
			done(1),
			{why: "a pod crashes later", give: numbers{0, 1, 1, 3, 3, 2}, phase: status.Progressing, activity: status.Repairing},
			done(1),
		}},
		{name: "update", steps: []step{
			done(1),
			{why: "the numbers are those of the old template", give: numbers{0, 2, 1, 3, 3, 3}, phase: status.Progressing, activity: status.RollingOut},
			{why: "one pod is replaced", give: numbers{0, 2, 2, 3, 1, 2}, phase: status.Progressing, activity: status.RollingOut},
			{why: "a node joins during the rollout", give: numbers{0, 2, 2, 4, 3, 3}, phase: status.Progressing, activity: status.RollingOut},
			{why: "another template", give: numbers{0, 3, 2, 4, 3, 3}, phase: status.Progressing, activity: status.RollingOut},
			{why: "the last pod starts", give: numbers{0, 3, 3, 4, 4, 3}, phase: status.Progressing, activity: status.RollingOut},
			{why: "complete", give: numbers{0, 3, 3, 4, 4, 4}, phase: status.Complete, activity: status.Idle},
			{why: "a node joins after the rollout", give: numbers{0, 3, 3, 5, 4, 4}, phase: status.Progressing, activity: status.Repairing},
			{why: "its pod starts", give: numbers{0, 3, 3, 5, 5, 4}, phase: status.Progressing, activity: status.Repairing},
			{why: "nodes leave", give: numbers{0, 3, 3, 2, 2, 2}, phase: status.Complete, activity: status.Idle},
		}},
		{name: "other changes of the spec", steps: []step{
			{why: "complete", give: numbers{4, 7, 7, 3, 3, 3}, phase: status.Complete, activity: status.Idle},
			{why: "maxUnavailable changed", give: numbers{4, 8, 7, 3, 3, 3}, phase: status.Progressing, activity: status.Idle},
			{why: "a pod crashes", give: numbers{4, 8, 8, 3, 3, 2}, phase: status.Progressing, activity: status.Repairing},
			{why: "the template changed", give: numbers{5, 9, 9, 3, 0, 3}, phase: status.Progressing, activity: status.RollingOut},
		}},
		{name: "no nodes", steps: []step{
			{why: "nothing is desired", give: numbers{0, 1, 1, 0, 0, 0}, phase: status.Complete, activity: status.Idle},
			{why: "the first node joins", give: numbers{0, 1, 1, 1, 0, 0}, phase: status.Progressing, activity: status.Repairing},
		}},
		{name: "lost rollout", steps: []step{
			done(1),
			{why: "a crash looks like the last pod of a rollout", forget: true, give: numbers{0, 1, 1, 3, 3, 2}, phase: status.Progressing, activity: status.RollingOut},
			done(1),
			{why: "complete once more", give: numbers{0, 1, 1, 3, 3, 2}, phase: status.Progressing, activity: status.Repairing},
		}},
		{name: "recreated DaemonSet", steps: []step{
			done(1),
			{why: "the new object has the old generation", uid: "new", give: numbers{0, 1, 1, 3, 3, 2}, phase: status.Progressing, activity: status.RollingOut},
		}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			completed := ""
			for _, s := range tt.steps {
				ds := s.give.daemonSet()
				if s.uid != "" {
					ds.UID = s.uid
				}
				if s.forget {
					completed = ""
				}
				r := status.FromDaemonSet(ds, completed)
				assert.Equal(t, s.phase, r.Phase, s.why)
				assert.Equal(t, s.activity, r.Activity, s.why)
				completed = r.CompletedRollout
				assert.Equal(t, r, status.FromDaemonSet(ds, completed), "%s: a repeated call has the same result", s.why)
			}
		})
	}
}

func TestFromDaemonSetWithOnDelete(t *testing.T) {
	tests := []struct {
		why     string
		give    numbers
		want    status.Phase
		message string
	}{
		{"only a user can replace the other pods", numbers{0, 2, 2, 3, 1, 3}, status.WaitingForDelete, "1 of 3 nodes updated, 3 available; unless a program does it, a user must delete the outdated pods on 2 nodes, one at a time, because the daemon is down until the new pod is ready"},
		{"a deleted pod is being replaced", numbers{0, 2, 2, 3, 1, 2}, status.Progressing, "1 of 3 nodes updated, 2 available"},
		{"the numbers are old", numbers{0, 2, 1, 3, 3, 3}, status.Progressing, "3 of 3 nodes updated, 3 available; the controller has not observed generation 2 yet; if that lasts, check the controller"},
		{"all pods were replaced", numbers{0, 2, 2, 3, 3, 3}, status.Complete, "3 of 3 nodes updated, 3 available"},
	}
	for _, tt := range tests {
		ds := tt.give.daemonSet()
		plantest.OnDelete()(ds)
		r := status.FromDaemonSet(ds, "")
		assert.Equal(t, tt.want, r.Phase, tt.why)
		assert.Equal(t, tt.message, r.Message, tt.why)
	}
}

func TestFromDaemonSetThatIsDeleted(t *testing.T) {
	ds := numbers{0, 1, 1, 3, 3, 2}.daemonSet()
	ds.DeletionTimestamp = &metav1.Time{Time: noon()}
	r := status.FromDaemonSet(ds, "")
	assert.Equal(t, status.Terminating, r.Phase)
	assert.Equal(t, status.Idle, r.Activity)
}

// TestFromDaemonSetAgreesWithKubectl compares all small numbers with the rules of kubectl rollout status.
func TestFromDaemonSetAgreesWithKubectl(t *testing.T) {
	strategies := []func(*appsv1.DaemonSet){plantest.MaxUnavailable("1"), plantest.OnDelete()}
	for code := range 2 * 4 * 4 * 4 * 3 * 3 {
		digit := func(base int) int {
			d := code % base
			code /= base
			return d
		}
		strategy := strategies[digit(2)]
		ds := numbers{
			desired: int32(digit(4)), updated: int32(digit(4)), available: int32(digit(4)),
			generation: int64(digit(3)), observed: int64(digit(3)),
		}.daemonSet()
		strategy(ds)
		done, err := kubectl(ds)
		for _, completed := range []string{"", "other", status.FromDaemonSet(ds, "").CompletedRollout} {
			r := status.FromDaemonSet(ds, completed)
			if err == nil {
				require.Equal(t, done, r.Phase == status.Complete, "%+v", ds.Status)
				require.Equal(t, done, r.KStatus() == "Current", "%+v", ds.Status)
			}
		}
	}
}

// kubectl returns whether kubectl v1.37.2 stops waiting for a rollout with success.
func kubectl(ds *appsv1.DaemonSet) (done bool, err error) {
	if ds.Spec.UpdateStrategy.Type != appsv1.RollingUpdateDaemonSetStrategyType {
		return false, errors.New("the strategy has no rollout status")
	}
	s := ds.Status
	stale := s.ObservedGeneration < ds.Generation
	outdated := s.UpdatedNumberScheduled < s.DesiredNumberScheduled
	unavailable := s.NumberAvailable < s.DesiredNumberScheduled
	return !stale && !outdated && !unavailable, nil
}

// TestFromDaemonSetAfterRejection reads the conditions that the plans write.
func TestFromDaemonSetAfterRejection(t *testing.T) {
	v1, v2 := plantest.DaemonSet("demo/agent", plantest.Image("agent:v1")), plantest.DaemonSet("demo/agent", plantest.Image("agent:v2"))
	bad := plantest.Compute(t, plantest.Snapshot(v2)).Revision.Hash
	const failed = `"failed": ["AAAAAAAA"], "failures": {"a.example": "PodBroken"}`
	for _, tt := range []struct {
		why, record string
		give        *appsv1.DaemonSet
		unobserved  bool
		phase       status.Phase
		message     string
	}{
		{"all pods have returned", `"rejected": ["BAD"]`, v2, false, status.Stalled, "0 of 1 node updated, 1 available; revision BAD is rejected"},
		{"the conditions are old", `"rejected": ["BAD"]`, v2, true, status.Progressing, "0 of 1 node updated, 1 available; the controller has not observed generation 2 yet; if that lasts, check the controller"},
		{"the deploy tool has gone back", `"rejected": ["BAD"]`, v1, false, status.Complete, "1 of 1 node updated, 1 available; revision BAD is rejected"},
		{"a rollback", failed, v1, false, status.Complete, "1 of 1 node updated, 1 available; revision BAD failed on a.example, and was undone"},
		{"an undo without a failure", `"passed": 0`, v1, false, status.Complete, "1 of 1 node updated, 1 available"},
	} {
		s := plantest.Snapshot(tt.give, v1, v2, plantest.Node("a.example"), plantest.Pod(v1, "a.example"))
		stable := s.Objects.Revisions[0].Labels[appsv1.ControllerRevisionHashLabelKey]
		s.Objects.Revisions[1].Annotations = map[string]string{
			daemonset.RecordAnnotation: `{"version": 1, "attempt": 2, "stable": "` + stable + `", ` + strings.ReplaceAll(tt.record, "BAD", bad) + "}",
		}
		plan, err := daemonset.Compute(s, daemonset.Options{Policy: policy.ForAll(policy.KeepSpec())})
		require.NoError(t, err)
		ds := s.Objects.DaemonSet
		ds.Status.Conditions, _ = plan.Rollout.Report(ds, s.Now)
		if tt.unobserved {
			ds.Generation++
		}
		r := status.FromDaemonSet(ds, "")
		assert.Equal(t, tt.phase, r.Phase, tt.why)
		assert.Equal(t, tt.message, strings.ReplaceAll(r.Message, bad, "BAD"), tt.why)
	}
}
