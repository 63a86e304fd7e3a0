package rollout

// Reason says why a pod is deleted or created, or why a node waits. Reasons are part of the API:
// later versions add reasons but rename none.
type Reason string

// The reasons to delete an outdated pod or to create an updated one.
const (
	// OutdatedUnavailable is an outdated pod that is not available. Its replacement costs no
	// availability and needs no budget.
	OutdatedUnavailable Reason = "OutdatedUnavailable"
	// Outdated is an available outdated pod that is deleted within maxUnavailable.
	Outdated Reason = "Outdated"
	// SurgeStarted is a pod that is created next to an available outdated one, within maxSurge.
	SurgeStarted Reason = "SurgeStarted"
	// SurgeComplete is an outdated pod that is deleted because the updated pod on its node is
	// available.
	SurgeComplete Reason = "SurgeComplete"
	// ReplacedInPlace is an available outdated pod that is deleted within maxSurge, because the
	// updated pod cannot run next to it. See Input.ReplaceInPlace.
	ReplacedInPlace Reason = "ReplacedInPlace"
	// LeftIneligibleNode is an outdated pod that is deleted from a node that is not eligible. The pod
	// is not available, or the DaemonSet has more available pods than desired.
	LeftIneligibleNode Reason = "LeftIneligibleNode"
)

// The reasons to wait.
const (
	// BudgetExhausted means that maxUnavailable or maxSurge allows no more nodes now.
	BudgetExhausted Reason = "BudgetExhausted"
	// SurgeWaiting means that the updated pod next to the outdated one is not available yet.
	SurgeWaiting Reason = "SurgeWaiting"
	// SurgeBlocked means that an updated pod cannot run next to the outdated one.
	SurgeBlocked Reason = "SurgeBlocked"
	// AvailabilityShort means that the node is not eligible, but too few other pods are available to
	// delete its outdated pod.
	AvailabilityShort Reason = "AvailabilityShort"
	// ExcessPods means that the node has two pods of one revision or, without surge, two pods at all.
	// The caller must delete excess pods before the node can update.
	ExcessPods Reason = "ExcessPods"
	// ShuttingDown means that the node is shutting down.
	ShuttingDown Reason = "ShuttingDown"
)
