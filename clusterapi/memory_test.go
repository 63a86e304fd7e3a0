package clusterapi_test

import (
	"errors"
	"runtime"
	"strconv"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
)

// TestLargeNodeAffinity covers a DaemonSet of 250 KB that matches no node. Every user who may create DaemonSets can
// create one. The Driver must make no node reports, because they contain findings for every node.
func TestLargeNodeAffinity(t *testing.T) {
	gen.SkipInSmallRun(t)
	w := newTestCluster(t, 300, func(cfg *clusterapi.Config) { cfg.Incremental = true })
	w.edit(func(ds *appsv1.DaemonSet) {
		selector := &corev1.NodeSelector{}
		for i := range 15_000 {
			selector.NodeSelectorTerms = append(selector.NodeSelectorTerms, corev1.NodeSelectorTerm{MatchExpressions: []corev1.NodeSelectorRequirement{
				{Key: "a", Operator: corev1.NodeSelectorOpIn, Values: []string{strconv.Itoa(i)}},
			}})
		}
		ds.Spec.Template.Spec.Affinity = &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{RequiredDuringSchedulingIgnoredDuringExecution: selector}}
	})
	before := heap()
	w.runUntilIdle()
	require.Less(t, heap(), before+16<<20)
	require.NotEmpty(t, w.records)
	for _, record := range w.records {
		require.Nil(t, record.Result.Plan.Nodes)
	}
	runtime.KeepAlive(w)
}

// TestLongErrors covers a webhook that denies 20 deletions with a message of 1 MB. The texts of errors and events are
// short, because logs and events contain them after every attempt.
func TestLongErrors(t *testing.T) {
	w := newTestCluster(t, 20)
	w.runUntilIdle()
	for _, pod := range w.pods() {
		pod = pod.DeepCopy()
		pod.Status.Phase = corev1.PodFailed
		_, err := fake.UpdateStatus(w.cluster, pod)
		require.NoError(t, err)
	}
	long := apierrors.NewForbidden(corev1.Resource("pods"), "", errors.New(strings.Repeat("ä", 1<<19)))
	w.client.Inject(fake.Fault{Call: fake.DeletePod, Times: -1, Err: long})
	result, err := w.sync()
	require.Equal(t, 20, result.Count(clusterapi.DeletePod, clusterapi.Failed))
	require.ErrorContains(t, err, "...\n10 more writes failed")
	require.Less(t, len(err.Error()), 12_000)

	refused := 0
	for _, recorded := range w.cluster.Recorded() {
		if recorded.Event.Reason == "FailedDelete" {
			refused++
			require.LessOrEqual(t, len(recorded.Event.Note), 1024)
			require.True(t, utf8.ValidString(recorded.Event.Note))
		}
	}
	require.Equal(t, 20, refused)
}

// TestLongNote covers a plan of a caller with a note that the API server would refuse.
func TestLongNote(t *testing.T) {
	w := newTestCluster(t, 0)
	observation, err := w.driver.Observe(t.Context(), agent)
	require.NoError(t, err)
	plan, err := w.driver.Plan(observation)
	require.NoError(t, err)
	plan.Events = []daemonset.Event{{Note: strings.Repeat("x", 2000)}}
	_, err = w.driver.Apply(t.Context(), observation, plan)
	require.NoError(t, err)
	require.Len(t, w.cluster.Recorded()[0].Event.Note, 1024)
}
