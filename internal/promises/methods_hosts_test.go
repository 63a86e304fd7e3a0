package promises_test

import (
	"fmt"
	"reflect"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// host is what really happens on a node.
type host struct {
	crio      bool
	images    map[string]int // when each pull ends
	fullUntil int            // the kubelet rejects pull pods
	prepared  string         // the token for which the gate program has drained the node
	taken     bool           // the program has stopped the daemon, and none has worked since
	wasBroken bool           // an old pod was unready, so the node can count as sick
}

type container struct {
	id, image       string // the image is empty while no container runs
	started, starts int
	lagsUntil       int // the status is old
}

func (p *pod) image() string   { return p.object.Spec.Containers[0].Image }
func (p *pod) request() string { return p.object.Labels[requestLabel] }
func (p *pod) isPull() bool    { return p.object.Labels[pullLabel] != "" }

// daemonOn returns the daemon pod that is not terminating; nil if there is none.
func (s *store) daemonOn(name string) *pod {
	return find(s.pods, func(p *pod) bool { return p.node == name && p.template != nil && p.deleted == 0 })
}

// serves reports whether the pod really works, and is not about to stop.
func (w *world) serves(p *pod) bool {
	return p != nil && p.deleted == 0 && w.containers[p.process].image == p.image() &&
		p.template.behavior != neverReady && w.now >= p.unreadyUntil && w.node(p.node).state == up && p.node != w.sick
}

func (w *world) hasImage(node, image string) bool {
	end, ok := w.hosts[node].images[image]
	return ok && end <= w.now
}

// pull starts or continues a pull. It returns why the container waits, or nil.
func (w *world) pull(p *pod) *corev1.ContainerStateWaiting {
	if find(w.templates, func(t *template) bool { return t.image() == p.image() }).behavior == badTag {
		return &corev1.ContainerStateWaiting{Reason: "ImagePullBackOff"}
	}
	if images := w.hosts[p.node].images; images[p.image()] == 0 {
		images[p.image()] = w.now + pick(w.dice, 0, 20, 2*minute)
	}
	if !w.hasImage(p.node, p.image()) {
		return &corev1.ContainerStateWaiting{Reason: "ContainerCreating"}
	}
	return nil
}

func (w *world) runHosts() {
	for _, p := range w.pods {
		switch {
		case w.node(p.node).state != up:
			if p.ready {
				w.setStatus(p, p.object.Status.ContainerStatuses[0], false)
			}
		case p.deleted != 0:
			if w.chance(70) {
				w.pods = replace(w.pods, p, nil)
			}
		case p.isPull():
			w.runPull(p)
		default:
			w.runDaemon(p)
		}
	}
}

// runPull has no garbage collector, so the program must delete each pull pod.
func (w *world) runPull(p *pod) {
	h, old := w.hosts[p.node], p.object.Status
	if old.Phase == corev1.PodFailed {
		return
	}
	s := corev1.PodStatus{Phase: corev1.PodFailed}
	if !w.saw("a rejected pull", old.Phase == "" && w.now < h.fullUntil) {
		c := corev1.ContainerStatus{Name: "agent"}
		switch c.State.Waiting = w.pull(p); {
		case c.State.Waiting != nil:
			s.Phase = corev1.PodPending
		case w.saw("a pull with CRI-O", h.crio):
			s.Phase, c.State.Waiting = corev1.PodPending, &corev1.ContainerStateWaiting{Reason: "CreateContainerError"}
		default:
			w.saw("a pull with containerd", true)
			c.ImageID, c.State.Terminated = "digest", &corev1.ContainerStateTerminated{Reason: "StartError"}
		}
		s.ContainerStatuses = []corev1.ContainerStatus{c}
	}
	if !reflect.DeepEqual(old, s) {
		w.change(p, func(p *pod) { p.object.Status = s })
	}
}

// runDaemon stops a container before it starts the next one. Meanwhile, the status shows the old one as ready.
func (w *world) runDaemon(p *pod) {
	c := w.containers[p.process]
	if c.image != "" && c.image != p.image() {
		c.image, c.lagsUntil = "", w.now+pick(w.dice, 0, 20, 2*minute)
	}
	waiting := w.pull(p)
	if c.image == "" && waiting == nil && w.now >= c.lagsUntil {
		c.id, c.image, c.started, c.starts = w.nextVersion(), p.image(), w.now, c.starts+1
		if w.now > 0 && w.chance(30) {
			c.lagsUntil = w.now + 20
		}
	}
	if w.serves(p) {
		w.noteService(p)
	}
	if w.now < c.lagsUntil {
		w.saw("a dead container that looks ready", c.image == "" && p.ready)
		return
	}
	s := corev1.ContainerStatus{Name: "agent", Image: "another-tag", ImageID: "digest", ContainerID: c.id, RestartCount: int32(max(c.starts-1, 0))}
	if s.State.Waiting = waiting; waiting == nil {
		s.State.Running, s.Ready = &corev1.ContainerStateRunning{StartedAt: at(c.started)}, w.serves(p)
	}
	w.setStatus(p, s, s.Ready)
}

func (w *world) setStatus(p *pod, s corev1.ContainerStatus, ready bool) {
	statuses := []corev1.ContainerStatus{s}
	if ready == p.ready && reflect.DeepEqual(statuses, p.object.Status.ContainerStatuses) {
		return
	}
	w.change(p, func(p *pod) {
		if p.ready != ready {
			p.ready, p.since = ready, w.now
		}
		p.object.Status = p.render("", nil).Status
		p.object.Status.ContainerStatuses = statuses
	})
}

// runGates is the gate program. After an update, it keeps the node until a daemon works there.
func (w *world) runGates() {
	for _, n := range w.nodes {
		h, p, value := w.hosts[n.name], w.daemonOn(n.name), n.gate
		w.saw("a held node that is down", n.state != up && value != "")
		switch {
		case n.state != up || p == nil || w.chance(30):
		case p.request() == "":
			if !h.taken || w.serves(p) {
				value, h.prepared = "", ""
			}
		case value == "working":
			value, h.prepared = p.request(), p.request()
			if pull := find(w.podsOn(n.name), (*pod).isPull); w.saw("a drained pull pod", pull != nil) {
				w.evict(pull)
			}
		case value != p.request():
			value, h.prepared = "working", ""
		}
		w.changeNode(n, func(n *node) { n.gate = value })
	}
}

func (w *world) runAnalysis() {
	for _, p := range w.pods {
		if !w.spec.rules.analysis || p.template != w.spec.template || !w.serves(p) || w.chance(60) {
			continue
		}
		label := failedLabel
		if p.template.behavior != badMetrics {
			label, w.proven[p.template] = passedLabel, with(w.proven[p.template], p.node)
		}
		if p.object.Labels[label] != p.hash {
			w.change(p, func(p *pod) { p.object.Labels[label] = p.hash })
		}
	}
}

// runStock does what kube-controller-manager does for the strategy OnDelete.
func (w *world) runStock() {
	if status := w.spec.object.Status; status.ObservedGeneration < w.spec.object.Generation {
		w.numberRevision()
		status.ObservedGeneration = w.spec.object.Generation
		w.putStatus(status)
	}
	for _, n := range w.nodes {
		if find(w.pods, func(p *pod) bool { return p.node == n.name && p.template != nil }) == nil {
			w.create(n.name, &corev1.Pod{Spec: w.spec.template.render().Spec, ObjectMeta: metav1.ObjectMeta{
				Namespace: key.Namespace, Name: "agent-" + w.nextVersion(), OwnerReferences: w.owners(),
				Labels: map[string]string{"app": "agent", hashLabel: w.currentRevision().Labels[hashLabel]},
			}})
		}
	}
}

func (w *world) String() string {
	var b strings.Builder
	for _, n := range w.nodes {
		fmt.Fprintf(&b, "\n%s %s state=%d gate=%s serves=%t", n.name, n.zone, n.state, n.gate, w.serves(w.daemonOn(n.name)))
		for _, p := range w.podsOn(n.name) {
			fmt.Fprintf(&b, " [%s %s pull=%t ready=%t deleted=%d %s]", p.image(), p.object.Status.Phase, p.isPull(), p.ready, p.deleted, p.request())
		}
	}
	return b.String()
}
