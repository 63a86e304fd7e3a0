package diff_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset/diff"
)

// TestHugeQuantityInLastApplied checks that such an annotation counts as unreadable.
func TestHugeQuantityInLastApplied(t *testing.T) {
	manifest := &appsv1.DaemonSet{}
	manifest.Spec.Template.Labels = map[string]string{"app": "agent"}
	manifest.Spec.Selector = &metav1.LabelSelector{MatchLabels: manifest.Spec.Template.Labels}
	manifest.Spec.Template.Spec.Containers = []corev1.Container{{Name: "agent", Image: "agent:v1"}}
	apply := func(last string) appsv1.DaemonSetSpec {
		stored := manifest.DeepCopy()
		stored.Annotations = map[string]string{corev1.LastAppliedConfigAnnotation: last}
		applied, err := diff.Apply(stored, manifest)
		require.NoError(t, err)
		return applied.Spec
	}
	require.Equal(t, apply("{"), apply(`{"spec":{"template":{"spec":{"overhead":{"cpu":"1e-999999999"}}}}}`))
}
