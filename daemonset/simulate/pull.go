package simulate

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/rollout"
)

// addImages records that the node has the images of a pod.
func (n *node) addImages(spec *corev1.PodSpec) { n.images = append(n.images, n.lacking(spec)...) }

// lacking returns the images of a pod that the node does not have.
func (n *node) lacking(spec *corev1.PodSpec) (images []string) {
	for _, containers := range [...][]corev1.Container{spec.InitContainers, spec.Containers} {
		for i := range containers {
			if !slices.Contains(n.images, containers[i].Image) {
				images = append(images, containers[i].Image)
			}
		}
	}
	return images
}

// pullDuration returns how long a pod waits for its images.
func (s *simulation) pullDuration(p *pod) time.Duration {
	if len(p.node.lacking(&p.obj.Spec)) == 0 {
		return 0
	}
	return s.duration(pullTime, &pod{node: p.node}) // the same with and without a pull pod
}

func (s *simulation) cannotPull(p *pod) bool {
	return happens(s.options.Model.PullFailureRate, random(s.options.Seed, pullFails, p.node.obj.Name, 0)) && len(p.node.lacking(&p.obj.Spec)) > 0
}

func setPullError(obj *corev1.Pod) {
	obj.Status.ContainerStatuses = statusesOf(obj.Spec.Containers, corev1.ContainerStatus{
		State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ImagePullBackOff"}},
	})
}

func (s *simulation) prePulls() bool {
	return (s.policy.Rules.Method.PrePull || s.policy.Rules.Method.InPlace) && !s.partial
}

func (s *simulation) isPull(obj *corev1.Pod) bool {
	ds, ok := daemonset.PullFor(obj)
	return ok && ds == s.result.DaemonSetRef
}

// loadImages finds the images that the nodes have, and the pull pods of the snapshot.
func (s *simulation) loadImages(pods []*corev1.Pod) {
	for _, n := range s.nodes {
		for _, p := range n.pods {
			if health, _ := s.health(p); health != rollout.NotReady || !s.isUpdated(p) || p.restarting || s.prePulls() {
				n.addImages(&p.obj.Spec)
			}
		}
	}
	for _, obj := range pods {
		if s.isPull(obj) {
			s.addPull(obj)
		}
	}
}

func (s *simulation) createPull(c daemonset.PodPull) {
	s.countWrite("pods", "create")
	obj := *c.Pod
	obj.UID, obj.CreationTimestamp = types.UID("simulated-"+obj.Name), metav1.NewTime(s.clock())
	s.each(func(planner *daemonset.Planner) { planner.PutPod(&obj) })
	s.addEvent(s.addPull(&obj), Pulling, "")
}

// addPull adds a pull pod and schedules its end. A pull of the snapshot that fails continues to fail.
func (s *simulation) addPull(obj *corev1.Pod) *pod {
	p := &pod{obj: obj, node: s.node(obj.Spec.NodeName)}
	s.pulls[obj.Name] = p
	switch state := rollout.PullStateOf(obj); {
	case p.terminating():
		s.scheduleChange(s.now, func() bool { return s.removePull(p) })
	case p.node == nil:
	case state == rollout.PullDone:
		p.node.addImages(&obj.Spec)
	case state == rollout.PullRunning:
		s.scheduleChange(obj.CreationTimestamp.Sub(s.result.Start)+s.pullDuration(p), func() bool { return s.endPull(p) })
	}
	return p
}

func (s *simulation) endPull(p *pod) bool {
	switch {
	case s.pulls[p.obj.Name] != p || p.node.removed() || !p.canRun():
		return false
	case len(s.check(p).Findings) > 0:
		p.rejected = true
		s.setStatus(p, corev1.PodFailed, corev1.ConditionFalse)
	case s.cannotPull(p):
		s.update(p, setPullError)
	default:
		p.node.addImages(&p.obj.Spec)
		s.update(p, func(obj *corev1.Pod) {
			obj.Status.Phase = corev1.PodFailed // its command does not exist
			obj.Status.ContainerStatuses = statusesOf(obj.Spec.Containers, corev1.ContainerStatus{ImageID: "simulated"})
		})
		s.addEvent(p, Pulled, "")
	}
	return true
}

// removePull deletes a pull pod. One without room stays and stands for all later ones, so that the simulation ends.
func (s *simulation) removePull(p *pod) bool {
	if p.rejected {
		s.update(p, func(obj *corev1.Pod) { obj.DeletionTimestamp = &metav1.Time{Time: s.clock()} })
		return false
	}
	delete(s.pulls, p.obj.Name)
	s.each(func(planner *daemonset.Planner) { planner.RemovePod(kube.KeyOf(p.obj)) })
	return true
}
