package simulate

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/lifecycle"
)

// scheduleNodeChanges schedules the changes of nodes that do not depend on the update.
func (s *simulation) scheduleNodeChanges() {
	model, seed := &s.options.Model, s.options.Seed
	s.removalsLeft = cmp.Or(model.MaxRemovals, len(s.nodes))
	for _, n := range s.nodes {
		if !n.works() {
			s.scheduleRemoval(n)
		}
	}
	if model.Joins+model.Leaves == 0 {
		return
	}
	nodes := slices.DeleteFunc(slices.Clone(s.nodes), func(n *node) bool { return !n.desired })
	if len(nodes) == 0 {
		nodes = slices.Clone(s.nodes)
	}
	for i := 0; i < model.Joins && len(nodes) > 0; i++ {
		like := nodes[random(seed, nodeIsCopied, "", i)%uint64(len(nodes))]
		s.scheduleChange(s.timeInPeriod(joinTime, "", i), func() bool { s.join(like); return true })
	}
	slices.SortStableFunc(nodes, func(a, b *node) int {
		return cmp.Compare(random(seed, nodeLeaves, a.obj.Name, 0), random(seed, nodeLeaves, b.obj.Name, 0))
	})
	for _, n := range nodes[:min(model.Leaves, len(nodes))] {
		s.scheduleChange(s.timeInPeriod(leaveTime, n.obj.Name, 0), func() bool { return s.leave(n) })
	}
}

// timeInPeriod returns a random time after the start, within Model.Period.
func (s *simulation) timeInPeriod(of purpose, node string, number int) time.Duration {
	return DurationRange{Min: 1, Max: cmp.Or(s.options.Model.Period, DefaultPeriod)}.pick(random(s.options.Seed, of, node, number))
}

// scheduleChange adds a task that belongs to no pod.
func (s *simulation) scheduleChange(at time.Duration, do func() bool) {
	s.schedule(at, nil, func(*simulation, *pod) bool { return do() })
}

// takeDown sets the Ready condition of a node. Kubernetes then taints the node, and sets its pods to not ready.
func (s *simulation) takeDown(n *node, status corev1.ConditionStatus) {
	n.obj = n.obj.DeepCopy()
	s.putNode(n.obj, status)
	n.eligible = n.eligible && s.matcher.Decide(n.obj).ShouldRun()
	s.noteChange(n)
	for _, p := range n.pods {
		s.setStatus(p, p.obj.Status.Phase, corev1.ConditionFalse)
	}
	s.scheduleRemoval(n)
}

// putNode gives a node a new Ready condition with its taints, and stores it.
func (s *simulation) putNode(obj *corev1.Node, status corev1.ConditionStatus) {
	obj.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady}}
	lifecycle.SetReady(obj, status, metav1.NewTime(s.clock()))
	s.each(func(p *daemonset.Planner) { p.PutNode(obj) })
}

// scheduleRemoval lets the autoscaler remove a node that does not recover.
func (s *simulation) scheduleRemoval(n *node) {
	if s.options.Model.RemoveAfter == 0 {
		return
	}
	s.scheduleChange(s.now+s.options.Model.RemoveAfter, func() bool {
		if s.removalsLeft == 0 || n.works() && n.count.updatedAvailable > 0 || !s.leave(n) {
			return false
		}
		s.removalsLeft--
		if s.options.Model.Replace {
			s.join(n)
		}
		return true
	})
}

// leave removes a node, unless it is removed already. Its pods stay until the garbage collection deletes them.
func (s *simulation) leave(n *node) bool {
	if n.removed() {
		return false
	}
	s.each(func(p *daemonset.Planner) { p.RemoveNode(n.obj.Name) })
	s.countNode(n, -1)
	s.tasks = slices.DeleteFunc(s.tasks, func(t task) bool { return t.pod != nil && t.pod.node == n })
	for _, p := range n.pods {
		p.node, s.strays = nil, append(s.strays, p)
		s.schedule(s.now+collectionTime, p, (*simulation).remove)
	}
	n.pods, n.desired, n.eligible, n.result.Removed = nil, false, false, s.now
	s.recount(n)
	return true
}

// join adds a working node from the same pool as another one.
func (s *simulation) join(like *node) {
	obj := like.obj.DeepCopy()
	for taken := true; taken; _, taken = s.findNode(obj.Name) {
		s.joined++
		obj.Name = fmt.Sprintf("new-%d", s.joined)
	}
	obj.ObjectMeta = metav1.ObjectMeta{
		Name: obj.Name, UID: types.UID("simulated-" + obj.Name), Labels: obj.Labels, CreationTimestamp: metav1.NewTime(s.clock()),
	}
	metav1.SetMetaDataLabel(&obj.ObjectMeta, corev1.LabelHostname, obj.Name)
	delete(obj.Labels, s.policy.Rules.Method.Gate)
	obj.Spec.Unschedulable = false
	s.putNode(obj, corev1.ConditionTrue)
	n := s.addNode(obj, s.matcher.Decide(obj).ShouldRun())
	n.zone, n.result.Joined, n.result.States = like.zone, s.now, []StatePeriod{{State: Idle}}
	s.countNode(n, 1)
	s.recount(n)
}
