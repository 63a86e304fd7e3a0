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
	f.BoolVar(&o.Steer, "steer", false, "")
	f.Uint64Var(&o.Seed, "seed", 0, "")
	f.durationVar(&o.Limit, "limit", simulate.DefaultLimit)
	f.durationVar(&o.Model.Bind, "bind", o.Model.Bind)
	f.Func("start", "", func(text string) error { return parseRange(text, &o.Model.Start) })
	f.Func("stop", "", func(text string) error { return parseRange(text, &o.Model.Stop) })
	f.Func("pull", "", func(text string) error { return parseRange(text, &o.Model.Pull) })
	f.shareVar(&o.Model.PullFailureRate, "pull-fail")
	f.Func("gate", "", func(text string) error { return parsePositive(text, &o.Model.Gate) })
	f.Func("verdict", "", func(text string) error { return parsePositive(text, &o.Model.Verdict) })
	f.shareVar(&o.Model.FailureRate, "fail")
	f.shareVar(&o.Model.StuckRate, "stuck")
	f.shareVar(&o.Model.NodeLossRate, "lost")
	f.shareVar(&o.Model.SlowRate, "slow")
	f.shareVar(&o.Model.NodeNotReadyRate, "not-ready")
	f.shareVar(&o.Model.CrashRate, "crash")
	f.shareVar(&o.Model.UnreadyRate, "old-unready")
	f.Func("join", "", func(text string) error { return parseNodeCount(text, 0, &o.Model.Joins) })
	f.Func("leave", "", func(text string) error { return parseNodeCount(text, 0, &o.Model.Leaves) })
	f.Func("period", "", func(text string) error { return parsePositive(text, &o.Model.Period) })
	f.Func("remove-after", "", func(text string) error { return parsePositive(text, &o.Model.RemoveAfter) })
	f.BoolVar(&o.Model.Replace, "replace", false, "")
	f.Func("max-removals", "", func(text string) error { return parseNodeCount(text, 1, &o.Model.MaxRemovals) })
}

// checkModelFlags returns an error if a flag has no effect without another one.
func checkModelFlags(m *simulate.Model) error {
	switch {
	case m.RemoveAfter == 0 && (m.Replace || m.MaxRemovals > 0):
		return errors.New("-replace and -max-removals need -remove-after")
	case m.Period > 0 && m.Joins+m.Leaves == 0 && m.UnreadyRate == 0:
		return errors.New("-period needs -join, -leave or -old-unready")
	}
	return nil
}

func parseNodeCount(text string, least int, target *int) (err error) {
	if *target, err = strconv.Atoi(text); err != nil || *target < least || *target > simulate.MaxNodeChanges {
		return fmt.Errorf("want a number of nodes from %d to %d", least, simulate.MaxNodeChanges)
	}
	return nil
}

func parsePositive(text string, target *time.Duration) (err error) {
	if *target, err = time.ParseDuration(text); err != nil || *target <= 0 {
		return errors.New("want a duration above zero, such as 90s or 10m")
	}
	return nil
}

// parseRange parses a range such as "10s-30s", or a single duration such as "20s".
func parseRange(text string, target *simulate.DurationRange) error {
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
}
