package errorrates_test

import (
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/placement"
)

// daemon is the truth about the pod on a node. It adds crash loops and pull errors, which package fake does not have.
type daemon struct {
	key      types.NamespacedName
	image    string
	release  *release
	doomed   bool // the node was latent when it got the pod
	blocked  bool // the container cannot start
	hindered bool // the same, for as long as the node has its obstacles
	started  bool // the container has started at least once
	crashed  bool // the container waits for its restart
	ended    bool // the pod is terminating or has failed
	since    time.Duration
	backoff  time.Duration // before the next restart
	schedule int           // counts the calls of next
}

// podChanged follows what the Driver and package fake do to the pods.
func (t *trial) podChanged(old, pod *corev1.Pod) {
	last := pod
	if pod == nil {
		last = old
	}
	name, _ := placement.TargetNode(last)
	switch n := t.byName[name]; {
	case isPull(last):
		n.reportPull(pod)
	case old == nil:
		n.admit(pod)
	case n.daemon == nil || n.daemon.key.Name != last.Name:
	case pod == nil:
		n.daemon = nil
	case pod.DeletionTimestamp != nil || pod.Status.Phase == corev1.PodFailed:
		if !n.daemon.ended && n.daemon.image == oldImage && n.state == up {
			t.lastProgress = t.now
		}
		n.daemon.ended = true
	case pod.Status.Phase == corev1.PodRunning && !n.daemon.started:
		n.daemon.started, n.daemon.since = true, t.now
		if n.daemon.release.isWrong {
			n.noteHarm()
		}
		n.scheduleFailure()
	}
}

func (n *node) admit(pod *corev1.Pod) {
	d := &daemon{
		key: types.NamespacedName{Namespace: pod.Namespace, Name: pod.Name}, image: pod.Spec.Containers[0].Image,
		doomed: n.latent, blocked: n.full && (n.sick || n.latent),
	}
	n.daemon, d.release = d, n.releaseOf(d.image)
	n.meetObstacles()
	n.restoreNetwork()
	if !d.blocked && d.image == newImage && n.state == up && n.dice.chance(n.profile.pullErrors) {
		n.saw("pull error")
		d.blocked = true
		n.next(step, func() { n.report(waiting("ErrImagePull"), 0) })
		n.after(step+n.dice.between(10*time.Second, 40*time.Second), func() {
			d.blocked = false
			n.directKubelet()
		})
	}
	n.directKubelet()
}

// next sets the next event of the container, and cancels the previous one. The event occurs only if the node is up.
func (n *node) next(delay time.Duration, event func()) {
	d := n.daemon
	d.schedule++
	schedule := d.schedule
	n.after(delay, func() {
		if n.daemon == d && d.schedule == schedule && !d.ended && n.state == up {
			event()
		}
	})
}

func (n *node) failsInEveryVersion() bool { return n.sick || n.daemon.doomed || n.now < n.roughUntil }

func (n *node) runsBadRelease() bool {
	return !n.daemon.release.isGood() && !n.dormant && n.daemon.release.breaks(n)
}

func (n *node) crashesAtOnce() bool {
	return n.failsInEveryVersion() || n.runsBadRelease() && n.timeToFailure(n.daemon.release) == 0
}

// scheduleFailure decides what happens to a running container.
func (n *node) scheduleFailure() {
	switch {
	case n.failsInEveryVersion():
		n.next(step, func() { n.crash() })
	case n.runsBadRelease():
		n.next(max(step, n.timeToFailure(n.daemon.release)), n.strike)
	}
	n.directKubelet()
}

// crash ends the container, and reports whether it was running. As in Kubernetes v1.37.2, the first restart is immediate.
// Later ones wait from ten seconds to five minutes, until the container has run for ten minutes.
func (n *node) crash() bool {
	d := n.daemon
	if n.state != up || d == nil || !d.started || d.crashed || d.ended {
		return false
	}
	if n.now-d.since > 10*time.Minute {
		d.backoff = 0
	}
	d.crashed = true
	n.directKubelet()
	now := n.cluster.Now()
	n.report(corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{
		ExitCode: 1, Reason: "Error", StartedAt: metav1.NewTime(now.Add(d.since - n.now)), FinishedAt: metav1.NewTime(now),
	}}, 0)
	if d.backoff > 0 {
		n.report(waiting("CrashLoopBackOff"), 0)
	}
	if n.release.network == untilRestart {
		n.after(step, n.loseNetwork)
	}
	n.next(max(step, d.backoff), n.restart)
	d.backoff = min(max(2*d.backoff, 10*time.Second), 5*time.Minute)
	return true
}

// restart starts the container again. Package fake then makes the pod ready, unless the readiness probe fails.
func (n *node) restart() {
	n.daemon.crashed, n.daemon.since = false, n.now
	n.report(corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(n.cluster.Now())}}, 1)
	n.restoreNetwork()
	n.scheduleFailure()
}

// showSickness breaks the running pod of a sick node. A full node evicts the pod, and never starts its replacement.
func (n *node) showSickness() {
	if n.full {
		require.NoError(n.tb, fake.Delete[*corev1.Pod](n.cluster, n.daemon.key, metav1.DeleteOptions{}))
	} else {
		n.crash()
	}
}

// terminatePod does what the kubelet does during a graceful shutdown.
func (n *node) terminatePod() {
	n.editStatus(func(s *corev1.PodStatus) { s.Phase, s.Reason = corev1.PodFailed, "Terminated" })
}

func waiting(reason string) corev1.ContainerState {
	return corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason}}
}

// report writes the state of the container, and adds to its restarts.
func (n *node) report(state corev1.ContainerState, restarts int32) {
	n.editStatus(func(s *corev1.PodStatus) {
		if len(s.ContainerStatuses) == 0 {
			s.ContainerStatuses = []corev1.ContainerStatus{{Name: key.Name, Image: n.daemon.image}}
		}
		c := &s.ContainerStatuses[0]
		if c.State.Terminated != nil {
			c.LastTerminationState = c.State
		}
		c.State = state
		c.RestartCount += restarts
	})
}

// editStatus makes the pod not ready, and changes its status.
func (n *node) editStatus(change func(*corev1.PodStatus)) {
	if n.daemon == nil {
		return
	}
	pod, err := fake.Get[*corev1.Pod](n.cluster, n.daemon.key)
	if apierrors.IsNotFound(err) {
		return
	}
	require.NoError(n.tb, err)
	change(&pod.Status)
	for i := range pod.Status.ContainerStatuses {
		pod.Status.ContainerStatuses[i].Ready = false
	}
	for i := range pod.Status.Conditions {
		if c := &pod.Status.Conditions[i]; c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue {
			c.Status, c.LastTransitionTime = corev1.ConditionFalse, metav1.NewTime(n.cluster.Now())
		}
	}
	_, err = fake.UpdateStatus(n.cluster, pod)
	require.NoError(n.tb, err)
}
