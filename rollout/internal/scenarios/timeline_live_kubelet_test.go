package scenarios_test

import (
	"slices"
	"strconv"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/clusterapi/trim"
	"github.com/daemonplan/daemonplan/daemonset"
)

const restartedAt = "kubectl.kubernetes.io/restartedAt"

// version is a pod template of a live timeline. Templates with the same image are the same release.
type version struct{ image, restart string }

func (v version) String() string { return v.image + v.restart }

func specOf(ds *appsv1.DaemonSet) version {
	return version{ds.Spec.Template.Spec.Containers[0].Image, ds.Spec.Template.Annotations[restartedAt]}
}

func (v version) writeTo(ds *appsv1.DaemonSet) {
	ds.Spec.Template.Spec.Containers[0].Image, ds.Spec.Template.Annotations = v.image, nil
	if v.restart != "" {
		ds.Spec.Template.Annotations = map[string]string{restartedAt: v.restart}
	}
}

// defect says why a pod never becomes ready. It crashes after each start, or lacks its image.
type defect uint8

const (
	noDefect defect = iota
	ofRelease
	ofMishap
)

// podTruth is what really happens on a node. The zero value means that it has no pod.
type podTruth struct {
	name                        string // an update in place changes it too
	version                     version
	defect                      defect
	started, ready, terminating bool
	noImage                     bool
}

func (p *podTruth) works() bool { return p.ready && !p.terminating }

// daemon is what a kubelet knows about its pod, which starts after ten seconds, and terminates in five.
type daemon struct {
	podTruth
	pod, node string
	pulls     bool // it is a pull pod
	container corev1.ContainerStatus
	failures  int       // in a row, for the back-off
	due       time.Time // of the next step of the kubelet; zero means never
}

func (l *liveTimeline) daemonOf(pod string) *daemon {
	return &l.daemons[slices.IndexFunc(l.daemons, func(d daemon) bool { return d.pod == pod })]
}

// truthOn returns the pod of a node. During a surge, that is the oldest pod that does not terminate, and spare is the next one.
func (l *liveTimeline) truthOn(node string) (pod, spare podTruth) {
	for i := range l.daemons {
		switch d := &l.daemons[i]; {
		case d.node != node, d.pulls:
		case pod.name == "", pod.terminating && !d.terminating:
			pod = d.podTruth
		case !d.terminating:
			spare = d.podTruth
		}
	}
	return pod, spare
}

func (l *liveTimeline) admit(p *corev1.Pod, node string) {
	d := daemon{node: node, pulls: p.Labels[daemonset.PullLabel] != ""}
	if !d.pulls {
		l.requireRoom(node)
		p.Name = "agent-" + strconv.Itoa(l.serial)
	}
	l.create(p, node)
	d.pod, d.container = p.Name, corev1.ContainerStatus{Name: p.Spec.Containers[0].Name, State: waitsFor("ContainerCreating")}
	d.version.restart = p.Annotations[restartedAt] // a trimmed pod lacks it, and no patch changes it
	l.takeTemplate(&d)
	l.report(&d)
	l.daemons = append(l.daemons, d)
	slices.SortStableFunc(l.daemons, func(a, b daemon) int { return strings.Compare(a.node, b.node) })
}

func (l *liveTimeline) requireRoom(node string) {
	last, spare := l.truthOn(node)
	if surge := l.planner.DaemonSet().Spec.UpdateStrategy.RollingUpdate.MaxSurge; surge != nil && surge.IntVal > 0 {
		last = spare
	}
	if last.name != "" {
		panic("too many pods on " + node)
	}
}

// takeTemplate decides what a new pod does, or one that was updated in place.
func (l *liveTimeline) takeTemplate(d *daemon) {
	p := l.pods[d.pod]
	v := version{p.Spec.Containers[0].Image, d.version.restart}
	d.podTruth = podTruth{name: p.Name + "@" + p.ResourceVersion, version: v, noImage: slices.Contains(l.missingImages, v.image)}
	d.failures, d.due = 0, l.now.Add(10*time.Second)
	if l.isFlawed(v) {
		d.defect = ofRelease
	} else if d.node == l.badNode {
		d.defect = ofMishap
	}
}

func (l *liveTimeline) isFlawed(v version) bool {
	return slices.Contains(l.badImages, v.image) || slices.Contains(l.missingImages, v.image)
}

// patchPod leaves the status alone, so a pod with a new image looks ready until the next step of its kubelet.
func (l *liveTimeline) patchPod(name string, patch []byte) {
	l.patch(name, patch)
	l.publish(l.pods[name])
	if d := l.daemonOf(name); d.version.image != l.pods[name].Spec.Containers[0].Image {
		l.takeTemplate(d)
	}
}

func (l *liveTimeline) terminate(d *daemon) {
	p, grace := *l.pods[d.pod], int64(30)
	p.DeletionTimestamp, p.DeletionGracePeriodSeconds = &metav1.Time{Time: l.now.Add(30 * time.Second)}, &grace
	d.terminating, d.due = true, l.now.Add(5*time.Second)
	l.publish(&p)
}

func (l *liveTimeline) runDaemons() {
	for i := range l.daemons {
		switch d := &l.daemons[i]; {
		case !l.hasCome(d.due):
		case d.node == l.deadNode:
			d.due = time.Time{}
		case d.terminating:
			l.remove(d)
		case d.noImage:
			l.failPull(d)
		case d.pulls:
			l.endPull(d)
		case d.started && d.container.State.Running != nil:
			l.crash(d)
		default:
			l.start(d)
		}
	}
	l.daemons = slices.DeleteFunc(l.daemons, func(d daemon) bool { return d.pod == "" })
}

// remove also deletes the pull pods that the pod owns, as the garbage collector does.
func (l *liveTimeline) remove(d *daemon) {
	for i := range l.daemons {
		if o := &l.daemons[i]; o.pulls && !o.terminating && l.pods[o.pod].OwnerReferences[0].Name == d.pod {
			l.terminate(o)
		}
	}
	if l.removePod(d.pod); l.stock != nil {
		l.stock.RemovePod(types.NamespacedName{Namespace: "demo", Name: d.pod})
		l.stockWake = l.now
	}
	*d = daemon{}
}

// failPull alternates between the error and its back-off.
func (l *liveTimeline) failPull(d *daemon) {
	next := corev1.ContainerStateWaiting{Reason: "ErrImagePull", Message: "rpc error: code = NotFound desc = " + d.version.image + ": not found"}
	d.due = l.now.Add(10 * time.Second)
	if last := d.container.State.Waiting; last != nil && last.Reason == next.Reason {
		d.failures++
		d.due = l.now.Add(backOff(d.failures))
		next.Reason, next.Message = "ImagePullBackOff", "Back-off pulling image: ErrImagePull: "+next.Message
	}
	d.container.State = corev1.ContainerState{Waiting: &next}
	l.report(d)
}

func (l *liveTimeline) endPull(d *daemon) {
	p := *l.pods[d.pod]
	p.Status, d.due = pullDone(), time.Time{}
	l.publish(&p)
}

func (l *liveTimeline) start(d *daemon) {
	c := &d.container
	if c.State.Terminated != nil {
		c.LastTerminationState = c.State
	}
	if c.ContainerID != "" {
		c.RestartCount++
	}
	if !d.started {
		d.failures = 0 // pulls have their own back-off
	}
	c.ContainerID = "runtime://" + strconv.Itoa(l.serial)
	c.State = corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(l.now)}}
	if d.started, d.ready, d.due = true, d.defect == noDefect, (time.Time{}); !d.ready {
		d.due = l.now.Add(5 * time.Second)
	}
	l.report(d)
}

// crash ends a running container. Only a repeated crash shows a back-off.
func (l *liveTimeline) crash(d *daemon) {
	c, started := &d.container, d.container.State.Running.StartedAt
	if l.now.Sub(started.Time) > 10*time.Minute {
		d.failures = 0
	}
	c.State = corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{
		ExitCode: 1, Reason: "Error", StartedAt: started, FinishedAt: metav1.NewTime(l.now),
	}}
	if d.failures > 0 {
		c.LastTerminationState, c.State = c.State, waitsFor("CrashLoopBackOff")
	}
	d.ready, d.due = false, l.now.Add(backOff(d.failures))
	d.failures++
	l.report(d)
}

func backOff(failures int) time.Duration { return min(5*time.Second<<min(failures, 6), 5*time.Minute) }

func waitsFor(reason string) corev1.ContainerState {
	return corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason}}
}

// report writes the status of a pod.
func (l *liveTimeline) report(d *daemon) {
	p, ready := *l.pods[d.pod], corev1.ConditionFalse
	if d.container.Ready = d.ready; d.ready {
		ready = corev1.ConditionTrue
	}
	if p.Status.Phase = corev1.PodPending; d.container.ContainerID != "" {
		p.Status.Phase = corev1.PodRunning
	}
	p.Status.ContainerStatuses = []corev1.ContainerStatus{d.container}
	l.setReady(&p, ready)
	l.publish(&p)
}

func (l *liveTimeline) publish(p *corev1.Pod) {
	p = trimmed([]*corev1.Pod{p}, trim.Object)[0]
	if l.hasGate {
		l.gateWake = earlier(l.gateWake, l.now.Add(2*time.Second))
	}
	if l.putPod(p); l.stock != nil {
		l.stock.PutPod(p)
		l.stockWake = l.now
	}
}
