package simulate

import (
	"context" //nolint:depguard // as in Run
	"fmt"
	"maps"

	"github.com/daemonplan/daemonplan/daemonset"
)

// StaleCounts simulates as Run does. Each time before the clock advances, it compares everything that the simulation keeps up to date
// with a new count of all nodes. It returns the first difference, and the number of comparisons.
func StaleCounts(ctx context.Context, snapshot daemonset.Snapshot, o Options) (difference string, comparisons int, err error) {
	s, err := start(snapshot, o)
	if err != nil {
		return "", 0, err
	}
	s.options.Progress = func(Progress) {
		if comparisons++; difference == "" {
			difference = s.staleCount()
		}
	}
	_, err = s.run(ctx)
	return difference, comparisons, err
}

func (s *simulation) staleCount() string {
	s.takeCensus()
	fresh, totals := newCensus(), share{}
	for _, n := range s.nodes {
		want := view{}
		if !n.removed() {
			want = s.viewOf(n)
		}
		got := n.view
		if got.until = want.until; got != want { // an earlier time only costs another view
			return fmt.Sprintf("at %s, the view of %s is %+v; want %+v", s.now, n.obj.Name, got, want)
		}
		fresh.count(&want, 1)
		totals = share{
			totals.complete + toInt(n.complete()), totals.available + toInt(n.desired && n.count.available()),
			totals.pods + len(n.pods), totals.outdated + n.count.outdated,
		}
	}
	for _, n := range s.census.strays {
		fresh.count(&n.view, 1)
	}
	same := func(got, want map[string]*tally) bool {
		got = maps.Clone(got)
		maps.DeleteFunc(got, func(key string, t *tally) bool { return want[key] == nil && *t == tally{} })
		return maps.EqualFunc(got, want, func(a, b *tally) bool { return *a == *b })
	}
	if c := &s.census; c.all != fresh.all || !same(c.groups, fresh.groups) || !same(c.pools, fresh.pools) || s.totals != totals {
		return fmt.Sprintf("at %s, the tallies are %v and %v; want %v and %v", s.now, c.all, s.totals, fresh.all, totals)
	}
	return ""
}
