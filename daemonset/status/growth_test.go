package status_test

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/explain"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/status"
	"github.com/daemonplan/daemonplan/daemonset/summary"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/placement/fit"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// fault is a cluster in which all nodes have one fault.
type fault struct {
	name     string // begins with the cause, code or reason that explain must show
	steps    []step
	template plantest.DaemonSetOption
	fit      *fit.Options
	policy   string                                   // of an update from the template of the pods to a new image
	then     func(*daemonset.Objects, daemonset.Plan) // follows the first plan
}

func (f fault) texts(t *testing.T, count int) map[string]string {
	t.Helper()
	ds := plantest.DaemonSet("demo/agent", plantest.MaxUnavailable("100%"))
	if f.template != nil {
		f.template(ds)
	}
	s := clusterOf(ds, nodes(count, append([]step{individual}, f.steps...)...))
	o := daemonset.Options{Scheduling: f.fit, Policy: policy.FromAnnotation(policy.Annotation)}
	if f.policy != "" {
		next := plantest.DaemonSet("demo/agent", plantest.MaxUnavailable("100%"), plantest.Image("agent:v2"), plantest.Policy(f.policy))
		update := plantest.Snapshot(next, ds, next).Objects
		s.Objects.DaemonSet, s.Objects.Revisions = update.DaemonSet, update.Revisions
	}
	if f.then != nil {
		plan, err := daemonset.Compute(s, o)
		require.NoError(t, err)
		f.then(&s.Objects, plan)
	}
	return textsOf(t, s, o)
}

// textsOf returns what dsplan and the plugin print by default.
func textsOf(t *testing.T, s daemonset.Snapshot, o daemonset.Options) map[string]string {
	t.Helper()
	plan, err := daemonset.Compute(s, o)
	require.NoError(t, err)
	r, all := status.FromPlan(s, plan, status.Options{Plan: o}), explain.NodesWith(s, plan, status.Options{Plan: o})
	return map[string]string{
		"status":  status.DescribeCauses(r, 10),
		"summary": summary.Progress(r, summary.Options{}),
		"explain": explain.DescribeRollout(plan.Rollout, all) + explain.DescribeCauses(explain.Grouped(all), 5) + explain.DescribeRemarkGroups(explain.Remarks(plan), 5),
	}
}

func TestTextDoesNotGrowWithNodes(t *testing.T) {
	gen.SkipInSmallRun(t)
	const longerNumbers = 100 // bytes, also for "and 95 more"
	for _, f := range faults() {
		t.Run(f.name, func(t *testing.T) {
			few, many := f.texts(t, 5), f.texts(t, 100)
			require.Regexp(t, `\b`+strings.Fields(f.name)[0]+`\b`, few["status"]+few["explain"])
			require.Regexp(t, `\b`+strings.Fields(f.name)[0]+`\b`, many["status"]+many["explain"])
			require.Regexp(t, `\b100 (nodes|pods)`, many["status"]+many["explain"])
			for format, text := range many {
				lines := strings.Count(few[format], "\n")
				if format == "summary" { // longer numbers can wrap a paragraph
					lines++
				}
				assert.LessOrEqual(t, strings.Count(text, "\n"), lines, "lines of %s:\n%.900s", format, text)
				first, _, _ := strings.Cut(text, "\n")
				assert.LessOrEqual(t, len(first), 80, "the first line of %s: %s", format, first)
				assert.LessOrEqual(t, len(text), len(few[format])+longerNumbers, "bytes of %s", format)
			}
			assert.LessOrEqual(t, strings.Count(many["explain"], "  evidence on "), 1)
		})
	}
}

func TestEachKindOfFaultHasACase(t *testing.T) {
	covered := map[string]bool{}
	for _, f := range faults() {
		covered[strings.Fields(f.name)[0]] = true
	}
	for file, pattern := range map[string]string{"report.go": `\bCause += "(\w+)"`, "../explain/codes.txt": `(?m)^(\w+):`} {
		text, err := os.ReadFile(file)
		require.NoError(t, err)
		kinds := regexp.MustCompile(pattern).FindAllStringSubmatch(string(text), -1)
		require.NotEmpty(t, kinds, file)
		for _, kind := range kinds {
			assert.True(t, covered[kind[1]], "add a case for %s to faults in growth_faults_test.go", kind[1])
		}
	}
}

func TestDifferentFaultsStayApart(t *testing.T) {
	full := refusedFor(noPorts)
	gauge := []step{heldBy("DaemonSet", "gauge", "gauge-{random}", 7410), full}
	for name, pair := range map[string][2][]step{
		"port":       {gauge, {heldBy("DaemonSet", "gauge", "gauge-{random}", 7411), full}},
		"holder":     {gauge, {heldBy("DaemonSet", "meter", "meter-{random}", 7410), full}},
		"static pod": {{heldBy("Node", "{node}", "gauge-{node}", 7410), full}, {heldBy("Node", "{node}", "meter-{node}", 7410), full}},
		"exit code":  {{crashes(1, "")}, {crashes(2, "")}},
		"Secret":     {{waitsWith("CreateContainerConfigError", `secret "tls-1" not found`)}, {waitsWith("CreateContainerConfigError", `secret "tls-2" not found`)}},
		"pool":       {{crashes(1, ""), label("pool", "1")}, {crashes(1, ""), label("pool", "2")}},
	} {
		r, err := status.FromSnapshot(cluster(t, nodes(6, pair[0]...), nodes(6, pair[1]...), nodes(30)), status.Options{})
		require.NoError(t, err)
		groups := status.Grouped(r.Problems)
		assert.Equal(t, [2]int{2, 6}, [2]int{len(groups), len(groups[0])}, name)
	}
	for _, start := range []string{"tier=", "account=12345678901"} {
		s := clusterOf(plantest.DaemonSet("demo/agent"), nodes(2, tainted(start+"1:NoSchedule")), nodes(2, tainted(start+"2:NoSchedule")))
		assert.Len(t, explain.Grouped(explain.Nodes(s, plantest.Compute(t, s))), 2, start)
	}
}

// TestGroupsNameTheirExample checks that no text gives the details of one node as those of all.
func TestGroupsNameTheirExample(t *testing.T) {
	got := fault{steps: []step{heldBy("DaemonSet", "gauge", "gauge-{random}", 7410), refusedFor(noPorts)}}.texts(t, 5)
	assert.Regexp(t, `on 5 nodes .* for up to 64m\n.* on node n0004: .*\n.*7410/TCP .* of the DaemonSet gauge`, got["status"])
	assert.Contains(t, got["summary"], "on n0004 for 64m:")
	assert.Regexp(t, `(?s)^5 nodes: .* for up to 64m\n.*evidence on n0000: `, got["explain"])

	got = fault{steps: []step{varied(tainted, "host={node}:NoSchedule")}}.texts(t, 5)
	assert.Contains(t, got["explain"], "because on n0000, for example, taint host=n0000:NoSchedule")

	got = fault{steps: []step{pending, withoutNode}}.texts(t, 5)
	assert.Contains(t, got["status"], "Unscheduled on 5 pods")
}

func groupSizes(t *testing.T, groups ...group) (sizes []int) {
	t.Helper()
	r, err := status.FromSnapshot(cluster(t, groups...), status.Options{})
	require.NoError(t, err)
	for _, equal := range status.Grouped(r.Problems) {
		sizes = append(sizes, len(equal))
	}
	return sizes
}

func TestFewVariantsStayApart(t *testing.T) {
	for _, pair := range [][2]string{
		{"GET /x: 403", "GET /x: 503"},
		{"Xid 79", "Xid 48"},
		{"rc=1", "rc=2"},
		{"found 11.8", "found 12.1"},
		{"found 5.15.0-91", "found 6.8.0-40"},
		{"fault 0xc0000005", "fault 0xc0000135"},
		{"dial tcp db:50051: i/o timeout", "dial tcp db:50052: i/o timeout"},
		{"dial tcp {ip}:50051: i/o timeout", "dial tcp {ip}:50052: i/o timeout"},
		{"exit status 1 process ended", "exit status 2 process ended"},
	} {
		assert.Equal(t, []int{1, 1}, groupSizes(t, nodes(1, crashes(1, pair[0])), nodes(1, crashes(1, pair[1]))), pair)
		assert.ElementsMatch(t, []int{20, 1}, groupSizes(t, nodes(20, crashes(1, "pid {n} "+pair[0])), nodes(1, crashes(1, "pid {n} "+pair[1]))), pair)
	}
}

func TestManyVariants(t *testing.T) {
	own, shared, full := crashes(1, "Xid {n}"), crashes(1, "Xid 79"), refusedFor(noPorts)
	assert.Equal(t, []int{1, 1, 1}, groupSizes(t, nodes(3, own)))
	assert.Equal(t, []int{4}, groupSizes(t, nodes(4, own)))
	assert.ElementsMatch(t, []int{5, 2}, groupSizes(t, nodes(5, own), nodes(2, shared)))
	assert.ElementsMatch(t, []int{95, 5}, groupSizes(t, nodes(95, own), nodes(5, shared)))
	assert.ElementsMatch(t, []int{9, 70, 20}, groupSizes(t, nodes(9, own), nodes(70, shared), nodes(20, crashes(1, "Xid 48"))))
	byChance := func(o *daemonset.Objects) { crashes(1, fmt.Sprint("pid ", indexOf(o)%30))(o) }
	assert.Equal(t, []int{100}, groupSizes(t, nodes(100, byChance)))
	for name, steps := range map[string][]step{
		"exit code": {func(o *daemonset.Objects) { crashes(int32(1+indexOf(o)), "")(o) }},
		"host port": {func(o *daemonset.Objects) { heldBy("DaemonSet", "gauge", "gauge", int32(7410+indexOf(o)))(o) }, full},
		"holder":    {heldBy("DaemonSet", "gauge{n}", "gauge", 7410), full},
	} {
		assert.Len(t, groupSizes(t, nodes(6, steps...)), 6, name)
	}
	for format, text := range of("", waitsWith("CreateContainerError", "pid {n}")).texts(t, 5) {
		assert.Regexp(t, `on (node )?n000\d: .*\n +other nodes have other numbers|on n000\d for`, text, format)
	}
}

func TestNoMessageMakesTheTextGrow(t *testing.T) {
	f := of("", crashes(1, "no {word}"))
	few, many := f.texts(t, 5), f.texts(t, 100)
	for _, format := range []string{"explain", "summary"} {
		assert.Equal(t, 4, strings.Count(few[format], "exit code"), few[format])
		assert.Equal(t, 4, strings.Count(many[format], "exit code"), many[format])
	}
	s := cluster(t, nodes(10, f.steps...), nodes(3, crashes(1, "frequent")), nodes(10, f.steps...), nodes(1, outOfMemory))
	got := textsOf(t, s, daemonset.Options{})
	for _, want := range []string{"frequent", "OOMKilled", "17 nodes", "=-1 shows all"} {
		assert.Contains(t, got["explain"], want)
		assert.Contains(t, got["summary"], want)
	}
	all := explain.DescribeCauses(explain.Grouped(explain.Nodes(s, plantest.Compute(t, s))), -1)
	assert.Equal(t, 22, strings.Count(all, "\n  CrashLoop "))
}
