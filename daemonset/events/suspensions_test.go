package events_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/events"
	"github.com/daemonplan/daemonplan/placement"
)

// waitingPlan returns the plan of a DaemonSet that is suspended on node a, and cannot surge on b.
func waitingPlan(name string) daemonset.Plan {
	return daemonset.Plan{
		DaemonSetRef: daemonset.Ref{Namespace: "ns", Name: name},
		Suspended:    []daemonset.Suspension{{Node: "a", Codes: []placement.Code{placement.HostPortTaken}}},
		SurgeBlocked: []string{"b"},
	}
}

func key(name string) types.NamespacedName { return keys(name)[0] }

func TestSuspensionsPodChanged(t *testing.T) {
	var suspensions events.Suspensions
	assert.Empty(t, suspensions.PodChanged(podOn("a", "p"), nil), "no DaemonSet waits")
	assert.False(t, suspensions.RecordPlan(waitingPlan("y")))
	assert.False(t, suspensions.RecordPlan(waitingPlan("x")))
	assert.Equal(t, waitingPlan("x").Suspended, suspensions.Get(key("x")), "for the next snapshot, without the surge")

	running, finished, recreated := podOn("a", "p"), podOn("a", "p"), podOn("a", "p")
	finished.Status.Phase = corev1.PodSucceeded
	recreated.UID = "another"
	large := podOn("a", "p")
	large.Spec.Overhead = corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("1")}
	tests := []struct {
		name, why string
		prev, cur *corev1.Pod
		want      []types.NamespacedName
	}{
		{"deleted", "a waiting pod may fit now", running, nil, keys("x", "y")},
		{"finished", "a finished pod uses no resources", running, finished, keys("x", "y")},
		{"recreated", "the old pod was deleted", running, recreated, keys("x", "y")},
		{"moved", "Kubernetes never moves a pod, but a simulation can", running, podOn("c", "p"), keys("x", "y")},
		{"updated", "the pod is still there", running, podOn("a", "p"), nil},
		{"added", "a new pod can add a reason for the wait", nil, running, keys("x", "y")},
		{"shrunk", "a waiting pod may fit now", large, running, keys("x", "y")},
		{"grown", "it can add a reason for the wait", running, large, keys("x", "y")},
		{"added on another node", "no DaemonSet waits there", nil, podOn("c", "p"), nil},
		{"deleted after it finished", "it used no resources", finished, nil, nil},
		{"deleted where a surge waits", "the new pod may fit now", podOn("b", "p"), nil, keys("x", "y")},
		{"deleted on another node", "no DaemonSet waits there", podOn("c", "p"), nil, nil},
		{"deleted without a node", "it used no resources", podOn("", "p"), nil, nil},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			assert.Equal(t, tt.want, suspensions.PodChanged(tt.prev, tt.cur), tt.why)
		})
	}

	suspensions.Forget(key("x"))
	assert.Equal(t, keys("y"), suspensions.PodChanged(running, nil))
	suspensions.RecordPlan(daemonset.Plan{DaemonSetRef: daemonset.Ref{Namespace: "ns", Name: "y"}})
	assert.Empty(t, suspensions.PodChanged(running, nil), "the last plan does not wait")
}

func TestSuspensionsNodeChanged(t *testing.T) {
	var suspensions events.Suspensions
	suspensions.RecordPlan(waitingPlan("x"))
	node := func(cpu string, pressure corev1.ConditionStatus) *corev1.Node {
		return &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "a"}, Status: corev1.NodeStatus{
			Allocatable: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse(cpu)},
			Conditions:  []corev1.NodeCondition{{Type: corev1.NodeDiskPressure, Status: pressure}},
		}}
	}
	prev := node("1000m", corev1.ConditionTrue)
	want := keys("x")
	assert.Equal(t, want, suspensions.NodeChanged(prev, node("1000m", corev1.ConditionFalse)))
	assert.Equal(t, want, suspensions.NodeChanged(prev, node("2", corev1.ConditionTrue)))

	for name, change := range map[string]func(*corev1.Node){
		"features": func(n *corev1.Node) { n.Status.DeclaredFeatures = []string{"VolumeBindMountOptions"} },
		"system":   func(n *corev1.Node) { n.Status.NodeInfo.OperatingSystem = "linux" },
		"capacity": func(n *corev1.Node) { n.Status.Capacity = n.Status.Allocatable },
		"label":    func(n *corev1.Node) { n.Labels = map[string]string{"pool": "gpu"} },
		"taint":    func(n *corev1.Node) { n.Spec.Taints = []corev1.Taint{{Key: "gpu"}} },
	} {
		cur := prev.DeepCopy()
		change(cur)
		assert.Equal(t, want, suspensions.NodeChanged(prev, cur), name)
	}

	heartbeat := node("1", corev1.ConditionTrue)
	heartbeat.Status.Conditions[0].LastHeartbeatTime = metav1.Now()
	assert.Empty(t, suspensions.NodeChanged(prev, heartbeat), "the quantity is the same, and heartbeats do not count")
	assert.Empty(t, suspensions.NodeChanged(nil, prev), "the DaemonSetIndex handles new nodes")
	assert.Equal(t, want, suspensions.NodeChanged(prev, nil), "no pod of the DaemonSet is deleted with the node")
}

// TestSuspensionsDuringSync covers pods that leave a node after the sync read the cluster. Their
// events trigger no sync, because the DaemonSet does not wait yet.
func TestSuspensionsDuringSync(t *testing.T) {
	var suspensions events.Suspensions
	deletePodOn := func(node string) { suspensions.PodChanged(podOn(node, "p"), nil) }

	suspensions.BeginSync(key("x"))
	deletePodOn("a")
	assert.True(t, suspensions.RecordPlan(waitingPlan("x")))
	assert.False(t, suspensions.RecordPlan(waitingPlan("x")), "the change is reported once")

	suspensions.BeginSync(key("x"))
	deletePodOn("b")
	assert.True(t, suspensions.RecordPlan(waitingPlan("x")), "a surge waits there")

	suspensions.BeginSync(key("x"))
	deletePodOn("c")
	assert.False(t, suspensions.RecordPlan(waitingPlan("x")), "the DaemonSet does not wait there")

	deletePodOn("a")
	suspensions.BeginSync(key("x"))
	assert.False(t, suspensions.RecordPlan(waitingPlan("x")), "the sync saw earlier changes")

	suspensions.BeginSync(key("x"))
	suspensions.BeginSync(key("y"))
	deletePodOn("a")
	assert.True(t, suspensions.RecordPlan(waitingPlan("y")), "each DaemonSet has its own changes")
	assert.True(t, suspensions.RecordPlan(waitingPlan("x")))

	suspensions.BeginSync(key("x"))
	deletePodOn("a")
	suspensions.Forget(key("x"))
	assert.False(t, suspensions.RecordPlan(waitingPlan("x")))
}
