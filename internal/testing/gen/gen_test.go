package gen_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
)

// TestMakeIsDeterministic checks that a file of a fuzz corpus always gives the same case.
func TestMakeIsDeterministic(t *testing.T) {
	for seed := range uint64(gen.Seeds(20, 500)) {
		o := gen.Options{Lenient: true, Rewritten: true}
		a, b := gen.Make(gen.Bytes(seed), o), gen.Make(gen.Bytes(seed), o)
		require.Empty(t, cmp.Diff(a.Snapshot, b.Snapshot), "seed %d", seed)
	}
	assert.NotEqual(t, gen.Bytes(1), gen.Bytes(2))
	assert.NotEmpty(t, cmp.Diff(gen.Make(gen.Bytes(1), gen.Options{}).Snapshot, gen.Make(gen.Bytes(2), gen.Options{}).Snapshot))
}

// TestMakeWithoutData checks that the simplest case is a complete DaemonSet on one node.
func TestMakeWithoutData(t *testing.T) {
	c := gen.Make(nil, gen.Options{})
	plan, err := daemonset.Compute(c.Snapshot, c.Options)
	require.NoError(t, err)
	assert.Empty(t, plan.Creates)
	assert.Empty(t, plan.Deletes)
	assert.Empty(t, plan.Revisions)
	assert.Len(t, plan.Nodes, 1)
}

// TestMakeIsValid checks that Compute returns no error for a case of Make.
func TestMakeIsValid(t *testing.T) {
	for seed := range uint64(gen.Seeds(100, 3000)) {
		c := gen.Make(gen.Bytes(seed), gen.Options{Lenient: seed%2 == 0, Rewritten: seed%3 == 0})
		_, err := daemonset.Compute(c.Snapshot, c.Options)
		require.NoError(t, err, "seed %d", seed)
	}
}

// TestHostile checks that Compute returns an error for some cases of Hostile and a plan for others.
func TestHostile(t *testing.T) {
	invalid, planned := 0, 0
	for seed := range uint64(300) {
		c := gen.Hostile(gen.Bytes(seed), gen.Options{})
		if _, err := daemonset.Compute(c.Snapshot, c.Options); err != nil {
			invalid++
		} else {
			planned++
		}
	}
	assert.Greater(t, invalid, 30)
	assert.Greater(t, planned, 30)
}
