package daemonset_test

import (
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
)

// TestComputeConcurrently plans the same snapshot in several goroutines, as the workers of a
// controller do. The race detector then finds writes to the snapshot.
func TestComputeConcurrently(t *testing.T) {
	const workers = 8
	withChanges := 0
	for seed := range uint64(40) {
		c := gen.Make(gen.Bytes(seed), gen.Options{Lenient: true, Rewritten: true})
		plans, texts, errs := make([]daemonset.Plan, workers), make([]string, workers), make([]error, workers)
		var group sync.WaitGroup
		for worker := range workers {
			group.Go(func() {
				plan, err := daemonset.Compute(c.Snapshot, c.Options)
				if err == nil {
					texts[worker], err = textOf(plan)
				}
				plans[worker], errs[worker] = plan, err
				for _, create := range plan.Creates {
					plan.Pod(create)
				}
			})
		}
		group.Wait()
		for worker := range workers {
			require.NoError(t, errs[worker])
			require.NoError(t, compareTexts(texts[0], texts[worker]), "seed %d", seed)
		}
		if len(plans[0].Creates)+len(plans[0].Deletes) > 0 {
			withChanges++
		}
	}
	assert.Positive(t, withChanges, "no plan changes pods")
}

// TestPodConcurrently builds the pods of one plan in several goroutines, as parallel creates do.
func TestPodConcurrently(t *testing.T) {
	built := 0
	for seed := range uint64(40) {
		c := gen.Make(gen.Bytes(seed), gen.Options{})
		plan, err := daemonset.Compute(c.Snapshot, c.Options)
		require.NoError(t, err)
		var group sync.WaitGroup
		for _, create := range plan.Creates {
			built++
			group.Go(func() { plan.Pod(create).Labels["changed"] = "yes" })
		}
		group.Wait()
		if plan.Template != nil {
			assert.NotContains(t, plan.Template.Labels, "changed")
		}
	}
	assert.Positive(t, built)
}
