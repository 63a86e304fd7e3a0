package simulate

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/capacity"
	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
	"github.com/daemonplan/daemonplan/internal/kube"
)

// maxRejections is how many pods a kubelet fails. The next one never starts and stands for all later ones, so that the
// simulation ends.
const maxRejections = 3

// demandOf returns what a pod needs. New pods of a revision share the result, unless they are customized.
func (s *simulation) demandOf(p *pod) *capacity.Pod {
	switch hash := p.obj.Labels[appsv1.ControllerRevisionHashLabelKey]; {
	case p.demand != nil:
	case p.number == 0:
		p.demand = s.room.ForPod(p.obj.Labels, &p.obj.Spec)
	case s.demands[hash] != nil && s.options.Plan.CustomizePod == nil:
		p.demand = s.demands[hash]
	default:
		p.demand = s.room.ForTemplate(p.obj.Labels, &p.obj.Spec)
		s.demands[hash] = p.demand
	}
	return p.demand
}

// holders returns the pods of the DaemonSet that use room on the node, with what admission has added.
func (n *node) holders() []*corev1.Pod {
	var pods []*corev1.Pod
	for _, p := range n.pods {
		if !p.placed {
			continue
		}
		obj := *p.obj
		if p.demand != nil {
			obj.Spec = *p.demand.Spec()
			obj.Spec.NodeName = n.obj.Name
		}
		pods = append(pods, &obj)
	}
	return pods
}

// check returns what happens to a pod that is not placed yet.
func (s *simulation) check(p *pod) capacity.Answer {
	return s.demandOf(p).Check(p.node.obj, p.node.holders()...)
}

// bind lets the scheduler and the kubelet decide about a pod. Without room it waits for retry.
func (s *simulation) bind(p *pod) bool {
	if p.placed || p.terminating() || p.finished() || p.preempted && slices.ContainsFunc(p.node.pods, (*pod).terminating) {
		return false
	}
	switch a := s.check(p); {
	case a.Result == capacity.NoRoom:
		return false
	case len(a.Victims) > 0:
		s.preempt(p, a.Victims)
		return true
	case a.After.After(s.clock()):
		s.schedule(a.After.Sub(s.result.Start), p, (*simulation).bind)
		return false
	default:
		return s.admit(p, a.Result)
	}
}

// admit hands a pod to the kubelet.
func (s *simulation) admit(p *pod, verdict capacity.Result) bool {
	n := p.node
	if !p.bound() {
		s.update(p, func(obj *corev1.Pod) { obj.Spec.NodeName = n.obj.Name })
		s.addEvent(p, Bound, "")
	}
	switch {
	case verdict != capacity.Rejected:
		p.placed = true
		s.schedule(s.now+s.pullDuration(p)+s.duration(startTime, p), p, (*simulation).start)
	case n.rejections < maxRejections && n.kubeletWorks():
		n.rejections++
		s.setStatus(p, corev1.PodFailed, corev1.ConditionFalse)
		s.addEvent(p, Failed, "")
		return true
	}
	return len(n.pods) > 1 // a plan reads only then whether the pod is bound
}

// retry checks the waiting pods of a node again, because a pod has freed its room.
func (s *simulation) retry(n *node) {
	for _, p := range n.pods {
		if !p.placed {
			s.schedule(s.now, p, (*simulation).bind)
		}
	}
}

// preempt deletes pods to make room for p. During a surge, the outdated pod can be among them.
func (s *simulation) preempt(p *pod, victims []*corev1.Pod) {
	n, gone := p.node, s.now+s.duration(stopTime, p)
	p.preempted = true
	for _, victim := range victims {
		key := kube.KeyOf(victim)
		n.victims = append(n.victims, key.String())
		if own := s.pods[key.Name]; own != nil && own.obj.Namespace == key.Namespace {
			s.terminate(own, "")
		} else if n.kubeletWorks() {
			s.room.Terminate(victim, s.result.Start.Add(gone))
			s.scheduleChange(gone, func() bool {
				s.each(func(planner *daemonset.Planner) { planner.RemovePod(key) })
				s.retry(n)
				return true
			})
		}
	}
}

// capacityAtEnd returns Result.Capacity.
func (s *simulation) capacityAtEnd(plan daemonset.Plan) Capacity {
	var c Capacity
	s.room.NoScheduler = s.options.Plan.Scheduling != nil
	template := s.room.ForTemplate(inspect.Template(s.planner.DaemonSet(), &plan).Labels, s.template)
	for _, n := range s.nodes {
		if len(n.victims) > 0 {
			slices.Sort(n.victims)
			c.Preemptions = append(c.Preemptions, Preemption{Node: n.obj.Name, Pods: slices.Compact(n.victims)})
		}
		if report, _ := plan.Node(n.obj.Name); report.Method != nil && report.Method.InPlace { // a patch needs no room
			continue
		}
		if a, reached := s.prospect(n, template); a.Result == capacity.NoRoom || a.Result == capacity.Rejected {
			c.Stuck = append(c.Stuck, StuckNode{
				Node: n.obj.Name, Reached: reached, Rejected: a.Result == capacity.Rejected, Refused: a.Refusal != "",
				Cause: a.Cause(), Findings: a.Findings,
			})
		}
	}
	c.Notes = s.room.Notes()
	if len(c.Stuck) > 0 && slices.ContainsFunc(s.result.Waits, func(w Wait) bool { return w.Reason == daemonset.BudgetExhausted }) {
		c.Notes = append(c.Notes, "The DaemonSet controller of Kubernetes updates nodes in random order, so it can reach other nodes before it stalls.")
	}
	return c
}

// prospect checks the pod that waits on a node. If the update has not reached the node, it checks the template.
func (s *simulation) prospect(n *node, template *capacity.Pod) (a capacity.Answer, reached bool) {
	waiting := slices.IndexFunc(n.pods, func(p *pod) bool { return !p.placed && !p.terminating() })
	switch o := &s.options.Plan; {
	case waiting >= 0:
		return s.check(n.pods[waiting]), true
	case !n.eligible || n.count.updated > 0 || s.result.Outcome == Complete || o.CustomizePod != nil:
		return capacity.Answer{}, false
	case s.result.Audit.Budget.MaxSurge > 0 && o.Surge != daemonset.SurgeOrReplace && n.count.available():
		return template.Check(n.obj, n.holders()...), false
	default:
		return template.Check(n.obj), false
	}
}
