package daemonset

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/rollout"
)

// stable is the stable revision during an update to another one.
type stable struct {
	hashes   []string                // see rollout.Attempt.StableHashes
	revision *revision               // nil if it was deleted, or if it is the current one
	template *corev1.PodTemplateSpec // of its new pods; nil if this program cannot read it
	matcher  *placement.Matcher      // for template
}

func (c *cluster) readStable(hash string) stable {
	if hash == "" {
		return stable{}
	}
	s := stable{hashes: []string{hash}}
	for _, r := range c.history.oldWithHash(hash) {
		s.hashes, s.revision = append(s.hashes, r.hash), r
	}
	if s.revision == nil {
		return s
	}
	template, err := decodePatch(s.revision.obj.Data.Raw)
	if err != nil {
		return s
	}
	s.matcher = placement.NewMatcher(&template.Spec, c.options.Placement)
	s.template = withRevision(template, s.revision.hash, c.options.Placement)
	delete(s.template.Labels, legacyGenerationLabel) // the pod must never count as updated
	return s
}

// keepsStable reports whether nodes get the stable template before their turn.
func (e *evaluator) keepsStable() bool {
	return e.attempt.Record.KeepStable && e.stable.template != nil && !e.options.Steer && !e.attempt.IsWayBack()
}

// stableDecision returns whether the node can run the stable template. It is Undecided if that does not matter.
func (e *evaluator) stableDecision(n *node) placement.Decision {
	switch {
	case !e.keepsStable() || n.obj == nil:
		return placement.Undecided
	case e.options.Scheduling != nil:
		return e.ds.fitMatcher(e.options, &e.stableTemplate(n).Spec).Decide(n.obj, e.occupancy(n), n.podObjects()...)
	}
	return e.stable.matcher.Decide(n.obj)
}

func (e *evaluator) stableTemplate(n *node) *corev1.PodTemplateSpec {
	return cmp.Or(e.ds.customize(e.options, n.obj, e.stable.template), e.stable.template)
}

// canSchedule reports whether the node can get a pod of the current template or the stable one.
func (n *node) canSchedule() bool { return n.decision.ShouldSchedule() || n.stable.ShouldSchedule() }

// isUnsuitable reports whether the node loses its pods now. An outdated pod that the stable template allows waits for its turn.
func (n *node) isUnsuitable() bool {
	return !n.decision.ShouldContinueRunning() &&
		(!n.stable.ShouldContinueRunning() || slices.ContainsFunc(n.pods, func(p pod) bool { return p.updated }))
}

func (n *node) stableRole() rollout.StableRole {
	switch {
	case n.stable.ShouldRun() && !n.decision.ShouldRun():
		return rollout.OnlyStable
	case n.stable != placement.Undecided && n.decision.ShouldRun() && !n.stable.ShouldSchedule():
		return rollout.OnlyCurrent
	}
	return rollout.Unchanged
}

// routeMissing leaves a missing pod to the manage step only if that step creates a pod in any case. Otherwise the rolling update
// would wait for the manage step for ever.
func (n *node) routeMissing(out *outcome) {
	u := &out.update
	switch {
	case !n.stable.ShouldSchedule():
		out.create, u.Reason = "", cmp.Or(u.Reason, rollout.Reason(NewlyEligible))
	case !n.decision.ShouldSchedule() && u.Step == rollout.StepSurge && u.Limit == rollout.LimitMissing:
		out.create, u.Step = "", rollout.StepNone // it is the turn of the current template, which does not run here
	}
}

// missingPod returns the pod that the manage step creates on a node.
func (c *cluster) missingPod(n *node) PodCreate {
	switch {
	case !c.keepsStable():
		return PodCreate{Reason: n.outcome.create}
	case c.totals.update.Take(&n.outcome.update):
		return PodCreate{Reason: n.outcome.create, Stable: c.stableTemplate(n)}
	}
	return PodCreate{Reason: StablePod, Template: c.stableTemplate(n)}
}

// selectsNoNode reports whether the new template selects no node, although the stable one does. Without a stable revision, it
// compares with the last one.
func (c *cluster) selectsNoNode() bool {
	if c.rollout.Desired > 0 || c.attempt.IsWayBack() || len(c.history.old) == 0 {
		return false
	}
	before, err := decodeLeniently(cmp.Or(c.stable.revision, c.history.old[len(c.history.old)-1]).obj.Data.Raw)
	if err != nil {
		return false
	}
	matcher := placement.NewMatcher(&before.known.Spec, c.options.Placement)
	for _, n := range c.nodes {
		if matcher.Decide(n.obj).ShouldRun() {
			return true
		}
	}
	return false
}
