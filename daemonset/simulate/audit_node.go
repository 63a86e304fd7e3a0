package simulate

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/rollout"
)

// view is what the audit knows about a node before a plan.
type view struct {
	*node
	terms  rollout.Terms
	wanted bool // the node is eligible for the current template, or for the stable one of keepStable

	// These fields are false without a rollout policy.
	down, downBefore bool // the node is removed or not ready; the same since before the attempt
	stableRuns       bool // the node is eligible for the stable template of keepStable
	moved            bool // the node has no pod, and only one of the two templates selects it
	chosen           bool // the node is in Record.Chosen
	reached          bool // the update can be the cause of a problem on the node
	skipped          bool // the rules leave out the node, except for repairs
	broken           bool // an outdated pod is broken
	pulled           bool // the policy pulls first, and the node has the new images or needs no pull
	held, requested  bool // the node has a request or the label of the gate; the request applies to this attempt
	failing          bool // the node is reached, and an updated pod is broken
	sick             bool // the daemon was broken on the node before the update
	excused          bool // the update does not work on the sick or tolerated node, so it is no member of a stage
	spared           bool // the outdated pod of the sick node is unavailable, and uses no budget
}

func (v *view) hasUpdated() bool { return v.count.updated+v.count.finishedUpdated > 0 }

// counts reports whether the node counts for the limits.
func (v *view) counts() bool { return (v.wanted || v.reached) && !v.terms.Exempt && !v.moved }

// available does not believe the pods of a reached node that is down.
func (v *view) available() bool { return v.count.ready && (!v.reached || !v.down) }

// lacksPod reports whether the node uses maxUnavailable in Kubernetes, and no tolerance spares it.
func (v *view) lacksPod() bool { return v.wanted && !v.count.ready && !v.spared }

// done reports whether the node has an available updated pod and no other.
func (v *view) done() bool { return v.available() && v.hasUpdated() && v.count.total() == 1 }

func (v *view) baked() bool { return v.done() && !v.down && !v.terms.Pending }

// views returns all nodes. With a policy, a removed node counts while it has a pod.
func (s *simulation) views() []view {
	views := make([]view, 0, len(s.nodes))
	for _, n := range s.nodes {
		if !n.removed() {
			views = append(views, s.viewOf(n))
		}
	}
	var removed []*node
	s.strays = slices.DeleteFunc(s.strays, func(p *pod) bool { return s.pods[p.obj.Name] == nil })
	for _, p := range s.strays {
		name, _ := placement.TargetNode(p.obj)
		i := slices.IndexFunc(removed, func(n *node) bool { return n.obj.Name == name })
		if i < 0 {
			i, removed = len(removed), append(removed, &node{obj: &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name}}, result: Node{Removed: 1}})
		}
		removed[i].pods = append(removed[i].pods, p)
	}
	for _, n := range removed {
		n.count = s.countPods(n, nil)
		views = append(views, s.viewOf(n))
	}
	return views
}

func (s *simulation) viewOf(n *node) view {
	v, a := view{node: n, wanted: n.eligible}, s.attempt
	if a == nil {
		return v
	}
	if a.stable != nil && !n.removed() {
		v.stableRuns = a.stable.Decide(n.obj).ShouldRun()
		v.wanted, v.moved = n.eligible || v.stableRuns, n.eligible != v.stableRuns && n.count.total() == 0
	}
	v.chosen = listed(a.Record.Chosen, n.obj.Name)
	if v.wanted || len(n.pods) > 0 || v.chosen && s.matcher.Decide(n.obj).ShouldContinueRunning() {
		s.readPods(&v)
	}
	return v
}

// readPods sets the fields that depend on the pods of the node.
func (s *simulation) readPods(v *view) {
	a, outage := s.attempt, rollout.Outage(v.obj)
	v.down, v.downBefore = outage != nil || v.removed(), outage != nil && outage.LastTransitionTime.Time.Before(a.Record.Started)
	pods := make([]rollout.Pod, len(v.pods))
	for i, p := range v.pods {
		health, _ := s.health(p)
		pods[i] = rollout.Pod{Name: p.obj.Name, UID: p.obj.UID, Updated: s.isUpdated(p), Health: health, Terminating: p.terminating(), Object: p.obj, Attempt: &a.Attempt}
	}
	if s.policy.Node != nil && !v.removed() {
		v.terms = s.policy.Node(v.obj, pods, s.clock())
	}
	v.reached = !v.terms.Exempt && !v.downBefore && a.reaches(v, pods)
	v.broken = slices.ContainsFunc(pods, func(p rollout.Pod) bool { return !p.Updated && s.isBroken(p, outage) })
	s.readMethod(v, pods)
	if a.skips(v) {
		v.skipped, v.terms.Exempt = true, true
	}
	s.readBlame(v, pods)
}

func (a *attempt) skips(v *view) bool { return a.Rules.SkipDown && v.down && !v.reached && !v.held }

// reaches reports whether the update has changed the node, whatever its taints are.
func (a *attempt) reaches(v *view, pods []rollout.Pod) bool {
	switch {
	case !v.chosen && wentDownFirst(v.obj, pods):
		return false
	case v.count.total() == 0:
		return v.wanted || v.chosen || !v.works()
	}
	return slices.ContainsFunc(pods, func(p rollout.Pod) bool {
		return p.Updated && !p.Terminating && (!a.IsWayBack() || !rollout.UpdatedAt(p.Object).Before(a.Record.Started))
	})
}

// wentDownFirst reports whether the node went down with an outdated pod, before an update changed a pod there.
func wentDownFirst(node *corev1.Node, pods []rollout.Pod) bool {
	outage := rollout.Outage(node)
	return outage != nil && slices.ContainsFunc(pods, func(p rollout.Pod) bool { return !p.Updated }) &&
		!slices.ContainsFunc(pods, func(p rollout.Pod) bool { return p.ChangedBy(outage.LastTransitionTime.Time) })
}

func (s *simulation) isBroken(p rollout.Pod, outage *corev1.NodeCondition) bool {
	switch {
	case p.Terminating:
		return false
	case p.Health == rollout.NotReady:
		return !rollout.BrokenAt(p.Object, s.deadline()).After(s.clock())
	}
	return outage != nil && !outage.LastTransitionTime.Add(s.deadline()).After(s.clock())
}

// repairs reports whether the outdated pod can be replaced before its turn, because it can be the cause of a problem.
func (a *attempt) repairs(v *view) bool {
	switch {
	case !a.Rules.LimitDamage || !v.kubeletWorks():
		return false
	case a.IsWayBack():
		return v.down || !v.count.ready
	}
	return v.down && v.broken
}
