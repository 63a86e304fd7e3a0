package status

import (
	"cmp"
	"strconv"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/advice"
	"github.com/daemonplan/daemonplan/daemonset/internal/condition"
	"github.com/daemonplan/daemonplan/rollout"
)

// noRollout is the CompletedRollout of a DaemonSet whose first rollout is not complete.
const noRollout = "none"

// FromDaemonSet returns a report from the DaemonSet alone, for callers that have no snapshot. Phase is Complete if
// kubectl rollout status reports success. With OnDelete, for which kubectl returns an error, Phase is
// WaitingForDelete if all pods are available, but some are outdated. It is Waiting instead if the DaemonSet is steered.
// Phase is Stalled only if the conditions show a rejected template, because the status of a DaemonSet contains no times.
// If the conditions name a release that was given up, so does the message.
//
// The argument completedRollout is [Report.CompletedRollout] of the last report. It shows whether a node without an
// available pod belongs to a rollout or to a repair. If it is empty, everything counts as a rollout until all pods
// are updated and available.
//
// The report contains no waits, problems or time. Set its field At to the current time before you call
// [Report.Conditions]. Its counts are those in the status of the DaemonSet. FromDaemonSet replaces DaemonSetStatusViewer of kubectl.
func FromDaemonSet(ds *appsv1.DaemonSet, completedRollout string) Report {
	ref := daemonset.Ref{Namespace: ds.Namespace, Name: ds.Name, UID: ds.UID}
	snapshot := daemonset.Snapshot{Objects: daemonset.Objects{DaemonSet: ds}}
	options := Options{CompletedRollout: cmp.Or(completedRollout, noRollout)}
	e := newEvaluation(snapshot, daemonset.Plan{DaemonSetRef: ref}, options)
	r, c := &e.report, &e.report.Counts
	e.incomplete = c.Desired - min(c.Desired, c.Updated, c.Available)
	stalled := condition.Of(ds, daemonset.Stalled)
	if r.ObservedGeneration >= r.Generation {
		e.givenUp = advice.StoredGivenUp(stalled.Message) // no field of a DaemonSet contains it
	}
	switch {
	case ds.DeletionTimestamp != nil:
		r.Phase = Terminating
	case r.ObservedGeneration >= r.Generation && stalled.Reason == string(rollout.Rejected):
		r.Phase = Stalled
	case r.isRolledOut():
		r.Phase = Complete
	case ds.Spec.UpdateStrategy.Type == appsv1.OnDeleteDaemonSetStrategyType && r.ObservedGeneration >= r.Generation && c.Available >= c.Desired:
		r.Phase, c.WaitingForDelete = e.onDeletePhase(), e.incomplete
	default:
		r.Phase = Progressing
	}
	r.Activity = e.activity()
	e.summarize()
	return *r
}

// isRolledOut reports whether the status of the DaemonSet shows a complete rollout, by the rules of kubectl v1.37.2.
func (r *Report) isRolledOut() bool {
	c := &r.Counts
	return r.ObservedGeneration >= r.Generation && c.Updated >= c.Desired && c.Available >= c.Desired
}

// rolloutID returns an ID for the rollout of the current template. It prefers the annotation in which the API server
// counts changes of the template, because the generation also changes with other fields, such as maxUnavailable.
func rolloutID(ds *appsv1.DaemonSet) string {
	number := cmp.Or(ds.Annotations[appsv1.DeprecatedTemplateGeneration], strconv.FormatInt(ds.Generation, 10))
	return string(ds.UID) + "/" + number
}
