package daemonset

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset/internal/method"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// leftovers contains what a rollout.Method has written. It must be removed even if no policy applies any more.
type leftovers struct {
	pulls    podsByName // of this DaemonSet
	requests podsByName // pods of the DaemonSet with rollout.RequestLabel
}

// addPull adds the pod if it is a pull pod of the DaemonSet, and reports whether it is.
func (c *cluster) addPull(obj *corev1.Pod) bool {
	if ds, ok := PullFor(obj); !ok || ds != c.ds.ref {
		return false
	}
	c.leftovers.pulls.add(obj)
	c.markNamed(obj.Spec.NodeName)
	return true
}

func (c *cluster) addRequest(obj *corev1.Pod) {
	if obj.Labels[rollout.RequestLabel] != "" {
		c.leftovers.requests.add(obj)
	}
}

func (c *cluster) removeLeftover(obj *corev1.Pod) {
	if c.leftovers.pulls.remove(obj) {
		c.markNamed(obj.Spec.NodeName)
	}
	c.leftovers.requests.remove(obj)
}

// canCleanUp reports whether this program knows which requests and pull pods the update still needs.
func (c *cluster) canCleanUp() bool {
	switch {
	case c.problem.Reason != "": // the update can need them again once its policy or record is corrected
		return false
	case c.ds.onDelete: // another program can steer the DaemonSet, and then owns them
		_, hasPolicy := c.ds.obj.Annotations[policy.Annotation]
		return !hasPolicy && !steeringReports(c.ds.obj)
	}
	return true
}

// planLeftovers withdraws the requests and deletes the pull pods that no update needs. It returns the pull pods that keepsPull has kept.
func (c *cluster) planLeftovers(plan *Plan, keepsRequest, keepsPull func(*corev1.Pod) bool) (keptPulls []*corev1.Pod) {
	requests, pulls := c.leftovers.requests, c.leftovers.pulls
	if len(requests)+len(pulls) == 0 || !c.canCleanUp() {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(requests)) {
		if !keepsRequest(requests[name]) {
			c.planWithdrawal(plan, requests[name])
		}
	}
	for _, name := range slices.Sorted(maps.Keys(pulls)) {
		if pull := pulls[name]; keepsPull(pull) {
			keptPulls = append(keptPulls, pull)
		} else {
			c.planPullDelete(plan, pull)
		}
	}
	return keptPulls
}

func keepNone(*corev1.Pod) bool { return false }

func (c *cluster) planWithdrawal(plan *Plan, pod *corev1.Pod) {
	switch {
	case pod.DeletionTimestamp != nil: // the request ends with its pod
		return
	case len(plan.Requests) >= c.options.burst():
		return
	case plan.writesPod(pod.Name): // as when the next release replaces the request, or deletes the pod
		return
	}
	plan.Requests = append(plan.Requests, GateRequest{Node: pod.Spec.NodeName, Pod: refTo(&pod.ObjectMeta), Patch: method.Withdrawal(pod)})
}

func (c *cluster) planPullDelete(plan *Plan, pull *corev1.Pod) {
	if pull.DeletionTimestamp == nil && len(plan.Deletes) < c.options.burst() {
		plan.Deletes = append(plan.Deletes, PodDelete{Node: pull.Spec.NodeName, Pod: refTo(&pull.ObjectMeta), Reason: PullEnded})
	}
}

func (p Plan) writesPod(name string) bool {
	return slices.ContainsFunc(p.Requests, func(r GateRequest) bool { return r.Pod.Name == name }) ||
		slices.ContainsFunc(p.Updates, func(u PodUpdate) bool { return u.Pod.Name == name }) ||
		slices.ContainsFunc(p.Deletes, func(d PodDelete) bool { return d.Pod.Name == name })
}

// podsByName is a set of pods that is usually empty.
type podsByName map[string]*corev1.Pod

func (s *podsByName) add(pod *corev1.Pod) {
	if *s == nil {
		*s = podsByName{}
	}
	(*s)[pod.Name] = pod
}

// remove reports whether the pod was in the set.
func (s *podsByName) remove(pod *corev1.Pod) bool {
	if (*s)[pod.Name] != pod {
		return false
	}
	delete(*s, pod.Name)
	return true
}
