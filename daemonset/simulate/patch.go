package simulate

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/strategicpatch"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/rollout"
)

func methodWrites(plan daemonset.Plan) int {
	return len(plan.Pulls) + len(plan.Requests) + len(plan.Updates)
}

// applyMethod applies the pulls, the requests and the updates in place.
func (s *simulation) applyMethod(plan daemonset.Plan) (err error) {
	for _, c := range plan.Pulls {
		s.createPull(c)
	}
	for _, r := range plan.Requests {
		err = errors.Join(err, s.patch(s.pods[r.Pod.Name], r.Patch))
		if r.Token != "" {
			s.addEvent(s.pods[r.Pod.Name], Requested, "")
		}
	}
	for _, u := range plan.Updates {
		p := s.pods[u.Pod.Name]
		stopped := s.now + s.duration(stopTime, p)
		p.node.created++
		p.number, p.restarting = p.node.created, true
		err = errors.Join(err, s.patch(p, u.Patch))
		s.update(p, func(obj *corev1.Pod) { obj.Generation = max(obj.Generation, 1) + 1 })
		s.addEvent(p, Patched, u.Reason)
		s.tasks = slices.DeleteFunc(s.tasks, func(t task) bool { return t.pod == p }) // they were for the old containers
		s.schedule(stopped+s.pullDuration(p)+s.duration(startTime, p), p, (*simulation).start)
	}
	return err
}

// patch applies a strategic merge patch. For labels and annotations, a JSON merge patch has the same effect.
func (s *simulation) patch(p *pod, patch []byte) error {
	s.countWrite("pods", "patch")
	var patched corev1.Pod
	text, err := json.Marshal(p.obj)
	if err == nil {
		text, err = strategicpatch.StrategicMergePatch(text, patch, &patched)
	}
	if err == nil {
		err = json.Unmarshal(text, &patched)
	}
	if err != nil {
		return fmt.Errorf("simulate: patch of the pod %s: %w", p.obj.Name, err)
	}
	s.update(p, func(obj *corev1.Pod) {
		obj.Labels, obj.Annotations, obj.Spec = patched.Labels, patched.Annotations, patched.Spec
	})
	return nil
}

// reportContainers gives new IDs to the patched containers. With inPlace, it also adds missing statuses, because a patch needs them.
func (s *simulation) reportContainers(p *pod) {
	if !p.restarting && (!s.policy.Rules.Method.InPlace || len(p.obj.Status.ContainerStatuses) > 0) {
		return
	}
	running := corev1.ContainerStatus{
		ContainerID: "simulated://0", Ready: true,
		State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(s.clock())}},
	}
	p.restarting = false
	s.update(p, func(obj *corev1.Pod) {
		status, patch := obj.Status.DeepCopy(), rollout.PatchOf(obj)
		if len(status.ContainerStatuses) == 0 {
			status.InitContainerStatuses, status.ContainerStatuses = statusesOf(obj.Spec.InitContainers, running), statusesOf(obj.Spec.Containers, running)
		}
		if patch != nil {
			restartPatched(status.InitContainerStatuses, patch, running.State)
			restartPatched(status.ContainerStatuses, patch, running.State)
		}
		obj.Status = *status
	})
}

// assumeContainers lets ready pods without container statuses be patched. Only a snapshot that no kubelet wrote has such pods.
func (s *simulation) assumeContainers() {
	for _, n := range s.nodes {
		for _, p := range n.pods {
			if health, _ := s.health(p); health != rollout.NotReady {
				s.reportContainers(p)
			}
		}
	}
}

func restartPatched(statuses []corev1.ContainerStatus, patch *rollout.Patch, state corev1.ContainerState) {
	for _, old := range patch.Containers {
		for i := range statuses {
			if c := &statuses[i]; c.Name == old.Name && old.ID != "" {
				c.ContainerID, c.RestartCount, c.Ready, c.State = old.ID+"1", old.Restarts+1, true, state
				c.ImageID = old.ImageID + "1"
			}
		}
	}
}

// statusesOf returns the same status for each container.
func statusesOf(containers []corev1.Container, status corev1.ContainerStatus) (statuses []corev1.ContainerStatus) {
	for i := range containers {
		status.Name = containers[i].Name
		statuses = append(statuses, status)
	}
	return statuses
}
