package clusterapi

import (
	"cmp"
	"errors"
	"log/slog"
	"time"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/daemonplan/daemonplan/backoff"
	"github.com/daemonplan/daemonplan/daemonset"
)

// Config configures a Driver. Only API is required.
type Config struct {
	API     ClusterAPI
	Options daemonset.Options

	// Select reports whether the Driver reconciles a DaemonSet. If it is nil, the Driver reconciles all. Its
	// result may only depend on the DaemonSet, and several goroutines call it.
	Select func(*appsv1.DaemonSet) bool

	// Incremental makes a sync cheap, because it reads only what changed since the previous one. The caller must
	// pass every event of DaemonSets, pods, nodes and ControllerRevisions to an EventMapper of the Driver.
	// Otherwise plans are wrong. Incremental has no effect until the Driver has an EventMapper. With Options.Scheduling or
	// Options.Surge, it also has none without AllPodEvents.
	Incremental bool

	// AllPodEvents promises that the EventMapper gets the events of all pods that Observe returns, including OtherPods.
	// The pods and nodes in events must be as complete as those of Observe.
	// If it is false, each sync with Options.Scheduling or Options.Surge calls Observe.
	AllPodEvents bool

	// DryRun makes Sync plan without applying. Result.Plan shows what it would do.
	DryRun bool

	// Backoff contains the delays for failed pods. If it is nil, the Driver creates a Store with
	// Options.Backoff. Otherwise Options.Backoff must be zero or the policy of the Store.
	Backoff *backoff.Store

	// DeterministicNames derives the name of a pod from the UID of the DaemonSet, the node and the revision. Duplicates
	// are impossible, also if the Driver restarts while its cache is stale. The replacement of a pod with the same
	// revision has the same name, so it must wait until the pod is deleted, even with maxSurge.
	DeterministicNames bool

	// Conditions shows Plan.Rollout in the status, and publishes an event for each new phase; see [daemonset.Rollout.Report].
	// A phase appears only after its record is stored. A custom resource must store the conditions of the status.
	Conditions bool

	// StatusDelay is how long a status write can wait if it changes only counts. One write then replaces several, each of which
	// would wake every watcher of DaemonSets. A second is a good value; zero or less means that no write waits.
	//
	// A late status can be too pessimistic, but never shows a rollout as more complete than it is. The Driver writes at once if more
	// nodes, or a larger share of them, lack a pod that is scheduled, updated, ready or available.
	//
	// These writes do not wait either: one with a new observedGeneration, with the first node or with a changed condition, and one that
	// completes a rollout. If a complete DaemonSet lacks a pod again, its status stays incomplete for the delay. The Driver also
	// writes at once after a failed write, and if the cached counts are not those that it wrote last, as after a restart.
	//
	// Result.Writes omits a write that waits. The caller must sync again after Result.RequeueAfter, as a Runner does, and that sync
	// writes the latest counts.
	StatusDelay time.Duration

	// NoPodEvents publishes no events for pods that were created or deleted. Failures still have events.
	NoPodEvents bool

	Parallelism int              // number of parallel calls; zero means no limit, as in Kubernetes
	Now         func() time.Time // nil means time.Now
	Logger      *slog.Logger     // nil means no logs, and so no warnings about mistakes of the caller

	// PermissionHint is added to the message about a forbidden pull, request or update in place. It can name a missing role.
	PermissionHint string
}

// readsOtherPods reports whether plans depend on the pods of other owners.
func (c Config) readsOtherPods() bool {
	return c.Options.Scheduling != nil || c.Options.Surge != daemonset.SurgeAnyway
}

func (c Config) withDefaults() (Config, error) {
	if c.API == nil {
		return c, errors.New("clusterapi: Config.API is nil")
	}
	if c.Select == nil {
		c.Select = func(*appsv1.DaemonSet) bool { return true }
	}
	c.Backoff = cmp.Or(c.Backoff, &backoff.Store{Policy: c.Options.Backoff})
	if c.Options.Backoff != (backoff.Policy{}) && c.Options.Backoff != c.Backoff.Policy {
		return c, errors.New("clusterapi: Config.Options.Backoff differs from the policy of Config.Backoff")
	}
	c.Options.Backoff = c.Backoff.Policy
	c.Incremental = c.Incremental && (c.AllPodEvents || !c.readsOtherPods())
	if c.Now == nil {
		c.Now = time.Now //nolint:forbidigo // the only clock of the Driver
	}
	c.Logger = cmp.Or(c.Logger, slog.New(slog.DiscardHandler))
	return c, nil
}
