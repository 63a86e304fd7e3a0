package steer_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

func TestRejectionOutlivesItsOrder(t *testing.T) {
	s := withAnnotations(snapshot("oooo", "1"), policy.Annotation, "canary: {nodes: 1}")
	s.Objects.DaemonSet.Annotations[rollout.OrderAnnotation] = "1 reject " + nextWithRecord(t, s).Plan.Revision.Hash
	nextWithRecord(t, s)
	delete(s.Objects.DaemonSet.Annotations, rollout.OrderAnnotation)
	plantest.GoldenText(t, "testdata/rejected.txt", daemonset.Describe(nextWithRecord(t, s).Plan))
}

// failed returns a snapshot in which the updated pod of the first node has failed, and a rollback has rejected its revision.
func failed(t *testing.T) daemonset.Snapshot {
	t.Helper()
	s := withAnnotations(snapshot("Nooo", "1"), policy.Annotation, "{keepSpec: true, maxFailed: {pods: 1, deadline: 1m, rollback: true}}")
	s.Now = s.Now.Add(time.Hour)
	require.Equal(t, steer.TooManyFailed, nextWithRecord(t, s).Phase)
	d := nextWithRecord(t, s)
	require.Equal(t, steer.Rejected, d.Phase)
	require.Contains(t, d.Plan.Rollout.Message, "failed on a, and is rejected")
	s.Objects.DaemonSet.Annotations[rollout.OrderAnnotation] = "1 retry " + d.Plan.Rollout.Rejected
	return s
}

func TestRetryIsNotRejectedAgainForTheSamePod(t *testing.T) {
	s := failed(t)
	for range 3 {
		d := nextWithRecord(t, s)
		require.Equal(t, steer.Updating, d.Phase)
		require.Len(t, d.Plan.Deletes, 1)
		require.Equal(t, "a", d.Plan.Deletes[0].Node)
	}
}

func TestRetryKeepsReplacementWithoutCreationTime(t *testing.T) {
	s := failed(t)
	nextWithRecord(t, s)
	s.Objects.Pods = snapshot("nooo", "1").Objects.Pods
	s.Objects.Pods[0].CreationTimestamp.Reset()
	deletes := nextWithRecord(t, s).Plan.Deletes
	require.Len(t, deletes, 1)
	require.Equal(t, "b", deletes[0].Node)
}

func TestRetryWithoutFailuresKeepsTheRollback(t *testing.T) {
	s := withAnnotations(snapshot("nooo", "1"), policy.Annotation, "{keepSpec: true, maxFailed: {pods: 1, deadline: 1m, rollback: true}}")
	hash := nextWithRecord(t, s).Plan.Revision.Hash
	for _, order := range []string{"1 reject ", "2 retry "} {
		s.Objects.DaemonSet.Annotations[rollout.OrderAnnotation] = order + hash
		nextWithRecord(t, s)
	}
	s.Objects.Pods = snapshot("Nooo", "1").Objects.Pods
	s.Objects.Pods[0].CreationTimestamp.Time = s.Now // the retry has led to this pod
	s.Now = s.Now.Add(time.Hour)
	require.Equal(t, steer.TooManyFailed, nextWithRecord(t, s).Phase)
	require.Equal(t, steer.Rejected, nextWithRecord(t, s).Phase)
}

func TestRetryForgivesARemovedNode(t *testing.T) {
	s := failed(t)
	s.Objects.Nodes, s.Objects.Pods = s.Objects.Nodes[1:], s.Objects.Pods[1:]
	d := nextWithRecord(t, s)
	require.Equal(t, steer.Updating, d.Phase)
	require.Len(t, d.Plan.Deletes, 1)
}

// Only the condition Recorded shows that the record has missed updates, so it must wait for the next record.
func TestRecordedStaysFalseUntilTheRecordIsStored(t *testing.T) {
	s := withAnnotations(snapshot("oooo", "1"), policy.Annotation, "canary: {nodes: 1}")
	isRecorded := func(c appsv1.DaemonSetCondition) bool {
		return c.Type == steer.Recorded && c.Status == corev1.ConditionTrue
	}
	for _, want := range []bool{false, true} {
		s.Objects.DaemonSet.Status.Conditions = steer.HandBack(s.Objects.DaemonSet, s.Now).Conditions
		require.Equal(t, want, slices.ContainsFunc(nextWithRecord(t, s).Conditions, isRecorded))
	}
}
