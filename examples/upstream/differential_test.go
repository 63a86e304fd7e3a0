package upstream_test

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/daemonplan/daemonplan/backoff"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/expectations"
	"github.com/daemonplan/daemonplan/internal/testing/conformance"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/examples/upstream"
)

// TestDifferential compares plans with stock syncs for random snapshots. It runs for DAEMONPLAN_SECONDS seconds and starts
// with the seed DAEMONPLAN_FIRST_SEED. It shows a difference with the smallest snapshot that has it.
func TestDifferential(t *testing.T) {
	deadline := time.Now().Add(time.Duration(number(t, "DAEMONPLAN_SECONDS", 20)) * time.Second)
	seed := uint64(number(t, "DAEMONPLAN_FIRST_SEED", 1))
	total, withWrites, errors := 0, 0, 0
	for ; time.Now().Before(deadline) && errors < 10; seed++ {
		c := gen.Make(gen.Bytes(seed), gen.Options{Lenient: seed%2 == 0})
		c.Snapshot.Pending = expectations.Pending{}
		// There are three intended differences. A node that is shutting down gets no pod. A failed pod in its backoff gets no
		// second pod. Creates can have a backoff.
		for _, node := range c.Snapshot.Objects.Nodes {
			node.Status.Conditions = nil
		}
		rolling := c.Snapshot.Objects.DaemonSet.Spec.UpdateStrategy.RollingUpdate
		c.Snapshot.Backoff = slices.DeleteFunc(c.Snapshot.Backoff, func(e backoff.Entry) bool {
			return e.Key.Create || rolling != nil && rolling.MaxSurge != nil
		})
		record := func(s daemonset.Snapshot) (conformance.Case, error) {
			return upstream.Record(t.Context(), fmt.Sprintf("seed-%d", seed), s, burst(c))
		}
		recorded, err := record(c.Snapshot)
		require.NoError(t, err, "seed %d", seed)
		total++
		if recorded.Want.CreateOnNodes.Count+recorded.Want.DeletePods.Count > 0 {
			withWrites++
		}
		if diff, _ := recorded.Compare(); diff != "" {
			errors++
			smallest, err := record(upstream.Shrink(c.Snapshot, func(s daemonset.Snapshot) bool {
				shrunk, err := record(s)
				diff, _ := shrunk.Compare()
				return err == nil && diff != ""
			}))
			require.NoError(t, err)
			diff, _ := smallest.Compare()
			raw, err := json.Marshal(smallest)
			require.NoError(t, err)
			t.Errorf("seed %d differs; the smallest snapshot with a difference (-upstream +plan):\n%s\n%s", seed, diff, raw)
		}
	}
	require.NotZero(t, withWrites)
	t.Logf("%d snapshots, %d of them made the stock controller create or delete", total, withWrites)
}

func burst(c gen.Case) int {
	if c.Options.Burst > 0 {
		return c.Options.Burst
	}
	return 250
}

func number(t *testing.T, name string, defaultValue int) int {
	t.Helper()
	text := os.Getenv(name)
	if text == "" {
		return defaultValue
	}
	n, err := strconv.Atoi(text)
	require.NoError(t, err, name)
	return n
}
