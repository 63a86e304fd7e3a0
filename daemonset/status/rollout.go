package status

import (
	"slices"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/rollout"
)

// withRollout corrects the phase that the pods show by the account of the rollout, which also knows tainted and removed nodes.
func (e *evaluation) withRollout(phase Phase) Phase {
	switch r := e.plan.Rollout; {
	case r == nil || e.plan.Rollback != nil:
		return phase
	case phase == Complete && r.Incomplete == 0 && r.Updated > 0: // an invalid policy has nothing to stop
		return phase
	case r.Stalled:
		return Stalled
	case phase == Stalled && waitsForUser(r):
		return Waiting
	case phase == Complete && r.Phase != rollout.Complete:
		return waitingUnlessFailed(r)
	}
	return phase
}

func waitsForUser(r *daemonset.Rollout) bool {
	phases := []rollout.Phase{rollout.AwaitingApproval, rollout.AwaitingAnalysis, rollout.Phase(rollout.Paused), rollout.Phase(rollout.PartitionReached)}
	return r.Failed == 0 && slices.Contains(phases, r.Phase)
}

func waitingUnlessFailed(r *daemonset.Rollout) Phase {
	if r.Failed > 0 {
		return Stalled
	}
	return Waiting
}

// account returns a copy of the account of the plan.
func (e *evaluation) account() *daemonset.Rollout {
	r := e.plan.Rollout
	if r == nil {
		return nil
	}
	clone := *r
	clone.LeftOut, clone.NeedHelp = slices.Clone(r.LeftOut), slices.Clone(r.NeedHelp)
	if r.Phase == rollout.AwaitingAnalysis {
		clone.Message = "The updated pods wait for a verdict. If they work, " + e.howToPass()
	}
	return &clone
}
