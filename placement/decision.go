package placement

import (
	"fmt"
	"strconv"
)

// Decision says whether a node should run a pod of the template. It answers the three questions of
// the DaemonSet controller in Kubernetes v1.12: [Decision.ShouldRun], [Decision.ShouldSchedule] and
// [Decision.ShouldContinueRunning]. It marshals as text.
type Decision uint8

// The decisions.
const (
	Undecided Decision = iota // there is no node
	Run                       // the node is eligible
	Keep                      // the node is not eligible, but an existing pod stays
	Exclude                   // the node is not eligible, and an existing pod must be deleted
	Suspend                   // the node is eligible, but gets no new pod now; an existing pod stays
)

// ShouldRun reports whether the node is eligible. It is true for Run and Suspend.
func (d Decision) ShouldRun() bool { return d == Run || d == Suspend }

// ShouldSchedule reports whether a new pod can run on the node now. It is true for Run.
func (d Decision) ShouldSchedule() bool { return d == Run }

// ShouldContinueRunning reports whether an existing pod stays. It is true for Run, Suspend and
// Keep.
func (d Decision) ShouldContinueRunning() bool { return d == Run || d == Suspend || d == Keep }

// String returns the name of the constant, or Decision(n) for an unknown value.
func (d Decision) String() string {
	if d <= Suspend {
		return [...]string{Undecided: "Undecided", Run: "Run", Keep: "Keep", Exclude: "Exclude", Suspend: "Suspend"}[d]
	}
	return "Decision(" + strconv.Itoa(int(d)) + ")"
}

// MarshalText returns the name of the constant, or an error for an unknown value.
func (d Decision) MarshalText() ([]byte, error) {
	if d > Suspend {
		return nil, fmt.Errorf("placement: %s has no text form", d)
	}
	return []byte(d.String()), nil
}

// UnmarshalText sets d to the constant with this name. If there is none, it returns an error and
// does not change d.
func (d *Decision) UnmarshalText(text []byte) error {
	for known := range Suspend + 1 {
		if known.String() == string(text) {
			*d = known
			return nil
		}
	}
	return fmt.Errorf("placement: unknown decision %q", text)
}
