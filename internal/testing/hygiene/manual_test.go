package hygiene_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/explain"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/placement"
)

// sentenceTable is a file of package explain with the sentences for the constants of one type.
type sentenceTable struct {
	typeName, file, intro string
	meaning               func(word string) (explain.Meaning, bool)
}

var tables = []sentenceTable{
	{
		"Phase", "phases.txt",
		"`status` shows the state of each DaemonSet. A rollout with a policy also has a phase of its own, which ends as `Complete`.\n" +
			"In the last two groups, its [condition `Stalled`](objects.md#conditions) is true. It is also true if too many pods have failed in a pause, or if all new pods fail before an approval.",
		explain.OfPhase,
	},
	{
		"Reason", "reasons.txt",
		"A plan gives a reason for each change, and for each node that waits. A word that is also a phase describes one node here.",
		func(word string) (explain.Meaning, bool) { return explain.OfReason(daemonset.Reason(word)) },
	},
	{
		"Code", "codes.txt",
		"`explain` shows a code for each thing that prevents a pod on a node.",
		func(word string) (explain.Meaning, bool) { return explain.OfCode(placement.Code(word)) },
	},
}

// entries returns the headings and the words of the table in their order.
func (s sentenceTable) entries(t *testing.T) []string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(root, "daemonset/explain", s.file))
	require.NoError(t, err)
	var entries []string
	for line := range strings.Lines(string(text)) {
		if entry, _, _ := strings.Cut(strings.TrimSpace(line), ": "); entry != "" {
			entries = append(entries, entry)
		}
	}
	return entries
}

func isHeading(entry string) bool { return strings.HasPrefix(entry, "#") }

const manualIntro = `# Phases, reasons and codes

This page explains the [phases](#phases), [reasons](#reasons) and [codes](#codes) in plans, conditions and events.
` + "`dsplan help WORD` and `kubectl dsplan help WORD` print the same sentences, and know the other words of the output too.\n" +
	"[Concepts](../concepts.md) explains terms such as stable revision, stage and sick node.\n"

// generatedFrom returns the line with which a page of the reference names its source.
func generatedFrom(source string) string {
	return "\n`UPDATE_GOLDEN=1 go test -run Reference ./internal/testing/hygiene` generates this page from " + source + ".\n"
}

// TestReferenceReasons requires that docs/reference/reasons.md shows the tables.
func TestReferenceReasons(t *testing.T) {
	var page strings.Builder
	page.WriteString(manualIntro)
	page.WriteString(generatedFrom("the `.txt` files in [daemonset/explain](../../daemonset/explain)"))
	for _, table := range tables {
		fmt.Fprintf(&page, "\n## %ss\n\n%s\n", table.typeName, table.intro)
		for _, entry := range table.entries(t) {
			if isHeading(entry) {
				fmt.Fprintf(&page, "\n##%s\n\n| %s | meaning | next |\n|---|---|---|\n", entry, strings.ToLower(table.typeName))
				continue
			}
			m, ok := table.meaning(entry)
			require.True(t, ok, "%s: %s", table.file, entry)
			fmt.Fprintf(&page, "| `%s` | %s | %s |\n", entry, m.Means, m.Next)
		}
	}
	plantest.GoldenText(t, filepath.Join(root, "docs/reference/reasons.md"), page.String())
}
