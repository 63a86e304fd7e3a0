package inspect

import (
	"slices"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/advice"
	"github.com/daemonplan/daemonplan/rollout"
)

// IsBaking reports whether only the bake time keeps the open stage from passing. The rollout can be nil.
func IsBaking(r *daemonset.Rollout) bool { return r != nil && advice.IsBaking(&r.Account) }

// HasFailed reports whether the update is stalled, and not only because its policy or record is unusable. The rollout can be nil.
func HasFailed(r *daemonset.Rollout) bool {
	return r != nil && r.Stalled && r.Phase != rollout.Phase(daemonset.InvalidPolicy) && r.Phase != rollout.Phase(daemonset.UnreadableRecord)
}

// IsTolerated reports whether tolerateFailed leaves out the node, whatever happens to its pods. The rollout can be nil.
func IsTolerated(r *daemonset.Rollout, node string) bool {
	return r != nil && slices.Contains([]rollout.Reason{rollout.Sick, rollout.Tolerated, rollout.NodeNew, rollout.NodeRemoved}, r.WhyLeftOut(node))
}
