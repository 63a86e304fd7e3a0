package advice

import (
	"time"

	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/rollout"
)

// This file explains the waits that a user has not asked for.

// Setback is the failure of a new pod that no other one has outlived; see rollout.Totals.SurvivalWait. The zero value means none.
type Setback struct {
	Node  string // empty if the pod is gone
	Until time.Time
}

func (b Setback) message() string {
	cause := "The oldest new pod is gone, and a slow fault can be the cause."
	if b.Node != "" {
		cause = "The new pod on " + b.Node + " has restarted or stopped working, at an age that no other one has outlived."
	}
	return cause + " The update waits until " + plain.Time(b.Until) + " to see whether the other new pods keep working."
}

func (s *Situation) unclearMessage() (string, Step) {
	if !s.Setback.Until.IsZero() {
		return s.Setback.message(), s.undo("If the template is the cause,")
	}
	if !s.Disturbed {
		return "A new pod has begun to fail. The update waits to see whether its node or a backend is the cause.", Step{}
	}
	return "Old pods have begun to fail, for example because a backend is down. The update waits, and evaluates the new pods once the old ones have recovered.",
		s.undo("If the new pods harm the old ones,")
}

// urgentFixMessage says how broken pods get the template sooner. It is empty unless many of them wait for a stage whose pods work.
func (s *Situation) urgentFixMessage() string {
	waitsForStage := IsBaking(&s.Account) || s.Phase == rollout.AwaitingApproval || s.Phase == rollout.AwaitingAnalysis
	if !s.NeedsUrgentFix || !waitsForStage || s.IsStalled() {
		return ""
	}
	text := "Many of the outdated pods are broken"
	if s.Rules.MaxFailed != nil && s.Method.Gate == "" {
		text += ", and update one at a time after two deadlines"
	}
	return text + ". If this is an urgent fix, remove these fields from the rollout policy until the update is complete: " +
		"canary, steps, waves, bakeTime, approval and analysis."
}
