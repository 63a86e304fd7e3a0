package daemonset

import "github.com/daemonplan/daemonplan/rollout"

// Reason says why a plan changes something, or why a node waits. Reasons are part of the API: later
// versions add reasons but rename none. The empty reason means that no change is needed.
type Reason string

// The reasons to create a pod.
const (
	MissingPod    Reason = "MissingPod"                 // the node should run a pod and has none
	NoLivePod     Reason = "NoLivePod"                  // with surge: the node has only terminating or finished pods
	SurgeStarted  Reason = Reason(rollout.SurgeStarted) // next to an outdated pod, within maxSurge; or OutdatedUnavailable
	StablePod     Reason = "StablePod"                  // with keepStable: the node needs a pod before its turn
	NewlyEligible Reason = "NewlyEligible"              // with keepStable: only the new template selects the node, and it is its turn
)

// The reasons to delete a pod.
const (
	FailedPod           Reason = "FailedPod"                         // the pod failed, and no backoff is running
	SucceededPod        Reason = "SucceededPod"                      // the pod succeeded, but a daemon pod must run
	ExcessPod           Reason = "ExcessPod"                         // the node keeps another pod of the DaemonSet
	OutdatedNotReady    Reason = "OutdatedNotReady"                  // with surge: the node has an updated pod, and this one is not ready
	NodeUnsuitable      Reason = "NodeUnsuitable"                    // the node must not run a pod of the DaemonSet
	NodeMissing         Reason = "NodeMissing"                       // the pod is pinned to a node that does not exist
	Outdated            Reason = Reason(rollout.Outdated)            // outdated and available, within maxUnavailable
	OutdatedUnavailable Reason = Reason(rollout.OutdatedUnavailable) // outdated and not available; with surge, a pod is created next to it
	ReplacedInPlace     Reason = Reason(rollout.ReplacedInPlace)     // outdated, and the new pod cannot run next to it; within maxSurge
	SurgeComplete       Reason = Reason(rollout.SurgeComplete)       // the updated pod on the node is available
	LeftIneligibleNode  Reason = Reason(rollout.LeftIneligibleNode)  // outdated, on a node that gets no new pod
)

// The reasons to wait.
const (
	FailedPodBackoff  Reason = "FailedPodBackoff"                // the failed pod stays until its backoff ends
	CreateBackoff     Reason = "CreateBackoff"                   // the name of the last new pod was taken, or the stored pod was unusable
	TerminatingPod    Reason = "TerminatingPod"                  // a new pod waits until the terminating one is deleted
	PodNotReady       Reason = "PodNotReady"                     // the pod is not ready
	MinReadySeconds   Reason = "MinReadySeconds"                 // the pod is ready, but not yet for minReadySeconds
	UpdateOnDelete    Reason = "UpdateOnDelete"                  // outdated; with OnDelete a user must delete the pod
	OtherPodsFirst    Reason = "OtherPodsFirst"                  // outdated; updates wait for a plan without other creates and deletes
	BurstExceeded     Reason = "BurstExceeded"                   // deferred, because the plan already has a whole burst
	Misscheduled      Reason = Reason(rollout.Misscheduled)      // the node has a pod but would get no new one
	BudgetExhausted   Reason = Reason(rollout.BudgetExhausted)   // outdated; maxUnavailable or maxSurge allows no more nodes now
	Suspended         Reason = "Suspended"                       // the node should run a pod, but the pod does not fit now
	ShuttingDown      Reason = Reason(rollout.ShuttingDown)      // the node is shutting down; it gets no pod, and keeps an outdated one
	SurgeBlocked      Reason = Reason(rollout.SurgeBlocked)      // outdated; the new pod cannot run next to the old one
	SurgeWaiting      Reason = Reason(rollout.SurgeWaiting)      // the updated pod next to the outdated one is not available yet
	ExcessPods        Reason = Reason(rollout.ExcessPods)        // too many pods to decide which one to update
	AvailabilityShort Reason = Reason(rollout.AvailabilityShort) // too few other pods are available
)

// The reasons to wait because of Options.Policy. The package rollout/policy has more. In all cases the pod is outdated.
const (
	InvalidPolicy      Reason = "InvalidPolicy"                    // the policy cannot be read; also the reason of a warning
	UnreadableRecord   Reason = "UnreadableRecord"                 // the record is invalid or has a newer version; also the reason of a warning
	PartitionReached   Reason = Reason(rollout.PartitionReached)   // the policy leaves the outdated pod on this many nodes
	CanaryIncomplete   Reason = Reason(rollout.CanaryIncomplete)   // the update is not complete yet on the first nodes
	LowerRanksFirst    Reason = Reason(rollout.LowerRanksFirst)    // the update is not complete yet on nodes that update earlier
	GroupLimitReached  Reason = Reason(rollout.GroupLimitReached)  // too many nodes are unavailable in the zone or group of the node
	TooManyUnavailable Reason = Reason(rollout.TooManyUnavailable) // the policy allows no more unavailable nodes now
)

// The reasons that need a rollout.Method.
const (
	Pulling    Reason = "Pulling"                  // the outdated pod stays until the node has the new images
	PullFailed Reason = Reason(rollout.PullFailed) // the node did not get the new images, so the outdated pod stays
	PullEnded  Reason = "PullEnded"                // to delete a pull pod, which is no pod of the DaemonSet
	GateClosed Reason = Reason(rollout.GateClosed) // the node has or gets a request, and another program must prepare it
	GateHeld   Reason = "GateHeld"                 // the pod is updated, and the other program must remove the label of the gate
	Patched    Reason = "Patched"                  // the plan changes the images of the outdated pod in place
)

// The reasons to replace a pod although the policy has inPlace. PodNotReady and Misscheduled are such reasons too.
const (
	NotOnlyImages     Reason = "NotOnlyImages"     // the templates differ in more than images and labels, or in no image
	InitImageChanged  Reason = "InitImageChanged"  // a finished init container would not run again, or the kubelet is too old to restart a sidecar
	ReadsChangedLabel Reason = "ReadsChangedLabel" // an environment variable comes from a label that changes
	RevisionUnknown   Reason = "RevisionUnknown"   // the revision of the pod is missing, or a template has unknown fields
	NeedsNewPod       Reason = "NeedsNewPod"       // the pod has readiness gates or a container that does not restart, or Options.CustomizePod is set
	PodDiffers        Reason = "PodDiffers"        // the pod has other images than its revision, or reports no container IDs
	ProbeNotRepeated  Reason = "ProbeNotRepeated"  // a new container could be ready because of probes that ran before the patch
	HasPreStopHook    Reason = "HasPreStopHook"    // the pod would stay in its Services during the preStop hook of a changed container
)

// The reasons to create and delete no pods at all.
const (
	WritesPending     Reason = "WritesPending"     // the snapshot does not show earlier writes yet
	SetDeleting       Reason = "SetDeleting"       // the DaemonSet is being deleted; garbage collection deletes its pods
	SelectsEverything Reason = "SelectsEverything" // the selector is empty and would select every pod
	RevisionCollision Reason = "RevisionCollision" // another template has the name of the new revision
	// UnknownTemplateFields means that new pods would lack fields of the template, because the program is older than the
	// API server. It is also the reason of a warning, which names the fields. With steering, only pull pods are left out.
	UnknownTemplateFields Reason = "UnknownTemplateFields"
)

// The reasons to change the owner of a pod or revision.
const (
	SelectorMatches  Reason = "SelectorMatches"  // adopt an orphan that matches the selector
	SelectorMismatch Reason = "SelectorMismatch" // release an object that no longer matches the selector
)

// The reasons to write a revision.
const (
	NewTemplate       Reason = "NewTemplate"       // no revision contains the template
	HashLabelMissing  Reason = "HashLabelMissing"  // a revision without a hash label gets its name as the hash
	RolledBack        Reason = "RolledBack"        // an older revision is current again and gets the highest number
	DuplicateRevision Reason = "DuplicateRevision" // another revision contains the same template
	RecordChanged     Reason = "RecordChanged"     // only the record of the rollout changes
	HistoryLimit      Reason = "HistoryLimit"      // beyond revisionHistoryLimit, and no pod has the revision
)

// The reasons for a warning.
const (
	PodWithoutNode         Reason = "PodWithoutNode"         // the pod is neither bound nor pinned to a node, so it is not counted
	PodOnMissingNode       Reason = "PodOnMissingNode"       // the node of the pod does not exist; garbage collection deletes the pod
	UnreadableRevision     Reason = "UnreadableRevision"     // the revision contains no valid template, so it matches none
	InvalidOrder           Reason = "InvalidOrder"           // the annotation with the order is malformed, so it is ignored
	IneffectivePolicy      Reason = "IneffectivePolicy"      // a part of a rollout policy in Go has no effect; the rest applies
	UnparsableGeneration   Reason = "UnparsableGeneration"   // the template generation annotation is not a number, so it is ignored
	UnparsableNodeAffinity Reason = "UnparsableNodeAffinity" // a node affinity term is invalid, so it matches no node
)
