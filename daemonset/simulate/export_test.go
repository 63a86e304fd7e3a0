package simulate

import (
	"context"
	"errors"
	"fmt"
	"maps"

	"github.com/daemonplan/daemonplan/daemonset"
)

// CheckCounts simulates as Run does. Each time before the clock advances, it compares everything that the simulation keeps up to date
// with a new count of all nodes. It returns the number of comparisons, and the first difference as an error.
func CheckCounts(ctx context.Context, snapshot daemonset.Snapshot, o Options) (comparisons int, err error) {
	s, err := start(snapshot, o)
	if err != nil {
		return 0, err
	}
	var difference error
	s.options.Progress = func(Progress) {
		if comparisons++; difference == nil {
			difference = s.staleCount()
		}
	}
	_, err = s.run(ctx)
	return comparisons, errors.Join(difference, err)
}

func (s *simulation) staleCount() error {
	s.takeCensus()
	fresh, totals := newCensus(), share{}
	for _, n := range s.nodes {
		want := view{}
		if !n.removed() {
			want = s.viewOf(n)
		}
		got := n.view
		if got.until = want.until; got != want { // an earlier time only costs another view
			return fmt.Errorf("at %s, the view of %s is %+v; want %+v", s.now, n.obj.Name, got, want)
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
		return fmt.Errorf("at %s, the tallies are %v and %v; want %v and %v", s.now, c.all, s.totals, fresh.all, totals)
	}
	return nil
}
