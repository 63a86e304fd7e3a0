package simulate

import (
	"cmp"
	"errors"
	"fmt"
	"time"
)

// DurationRange contains the durations from Min to Max, all with the same probability. If Max is below Min, the duration is
// always Min. In JSON, durations are nanoseconds.
type DurationRange struct {
	Min time.Duration `json:"min"`
	Max time.Duration `json:"max"`
}

// Defaults and limits of Model.
const (
	DefaultPeriod  = 10 * time.Minute
	MaxNodeChanges = 10_000 // the highest value of Joins, Leaves and MaxRemovals
)

// Model says what happens to pods and nodes. Its zero value is a cluster in which everything succeeds at
// once; see [DefaultModel].
//
// Everything on a node depends only on the seed, the name of the node, and the number of its earlier pods. A change on one
// node therefore has no effect on other nodes. The faults of new pods do not apply to the stable pods of keepStable.
type Model struct {
	Bind  time.Duration `json:"bind"`  // from the creation of a pod until it is bound to its node
	Start DurationRange `json:"start"` // from there until the pod is ready
	Stop  DurationRange `json:"stop"`  // from the deletion of a running pod until it has terminated

	// Pull is how long a node pulls the images that none of its pods had. Without a pull pod, it comes before Start.
	Pull DurationRange `json:"pull,omitzero"`
	// PullFailureRate is the share of nodes that cannot pull these images. 1 simulates a bad tag.
	PullFailureRate float64 `json:"pullFailureRate,omitempty"`
	// Gate is how long the program of a gate prepares a node. It releases the node when the new pod is available. Zero means
	// that it never answers.
	Gate time.Duration `json:"gate,omitempty"`
	// Verdict is how long a stage awaits its analysis until its available pods pass. Zero means that no verdict comes.
	Verdict time.Duration `json:"verdict,omitempty"`

	// FailureRate is the share of pods that fail instead of becoming ready, from 0 to 1.
	FailureRate float64 `json:"failureRate"`
	// StuckRate is the share of nodes on which new pods never become ready, for example because the kubelet cannot pull
	// the image. 1 simulates a broken template.
	StuckRate float64 `json:"stuckRate"`
	// NodeLossRate is the share of nodes that go down when a new pod starts there, as with a broken driver or network
	// plugin. They stay unreachable, and get the taints that Kubernetes sets.
	NodeLossRate float64 `json:"nodeLossRate,omitempty"`
	// NodeNotReadyRate is the same, but the kubelet still answers. The nodes have Ready=False, and pods can stop there.
	NodeNotReadyRate float64 `json:"nodeNotReadyRate,omitempty"`
	// CrashRate is the share of nodes on which a new pod crashes three times, each time after 30 to 120 seconds. Then it works.
	CrashRate float64 `json:"crashRate,omitempty"`
	// CrashImages contains images, separated by spaces, so that a Model stays comparable. New and patched pods with one of them crash for ever, also stable pods.
	CrashImages string `json:"crashImages,omitempty"`
	// SlowRate is the share of nodes on which Pull, Start and Stop take SlowFactor times as long.
	SlowRate float64 `json:"slowRate"`
	// SlowFactor has no effect if it is below 2.
	SlowFactor int `json:"slowFactor"`

	// UnreadyRate is the share of outdated pods that are not ready once, for 30 seconds.
	UnreadyRate float64 `json:"unreadyRate,omitempty"`
	// Joins is the number of nodes that join. Each one is a copy of a random eligible node, with a name such as new-1.
	Joins int `json:"joins,omitempty"`
	// Leaves is the number of random eligible nodes of the snapshot that are removed.
	Leaves int `json:"leaves,omitempty"`
	// Period is the time from the start in which UnreadyRate, Joins and Leaves take effect. Zero means DefaultPeriod.
	Period time.Duration `json:"period,omitempty"`

	// RemoveAfter is how long an autoscaler waits until it removes a broken node. Such a node is down, or its updated pod
	// never becomes ready. Zero means that there is no autoscaler.
	RemoveAfter time.Duration `json:"removeAfter,omitempty"`
	// Replace makes the autoscaler add a working copy of each node that it removes.
	Replace bool `json:"replace,omitempty"`
	// MaxRemovals is how many nodes the autoscaler removes at most. Zero means the number of nodes in the snapshot.
	MaxRemovals int `json:"maxRemovals,omitempty"`

	// Resolution is the smallest step of the virtual clock. Zero or less means one second, as in the API. A longer step
	// needs fewer syncs.
	Resolution time.Duration `json:"resolution"`
}

// DefaultModel returns a model of a cluster without failures, in which 2% of the nodes are slow.
func DefaultModel() Model {
	return Model{
		Bind:       time.Second,
		Start:      DurationRange{Min: 10 * time.Second, Max: 30 * time.Second},
		Stop:       DurationRange{Min: 2 * time.Second, Max: 10 * time.Second},
		SlowRate:   0.02,
		SlowFactor: 4,
	}
}

// check returns an error if a field is invalid. The limit prevents an overflow when the simulation adds durations.
func (m Model) check() error {
	const century = 100 * 365 * 24 * time.Hour
	longest := century / time.Duration(max(m.SlowFactor, 1))
	err := cmp.Or(
		checkRange("bind", m.Bind, longest),
		checkRange("start.min", m.Start.Min, longest),
		checkRange("start.max", m.Start.Max, longest),
		checkRange("stop.min", m.Stop.Min, longest),
		checkRange("stop.max", m.Stop.Max, longest),
		checkRange("pull.min", m.Pull.Min, longest),
		checkRange("pull.max", m.Pull.Max, longest),
		checkRange("gate", m.Gate, longest),
		checkRange("verdict", m.Verdict, longest),
		checkRange("period", m.Period, longest),
		checkRange("removeAfter", m.RemoveAfter, longest),
		checkRange("failureRate", m.FailureRate, 1),
		checkRange("pullFailureRate", m.PullFailureRate, 1),
		checkRange("stuckRate", m.StuckRate, 1),
		checkRange("nodeLossRate", m.NodeLossRate, 1),
		checkRange("nodeNotReadyRate", m.NodeNotReadyRate, 1),
		checkRange("crashRate", m.CrashRate, 1),
		checkRange("unreadyRate", m.UnreadyRate, 1),
		checkRange("slowRate", m.SlowRate, 1),
		checkRange("joins", m.Joins, MaxNodeChanges),
		checkRange("leaves", m.Leaves, MaxNodeChanges),
		checkRange("maxRemovals", m.MaxRemovals, MaxNodeChanges),
	)
	if err == nil && m.RemoveAfter == 0 && (m.Replace || m.MaxRemovals > 0) {
		return errors.New("simulate: model.replace and model.maxRemovals need model.removeAfter")
	}
	return err
}

// checkRange returns an error if the value of a field is not between zero and the limit.
func checkRange[T time.Duration | float64 | int](field string, value, limit T) error {
	if value >= 0 && value <= limit { // false for NaN
		return nil
	}
	return fmt.Errorf("simulate: model.%s is %v; want 0 to %v", field, value, limit)
}
