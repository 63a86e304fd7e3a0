package command

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/daemonplan/daemonplan/daemonset/simulate"
)

// defineModelFlags defines the flags that describe the simulated cluster.
func defineModelFlags(f *flags, o *simulate.Options) {
	f.BoolVar(&o.Steer, "steer", false, "simulate an update by examples/steer beside the DaemonSet controller;\nthe default for a DaemonSet with OnDelete and the policy annotation")
	f.Uint64Var(&o.Seed, "seed", 0, "select other random values; equal seeds give equal results (default: 0)")
	f.durationVar(&o.Limit, "limit", simulate.DefaultLimit, "stop after this time in the cluster (default: 168h)")
	f.durationVar(&o.Model.Bind, "bind", o.Model.Bind, "time until a new pod has a node (default: 1s)")
	f.rangeVar(&o.Model.Start, "start", "time until a pod on its node is ready (default: 10s-30s)")
	f.rangeVar(&o.Model.Stop, "stop", "time until a deleted pod has stopped (default: 2s-10s)")
	f.rangeVar(&o.Model.Pull, "pull", "time until a node has pulled new images (default: 0s)")
	f.shareVar(&o.Model.PullFailureRate, "pull-fail", "nodes that cannot pull them; 1 is a bad tag (default: 0)")
	f.positiveVar(&o.Model.Gate, "gate", "time until the program of a gate has prepared a node (default: never)")
	f.positiveVar(&o.Model.Verdict, "verdict", "time until the analysis lets a waiting stage pass (default: never)")
	f.shareVar(&o.Model.FailureRate, "fail", "new pods that fail (default: 0)")
	f.shareVar(&o.Model.StuckRate, "stuck", "nodes on which no new pod becomes ready (default: 0)")
	f.shareVar(&o.Model.NodeLossRate, "lost", "nodes that a new pod makes unreachable, with taints (default: 0)")
	f.shareVar(&o.Model.SlowRate, "slow", "nodes that take four times as long (default: 0.02)")
	f.shareVar(&o.Model.NodeNotReadyRate, "not-ready", "the same, but their kubelet still answers (default: 0)")
	f.shareVar(&o.Model.CrashRate, "crash", "new pods that crash three times, a minute or two apart (default: 0)")
	f.shareVar(&o.Model.UnreadyRate, "old-unready", "outdated pods that are not ready once, for 30 seconds")
	f.nodeCountVar(&o.Model.Joins, "join", 0, "add N copies of eligible nodes, with names such as new-1")
	f.nodeCountVar(&o.Model.Leaves, "leave", 0, "remove N eligible nodes")
	f.positiveVar(&o.Model.Period, "period", "time from the start in which these changes happen (default: 10m)")
	f.positiveVar(&o.Model.RemoveAfter, "remove-after", "remove a node that is down, or whose new pod is stuck, after this time")
	f.BoolVar(&o.Model.Replace, "replace", false, "add a working copy of each removed node")
	f.nodeCountVar(&o.Model.MaxRemovals, "max-removals", 1, "stop after N nodes (default: the number of nodes in the cluster)")
}

// checkModelFlags returns an error if a flag has no effect without another one.
func checkModelFlags(f *flags, m *simulate.Model) error {
	switch {
	case m.RemoveAfter == 0 && (m.Replace || m.MaxRemovals > 0):
		return fmt.Errorf("%s and %s need %s", f.spell("replace"), f.spell("max-removals"), f.spell("remove-after"))
	case m.Period > 0 && m.Joins+m.Leaves == 0 && m.UnreadyRate == 0:
		return fmt.Errorf("%s needs %s, %s or %s", f.spell("period"), f.spell("join"), f.spell("leave"), f.spell("old-unready"))
	}
	return nil
}

func (f *flags) nodeCountVar(target *int, name string, least int, usage string) {
	f.funcVar(name, "N", usage, func(text string) (err error) {
		if *target, err = strconv.Atoi(text); err != nil || *target < least || *target > simulate.MaxNodeChanges {
			return fmt.Errorf("want a number of nodes from %d to %d", least, simulate.MaxNodeChanges)
		}
		return nil
	})
}

func (f *flags) positiveVar(target *time.Duration, name, usage string) {
	f.funcVar(name, "DURATION", usage, func(text string) (err error) {
		if *target, err = time.ParseDuration(text); err != nil || *target <= 0 {
			return errors.New("want a duration above zero, such as 90s or 10m")
		}
		return nil
	})
}

// rangeVar defines a flag for a range such as "10s-30s", or a single duration such as "20s".
func (f *flags) rangeVar(target *simulate.DurationRange, name, usage string) {
	f.funcVar(name, "MIN-MAX", usage, func(text string) error {
		first, last, isRange := strings.Cut(text, "-")
		if !isRange {
			last = first
		}
		least, errMin := time.ParseDuration(first)
		most, errMax := time.ParseDuration(last)
		if errMin != nil || errMax != nil || least < 0 || most < least {
			return errors.New("want a time such as 20s, or two such as 10s-30s")
		}
		*target = simulate.DurationRange{Min: least, Max: most}
		return nil
	})
}
