package simulate

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/rollout"
)

// State is the state of a node, as far as the DaemonSet is concerned.
type State string

// The states, roughly from the end of a rollout to its beginning.
const (
	Updated  State = "Updated"  // an available updated pod
	Starting State = "Starting" // an updated pod that is not available yet
	Surging  State = "Surging"  // an available outdated pod and an updated pod
	Outdated State = "Outdated" // an available outdated pod
	Unready  State = "Unready"  // an outdated pod that is not available
	Stopping State = "Stopping" // only terminating pods
	Broken   State = "Broken"   // only failed and succeeded pods
	Missing  State = "Missing"  // no pod, although the node should run one
	Idle     State = "Idle"     // no pod, and the node should not run one
)

// States returns all states in the order of their declaration.
func States() []State {
	return []State{Updated, Starting, Surging, Outdated, Unready, Stopping, Broken, Missing, Idle}
}

// Available reports whether a node in this state has an available pod.
func (s State) Available() bool { return s == Updated || s == Surging || s == Outdated }

// node is a node with its pods of the DaemonSet.
type node struct {
	obj      *corev1.Node
	zone     int // index in Result.Zones
	eligible bool
	desired  bool // the node is eligible, or was so until a new pod took it down
	created  int  // number of pods that the simulation has created for the node
	pods     []*pod
	count    podCount // of pods
	result   Node
	share    share // that simulation.totals contains

	view  view // of the last census; zero if the node was removed
	stale bool // whether the node is in census.stale

	images    []string // that the node has pulled
	preparing string   // the last request that the gate program has seen

	rejections int      // of new pods, by the kubelet
	victims    []string // see Preemption.Pods
}

func compareNodes(a, b *node) int { return strings.Compare(a.obj.Name, b.obj.Name) }

// readiness returns the status of the Ready condition. A node without this condition counts as ready.
func (n *node) readiness() corev1.ConditionStatus {
	if c := kube.ReadyCondition(n.obj); c != nil {
		return c.Status
	}
	return corev1.ConditionTrue
}

// works reports whether the node is ready.
func (n *node) works() bool { return n.readiness() == corev1.ConditionTrue }

func (n *node) removed() bool { return n.result.Removed > 0 }

// kubeletWorks reports whether pods start and stop on the node.
func (n *node) kubeletWorks() bool { return n.readiness() != corev1.ConditionUnknown }

// complete reports whether an eligible node has one available updated pod and no other.
func (n *node) complete() bool {
	return n.eligible && len(n.pods) == 1 && n.count.updatedAvailable == 1
}

func (n *node) state() State {
	switch c := &n.count; {
	case c.outdatedAvailable > 0 && c.updated > 0:
		return Surging
	case c.updatedAvailable > 0:
		return Updated
	case c.outdatedAvailable > 0:
		return Outdated
	case c.updated > 0:
		return Starting
	case c.outdated > 0:
		return Unready
	case c.finished > 0:
		return Broken
	case len(n.pods) > 0:
		return Stopping
	case n.desired:
		return Missing
	}
	return Idle
}

// podCount counts the pods of a node. Terminating pods do not count.
type podCount struct {
	updated, updatedAvailable   int // without finished pods
	outdated, outdatedAvailable int // without finished pods
	finished, finishedUpdated   int

	// ready reports whether the controller counts the node as available. As in Kubernetes v1.37.2, a finished pod with
	// the condition Ready is enough.
	ready bool
}

// total returns the number of pods.
func (c *podCount) total() int { return c.updated + c.outdated + c.finished }

// available reports whether the node has an available pod that is not finished.
func (c *podCount) available() bool { return c.updatedAvailable+c.outdatedAvailable > 0 }

// surging reports whether the node has an outdated pod and an updated one that is not available yet.
func (c *podCount) surging() bool { return c.outdated > 0 && c.updated > c.updatedAvailable }

// countPods counts the pods of a node except those in deleted.
func (s *simulation) countPods(n *node, deleted []*pod) podCount {
	c := podCount{}
	for _, p := range n.pods {
		if p.terminating() || slices.Contains(deleted, p) {
			continue
		}
		health, _ := s.health(p)
		updated, available := s.countsAsUpdated(p, health), health == rollout.Available
		c.ready = c.ready || available
		switch {
		case p.finished():
			c.finished++
			c.finishedUpdated += toInt(updated)
		case updated:
			c.updated++
			c.updatedAvailable += toInt(available)
		default:
			c.outdated++
			c.outdatedAvailable += toInt(available)
		}
	}
	return c
}

// toInt returns 1 for true.
func toInt(b bool) int { //nolint:revive // the parameter is a value, not a control flag
	if b {
		return 1
	}
	return 0
}
