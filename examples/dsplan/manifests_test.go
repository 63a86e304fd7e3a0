package main_test

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func editedCase(t *testing.T, name string, edits ...string) string {
	t.Helper()
	text, err := os.ReadFile("testdata/files/" + name)
	require.NoError(t, err)
	return strings.NewReplacer(edits...).Replace(string(text))
}

func TestAnswersWithoutRevisions(t *testing.T) {
	files := write(t, "image.yaml", editedCase(t, "with-image.yaml"), "policy.yaml", strings.TrimSpace(editedCase(t, "policy-first-line-indented.yaml")))
	for _, args := range [][]string{
		{"plan"},
		{"status"},
		{"explain"},
		{"simulate"},
		{"plan", "-policy", files[1]},
		{"diff", "-with", files[0]},
		{"simulate", "-with", files[0]},
		{"simulate", "-with", files[0], "-policy", files[1]},
	} {
		args = append(args, "-f", "-")
		want, got := dsplan(editedCase(t, "healthy.yaml"), args...), dsplan(editedCase(t, "no-revisions.yaml"), args...)
		assert.Contains(t, got.err, "so rollbacks are not recognized", args)
		got.err = ""
		assert.Equal(t, want, got, args)
	}
}

func TestChartsOnStandardInput(t *testing.T) {
	future := func(indent, before, value string) []string {
		return []string{"\n" + indent + before, "\n" + indent + "future: " + value + "\n" + indent + before}
	}
	edits := append(future("        ", "dnsPolicy", "1"), future("          ", "dnsPolicy", "1")...)
	live := write(t, "live.yaml", editedCase(t, "healthy.yaml", edits...))[0]
	same := editedCase(t, "with-same.yaml", future("      ", "containers", "1")...)
	changed := strings.Replace(same, "future: 1", "future: 2", 1)
	for _, tt := range []struct {
		command, chart string
		status         int
		want           string
	}{
		{"diff", same, 0, "template: unchanged"},
		{"diff", strings.Replace(same, "      labels:", "      annotations:\n      labels:", 1), 0, "template: unchanged"},
		{"diff", changed, 0, "replaced on 3 nodes"},
		{"diff", editedCase(t, "healthy.yaml", "maxSurge", "maxSurg"), 1, `did you mean "maxSurge"?`},
		{"simulate", changed + "---\n" + otherDaemonSet, 0, "other/other is not in the dump, so this is a first install"},
		{"simulate", editedCase(t, "with-misspelled.yaml"), 1, `did you mean "maxUnavailable"?`},
		{"simulate", podNamed("test", ""), 1, "standard input: has no DaemonSets"},
	} {
		got := dsplan(tt.chart, tt.command, "-f", live, "-with", "-")
		assert.Equal(t, tt.status, got.status, got)
		assert.Contains(t, got.out+got.err, tt.want)
		assert.Contains(t, got.err, `unknown field "spec.template.spec.future"`, "a warning for a typed object of -f")
	}
}

func TestDiffNamesShortages(t *testing.T) {
	live := write(t, "live.yaml", editedCase(t, "healthy.yaml",
		"    conditions:\n    - lastHeartbeatTime", "    allocatable: {cpu: 2, pods: 9}\n    conditions:\n    - lastHeartbeatTime"))[0]
	large := editedCase(t, "with-same.yaml") + "        resources: {requests: {cpu: 8}}\n"
	const cause = "insufficient cpu: 8 requested, 6 missing"
	assert.Contains(t, dsplan(large, "diff", "-f", live, "-with", "-").out, "agent\nfit: the new pod does not fit on 3 nodes\n  3 nodes (n1, n2, n3): "+cause+"\ntemplate: ")
	assert.Contains(t, dsplan(large, "diff", "-f", live, "-with", "-", "-o", "json").out, `"stuck":[{"node":"n1","cause":"`+cause)
}
