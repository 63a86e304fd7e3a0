package status_test

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/status"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

const howToAddReason = `Enter %s in this test, with the phase that users should see. A wait without an end time is Stalled, unless it is in a list:
  - changesWithoutHelp in status/problem.go, if the wait ends by itself
  - waitsForUser in status/rollout.go, if a user has chosen the wait; the reason must then be a phase, see rollout/attempt_account.go
If the reason is about the budget, also see countReason in status/evaluate.go. If it leaves out a failing node, see inspect.IsTolerated.`

// TestPhaseOfEachWait lets a policy hold a healthy node with each reason. It fails for a new reason, until somebody has chosen its phase.
// No wait has an end time here, and no other node progresses. Real updates often have one of the two, and are then not stalled.
func TestPhaseOfEachWait(t *testing.T) {
	want := map[status.Phase]string{
		status.Waiting: "Paused PartitionReached ProgramDecides Sick CauseUnclear",
		status.Stalled: "CanaryIncomplete LowerRanksFirst GroupLimitReached TooManyUnavailable NodeDown Skipped InvalidPolicy UnreadableRecord " +
			"OutsideWindow NoCanaryNodes Rejected CanariesLost TooManyFailed StillBroken Tolerated NodeNew NodeRemoved Exempt IncompleteInput",
	}
	for _, reason := range reasonsOfPolicies(t) {
		got := phaseOfWait(t, rollout.Pace{Reason: reason})
		assert.True(t, slices.Contains(strings.Fields(want[got]), string(reason)), "The phase is %s. "+howToAddReason, got, reason)
	}
}

// TestUnknownWait checks the default, which also applies to the policies of users.
func TestUnknownWait(t *testing.T) {
	assert.Equal(t, status.Stalled, phaseOfWait(t, rollout.Pace{Reason: "Unknown"}))
	assert.Equal(t, status.Waiting, phaseOfWait(t, rollout.Pace{Reason: "Unknown", Until: noon().Add(time.Hour)}))
}

// reasonsOfPolicies reads the table of package explain, which has a row for each constant.
func reasonsOfPolicies(t *testing.T) (reasons []rollout.Reason) {
	t.Helper()
	table, err := os.ReadFile("../explain/reasons.txt")
	require.NoError(t, err)
	for _, heading := range []string{"A node waits because of the rollout policy", "The update has stopped", "A node is left out"} {
		_, rest, found := strings.Cut(string(table), "# "+heading+"\n")
		require.True(t, found, heading)
		section, _, _ := strings.Cut(rest, "\n#")
		for _, word := range regexp.MustCompile(`(?m)^\w+`).FindAllString(section, -1) {
			reasons = append(reasons, rollout.Reason(word))
		}
	}
	return reasons
}

func phaseOfWait(t *testing.T, pace rollout.Pace) status.Phase {
	t.Helper()
	s := newSnapshot(t, func(*corev1.Pod, *corev1.Node) {})
	ready(&s.Objects)
	outdated(&s.Objects)
	pace.Partition = rollout.AllNodes
	hold := rollout.Policy{Update: func(rollout.Progress, time.Time) rollout.Pace { return pace }}
	r, err := status.FromSnapshot(s, status.Options{Plan: daemonset.Options{Policy: policy.ForAll(hold)}})
	require.NoError(t, err)
	require.Len(t, r.Waits, 1)
	require.Equal(t, daemonset.Reason(pace.Reason), r.Waits[0].Reason)
	return r.Phase
}
