package control

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/refusal"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// Approve approves the current attempt as HASH/NUMBER, and replaces earlier approvals. If expected is empty, the first stage must
// be complete. Otherwise expected must be the current attempt, which can then be approved in advance.
// It can also be the hash in [daemonset.Rollout.Approval], which never approves in advance.
func Approve(s daemonset.Snapshot, expected string) (Change, error) {
	plan, err := planOf(s)
	if err != nil {
		return Change{}, err
	}
	ds, r := s.Objects.DaemonSet, plan.Rollout
	if err := cmp.Or(checkFollowed(ds), policyError(&plan), checkNotRejected(r)); err != nil {
		return Change{}, err
	}
	attempt := fmt.Sprintf("%s/%d", plan.Revision.Hash, plan.Revision.Number)
	approved := strings.Fields(strings.ReplaceAll(ds.Annotations[policy.ApprovedAnnotation], ",", " "))
	expected = presentHash(&plan, expected)
	switch {
	case !slices.Contains([]string{"", attempt}, expected) && (r == nil || expected != r.Approval):
		return Change{}, refusal.Errorf("the current attempt is %s, not %.80q; nothing was approved", attempt, expected)
	case r == nil, specOf(ds).Approval == "" && !mayHaveOwnPolicy(ds):
		return Change{}, refusal.New("there is nothing to approve, because the rollout policy lacks approval: manual")
	case slices.Contains(approved, attempt), slices.Contains(approved, r.Approval):
		return newChange(ds, "Attempt "+attempt+" is already approved."), nil
	case r.WayBack, r.Phase == rollout.Complete:
		return newChange(ds, "Attempt "+attempt+" needs no approval, because it is complete or its revision was stable."), nil
	case expected != attempt && !awaitsApproval(r):
		return Change{}, refusal.Errorf("attempt %s does not await approval, its phase is %s; to approve it in advance, name the attempt", attempt, r.Phase)
	}
	c := newChange(ds, "Attempt "+attempt+" is approved.")
	c.annotate(policy.ApprovedAnnotation, attempt)
	c.warnIfStopped(s)
	return c, nil
}

// presentHash replaces a hash that the current template had before an upgrade of Kubernetes. Any other text stays.
func presentHash(plan *daemonset.Plan, hash string) string {
	if slices.Contains(plan.EqualHashes, hash) {
		return plan.Revision.Hash
	}
	return hash
}

// awaitsApproval also counts the members, because the phase of a pause or a closed window hides AwaitingApproval.
func awaitsApproval(r *daemonset.Rollout) bool {
	return r.Phase == rollout.AwaitingApproval || hidesStage(r) && r.Members > 0 && r.Baked == r.Members && r.Failed == 0
}

func hidesStage(r *daemonset.Rollout) bool {
	return slices.Contains([]rollout.Reason{rollout.Paused, rollout.OutsideWindow, rollout.PartitionReached}, rollout.Reason(r.Phase))
}
