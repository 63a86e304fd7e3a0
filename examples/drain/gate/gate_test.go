package gate_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/rollout/policy"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clienttesting "k8s.io/client-go/testing"
)

func TestLabelsHoldNoMoreNodesThanTheLimit(t *testing.T) {
	for limit, want := range map[int]string{-1: "a", 0: "a", 1: "a", 3: "a b c"} {
		c := newCluster(t, "a b c d")
		c.gate.MaxHeld = limit
		c.request("a b c d")
		err := c.sync(5)
		assert.Equal(t, want, c.cordoned(), limit)
		assert.Equal(t, want, c.open(), limit)
		assert.Equal(t, want, strings.Join(c.evicted, " "), limit)
		require.ErrorContains(t, err, fmt.Sprintf("nodes that wait, because the held nodes [%s] reach the limit of -max-held: [", want))
		require.ErrorContains(t, err, "d]")
	}
}

func TestEarlierCordonsCountOnlyWhileHeld(t *testing.T) {
	c := newCluster(t, "a b c")
	for _, name := range []string{"a", "b", "c"} {
		c.changeNode(name, func(node *corev1.Node) { node.Spec.Unschedulable = true })
	}
	c.request("b c")
	require.Error(t, c.sync(5))
	assert.Equal(t, []string{"b"}, c.evicted)
	c.request("")
	require.NoError(t, c.sync(1))
	assert.Empty(t, c.held())
	assert.Equal(t, "a b c", c.cordoned())
}

func TestLimitHoldsIfPatchesFail(t *testing.T) {
	for _, stored := range []bool{false, true} {
		for _, earlierCordon := range []bool{false, true} {
			c := newCluster(t, "a b c")
			c.changeNode("b", func(node *corev1.Node) { node.Spec.Unschedulable = earlierCordon })
			c.client.PrependReactor("patch", "nodes", func(action clienttesting.Action) (bool, runtime.Object, error) {
				if stored {
					_, _, _ = clienttesting.ObjectReaction(c.client.Tracker())(action)
				}
				return true, nil, context.DeadlineExceeded
			})
			c.request("b c")
			require.ErrorIs(t, c.sync(1), context.DeadlineExceeded)
			c.request("a b c")
			require.Error(t, c.sync(5))
			want := map[bool]string{true: "b"}[stored]
			assert.Equal(t, want, c.held())
			assert.Equal(t, want, strings.Join(c.evicted, " "), "only a node that counts loses pods")
		}
	}
}

func TestMovedRequestsDrainOneNodeAtATime(t *testing.T) {
	c := newCluster(t, "a b c")
	for _, name := range []string{"c", "b", "a"} {
		c.request(name)
		for range 5 {
			_ = c.sync(1)
			assert.LessOrEqual(t, len(strings.Fields(c.cordoned())), 1)
		}
		assert.Equal(t, name, c.open())
	}
}

func TestNodeWithoutAvailablePodKeepsItsPlace(t *testing.T) {
	c := newCluster(t, "a b")
	c.request("a")
	require.NoError(t, c.sync(5))
	c.request("b")
	c.put(plantest.Pod(c.ds, "a", plantest.NotReady()))
	require.ErrorContains(t, c.sync(5), "held nodes [a]")
	assert.Equal(t, "a", c.cordoned())
}

func TestMoreHeldNodesThanTheLimitFinish(t *testing.T) {
	c := newCluster(t, "a b c d")
	c.request("b c d")
	c.gate.MaxHeld = 3
	require.NoError(t, c.sync(1))
	c.gate.MaxHeld = 1
	c.request("a b c d")
	require.Error(t, c.sync(5))
	assert.Equal(t, "b c d", c.open())
	c.request("a")
	require.NoError(t, c.sync(5))
	assert.Equal(t, "a", c.cordoned())
}

func TestPolicyMustNameTheGate(t *testing.T) {
	for text, want := range map[string]string{
		"": "a", "gate: " + label: "a", `{"gate": "` + label + `", "ofNewerRelease": 1}`: "a",
		`{"gate": "example.com\/drained"}`: "a",
		"gate: example.com/other":          "", "prePull: true": "", "gate: [": "",
	} {
		c := newCluster(t, "a")
		c.ds.Annotations = map[string]string{policy.Annotation: text}
		c.put(c.ds)
		c.request("a")
		err := c.sync(5)
		assert.Equal(t, want, c.cordoned(), text)
		assert.Equal(t, want == "", strings.Contains(fmt.Sprint(err), "ignored requests"), text)
	}
}

func TestForgedPodsDrainNoOtherNodes(t *testing.T) {
	c := newCluster(t, "excluded tainted without-owner")
	c.changeNode("excluded", func(node *corev1.Node) { delete(node.Labels, "pool") })
	c.changeNode("tainted", plantest.Taint("dedicated:NoExecute"))
	c.request("excluded tainted")
	c.put(requested(plantest.Pod(c.ds, "without-owner", plantest.OwnedBy("apps/v1", "DaemonSet", "other"))))
	c.put(requested(plantest.Pod(c.ds, "unknown")))
	require.ErrorContains(t, c.sync(5), "excludes the node: [excluded tainted]")
	assert.Empty(t, c.held())
}

func heldWithoutPod(t *testing.T) *cluster {
	t.Helper()
	c := newCluster(t, "a")
	c.request("a")
	require.NoError(t, c.sync(3))
	require.NoError(t, c.client.Tracker().Delete(pods, "demo", "agent-a"))
	require.NoError(t, c.sync(1))
	require.Equal(t, "a", c.cordoned())
	return c
}

func TestExcludedNodeIsReleased(t *testing.T) {
	c := heldWithoutPod(t)
	c.changeNode("a", func(node *corev1.Node) { delete(node.Labels, "pool") })
	require.NoError(t, c.sync(1))
	assert.Empty(t, c.cordoned())
	assert.Empty(t, c.held())
	assert.Empty(t, c.nodes(func(node *corev1.Node) bool { return len(node.Annotations) > 0 }))
}

// The name can have a typo, and the driver on the node can be half updated.
func TestUnknownDaemonSetReleasesNoNode(t *testing.T) {
	c := heldWithoutPod(t)
	require.NoError(t, c.client.Tracker().Delete(daemonSets, "demo", "agent"))
	require.ErrorContains(t, c.sync(1), `"agent" not found`)
	assert.Equal(t, "a", c.cordoned())
}

func TestRecreatedDaemonSetInheritsHeldNodes(t *testing.T) {
	c := newCluster(t, "a b")
	c.request("b")
	require.NoError(t, c.sync(5))
	c.ds.UID = "recreated"
	c.put(c.ds)
	c.put(requested(plantest.Pod(c.ds, "a")))
	require.ErrorContains(t, c.sync(5), "held nodes [b]")
	c.request("a")
	require.NoError(t, c.sync(5))
	assert.Equal(t, "a", c.cordoned())
}

func TestExemptLabelsSpareOnlyTheirOwnPod(t *testing.T) {
	c := newCluster(t, "a")
	for name, labels := range map[string]map[string]string{
		"pull": {daemonset.PullLabel: "uid"}, "program": {"app.kubernetes.io/name": "daemonplan-drain"},
	} {
		pod := c.workload(name, "a")
		pod.Labels = labels
		c.put(pod)
	}
	c.request("a")
	require.NoError(t, c.sync(5))
	assert.Equal(t, []string{"a"}, c.evicted)
	assert.Equal(t, "a", c.open())
}

func TestPodThatReturnsIsEvictedOnce(t *testing.T) {
	for _, skew := range []time.Duration{0, -time.Hour, time.Hour} { // of the program's clock
		c := newCluster(t, "a")
		c.skew = skew
		c.onEvict = func(name string) error { c.put(c.workload(name+"-again", "a")); return nil }
		c.request("a")
		var log []string
		for range 30 {
			if err := c.sync(1); err != nil {
				log = append(log, err.Error())
			}
		}
		assert.Equal(t, []string{"a"}, c.evicted)
		assert.Equal(t, "a", c.open())
		assert.Equal(t, []string{"node a: pods that came despite the cordon, and stay: [other/a-again]"}, log)

		c.request("")
		require.NoError(t, c.sync(1))
		c.request("a")
		_ = c.sync(30)
		assert.Equal(t, []string{"a", "a-again"}, c.evicted, "the next drain starts again")
	}
}

func TestRefusedEvictionKeepsTheGateClosed(t *testing.T) {
	c := newCluster(t, "a")
	protected := c.workload("protected", "a")
	protected.Spec.Tolerations = []corev1.Toleration{{Operator: corev1.TolerationOpExists}}
	c.put(protected)
	c.onEvict = func(name string) error { return map[string]error{"protected": assert.AnError}[name] }
	c.request("a")
	require.ErrorContains(t, c.sync(30), "evict other/protected")
	assert.Empty(t, c.open())
	c.onEvict = nil
	require.NoError(t, c.sync(2))
	assert.True(t, slices.Contains(c.evicted, "protected"))
	assert.Equal(t, "a", c.open())
}
