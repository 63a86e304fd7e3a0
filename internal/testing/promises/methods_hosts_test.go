package promises_test

import (
	"maps"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"
)

// This file adds containers, a gate program and an analysis to the cluster.

// host is the part of a machine that the methods need.
type host struct {
	images       map[*template]int // when each pull ends
	obstacle     pullState         // what happens to pull pods here
	blockedUntil int               // when that ends
	prepared     string            // the token for which the gate program has drained the node
	taken        bool              // the program has stopped the daemon, and none has worked since
}

// marks are the labels and annotations that programs put on a pod.
type marks struct {
	request, passed, failed string
	annotations             *map[string]string // can be nil; a pointer keeps pods comparable
}

// container is what the kubelet reports. After a patch, it can differ from the truth in the other fields of the pod.
type container struct {
	born, patches   int
	running, shown  bool // shown is the Ready condition
	shownSince      int
	starts, started int
	oldStatus       *corev1.PodStatus // nil unless the kubelet has not reported since the patch
}

// disturbMethods causes at most one fault, and reports whether it has caused one.
func (c *cluster) disturbMethods(n *node) bool {
	switch x := c.IntN(100); {
	case x < 5:
		c.changeNode(n, func(n *node) { n.cordoned = !n.cordoned })
	case x < 7: // one old pod breaks, or all do
		for _, p := range filter(pick(c.dice, c.pods, c.podsOn(n.name)), func(p *pod) bool { return p.template != c.spec.template }) {
			p.unreadyUntil = never
		}
	case !c.obstacles:
		return false
	case x < 17:
		n.obstacle, n.blockedUntil = pick(c.dice, rejected, registryError), pick(c.dice, c.now+2*minute, never)
	case x < 20:
		n.obstacle, n.blockedUntil = pulling, c.now+12*minute
	case x < 25: // a mirror does not have the tag yet
		for _, o := range filter(c.nodes, func(o *node) bool { return o.blockedUntil < c.now }) {
			o.obstacle, o.blockedUntil = imageError, c.now+2*minute
		}
	case x < 28:
		c.quotaFullUntil = pick(c.dice, c.now+2*minute, never)
	default:
		return false
	}
	return true
}

// runContainer updates what the kubelet reports of a pod.
func (c *cluster) runContainer(old, p *pod, n *node) {
	if p.runs && !p.running {
		p.starts, p.started = p.starts+1, c.now
	}
	if p.restarts > old.restarts {
		p.starts, p.started = p.starts+1, c.now
	}
	p.running, p.oldStatus = p.runs, nil
	if shown := p.ready || p.patches > 0 && p.template.startupProbe && p.runs && n.state == up; shown != p.shown {
		p.shown, p.shownSince, p.since = shown, c.now, c.now
	}
	n.taken = n.taken && (!p.ready || p.deleted != 0)
}

// renderDetails adds what only the methods read.
func (c *cluster) renderDetails(p *pod) {
	o := p.object
	o.Spec, o.Generation = p.template.render().Spec, int64(p.patches)
	if o.Spec.NodeName = p.node; !c.oldPods {
		o.Generation++
	}
	o.Labels[requestLabel], o.Labels[passedLabel], o.Labels[failedLabel] = p.request, p.passed, p.failed
	if maps.DeleteFunc(o.Labels, func(_, value string) bool { return value == "" }); p.annotations != nil {
		o.Annotations = *p.annotations
	}
	if p.oldStatus != nil {
		o.Status = *p.oldStatus
		return
	}
	ready, s := &o.Status.Conditions[0], &o.Status.ContainerStatuses[0]
	if ready.LastTransitionTime = at(p.shownSince); p.shown {
		ready.Status = corev1.ConditionTrue
	}
	s.Name, s.Image, s.Ready, s.RestartCount = "agent", "another-tag", p.shown, int32(max(p.starts-1, 0))
	if p.starts > 0 {
		s.ImageID, s.ContainerID = "digest", p.name+"/"+strconv.Itoa(p.starts)
	}
	if p.running {
		s.State.Running = &corev1.ContainerStateRunning{StartedAt: at(p.started)}
	} else if !p.cannotPull {
		s.State.Waiting = &corev1.ContainerStateWaiting{Reason: "ContainerCreating"}
	}
}

// restart stops the container of a patched pod. Until the next one starts, the status shows the old one as ready.
func (c *cluster) restart(p *pod) {
	p.created, p.since, p.restarts, p.ready = c.now, c.now, 0, false
	p.patches, p.running, p.oldStatus = p.patches+1, false, &p.object.Status
	p.runs, p.unreadyUntil, p.lagsUntil = false, longAgo, c.now+pick(c.dice, 0, 0, minute, 2*minute)
}

func (p *program) runOtherPrograms() {
	p.runPulls()
	for _, n := range p.nodes {
		p.runGate(n)
	}
	if p.spec.rules.analysis {
		p.runAnalysis()
	}
}

// runGate is the gate program. After an update, it keeps the node until a daemon works there, or the node gets no daemon.
func (p *program) runGate(n *node) {
	daemon, value := find(p.pods, func(q *pod) bool { return q.node == n.name && q.deleted == 0 }), n.gate
	p.saw("a held node that is down", n.state != up && value != "")
	switch {
	case value == "" && (daemon == nil || daemon.request == ""), n.state == unreachable, p.chance(20):
	case daemon == nil:
		if !p.user.target().mayStartOn(n) {
			value, n.prepared = "", ""
		}
	case daemon.request == "":
		if !n.taken {
			value, n.prepared = "", ""
		}
	case value == "working":
		value, n.prepared = daemon.request, daemon.request
		p.pulls = slices.DeleteFunc(slices.Clone(p.pulls), func(q *pull) bool { return p.saw("a drained pull pod", q.node == n.name) })
	case value != daemon.request:
		value, n.prepared = "working", ""
	}
	p.changeNode(n, func(n *node) { n.gate = value })
}

func (c *cluster) runAnalysis() {
	for _, old := range c.pods {
		if old.template != c.spec.template || !old.ready || old.passed == old.hash || old.failed == old.hash || c.chance(60) {
			continue
		}
		p := *old
		if p.template.behavior == badMetrics {
			p.failed = p.hash
		} else {
			p.passed = p.hash
		}
		c.putPod(old, p)
	}
}
