package rollout_test

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/rollout"
)

// releasedRecord has all fields, exactly as commit 1883398 writes them. Clusters store such records, so never change it.
const releasedRecord = `{"version":1,"attempt":7,"started":"2026-03-10T12:00:00Z","stable":"6d4cf56db6","previous":"59b8c7f9d4",` +
	`"stages":"YxMmgYan","passed":1,"opened":"2026-03-10T12:10:00Z","chosen":["3EyGAeyM","30yGAfGl"],"failed":["30yGAfGl"],` +
	`"early":["3kyGAe_y"],"awaited":{"d":"2026-03-10T12:20:00Z","e":"2026-03-10T12:30:00Z"},"lastAwaited":"2026-03-10T12:30:00Z",` +
	`"staleApproval":true,"keepStable":true}`

// TestReleasedRecord continues an attempt from releasedRecord. It compares single fields, because Record can get more of them.
func TestReleasedRecord(t *testing.T) {
	stored, err := rollout.ParseRecord([]byte(releasedRecord))
	require.NoError(t, err)
	attempt := rollout.Attempt{Rules: rollout.Rules{
		KeepStable: true, Stages: []*rollout.Stage{{Nodes: intstr.FromInt32(2)}, {Nodes: intstr.FromString("50%")}},
	}}
	attempt.Resume(stored)

	r := attempt.Record
	at := func(minute int) time.Time { return time.Date(2026, 3, 10, 12, minute, 0, 0, time.UTC) }
	assert.Equal(t, 1, r.Version)
	assert.Equal(t, int64(7), r.Attempt)
	assert.Equal(t, at(0), r.Started)
	assert.Equal(t, "6d4cf56db6", r.Stable)
	assert.Equal(t, "59b8c7f9d4", r.Previous)
	assert.Equal(t, stored.Stages, r.Stages, "the same stages have the same digest")
	assert.Equal(t, 1, r.Passed)
	assert.Equal(t, at(10), r.Opened)
	assert.Equal(t, []rollout.Digest{rollout.DigestOf("a"), rollout.DigestOf("b")}, r.Chosen)
	assert.Equal(t, []rollout.Digest{rollout.DigestOf("b")}, r.Failed)
	assert.Equal(t, []rollout.Digest{rollout.DigestOf("c")}, r.Early)
	assert.Equal(t, map[string]time.Time{"d": at(20), "e": at(30)}, r.Awaited)
	assert.Equal(t, at(30), r.LastAwaited)
	assert.True(t, r.StaleApproval)
	assert.True(t, r.KeepStable)
	assertKeepsKeys(t, releasedRecord, r)
}

// releasedFullRecord has all fields, exactly as commit 85f19297 writes them. Clusters store such records, so never change it.
const releasedFullRecord = `{"version":1,"attempt":7,"started":"2026-03-10T12:00:00Z","stable":"6d4cf56db6","previous":"59b8c7f9d4",` +
	`"rejected":["7c9f8d6b54","5f6d7c8b49"],"orders":1798243200,"retried":true,"undone":"5f6d7c8b49","undoneOn":["a","b"],` +
	`"stages":"YxMmgYan","passed":1,"opened":"2026-03-10T12:10:00Z","chosen":["3EyGAeyM","30yGAfGl"],"failed":["30yGAfGl"],` +
	`"early":["3kyGAe_y"],"podRemoved":["3EyGAeyM"],"pools":{"3kyGAe_y":["3EyGAeyM","30yGAfGl"]},"baked":["3EyGAeyM"],` +
	`"failures":{"b":"PodBroken"},"sick":["3kyGAe_y"],"suspects":["30yGAfGl"],"tolerated":["3EyGAeyM","3kyGAe_y"],` +
	`"outages":["2026-03-10T12:05:00Z"],"unsteady":{"3EyGAeyM":"2026-03-10T12:15:00Z"},"awaited":{"d":"2026-03-10T12:20:00Z"},` +
	`"lastAwaited":"2026-03-10T12:30:00Z","pullWaits":{"e":{"since":"2026-03-10T12:30:00Z","rejection":"OutOfpods","delayed":true}},` +
	`"skipPulls":true,"promoted":true,"staleApproval":true,"keepStable":true}`

// TestReleasedFullRecord reads releasedFullRecord, and writes it again.
func TestReleasedFullRecord(t *testing.T) {
	at := func(minute int) time.Time { return time.Date(2026, 3, 10, 12, minute, 0, 0, time.UTC) }
	type set = []rollout.Digest
	a, b, c := rollout.DigestOf("a"), rollout.DigestOf("b"), rollout.DigestOf("c")
	attempt := rollout.Attempt{Rules: rollout.Rules{
		KeepStable: true, Stages: []*rollout.Stage{{Nodes: intstr.FromInt32(2)}, {Nodes: intstr.FromString("50%")}},
	}}
	stored, err := rollout.ParseRecord([]byte(releasedFullRecord))
	require.NoError(t, err)
	attempt.Resume(stored)
	assert.Equal(t, rollout.Record{
		Version: 1, Attempt: 7, Started: at(0), Stable: "6d4cf56db6", Previous: "59b8c7f9d4",
		Rejected: []string{"7c9f8d6b54", "5f6d7c8b49"}, Orders: 1798243200, Retried: true, Undone: "5f6d7c8b49", UndoneOn: []string{"a", "b"},
		Stages: stored.Stages, Passed: 1, Opened: at(10), Chosen: set{a, b}, Failed: set{b}, Early: set{c}, PodRemoved: set{a},
		Pools: map[rollout.Digest]set{c: {a, b}}, Baked: set{a}, Failures: map[string]rollout.Reason{"b": rollout.PodBroken},
		Sick: set{c}, Suspects: set{b}, Tolerated: set{a, c}, Outages: []time.Time{at(5)}, Unsteady: map[rollout.Digest]time.Time{a: at(15)},
		Awaited: map[string]time.Time{"d": at(20)}, LastAwaited: at(30),
		PullWaits: map[string]rollout.PullWait{"e": {Since: at(30), Rejection: "OutOfpods", Delayed: true}},
		SkipPulls: true, Promoted: true, StaleApproval: true, KeepStable: true,
	}, attempt.Record)
	assertKeepsKeys(t, releasedFullRecord, attempt.Record)
}

// releasedCauseRecord has all fields, exactly as commit 13fe684e writes them. Clusters store such records, so never change it.
const releasedCauseRecord = `{"version":1,"attempt":7,"started":"2026-03-10T12:00:00Z","stable":"6d4cf56db6","previous":"59b8c7f9d4",` +
	`"rejected":["7c9f8d6b54","5f6d7c8b49"],"release":"3kyGAe_y","orders":1798243200,"retried":true,"undone":"5f6d7c8b49","undoneOn":["a","b"],` +
	`"cause":"CrashLoopBackOff","stages":"YxMmgYan","passed":1,"opened":"2026-03-10T12:10:00Z","hadNodes":true,"noneWaited":true,` +
	`"chosen":["3EyGAeyM","30yGAfGl"],"failed":["30yGAfGl"],` +
	`"early":["3kyGAe_y"],"podRemoved":["3EyGAeyM"],"pools":{"3kyGAe_y":["3EyGAeyM","30yGAfGl"]},"baked":["3EyGAeyM"],` +
	`"failures":{"b":"PodBroken"},"sick":["3kyGAe_y"],"suspects":["30yGAfGl"],"tolerated":["3EyGAeyM","3kyGAe_y"],` +
	`"outages":["2026-03-10T12:05:00Z"],"unsteady":{"3EyGAeyM":"2026-03-10T12:15:00Z"},` +
	`"disturbed":"2026-03-10T12:25:00Z","recovered":"2026-03-10T12:08:00Z","awaited":{"d":"2026-03-10T12:20:00Z"},` +
	`"lastAwaited":"2026-03-10T12:30:00Z","pullWaits":{"e":{"since":"2026-03-10T12:30:00Z","rejection":"OutOfpods","delayed":true}},` +
	`"skipPulls":true,"promoted":true,"staleApproval":true,"keepStable":true}`

// TestReleasedCauseRecord reads the fields that releasedFullRecord lacks, and writes them again.
func TestReleasedCauseRecord(t *testing.T) {
	want, err := rollout.ParseRecord([]byte(releasedFullRecord))
	require.NoError(t, err)
	want.Release, want.Cause, want.HadNodes, want.NoneWaited = rollout.DigestOf("c"), "CrashLoopBackOff", true, true
	want.Disturbed, want.Recovered = time.Date(2026, 3, 10, 12, 25, 0, 0, time.UTC), time.Date(2026, 3, 10, 12, 8, 0, 0, time.UTC)

	got, err := rollout.ParseRecord([]byte(releasedCauseRecord))
	require.NoError(t, err)
	assert.Equal(t, want, got)
	assertKeepsKeys(t, releasedCauseRecord, got)
}

// releasedUndoRecord has all fields, exactly as commit 41e9b5d4 writes them. Clusters store such records, so never change it.
const releasedUndoRecord = `{"version":1,"attempt":7,"started":"2026-03-10T12:00:00Z","stable":"6d4cf56db6","previous":"59b8c7f9d4",` +
	`"stableRelease":"3EyGAeyM","previousRelease":"30yGAfGl","rejectedReleases":{"5f6d7c8b49":"3kyGAe_y","7c9f8d6b54":"AAAAAAAA"},` +
	`"undoing":true,"returnFrom":"5f6d7c8b49","unwatched":true,` +
	`"rejected":["7c9f8d6b54","5f6d7c8b49"],"release":"3kyGAe_y","orders":1798243200,"retried":true,"undone":"5f6d7c8b49","undoneOn":["a","b"],` +
	`"cause":"CrashLoopBackOff","retriedAt":"2026-03-10T12:03:00Z","stages":"YxMmgYan","passed":1,"opened":"2026-03-10T12:10:00Z",` +
	`"hadNodes":true,"noneWaited":true,"chosen":["3EyGAeyM","30yGAfGl"],"failed":["30yGAfGl"],` +
	`"early":["3kyGAe_y"],"podRemoved":["3EyGAeyM"],"pools":{"3kyGAe_y":["3EyGAeyM","30yGAfGl"]},"baked":["3EyGAeyM"],` +
	`"failures":{"b":"PodBroken"},"sick":["3kyGAe_y"],"suspects":["30yGAfGl"],"tolerated":["3EyGAeyM","3kyGAe_y"],` +
	`"outages":["2026-03-10T12:05:00Z"],"unsteady":{"3EyGAeyM":"2026-03-10T12:15:00Z"},` +
	`"disturbed":"2026-03-10T12:25:00Z","recovered":"2026-03-10T12:08:00Z","awaited":{"d":"2026-03-10T12:20:00Z"},` +
	`"lastAwaited":"2026-03-10T12:30:00Z","pullWaits":{"e":{"since":"2026-03-10T12:30:00Z","rejection":"OutOfpods","delayed":true}},` +
	`"skipPulls":true,"promoted":true,"proven":true,"staleApproval":true,"keepStable":true}`

// TestReleasedUndoRecord reads the fields that releasedCauseRecord lacks, and writes them again.
func TestReleasedUndoRecord(t *testing.T) {
	want, err := rollout.ParseRecord([]byte(releasedCauseRecord))
	require.NoError(t, err)
	want.StableRelease, want.PreviousRelease = rollout.DigestOf("a"), rollout.DigestOf("b")
	want.RejectedReleases = map[string]rollout.Digest{"5f6d7c8b49": rollout.DigestOf("c"), "7c9f8d6b54": 0}
	want.Undoing, want.ReturnFrom, want.Unwatched, want.Proven = true, "5f6d7c8b49", true, true
	want.RetriedAt = time.Date(2026, 3, 10, 12, 3, 0, 0, time.UTC)

	got, err := rollout.ParseRecord([]byte(releasedUndoRecord))
	require.NoError(t, err)
	assert.Equal(t, want, got)
	assertKeepsKeys(t, releasedUndoRecord, got)
}

func assertKeepsKeys(t *testing.T, stored string, r rollout.Record) {
	t.Helper()
	text, err := json.Marshal(r)
	require.NoError(t, err)
	var released, written map[string]any
	require.NoError(t, json.Unmarshal([]byte(stored), &released))
	require.NoError(t, json.Unmarshal(text, &written))
	assert.Subset(t, written, released, "the next write keeps every key and its value")
}
