package daemonset

import (
	"fmt"
	"slices"
	"time"

	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/rollout"
)

// Rollout is the account of an update with a rollout policy. Conditions, events and the packages status, explain and steer
// all show it. Besides those of package rollout, the phase can be InvalidPolicy, UnreadableRecord or NoEligibleNodes.
type Rollout struct {
	rollout.Account
	Steered  bool   `json:"steered,omitempty"` // see Options.Steer
	Stalled  bool   `json:"stalled,omitempty"` // the user must correct something
	Message  string `json:"message"`           // what the phase means, and the next step for the user
	Stable   string `json:"stable,omitempty"`  // the hash of the stable revision
	Approval string `json:"approval"`          // the value of policy.ApprovedAnnotation that approves this attempt
	// Recheck is when the account or the record can change without an event. Zero means never. Callers that publish the account
	// plan again at this time, and not only at Plan.NextChange.
	Recheck time.Time `json:"recheck,omitzero"`
}

// NoEligibleNodes is the phase of an update whose template selects no node, although the stable one does.
const NoEligibleNodes rollout.Phase = "NoEligibleNodes"

// account returns the account of the rollout, after the steps of the update are selected.
func (c *cluster) account() *Rollout {
	r := &Rollout{
		Account: c.totals.update.Account(&c.rollout), Stable: c.attempt.Record.Stable, Approval: c.revision.Hash,
		Steered: c.options.Steer, Recheck: planTime(c.timers.next.recheck),
	}
	if c.attempt.Record.StaleApproval {
		r.Approval = c.attempt.Names[0]
	}
	if problem := c.problem(); problem != "" {
		r.Phase = rollout.Phase(problem)
	} else if c.selectsNoNode() {
		r.Phase = NoEligibleNodes
	}
	if r.Message, r.Stalled = c.reported.Message, c.reported.Stalled; !r.sameMessage(&c.reported) {
		r.Message, r.Stalled = c.message(r)
		c.reported = *r
	}
	return r
}

// sameMessage reports whether two accounts of one cluster agree in everything that their message depends on.
func (r *Rollout) sameMessage(o *Rollout) bool {
	type basis struct {
		phase                                           rollout.Phase
		reason                                          rollout.Reason
		stable, approval                                string
		failed                                          int
		reserved, pulls, held                           bool
		wayBack, restart, updated, incomplete, outdated bool
	}
	of := func(r *Rollout) basis {
		return basis{
			r.Phase, r.Reason, r.Stable, r.Approval, r.Failed, r.Reserved > 0, r.FailedPulls > 0, r.Held > 0,
			r.WayBack, r.NeedsRestart, r.Updated > 0, r.Incomplete > 0, r.Outdated > 0,
		}
	}
	omitsLeftOut := len(r.NeedHelp) > 0 && r.Incomplete > 0
	return of(r) == of(o) && slices.Equal(r.NeedHelp, o.NeedHelp) && (omitsLeftOut || slices.Equal(r.LeftOut, o.LeftOut))
}

// String returns the phase, the stage and the message in one line.
func (r *Rollout) String() string {
	text := string(r.Phase)
	if r.Members > 0 && r.Incomplete > 0 {
		text += fmt.Sprintf(" in stage %d of %d, %d of %s complete", r.Stage, r.Stages, r.Baked, plain.Count(r.Members, "member"))
	}
	return plain.Printable(text + ": " + r.Message)
}
