// Package condition reads and builds the conditions of a DaemonSet.
package condition

import (
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/internal/kube"
)

const (
	// Steered is the condition that package steer documents.
	Steered appsv1.DaemonSetConditionType = "Steered"
	// NoRevision is its reason before an update is complete. The API server would keep the old reason instead of an empty one.
	NoRevision = "None"
	// Recorded is another condition of that package.
	Recorded appsv1.DaemonSetConditionType = "Recorded"
	// HandedBack is the reason of all its conditions after a hand-back.
	HandedBack = "HandedBack"
	// MovedToController is the reason of Steered and Recorded once the DaemonSet controller follows the policy itself.
	MovedToController = "MovedToController"
)

// MissedUpdates reports whether steering has handed the DaemonSet back, and has stored no record since.
func MissedUpdates(ds *appsv1.DaemonSet) bool { return Of(ds, Recorded).Reason == HandedBack }

// WasLastSteered reports whether a program has steered the DaemonSet, and no controller has followed its policy since.
// While a gate holds a node, Steered stays true, and only Recorded shows the move.
func WasLastSteered(ds *appsv1.DaemonSet) bool {
	c := Of(ds, Steered)
	return c.Type != "" && c.Reason != MovedToController && Of(ds, Recorded).Reason != MovedToController
}

// Of returns a condition of the DaemonSet, or an empty one.
func Of(ds *appsv1.DaemonSet, t appsv1.DaemonSetConditionType) appsv1.DaemonSetCondition {
	return kube.DaemonSetCondition(ds, t)
}

// IsTrue reports whether the DaemonSet has the condition with the status True.
func IsTrue(ds *appsv1.DaemonSet, t appsv1.DaemonSetConditionType) bool {
	return Of(ds, t).Status == corev1.ConditionTrue
}

// Reporter names the program that writes the conditions of the DaemonSet, for people.
func Reporter(ds *appsv1.DaemonSet) string {
	switch name := Of(ds, Steered).Message; {
	case !IsTrue(ds, Steered):
		return "the DaemonSet controller"
	case name != "":
		return fmt.Sprintf("the program %.200q", name)
	}
	return "the program that steers"
}

// IsSet reports whether the DaemonSet has this condition, with any time.
func IsSet(ds *appsv1.DaemonSet, c appsv1.DaemonSetCondition) bool {
	old := Of(ds, c.Type)
	return old.Status == c.Status && old.Reason == c.Reason && old.Message == c.Message
}

// Text is a condition without its type and status.
type Text struct {
	Reason, Message string
	Since           time.Time
}

// As returns the condition.
func (t Text) As(kind appsv1.DaemonSetConditionType, status bool) appsv1.DaemonSetCondition { //nolint:revive // the status of the condition
	c := appsv1.DaemonSetCondition{Type: kind, Status: corev1.ConditionFalse, Reason: t.Reason, Message: t.Message, LastTransitionTime: metav1.NewTime(t.Since)}
	if status {
		c.Status = corev1.ConditionTrue
	}
	return c
}
