package clusterapi_test

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/clusterapi/trim"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// runWithinBudget counts the containers that run, because a patched pod is ready while its container is stopped.
func (w *testCluster) runWithinBudget(d time.Duration) {
	w.Helper()
	for range d / (200 * time.Millisecond) {
		w.run(200 * time.Millisecond)
		working := slices.DeleteFunc(w.pods(), func(p *corev1.Pod) bool {
			return !isLive(p) || !isAvailable(p) || p.Status.ContainerStatuses[0].Image != p.Spec.Containers[0].Image
		})
		require.GreaterOrEqual(w, len(working), 3)
	}
}

func (w *testCluster) labelNode(name string, labels map[string]string) {
	_, err := fake.Edit(w.cluster, types.NamespacedName{Name: name}, func(n *corev1.Node) { n.Labels = labels })
	require.NoError(w, err)
}

func TestInPlace(t *testing.T) {
	invalid := func(path string) error {
		return apierrors.NewInvalid(schema.GroupKind{Kind: "Pod"}, "agent", field.ErrorList{field.Forbidden(field.NewPath(path), "immutable")})
	}
	for name, tt := range map[string]struct {
		fault    fake.Fault
		hidden   bool
		replaced int
	}{
		"no fault":      {},
		"conflict":      {fault: fake.Fault{Err: apierrors.NewConflict(corev1.Resource("pods"), "agent", errors.New("changed"))}},
		"another UID":   {fault: fake.Fault{Err: invalid("metadata.uid")}},
		"lost request":  {fault: fake.Fault{Times: 2, Err: errors.New("timeout")}},
		"lost response": {fault: fake.Fault{Times: -1, When: fake.After, Err: errors.New("timeout")}},
		"invalid":       {fault: fake.Fault{Err: invalid("spec")}, replaced: 1},
		"no PodUpdater": {hidden: true, replaced: 4},
	} {
		t.Run(name, func(t *testing.T) {
			w := newRecordCluster(t, "inPlace: true", func(c *clusterapi.Config) {
				if tt.hidden {
					c.API = struct{ clusterapi.ClusterAPI }{c.API}
				}
			})
			tt.fault.Call = fake.UpdatePod
			w.client.Inject(tt.fault)
			w.client.SetLag(fake.Lag{Age: 2 * time.Second}, fake.PodKind)
			w.update("v2")
			w.runWithinBudget(90 * time.Second)
			w.requireVersion("v2", 4)
			require.Equal(t, 4, w.count(clusterapi.CreatePull, clusterapi.Done))
			require.Equal(t, tt.replaced, w.count(clusterapi.DeletePod, clusterapi.Done))
			require.GreaterOrEqual(t, w.eventCount("FailedPatch"), tt.replaced)
		})
	}
}

// TestHiddenPatchHoldsBudget makes the plan choose another node while the cache hides a patch whose response was lost.
func TestHiddenPatchHoldsBudget(t *testing.T) {
	w := newRecordCluster(t, "inPlace: true")
	w.client.Inject(fake.Fault{Call: fake.UpdatePod, When: fake.After, Err: errors.New("timeout")})
	w.client.SetLag(fake.Lag{Age: time.Second}, fake.PodKind)
	w.update("v2")
	for i := 0; w.count(clusterapi.UpdatePod, clusterapi.Failed) == 0; i++ {
		require.Less(t, i, 200)
		w.run(100 * time.Millisecond)
	}
	w.client.SetLag(fake.Lag{Hold: true}, fake.PodKind)
	w.deliver()
	other := slices.DeleteFunc(w.pods(), func(p *corev1.Pod) bool { return p.Generation > 1 || !isAvailable(p) })[0]
	result, err := w.driver.SyncWith(t.Context(), agent, func(o *clusterapi.Observation) (daemonset.Plan, error) {
		plan, err := w.driver.Plan(o)
		ref := daemonset.Ref{Namespace: other.Namespace, Name: other.Name, UID: other.UID}
		plan.Updates, plan.Deletes = nil, []daemonset.PodDelete{{Node: nodeOf(other), Pod: ref, Reason: plan.Updates[0].Reason}}
		other = nil
		return plan, err
	})
	require.NoError(t, err)
	require.Nil(t, other, "the sync was postponed")
	require.True(t, slices.ContainsFunc(result.Writes, func(w clusterapi.Write) bool {
		return w.Verb == clusterapi.DeletePod && w.Outcome == clusterapi.Skipped
	}))
	w.runWithinBudget(10 * time.Second)
	w.client.SetLag(fake.Lag{}, fake.PodKind)
	w.runWithinBudget(time.Minute)
	w.requireVersion("v2", 4)
}

func TestRefusedPull(t *testing.T) {
	w := newRecordCluster(t, "prePull: true")
	w.client.Inject(fake.Fault{Call: fake.CreatePod, Times: -1, Err: apierrors.NewForbidden(corev1.Resource("pods"), "agent", errors.New("quota"))})
	w.update("v2")
	for range 100 {
		w.runner.Add(agent)
		w.run(time.Second)
	}
	w.requireVersion("v1", 4)
	require.Equal(t, 7, w.eventCount("FailedPull"), "after 0, 1, 3, 7, 15, 31 and 63 seconds")
	require.Contains(t, w.shown(daemonset.Stalled), "True")
	w.client.ClearFaults()
	w.client.Inject(fake.Fault{Call: fake.CreatePod, When: fake.After, Err: apierrors.NewAlreadyExists(corev1.Resource("pods"), "agent")})
	w.run(90 * time.Second)
	w.requireVersion("v2", 4)
	require.Equal(t, 7, w.eventCount("FailedPull"))
}

func TestBadTagKeepsPods(t *testing.T) {
	w := newRecordCluster(t, "prePull: true")
	w.cluster.SetPodBehavior(func(*corev1.Pod) fake.PodBehavior { return fake.PodBehavior{Outcome: fake.NeverStarts} })
	w.update("missing")
	w.run(50 * time.Second)
	require.Equal(t, "False Updating", w.shown(daemonset.Stalled), "the kubelet still retries")
	w.run(20 * time.Second)
	require.Equal(t, "True PullFailed", w.shown(daemonset.Stalled))
	w.update("v1")
	w.run(time.Second)
	w.requireVersion("v1", 4)
}

// TestMethodsFollowEvents runs an update that only events advance. Each plan must be the same with trimmed pods.
func TestMethodsFollowEvents(t *testing.T) {
	w := newRecordCluster(t, "{inPlace: true, gate: drained, steps: [1], analysis: external}")
	w.update("v2")
	for second := range 90 {
		w.runWithinBudget(time.Second)
		w.requireSamePlanIfTrimmed()
		for _, pod := range w.pods() {
			if token := pod.Labels[rollout.RequestLabel]; token != "" {
				w.labelNode(nodeOf(pod), map[string]string{"drained": token})
			} else if pod.Generation > 1 {
				w.labelNode(nodeOf(pod), nil)
			}
			if second == 30 && pod.Generation > 1 {
				require.Equal(t, "False AwaitingAnalysis", w.shown(daemonset.RolledOut))
				_, err := fake.Edit(w.cluster, keyOf(pod), func(p *corev1.Pod) { p.Labels[rollout.PassedLabel] = p.Labels["controller-revision-hash"] })
				require.NoError(t, err)
			}
		}
	}
	w.requireVersion("v2", 4)
	require.Equal(t, 4, w.count(clusterapi.SetRequest, clusterapi.Done))
	require.Equal(t, "True Generation2", w.shown(daemonset.RolledOut))
}

func (w *testCluster) requireSamePlanIfTrimmed() {
	objects, err := w.client.Observe(w.Context(), agent)
	require.NoError(w, err)
	s, options := daemonset.Snapshot{Objects: objects, Now: w.cluster.Now()}, daemonset.Options{Policy: policy.FromAnnotation(policy.Annotation)}
	want, err := daemonset.Compute(s, options)
	require.NoError(w, err)
	for i, pod := range objects.Pods {
		trimmed, _ := trim.Object(pod)
		objects.Pods[i] = trimmed.(*corev1.Pod)
	}
	got, err := daemonset.Compute(s, options)
	require.NoError(w, err)
	require.Equal(w, want, got)
}

func TestIncompleteMethodsAreRefused(t *testing.T) {
	w := newTestCluster(t, 1)
	for want, plan := range map[string]daemonset.Plan{
		"without a pod":   {Pulls: []daemonset.PodPull{{}}},
		"without its UID": {Updates: []daemonset.PodUpdate{{Pod: daemonset.Ref{UID: "1"}, Patch: []byte("{}")}}},
	} {
		_, err := w.driver.SyncWith(t.Context(), agent, func(*clusterapi.Observation) (daemonset.Plan, error) { return plan, nil })
		require.ErrorContains(t, err, want)
	}
}

func TestRefusedRecordSkipsRequest(t *testing.T) {
	w := newRecordCluster(t, "gate: example.com/g")
	w.setAnnotation(policy.PausedAnnotation, "true")
	w.update("v2")
	w.run(time.Minute)
	w.update("v3")
	w.run(time.Minute)
	w.client.Inject(fake.Fault{Call: fake.UpdateRevision, Times: -1, Err: errWebhook})
	w.update("v2") // the next plan renumbers this revision
	w.setAnnotation(policy.PausedAnnotation, "false")
	w.run(time.Second)
	require.Positive(t, w.count(clusterapi.SetRequest, clusterapi.Skipped))
	require.Zero(t, w.count(clusterapi.SetRequest, clusterapi.Done))
}
