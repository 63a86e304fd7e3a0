package rollout

// The reasons to wait that come from a [Policy].
const (
	// PartitionReached means that the other nodes keep their outdated pod because of Pace.Partition.
	PartitionReached Reason = "PartitionReached"
	// CanaryIncomplete means that the update is not complete yet on Pace.Canary nodes.
	CanaryIncomplete Reason = "CanaryIncomplete"
	// LowerRanksFirst means that the update is not complete yet on nodes with a lower Terms.Rank.
	LowerRanksFirst Reason = "LowerRanksFirst"
	// GroupLimitReached means that Pace.PerGroup nodes of the group are unavailable or have a surge pod.
	GroupLimitReached Reason = "GroupLimitReached"
	// TooManyUnavailable means that Pace.Budget allows no more nodes now.
	TooManyUnavailable Reason = "TooManyUnavailable"
	// Paused means that a user has paused the update.
	Paused Reason = "Paused"
	// OutsideWindow means that the time window of the policy is closed.
	OutsideWindow Reason = "OutsideWindow"
	// NodeDown means that the node is down, and that the update has not reached it.
	NodeDown Reason = "NodeDown"
	// Misscheduled means that the node has a pod, but would get no new one. See Rules.SkipIneligible.
	Misscheduled Reason = "Misscheduled"
	// NoCanaryNodes means that the first stage has no member that runs the new template.
	NoCanaryNodes Reason = "NoCanaryNodes"
	// CanariesLost means that so many members of a stage were removed that it chooses no more.
	CanariesLost Reason = "CanariesLost"
	// TooManyFailed means that as many nodes have failed as Rules.MaxFailed allows.
	TooManyFailed Reason = "TooManyFailed"
	// Rejected means that an abort, or a rollback with Rules.KeepSpec, has given up the template. See Record.Rejected.
	Rejected Reason = "Rejected"
	// StillBroken means that the daemon is broken on so many nodes, such as sick or tolerated ones, that the update cannot end.
	StillBroken Reason = "StillBroken"
	// CauseUnclear means that the update waits until it is known whether the template causes a failure: old pods fail too, or can
	// still follow, or the node of a crashing pod is NotReady. It also means that a new pod has stopped working at an age
	// that no other one has outlived yet. A node that shares an outage has this reason too.
	CauseUnclear Reason = "CauseUnclear"
	// GateClosed means that the node has a request, and its gate has not answered with the token. See RequestLabel.
	GateClosed Reason = "GateClosed"
	// PullFailed means that the node did not get the new images, so its outdated pod stays. See Method.PrePull.
	PullFailed Reason = "PullFailed"
	// IncompleteInput means that the [Input] lacks something that a safeguard of the policy needs; see [Decide].
	IncompleteInput Reason = "IncompleteInput"
)

// The reasons why an attempt leaves out a node, or waits for it. NodeDown, Misscheduled and PullFailed are such reasons too.
const (
	// Sick means that the daemon was broken on the node before the update touched it. Such a node also waits with this reason while
	// its outdated pod is ready again, and has not shown yet that it keeps working.
	Sick Reason = "Sick"
	// Tolerated means that the update does not work on the node, and that Rules.Tolerate allows this.
	Tolerated Reason = "Tolerated"
	// NodeNew means that the node has joined within the last deadline, and its pod is not available yet.
	NodeNew Reason = "NodeNew"
	// NodeRemoved means that the node no longer exists, but its pod does. A node that is being deleted has this reason too,
	// once it has stopped working.
	NodeRemoved Reason = "NodeRemoved"
	// Exempt means that the function Policy.Node leaves out the node, and gives no reason.
	Exempt Reason = "Exempt"
	// PodBroken means that the updated pod cannot start, crashes, or has not been ready for a deadline.
	PodBroken Reason = "PodBroken"
	// PodNotCreated means that the node has waited for its updated pod for a deadline.
	PodNotCreated Reason = "PodNotCreated"
	// NodeLost means that the node went down after the update had reached it, and has been down for a deadline. With an updated
	// pod, the node fails. With only a terminating one, the phase is ProgressDeadlineExceeded.
	NodeLost Reason = "NodeLost"
	// StuckTerminating means that the pod still exists a deadline after its grace period, so the node gets no new one.
	StuckTerminating Reason = "StuckTerminating"
	// Flapping means that the node or its updated pod loses its readiness again and again, which keeps the update waiting.
	Flapping Reason = "Flapping"
)
