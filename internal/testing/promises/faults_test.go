package promises_test

import (
	corev1 "k8s.io/api/core/v1"
)

// behavior is what the pods of a template do.
type behavior string

const (
	good            behavior = "good"
	neverReady      behavior = "neverReady"
	failsOnOldNodes behavior = "failsOnOldNodes"
	crashes         behavior = "crashes"      // now and then
	flaps           behavior = "flaps"        // without a restart, and never for a deadline
	hurtsNode       behavior = "hurtsNode"    // until the pod is deleted
	wrecksNode      behavior = "wrecksNode"   // until a good pod runs
	killsKubelet    behavior = "killsKubelet" // until the user removes the pod
	badTag          behavior = "badTag"
	badMetrics      behavior = "badMetrics" // only the analysis notices
)

// disturb causes at most one fault.
func (c *cluster) disturb() {
	n := pick(c.dice, c.nodes...)
	if c.methods && c.disturbMethods(n) {
		return
	}
	isSick := n.state != up || count(c.podsOn(n.name), func(p *pod) bool { return !p.ready && c.now-p.created > minute }) > 0
	switch x := c.IntN(100); {
	case x < 8 && len(c.nodes) < 9:
		c.joinAny()
	case x < 12:
		n.fault = pick(c.dice, notReady, unreachable)
	case x < 16: // an eviction
		for _, p := range c.podsOn(n.name) {
			c.terminate(p)
		}
	case x < 20: // a service that the old pods need is briefly down
		for _, p := range filter(c.pods, func(p *pod) bool { return p.template != c.spec.template }) {
			p.unreadyUntil = max(p.unreadyUntil, c.now+2*minute)
		}
	case x < 22:
		c.registryDownUntil = c.now + 5*minute
	case x < 25:
		c.changeNode(n, func(n *node) { n.taint = pick(c.dice, corev1.TaintEffectNoSchedule, corev1.TaintEffectNoExecute) })
	case x < 28 && c.custom:
		c.changeNode(n, func(n *node) { n.held = true })
	case x < 45:
		c.changeNode(n, func(n *node) { n.fault, n.full, n.taint, n.held = up, false, "", false })
	case x < 47:
		for _, p := range c.podsOn(n.name) {
			p.hangs = true
		}
	case x < 48 && c.defects > 0:
		n.defect = neverReady
	case x < 49 && c.chance(50): // an outage of a zone
		for _, o := range filter(c.nodes, func(o *node) bool { return o.zone == n.zone }) {
			o.fault = unreachable
		}
	case x == 60, x == 61: // a service that all pods need is down
		c.backendDownUntil, c.backendCrashes = c.now+pick(c.dice, 1, 2, 4, 8)*minute, c.chance(50)
	case x == 62:
		n.full = true
	case x >= 97 || isSick && (n.defect == "" || c.chance(20)): // a spot node ends, or an autoscaler removes a node
		c.remove(n)
	}
}

func (c *cluster) remove(n *node) {
	if c.nodes = replace(c.nodes, n, nil); len(c.nodes) < 5 {
		c.join(n.wave, n.pool)
	}
}

// runKubelets computes the visible state of nodes and pods from the hidden one. It also collects the pods of removed nodes.
func (c *cluster) runKubelets() {
	for _, n := range c.nodes {
		if state := c.stateOf(n); state != n.state {
			c.changeNode(n, func(n *node) { n.state, n.since = state, c.now })
		}
	}
	for _, p := range c.pods {
		if n := c.node(p.node); n != nil {
			c.runPod(p, n)
		} else if c.chance(50) {
			c.pods = replace(c.pods, p, nil)
		}
	}
}

// endPods removes most terminating pods whose kubelet answers.
func (c *cluster) endPods() {
	for _, p := range filter(c.pods, func(p *pod) bool { return p.deleted != 0 && !p.hangs }) {
		if n := c.node(p.node); n != nil && n.state != unreachable && c.chance(60) {
			c.pods = replace(c.pods, p, nil)
		}
	}
}

func (c *cluster) stateOf(n *node) int {
	state := n.fault
	for _, p := range c.podsOn(n.name) {
		ran := p.runs
		p.runs = ran || n.fault == up && !n.full && c.now >= p.lagsUntil && c.fetch(n, p.template) == pulled
		switch b := p.template.behavior; {
		case !p.runs || n.slow && !ran:
		case b == good || b == wrecksNode:
			n.wrecked = b == wrecksNode
		case b == hurtsNode:
			state = max(state, notReady)
		case b == killsKubelet:
			state = unreachable
		}
	}
	if n.wrecked {
		return max(state, notReady)
	}
	return state
}

func (c *cluster) runPod(old *pod, n *node) {
	p, b := *old, old.template.behavior
	if c.saw("a dead container that looks ready", c.now < p.lagsUntil && n.state == up) {
		return
	}
	p.diskFull = !p.runs && n.fault == up && n.full
	p.cannotPull = p.diskFull || !p.runs && n.fault == up && c.fetch(n, p.template) > pulling
	p.ready = p.runs && c.now >= p.unreadyUntil && b != neverReady && (b != failsOnOldNodes || n.created > 0) &&
		(n.state == up || c.staysReady && (n.state == notReady || old.ready && n.since == c.now))
	if n.defect == neverReady || b == flaps && (c.now-p.created)/minute%3 == 0 && c.chance(85) { // two pods must not take turns for ever
		p.ready = false
	}
	if p.ready && (b == crashes || n.defect == crashes) && c.chance(35) {
		p.ready, p.restarts = false, p.restarts+1
	}
	if p.ready && c.saw("a backend outage", c.now < c.backendDownUntil) {
		if p.ready = false; c.backendCrashes {
			p.restarts++
		}
	}
	if p.ready != old.ready {
		p.since = c.now
	}
	if c.methods {
		c.runContainer(old, &p, n)
	}
	p.running = p.runs
	if p != *old {
		c.putPod(old, p)
	}
}
