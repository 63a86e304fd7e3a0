package e2e_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

const (
	// secondsVariable is the environment variable for the time during which TestSoak changes nodes. Each controller
	// gets half of it.
	secondsVariable = "DAEMONPLAN_SECONDS"
	defaultSeconds  = 20
	// soakDaemonSets is the number of DaemonSets in TestSoak. Each selects one group of nodes.
	soakDaemonSets = 100
)

// TestSoak compares the controllers in a cluster whose nodes change all the time. One DaemonSet is hostile: its
// template has 250 KB, and its 15,000 node affinity terms match no node.
func TestSoak(t *testing.T) {
	nodes, seconds := fromEnv(t, nodesVariable, defaultNodes), fromEnv(t, secondsVariable, defaultSeconds)
	require.Zero(t, nodes%groups, "%s must be a multiple of %d", nodesVariable, groups)
	own, stock := compareControllers(t, nodes, func(m *measuredFixture) {
		other := newFixture(m.t, m.plane, "hostile", 0)
		other.controller = m.controller
		m.measure("hostile DaemonSet", func() {
			other.create(hostile)
			other.waitForStatus(status{})
		})
		m.measure("100 DaemonSets", func() {
			for i := range soakDaemonSets {
				m.createDaemonSet(m.newDaemonSet(soakName(i), func(ds *appsv1.DaemonSet) {
					ds.Spec.Template.Spec.NodeSelector[group] = strconv.Itoa(i % groups)
				}))
			}
			m.waitForSoakDaemonSets(nodes / groups)
		})
		m.measure("node changes", func() {
			m.changeNodes(nodes, seconds/2)
			m.waitForSoakDaemonSets(nodes / groups)
		})
	})
	// Both controllers drop events that they cannot send in time, so the number of events differs between runs. In a small cluster,
	// the one read of each new template is a tenth of all calls.
	events := []string{"create events", "patch events"}
	ratio := float64(totalCalls(own, events...)) / float64(totalCalls(stock, events...))
	t.Logf("API calls without events: %.2f of the stock controller", ratio)
	assert.LessOrEqual(t, ratio, 1.25, "API calls without events")
	for i := range own {
		assert.LessOrEqual(t, own[i].peak, stock[i].peak, "peak memory in phase %s", own[i].phase)
	}
}

func soakName(i int) string { return fmt.Sprintf("%s-%d", daemonSetName, i) }

// hostile adds node affinity terms that match no node.
func hostile(ds *appsv1.DaemonSet) {
	terms := make([]corev1.NodeSelectorTerm, 15_000)
	for i := range terms {
		terms[i].MatchExpressions = []corev1.NodeSelectorRequirement{
			{Key: "a", Operator: corev1.NodeSelectorOpIn, Values: []string{strconv.Itoa(i)}},
		}
	}
	ds.Spec.Template.Spec.NodeSelector = nil
	ds.Spec.Template.Spec.Affinity = &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{
		RequiredDuringSchedulingIgnoredDuringExecution: &corev1.NodeSelector{NodeSelectorTerms: terms},
	}}
}

// waitForSoakDaemonSets returns when every DaemonSet is complete on this number of nodes.
func (s *fixture) waitForSoakDaemonSets(nodes int) {
	s.t.Helper()
	for i := range soakDaemonSets {
		s.waitForStatusOf(soakName(i), complete(int32(nodes)))
	}
}

// changeNodes disturbs one node after the other. At any time, a tenth of the nodes is disturbed. The order is the same
// in each run.
func (s *fixture) changeNodes(nodes, seconds int) {
	s.t.Helper()
	const disturbed = 20 * time.Second // how long a node is disturbed
	interval := disturbed / time.Duration(nodes/10)
	random := rand.New(rand.NewPCG(1, 2)) //nolint:gosec // not used for security
	order := random.Perm(nodes)
	started := time.Now()
	var restore []func()
	for i := range int(time.Duration(seconds) * time.Second / interval) {
		time.Sleep(time.Until(started.Add(time.Duration(i) * interval)))
		if i >= nodes/10 {
			restore[i-nodes/10]()
		}
		restore = append(restore, s.disturbNode(&order[i%nodes], random.IntN(3), nodes))
	}
	for _, f := range restore[max(0, len(restore)-nodes/10):] {
		f()
	}
}

// disturbNode makes a node leave the cluster, taints it or makes it unready. The returned function makes another node
// of the same group join, or removes the taint. kwok makes the node ready again.
func (s *fixture) disturbNode(i *int, change, nodes int) (restore func()) {
	s.t.Helper()
	name := s.node(*i)
	switch change {
	case 0:
		require.NoError(s.t, s.client.CoreV1().Nodes().Delete(s.ctx, name, metav1.DeleteOptions{}))
		return func() {
			*i += nodes
			s.addNode(*i)
		}
	case 1:
		s.changeNode(name, func(node *corev1.Node) {
			node.Spec.Taints = append(node.Spec.Taints, corev1.Taint{Key: "soak", Effect: corev1.TaintEffectNoExecute})
		})
		return func() {
			s.changeNode(name, func(node *corev1.Node) {
				node.Spec.Taints = slices.DeleteFunc(node.Spec.Taints, func(taint corev1.Taint) bool { return taint.Key == "soak" })
			})
		}
	}
	patch := []byte(`{"status": {"conditions": [{"type": "Ready", "status": "False"}]}}`)
	_, err := s.client.CoreV1().Nodes().Patch(s.ctx, name, types.StrategicMergePatchType, patch, metav1.PatchOptions{}, "status")
	require.NoError(s.t, err)
	return func() {}
}
