package diff

import (
	"cmp"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/explain"
	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/rollout"
)

// Snapshots plans both snapshots and compares the plans. If a snapshot has no DaemonSet, the DaemonSet does not exist
// at that time. The plans are those of [steer.Preview]. The error is that of [daemonset.Compute].
func Snapshots(before, after daemonset.Snapshot, o daemonset.Options) (Report, error) {
	var c comparison
	var err error
	if c.before, err = newSide(before, o); err != nil {
		return Report{}, err
	}
	if !o.Steer && c.before.steered && steer.FollowerOf(after.Objects.DaemonSet) != steer.BySteering {
		o.Policy = nil // kube-controller-manager takes over, and ignores a policy that stays
	}
	if c.after, err = newSide(after, o); err != nil {
		return Report{}, err
	}
	c.report = Report{DaemonSetRef: c.after.plan.DaemonSetRef, Before: c.before.strategy(), After: c.after.strategy()}
	if c.after.ds == nil {
		c.report.DaemonSetRef = c.before.plan.DaemonSetRef
	} else if c.before.ds != nil {
		c.report.Spec = fields(c.before.ds, c.after.ds)
		compareValues("policy", policyValue(c.before.ds), policyValue(c.after.ds), &c.report.Policy)
	}
	c.report.Template = c.template(c.report.Spec)
	c.report.StillNeeded = c.stillNeeded(before.Objects.Revisions)
	for _, name := range nodeNames(c.before.plan, c.after.plan) {
		c.node(name)
	}
	return c.report, nil
}

// side is one of the two snapshots, with its plan.
type side struct {
	inspect.Index
	ds      *appsv1.DaemonSet // nil if the DaemonSet does not exist; the plan is then empty
	plan    daemonset.Plan
	steered bool
}

func newSide(s daemonset.Snapshot, o daemonset.Options) (side, error) {
	if s.Objects.DaemonSet == nil {
		return side{}, nil
	}
	plan, err := steer.Preview(s, o)
	return side{Index: inspect.NewIndex(s, plan), ds: s.Objects.DaemonSet, plan: plan, steered: o.Steer || steer.FollowerOf(s.Objects.DaemonSet) == steer.BySteering}, err
}

func (s *side) strategy() Strategy {
	if s.ds == nil {
		return Strategy{}
	}
	kind := cmp.Or(s.ds.Spec.UpdateStrategy.Type, appsv1.RollingUpdateDaemonSetStrategyType)
	strategy := Strategy{Type: string(kind), MinReadySeconds: s.ds.Spec.MinReadySeconds, Steered: s.steered}
	if s.onDelete() {
		strategy.Operator = inspect.Operator(s.ds)
	}
	strategy.Desired = inspect.CountFunc(s.plan.Nodes, func(n daemonset.NodeReport) bool { return n.Placement.Decision.ShouldRun() })
	limits := s.ds.Spec.UpdateStrategy
	if s.steered {
		limits = rollout.WithoutSurge(limits)
	}
	budget, _ := rollout.BudgetFor(limits, strategy.Desired) // the plan reports the same error
	strategy.MaxUnavailable, strategy.MaxSurge = budget.MaxUnavailable, budget.MaxSurge
	return strategy
}

func (s *side) onDelete() bool {
	return s.ds != nil && !s.steered && s.ds.Spec.UpdateStrategy.Type == appsv1.OnDeleteDaemonSetStrategyType
}

// replaces reports whether the rolling update replaces a pod.
func (s *side) replaces(pod daemonset.PodReport) bool {
	stopped := s.plan.Rollout.IsRejected() && !inspect.Restores(s.plan.Rollout)
	return inspect.IsOutdated(pod) && !s.onDelete() && !stopped
}

// revision returns the name of the revision that contains the template of the DaemonSet.
func (s *side) revision() string {
	if inspect.Restores(s.plan.Rollout) {
		return s.ds.Name + "-" + s.plan.Rollout.Rejected
	}
	return s.plan.Revision.Name
}

// removesPods reports whether the node is not eligible and loses its pods, now or in the rolling update.
func (s *side) removesPods(report *daemonset.NodeReport) bool {
	return !report.Placement.Decision.ShouldRun() && len(podNames(report)) > 0 &&
		(s.Changed[report.Name] || slices.ContainsFunc(report.Pods, s.replaces))
}

// findings explains why the node is not eligible.
func (s *side) findings(report *daemonset.NodeReport) []string {
	return inspect.Texts(report.Placement.Findings, func(f placement.Finding) string {
		return explain.OfFinding(f, &inspect.Template(s.ds, &s.plan).Spec, s.Nodes[report.Name]).Text()
	})
}

type comparison struct {
	before, after side
	report        Report
}

// nodeNames returns the sorted names of all nodes in two plans.
func nodeNames(before, after daemonset.Plan) []string {
	names := inspect.Texts(slices.Concat(before.Nodes, after.Nodes), func(n daemonset.NodeReport) string { return n.Name })
	slices.Sort(names)
	return slices.Compact(names)
}

func (c *comparison) template(spec []Field) Template {
	t := Template{Before: c.before.revision(), After: c.after.revision(), Rejected: c.after.plan.Rollout.IsRejected()}
	if c.before.ds == nil || c.after.ds == nil {
		t.SkipsStages = inspect.SkipsStages(&c.after.plan)
		return t
	}
	t.Changed = slices.ContainsFunc(spec, func(f Field) bool { return strings.HasPrefix(f.Path, "spec.template.") })
	renumbered := slices.ContainsFunc(c.after.plan.Revisions, func(r daemonset.RevisionChange) bool {
		return slices.Contains(r.Reasons, daemonset.RolledBack)
	})
	restored := inspect.Restores(c.before.plan.Rollout) && t.After == c.before.plan.Revision.Name // it has the highest number already
	t.Rollback = t.Changed && !t.Rejected && (renumbered || restored)
	return t
}

// The causes of an effect, apart from findings.
const (
	nodeAdded        = "the node is new"
	nodeDeleted      = "the node is deleted"
	daemonSetDeleted = "the DaemonSet is deleted"
)

// node adds a node to the report.
func (c *comparison) node(name string) {
	before, existed := c.before.plan.Node(name)
	after, _ := c.after.plan.Node(name)
	n := Node{
		Name: name, Before: before.Placement.Decision, After: after.Placement.Decision,
		Now: c.after.Changed[name], Reason: after.Reason, Was: before.Reason, Until: after.Until, Method: after.Method,
	}
	n.Effect, n.Pods = c.effect(&before, &after)
	switch n.Effect {
	case "":
		c.report.Unchanged++
		return
	case Replaced:
		c.report.Template.Replaced++
	case Patched:
		c.report.Template.Patched++
	case Outdated:
		c.report.Template.Outdated++
	case Added, NowEligible:
		if existed {
			n.Because = c.before.findings(&before)
		} else if c.before.ds != nil {
			n.Because = []string{nodeAdded}
		}
	case Removed, NoLongerEligible:
		n.Because = c.after.whyRemoved(&after)
	case Kept, Delayed, StartsNow, Changed: // the reasons of the plans say why
	}
	c.report.Nodes = append(c.report.Nodes, n)
}

func (s *side) whyRemoved(report *daemonset.NodeReport) []string {
	switch {
	case s.ds == nil:
		return []string{daemonSetDeleted}
	case report.Name == "":
		return []string{nodeDeleted}
	}
	return s.findings(report)
}

// effect returns what the change does on a node, and to which pods. The effect is empty if there is none. Of several
// effects, eligibility takes precedence over the replacement of pods, and that over the time of changes.
func (c *comparison) effect(before, after *daemonset.NodeReport) (Effect, []string) {
	if effect, pods := c.eligibilityEffect(before, after); effect != "" {
		return effect, pods
	}
	if effect, pods := c.updateEffect(before, after); effect != "" && after.Placement.Decision.ShouldRun() {
		if effect == Replaced && patches(after) {
			effect = Patched
		}
		return effect, pods
	}
	if effect, pods := c.timeEffect(before, after); effect != "" || equality.Semantic.DeepEqual(before.Method, after.Method) {
		return effect, pods
	}
	return Changed, podNames(after)
}

func patches(report *daemonset.NodeReport) bool { return report.Method != nil && report.Method.InPlace }

func (c *comparison) eligibilityEffect(before, after *daemonset.NodeReport) (Effect, []string) {
	pods := podNames(after)
	switch {
	case !after.Placement.Decision.ShouldRun():
		return c.removalEffect(before, after)
	case before.Placement.Decision.ShouldRun():
		return "", nil
	case c.before.ds == nil || len(pods) == 0:
		return Added, nil
	}
	return NowEligible, pods
}

// removalEffect compares what happens to the pods on a node that is not eligible after the change, or does not exist.
func (c *comparison) removalEffect(before, after *daemonset.NodeReport) (Effect, []string) {
	removed, removes := c.before.removesPods(before), c.after.removesPods(after)
	switch pods := podNames(after); {
	case after.Name == "" && len(podNames(before)) > 0:
		return Removed, podNames(before)
	case c.before.ds != nil && removes && !removed:
		return Removed, pods
	case removed && !removes && len(pods) > 0:
		return Kept, pods
	case before.Placement.Decision.ShouldRun():
		return NoLongerEligible, pods
	}
	return "", nil
}

// updateEffect compares what the rolling update does to the pods that are in both plans. If the effects on several pods
// differ, the first one in the list takes precedence.
func (c *comparison) updateEffect(before, after *daemonset.NodeReport) (Effect, []string) {
	for _, effect := range []Effect{Replaced, Outdated, Kept} {
		var pods []string
		for _, pod := range after.Pods {
			i := slices.IndexFunc(before.Pods, func(b daemonset.PodReport) bool { return b.Ref == pod.Ref })
			if i >= 0 && pod.State != daemonset.Terminating && c.podEffect(before.Pods[i], pod) == effect {
				pods = append(pods, pod.Ref.Name)
			}
		}
		if len(pods) > 0 {
			return effect, pods
		}
	}
	return "", nil
}

func (c *comparison) podEffect(before, after daemonset.PodReport) Effect {
	replaced, replaces := c.before.replaces(before), c.after.replaces(after)
	switch {
	case replaces && !replaced:
		return Replaced
	case replaced && !replaces:
		return Kept
	case inspect.IsOutdated(after) && !inspect.IsOutdated(before):
		return Outdated
	}
	return ""
}

// timeEffect compares whether the plans change the node now, or why it waits.
func (c *comparison) timeEffect(before, after *daemonset.NodeReport) (Effect, []string) {
	name := cmp.Or(after.Name, before.Name) // a plan can delete pods on a node that does not exist
	changed, changes := c.before.Changed[name], c.after.Changed[name]
	switch {
	case changed && !changes && after.Reason != "":
		return Delayed, podNames(after)
	case changes && !changed && before.Reason != "":
		return StartsNow, podNames(after)
	case changed != changes, before.Reason != after.Reason, !slices.EqualFunc(before.Pods, after.Pods, samePod):
		return Changed, podNames(after)
	}
	return "", nil
}

// samePod ignores the revision, which updateEffect compares.
func samePod(a, b daemonset.PodReport) bool {
	return a.Ref == b.Ref && a.State == b.State && a.Health == b.Health
}

// podNames returns the pods that are not terminating.
func podNames(report *daemonset.NodeReport) []string {
	var names []string
	for _, pod := range report.Pods {
		if pod.State != daemonset.Terminating {
			names = append(names, pod.Ref.Name)
		}
	}
	return names
}
