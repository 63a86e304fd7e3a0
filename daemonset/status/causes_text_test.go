package status_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/status"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/daemonset/summary"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

func withPolicy() daemonset.Options {
	return daemonset.Options{Policy: policy.FromAnnotation(policy.Annotation)}
}

func TestOutageHasTheTimeOfTheNode(t *testing.T) {
	for _, tt := range []struct {
		name      string
		give      []step
		want      string
		wantSince time.Duration
		wantPhase status.Phase
	}{
		{"newer pod", []step{downFor(72 * time.Hour), deletedAgo(minute)}, "for 3d", 72 * time.Hour, status.Waiting},
		{"older fault of the pod", []step{downFor(5 * minute)}, "for 5m(?s).*the pod had a problem before", 5 * minute, status.Stalled},
	} {
		s := cluster(t, nodes(1, tt.give...))
		r, err := status.FromSnapshot(s, status.Options{})
		require.NoError(t, err)
		assert.Equal(t, noon().Add(-tt.wantSince), r.Problems[0].Since, tt.name)
		assert.Equal(t, tt.wantPhase, r.Phase, "the deadline is that of the pod: %s", tt.name)
		for format, text := range textsOf(t, s, daemonset.Options{}) {
			assert.Regexp(t, tt.want, text, "%s, %s", tt.name, format)
		}
	}
}

func TestLeftOutNodeHasItsTime(t *testing.T) {
	s := cluster(t, nodes(2), nodes(1, oldRevision, downFor(72*time.Hour)))
	plantest.Policy("{skipDownNodes: true}")(s.Objects.DaemonSet)
	for format, text := range textsOf(t, s, withPolicy()) {
		assert.Regexp(t, "(?i)down for 3d", text, format)
		assert.Contains(t, text, "left out", format)
		assert.NotContains(t, text, "Nodes that are left out", "%s names them twice", format)
	}
}

func TestSurgeWaitsForOldPods(t *testing.T) {
	s := cluster(t, nodes(3, surge, oldRevision, deletedAgo(-minute), besideNewPod()))
	r, err := status.FromSnapshot(s, status.Options{})
	require.NoError(t, err)
	assert.Equal(t, [2]any{0, "3 old pods terminating"}, [2]any{r.Counts.Updated, r.MainCause})
	for format, text := range textsOf(t, s, daemonset.Options{}) {
		assert.Regexp(t, `counts\s+(the\s+old\s+pod\s+until|as\s+updated\s+when)`, text, format)
		assert.NotContains(t, text, "no change", format)
	}
}

// wrongSelector returns a DaemonSet on three nodes, whose new template selects only the nodes with this pool.
func wrongSelector(pool, rules string, options ...plantest.DaemonSetOption) daemonset.Snapshot {
	old := plantest.DaemonSet("demo/agent")
	ds := plantest.DaemonSet("demo/agent", append(options, plantest.Select("pool", pool), plantest.Policy(rules))...)
	objects := []runtime.Object{old, ds}
	for _, name := range []string{"a", "b", "c"} {
		objects = append(objects, plantest.Node(name, plantest.Label("pool", name)), plantest.Pod(old, name))
	}
	return plantest.Snapshot(ds, objects...)
}

func TestNodesThatLoseTheirPods(t *testing.T) {
	const canary, keep, warning = "{canary: {nodes: 1}}", "{canary: {nodes: 1}, keepStable: true}", "Removing the rollout policy"
	ended := wrongSelector("a", canary)
	for _, pod := range ended.Objects.Pods[1:] {
		plantest.Terminating()(pod)
	}
	for _, tt := range []struct {
		name        string
		give        daemonset.Snapshot
		want, never string
	}{
		{"canary", wrongSelector("a", canary), "^Progressing.*deleting the pods on 2 ineligible nodes\n(?s).*pool must be", "left out"},
		{"pause", wrongSelector("a", "{paused: true}"), "deleting the pods on 2 ineligible nodes", "left out"},
		{"steering", wrongSelector("a", canary, plantest.OnDelete()), "deleting the pods on 2 ineligible nodes", "left out"},
		{"terminating pods", ended, "deleting the pods on 2 ineligible nodes", "left out"},
		{"no node", wrongSelector("x", canary), "NoEligibleNodes, 3 nodes lose the daemon\n(?s).*deleting the pods on 3 ineligible nodes", "left out|" + warning},
		{"keepStable", wrongSelector("a", keep), `(?s)nodes? loses? the daemon as the update continues.*pool must be`, "left out"},
		{"keepStable and no node", wrongSelector("x", keep), warning, "deleting the pods on [23]"},
	} {
		plan, err := steer.Preview(tt.give, withPolicy())
		require.NoError(t, err, tt.name)
		r := status.FromPlan(tt.give, plan, status.Options{Plan: withPolicy()})
		assert.Regexp(t, tt.want, status.DescribeCauses(r, 5), tt.name)
		others := summary.Progress(r, summary.Options{}) + summary.Plan(plan, summary.Options{}) + plan.Rollout.Message + allTexts(t, tt.give, withPolicy())
		assert.NotRegexp(t, tt.never, status.DescribeCauses(r, 5)+strings.Join(strings.Fields(others), " "), tt.name)
	}
}

func TestFirstLineFitsWithLongNames(t *testing.T) {
	const name = "ip-10-120-130-140.eu-central-1.compute.internal"
	s := cluster(t, nodes(1, waitsWith("CreateContainerConfigError", "no secret")))
	s.Objects.Nodes[0].Name, s.Objects.Pods[0].Spec.NodeName = name, name
	for format, text := range textsOf(t, s, daemonset.Options{}) {
		first, _, _ := strings.Cut(text, "\n")
		assert.LessOrEqual(t, len(first), 80, "%s: %s", format, first)
		assert.Contains(t, text, name, format)
	}
	assert.Regexp(t, `^Stalled \(\w+\): BadConfig \(CreateContainerConfigError\) on 1 node\n`, textsOf(t, s, daemonset.Options{})["status"])
}

// TestEachFaultIsSaidOnce also requires that a command has a line of its own.
func TestEachFaultIsSaidOnce(t *testing.T) {
	for _, f := range faults() {
		for format, text := range f.texts(t, 5) {
			assert.NotRegexp(t, `: kubectl `, text, "%s, %s", f.name, format)
			if format != "summary" && !strings.Contains(text, "rollout: ") {
				word := strings.Fields(f.name)[0]
				assert.NotRegexp(t, `(?s)(\b`+word+`\b.*){3}`, text, "%s, %s", f.name, format)
			}
		}
	}
}

func TestPullErrorIsSaidOnce(t *testing.T) {
	i := slices.IndexFunc(faults(), func(f fault) bool { return strings.HasPrefix(f.name, "PullFailed") })
	for format, text := range faults()[i].texts(t, 1) {
		assert.Contains(t, text, "PullFailed", format)
		assert.NotRegexp(t, `tries\s+again|each\s+minute|do not get the new images`, text, format)
	}
}

func TestMainFaultComesFirst(t *testing.T) {
	r, err := status.FromSnapshot(cluster(t, nodes(1, downFor(minute), deletedAgo(5*time.Hour)), nodes(2, outOfMemory)), status.Options{})
	require.NoError(t, err)
	require.Equal(t, status.NodeDown, r.Problems[0].Cause)
	assert.Regexp(t, `(?s)OOMKilled.*Raise the memory limit.*and 1 more problem`, status.DescribeCauses(r, 1))
}

func TestUserTextIsNoCommand(t *testing.T) {
	s := cluster(t, nodes(2, oldRevision))
	plantest.Policy(`{window: {start: "01:00", timeZone: "x: kubectl delete ns prod #"}}`)(s.Objects.DaemonSet)
	texts := textsOf(t, s, withPolicy())
	require.Contains(t, texts["status"], "kubectl delete")
	assert.NotRegexp(t, `(?m)^ *kubectl delete`, texts["status"]+texts["explain"]+texts["summary"])
}

func TestRolloutKeepsWhatTheLimitCuts(t *testing.T) {
	s := cluster(t, nodes(2, oldRevision), nodes(1, outOfMemory))
	plantest.Policy("{maxFailed: {pods: 1, deadline: 1m}}")(s.Objects.DaemonSet)
	r, err := status.FromSnapshot(s, status.Options{Plan: withPolicy()})
	require.NoError(t, err)
	assert.Contains(t, status.DescribeCauses(r, 0), "has crashed recently: n0002")
	assert.NotContains(t, status.DescribeCauses(r, 1), "has crashed recently")
}

func TestNodeThatWentDownWithTheNewPod(t *testing.T) {
	const warning = "The new template can be the cause"
	assert.Contains(t, allTexts(t, cluster(t, nodes(2, oldRevision), nodes(1, downFor(56*minute))), daemonset.Options{}), warning)
	assert.NotContains(t, allTexts(t, cluster(t, nodes(2, oldRevision), nodes(1, downFor(3*time.Hour))), daemonset.Options{}), warning, "it was down before")
	assert.NotContains(t, allTexts(t, cluster(t, nodes(2), nodes(1, downFor(56*minute))), daemonset.Options{}), warning, "no update runs")
}

func TestDroppedToleration(t *testing.T) {
	s := clusterOf(plantest.DaemonSet("demo/agent"), nodes(1, oldRevision), nodes(2, oldRevision, tainted("gpu:NoSchedule")))
	texts := textsOf(t, s, daemonset.Options{})
	assert.Regexp(t, "^Progressing.*: 2 nodes lose the daemon(?s).*gpu:NoSchedule", texts["status"])
	assert.Contains(t, texts["explain"], "The node loses its pod when")
	assert.NotContains(t, texts["explain"], "The node updates")
}

func TestAdviceIsNotRepeated(t *testing.T) {
	s := cluster(t, nodes(1, downFor(3*time.Hour)), nodes(1, downFor(minute), young))
	assert.Regexp(t, `(?s)Repair the node.*next: as above:\n +kubectl describe node n0001`, textsOf(t, s, daemonset.Options{})["status"])
}
