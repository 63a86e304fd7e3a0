package upstream_test

import (
	"testing"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/testing/conformance"
	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/examples/upstream"
)

const corpusFile = "../../daemonset/testdata/conformance/upstream-v1.37.2.jsonl.gz"

// TestRecordRepeatsCorpus runs a new stock sync for each snapshot of the corpus. The plans must agree with it, so that the
// corpus and Record give the same answers.
func TestRecordRepeatsCorpus(t *testing.T) {
	total := 0
	for c := range conformance.Read(t, corpusFile) {
		s := daemonset.Snapshot{Objects: c.Snapshot, Now: c.Now}
		fresh, err := upstream.Record(t.Context(), c.ID, s, c.Burst)
		require.NoError(t, err)
		total++
		if diff, _ := fresh.Compare(); diff != "" {
			t.Errorf("%s: differs (-upstream +plan):\n%s", c.ID, diff)
		}
	}
	require.NotZero(t, total)
	t.Logf("%d snapshots", total)
}
