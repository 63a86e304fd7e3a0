package scenarios_test

import (
	"bytes"
	"encoding/json"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// These tests give a running update to a program with other options, or to none.

// planWith returns the plan of another program for a copy of the cluster.
func (l *timeline) planWith(o daemonset.Options, changes ...func(*daemonset.Objects)) daemonset.Plan {
	l.t.Helper()
	s := l.snapshotNow()
	s.Objects.DaemonSet = s.Objects.DaemonSet.DeepCopy()
	for _, change := range changes {
		change(&s.Objects)
	}
	plan, err := daemonset.Compute(s, o)
	require.NoError(l.t, err)
	return plan
}

func onDelete(o *daemonset.Objects) {
	o.DaemonSet.Spec.UpdateStrategy = appsv1.DaemonSetUpdateStrategy{Type: appsv1.OnDeleteDaemonSetStrategyType}
}

func withoutPolicy(o *daemonset.Objects) { delete(o.DaemonSet.Annotations, policy.Annotation) }

func steeredBefore(o *daemonset.Objects) {
	o.DaemonSet.Status.Conditions = []appsv1.DaemonSetCondition{{Type: "Steered", Status: corev1.ConditionTrue}}
}

// withNewerField gives the template and the second revision a field that the Go types lack.
func withNewerField(o *daemonset.Objects) {
	add := func(text []byte) []byte {
		return bytes.Replace(text, []byte(`"containers":`), []byte(`"later":true,"containers":`), 1)
	}
	text, _ := json.Marshal(o.DaemonSet.Spec.Template)
	o.StoredTemplate = add(text)
	for i, r := range o.Revisions {
		if r.Revision == 2 {
			o.Revisions[i] = r.DeepCopy()
			o.Revisions[i].Data.Raw = add(r.Data.Raw)
		}
	}
}

func TestProgramsThatFollowARejection(t *testing.T) {
	l, bad := halfway(t, "", unchanged)
	l.order("reject", bad)
	require.True(t, l.planWith(l.options, withoutPolicy).Rollout.IsRejected())
	require.True(t, l.planWith(daemonset.Options{Steer: true}, onDelete).Rollout.IsRejected())
	require.Nil(t, l.planWith(daemonset.Options{}).Rollout, "a program without policies acts as Kubernetes does")
	require.Nil(t, l.planWith(l.options, onDelete).Rollout, "a controller leaves OnDelete to its user, or to steering")
	require.Nil(t, l.planWith(l.options, withoutPolicy, steeredBefore).Rollout, "steering has handed the DaemonSet back")
}

func TestSteeringReadsTheAnnotation(t *testing.T) {
	l := newTimeline(t, 3, 1, "paused: true")
	l.release("v2")
	require.EqualValues(t, rollout.Paused, l.planWith(daemonset.Options{Steer: true}, onDelete).Rollout.Phase)
}

func TestInvalidPolicyIsNoEventWithOnDelete(t *testing.T) {
	l := newTimeline(t, 3, 1, "skipDownNodes: true")
	l.setPolicy("typo: true")
	l.release("v2")
	require.Len(t, l.planWith(l.options).Events, 1)
	plan := l.planWith(l.options, onDelete)
	require.Empty(t, plan.Events)
	require.Equal(t, daemonset.InvalidPolicy, plan.Warnings[0].Reason)
}

func duringPull(t *testing.T) *timeline {
	t.Helper()
	l := withSidecars(t, "prePull: true")
	l.release("agent:2")
	l.expect("pull a")
	return l
}

func TestControllerLeavesThePullPodsOfSteering(t *testing.T) {
	l := duringPull(t)
	require.Empty(t, l.planWith(l.options, onDelete).Deletes)
	require.Empty(t, l.planWith(l.options, onDelete, withoutPolicy, steeredBefore).Deletes)
	require.Equal(t, daemonset.PullEnded, l.planWith(l.options, onDelete, withoutPolicy).Deletes[0].Reason)
}

func TestPullPodOfAnotherDaemonSetStays(t *testing.T) {
	l := duringPull(t)
	l.changePodOn("pull a", func(p *corev1.Pod) { p.Labels[daemonset.PullLabel] = "another-uid" })
	l.release("agent:1")
	l.expect("")
}

func TestPlannerSeesThatAPullPodIsDeleted(t *testing.T) {
	l := duringPull(t)
	l.pullsEndIn(pullError("ErrImagePull", "not found"))
	l.run(2 * time.Minute)
	l.requirePhase(pullFailed)
	l.removePod(l.pod("pull a").Name)
	l.expectPhase("pull a", rollout.Updating)
}

func TestSteeringCreatesNoPullPodFromAnIncompleteTemplate(t *testing.T) {
	l, steer := withSidecars(t, "inPlace: true"), daemonset.Options{Steer: true}
	l.release("agent:2")
	l.noPulls = true
	l.sync()
	require.Len(t, l.planWith(steer, onDelete).Pulls, 1)
	plan := l.planWith(steer, onDelete, withNewerField)
	require.Empty(t, plan.Pulls)
	require.Empty(t, plan.Updates)
	require.Len(t, plan.Deletes, 1)
	require.Contains(t, plan.Events[0].Note, "Pods are replaced without a pull in advance")
}

func TestRecordOfARevisionWithAnotherOwnerIsNotWritten(t *testing.T) {
	l := newTimeline(t, 3, 1, careful)
	l.release("v2")
	l.sync()
	l.editRevision(l.plan.Revision.Hash, func(r *appsv1.ControllerRevision) { r.OwnerReferences[0].UID = "another" })
	require.Empty(t, l.compute().Revisions)
}

func TestUnreadableRecordNamesItsResourceVersion(t *testing.T) {
	for _, record := range []string{"{", `{"version":1,"attempt":3}`} { // the revision has the number 2
		l := newTimeline(t, 3, 1, careful)
		l.release("v2")
		l.sync()
		for _, version := range []string{"7", "8"} {
			l.editRevision(l.plan.Revision.Hash, func(r *appsv1.ControllerRevision) {
				r.ResourceVersion, r.Annotations[daemonset.RecordAnnotation] = version, record
			})
			l.requirePhase(rollout.Phase(daemonset.UnreadableRecord), "--resource-version="+version)
		}
	}
}

func TestStablePodHasNoTemplateGeneration(t *testing.T) {
	l := newTimeline(t, 2, 1, "keepStable: true, paused: true")
	l.annotate(appsv1.DeprecatedTemplateGeneration, "2")
	l.editRevision(l.plan.Revision.Hash, func(r *appsv1.ControllerRevision) {
		r.Data.Raw = bytes.Replace(r.Data.Raw, []byte(`"labels":{`), []byte(`"labels":{"pod-template-generation":"2",`), 1)
	})
	l.release("v2")
	l.join("new")
	l.sync()
	require.Equal(t, "v1", l.pod("new").Spec.Containers[0].Image)
	require.NotContains(t, l.pod("new").Labels, "pod-template-generation")
}

// After an upgrade of Kubernetes, two revisions can have the template of one attempt.
func TestApprovalSurvivesAnEqualRevision(t *testing.T) {
	l := newTimeline(t, 3, 1, "canary: {nodes: 1}, approval: manual")
	l.release("v2")
	l.run(2 * time.Minute)
	first := l.plan.Revision
	l.editRevision(first.Hash, func(r *appsv1.ControllerRevision) {
		r.Name, r.Revision, r.Labels[appsv1.ControllerRevisionHashLabelKey], r.CreationTimestamp = "agent-equal", 3, "equal", metav1.NewTime(l.now)
		r.Data.Raw = bytes.Replace(r.Data.Raw, []byte(`"metadata":{`), []byte(`"metadata":{"creationTimestamp":null,`), 1)
		delete(r.Annotations, daemonset.RecordAnnotation)
	})
	l.requirePhase(rollout.AwaitingApproval)
	l.annotate(policy.ApprovedAnnotation, first.Hash+"/2")
	l.requirePhase(rollout.Updating)
}
