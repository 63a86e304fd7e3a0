package daemonset

import (
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"

	"github.com/daemonplan/daemonplan/internal/podindex"
	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/placement/fit"
	"github.com/daemonplan/daemonplan/rollout"
)

// scheduling evaluates nodes together with their other pods. It is used only if an option needs it.
type scheduling struct {
	fit     *fit.Matcher             // nil if the plan does not depend on other pods
	others  map[string][]*corev1.Pod // pods of other owners by node; nil with Options.Occupancy or shared
	shared  *podindex.View           // all pods by node; nil unless a Driver owns the Planner
	blocked map[*node]blockedNode
	byName  []blockedNode // the values of blocked; nil until a plan lists one
}

// blockedNode is a node that is suspended, or whose surge is blocked.
type blockedNode struct {
	node  *node
	codes []placement.Code // why it is suspended; nil if it is not
}

// readsOtherPods reports whether the plan depends on the pods of other owners.
func (r *rules) readsOtherPods() bool {
	return r.options.Scheduling != nil || r.ds.surge && r.options.Surge != SurgeAnyway
}

// readOtherPods decides again whether the changed nodes can run a pod. As in Kubernetes
// v1.12, the pods of the DaemonSet do not take space from their own replacements.
func (c *cluster) readOtherPods() {
	if c.fit == nil {
		c.fit, c.blocked = c.ds.fitMatcher(c.options, c.template), map[*node]blockedNode{}
	}
	if c.options.Occupancy != nil { // its results change without notice
		c.markAllChanged()
	}
	if c.options.Scheduling == nil {
		return
	}
	for _, n := range c.changed {
		if n.obj != nil {
			c.setDecision(n, c.decide(n))
		}
	}
}

// decide returns whether a node can run a pod beside the other pods. Only a host port can take a node from a live pod, so
// nothing else is counted there. The result can then be Run although a new pod would not fit.
func (e *evaluator) decide(n *node) placement.Decision {
	switch {
	case e.needsRoom(n):
		return e.fitFor(n).Decide(n.obj, e.occupancy(n), n.podObjects()...)
	case e.matcher.Decide(n.obj) == placement.Exclude:
		return placement.Exclude
	}
	return e.fitFor(n).Decide(n.obj, e.hostPorts(n), n.podObjects()...)
}

// needsRoom reports whether the plan must find room on an eligible node, because it has no live pod.
func (e *evaluator) needsRoom(n *node) bool {
	hasLivePod := slices.ContainsFunc(n.pods, func(p pod) bool { return p.state == Live })
	return e.options.Scheduling != nil && !hasLivePod && e.matcher.Decide(n.obj).ShouldRun()
}

// fitFor returns the matcher for the new pod of a node.
func (e *evaluator) fitFor(n *node) *fit.Matcher {
	if template := e.ds.customize(e.options, n.obj, e.template); template != nil {
		return e.ds.fitMatcher(e.options, template)
	}
	return e.fit
}

func (ds *daemonSet) fitMatcher(o Options, template *corev1.PodTemplateSpec) *fit.Matcher {
	var options fit.Options
	if o.Scheduling != nil {
		options = *o.Scheduling
		options.DeviceClasses = []*resourcev1.DeviceClass{} // only kube-scheduler allocates their devices
	}
	options.Placement = o.Placement
	options.Namespace, options.PodLabels = ds.ref.Namespace, template.Labels
	return fit.NewMatcher(&template.Spec, options)
}

// trackBlocked records whether plans must list an evaluated node, and whether the events of its other pods need a sync.
func (c *cluster) trackBlocked(n *node) {
	if c.fit == nil {
		return
	}
	if c.shared != nil {
		c.shared.Watch(n.name, n.outcome.readsRoom || c.needsRoom(n)) // decide runs before the outcome begins, so it cannot set readsRoom
	}
	old, was := c.blocked[n]
	codes := c.suspensionCodes(n)
	is := codes != nil || n.surgeBlocked()
	if is == was && slices.Equal(old.codes, codes) {
		return
	}
	c.blocked[n] = blockedNode{node: n, codes: codes}
	if c.byName != nil { // one change must not sort all nodes again
		at, _ := slices.BinarySearchFunc(c.byName, c.blocked[n], compareBlocked)
		c.byName = slices.Delete(c.byName, at, at+toInt(was))
		if is {
			c.byName = slices.Insert(c.byName, at, c.blocked[n])
		}
	}
	if !is {
		delete(c.blocked, n)
	}
}

func (n *node) surgeBlocked() bool {
	return n.outcome.update.Reason == rollout.SurgeBlocked && n.outcome.wait == nil
}

func compareBlocked(a, b blockedNode) int { return strings.Compare(a.node.name, b.node.name) }

func (c *cluster) blockedNodes() []blockedNode {
	if c.byName == nil {
		c.byName = slices.SortedFunc(maps.Values(c.blocked), compareBlocked)
	}
	return c.byName
}

// placementOf returns whether a node can run a pod, with all findings that prevent it.
func (e *evaluator) placementOf(n *node) placement.Result {
	checksFit := e.fit != nil && e.options.Scheduling != nil
	countedOnlyPorts := checksFit && !e.needsRoom(n) // see decide
	switch {
	case n.decision == placement.Run && !countedOnlyPorts:
		return placement.Result{Decision: placement.Run}
	case !checksFit:
		return e.matcher.Evaluate(n.obj)
	}
	return e.fitFor(n).Evaluate(n.obj, e.occupancy(n), n.podObjects()...)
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
	matcher, own, others := e.fitFor(n), n.podObjects(), e.occupancy(n)
	all := others.Clone()
	for _, pod := range own {
		all.Add(pod)
	}
	// In doubt kube-scheduler decides about a second pod, because that keeps the old one.
	prevents := func(f placement.Finding) bool { return f.Code != placement.FitUnknown || e.options.Scheduling != nil }
	switch alongside := matcher.Evaluate(n.obj, all); {
	case n.obj != nil && !slices.ContainsFunc(alongside.Findings, prevents):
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

// suspensionCodes returns why a node is suspended, or nil.
func (e *evaluator) suspensionCodes(n *node) []placement.Code {
	if !e.needsRoom(n) || n.shuttingDown { // the deletion of other pods does not end a shutdown
		return nil
	}
	var codes []placement.Code
	for _, f := range e.placementOf(n).Findings {
		if isPermanent(f) {
			return nil
		}
		if !slices.Contains(codes, f.Code) {
			codes = append(codes, f.Code)
		}
	}
	return codes
}

// planSuspensions lists the suspended nodes, and adds an event for each that is new or has new codes.
func (c *cluster) planSuspensions(plan *Plan, previous []Suspension) {
	if c.options.Scheduling == nil {
		return
	}
	byNode := func(a, b Suspension) int { return strings.Compare(a.Node, b.Node) }
	if !slices.IsSortedFunc(previous, byNode) {
		previous = slices.SortedStableFunc(slices.Values(previous), byNode)
	}
	for i, b := range c.blockedNodes() {
		if b.codes == nil {
			continue
		}
		var known []placement.Code
		for ; len(previous) > 0 && previous[0].Node <= b.node.name; previous = previous[1:] {
			if previous[0].Node == b.node.name {
				known = previous[0].Codes
			}
		}
		plan.Suspended = append(slices.Grow(plan.Suspended, len(c.blocked)-i), Suspension{Node: b.node.name, Codes: slices.Clone(b.codes)})
		if !slices.Equal(known, b.codes) {
			plan.Events = append(plan.Events, suspendedEvent(b.node, c.placementOf(b.node).Findings))
		}
	}
}

// planSurgeBlocked lists the nodes on which no pod fits next to the outdated one.
func (c *cluster) planSurgeBlocked(plan *Plan) {
	if c.fit == nil {
		return
	}
	for _, b := range c.blockedNodes() {
		if b.node.surgeBlocked() {
			plan.SurgeBlocked = append(plan.SurgeBlocked, b.node.name)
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
