package steer

import (
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
)

// The conditions in the status of a steered DaemonSet. Tools such as kstatus and kubectl wait follow the first two.
const (
	Reconciling appsv1.DaemonSetConditionType = "Reconciling" // the update is not complete; the reason is the phase
	Stalled     appsv1.DaemonSetConditionType = "Stalled"     // the user must correct something; the reason is the phase
	// Steered has the last complete revision as its reason, and the program that steers the DaemonSet as its message. They are in
	// the status, because the program can write nothing else.
	Steered appsv1.DaemonSetConditionType = "Steered"
)

// ProgramAnnotation selects the program that steers a DaemonSet, by its Options.Program. Users need it only if there are
// several programs.
const ProgramAnnotation = "daemonplan.dev/steered-by"

// observeLimit is how long the DaemonSet controller can take to observe a change.
const observeLimit = 30 * time.Second

// IsSteered reports whether a program has steered the DaemonSet, and has not removed its conditions.
func IsSteered(ds *appsv1.DaemonSet) bool {
	return conditionOf(ds, Steered).Status == corev1.ConditionTrue
}

// HandBack returns the decision for a DaemonSet without a rollout policy: its conditions become false.
func HandBack(ds *appsv1.DaemonSet, now time.Time) Decision {
	const reason, text = "HandedBack", "The rollout policy was removed. If the update strategy is still OnDelete, nothing deletes outdated pods now."
	return Decision{
		Plan: daemonset.Plan{
			DaemonSetRef: daemonset.Ref{Namespace: ds.Namespace, Name: ds.Name, UID: ds.UID},
			Events:       []daemonset.Event{{Type: corev1.EventTypeNormal, Reason: reason, Note: text}},
		},
		Conditions: []appsv1.DaemonSetCondition{
			newCondition(Reconciling, false, reason, text, now),
			newCondition(Stalled, false, reason, text, now),
			newCondition(Steered, false, reason, text, now),
		},
	}
}

// report adds the conditions and an event if the phase or its message has changed.
func (d *Decision) report(o daemonset.Objects, program string, now time.Time) {
	ds := o.DaemonSet
	if d.Phase == OtherProgram && (ds.Annotations[ProgramAnnotation] != "" || conditionOf(ds, Stalled).Reason == string(OtherProgram)) {
		return // the selected program reports its phase, or one of the two programs has reported the problem already
	}
	stalled, since := d.Phase.isProblem(), now
	if old := conditionOf(ds, Reconciling); old.Reason == string(d.Phase) {
		since = old.LastTransitionTime.Time
	}
	if limit := since.Add(observeLimit); d.Phase == SpecNotObserved && now.Before(limit) {
		stalled, d.Plan.NextChange = false, limit
	}
	text := d.message(o, program)
	conditions := d.conditions(ds, stalled, text, program, since)
	isNew := func(c appsv1.DaemonSetCondition) bool {
		return !equality.Semantic.DeepEqual(c, conditionOf(ds, c.Type))
	}
	if !slices.ContainsFunc(conditions, isNew) {
		return
	}
	d.Conditions = conditions
	if stalled {
		d.Plan.Events = []daemonset.Event{{Type: corev1.EventTypeWarning, Reason: string(d.Phase), Note: text}}
	} else if d.Phase != SpecNotObserved { // the controller needs a short time after each change of the spec
		d.Plan.Events = []daemonset.Event{{Type: corev1.EventTypeNormal, Reason: string(d.Phase), Note: text}}
	}
}

func (d *Decision) conditions(ds *appsv1.DaemonSet, stalled bool, text, program string, since time.Time) []appsv1.DaemonSetCondition { //nolint:revive // the status of a condition
	list := []appsv1.DaemonSetCondition{
		newCondition(Reconciling, d.Phase != Complete && !stalled, string(d.Phase), text, since),
		newCondition(Stalled, stalled, string(d.Phase), text, since),
	}
	if d.Phase == OtherProgram {
		return list
	}
	revision := "None" // the API server would keep the old value if it were empty
	if IsSteered(ds) {
		revision = conditionOf(ds, Steered).Reason
	}
	if complete, leftOut := d.countNodes(); d.Phase == Complete && complete > 0 && leftOut == 0 {
		revision = d.Plan.Revision.Hash
	}
	return append(list, newCondition(Steered, true, revision, program, since))
}

func newCondition(t appsv1.DaemonSetConditionType, status bool, reason, message string, since time.Time) appsv1.DaemonSetCondition { //nolint:revive // the status of the condition
	c := appsv1.DaemonSetCondition{Type: t, Status: corev1.ConditionFalse, Reason: reason, Message: message, LastTransitionTime: metav1.NewTime(since)}
	if status {
		c.Status = corev1.ConditionTrue
	}
	return c
}

// conditionOf returns a condition of the DaemonSet, or an empty one.
func conditionOf(ds *appsv1.DaemonSet, t appsv1.DaemonSetConditionType) appsv1.DaemonSetCondition {
	for _, c := range ds.Status.Conditions {
		if c.Type == t {
			return c
		}
	}
	return appsv1.DaemonSetCondition{}
}

// isLastComplete reports whether all nodes had one of these revisions when the last update was complete.
func isLastComplete(ds *appsv1.DaemonSet, hashes []string) bool {
	return IsSteered(ds) && slices.Contains(hashes, conditionOf(ds, Steered).Reason)
}
