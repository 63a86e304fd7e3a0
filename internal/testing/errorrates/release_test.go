package errorrates_test

import (
	"time"

	"github.com/daemonplan/daemonplan/clusterapi/fake"
)

const (
	oldImage      = "registry.example/agent:old"
	newImage      = "registry.example/agent:new"
	rejectedImage = "registry.example/agent:rejected" // see release.follows
)

// release says what the new image does. Only the nodes know it.
type release struct {
	name             string
	breaks           func(*node) bool // nil for a good release
	earliest, latest time.Duration    // how long a container runs first; a trial draws one time for all nodes
	killsNode        bool             // otherwise the container crashes
	staysDown        bool             // no autoscaler replaces a killed node
	network          networkLoss
	pullError        string // if it is not empty, the container never starts
	isWrong          bool   // the pod is ready, but harms its node

	follows      *release    // fails first, so that this release is its hotfix; usually nil
	spoilsCanary func(*node) // gives the first canary a fault that only a new pod shows; usually nil
}

// networkLoss says for how long a crash makes the node NotReady, as it does with a network plugin.
type networkLoss uint8

const (
	noLoss       networkLoss = iota
	untilNextPod             // only if the release causes the crash
	untilRestart             // in every version
)

var (
	good      = release{name: "good"}
	crash     = release{name: "crash", breaks: everyNode}
	lateCrash = release{name: "late-crash", breaks: everyNode, earliest: 2 * time.Minute, latest: 8 * time.Minute}
	killsNode = release{name: "kills-node", breaks: everyNode, earliest: 10 * time.Second, latest: 3 * time.Minute, killsNode: true}
	onePool   = release{name: "one-pool", breaks: firstPool}
	fewNodes  = release{name: "few-nodes", breaks: func(n *node) bool { return n.unlucky }}
	noImage   = release{name: "no-image", breaks: everyNode, pullError: notFound}
	private   = release{name: "private-image", breaks: everyNode, pullError: unauthorized}

	networkFlapsPool = release{name: "network-flaps-pool", breaks: firstPool, earliest: step, latest: 3 * time.Minute, network: untilRestart}
	goodNetwork      = release{name: "good-network", network: untilRestart}

	killsAfterBake   = release{name: "kills-after-bake", breaks: everyNode, earliest: 11 * time.Minute, latest: 15 * time.Minute, killsNode: true}
	crashesAfterBake = release{name: "crashes-after-bake", breaks: everyNode, earliest: 11 * time.Minute, latest: 15 * time.Minute}

	releases = []release{good, crash, lateCrash, killsNode, onePool, fewNodes}
)

// disguised are bad releases that look like the faults for which the policy has an excuse.
var disguised = []release{
	{name: "network", breaks: everyNode, network: untilNextPod},
	{name: "network-pool", breaks: firstPool, network: untilNextPod},
	{name: "network-flaps", breaks: everyNode, earliest: step, latest: 3 * time.Minute, network: untilRestart},
	networkFlapsPool,
	{name: "late-crash-pool", breaks: firstPool, earliest: step, latest: 3 * time.Minute}, // the same without its disguise
	{name: "kills-pool", breaks: firstPool, earliest: 10 * time.Second, latest: 3 * time.Minute, killsNode: true},
	{name: "kills-late", breaks: everyNode, earliest: 6 * time.Minute, latest: 9 * time.Minute, killsNode: true},
	killsAfterBake,
	crashesAfterBake,
	{name: "too-large", breaks: everyNode, pullError: noSpace},
	noImage,
	{name: "no-image-pool", breaks: firstPool, pullError: noPlatform},
}

// hotfixes come right after a release that has failed, with no undo between them. In the last ones, a node was the cause.
var hotfixes = []release{
	good.after(crash), crash.after(crash), lateCrash.after(crash), noImage.after(crash),
	good.after(lateCrash), crash.after(lateCrash), lateCrash.after(lateCrash),
	good.after(noImage), crash.after(noImage), lateCrash.after(noImage), noImage.after(noImage),
	good.after(private), lateCrash.after(private), private.after(private),
	good.after(release{name: "latent-node", spoilsCanary: func(n *node) { n.latent, n.full = true, false }}),
	good.after(release{name: "credentials", spoilsCanary: func(n *node) { n.pullError = unauthorized }}),
}

func (r release) after(failed release) release {
	r.name, r.follows = r.name+"-after-"+failed.name, &failed
	return r
}

// unluckyShare is the probability that fewNodes breaks a node.
const unluckyShare = 0.05

func everyNode(*node) bool { return true }

func firstPool(n *node) bool { return n.slot%pools == 0 }

func (r release) isGood() bool { return r.breaks == nil }

// releaseOf returns what an image does.
func (t *trial) releaseOf(image string) *release {
	switch image {
	case newImage:
		return &t.release
	case rejectedImage:
		return t.release.follows
	}
	return &good
}

// timeToFailure returns how long a container of the release runs. It is the same on all nodes.
func (t *trial) timeToFailure(r *release) time.Duration {
	return t.dice("release").between(r.earliest, r.latest)
}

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
	r := n.daemon.release
	if r.network == untilNextPod {
		n.after(2*step, n.loseNetwork)
	}
	if !r.killsNode {
		n.crash()
	} else if n.loseContact() && !r.staysDown {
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

// loseNetwork makes a running node NotReady, unless it has got a working network plugin meanwhile.
func (n *node) loseNetwork() {
	if n.state != up || n.daemon == nil {
		return
	}
	if n.daemon.crashed || n.runsBadRelease() {
		n.cluster.SetNodeHealth(n.name, fake.NotReady)
	}
}

// restoreNetwork makes a running node ready, if the daemon is its network plugin and repairs the network when it starts.
func (n *node) restoreNetwork() {
	switch {
	case n.state != up, n.release.network == noLoss:
	case n.release.network == untilRestart, !n.runsBadRelease():
		n.cluster.SetNodeHealth(n.name, fake.Healthy)
	}
}
