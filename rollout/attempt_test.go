package rollout_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/rollout"
)

// Most rules of an attempt need whole syncs. Their tests are in internal/scenarios.

func TestIsWayBack(t *testing.T) {
	record := rollout.Record{Stable: "v2", Previous: "v1"}
	for hash, want := range map[string]bool{"v1": true, "v2": true, "v3": false} {
		require.Equal(t, want, (&rollout.Attempt{Hashes: []string{"equal", hash}, Record: record}).IsWayBack(), hash)
	}
}

func TestNilAttempt(t *testing.T) {
	var none *rollout.Attempt
	require.False(t, none.IsWayBack())
	require.False(t, none.IsRequested(&corev1.Pod{}))
}

// Another digest would open all stages of running updates again.
func TestDigestOfStagePerLabel(t *testing.T) {
	attempt := rollout.Attempt{Rules: rollout.Rules{Stages: []*rollout.Stage{{Nodes: intstr.FromInt32(1), PerLabel: "pool"}}}}
	attempt.Resume(rollout.Record{})
	require.Equal(t, rollout.DigestOf("nodes 1 per pool\n"), attempt.Record.Stages)
}

func TestRecordsWithAnotherStartOfAPullWaitDiffer(t *testing.T) {
	since := func(second int64) *rollout.Record {
		return &rollout.Record{PullWaits: map[string]rollout.PullWait{"a": {Since: time.Unix(second, 0)}}}
	}
	require.True(t, since(1).Equal(since(1)))
	require.False(t, since(1).Equal(since(2)))
}
