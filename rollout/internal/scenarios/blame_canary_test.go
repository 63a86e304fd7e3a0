package scenarios_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

func TestBakeSaysUntilWhen(t *testing.T) {
	l := newTimeline(t, 4, 1, production)
	l.release("v2")
	l.runUntil(1)
	until := l.now.Add(10*time.Second + 10*time.Minute)
	l.run(time.Minute)
	l.requirePhase("CanaryIncomplete", "baking until "+until.Format(time.RFC3339))
	require.Equal(t, until, l.plan.Rollout.BakingUntil)
	l.statusOn("n00", "unready", time.Minute)
	l.run(10 * time.Second)
	require.NotContains(t, l.plan.Rollout.Message, "baking")
}

func TestBakedCanariesAreReplaced(t *testing.T) {
	for name, leave := range map[string]func(*timeline, string){
		"scaled away": func(*timeline, string) {},
		"reclaimed": func(l *timeline, node string) {
			l.setNode(node, corev1.ConditionUnknown)
			l.run(2 * time.Minute)
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := newTimeline(t, 8, 1, production+", approval: manual")
			l.release("v2")
			for range 4 {
				l.run(12 * time.Minute)
				l.requirePhase(rollout.AwaitingApproval)
				canaries := l.nodesWith("v2")
				require.Len(t, canaries, 1)
				leave(l, canaries[0])
				l.removeNode(canaries[0])
			}
			l.run(time.Minute)
			l.removeNode(l.nodesWith("v2")[0]) // the stage can still lose one node that has not baked
			l.approve()
			l.run(20 * time.Minute)
			l.requireUnattended("")
		})
	}
}

func TestCanariesThatGoDownSoonAreLost(t *testing.T) {
	l := newTimeline(t, 8, 1, "canary: {nodes: 1}, approval: manual")
	l.release("v2")
	for _, node := range []string{"n00", "n01"} {
		l.run(2 * time.Minute)
		l.requirePhase(rollout.AwaitingApproval)
		l.setNode(node, corev1.ConditionUnknown)
		l.run(2 * time.Minute)
		l.removeNode(node)
	}
	l.requirePhase("CanariesLost")
}

func TestUpdateWithoutProgressIsStalled(t *testing.T) {
	flapPod := func(node string, up, down time.Duration) func(*timeline) {
		return func(l *timeline) {
			l.run(up)
			l.statusOn(node, "unready", down)
			l.run(down)
		}
	}
	const flaps = "lose their readiness again and again: "
	for _, c := range []struct {
		name, policy, message string
		repeat                func(*timeline)
	}{
		{"the old pod of the canary stays", careful, "does not terminate on these nodes: n00", func(l *timeline) { l.stuck = "n00"; l.run(time.Minute) }},
		{"another old pod stays", "skipDownNodes: true", "does not terminate on these nodes: n02", func(l *timeline) { l.stuck = "n02"; l.run(time.Minute) }},
		{"the canary flaps", careful, flaps + "n00", flapPod("n00", 2*time.Minute, 20*time.Second)},
		{"the canary flaps slowly", production, flaps + "n00", flapPod("n00", 9*time.Minute, 20*time.Second)},
		{"a pod is never available", rollsBack, flaps + "n01", flapPod("n01", 20*time.Second, 20*time.Second)},
		{"the last pod is never available", "skipDownNodes: true", flaps + "n03", flapPod("n03", 20*time.Second, 20*time.Second)},
		{"the node of the canary flaps", careful, flaps + "n00", func(l *timeline) {
			l.statusOn("n00", "unready", 5*time.Minute)
			for _, ready := range []corev1.ConditionStatus{corev1.ConditionTrue, corev1.ConditionUnknown} {
				l.setNode("n00", ready)
				l.run(2 * time.Minute)
			}
			l.setNode("n00", corev1.ConditionTrue)
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			l := newTimeline(t, 4, 1, c.policy)
			l.release("v2")
			for end := l.now.Add(20 * time.Minute); l.now.Before(end); {
				c.repeat(l)
			}
			l.requirePhase(rollout.ProgressDeadlineExceeded, c.message)
			require.True(t, l.plan.Rollout.Stalled)
			require.False(t, l.rollback)

			l.stuck = ""
			l.statusOn("", "", 0)
			l.run(20 * time.Minute)
			l.requirePhase(rollout.Complete)
		})
	}
}

func TestOldPodThatFlapsMakesItsNodeSick(t *testing.T) {
	l := newTimeline(t, 4, 1, production)
	l.status = func(p *corev1.Pod) string {
		return map[bool]string{true: "unready", false: "ready"}[p.Spec.NodeName == "n02" && l.now.Second() < 40]
	}
	l.run(time.Minute)
	l.release("v2")
	l.run(45 * time.Minute)
	require.Len(t, l.nodesWith("v2"), 4)
	l.requireUnattended("Sick=n02")
}

func TestSingleInterruptionsAreNoFlapping(t *testing.T) {
	l := newTimeline(t, 4, 1, production+", approval: manual")
	l.release("v2")
	for _, after := range []time.Duration{9 * time.Minute, 30 * time.Minute, 30 * time.Minute} {
		l.run(after)
		l.statusOn("n00", "unready", time.Minute)
	}
	l.approve()
	l.run(20 * time.Minute)
	l.requireUnattended("")
}

func TestEvictedPodThatNeverTerminatesIsNamed(t *testing.T) {
	l := newTimeline(t, 4, 1, production)
	l.stuck = "n02"
	p := l.podsOn("n02")[0].DeepCopy()
	p.DeletionTimestamp = &metav1.Time{Time: l.now}
	l.putPod(p)
	l.run(6 * time.Minute)
	l.requirePhase(rollout.Updating, "does not terminate on these nodes: n02")
}

func TestOldPodTerminatesAfterOutage(t *testing.T) {
	l := newTimeline(t, 4, 1, production)
	l.release("v2")
	l.run(10 * time.Second)
	zone := []string{"n00", "n01"}
	for _, node := range zone {
		l.setNode(node, corev1.ConditionUnknown)
	}
	l.run(20 * time.Minute)
	for _, node := range zone {
		l.setNode(node, corev1.ConditionTrue)
	}
	l.sync()
	l.run(20 * time.Minute)
	l.requireUnattended("")
}

// newPools returns twelve nodes in the pools a, b, "" and that without a label.
func newPools(t *testing.T, budget int, canary string) *timeline {
	t.Helper()
	l := newTimeline(t, 12, budget, "canary: {perLabel: pool, nodes: "+canary+"}, bakeTime: 10m, skipDownNodes: true, tolerateFailed: 0, "+
		"maxFailed: {pods: 5, deadline: 5m}")
	for i, pool := range []string{"a", "a", "a", "a", "b", "b", "b", "", ""} {
		l.label(fmt.Sprintf("n%02d", i), "pool", pool)
	}
	return l
}

func TestCanaryInEachPool(t *testing.T) {
	for _, c := range []struct {
		name, canary string
		prepare      func(*timeline)
		want         []string
		leftOut      string
	}{
		{"one", "1", func(*timeline) {}, []string{"n00", "n04", "n07", "n09"}, ""},
		{"a percentage of each pool", "30%", func(*timeline) {}, []string{"n00", "n01", "n04", "n07", "n09"}, ""},
		{"a sick node", "1", func(l *timeline) { l.sicken("n04") }, []string{"n00", "n05", "n07", "n09"}, "Sick=n04"},
		{"a sick pool", "1", func(l *timeline) {
			l.sicken("n07", "n08")
			l.run(10 * time.Minute)
			l.stalled = nil // only the release must need no help
		}, []string{"n00", "n04", "n07", "n08", "n09"}, "Sick=n07,n08"},
		{"a pool that can still recover", "1", func(l *timeline) { l.sicken("n07", "n08") }, []string{"n00", "n04", "n07", "n09"}, "Sick=n07,n08"},
		{"a pool is down", "1", func(l *timeline) {
			l.setNode("n07", corev1.ConditionUnknown)
			l.setNode("n08", corev1.ConditionUnknown)
			l.run(time.Minute)
		}, []string{"n00", "n04", "n09"}, "NodeDown=n07,n08"},
	} {
		t.Run(c.name, func(t *testing.T) {
			l := newPools(t, 1, c.canary)
			c.prepare(l)
			l.release("v2")
			l.run(30 * time.Second)
			require.LessOrEqual(t, len(l.nodesWith("v2")), 1+len(l.plan.Rollout.LeftOut), "the budget holds")
			l.run(9 * time.Minute)
			require.Equal(t, c.want, l.nodesWith("v2"))
			l.run(20 * time.Minute)
			l.requireUnattended(c.leftOut)
		})
	}
}

func TestBadPoolHarmsOneNode(t *testing.T) {
	l := newPools(t, 6, "1")
	l.crashOn(func(node, image string) bool { return image == "v2" && l.nodes[node].Labels["pool"] == "b" })
	l.release("v2")
	l.run(30 * time.Minute)
	l.requirePhase("TooManyFailed", "n04")
	require.Len(t, l.nodesWith("v2"), 4)
}

func TestPoolReplacesOneRemovedCanary(t *testing.T) {
	l := newPools(t, 6, "1")
	l.release("v2")
	for _, node := range []string{"n00", "n04", "n01"} {
		l.run(2 * time.Minute)
		l.requirePhase("CanaryIncomplete")
		require.Contains(t, l.nodesWith("v2"), node)
		l.removeNode(node)
	}
	l.run(20 * time.Minute)
	l.requirePhase("CanariesLost")
	require.Equal(t, []string{"n05", "n07", "n09"}, l.nodesWith("v2"))
}

func TestTooManyPoolsChooseNoNode(t *testing.T) {
	v1, v2 := plantest.DaemonSet("demo/agent"), plantest.DaemonSet("demo/agent", plantest.Image("v2"))
	v2.Annotations = map[string]string{policy.Annotation: "canary: {nodes: 1, perLabel: host}"}
	s := plantest.Snapshot(v2, v1, v2)
	old := plantest.Pod(v1, "a")
	for i := range 1001 {
		node, pod := plantest.Node(fmt.Sprint("n", i)), *old
		node.Labels, pod.Name, pod.Spec.NodeName = map[string]string{"host": node.Name}, node.Name, node.Name
		s.Objects.Nodes, s.Objects.Pods = append(s.Objects.Nodes, node), append(s.Objects.Pods, &pod)
	}
	plan, err := daemonset.Compute(s, daemonset.Options{Policy: policy.FromAnnotation(policy.Annotation)})
	require.NoError(t, err)
	require.Empty(t, plan.Deletes)
	require.Contains(t, plan.Rollout.String(), "NoCanaryNodes: The label of canary.perLabel has too many values")
}

func TestBrokenPodGoesEarlyIfACordonedCanaryWaitsForTheBudget(t *testing.T) {
	l := newTimeline(t, 2, 1, "canary: {nodeSelector: {pool: a}}, countCordonedNodes: true")
	l.label("n00", "pool", "a")
	l.changeNode("n00", func(n *corev1.Node) { n.Spec.Unschedulable = true })
	l.crashOn(func(node, image string) bool { return node == "n01" && image == "v1" })
	l.run(time.Minute)
	l.release("v2")
	l.run(5 * time.Minute)
	l.requirePhase(rollout.Complete)
}
