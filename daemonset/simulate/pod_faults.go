package simulate

import (
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset/internal/method"
	"github.com/daemonplan/daemonplan/rollout"
)

const (
	crashes     = 3                // of a pod that crashes now and then; a limit lets the simulation end
	restartTime = 10 * time.Second // after the first crash; the kubelet doubles it after each one
	unreadyTime = 30 * time.Second // of an outdated pod that is briefly not ready
)

// isStable reports whether a pod has the stable template of keepStable. The faults of the new template do not apply to it.
func (s *simulation) isStable(p *pod) bool {
	return (p.number > 0 || s.policy.Rules.KeepStable) && !s.isUpdated(p)
}

// hasFault reports whether a fault of the new template occurs on the node of a pod.
func (s *simulation) hasFault(p *pod, rate float64, fault purpose) bool {
	return !p.original && happens(rate, random(s.options.Seed, fault, p.node.obj.Name, 0)) && !s.isStable(p)
}

func (s *simulation) hasCrashImage(p *pod) bool {
	isUsed := func(image string) bool { return slices.Contains(method.Images(&p.obj.Spec), image) }
	return slices.ContainsFunc(strings.Fields(s.options.Model.CrashImages), isUsed)
}

// scheduleCrash schedules the next crash of a ready pod.
func (s *simulation) scheduleCrash(p *pod) {
	if p.restarts < crashes {
		between := DurationRange{Min: 30 * time.Second, Max: 2 * time.Minute}
		s.schedule(s.now+between.pick(random(s.options.Seed, crashTime, p.node.obj.Name, int(p.restarts))), p, (*simulation).crash)
	}
}

// crash stops the container of a pod, until the kubelet restarts it.
func (s *simulation) crash(p *pod) bool {
	if !p.canRun() {
		return false
	}
	p.node.result.Broken = true
	s.setStatus(p, corev1.PodRunning, corev1.ConditionFalse)
	s.addEvent(p, Crashed, "")
	s.schedule(s.now+restartTime<<p.restarts, p, (*simulation).restart)
	return true
}

func (s *simulation) restart(p *pod) bool {
	if !p.canRun() {
		return false
	}
	p.restarts++
	p.node.result.Broken = p.restarts < crashes
	s.update(p, func(obj *corev1.Pod) {
		if c := slices.Clone(obj.Status.ContainerStatuses); len(c) > 0 && c[0].ContainerID != "" { // a patch needs the IDs
			c[0].RestartCount++
			obj.Status.ContainerStatuses = c
			return
		}
		obj.Status.ContainerStatuses = []corev1.ContainerStatus{{RestartCount: p.restarts}}
		if len(obj.Spec.Containers) > 0 {
			obj.Status.ContainerStatuses[0].Name = obj.Spec.Containers[0].Name
		}
	})
	s.scheduleCrash(p)
	return s.becomeReady(p)
}

// scheduleUnready selects the outdated pods that are briefly not ready.
func (s *simulation) scheduleUnready() {
	for _, n := range s.nodes {
		if !happens(s.options.Model.UnreadyRate, random(s.options.Seed, podIsUnready, n.obj.Name, 0)) {
			continue
		}
		for _, p := range n.pods {
			if !s.isUpdated(p) {
				s.schedule(s.timeInPeriod(unreadyStart, n.obj.Name, 0), p, (*simulation).becomeUnready)
			}
		}
	}
}

func (s *simulation) becomeUnready(p *pod) bool {
	if health, _ := s.health(p); health == rollout.NotReady || !p.canRun() {
		return false
	}
	s.setStatus(p, corev1.PodRunning, corev1.ConditionFalse)
	s.addEvent(p, NotReady, "")
	s.schedule(s.now+unreadyTime, p, (*simulation).becomeReady)
	return true
}
