package status_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/status"
	"github.com/daemonplan/daemonplan/internal/ptr"
)

func noon() time.Time { return time.Date(2026, 3, 10, 12, 0, 0, 0, time.UTC) }

func ago(d time.Duration) metav1.Time { return metav1.NewTime(noon().Add(-d)) }

// newSnapshot returns a snapshot with one node, one pod and one revision.
func newSnapshot(t *testing.T, change func(pod *corev1.Pod, node *corev1.Node)) daemonset.Snapshot {
	t.Helper()
	labels := map[string]string{"app": "agent"}
	ds := &appsv1.DaemonSet{
		ObjectMeta: metav1.ObjectMeta{Namespace: "demo", Name: "agent", UID: "uid", Generation: 1},
		Spec: appsv1.DaemonSetSpec{
			Selector: &metav1.LabelSelector{MatchLabels: labels},
			Template: corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels}},
		},
		Status: appsv1.DaemonSetStatus{ObservedGeneration: 1},
	}
	node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "a", CreationTimestamp: ago(100 * time.Hour)}}
	plan, err := daemonset.Compute(daemonset.Snapshot{Objects: daemonset.Objects{DaemonSet: ds}, Now: noon()}, daemonset.Options{})
	require.NoError(t, err)
	revision := plan.Revisions[0].Revision
	revision.CreationTimestamp = ago(100 * time.Hour)
	pod := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: "demo", Name: "p", UID: "p", CreationTimestamp: ago(time.Hour),
			Labels:          map[string]string{"app": "agent", appsv1.ControllerRevisionHashLabelKey: plan.Revision.Hash},
			OwnerReferences: []metav1.OwnerReference{*metav1.NewControllerRef(ds, appsv1.SchemeGroupVersion.WithKind("DaemonSet"))},
		},
		Spec: corev1.PodSpec{NodeName: "a"},
		Status: corev1.PodStatus{
			Phase: corev1.PodRunning, StartTime: ptr.To(ago(time.Hour)),
			Conditions: []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionFalse, LastTransitionTime: ago(time.Hour), Reason: "ContainersNotReady"}},
		},
	}
	change(pod, node)
	return daemonset.Snapshot{Now: noon(), Objects: daemonset.Objects{
		DaemonSet: ds, Nodes: []*corev1.Node{node}, Pods: []*corev1.Pod{pod}, Revisions: []*appsv1.ControllerRevision{revision},
	}}
}

func waiting(reason string) func(*corev1.Pod, *corev1.Node) {
	return func(pod *corev1.Pod, _ *corev1.Node) {
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{
			{Name: "fine"},
			{Name: "main", State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason, Message: "details"}}},
		}
	}
}

func TestCauses(t *testing.T) {
	tests := []struct {
		name, why string
		change    func(*corev1.Pod, *corev1.Node)
		cause     status.Cause
		text      string
		since     time.Duration // ago
		again     bool
		counts    func(status.Counts) int // is 1
	}{
		{name: "crash loop", change: waiting("CrashLoopBackOff"), cause: status.CrashLoop, text: "container main: CrashLoopBackOff: details", since: time.Hour, counts: func(c status.Counts) int { return c.CrashLoop }},
		{name: "image", change: waiting("ImagePullBackOff"), cause: status.ImagePull, text: "container main: ImagePullBackOff: details", since: time.Hour, counts: func(c status.Counts) int { return c.ImagePull }},
		{name: "before create", change: waiting("PreCreateHookError"), cause: status.BadConfig, text: "container main: PreCreateHookError: details", since: time.Hour},
		{name: "before start", change: waiting("PreStartHookError"), cause: status.BadConfig, text: "container main: PreStartHookError: details", since: time.Hour},
		{name: "after start", change: waiting("PostStartHookError"), cause: status.BadConfig, text: "container main: PostStartHookError: details", since: time.Hour},
		{name: "config", change: waiting("CreateContainerConfigError"), cause: status.BadConfig, text: "container main: CreateContainerConfigError: details", since: time.Hour},
		{name: "creating", why: "this is no error", change: waiting("ContainerCreating"), cause: status.NotReady, text: "ContainersNotReady", since: time.Hour},
		{
			name: "init container", why: "init containers run first", since: time.Hour, cause: status.ImagePull, text: "container init: ErrImagePull",
			change: func(pod *corev1.Pod, _ *corev1.Node) {
				pod.Status.InitContainerStatuses = []corev1.ContainerStatus{{Name: "init", State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ErrImagePull"}}}}
			},
		},
		{
			name: "pending", since: time.Hour, cause: status.NotStarted,
			change: func(pod *corev1.Pod, _ *corev1.Node) { pod.Status.Phase = corev1.PodPending },
		},
		{
			name: "was ready", why: "the condition changed after the start of the pod", since: 20 * time.Minute, again: true, cause: status.NotReady, text: "ContainersNotReady",
			change: func(pod *corev1.Pod, _ *corev1.Node) {
				pod.Status.Conditions[0].LastTransitionTime = ago(20 * time.Minute)
			},
			counts: func(c status.Counts) int { return c.Lost },
		},
		{
			name: "node down", why: "the node takes precedence over the pod", since: 3 * time.Hour, cause: status.NodeDown, text: "condition Ready of the node is Unknown: NodeStatusUnknown",
			change: func(_ *corev1.Pod, node *corev1.Node) {
				node.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionUnknown, Reason: "NodeStatusUnknown"}}
				node.Status.Conditions[0].LastTransitionTime = metav1.NewTime(noon().Add(-3 * time.Hour))
			},
			counts: func(c status.Counts) int { return c.NodesDown },
		},
		{
			name: "unscheduled", since: time.Hour, cause: status.Unscheduled, text: "Unschedulable: 0/1 nodes are available",
			change: func(pod *corev1.Pod, _ *corev1.Node) {
				pod.Spec = corev1.PodSpec{Affinity: pinnedTo("a")}
				pod.Status = corev1.PodStatus{Phase: corev1.PodPending, Conditions: []corev1.PodCondition{
					{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: "Unschedulable", Message: "0/1 nodes are available"},
				}}
			},
			counts: func(c status.Counts) int { return c.Unscheduled },
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r, err := status.FromSnapshot(newSnapshot(t, tt.change), status.Options{})
			require.NoError(t, err)
			require.Len(t, r.Problems, 1)
			got := r.Problems[0]
			assert.Equal(t, tt.cause, got.Cause, tt.why)
			assert.Equal(t, tt.text, got.Text)
			assert.Equal(t, noon().Add(-tt.since), got.Since)
			assert.Equal(t, tt.again, got.WasReady)
			assert.True(t, got.Overdue)
			assert.Equal(t, status.Stalled, r.Phase)
			assert.Equal(t, status.Repairing, r.Activity)
			if tt.counts != nil {
				assert.Equal(t, 1, tt.counts(r.Counts))
			}
			one := status.Describe(r, 0)
			assert.Contains(t, one, "and 1 more problem")
		})
	}
}

func pinnedTo(node string) *corev1.Affinity {
	return &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{RequiredDuringSchedulingIgnoredDuringExecution: &corev1.NodeSelector{
		NodeSelectorTerms: []corev1.NodeSelectorTerm{{MatchFields: []corev1.NodeSelectorRequirement{
			{Key: metav1.ObjectNameField, Operator: corev1.NodeSelectorOpIn, Values: []string{node}},
		}}},
	}}}
}

// TestLostOnNewNode checks that a new node without a pod has not lost one.
func TestLostOnNewNode(t *testing.T) {
	for age, want := range map[time.Duration]int{9 * time.Minute: 0, 10 * time.Minute: 1} {
		s := newSnapshot(t, func(_ *corev1.Pod, node *corev1.Node) { node.CreationTimestamp = ago(age) })
		s.Objects.Pods = nil
		r, err := status.FromSnapshot(s, status.Options{})
		require.NoError(t, err)
		assert.Equal(t, want, r.Counts.Lost)
		assert.Equal(t, status.Progressing, r.Phase)
		assert.Equal(t, status.Repairing, r.Activity)
	}
}
