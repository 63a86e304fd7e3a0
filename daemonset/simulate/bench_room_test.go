package simulate_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset/simulate"
)

// BenchmarkBusyCluster simulates an update of 5,000 nodes with 100,000 other pods and as many events.
func BenchmarkBusyCluster(b *testing.B) {
	s := updated(cluster(5_000, strategy{unavailable: "10%"}))
	list := corev1.ResourceList{"cpu": resource.MustParse("100m"), "memory": resource.MustParse("128Mi")}
	resources := corev1.ResourceRequirements{Requests: list, Limits: list}
	s.Objects.DaemonSet.Spec.Template.Spec.Containers[0].Resources = resources
	for _, n := range s.Objects.Nodes {
		n.Status.Allocatable = corev1.ResourceList{"cpu": resource.MustParse("2100m"), "memory": resource.MustParse("8Gi"), "pods": resource.MustParse("110")}
		for i := range 20 {
			meta := metav1.ObjectMeta{Namespace: "shop", Name: fmt.Sprint(n.Name, "-", i)}
			s.Objects.Events = append(s.Objects.Events, &corev1.Event{ObjectMeta: meta})
			s.Objects.OtherPods = append(s.Objects.OtherPods, &corev1.Pod{
				ObjectMeta: meta,
				Spec:       corev1.PodSpec{NodeName: n.Name, Containers: []corev1.Container{{Name: "app", Resources: resources}}},
				Status:     corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{{Name: "app", Resources: &resources, AllocatedResources: list}}},
			})
		}
	}
	for b.Loop() {
		r, err := simulate.Run(b.Context(), s, simulate.Options{Model: simulate.DefaultModel()})
		require.NoError(b, err)
		require.Equal(b, simulate.Complete, r.Outcome)
	}
}
