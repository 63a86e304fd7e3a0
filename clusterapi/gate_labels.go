package clusterapi

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/internal/link"
)

// forSteering contains Observation.snapshotWithLabels. A gate in Go has work only while a node or pod has its label.
type forSteering = link.Slot[func(nodeLabel, podLabel string) (daemonset.Snapshot, bool)]

// labelKeys names a label of nodes and one of pods. No object has those of the zero value.
type labelKeys struct{ node, pod string }

func (k labelKeys) onNode(node *corev1.Node) bool { return node.Labels[k.node] != "" }
func (k labelKeys) onPod(pod *corev1.Pod) bool    { return pod.Labels[k.pod] != "" }

// snapshotWithLabels returns a snapshot if a node or a pod of the DaemonSet has its label. After the result false, it reads no
// object until one of the labels appears, or the planner is loaded again.
func (o *Observation) snapshotWithLabels(nodeLabel, podLabel string) (snapshot daemonset.Snapshot, found bool) {
	s, keys := o.state, labelKeys{nodeLabel, podLabel}
	defer o.driver.hold(s)()
	if s.absentLabels == keys {
		return snapshot, false
	}
	snapshot = o.heldSnapshot()
	o.driver.unlocked(func() {
		ownHasLabel := func(pod *corev1.Pod) bool { return keys.onPod(pod) && s.reads(pod) }
		found = slices.ContainsFunc(snapshot.Objects.Nodes, keys.onNode) || slices.ContainsFunc(snapshot.Objects.Pods, ownHasLabel)
	})
	if !found {
		s.absentLabels = keys
	}
	return snapshot, found
}

// gateHoldsNode reports whether a gate in Go, which belongs to another program, has yet to release a node.
// It takes a whole snapshot, so call it only while the condition Steered is about to end.
func (a *applier) gateHoldsNode() (holds bool) {
	defer a.hold(a.state)()
	keys := labelKeys{node: steer.GateLabel(a.daemonSet)}
	a.unlocked(func() { holds = slices.ContainsFunc(a.state.planner.Snapshot().Objects.Nodes, keys.onNode) })
	return holds
}
