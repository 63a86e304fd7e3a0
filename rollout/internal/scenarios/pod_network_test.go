package scenarios_test

import (
	"encoding/json"
	"reflect"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
)

// The API server would keep podNetwork, so a rollback that writes the template would begin another bad release.
func TestRollbackOfPodNetworkKeepsTheTemplate(t *testing.T) {
	if _, known := reflect.TypeFor[corev1.PodSpec]().FieldByName("PodNetwork"); !known {
		t.Skip("without this field, a controller creates no such pods")
	}
	l := newTimeline(t, 3, 1, careful)
	l.crashImages("v2")
	l.keepsRejected = true
	l.edit(func(ds *appsv1.DaemonSet) {
		require.NoError(t, json.Unmarshal([]byte(`{"podNetwork":"Isolated"}`), &ds.Spec.Template.Spec))
	})
	l.release("v2")
	l.runUntil(1)
	l.run(time.Hour)
	require.False(t, l.rollback)
	require.True(t, l.plan.Rollout.IsRejected())
	require.Len(t, l.nodesWith("v1"), 3)
	pods, err := json.Marshal(l.pods)
	require.NoError(t, err)
	require.NotContains(t, string(pods), "podNetwork")
}
