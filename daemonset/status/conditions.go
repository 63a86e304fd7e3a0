package status

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// The types of the conditions.
const (
	// ConditionAvailable is true if maxUnavailable allows the number of nodes without an available pod. With maxSurge or
	// OnDelete without steering, it allows none.
	ConditionAvailable = "Available"
	// ConditionProgressing is true in the phases Progressing and Waiting.
	ConditionProgressing = "Progressing"
	// ConditionStalled is true in the phase Stalled.
	ConditionStalled = "Stalled"
)

// Conditions returns the report as conditions, in the order of the constants. A condition keeps its transition time from
// previous if its status is the same there. Otherwise, the time is that of the snapshot. Conditions does not modify
// previous, which can contain other conditions.
func (r Report) Conditions(previous []metav1.Condition) []metav1.Condition {
	condition := func(kind string, isTrue bool, reason string) metav1.Condition {
		c := metav1.Condition{
			Type: kind, Status: metav1.ConditionFalse, Reason: reason, Message: r.Message,
			ObservedGeneration: r.Generation, LastTransitionTime: metav1.NewTime(r.At),
		}
		if isTrue {
			c.Status = metav1.ConditionTrue
		}
		for _, before := range previous {
			if before.Type == c.Type && before.Status == c.Status && !before.LastTransitionTime.IsZero() {
				c.LastTransitionTime = before.LastTransitionTime
			}
		}
		return c
	}
	available, reason := true, "EnoughPods"
	if r.Counts.Unavailable > r.maxUnavailable {
		available, reason = false, "TooFewPods"
	}
	return []metav1.Condition{
		condition(ConditionAvailable, available, reason),
		condition(ConditionProgressing, r.Phase == Progressing || r.Phase == Waiting, string(r.Phase)),
		condition(ConditionStalled, r.Phase == Stalled, string(r.Phase)),
	}
}
