package clusterapi_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// shown returns the status and the reason of a condition.
func (w *testCluster) shown(t appsv1.DaemonSetConditionType) string {
	for _, c := range w.daemonSet().Status.Conditions {
		if c.Type == t {
			return string(c.Status) + " " + c.Reason
		}
	}
	return ""
}

func TestConditions(t *testing.T) {
	w := newRecordCluster(t, "{canary: {nodes: 1}, approval: manual}")
	require.Equal(t, "True Generation1", w.shown(daemonset.RolledOut))
	ds := w.daemonSet()
	ds.Status.Conditions = append(ds.Status.Conditions, appsv1.DaemonSetCondition{Type: "Other", Status: corev1.ConditionTrue, Reason: "Kept"})
	_, err := fake.UpdateStatus(w.cluster, ds)
	require.NoError(t, err)

	w.update("v2")
	result, err := w.sync()
	require.NoError(t, err)
	require.Equal(t, []clusterapi.Outcome{clusterapi.Done}, outcomes(result, clusterapi.UpdateStatus))
	require.Equal(t, "True CanaryIncomplete", w.shown(daemonset.Reconciling))
	require.EqualValues(t, 2, w.daemonSet().Status.ObservedGeneration)

	w.client.Inject(fake.Fault{Call: fake.UpdateDaemonSetStatus, Times: -1, Err: errWebhook})
	w.run(time.Minute)
	require.Zero(t, w.eventCount("AwaitingApproval"), "each retry would repeat the event")
	w.client.ClearFaults()
	w.runUntilIdle()
	require.Equal(t, "False AwaitingApproval", w.shown(daemonset.RolledOut))
	require.Equal(t, 1, w.eventCount("AwaitingApproval"))

	w.setAnnotation(policy.ApprovedAnnotation, result.Plan.Rollout.Approval)
	w.runUntilIdle()
	require.Equal(t, "True Generation2", w.shown(daemonset.RolledOut))
	w.setAnnotation(policy.Annotation, "")
	w.runUntilIdle()
	require.Equal(t, "False NoPolicy", w.shown(daemonset.RolledOut))
	require.Equal(t, "True Kept", w.shown("Other"))
}

func TestNoConditions(t *testing.T) {
	require.Empty(t, newRecordCluster(t, "").daemonSet().Status.Conditions)
	w := newRecordCluster(t, "canary: {nodes: 1}", func(cfg *clusterapi.Config) { cfg.Conditions = false })
	require.Empty(t, w.daemonSet().Status.Conditions)
	require.Zero(t, w.eventCount("Complete"))
}

func TestInvalidPolicyIsAnnouncedOnce(t *testing.T) {
	w := newRecordCluster(t, "canary: {nodes: 1}")
	w.setAnnotation(policy.Annotation, "canary: yes")
	w.update("v2")
	w.runUntilIdle()
	require.Equal(t, "True InvalidPolicy", w.shown(daemonset.Stalled))
	require.Equal(t, 1, w.eventCount(daemonset.EventInvalidPolicy))
}

func TestConditionsOfPlanWithReason(t *testing.T) {
	w := newRecordCluster(t, "canary: {nodes: 1}")
	for _, want := range []string{"True Generation1", "False UnknownTemplateFields"} {
		w.deliver()
		_, err := w.driver.SyncWith(t.Context(), agent, func(o *clusterapi.Observation) (daemonset.Plan, error) {
			plan, err := w.driver.Plan(o)
			return daemonset.Plan{DaemonSetRef: plan.DaemonSetRef, Reason: daemonset.UnknownTemplateFields}, err
		})
		require.NoError(t, err)
		require.Equal(t, want, w.shown(daemonset.RolledOut))
		require.Equal(t, "False Complete", w.shown(daemonset.Reconciling))
		w.update("v2")
	}
}

// TestRecheck lets a pod pass its deadline. This changes only the account, and no event reports it.
func TestRecheck(t *testing.T) {
	w := newRecordCluster(t, "canary: {nodes: 1}")
	w.cluster.SetPodBehaviorOn("node-00", fake.PodBehavior{Outcome: fake.NeverReady})
	w.update("v2")
	w.run(time.Minute)
	require.Zero(t, w.records[len(w.records)-1].Result.Plan.NextChange)
	require.NotContains(t, w.daemonSet().Status.Conditions[0].Message, "node-00")
	w.run(5 * time.Minute)
	require.Contains(t, w.daemonSet().Status.Conditions[0].Message, "node-00")
}

// TestConditionsStayWithTheirGeneration lets the first write of the status meet a hotfix that the cache lacks.
func TestConditionsStayWithTheirGeneration(t *testing.T) {
	w := newRecordCluster(t, "canary: {nodes: 1}")
	w.setAnnotation(policy.Annotation, "canary: yes")
	w.cluster.Run(time.Minute)
	w.client.SetLag(fake.Lag{Age: 30 * time.Second}, fake.DaemonSetKind)
	w.update("v2")
	result, _ := w.sync()
	require.EqualValues(t, daemonset.InvalidPolicy, result.Plan.Rollout.Phase)
	require.Equal(t, "False Complete", w.shown(daemonset.Stalled))
}
