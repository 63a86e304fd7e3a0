package apiserver

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// DriverConfig returns the configuration that Scenarios needs.
func (s *Server) DriverConfig() clusterapi.Config {
	return clusterapi.Config{Now: s.Now, Conditions: true, Options: daemonset.Options{Policy: policy.FromAnnotation(policy.Annotation)}}
}

// removedCanary removes all evidence of a failure except the record.
func removedCanary(s *scenario) {
	s.SetPodBehavior(func(pod *corev1.Pod) fake.PodBehavior {
		if pod.Spec.Containers[0].Image == "agent:bad" {
			return fake.PodBehavior{Outcome: fake.NeverReady}
		}
		return fake.PodBehavior{}
	})
	stop := s.start()
	s.requireComplete(3, "a")
	s.annotate(policy.Annotation, "{canary: {nodes: 1}, maxFailed: {pods: 1, deadline: 1s}}")
	s.requireRollout("Generation1", 3)
	s.setImage("agent:bad")
	s.requireRollout("TooManyFailed", 3)
	stop()

	require.NoError(s.t, fake.Delete[*corev1.Node](s.Cluster, types.NamespacedName{Name: "a"}, metav1.DeleteOptions{}))
	s.Run(2 * time.Minute) // until the pods of the node are deleted
	require.Equal(s.t, "b=agent:v1 c=agent:v1", s.images())
	defer s.start()()
	s.requireRollout("TooManyFailed", 2)
	require.Equal(s.t, "b=agent:v1 c=agent:v1", s.images())
	s.setImage("agent:v1")
	s.requireRollout("Generation3", 2)
}

// pauseAndApproval changes only annotations, so the generation stays the same.
func pauseAndApproval(s *scenario) {
	s.annotate(policy.Annotation, "{canary: {nodes: 1}, approval: manual}")
	defer s.start()()
	s.requireRollout("Generation1", 3)
	s.setImage("agent:v2")
	message := s.requireRollout("AwaitingApproval", 3)
	s.annotate(policy.PausedAnnotation, "true")
	s.requireRollout("Paused", 3)
	s.annotate(policy.PausedAnnotation, "false")
	s.requireRollout("AwaitingApproval", 3)
	require.Equal(s.t, "a=agent:v2 b=agent:v1 c=agent:v1", s.images())
	s.annotate(policy.ApprovedAnnotation, message[strings.LastIndexAny(message, " =")+1:]) // the command ends with the approval
	s.requireRollout("Generation2", 3)
	require.Equal(s.t, "a=agent:v2 b=agent:v2 c=agent:v2", s.images())
}

func (s *scenario) annotate(key, value string) {
	_, err := fake.Edit(s.Cluster, agentIn("a"), func(ds *appsv1.DaemonSet) { metav1.SetMetaDataAnnotation(&ds.ObjectMeta, key, value) })
	require.NoError(s.t, err)
}

func (s *scenario) setImage(image string) {
	_, err := fake.Edit(s.Cluster, agentIn("a"), func(ds *appsv1.DaemonSet) { ds.Spec.Template.Spec.Containers[0].Image = image })
	require.NoError(s.t, err)
}

func (s *scenario) images() string {
	var images []string
	for _, pod := range fake.List[*corev1.Pod](s.Cluster, "a") {
		images = append(images, fmt.Sprintf("%s=%s", pod.Spec.NodeName, pod.Spec.Containers[0].Image))
	}
	slices.Sort(images)
	return strings.Join(images, " ")
}

// requireRollout waits for a status with this reason of RolledOut and this number of nodes. It returns the message.
func (s *scenario) requireRollout(reason string, nodes int32) (message string) {
	s.t.Helper()
	s.eventually(func() bool {
		ds, err := fake.Get[*appsv1.DaemonSet](s.Cluster, agentIn("a"))
		return err == nil && ds.Status.DesiredNumberScheduled == nodes && slices.ContainsFunc(ds.Status.Conditions, func(c appsv1.DaemonSetCondition) bool {
			message = c.Message
			return c.Type == daemonset.RolledOut && c.Reason == reason
		})
	})
	return message
}
