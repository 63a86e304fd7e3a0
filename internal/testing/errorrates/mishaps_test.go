package errorrates_test

import (
	"slices"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// mishap is an everyday fault that has nothing to do with the release.
type mishap struct {
	name   string
	length time.Duration
	local  bool // it has a place
	// begin starts the mishap, and returns what ends it. The node is its place.
	begin func(*node) (end func())
}

const (
	long   = 30 * time.Minute // longer than a deadline and the bake time together
	medium = 12 * time.Minute // longer than two deadlines
)

// quickZone is a mishap in a cluster without minReadySeconds, where one node follows the other within seconds.
const quickZone = "quick-zone"

var mishaps = []mishap{
	{"full-disk", long, true, obstruct(obstacles{pullError: noSpace})},
	{"disk-pressure", long, true, obstruct(obstacles{pressure: true})},
	{"credentials", long, true, obstruct(obstacles{pullError: unauthorized})},
	{"no-room", long, true, obstruct(obstacles{noRoom: true})},
	{"no-room-ever", step, true, (*node).stayFull},
	{"flaky-pod", long, true, (*node).restartEveryFewMinutes},
	{"not-ready", time.Minute, true, (*node).loseRuntime},
	{"not-ready-late", time.Minute, true, (*node).loseRuntimeUnnoticed},
	{"reboot", 3 * time.Minute, true, func(n *node) func() { n.loseContact(); return n.boot }},
	{"removal", time.Minute, true, func(n *node) func() { n.remove(); return n.addSuccessor }},
	{"zone", medium, true, (*node).loseZone},
	{"spread-zone", medium, true, (*node).loseSpreadZone},
	{quickZone, medium, true, (*node).loseSpreadZone},
	{"deleted-pod", step, true, (*node).deletePod},
	{"refused-create", long, true, (*node).refuseCreates},
	{"slow-removal", medium, true, (*node).deleteSlowly},

	{"backend", medium, false, onAll((*node).loseBackend)},
	{"shared-config", long, false, onAll((*node).spoilSharedConfig)},
	{"flapping", long, false, (*node).flapInTurn},
	{"backend-blip", 2 * time.Minute, false, onAll((*node).restartTwice)},
	{"backend-probe", medium, false, onAll((*node).failProbe)},
	{"registry", 4 * time.Minute, false, onAll(obstruct(obstacles{pullError: registryDown}))},
	{"rate-limit", 2 * time.Minute, false, onAll(obstruct(obstacles{pullError: rateLimit}))},
	{"dns", 2 * time.Minute, false, onAll(obstruct(obstacles{pullError: dnsDown}))},
	{"no-route", 2 * time.Minute, false, onAll(obstruct(obstacles{pullError: noRoute}))},
	{"all-replaced", 3 * time.Minute, false, onAll(func(n *node) func() { n.addSuccessor(); return n.remove })},
	{"scale-to-zero", medium, false, onAll(func(n *node) func() { n.remove(); return n.addSuccessor })},
	{"program-restart", 2 * time.Minute, false, func(n *node) func() { n.stopProgram(); return n.restartProgram }},
	{"rollout-restart", step, false, edit(restartTemplate, nil)},
	{"same-template", step, false, edit(applyAgain, nil)},
	{"policy-removed", 2 * time.Minute, false, edit(removePolicy, restorePolicy)},
}

func obstruct(o obstacles) func(*node) func() {
	return func(n *node) func() {
		n.setObstacles(o)
		return func() { n.setObstacles(obstacles{}) }
	}
}

func onAll(begin func(*node) func()) func(*node) func() {
	return func(n *node) func() { return onEach(n.nodes, begin) }
}

func onEach(nodes []*node, begin func(*node) func()) func() {
	var ends []func()
	for _, n := range slices.Clone(nodes) {
		ends = append(ends, begin(n))
	}
	return func() {
		for _, end := range ends {
			end()
		}
	}
}

// restartEveryFewMinutes crashes the daemon of any version. A pod that is older than the release has done so for hours.
func (n *node) restartEveryFewMinutes() func() {
	if d := n.daemon; d != nil && d.image == oldImage && n.crash() {
		n.editStatus(func(s *corev1.PodStatus) { s.ContainerStatuses[0].RestartCount = 40 })
	}
	for at := step; at < long; at += 4 * time.Minute {
		n.after(at, func() { n.crashBriefly() })
	}
	return func() {}
}

// crashBriefly restarts the container without a backoff.
func (n *node) crashBriefly() {
	if n.daemon != nil {
		n.daemon.backoff = 0
	}
	n.crash()
}

// restartTwice begins at another second on each node.
func (n *node) restartTwice() func() {
	first := n.dice.between(0, 30*time.Second)
	n.after(first, n.crashBriefly)
	n.after(first+time.Minute, n.crashBriefly)
	return func() {}
}

// loseRuntime restarts the container twice. The kubelet reports the first crash before the node is NotReady.
func (n *node) loseRuntime() func() {
	n.crashBriefly()
	n.after(step, func() { n.cluster.SetNodeHealth(n.name, fake.NotReady) })
	n.after(4*step, n.crashBriefly)
	return func() { n.cluster.SetNodeHealth(n.name, fake.Healthy) }
}

// loseRuntimeUnnoticed is loseRuntime with both crashes before the node is NotReady.
func (n *node) loseRuntimeUnnoticed() func() {
	n.crashBriefly()
	n.after(2*step, func() { n.crash() })
	n.after(3*step, func() { n.cluster.SetNodeHealth(n.name, fake.NotReady) })
	return func() { n.cluster.SetNodeHealth(n.name, fake.Healthy) }
}

// loseZone cuts off a third of the nodes, which update one after the other. The containers continue to run.
func (n *node) loseZone() func() {
	ordered := n.inOrder()
	return n.cutOff(func(other *node) int { return slices.Index(ordered, other) * zones / len(ordered) })
}

// cutOff interrupts the network of the zone of the node.
func (n *node) cutOff(zoneOf func(*node) int) func() {
	zone := slices.DeleteFunc(n.inOrder(), func(other *node) bool { return zoneOf(other) != zoneOf(n) })
	return onEach(zone, func(n *node) func() {
		if n.rule.quick { // before the last pod has started
			n.loseContact()
		} else {
			n.after(n.dice.between(0, 20*time.Second), func() { n.loseContact() })
		}
		return n.reconnect
	})
}

func (n *node) deletePod() func() {
	if n.daemon != nil {
		require.NoError(n.tb, fake.Delete[*corev1.Pod](n.cluster, n.daemon.key, metav1.DeleteOptions{}))
	}
	return func() {}
}

// loseBackend lets every version crash in a loop.
func (n *node) loseBackend() func() { return n.crashAllVersions(medium) }

func (n *node) crashAllVersions(length time.Duration) func() {
	n.after(n.dice.between(0, 30*time.Second), func() {
		n.roughUntil = n.now + length
		n.crash()
	})
	return func() { n.roughUntil = 0 }
}

func (n *node) failProbe() func() {
	set := func(fails bool) {
		n.failsProbe = fails
		n.directKubelet()
	}
	n.after(n.dice.between(0, 30*time.Second), func() { set(true) })
	return func() { set(false) }
}

// edit changes the DaemonSet at the beginning, and at the end unless that function is nil.
func edit(begin, end func(*trial, *appsv1.DaemonSet)) func(*node) func() {
	return func(n *node) func() {
		n.edit(begin)
		return func() {
			if end != nil {
				n.edit(end)
			}
		}
	}
}

func (t *trial) edit(change func(*trial, *appsv1.DaemonSet)) {
	_, err := fake.Edit(t.cluster, key, func(ds *appsv1.DaemonSet) { change(t, ds) })
	require.NoError(t.tb, err)
}

func restartTemplate(t *trial, ds *appsv1.DaemonSet) {
	metav1.SetMetaDataAnnotation(&ds.Spec.Template.ObjectMeta, "kubectl.kubernetes.io/restartedAt", t.now.String())
}

// applyAgain does what a deploy tool does that replaces the object. It removes the annotations of the user.
func applyAgain(t *trial, ds *appsv1.DaemonSet) {
	manifest := t.newDaemonSet()
	manifest.Spec.Template.Spec.Containers[0].Image = ds.Spec.Template.Spec.Containers[0].Image
	ds.Annotations, ds.Spec = manifest.Annotations, manifest.Spec
}

func removePolicy(_ *trial, ds *appsv1.DaemonSet) { delete(ds.Annotations, policy.Annotation) }

func restorePolicy(t *trial, ds *appsv1.DaemonSet) {
	metav1.SetMetaDataAnnotation(&ds.ObjectMeta, policy.Annotation, t.rule.policy)
}
