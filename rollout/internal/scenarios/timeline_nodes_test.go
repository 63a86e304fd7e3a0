package scenarios_test

import (
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/rollout"
)

// runKubelets writes only the pods that change, so that the Planner does not evaluate the other nodes again.
func (l *timeline) runKubelets() {
	for _, name := range slices.Sorted(maps.Keys(l.pods)) {
		old := l.pods[name]
		node := l.nodes[old.Spec.NodeName]
		if node == nil {
			continue
		}
		p, outage := *old, rollout.Outage(node)
		switch {
		case outage != nil && outage.Status == corev1.ConditionUnknown:
			l.setReady(&p, corev1.ConditionFalse)
		case p.DeletionTimestamp != nil && node.Name != l.stuck:
			l.removePod(name)
			continue
		case p.Status.Phase == corev1.PodFailed:
		case p.Labels[daemonset.PullLabel] == "":
			l.runContainer(&p)
		default:
			p.Status = l.pull(&p)
		}
		if !reflect.DeepEqual(&p.Status, &old.Status) {
			l.putPod(&p)
		}
	}
}

// runContainer gives a pod the status that the test has chosen for it:
//
//   - "ready", or "unready" for a container that runs
//   - "flaps", which is ready for 20 seconds of each minute
//   - "restarts", for a container that starts again at once
//   - "exits", with one restart in each step, or "crash" with three
//   - "pending", without a container
//   - "Failed: REASON" for a pod that the kubelet ends
//   - "REASON" or "REASON: MESSAGE" for a container that waits
func (l *timeline) runContainer(p *corev1.Pod) {
	spec, status := p.Spec.Containers[0], l.status(p)
	c := corev1.ContainerStatus{Name: spec.Name, ContainerID: spec.Image, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(l.now)}}}
	if old := p.Status.ContainerStatuses; len(old) > 0 {
		if c.RestartCount = old[0].RestartCount; old[0].State.Running != nil && old[0].ContainerID == c.ContainerID {
			c.State = old[0].State
		}
	}
	crashLoop := corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}}
	switch word, detail, _ := strings.Cut(status, ": "); word {
	case "ready", "unready", "flaps":
		c.Ready = word == "ready" || word == "flaps" && l.now.Second() < 20
	case "restarts":
		c.RestartCount++
		c.State.Running = &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(l.now)}
	case "exits":
		c.RestartCount, c.State = min(c.RestartCount+1, 9), crashLoop
	case "crash":
		c.RestartCount, c.State = min(c.RestartCount+3, 9), crashLoop
	case "pending":
		p.Status = corev1.PodStatus{Phase: corev1.PodPending}
		return
	case "Failed":
		p.Status.Phase, p.Status.Reason = corev1.PodFailed, detail
		l.setReady(p, corev1.ConditionFalse)
		return
	default:
		c.State = corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: word, Message: detail}}
	}
	p.Status.Phase, p.Status.ContainerStatuses = corev1.PodRunning, []corev1.ContainerStatus{c}
	if c.Ready {
		l.setReady(p, corev1.ConditionTrue)
	} else {
		l.setReady(p, corev1.ConditionFalse)
	}
}

// setReady sets the Ready condition. A pod that has never been ready has had that condition since its creation.
func (l *timeline) setReady(p *corev1.Pod, ready corev1.ConditionStatus) {
	since := metav1.NewTime(l.now)
	switch c := p.Status.Conditions; {
	case len(c) > 0 && c[0].Status == ready:
		return
	case len(c) == 0 && ready == corev1.ConditionFalse:
		since = p.CreationTimestamp
	}
	p.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: ready, LastTransitionTime: since}}
}

// runGate opens the gate "drained" on a request, and releases a node once its pod is ready.
func (l *timeline) runGate() {
	for _, name := range slices.Sorted(maps.Keys(l.pods)) {
		p := l.pods[name]
		node, token := l.nodes[p.Spec.NodeName], p.Labels[rollout.RequestLabel]
		switch health, _ := rollout.HealthOf(p, 0, l.now); {
		case l.gateIsDown || node == nil || node.Labels["drained"] == token:
		case token != "":
			l.label(node.Name, "drained", token)
		case health == rollout.Available:
			l.endGate(node.Name)
		}
	}
}

// statusOn gives the pods of v2 on one node a status for some time. All other pods are ready.
func (l *timeline) statusOn(node, status string, d time.Duration) {
	end := l.now.Add(d)
	l.status = func(p *corev1.Pod) string {
		if p.Spec.NodeName == node && p.Spec.Containers[0].Image == "v2" && !l.now.After(end) {
			return status
		}
		return "ready"
	}
}

func pullDone() corev1.PodStatus {
	return corev1.PodStatus{Phase: corev1.PodFailed, ContainerStatuses: []corev1.ContainerStatus{{ImageID: "pulled"}}}
}

func pullError(reason, message string) corev1.PodStatus {
	waiting := &corev1.ContainerStateWaiting{Reason: reason, Message: message}
	return corev1.PodStatus{Phase: corev1.PodPending, ContainerStatuses: []corev1.ContainerStatus{{Name: "agent", State: corev1.ContainerState{Waiting: waiting}}}}
}

func pullRejected(reason string) corev1.PodStatus {
	return corev1.PodStatus{Phase: corev1.PodFailed, Reason: reason}
}

// pullsEndIn gives the pull pods of these nodes a status, or those of all nodes.
func (l *timeline) pullsEndIn(status corev1.PodStatus, nodes ...string) {
	l.pull = func(p *corev1.Pod) corev1.PodStatus {
		if len(nodes) == 0 || slices.Contains(nodes, p.Spec.NodeName) {
			return status
		}
		return pullDone()
	}
}
