package recordtext_test

import (
	"encoding/json"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/daemonset/internal/recordtext"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/rollout"
)

var epoch = time.Date(2026, time.March, 1, 12, 0, 0, 0, time.UTC)

// requireParsed requires the result of rollout.ParseRecord.
func requireParsed(t *testing.T, cache *recordtext.Cache, text string) {
	t.Helper()
	want, wantErr := rollout.ParseRecord([]byte(text))
	got, err := cache.Parse(text)
	require.Equal(t, wantErr, err, text)
	require.Empty(t, cmp.Diff(want, got, cmpopts.EquateEmpty()), text)
}

// requireFormatted requires the result of json.Marshal, and returns it.
func requireFormatted(t *testing.T, cache *recordtext.Cache, r rollout.Record) string {
	t.Helper()
	want, _ := json.Marshal(r)
	require.Equal(t, string(want), cache.Format(r))
	return string(want)
}

// change sets one field. The digests are few, so that different lists are often equal.
func change(r *rollout.Record, random *rand.Rand) {
	var digests []rollout.Digest
	for range random.IntN(3) {
		digests = append(digests, rollout.Digest(random.Uint64N(3)))
	}
	lists := []*[]rollout.Digest{&r.Chosen, &r.Failed, &r.Early, &r.PodRemoved, &r.Baked, &r.Sick, &r.Suspects, &r.Tolerated}
	at, text := epoch.Add(time.Duration(random.IntN(3))*time.Second), []string{"a", `,"chosen":["AAAAAAAA"]`, "<é>"}[random.IntN(3)]
	changes := []func(){
		func() { *lists[random.IntN(len(lists))] = digests },
		func() { r.Pools = map[rollout.Digest][]rollout.Digest{1: append(digests, 3)} },
		func() { r.Failures = map[string]rollout.Reason{text: rollout.PodBroken} },
		func() { r.Pools, r.Failures = nil, nil },
		func() { r.Awaited, r.LastAwaited = map[string]time.Time{text: at}, at },
		func() { r.Unsteady = map[rollout.Digest]time.Time{0: at} },
		func() { r.Awaited, r.Unsteady, r.LastAwaited = nil, nil, time.Time{} },
		func() { r.Cause, r.Passed, r.NoneWaited = text, random.IntN(2), random.IntN(2) == 0 },
		func() { r.Attempt = random.Int64N(20) }, // zero is an error
	}
	changes[random.IntN(len(changes))]()
}

// TestCacheChangesNoResult follows records that change in one field at a time. A write can fail, so some are never parsed.
func TestCacheChangesNoResult(t *testing.T) {
	for seed := range uint64(gen.Sample(200)) {
		random, r := rand.New(rand.NewPCG(seed, 1)), rollout.Record{Version: 1, Attempt: 1}
		var cache recordtext.Cache
		for range 50 {
			change(&r, random)
			if text := requireFormatted(t, &cache, r); random.IntN(4) > 0 {
				requireParsed(t, &cache, text)
			}
		}
	}
}

// FuzzParse parses a text after another one, which a person or a newer program can have written.
func FuzzParse(f *testing.F) {
	const start, lists = `{"version":1,"attempt":1,"stages":"AAAAAAAA"`, `,"chosen":["AAAAAAAB"],"sick":["AAAAAAAC"]`
	for _, text := range []string{
		start + lists + `,"keepStable":true}`,
		start + lists + `,"tolerated":["AAAAAAAD"]}`,
		start + lists + `,"chosen":["AAAAAAAD"]}`,
		start + lists + `,"SICK":null}`,
		start + `,"future":{"a":1` + lists + `}}`,
		start + `,"passed":1` + lists + `0}`,
		start + lists + `,"cause":"` + strings.Repeat("x", 1<<20-100) + `"}`,
		strings.Replace(start, `"stages"`, `"cause":"`+strings.Repeat("x", 1<<20-70)+`","stages"`, 1) + lists + `}`,
		strings.Replace(start, "1", "2", 1) + lists + `}`,
		start + lists,
		start + `}`,
		"",
	} {
		f.Add(start+lists+"}", text)
	}
	f.Fuzz(func(t *testing.T, first, second string) {
		var cache recordtext.Cache
		for _, text := range []string{first, second, first} {
			requireParsed(t, &cache, text)
		}
	})
}

func TestTimeThatCannotBeWritten(t *testing.T) {
	var cache recordtext.Cache
	r := rollout.Record{Version: 1, Attempt: 1, Chosen: []rollout.Digest{1}}
	requireParsed(t, &cache, cache.Format(r))
	r.LastAwaited = epoch.AddDate(8000, 0, 0)
	require.Empty(t, cache.Format(r))
}

// TestWorkDoesNotGrowWithLists counts allocations, because encoding/json needs one for each digest.
func TestWorkDoesNotGrowWithLists(t *testing.T) {
	allocations := func(nodes int) float64 {
		var all []rollout.Digest
		for i := range nodes {
			all = append(all, rollout.Digest(i)) //nolint:gosec // not negative
		}
		var cache recordtext.Cache
		r := rollout.Record{Version: 1, Attempt: 1, Chosen: all, Pools: map[rollout.Digest][]rollout.Digest{1: all}, Sick: slices.Clone(all)}
		requireParsed(t, &cache, cache.Format(r))
		return testing.AllocsPerRun(10, func() {
			r.Passed++
			got, err := cache.Parse(cache.Format(r))
			require.NoError(t, err)
			require.True(t, got.Equal(&r))
		})
	}
	require.Less(t, allocations(2500), 2*allocations(1))
}
