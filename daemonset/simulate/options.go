package simulate

import (
	"time"

	"github.com/daemonplan/daemonplan/daemonset"
)

// Defaults of Options.
const (
	DefaultLimit = 7 * 24 * time.Hour
	DefaultWork  = 5_000_000
)

// Options configure a simulation.
type Options struct {
	Model Model  // the zero value is a cluster in which everything succeeds at once; see DefaultModel
	Seed  uint64 // selects the random choices

	Plan daemonset.Options // for every sync; the zero value plans as Kubernetes does

	// Steer simulates a DaemonSet with the strategy OnDelete that package steer updates, whatever its strategy is.
	// Without this option, the DaemonSet shows whether it is steered, and whether its policy applies; see steer.Assume.
	Steer bool

	// Limit is the longest simulated time. Zero or less means DefaultLimit.
	Limit time.Duration
	// Work limits the computing time. Each sync counts as one, and so does each change of the pods on a node. Zero or
	// less means DefaultWork, which stops a simulation in which pods fail again and again.
	Work int

	// Progress is called each time before the virtual clock advances. The simulation waits for it. If it is nil,
	// nothing is reported.
	Progress func(Progress)
}

// Progress says how far a simulation has come.
type Progress struct {
	At       time.Duration // simulated time since the start
	Syncs    int
	Desired  int // nodes that should run a pod
	Complete int // of these, nodes with one available updated pod and no other
}
