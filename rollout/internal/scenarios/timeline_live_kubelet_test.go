package scenarios_test

import (
	"slices"
	"strconv"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/clusterapi/trim"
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

// defect says why a pod crashes after each start, without becoming ready.
type defect uint8

const (
	noDefect defect = iota
	ofRelease
	ofMishap
)

// podTruth is what really happens on a node. The zero value means that it has no pod.
type podTruth struct {
	name                        string
	version                     version
	defect                      defect
	started, ready, terminating bool
	loops                       bool // it waits after a repeated crash
}

func (p *podTruth) works() bool { return p.ready && !p.terminating }

// daemon is what a kubelet knows about its pod, which starts after ten seconds, and terminates in five.
type daemon struct {
	podTruth
	container corev1.ContainerStatus
	failures  int       // in a row, for the back-off
	due       time.Time // of the next step of the kubelet; zero means never
}

func (l *liveTimeline) daemonOn(node string) *daemon { return &l.daemons[node[len(node)-1]-'0'] }

func (l *liveTimeline) admit(p *corev1.Pod, node string) {
	d := l.daemonOn(node)
	if d.name != "" {
		panic("a second pod on " + node)
	}
	p.Name = "agent-" + strconv.Itoa(l.serial)
	l.create(p, node)
	d.name, d.version, d.due = p.Name, version{p.Spec.Containers[0].Image, p.Annotations[restartedAt]}, l.now.Add(10*time.Second)
	d.container = corev1.ContainerStatus{Name: p.Spec.Containers[0].Name, State: waitsFor("ContainerCreating")}
	if slices.Contains(l.badImages, d.version.image) {
		d.defect = ofRelease
	} else if node == l.badNode {
		d.defect = ofMishap
	}
	l.report(d)
}

func (l *liveTimeline) terminate(d *daemon) {
	p, grace := *l.pods[d.name], int64(30)
	p.DeletionTimestamp, p.DeletionGracePeriodSeconds = &metav1.Time{Time: l.now.Add(30 * time.Second)}, &grace
	d.terminating, d.due = true, l.now.Add(5*time.Second)
	l.publish(&p)
}

func (l *liveTimeline) runDaemons() {
	for i := range l.daemons {
		switch d := &l.daemons[i]; {
		case !l.hasCome(d.due):
		case d.terminating:
			if l.removePod(d.name); l.stock != nil {
				l.stock.RemovePod(types.NamespacedName{Namespace: "demo", Name: d.name})
				l.stockWake = l.now
			}
			*d = daemon{}
		case d.container.State.Running != nil:
			l.crash(d)
		default:
			l.start(d)
		}
	}
}

func (l *liveTimeline) start(d *daemon) {
	c := &d.container
	d.loops = false
	if c.State.Terminated != nil {
		c.LastTerminationState = c.State
	}
	if d.started {
		c.RestartCount++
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
	d.loops = d.failures > 0
	d.failures++
	l.report(d)
}

func backOff(failures int) time.Duration { return min(5*time.Second<<min(failures, 6), 5*time.Minute) }

func waitsFor(reason string) corev1.ContainerState {
	return corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason}}
}

// report writes the status of a pod.
func (l *liveTimeline) report(d *daemon) {
	p, ready := *l.pods[d.name], corev1.ConditionFalse
	if d.container.Ready = d.ready; d.ready {
		ready = corev1.ConditionTrue
	}
	if p.Status.Phase = corev1.PodPending; d.started {
		p.Status.Phase = corev1.PodRunning
	}
	p.Status.ContainerStatuses = []corev1.ContainerStatus{d.container}
	l.setReady(&p, ready)
	l.publish(&p)
}

func (l *liveTimeline) publish(p *corev1.Pod) {
	p = trimmed([]*corev1.Pod{p}, trim.Object)[0]
	if l.putPod(p); l.stock != nil {
		l.stock.PutPod(p)
		l.stockWake = l.now
	}
}
