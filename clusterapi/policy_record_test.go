package clusterapi_test

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

func withConditions(cfg *clusterapi.Config) {
	cfg.Options.Policy, cfg.Conditions, cfg.Incremental = policy.FromAnnotation(policy.Annotation), true, true
}

// newRecordCluster returns four nodes on which v1 is complete.
func newRecordCluster(t *testing.T, text string, configure ...func(*clusterapi.Config)) *testCluster {
	t.Helper()
	w := newTestCluster(t, 4, append([]func(*clusterapi.Config){withConditions}, configure...)...)
	w.setAnnotation(policy.Annotation, text)
	w.run(time.Minute)
	w.requireVersion("v1", 4)
	return w
}

func (w *testCluster) setAnnotation(key, value string) {
	w.edit(func(ds *appsv1.DaemonSet) { metav1.SetMetaDataAnnotation(&ds.ObjectMeta, key, value) })
}

// removePodOn deletes the pod of a node at once, and returns its name.
func (w *testCluster) removePodOn(node string) string {
	for _, pod := range w.pods() {
		if nodeOf(pod) == node {
			require.NoError(w, fake.Delete[*corev1.Pod](w.cluster, keyOf(pod), *metav1.NewDeleteOptions(0)))
			return pod.Name
		}
	}
	require.Fail(w, "no pod on "+node)
	return ""
}

func TestRefusedRecord(t *testing.T) {
	// After each of these, the next plan updates the current revision and deletes a pod.
	writes := map[string]func(*testCluster){
		"only the record": func(w *testCluster) {
			w.setAnnotation(policy.PausedAnnotation, "true")
			w.update("v2")
			w.run(time.Minute)
			w.setAnnotation(policy.PausedAnnotation, "false")
			w.setAnnotation(policy.Annotation, "canary: {nodes: 2}")
		},
		"new number": func(w *testCluster) {
			w.update("v2")
			w.run(time.Minute)
			w.update("v3")
			w.run(time.Minute)
			w.update("v2")
		},
	}
	conflict := apierrors.NewConflict(appsv1.Resource("controllerrevisions"), "agent", errors.New("changed"))
	for name, prepare := range writes {
		for events, refusal := range []error{conflict, errWebhook} {
			t.Run(name+"/"+string(apierrors.ReasonForError(refusal)), func(t *testing.T) {
				w := newRecordCluster(t, "canary: {nodes: 1}")
				prepare(w)
				phase, recorded := w.shown(daemonset.Reconciling), len(w.cluster.Recorded())
				w.client.Inject(fake.Fault{Call: fake.UpdateRevision, Times: -1, Err: refusal})
				result, err := w.sync()
				require.ErrorIs(t, err, refusal)
				require.Equal(t, name == "only the record", result.Plan.Revisions[0].OnlyRecord())
				require.Equal(t, []clusterapi.Outcome{clusterapi.Skipped}, outcomes(result, clusterapi.DeletePod))
				require.Equal(t, events, w.eventCount(clusterapi.FailedRecord))
				require.Len(t, w.cluster.Recorded(), recorded+events)
				require.Equal(t, phase, w.shown(daemonset.Reconciling))
				require.Contains(t, w.shown(daemonset.RolledOut), "False")

				w.removePodOn("node-03")
				w.run(time.Minute)
				require.EqualValues(t, 4, w.daemonSet().Status.NumberAvailable)
				require.EqualValues(t, 1, w.daemonSet().Status.UpdatedNumberScheduled, "only the missing pod")
				w.client.ClearFaults()
				w.run(2 * time.Minute)
				w.requireVersion("v2", 4)
			})
		}
	}
}

// TestRecordOfExistingRevision hides a new revision from the cache. Its record can differ from the planned one.
func TestRecordOfExistingRevision(t *testing.T) {
	w := newRecordCluster(t, "canary: {nodes: 1}")
	w.client.SetLag(fake.Lag{Hold: true}, fake.RevisionKind)
	w.client.Inject(fake.Fault{Call: fake.CreateRevision, When: fake.After, Err: errWebhook})
	w.update("v2")
	_, err := w.sync()
	require.ErrorIs(t, err, errWebhook)
	result, err := w.sync()
	require.NoError(t, err)
	require.Equal(t, []clusterapi.Outcome{clusterapi.AlreadyDone}, outcomes(result, clusterapi.CreateRevision))
	require.Equal(t, []clusterapi.Outcome{clusterapi.Skipped}, outcomes(result, clusterapi.DeletePod))
	require.Equal(t, time.Second, result.RequeueAfter)
	require.Equal(t, "False FailedRecord", w.shown(daemonset.RolledOut))
	require.EqualValues(t, 1, w.daemonSet().Status.ObservedGeneration)
	w.client.SetLag(fake.Lag{})
	w.client.Sync()
	w.run(time.Minute)
	w.requireVersion("v2", 4)
}

func TestNoRollbackWithoutRecord(t *testing.T) {
	w := newRollbackCluster(t)
	w.update("bad")
	w.run(20 * time.Second)
	w.client.Inject(fake.Fault{Call: fake.UpdateRevision, Times: -1, Err: errWebhook})
	w.run(2 * time.Minute)
	require.Positive(t, w.count(clusterapi.RollBack, clusterapi.Skipped))
	require.EqualValues(t, 2, w.daemonSet().Generation)
}

func TestNameOfStablePod(t *testing.T) {
	w := newRecordCluster(t, "{canary: {nodes: 1}, approval: manual, keepStable: true}", func(cfg *clusterapi.Config) { cfg.DeterministicNames = true })
	w.update("v2")
	w.run(time.Minute)
	name := w.removePodOn("node-03")
	w.run(time.Minute)
	require.Equal(t, name, w.removePodOn("node-03"))
}
