package scenarios_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
)

func TestMethodPullPod(t *testing.T) {
	user, class, secrets := int64(7), "kata", []corev1.LocalObjectReference{{Name: "registry"}}
	l := withSidecars(t, "prePull: true", func(p *podTemplate) {
		s, c := &p.Spec, &p.Spec.Containers[0]
		s.ServiceAccountName, s.ImagePullSecrets, s.HostNetwork, s.RuntimeClassName = "agent", secrets, true, &class
		s.SecurityContext, c.SecurityContext = &corev1.PodSecurityContext{RunAsUser: &user}, &corev1.SecurityContext{RunAsUser: &user}
		s.PriorityClassName, s.Volumes, c.Ports = "high", []corev1.Volume{{Name: "data"}}, []corev1.ContainerPort{{HostPort: 80}}
	})
	l.release("agent:2")
	l.expect("pull a")
	pull, old, command := l.plan.Pulls[0].Pod, l.pod("a"), []string{"/dev/null/daemonplan-pull"}
	controls := true // otherwise kubectl drain stops at the pod
	zero := corev1.ResourceList{"cpu": {}, "memory": {}}
	resources := corev1.ResourceRequirements{Requests: zero, Limits: zero}
	require.Equal(t, map[string]string{daemonset.PullLabel: "set-demo/agent"}, pull.Labels)
	require.Equal(t, []metav1.OwnerReference{{APIVersion: "v1", Kind: "Pod", Name: old.Name, UID: old.UID, Controller: &controls}}, pull.OwnerReferences)
	require.Equal(t, "true", pull.Annotations["cluster-autoscaler.kubernetes.io/safe-to-evict"])
	require.Equal(t, corev1.PodSpec{
		NodeName: "a", RestartPolicy: "Never", AutomountServiceAccountToken: new(bool), EnableServiceLinks: new(bool),
		TerminationGracePeriodSeconds: new(int64), ServiceAccountName: "agent", ImagePullSecrets: secrets, HostNetwork: true,
		RuntimeClassName: &class, SecurityContext: old.Spec.SecurityContext, Tolerations: old.Spec.Tolerations,
		Containers: []corev1.Container{
			{Name: "init", Image: "tool:1", Command: command, Resources: resources},
			{Name: "agent", Image: "agent:2", Command: command, Resources: resources, SecurityContext: old.Spec.Containers[0].SecurityContext},
		},
	}, pull.Spec)
}

func TestMethodPull(t *testing.T) {
	pulled := corev1.ContainerStatus{ImageID: "digest", State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Reason: "StartError"}}}
	waits := func(reason string) corev1.ContainerStatus {
		return corev1.ContainerStatus{State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason}}}
	}
	report := func(phase corev1.PodPhase, list ...corev1.ContainerStatus) func(*timeline) {
		return func(l *timeline) {
			l.changePodOn("pull a", func(p *corev1.Pod) { p.Status = corev1.PodStatus{Phase: phase, ContainerStatuses: list} })
		}
	}
	done := report("Failed", pulled, pulled)
	runMethodCases(t, "prePull: true", func(l *timeline) { l.expect("pull a") }, []methodCase{
		{"no status", report("Pending"), ""},
		{"one status", report("Pending", pulled), ""},
		{"one image", report("Pending", pulled, waits("ContainerCreating")), ""},
		{"containerd", done, "delete a"},
		{"CRI-O", report("Pending", waits("CreateContainerError"), waits("CreateContainerError")), "delete a"},
		{"a bad tag", func(l *timeline) {
			report("Pending", pulled, waits("ErrImagePull"))(l)
			l.expectPhase("", "Updating")
			l.now = l.plan.Rollout.Recheck
			l.expectPhase("", "PullFailed")
		}, ""},
		{"a rejection", func(l *timeline) {
			report("Failed")(l)
			l.expectPhase("pull b", "Updating")
			l.expect("")
			require.Equal(l.t, l.pod("pull a").CreationTimestamp.Add(time.Minute), l.plan.NextChange)
			l.now = l.plan.NextChange
			l.expect("delete pull a")
		}, "pull a"},
		{"the deadline", func(l *timeline) {
			l.setPolicy("prePull: true, maxFailed: {pods: 1, deadline: 5m}")
			l.expectPhase("", "Updating")
			l.now = l.now.Add(5 * time.Minute)
			l.expectPhase("", "PullFailed")
			done(l)
		}, "delete a"},
		{"a rejection on the way back", func(l *timeline) {
			done(l)
			l.expect("delete a")
			l.expect("create a, delete pull a")
			l.setPolicy("prePull: true, maxFailed: {pods: 1, deadline: 5m}")
			l.release("agent:1")
			l.expect("pull a")
			report("Failed")(l)
		}, "delete a"},
		{"cleanup", func(l *timeline) { done(l); l.expect("delete a") }, "create a, delete pull a"},
		{"an undo", func(l *timeline) { l.release("agent:1") }, "delete pull a"},
		{"another revision", func(l *timeline) { done(l); l.release("agent:3") }, "delete pull a, pull a"},
		{"a removed policy", func(l *timeline) { l.setPolicy("") }, "delete a, delete pull a"},
		{"a broken pod", func(l *timeline) { l.changePodOn("a", crashPod) }, "delete a"},
		{"no new image", func(l *timeline) {
			l.release("agent:1")
			l.edit(func(ds *appsv1.DaemonSet) { ds.Spec.Template.Spec.HostPID = true })
		}, "delete a, delete pull a"},
	})
}
