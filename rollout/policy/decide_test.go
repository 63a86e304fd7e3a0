package policy_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/rollout"
)

// TestDecide shows what policies do together. The nodes are a1, a2, ..., b1, b2, ... with the label zone=a or b.
func TestDecide(t *testing.T) {
	outdated := []rollout.Pod{newPod(false, rollout.Available, ago(time.Hour))}
	broken := []rollout.Pod{newPod(false, rollout.NotReady, ago(time.Hour))}
	updated := []rollout.Pod{newPod(true, rollout.Available, ago(time.Minute))}
	brokenUpdate := []rollout.Pod{newPod(true, rollout.NotReady, ago(time.Minute))}
	surging := []rollout.Pod{newPod(true, rollout.NotReady, ago(time.Minute)), outdated[0]}
	deleted := []rollout.Pod{deletePod(newPod(false, rollout.NotReady, ago(time.Hour)), ago(time.Minute))}
	type node struct {
		name string
		pods []rollout.Pod
		down time.Duration // zero means that it is ready
	}
	for _, tt := range []struct {
		name, why string
		spec      string
		budget    rollout.Budget
		nodes     []node
		want      []string
	}{
		{
			"dead nodes", "they do not use up the budget", "skipDownNodes: true",
			rollout.Budget{MaxUnavailable: 1},
			[]node{{"a1", broken, time.Hour}, {"a2", outdated, 0}, {"b1", outdated, 0}},
			[]string{"wait a1 NodeDown", "delete a2 Outdated", "wait b1 BudgetExhausted"},
		},
		{
			"update that was stuck", "pods that terminate on dead nodes are no canaries", "skipDownNodes: true\ncanary: {nodes: 1}",
			rollout.Budget{MaxUnavailable: 2},
			[]node{{"a1", deleted, time.Hour}, {"a2", deleted, time.Hour}, {"b1", outdated, 0}, {"b2", outdated, 0}},
			[]string{"delete b1 Outdated", "wait b2 CanaryIncomplete"},
		},
		{
			"dead canaries", "an update without a canary must not start", "skipDownNodes: true\ncanary: {nodeSelector: {zone: a}}",
			rollout.Budget{MaxUnavailable: 2},
			[]node{{"a1", outdated, time.Hour}, {"b1", outdated, 0}},
			[]string{"wait a1 NodeDown", "wait b1 NoCanaryNodes"},
		},
		{
			"percentage of a group", "each group has its own limit, rounded up", "perGroup: {nodeLabel: zone, maxUnavailable: 50%}",
			rollout.Budget{MaxUnavailable: 9},
			[]node{{"a1", outdated, 0}, {"a2", outdated, 0}, {"a3", outdated, 0}, {"b1", outdated, 0}, {"b2", outdated, 0}},
			[]string{"delete a1 Outdated", "delete a2 Outdated", "wait a3 GroupLimitReached", "delete b1 Outdated", "wait b2 GroupLimitReached"},
		},
		{
			"percentage of a group in two waves", "updated nodes count", "perGroup: {nodeLabel: zone, maxUnavailable: 30%}\nwaves: [{canary: a1}]",
			rollout.Budget{MaxUnavailable: 9},
			[]node{{"a1", updated, 0}, {"a2", outdated, 0}, {"a3", outdated, 0}, {"a4", outdated, 0}},
			[]string{"delete a2 Outdated", "delete a3 Outdated", "wait a4 GroupLimitReached"},
		},
		{
			"baking", "the wait ends after the bake time", "canary: {nodeSelector: {zone: a}}\nbakeTime: 10m",
			rollout.Budget{MaxUnavailable: 2},
			[]node{{"a1", updated, 0}, {"b1", outdated, 0}},
			[]string{"wait b1 CanaryIncomplete until 12:09"},
		},
		{
			"canaries and waves", "canaries of the last wave update first", "canary: {nodeSelector: {canary: b2}}\nwaves: [{zone: a}, {zone: b}]",
			rollout.Budget{MaxUnavailable: 2},
			[]node{{"a1", outdated, 0}, {"b1", outdated, 0}, {"b2", outdated, 0}},
			[]string{"wait a1 CanaryIncomplete", "wait b1 CanaryIncomplete", "delete b2 Outdated"},
		},
		{
			"surge with a broken update", "unavailable nodes and surge pods count together", "maxUnavailable: 2",
			rollout.Budget{MaxSurge: 3},
			[]node{{"a1", brokenUpdate, 0}, {"a2", surging, 0}, {"b1", outdated, 0}},
			[]string{"wait a2 SurgeWaiting", "wait b1 TooManyUnavailable"},
		},
		{
			"surge that repairs", "a limit on unavailable nodes must not stop their repair", "maxUnavailable: 1",
			rollout.Budget{MaxSurge: 1},
			[]node{{"a1", broken, 0}, {"a2", broken, 0}, {"b1", outdated, 0}},
			[]string{"surge a1 OutdatedUnavailable", "surge a2 OutdatedUnavailable", "wait b1 TooManyUnavailable"},
		},
		{
			"partition in a window", "the end of the window does not end the wait", "partition: 1\nwindow: {start: '10:00', end: '14:00'}",
			rollout.Budget{MaxUnavailable: 2},
			[]node{{"a1", outdated, 0}, {"a2", outdated, 0}},
			[]string{"delete a1 Outdated", "wait a2 PartitionReached"},
		},
		{
			"partition outside the window", "", "partition: 1\nwindow: {start: '22:00'}",
			rollout.Budget{MaxUnavailable: 2},
			[]node{{"a1", outdated, 0}, {"a2", outdated, 0}},
			[]string{"wait a1 OutsideWindow until 22:00", "wait a2 OutsideWindow until 22:00"},
		},
		{
			"approval", "the available canary waits for the user", "canary: {nodes: 1}\napproval: manual",
			rollout.Budget{MaxUnavailable: 2},
			[]node{{"a1", updated, 0}, {"b1", outdated, 0}},
			[]string{"wait b1 CanaryIncomplete"},
		},
		{
			"paused outside the window", "the pause lasts longer", "paused: true\nwindow: {start: '22:00'}",
			rollout.Budget{MaxUnavailable: 2},
			[]node{{"a1", outdated, 0}},
			[]string{"wait a1 Paused"},
		},
	} {
		t.Run(tt.name, func(t *testing.T) {
			p, err := parse(tt.spec)
			require.NoError(t, err)
			in := rollout.Input{Budget: tt.budget, Desired: len(tt.nodes), Policy: p, Now: noon}
			for _, n := range tt.nodes {
				down := metav1.Time{}
				if n.down > 0 {
					down = ago(n.down)
				}
				object := newNode(n.name, down, map[string]string{"zone": n.name[:1], "canary": n.name})
				in.Nodes = append(in.Nodes, rollout.Node{Name: n.name, Object: object, Eligible: true, Pods: n.pods})
			}
			assert.Equal(t, tt.want, lines(rollout.Decide(in)), tt.why)
		})
	}
}

// lines returns a line for each node, in order of name.
func lines(r rollout.Result) []string {
	var out []string
	for _, d := range r.Deletes {
		out = append(out, fmt.Sprintf("delete %s %s", d.Node, d.Reason))
	}
	for _, s := range r.Surges {
		out = append(out, fmt.Sprintf("surge %s %s", s.Node, s.Reason))
	}
	for _, w := range r.Waits {
		line := fmt.Sprintf("wait %s %s", w.Node, w.Reason)
		if !w.Until.IsZero() {
			line += " until " + w.Until.Format("15:04")
		}
		out = append(out, line)
	}
	nodeOf := func(line string) string { return strings.Fields(line)[1] }
	slices.SortFunc(out, func(a, b string) int { return strings.Compare(nodeOf(a), nodeOf(b)) })
	return out
}
