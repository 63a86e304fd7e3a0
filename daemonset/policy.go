package daemonset

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/rollout"
)

// readPolicy reads the policy of the DaemonSet and its record. If one of them is invalid, no node starts to update.
func (c *cluster) readPolicy() {
	var policy rollout.Policy
	if c.options.Policy != nil {
		policy, c.policyErr = c.options.Policy(c.ds.obj)
	}
	c.policyErr = cmp.Or(c.policyErr, c.ds.checkMethod(policy.Rules.Method))
	if c.options.Steer {
		policy.Rules.SkipIneligible, policy.Rules.LimitDamage = true, true
		c.policyErr = cmp.Or(c.policyErr, c.ds.strategyErr)
		if policy.Rules.KeepStable {
			c.policyErr = errors.New("keepStable: is impossible with steering, because kube-controller-manager creates the pods; remove the field")
		}
	}
	if policy.IsZero() && c.policyErr == nil || c.ds.onDelete || c.revision.Hash == "" {
		return
	}
	if !c.options.NoRecord {
		c.records = c.history.readRecords()
	}
	if reason := c.problem(); reason != "" {
		policy = stopped(reason, rollout.Rules{KeepStable: policy.Rules.KeepStable || c.records.newest.KeepStable})
	}
	c.attempt.Names, c.attempt.Rules = c.history.attemptNames(), policy.Rules
	c.rollout.Policy, c.rollout.Attempt = policy, &c.attempt
}

// stopped returns a policy that lets no node start.
func stopped(reason Reason, rules rollout.Rules) rollout.Policy {
	return rollout.Policy{Rules: rules, Update: func(rollout.Progress, time.Time) rollout.Pace {
		return rollout.Pace{Partition: rollout.AllNodes, Reason: rollout.Reason(reason)}
	}}
}

// problem returns why the policy cannot apply; empty if it can.
func (c *cluster) problem() Reason {
	switch {
	case c.policyErr != nil:
		return InvalidPolicy
	case c.records.err != nil:
		return UnreadableRecord
	}
	return ""
}

// planPolicyWarnings reports why the policy cannot apply. Users get an event only while this stops an update.
func (c *cluster) planPolicyWarnings(plan *Plan) {
	event := Event{Type: corev1.EventTypeWarning, Reason: string(c.problem())}
	switch c.problem() {
	case InvalidPolicy:
		plan.Warnings = append(plan.Warnings, c.ds.warning(InvalidPolicy, c.policyErr))
		event.Note = "No node starts to update, because the rollout policy is invalid: " + c.policyErr.Error()
	case UnreadableRecord:
		ref := refTo(&c.records.unreadable.obj.ObjectMeta)
		plan.Warnings = append(plan.Warnings, Warning{Kind: RevisionKind, Ref: ref, Reason: UnreadableRecord, Detail: c.records.err.Error()})
		event.Note = c.problemMessage()
	default:
		return
	}
	if c.outdated > 0 && !c.ds.onDelete {
		plan.Events = append(plan.Events, event)
	}
}

// planRollback returns to the stable revision if the policy requests it, and if that revision still works on a node. The template
// of a custom resource is unknown, so it cannot return. A program that steers should not need the permission to change a template.
func (c *cluster) planRollback(plan *Plan) {
	reason, target := c.totals.update.Pace().Rollback, c.stable.revision
	if reason == "" || target == nil || c.attempt.IsWayBack() || !c.options.Owner.Empty() || c.options.Steer {
		return
	}
	if !c.hasPod(func(p *pod) bool {
		return p.health == rollout.Available && slices.Contains(c.stable.hashes, hashOf(p.obj.Labels))
	}) {
		return
	}
	plan.Rollback = &Rollback{Revision: target.obj.DeepCopy(), Event: Event{
		Type:   corev1.EventTypeWarning,
		Reason: EventRolledBack,
		Note: fmt.Sprintf("The update to revision %s failed (%s). The template of revision %s is current again.",
			c.revision.Name, reason, target.obj.Name),
	}}
}
