package rollout

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/validation"
)

// Notes tell [Rules.Validate], [Rules.Warning] and [Decide] about the functions of a policy. They do not change what the functions do.
// Package policy sets them, and your own policies need none.
type Notes struct {
	Err        error  // why the policy is invalid
	Warning    error  // which part of the policy has no effect
	GroupLabel string // the node label from which Terms.Group comes
	Bakes      bool   // Terms.Pending waits for a bake time
	ReadsNodes bool   // Policy.Node protects some nodes, so no node starts while an eligible one lacks its Object
}

// notesWith returns the notes of two combined rules. They name what [All] must drop.
func (r *Rules) notesWith(o *Rules) Notes {
	a, b := &r.Notes, &o.Notes // an invalid rule of o is an error even if All drops it
	n := Notes{
		Err: cmp.Or(a.Err, o.Validate()), Warning: cmp.Or(a.Warning, b.Warning), GroupLabel: cmp.Or(a.GroupLabel, b.GroupLabel),
		Bakes: a.Bakes || b.Bakes, ReadsNodes: a.ReadsNodes || b.ReadsNodes,
	}
	if first, second := r.Method.Gate, o.Method.Gate; n.Err == nil && clash(first, second) {
		n.Err = &FieldError{"gate", fmt.Errorf("a policy can have only one, not %.80q and %.80q; let one program do both jobs", first, second)}
	}
	const twice = "is set twice with different values; keep one"
	switch {
	case n.Warning != nil: // the first one stays
	case clash(r.MaxFailed, o.MaxFailed):
		n.Warning = &FieldError{"maxFailed", errors.New(twice)}
	case clash(r.Tolerate, o.Tolerate):
		n.Warning = &FieldError{"tolerateFailed", errors.New(twice)}
	case r.Approval != nil && o.Approval != nil && !slices.Equal(r.Approval.Approved, o.Approval.Approved):
		n.Warning = &FieldError{"approval", errors.New(twice)}
	case clash(a.GroupLabel, b.GroupLabel):
		n.Warning = &FieldError{"perGroup.nodeLabel", errors.New(twice)}
	}
	return n
}

// clash reports whether both values are set, and differ.
func clash[T comparable](a, b T) bool {
	var unset T
	return a != unset && b != unset && !reflect.DeepEqual(a, b)
}

// Validate returns why the policy is invalid, or nil. Package daemonset then lets no node start.
// An error about a field of policy.Spec is a [*FieldError].
func (r *Rules) Validate() error {
	if r.Notes.Err != nil {
		return r.Notes.Err
	}
	if _, err := Scale(r.Tolerate, 0, 0); err != nil {
		return &FieldError{"tolerateFailed", err}
	}
	if f := r.MaxFailed; f != nil && (f.Pods <= 0 || f.Deadline <= 0) {
		return &FieldError{"maxFailed", errors.New("needs at least 1 for pods, and a deadline such as 5m")}
	}
	for i, s := range r.Stages {
		if _, err := Scale(&s.Nodes, 0, 0); err != nil {
			return fmt.Errorf("stage %d: %w", i+1, err)
		}
	}
	if err := r.validateGate(); err != nil {
		return &FieldError{"gate", err}
	}
	return nil
}

// validateGate refuses labels with another purpose. They would hold their nodes from the start, and the program would remove them.
func (r *Rules) validateGate() error {
	const differ = "must differ from %s, because its value changes"
	gate := r.Method.Gate
	switch {
	case gate == "":
		return nil
	case len(validation.IsQualifiedName(gate)) > 0:
		return fmt.Errorf("%.40q is not a label key such as example.com/pool", gate)
	case gate == "true", gate == "false", strings.Contains("."+gate, ".kubernetes.io/"):
		return errors.New("must be a node label of your own, such as example.com/drained")
	case gate == r.Notes.GroupLabel:
		return fmt.Errorf(differ, "perGroup.nodeLabel")
	}
	for _, s := range r.Stages {
		var requirements labels.Requirements
		if s.Selector != nil {
			requirements, _ = s.Selector.Requirements()
		}
		switch selects := slices.ContainsFunc(requirements, func(r labels.Requirement) bool { return r.Key() == gate }); {
		case s.PerLabel == gate:
			return fmt.Errorf(differ, "canary.perLabel")
		case selects && s.Canary:
			return fmt.Errorf(differ, "the labels of canary.nodeSelector")
		case selects:
			return fmt.Errorf(differ, "the labels of waves")
		}
	}
	return nil
}

// Warning names the first part of the policy that has no effect, or is nil. The pace shows whether Policy.Update orders the nodes.
func (r *Rules) Warning(pace Pace) error {
	const noStage = "has no effect without canary, steps or waves"
	switch {
	case r.Notes.Warning != nil:
		return r.Notes.Warning
	case len(r.Stages) > 0:
		return nil
	case r.Analysis:
		return &FieldError{"analysis", errors.New(noStage)}
	case pace.Canary > 0 || pace.InOrder: // a bake time and an approval also work with such an order
		return nil
	case r.Notes.Bakes:
		return &FieldError{"bakeTime", errors.New(noStage)}
	case r.Approval != nil:
		return &FieldError{"approval", errors.New(noStage)}
	}
	return nil
}
