package rollout_test

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/rollout"
)

// version1 is stored in clusters. Every later release must read it in the same way.
const version1 = `{"version":1,"attempt":4,"started":"2026-03-10T12:00:00Z","stable":"v2","previous":"v1","stages":"qsA23aDE",` +
	`"passed":1,"opened":"2026-03-10T13:00:00Z","chosen":["3EyGAeyM"],"failed":["30yGAfGl"],"early":["3kyGAe_y"],"staleApproval":true,"keepStable":true}`

func TestRecordVersion1(t *testing.T) {
	record, err := rollout.ParseRecord([]byte(version1))
	require.NoError(t, err)
	attempt := rollout.Attempt{Rules: rollout.Rules{KeepStable: true, Stages: []*rollout.Stage{
		{Nodes: intstr.FromString("10%")}, {Selector: labels.SelectorFromSet(labels.Set{"zone": "a", "pool": "x"})},
	}}}
	attempt.Resume(record)
	noon := time.Date(2026, 3, 10, 12, 0, 0, 0, time.UTC)
	node := func(name string) []rollout.Digest { return []rollout.Digest{rollout.DigestOf(name)} }
	require.Equal(t, rollout.Record{
		Version: 1, Attempt: 4, Started: noon, Stable: "v2", Previous: "v1", Stages: record.Stages, Passed: 1, Opened: noon.Add(time.Hour),
		Chosen: node("a"), Failed: node("b"), Early: node("c"), StaleApproval: true, KeepStable: true,
	}, attempt.Record)
	text, err := json.Marshal(record)
	require.NoError(t, err)
	require.Equal(t, version1, string(text))
}

func TestUnreadableRecords(t *testing.T) {
	for _, give := range []string{
		"", "null", "[]", "{}", `{"version":2,"attempt":1}`, `{"version":1}`, `{"version":1,"attempt":1,"passed":-1}`,
		`{"version":1,"attempt":1,"chosen":["a"]}`, `{"version":1,"attempt":1,"started":"noon"}`, version1 + version1,
		`{"version":1,"attempt":1,"chosen":["3EyG"]}`, `{"version":1,"attempt":1,"chosen":["3EyGAeyM!"]}`,
		`{"version":1,"attempt":1,"started":"2026-03-10T12:00:00+24:00"}`,
	} {
		_, err := rollout.ParseRecord([]byte(give))
		require.Error(t, err, give)
	}
}

func TestRecordLimits(t *testing.T) {
	longest := version1 + strings.Repeat(" ", 1<<20-len(version1))
	_, err := rollout.ParseRecord([]byte(longest))
	require.NoError(t, err)
	digits := strings.Repeat("9", 100_000)
	for _, give := range []string{longest + " ", strings.Repeat("[", 100_000), `{"version":` + digits + `}`, `{"version":1,"started":"` + digits + `"}`} {
		_, err := rollout.ParseRecord([]byte(give))
		require.Error(t, err)
		require.Less(t, len(err.Error()), 300)
	}
}

// FuzzParseRecord checks that a record that can be read can also be stored and read again.
func FuzzParseRecord(f *testing.F) {
	f.Add([]byte(version1))
	f.Add([]byte(`{"version":1,"attempt":1,"started":"0001-01-01T01:00:00+01:00","chosen":["30yGAfGl","3EyGAeyM","30yGAfGl"]}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		record, err := rollout.ParseRecord(data)
		if err != nil {
			require.Less(t, len(err.Error()), 1000)
			return
		}
		require.IsIncreasing(t, record.Chosen)
		stored, err := json.Marshal(record)
		require.NoError(t, err)
		again, err := rollout.ParseRecord(stored)
		require.NoError(t, err)
		require.True(t, record.Equal(&again), "%s", stored)
	})
}

// A rule finds a node in a list by a binary search.
func TestParseRecordSortsEachListOfNodes(t *testing.T) {
	for _, key := range []string{"chosen", "failed", "early", "podRemoved", "baked", "sick", "suspects", "tolerated"} {
		record, err := rollout.ParseRecord([]byte(`{"version":1,"attempt":1,"` + key + `":["30yGAfGl","3EyGAeyM","30yGAfGl"]}`))
		require.NoError(t, err)
		text, err := json.Marshal(record)
		require.NoError(t, err)
		require.Contains(t, string(text), `"`+key+`":["3EyGAeyM","30yGAfGl"]`)
	}
}
