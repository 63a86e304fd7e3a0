package errorrates_test

import (
	"fmt"
	"strconv"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/clusterapi/fake"
)

const (
	pools, zones = 5, 3
	poolLabel    = "example.com/pool"

	noticeTime   = 50 * time.Second // until the node controller notices a silent kubelet
	shutdownTime = 30 * time.Second
	bootTime     = 20 * time.Second
)

// nodeState is the true state of a machine. The Node object can show it later.
type nodeState uint8

const (
	up nodeState = iota
	booting
	shuttingDown
	silent
)

// node is the truth about one machine. It directs the kubelet and the node controller of package fake.
type node struct {
	*trial
	name             string
	slot, generation int // a replacement has the same slot, and therefore the same pool and zone
	dice             dice
	state            nodeState
	behavior         fake.PodBehavior
	pullBehavior     fake.PodBehavior // of a pull pod
	daemon           *daemon          // nil without a pod
	obstacles

	sick, latent  bool          // see profile
	full          bool          // on such a node, pods stay Pending instead of crashing
	roughUntil    time.Duration // the daemon crashes until then, because something that it needs is late after a boot
	failsProbe    bool          // the daemon runs, but is not ready
	oldFailsProbe bool          // the same, with the old image only
	unlucky       bool          // see fewNodes
	harmed        bool
}

// addNode creates a node with a random name, so that the order of the names says nothing about pools and zones.
func (t *trial) addNode(slot, generation int, ready corev1.ConditionStatus) *node {
	d := t.dice(fmt.Sprint("node ", slot, generation))
	n := &node{trial: t, name: fmt.Sprintf("n%012x", d.Uint64()>>16), slot: slot, generation: generation, dice: d, unlucky: d.chance(unluckyShare)}
	t.nodes[slot], t.byName[n.name] = n, n
	_, err := fake.Create(t.cluster, &corev1.Node{
		ObjectMeta: metav1.ObjectMeta{Name: n.name, Labels: map[string]string{
			poolLabel: strconv.Itoa(slot % pools), corev1.LabelTopologyZone: strconv.Itoa(slot % zones),
		}},
		Status: corev1.NodeStatus{Conditions: []corev1.NodeCondition{
			{Type: corev1.NodeReady, Status: ready, LastTransitionTime: metav1.NewTime(t.cluster.Now())},
		}},
	})
	require.NoError(t.tb, err)
	return n
}

func (n *node) drawDefects() {
	n.sick, n.latent, n.full = n.dice.chance(n.profile.sick), n.dice.chance(n.profile.latent), n.dice.chance(0.5)
	if n.sick {
		n.saw("sick node")
	} else if n.latent {
		n.saw("latent node")
	}
}

func (n *node) saw(noise string) {
	n.noise[noise]++
	n.logf("%s: %s", n.name, noise)
}

// works reports whether the node can run the daemon.
func (n *node) works() bool { return n.state == up && !n.sick }

func (n *node) enter(state nodeState) {
	n.state = state
	n.directKubelet()
}

// directKubelet tells the kubelet of package fake what happens next to the pod.
func (n *node) directKubelet() {
	b, pull := fake.PodBehavior{Outcome: n.daemonOutcome()}, fake.PodBehavior{Outcome: n.pullOutcome()}
	switch n.state {
	case silent:
		b = fake.PodBehavior{Outcome: fake.NeverStarts, Hangs: true}
		pull = b
	case shuttingDown:
		b.Outcome, pull.Outcome = fake.Rejected, fake.Rejected
	case up, booting:
	}
	if b != n.behavior || pull != n.pullBehavior { // because each call visits all pods
		n.behavior, n.pullBehavior = b, pull
		n.cluster.SetPodBehaviorOn(n.name, fake.PodBehavior{}) // the kubelet asks behaviorOf again
	}
}

func (n *node) daemonOutcome() fake.Outcome {
	switch d := n.daemon; {
	case d == nil:
	case d.blocked, d.hindered:
		return fake.NeverStarts
	case d.crashed, n.failsProbe, n.oldFailsProbe && d.image == oldImage, n.hasProbe && n.crashesAtOnce():
		return fake.NeverReady
	}
	return fake.Runs
}

func (t *trial) behaviorOf(pod *corev1.Pod) fake.PodBehavior {
	n := t.byName[pod.Spec.NodeName]
	switch {
	case !isPull(pod):
		return n.behavior
	case pod.Spec.Containers[0].Image == oldImage && n.pullBehavior == fake.PodBehavior{Outcome: fake.NeverStarts}:
		return fake.PodBehavior{} // the node has this image
	}
	return n.pullBehavior
}

// loseContact silences the kubelet. It reports whether the node was up.
func (n *node) loseContact() bool {
	if n.state != up {
		return false
	}
	n.fallSilent()
	return true
}

func (n *node) fallSilent() {
	n.enter(silent)
	n.after(noticeTime, func() {
		if n.state == silent {
			n.cluster.SetNodeHealth(n.name, fake.Unreachable)
		}
	})
}

// powerOff stops the machine, in half of the cases gracefully, and calls next after a time. It reports whether the node was up.
func (n *node) powerOff(length time.Duration, next func()) bool {
	if n.state != up {
		return false
	}
	n.after(length, next)
	if n.dice.chance(0.5) {
		return n.loseContact()
	}
	n.enter(shuttingDown)
	n.cluster.SetNodeHealth(n.name, fake.NotReady)
	n.after(step, n.terminatePod)
	n.after(shutdownTime, n.fallSilent)
	return true
}

// boot starts the machine. One boot in ten is rough.
func (n *node) boot() {
	if n.dice.chance(0.1) {
		n.roughUntil = n.now + 70*time.Second
		n.saw("rough boot")
	}
	if d := n.daemon; d != nil && d.started {
		d.crashed, d.backoff = true, 0
	}
	n.enter(booting)
	n.cluster.SetNodeHealth(n.name, fake.NotReady)
	n.after(bootTime, n.reconnect)
}

func (n *node) reconnect() {
	n.enter(up)
	n.cluster.SetNodeHealth(n.name, fake.Healthy)
	if d := n.daemon; d != nil && d.crashed {
		n.restart()
	} else if d != nil && d.started {
		n.scheduleFailure()
	}
}

// replace deletes the node. A new one joins a minute later.
func (n *node) replace() {
	n.remove()
	n.after(time.Minute, n.addSuccessor)
}

func (n *node) remove() {
	n.enter(silent)
	require.NoError(n.tb, fake.Delete[*corev1.Node](n.cluster, types.NamespacedName{Name: n.name}, metav1.DeleteOptions{}))
}

func (n *node) addSuccessor() {
	next := n.addNode(n.slot, n.generation+1, corev1.ConditionFalse)
	next.saw("new node")
	next.drawDefects()
	next.boot()
}
