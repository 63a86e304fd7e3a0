package daemonset

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/placement/fit"
	"github.com/daemonplan/daemonplan/rollout"
)

// scheduling evaluates nodes together with their other pods. It is used only if an option needs it.
type scheduling struct {
	fit       *fit.Matcher // nil if the plan does not depend on other pods
	occupancy OccupancyFunc
}

// readsOtherPods reports whether the plan depends on the pods of other owners.
func (r *rules) readsOtherPods() bool {
	return r.options.Scheduling != nil || r.ds.surge && r.options.Surge != SurgeAnyway
}

// readOtherPods counts what the other pods use, and decides again where pods can run. As in Kubernetes
// v1.12, the pods of the DaemonSet do not take space from their own replacements.
func (c *cluster) readOtherPods() {
	c.occupancy = c.options.Occupancy
	if c.occupancy == nil {
		c.occupancy = c.countOtherPods()
	}
	c.fit = c.ds.fitMatcher(c.options, &c.template.Spec)
	if c.options.Scheduling == nil {
		return
	}
	for _, n := range c.nodes {
		if n.obj != nil {
			c.setDecision(n, c.fitFor(n).Decide(n.obj, c.occupancy(n.name), n.podObjects()...))
		}
	}
}

// fitFor returns the matcher for the new pod of a node.
func (e *evaluator) fitFor(n *node) *fit.Matcher {
	if template := e.ds.customize(e.options, n.obj, e.template); template != nil {
		return e.ds.fitMatcher(e.options, &template.Spec)
	}
	return e.fit
}

func (ds *daemonSet) fitMatcher(o Options, spec *corev1.PodSpec) *fit.Matcher {
	var options fit.Options
	if o.Scheduling != nil {
		options = *o.Scheduling
	}
	options.Placement = o.Placement
	options.Namespace = ds.ref.Namespace
	return fit.NewMatcher(spec, options)
}

// countOtherPods adds up what the other pods use on each node. A pod that is only pinned to a node
// counts too, because it will run there.
func (c *cluster) countOtherPods() OccupancyFunc {
	nodes := map[string]*fit.Occupancy{}
	for _, pod := range c.otherPods {
		name, ok := placement.TargetNode(pod)
		owner, owned := c.options.OwnerOf(pod)
		if !ok || owned && owner.UID == c.ds.ref.UID {
			continue
		}
		if nodes[name] == nil {
			nodes[name] = &fit.Occupancy{}
		}
		nodes[name].Add(pod)
	}
	return func(node string) *fit.Occupancy { return nodes[node] }
}

// placementOf returns whether a node can run a pod, with all findings that prevent it.
func (e *evaluator) placementOf(n *node) placement.Result {
	if n.decision == placement.Run {
		return placement.Result{Decision: placement.Run}
	}
	if e.fit == nil || e.options.Scheduling == nil {
		return e.matcher.Evaluate(n.obj)
	}
	return e.fitFor(n).Evaluate(n.obj, e.occupancy(n.name), n.podObjects()...)
}

func (n *node) podObjects() []*corev1.Pod {
	objects := make([]*corev1.Pod, len(n.pods))
	for i := range n.pods {
		objects[i] = n.pods[i].obj
	}
	return objects
}

// surgeFit returns whether a new pod can run next to the existing pods of the DaemonSet.
func (e *evaluator) surgeFit(n *node) rollout.SurgeFit {
	if e.fit == nil || !e.ds.surge {
		return rollout.FitsAlongside
	}
	matcher, own, others := e.fitFor(n), n.podObjects(), e.occupancy(n.name)
	all := others.Clone()
	for _, pod := range own {
		all.Add(pod)
	}
	switch {
	case matcher.Decide(n.obj, all) == placement.Run:
		return rollout.FitsAlongside
	case matcher.Decide(n.obj, others, own...) == placement.Run:
		return rollout.FitsAfterDelete
	}
	return rollout.DoesNotFit
}

// Suspension is an eligible node on which the pod does not fit now, as in Kubernetes v1.12. It has
// nothing to do with the suspend field of a Job. A node with a taken host port is listed too. The pod can be created when other pods leave the node.
// Only plans with Options.Scheduling have suspensions. Callers pass them to the next Snapshot, so that
// users get an event only when something changes.
type Suspension struct {
	Node  string           `json:"node"`
	Codes []placement.Code `json:"codes"` // why the pod does not fit, each code once
}

func (s Suspension) text() string {
	codes := make([]string, len(s.Codes))
	for i, code := range s.Codes {
		codes[i] = string(code)
	}
	return strings.Join(codes, " ")
}

// planSuspensions lists the suspended nodes, and adds an event for each that is new or has new codes.
func (c *cluster) planSuspensions(plan *Plan, previous []Suspension) {
	if c.options.Scheduling == nil {
		return
	}
	known := make(map[string][]placement.Code, len(previous))
	for _, s := range previous {
		known[s.Node] = s.Codes
	}
	for _, n := range c.sortedNodes() {
		if n.obj == nil || slices.ContainsFunc(n.pods, func(p pod) bool { return p.state == Live }) {
			continue
		}
		if c.matcher.Decide(n.obj) != placement.Run { // the deletion of other pods does not help
			continue
		}
		findings := c.placementOf(n).Findings
		if len(findings) == 0 || slices.ContainsFunc(findings, isPermanent) {
			continue
		}
		s := Suspension{Node: n.name}
		for _, f := range findings {
			if !slices.Contains(s.Codes, f.Code) {
				s.Codes = append(s.Codes, f.Code)
			}
		}
		plan.Suspended = append(plan.Suspended, s)
		if !slices.Equal(known[s.Node], s.Codes) {
			plan.Events = append(plan.Events, suspendedEvent(n, findings))
		}
	}
}

// planSurgeBlocked lists the nodes on which no pod fits next to the outdated one.
func (c *cluster) planSurgeBlocked(plan *Plan) {
	if c.fit == nil {
		return
	}
	for _, n := range c.sortedNodes() {
		if n.outcome.update.Reason == rollout.SurgeBlocked && n.outcome.wait == nil {
			plan.SurgeBlocked = append(plan.SurgeBlocked, n.name)
		}
	}
}

// isPermanent reports whether a finding stays when other pods leave the node. A host port becomes free,
// although Kubernetes v1.12 does not wait for that.
func isPermanent(f placement.Finding) bool {
	return f.Code != placement.HostPortTaken && f.Code.Decision() != placement.Suspend
}

// suspendedEvent names a lack of resources only if nothing else prevents the pod, as in Kubernetes
// v1.12.
func suspendedEvent(n *node, findings []placement.Finding) Event {
	var resources, others []string
	for _, f := range findings {
		if f.Code == placement.InsufficientResources {
			resources = append(resources, f.Detail)
		} else {
			others = append(others, f.Detail)
		}
	}
	if len(others) == 0 {
		others = resources
	}
	return Event{
		Type:   corev1.EventTypeWarning,
		Reason: EventFailedPlacement,
		Note:   "No pod can be placed on node " + n.name + ": " + strings.Join(others, "; "),
	}
}
