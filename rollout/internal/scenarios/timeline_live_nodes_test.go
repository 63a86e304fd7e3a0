package scenarios_test

import (
	"strconv"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/clusterapi/trim"
)

const (
	liveNodes  = 4
	liveZones  = "aabc" // of each node
	extraNode  = "n99"  // no update can reach it, and the judge does not see it
	agentLabel = "example.com/agent"
)

var liveNames = numberedNodes(liveNodes)

// addLiveNode adds a node unless it exists, and gives it the labels that recipes select.
func (l *liveTimeline) addLiveNode(i int) {
	name := liveNames[i]
	if l.nodes[name] == nil {
		l.join(name)
	}
	l.changeNode(name, func(n *corev1.Node) {
		n.Labels = map[string]string{corev1.LabelTopologyZone: liveZones[i : i+1], "canary": strconv.FormatBool(i == 2), agentLabel: "true"}
	})
	l.publishNode(name)
}

func (l *liveTimeline) publishNode(name string) {
	l.nodes[name] = trimmed([]*corev1.Node{l.nodes[name]}, trim.Object)[0]
	if l.planner.PutNode(l.nodes[name]); l.stock != nil {
		l.stock.PutNode(l.nodes[name])
		l.stockWake = l.now
	}
}

// addDeadNode adds a node that gets its pod, and then stops answering.
func (l *liveTimeline) addDeadNode() {
	l.join(extraNode)
	l.publishNode(extraNode)
	l.pass(time.Hour)
	l.setNode(extraNode, corev1.ConditionUnknown)
	l.publishNode(extraNode)
	d := l.daemonOf(l.podsOn(extraNode)[0].Name)
	l.deadNode, d.ready = extraNode, false
	l.report(d)
	l.pass(time.Hour)
}

// beginShutdown gives the first node the conditions of a shutdown. Its pod continues to run.
func (l *liveTimeline) beginShutdown() {
	l.changeNode(liveNames[0], func(n *corev1.Node) {
		for _, kind := range []corev1.NodeConditionType{"GracefulNodeShutdownInProgress", "DrainInProgress"} {
			n.Status.Conditions = append(n.Status.Conditions, corev1.NodeCondition{Type: kind, Status: corev1.ConditionTrue})
		}
	})
	l.publishNode(liveNames[0])
	l.shutsDown = true
}

// endShutdown clears the conditions, and reports whether they were set.
func (l *liveTimeline) endShutdown() bool {
	if !l.shutsDown {
		return false
	}
	l.setNode(liveNames[0], corev1.ConditionTrue)
	l.publishNode(liveNames[0])
	l.shutsDown = false
	return true
}

// selectLabeledNodes adds the missing nodes without their labels, and keeps the pods off them.
func (l *liveTimeline) selectLabeledNodes() {
	for _, name := range liveNames[len(l.nodes):] {
		l.join(name)
		l.publishNode(name)
	}
	l.deploy(func(ds *appsv1.DaemonSet) { ds.Spec.Template.Spec.NodeSelector = map[string]string{agentLabel: "true"} })
}
