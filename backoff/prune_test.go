package backoff_test

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/backoff"
)

// TestPruneMissesNothing records and prunes with a clock that jumps in both directions.
func TestPruneMissesNothing(t *testing.T) {
	var s backoff.Store
	random, now, pruned := rand.New(rand.NewPCG(1, 1)), time.Date(2026, time.January, 1, 0, 0, 0, 0, time.UTC), 0
	for range 2000 {
		now = now.Add(time.Duration(random.IntN(31)-15) * time.Minute)
		if random.IntN(2) == 0 {
			s.Record(backoff.Key{Node: strconv.Itoa(random.IntN(5))}, now)
			continue
		}
		expired := slices.DeleteFunc(s.Save(), func(e backoff.Entry) bool { return !s.Policy.Expired(e, now) })
		require.Equal(t, len(expired), s.Prune(now))
		pruned += len(expired)
	}
	require.Positive(t, pruned)
}
