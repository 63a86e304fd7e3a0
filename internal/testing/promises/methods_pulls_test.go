package promises_test

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
)

// This file adds a registry and pull pods to the cluster.

// pullState is the result of a pull.
type pullState int

const (
	unseen pullState = iota // by the kubelet
	pulled
	pulling
	imageError
	registryError // or an error of the network or the node
	rejected      // by the kubelet
)

func (s pullState) String() string {
	return [...]string{"unseen", "pulled", "pulling", "imageError", "registryError", "rejected"}[s]
}

// pull is a pull pod. It never changes once it is stored.
type pull struct {
	node     string
	owner    types.UID
	template *template
	created  int
	state    pullState
	since    int // of the state
	object   *corev1.Pod
}

var pullErrors = map[pullState][]string{
	imageError: {
		`rpc error: code = NotFound desc = failed to pull and unpack image "registry.example.com/agent:v503": not found`,
		`reading manifest v1 in registry.example.com/agent: manifest unknown`,
		`failed to authorize: failed to fetch anonymous token: unexpected status: 401 Unauthorized`,
	},
	registryError: {
		`failed to resolve reference: unexpected status from HEAD request to https://registry.example.com/v2/: 503 Service Unavailable`,
		`failed to do request: Head "https://registry.example.com/v2/": dial tcp 192.0.2.1:443: i/o timeout`,
		`failed to copy: httpReadSeeker: failed open: unexpected status code: 429 Too Many Requests`,
		`failed to extract layer: write /var/lib/containerd/tmpmounts/agent: no space left on device`,
		`pull QPS exceeded`,
	},
}

// fetch starts or continues the pull of an image. Without the methods, each pod pulls anew, and that takes no time.
func (c *cluster) fetch(n *node, t *template) pullState {
	end, started := n.images[t]
	switch {
	case t.behavior == badTag:
		return imageError
	case c.now < c.registryDownUntil && (!started || !c.methods):
		return registryError
	case !c.methods:
		return pulled
	case !started:
		end = c.now + pick(c.dice, 0, 0, 0, 0, minute, 2*minute)
		n.images[t] = end
	}
	if c.now < end {
		return pulling
	}
	return pulled
}

func (c *cluster) hasImage(n *node, t *template) bool {
	end, started := n.images[t]
	return started && end <= c.now
}

// runPulls collects only the pull pods of removed nodes, so the program must delete all others.
func (c *cluster) runPulls() {
	for _, p := range c.pulls {
		switch n := c.node(p.node); {
		case n == nil:
			if c.chance(50) {
				c.pulls = replace(c.pulls, p, nil)
			}
		case n.fault == up && n.state != unreachable && p.state != pulled && p.state != rejected:
			c.setPull(p, c.nextPullState(p, n))
		}
	}
}

func (c *cluster) nextPullState(p *pull, n *node) pullState {
	switch blocked := c.now < n.blockedUntil; {
	case blocked && n.obstacle == rejected:
		if c.saw("a rejected pull", p.state == unseen) {
			return rejected
		}
	case blocked && !c.hasImage(n, p.template):
		return n.obstacle
	}
	return c.fetch(n, p.template)
}

func (c *cluster) setPull(old *pull, state pullState) {
	if state == old.state && (pullErrors[state] == nil || c.chance(90)) { // the kubelet alternates between two reasons
		return
	}
	p, o := *old, *old.object
	o.ResourceVersion, o.Status = c.nextVersion(), c.renderPull(state)
	if p.state, p.object = state, &o; state != old.state {
		p.since = c.now
	}
	c.pulls = replace(c.pulls, old, &p)
}

func (c *cluster) renderPull(state pullState) corev1.PodStatus {
	s, phase := corev1.ContainerStatus{Name: "agent"}, corev1.PodPending
	switch {
	case state == rejected:
		return corev1.PodStatus{Phase: corev1.PodFailed, Reason: pick(c.dice, "OutOfpods", "Evicted"), Message: "Pod was rejected"}
	case state == pulling:
		s.State.Waiting = &corev1.ContainerStateWaiting{Reason: "ContainerCreating"}
	case state != pulled:
		s.State.Waiting = &corev1.ContainerStateWaiting{Reason: "ErrImagePull", Message: pick(c.dice, pullErrors[state]...)}
		if w := s.State.Waiting; c.chance(50) {
			w.Reason, w.Message = "ImagePullBackOff", `Back-off pulling image "agent": ErrImagePull: `+w.Message
		}
	case c.saw("a pull with CRI-O", c.chance(50)):
		s.State.Waiting = &corev1.ContainerStateWaiting{Reason: "CreateContainerError"}
	default:
		c.saw("a pull with containerd", true)
		s.ImageID, s.State.Terminated, phase = "digest", &corev1.ContainerStateTerminated{Reason: "StartError"}, corev1.PodFailed
	}
	return corev1.PodStatus{Phase: phase, ContainerStatuses: []corev1.ContainerStatus{s}}
}

// refreshPulls updates the cache of pull pods, and returns how often the DaemonSet was enqueued.
func (p *program) refreshPulls(old []*pull) int {
	added, object := p.newPulls, func(q *pull) *corev1.Pod { return q.object }
	p.cache.pulls, p.newPulls = p.pulls, nil
	return sendEvents(nil, added, object, p.mapper.Pod) + sendEvents(slices.Concat(old, added), p.pulls, object, p.mapper.Pod)
}

// removeObstacles acts only if the status names the problem, so no update ends otherwise. In an undo, the user expects that
// a full node or quota delays nothing.
func (u *user) removeObstacles(n *node) {
	oneOfMany := u.phase() == "StillBroken" && u.status.WhyLeftOut(n.name) == "Tolerated"
	named := slices.Contains(u.status.NeedHelp, n.name) && u.status.Stalled || oneOfMany
	if u.saw("a named obstacle", named && u.now < n.blockedUntil && (n.obstacle != rejected || !u.status.undoes)) {
		n.blockedUntil = longAgo
	}
	if u.saw("a named refusal", u.status.Stalled && u.now < u.quotaFullUntil && !u.status.undoes && strings.Contains(u.status.Message, "exceeded quota")) {
		u.quotaFullUntil = longAgo
	}
}
