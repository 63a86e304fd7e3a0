package steer

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/advice"
	"github.com/daemonplan/daemonplan/daemonset/internal/condition"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// The conditions in the status of a steered DaemonSet, besides daemonset.RolledOut. Tools such as kstatus and kubectl wait follow the first two.
const (
	Reconciling appsv1.DaemonSetConditionType = daemonset.Reconciling // the update is not complete; the reason is the phase
	Stalled     appsv1.DaemonSetConditionType = daemonset.Stalled     // the user must correct something; the reason is the phase
	// Steered is true while a program steers the DaemonSet. Its message names the program. Its reason is the last complete
	// revision, or "None" if no update is complete yet. After a move to the controller, it becomes false once no gate in Go holds a node.
	// The reason is then "MovedToController", "NoPolicy" or "HandedBack".
	Steered appsv1.DaemonSetConditionType = condition.Steered
	// Recorded is true if the program that steers may write the record of the rollout. If it is false, its message says what
	// the rollout can forget. After a hand-back, or a strategy other than OnDelete, it is false until the record is up to date again.
	//
	// It shows Options.Record.
	Recorded appsv1.DaemonSetConditionType = condition.Recorded
)

// ProgramAnnotation is an annotation of a DaemonSet. Users set it only if several programs could steer the DaemonSet, to select one
// of them. The value is the name of that program. For the program steer, this is "NAMESPACE/LEASE".
//
// The name is Options.Program.
const ProgramAnnotation = "daemonplan.dev/steered-by"

// gatePrefix starts the key of a node label, which continues with the name of a DaemonSet and a hash. An operator whose gate is
// a Go function sets this label while it holds the node.
const gatePrefix = advice.GoGatePrefix

// IsSteered reports whether a program has steered the DaemonSet, and has not removed its conditions.
func IsSteered(ds *appsv1.DaemonSet) bool { return condition.IsTrue(ds, Steered) }

// SteeredBy returns the Options.Program that the condition Steered names. It returns false unless [IsSteered] is true.
func SteeredBy(ds *appsv1.DaemonSet) (program string, ok bool) {
	if !IsSteered(ds) {
		return "", false
	}
	return condition.Of(ds, Steered).Message, true
}

// GateLabel returns the node label with which a gate in Go holds the nodes of the DaemonSet; see package clusterapi/steering.
// It depends only on the namespace and the name, so a recreated DaemonSet releases the nodes of the old one.
func GateLabel(ds *appsv1.DaemonSet) string {
	sum := sha256.Sum256([]byte(ds.Namespace + "/" + ds.Name))
	return fmt.Sprintf("%s%.52s-%x", gatePrefix, ds.Name, sum[:5])
}

// HandBack returns the decision for a DaemonSet without a rollout policy: its conditions become false. Apply [CleanUp] first.
func HandBack(ds *appsv1.DaemonSet, now time.Time) Decision {
	cause, effect := "The rollout policy was removed. ", "With the update strategy OnDelete, nothing deletes outdated pods now."
	if _, ok := ds.Annotations[policy.Annotation]; ok {
		cause = "The program no longer steers this DaemonSet. "
	}
	if ds.Spec.UpdateStrategy.Type != appsv1.OnDeleteDaemonSetStrategyType {
		effect = "The DaemonSet controller replaces outdated pods now."
	}
	text := condition.Text{Reason: "HandedBack", Message: cause + effect, Since: now}
	return Decision{
		Plan: daemonset.Plan{
			DaemonSetRef: daemonset.Ref{Namespace: ds.Namespace, Name: ds.Name, UID: ds.UID},
			Events:       []daemonset.Event{{Type: corev1.EventTypeNormal, Reason: text.Reason, Note: text.Message}},
		},
		Conditions: []appsv1.DaemonSetCondition{
			text.As(Reconciling, false), text.As(Stalled, false), text.As(Steered, false), text.As(daemonset.RolledOut, false), text.As(Recorded, false),
		},
	}
}

// report adds the changed conditions, and an event if the phase or its message has changed.
func (d *Decision) report(ds *appsv1.DaemonSet, plan *daemonset.Plan, o *Options, now time.Time) {
	if d.Phase == OtherProgram && (ds.Annotations[ProgramAnnotation] != "" || showsProblem(ds, OtherProgram)) {
		return // the selected program reports its phase, or one of the two programs has reported the problem already
	}
	d.Conditions, d.Plan.Events = d.Plan.Rollout.Report(ds, now)
	if d.Phase == SpecNotObserved && !d.Plan.Rollout.Stalled { // the controller needs a short time after each change of the spec
		d.Plan.Events = nil
	}
	if d.Phase == OtherProgram {
		return
	}
	for _, c := range [...]appsv1.DaemonSetCondition{d.steered(ds, o.Program, now), recorded(ds, plan, o, now)} {
		if !condition.IsSet(ds, c) {
			d.Conditions = append(d.Conditions, c)
		}
	}
}

func (d *Decision) steered(ds *appsv1.DaemonSet, program string, now time.Time) appsv1.DaemonSetCondition {
	text := condition.Text{Reason: condition.NoRevision, Message: program, Since: now}
	if IsSteered(ds) {
		text.Reason = condition.Of(ds, Steered).Reason
	}
	if r := d.Plan.Rollout; d.Phase == Complete && r.Updated > 0 && len(r.LeftOut) == 0 {
		text.Reason = d.Plan.Revision.Hash
	}
	return text.As(Steered, true)
}

// noRecord is the reason of the condition Recorded without Options.Record.
const noRecord = "NoRecord"

func recorded(ds *appsv1.DaemonSet, plan *daemonset.Plan, o *Options, now time.Time) appsv1.DaemonSetCondition {
	if o.Record && ds.Spec.UpdateStrategy.Type != appsv1.OnDeleteDaemonSetStrategyType {
		const message = "The DaemonSet controller replaces outdated pods, so the record can miss updates."
		return condition.Text{Reason: condition.HandedBack, Message: message, Since: now}.As(Recorded, false)
	}
	writes := func(c daemonset.RevisionChange) bool { return c.Op != daemonset.DeleteRevision }
	if o.Record && condition.MissedUpdates(ds) && slices.ContainsFunc(plan.Revisions, writes) { // only this condition shows that the stored record is out of date
		return condition.Of(ds, Recorded)
	}
	text := condition.Text{Reason: "Recorded", Message: "The current ControllerRevision has the record of the rollout.", Since: now}
	if !o.Record {
		text.Reason = noRecord
		text.Message = "Without a record, only the budget, the count of damaged nodes and the phase Complete are promised. " +
			"The rollout can forget removed nodes, passed stages, used approvals and stable revisions. Allow the program to update controllerrevisions."
	}
	return text.As(Recorded, o.Record)
}
