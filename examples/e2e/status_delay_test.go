package e2e_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// TestRolloutStatusWaitsForMissingPod covers a script that changes something and runs "kubectl rollout status". The new pod never fits.
// The test measures no time. Instead, the sync that creates the pod must write the status, which therefore does not count that pod yet.
func TestRolloutStatusWaitsForMissingPod(t *testing.T) {
	t.Parallel()
	plane, process := controlledPlane(t)
	enable := func(node *corev1.Node) { node.Labels["agent"] = "on" }
	for name, change := range map[string]func(*fixture){
		"labeled-node": func(s *fixture) { s.changeNode(s.node(1), enable) },
		"force-deleted-pod": func(s *fixture) {
			s.setNodeCPU(0, "100m")
			s.kubectl("", "delete", "pods", s.allPods()[0].Name, "--force", "--wait=false")
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newFixture(t, plane, name, 0)
			s.controller = process
			s.addNodeWithCPU(0, "2")
			s.addNodeWithCPU(1, "100m")
			s.changeNode(s.node(0), enable)
			s.create(func(ds *appsv1.DaemonSet) {
				ds.Spec.Template.Spec.NodeSelector["agent"] = "on"
				ds.Spec.Template.Spec.Containers[0].Resources.Requests = corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("1")}
			})
			s.waitForStatus(complete(1))
			s.waitUntilIdle()
			writes, err := s.client.AppsV1().DaemonSets(s.ns).Watch(s.ctx, metav1.ListOptions{
				ResourceVersion: s.get().ResourceVersion, TimeoutSeconds: new(int64(timeout.Seconds())),
			})
			require.NoError(t, err)
			defer writes.Stop()

			change(s)
			first, ok := (<-writes.ResultChan()).Object.(*appsv1.DaemonSet)
			require.True(t, ok, "no status was written")
			assert.Less(t, first.Status.CurrentNumberScheduled, first.Status.DesiredNumberScheduled, "the write has waited")
			assert.Contains(t, s.kubectl("", "rollout", "status", "daemonset/"+daemonSetName, "--watch=false"), "Waiting for")
		})
	}
}
