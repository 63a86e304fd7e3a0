package policy_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/rollout"
)

// fields are lines of a Spec. TestUntil combines them at random.
var fields = []string{
	"paused: true", "skipDownNodes: true", "partition: 20%", "maxUnavailable: 3", "perGroup: {nodeLabel: zone, maxUnavailable: 2}",
	"canary: {nodes: 3}", "waves: [{zone: b}]\napproval: manual", "canary: {nodeSelector: {zone: a}}", "waves: [{zone: a}, {zone: b}]", "waves: [{zone: c}]\nbakeTime: 7m",
	"maxFailed: {pods: 3, deadline: 5m, rollback: true}", "window: {start: '11:50', end: '12:10', timeZone: Europe/London}",
	"window: {start: '23:00', end: '12:05'}",
}

// TestUntil checks that the result of a policy does not change before its Until, and changes then.
func TestUntil(t *testing.T) {
	seen := map[string]int{}
	for seed := range uint64(gen.Seeds(2_000, 50_000)) {
		rng := rand.New(rand.NewPCG(seed, 1))
		text := randomSpec(rng)
		p, err := parse(text)
		require.NoError(t, err, text)
		p = rollout.All(p)
		now := noon.Add(time.Duration(rng.IntN(1200)-600) * time.Second)
		node, pods := randomNode(rng, now)
		progress := rollout.Progress{Desired: 20, Outdated: rng.IntN(20), Complete: rng.IntN(5), Failed: rng.IntN(5), Canaries: rng.IntN(2)}
		termsAt := func(at time.Time) (any, time.Time) {
			terms := p.Node(node, pods, at)
			return terms, terms.Until
		}
		paceAt := func(at time.Time) (any, time.Time) {
			pace := p.Update(progress, at)
			return pace, pace.Until
		}
		seen["terms"] += checkUntil(t, rng, now, termsAt)
		seen["pace"] += checkUntil(t, rng, now, paceAt)
		if t.Failed() {
			t.Fatalf("seed %d, %s:\n%s", seed, now, text)
		}
	}
	for _, kind := range []string{"terms", "pace"} {
		assert.Greater(t, seen[kind], 30, "%s with Until", kind)
	}
}

// checkUntil returns 1 if the result has an Until.
func checkUntil(t *testing.T, rng *rand.Rand, now time.Time, resultAt func(time.Time) (any, time.Time)) int {
	t.Helper()
	want, until := resultAt(now)
	span := until.Sub(now)
	if until.IsZero() {
		span = 30 * 24 * time.Hour
	}
	assert.Positive(t, span)
	for range 5 {
		at := now.Add(time.Duration(rng.Int64N(max(int64(span), 1))))
		got, _ := resultAt(at)
		assert.Equal(t, want, got, "at %s", at)
	}
	if until.IsZero() {
		return 0
	}
	got, _ := resultAt(until.Add(-1))
	assert.Equal(t, want, got, "just before Until")
	got, _ = resultAt(until)
	assert.NotEqual(t, want, got, "at Until")
	return 1
}

func randomSpec(rng *rand.Rand) string {
	spec := map[string]string{}
	for range 1 + rng.IntN(8) {
		line := fields[rng.IntN(len(fields))]
		name, _, _ := strings.Cut(line, ":")
		spec[name] = line
	}
	var text strings.Builder
	for _, line := range fields { // in a fixed order
		name, _, _ := strings.Cut(line, ":")
		if spec[name] == line {
			text.WriteString(line + "\n")
		}
	}
	return text.String()
}

func randomNode(rng *rand.Rand, now time.Time) (*corev1.Node, []rollout.Pod) {
	recently := func() metav1.Time { return metav1.NewTime(now.Add(-time.Duration(rng.IntN(600)) * time.Second)) }
	var downSince metav1.Time
	if rng.IntN(3) == 0 {
		downSince = recently()
	}
	node := newNode("node", downSince, map[string]string{"zone": string(rune('a' + rng.IntN(4)))})
	pods := make([]rollout.Pod, 1+rng.IntN(2))
	for i := range pods {
		pods[i] = newPod(rng.IntN(2) == 0, rollout.Health(rng.IntN(3)), recently())
		pods[i].Name = fmt.Sprint("pod-", i)
		if rng.IntN(4) == 0 {
			pods[i] = deletePod(pods[i], recently())
		}
		if rng.IntN(4) == 0 {
			pods[i] = withContainer(pods[i], int32(rng.IntN(4)), []string{"", "CrashLoopBackOff", "ContainerCreating"}[rng.IntN(3)])
		}
	}
	return node, pods
}
