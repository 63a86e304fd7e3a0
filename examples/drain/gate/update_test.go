package gate_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/rollout/policy"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

const updatedNodes = "a b c d e f"

// TestLimitBelowTheBudgetFinishesTheUpdate runs the real planner with a budget of 3 against a limit of 1.
func TestLimitBelowTheBudgetFinishesTheUpdate(t *testing.T) {
	for _, spec := range []string{
		"", "inPlace: true", "canary: {nodes: 2}", "steps: [1, 50%]", "perGroup: {nodeLabel: zone, maxUnavailable: 1}",
		"tolerateFailed: 2", "waves: [{zone: '0'}, {zone: '1'}]", "maxFailed: {pods: 1, deadline: 1m, rollback: true}",
	} {
		for _, releases := range [][]string{ // an image fails on the nodes after its "-"
			{"v1", "v2"},
			{"v1-be", "v2"},
			{"v1-cdef", "v2"},
			{"v1", "v2-abcdef", "v3"},
			{"v1", "v2-abcdef", "v1"},
			{"v1-ef", "v2-abcdef", "v3"},
			{"v1", "v2-f", "v3"},
			{"v1", "v2-c", "v3"},
			{"v1", "v2-d", "v1"},
			{"v1-f", "v2-f", "v3"},
		} {
			t.Run(fmt.Sprint(spec, releases), func(t *testing.T) {
				u := newUpdate(t, spec, releases[0])
				for _, image := range releases {
					u.release(image)
				}
				require.True(t, u.isComplete(), "held %q: %v", u.held(), u.err)
			})
		}
	}
}

// update connects the gate to a simulated cluster with a Driver.
type update struct {
	*cluster
	simulated *fake.Cluster
	driver    *clusterapi.Driver
	key       types.NamespacedName
	err       error // of the last Sync of the gate
}

func newUpdate(t *testing.T, spec, image string) *update {
	t.Helper()
	u := &update{cluster: newCluster(t, updatedNodes), simulated: fake.New(1), key: types.NamespacedName{Namespace: "demo", Name: "agent"}}
	u.simulated.SetPodBehavior(func(pod *corev1.Pod) fake.PodBehavior {
		_, failing, _ := strings.Cut(pod.Spec.Containers[0].Image, "-")
		if _, pulls := daemonset.PullFor(pod); !pulls && strings.Contains(failing, pod.Spec.NodeName) {
			return fake.PodBehavior{Outcome: fake.NeverReady}
		}
		return fake.PodBehavior{}
	})
	for i, name := range strings.Fields(updatedNodes) {
		_, err := fake.Create(u.simulated, plantest.Node(name, plantest.Label("zone", fmt.Sprint(i%3))))
		require.NoError(t, err)
	}
	ds := plantest.DaemonSet("demo/agent", plantest.MaxUnavailable("3"), plantest.Image(image))
	metav1.SetMetaDataAnnotation(&ds.ObjectMeta, policy.Annotation, "gate: "+label+"\n"+spec)
	_, err := fake.Create(u.simulated, ds)
	require.NoError(t, err)
	u.driver, err = clusterapi.NewDriver(clusterapi.Config{
		API: u.simulated.NewClient(), Now: u.simulated.Now, Options: daemonset.Options{Policy: policy.FromAnnotation(policy.Annotation)},
	})
	require.NoError(t, err)
	return u
}

// release runs an update until it is complete, or for 15 minutes.
func (u *update) release(image string) {
	_, err := fake.Edit(u.simulated, u.key, func(ds *appsv1.DaemonSet) { ds.Spec.Template.Spec.Containers[0].Image = image })
	require.NoError(u.t, err)
	for range 60 {
		_, err := u.driver.Sync(u.t.Context(), u.key)
		require.NoError(u.t, err)
		u.simulated.Run(15 * time.Second)
		u.syncGate()
		require.LessOrEqual(u.t, len(strings.Fields(u.cordoned())), 1)
		if u.isComplete() {
			return
		}
	}
}

// syncGate copies the DaemonSet and its pods to the client of the gate, and its answers back.
func (u *update) syncGate() {
	u.ds = fake.List[*appsv1.DaemonSet](u.simulated, "demo")[0]
	u.put(u.ds)
	old, err := u.client.CoreV1().Pods("demo").List(u.t.Context(), metav1.ListOptions{})
	require.NoError(u.t, err)
	for pod := range slices.Values(old.Items) {
		require.NoError(u.t, u.client.Tracker().Delete(pods, "demo", pod.Name))
	}
	for _, pod := range fake.List[*corev1.Pod](u.simulated, "demo") {
		u.put(pod)
	}
	u.err = u.gate.Sync(u.t.Context(), u.simulated.Now())
	u.nodes(func(from *corev1.Node) bool {
		_, err := fake.Edit(u.simulated, types.NamespacedName{Name: from.Name}, func(node *corev1.Node) {
			delete(node.Labels, label)
			if answer := from.Labels[label]; answer != "" {
				node.Labels[label] = answer
			}
			node.Spec.Unschedulable = from.Spec.Unschedulable
		})
		require.NoError(u.t, err)
		return true
	})
}

func (u *update) isComplete() bool {
	s := u.ds.Status
	return s.ObservedGeneration == u.ds.Generation && s.UpdatedNumberScheduled == 6 && s.NumberAvailable == 6 && u.held() == ""
}

// TestSickNodeIsReleasedByHand follows the advice that the rollout status gives for a held node whose daemon never works.
func TestSickNodeIsReleasedByHand(t *testing.T) {
	u := newUpdate(t, "tolerateFailed: 2", "v1")
	u.release("v1")
	u.release("v2-c")
	require.Equal(t, "c", u.cordoned())

	u.changeNode("c", func(node *corev1.Node) {
		node.Spec.Unschedulable = false
		delete(node.Labels, label)
		delete(node.Annotations, label)
	})
	u.release("v2-c")
	require.NoError(t, u.err)
	require.Empty(t, u.cordoned())
	require.EqualValues(t, 6, u.ds.Status.UpdatedNumberScheduled)
}
