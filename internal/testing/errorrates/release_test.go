package errorrates_test

import (
	"time"

	"github.com/daemonplan/daemonplan/clusterapi/fake"
)

const (
	oldImage = "registry.example/agent:old"
	newImage = "registry.example/agent:new"
)

// release says what the new image does. Only the nodes know it.
type release struct {
	name             string
	breaks           func(*node) bool // nil for a good release
	earliest, latest time.Duration    // how long a container runs first; a trial draws one time for all nodes
	killsNode        bool             // otherwise the container crashes
	staysDown        bool             // no autoscaler replaces a killed node
	breaksNetwork    bool             // the crash makes the node NotReady, as with a network plugin
	pullError        string           // if it is not empty, the container never starts
}

var (
	good      = release{name: "good"}
	crash     = release{name: "crash", breaks: everyNode}
	lateCrash = release{name: "late-crash", breaks: everyNode, earliest: 2 * time.Minute, latest: 8 * time.Minute}
	killsNode = release{name: "kills-node", breaks: everyNode, earliest: 10 * time.Second, latest: 3 * time.Minute, killsNode: true}
	onePool   = release{name: "one-pool", breaks: firstPool}
	fewNodes  = release{name: "few-nodes", breaks: func(n *node) bool { return n.unlucky }}

	releases = []release{good, crash, lateCrash, killsNode, onePool, fewNodes}
)

// disguised are bad releases that look like the faults for which the policy has an excuse.
var disguised = []release{
	{name: "network", breaks: everyNode, breaksNetwork: true},
	{name: "network-pool", breaks: firstPool, breaksNetwork: true},
	{name: "kills-pool", breaks: firstPool, earliest: 10 * time.Second, latest: 3 * time.Minute, killsNode: true},
	{name: "kills-late", breaks: everyNode, earliest: 6 * time.Minute, latest: 9 * time.Minute, killsNode: true},
	{name: "kills-after-bake", breaks: everyNode, earliest: 11 * time.Minute, latest: 15 * time.Minute, killsNode: true},
	{name: "too-large", breaks: everyNode, pullError: noSpace},
	{name: "no-image", breaks: everyNode, pullError: notFound},
	{name: "no-image-pool", breaks: firstPool, pullError: noPlatform},
}

// unluckyShare is the probability that fewNodes breaks a node.
const unluckyShare = 0.05

func everyNode(*node) bool { return true }

func firstPool(n *node) bool { return n.slot%pools == 0 }

func (r release) isGood() bool { return r.breaks == nil }

// ensureUnluckyNode lets fewNodes break at least one working node, because the release would otherwise be good.
func (t *trial) ensureUnluckyNode() {
	var last *node
	for _, n := range t.nodes {
		if n.works() && !n.latent {
			if last = n; n.unlucky {
				return
			}
		}
	}
	if last != nil {
		last.unlucky = true
	}
}

// strike lets the bad release take effect on a node. An autoscaler replaces a killed node after some minutes.
func (n *node) strike() {
	n.noteHarm()
	if n.release.breaksNetwork {
		n.after(2*step, func() { n.showNetwork(fake.NotReady) })
	}
	if !n.release.killsNode {
		n.crash()
	} else if n.loseContact() && !n.release.staysDown {
		n.after(n.dice.between(3*time.Minute, 20*time.Minute), n.replace)
	}
}

func (n *node) noteHarm() {
	if !n.harmed {
		n.harmed = true
		n.harm++
		n.logf("%s: harmed", n.name)
	}
}

// showNetwork sets the health of a running node, if the daemon is its network plugin.
func (n *node) showNetwork(health fake.Health) {
	if n.release.breaksNetwork && n.state == up && n.daemon != nil && n.runsBadRelease() == (health == fake.NotReady) {
		n.cluster.SetNodeHealth(n.name, health)
	}
}
