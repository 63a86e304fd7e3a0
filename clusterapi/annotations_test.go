package clusterapi_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// TestAnnotationTexts checks how far an update gets, that its messages stay short, and that another DaemonSet is not affected.
func TestAnnotationTexts(t *testing.T) {
	const manual, key = "\napproval: manual", policy.Annotation
	long := strings.Repeat("9", 50_000)
	aliases := "a: &a " + long[:10_000] + "\nb: &b [" + strings.Repeat("*a,", 900) + "]\nc: [" + strings.Repeat("*b,", 900) + "]"
	for _, tt := range []struct {
		name, key, text string
		updated         int32
		want            string
	}{
		{"indented", key, " skipDownNodes: true\ncanary: {nodes: 1}" + manual, 0, "invalid: line 2"},
		{"not indented", key, "skipDownNodes: true\ncanary: {nodes: 1}" + manual, 1, "AwaitingApproval"},
		{"no node in a wave", key, "waves:\n- zone: A\n- zone: B" + manual, 0, "NoCanaryNodes"},
		{"unquoted number", key, "waves:\n- version: 1.30" + manual, 1, "AwaitingApproval"},
		{"matchLabels", key, "canary: {nodeSelector: {matchLabels: {zone: a}}}" + manual, 1, "AwaitingApproval"},
		{"matchExpressions", key, "waves: [{matchExpressions: [{key: zone, operator: DoesNotExist}]}]" + manual, 4, "AwaitingApproval"},
		{"percentage of a group", key, "perGroup: {nodeLabel: zone, maxUnavailable: 10%}", 5, "Complete"},
		{"huge percentage", key, "canary: {nodes: 9223372036854775807%}", 5, "Complete"},
		{"huge duration", key, "canary: {nodes: 1}\nbakeTime: 2562047h47m16.854775807s", 1, "CanaryIncomplete"},
		{"most waves", key, "waves:\n" + strings.Repeat("- zone: a\n", 100), 5, "Complete"},
		{"too many waves", key, "waves:\n" + strings.Repeat("- zone: a\n", 2000), 0, "more than 100 waves"},
		{"aliases", key, aliases, 0, "invalid: line 2: aliases expand"},
		{"nesting", key, strings.Repeat("[", 500) + strings.Repeat("]", 500), 0, "nested more than"},
		{"size", key, long + long, 0, "longer than 64 KiB"},
		{"pause", policy.PausedAnnotation, long, 0, "must be true or false"},
		{"approvals", policy.ApprovedAnnotation, long, 0, "longer than 16 KiB"},
		{"record", daemonset.RecordAnnotation, `{"version":` + long + "}", 0, "UnreadableRecord"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			w := newRecordCluster(t, "canary: {nodes: 1}"+manual)
			_, err := fake.Create(w.cluster, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "first", Labels: map[string]string{"zone": "a", "version": "1.30"}}})
			require.NoError(t, err)
			w.run(time.Minute)
			if tt.key == daemonset.RecordAnnotation {
				revision := fake.List[*appsv1.ControllerRevision](w.cluster, agent.Namespace)[0].DeepCopy()
				revision.Annotations[tt.key] = tt.text
				_, err = fake.Update(w.cluster, revision)
				require.NoError(t, err)
			} else {
				w.setAnnotation(tt.key, tt.text)
			}
			w.update("v2")
			other := newDaemonSet()
			other.Namespace = "other"
			_, err = fake.Create(w.cluster, other)
			require.NoError(t, err)
			w.run(3 * time.Minute)

			status := w.daemonSet().Status
			require.Contains(t, status.String(), tt.want)
			require.Less(t, len(status.String()), 3000)
			require.Equal(t, tt.updated, status.UpdatedNumberScheduled)
			require.EqualValues(t, 5, status.NumberAvailable)
			require.EqualValues(t, 5, fake.List[*appsv1.DaemonSet](w.cluster, "other")[0].Status.NumberAvailable)
			require.Less(t, len(w.records), 200, "the controller must come to rest")
		})
	}
}
