package dump_test

import (
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/daemonset/dump"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
)

// billionLaughs returns aliases of aliases, which expand to billions of values.
func billionLaughs() string {
	text := "apiVersion: v1\nkind: List\na: &a [x,x,x,x,x,x,x,x,x]\n"
	for c := 'b'; c < 'k'; c++ {
		text += fmt.Sprintf("%c: &%c [%s]\n", c, c, strings.TrimSuffix(strings.Repeat("*"+string(c-1)+",", 9), ","))
	}
	return text
}

const kib = 1 << 10

// hostileFile is a small file that could take much time or memory to read.
type hostileFile struct {
	name, why string
	give      string
	want      string // part of the error
}

func hostileFiles() []hostileFile {
	return []hostileFile{
		{"aliases of aliases", "there would be billions of values", billionLaughs(), "line 6: aliases expand to more than 35 KiB"},
		{
			"aliases of a long string", "there are few values, but they have hundreds of gigabytes",
			"apiVersion: v1\nkind: List\ns: &s " + strings.Repeat("x", kib*kib) + "\nl: [" + strings.Repeat("*s, ", 100*kib) + "]\n",
			"line 4: aliases expand to more than 32768 KiB",
		},
		{
			"aliases of a long string in an item", "items are converted one by one",
			"apiVersion: v1\nkind: List\nitems:\n- s: &s " + strings.Repeat("x", kib*kib) + "\n  l: [" + strings.Repeat("*s, ", 100*kib) + "]\n",
			"line 5: aliases expand to more than 32768 KiB",
		},
		{
			"aliases of aliases of a string", "the parser accepts the number of values",
			"apiVersion: v1\nkind: List\na: &a " + strings.Repeat("x", kib) + "\nb: &b [" + strings.Repeat("*a, ", 50) + "]\nc: &c [" + strings.Repeat("*b, ", 50) +
				"]\nd: [" + strings.Repeat("*c, ", 50) + "]\n",
			"line 5: aliases expand to more than 164 KiB",
		},
		{
			"aliases in braces", "the document is not JSON",
			"{apiVersion: v1, kind: List, s: &s " + strings.Repeat("x", kib*kib) + ", l: [" + strings.Repeat("*s,", 100*kib) + "]}\n",
			"line 1: aliases expand to more than 32768 KiB",
		},
		{
			"aliases in many documents", "each document is within its limit",
			strings.Repeat("---\napiVersion: v1\nkind: Service\na: &a "+strings.Repeat("x", 10*kib)+"\nb: ["+strings.Repeat("*a,", 80)+"]\n", 100),
			"aliases expand to more than 32 MiB",
		},
		{"many items", "", "items:\n" + strings.Repeat("- a\n", kib*kib), "has more than 1000000 items"},
		{"alias of itself", "", "a: &a [*a]\n#" + strings.Repeat("x", kib), "line 1: values are nested more than 500 deep"},
		{"invalid items", "each error takes memory", "[{}" + strings.Repeat(",7", kib*kib) + "]", "has more than 200000 invalid objects"},
		{"brackets, YAML", "", "a: " + strings.Repeat("[", kib*kib), "exceeded max depth"},
		{"brackets, JSON", "", `{"a":` + strings.Repeat("[", kib*kib) + strings.Repeat("]", kib*kib) + "}", "exceeded max depth"},
		{"open brackets, JSON", "", `{"a":` + strings.Repeat("[", kib*kib), "exceeded max depth"},
		{"sequences in sequences", "", strings.Repeat("- ", 256*kib), "exceeded max depth"},
		{"mappings as names", "", strings.Repeat("? ", 256*kib), "exceeded max depth"},
		{"mappings in mappings", "", strings.Repeat("{a: ", 256*kib), "exceeded max depth"},
		{"lists in lists", "the reader scans each level again", strings.Repeat(`{"apiVersion":"v1","kind":"List","items":[`, 3000) + strings.Repeat("]}", 3000), "lists are nested more than 8 deep"},
		{"many names", "", "a: {" + strings.Repeat("a,", 256*kib) + "}", "has no kind"},
		{"many documents", "the time must not grow with the square of their number", strings.Repeat("---\n", 256*kib) + "[", "document 262144: line 262145: did not find expected node content"},
		{"many quotes", "", strings.Repeat("'", 256*kib), "is not an object"},
		{"zeros", "", strings.Repeat("\x00", kib*kib), "is not YAML, JSON, gzip, tar or zip"},
		{"high bytes", "", strings.Repeat("\xc3\x28", 256*kib), "invalid"},
	}
}

// TestHostileFiles checks the error and the memory. BenchmarkHostileFiles checks the time.
func TestHostileFiles(t *testing.T) {
	gen.SkipInSmallRun(t)
	for _, tt := range hostileFiles() {
		t.Run(tt.name, func(t *testing.T) {
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			err := (&dump.Cluster{}).Read("dump", strings.NewReader(tt.give))
			runtime.ReadMemStats(&after)
			require.ErrorContains(t, err, tt.want, tt.why)
			assert.Less(t, len(err.Error()), 300, "the message does not repeat the file")
			// The limit is high, because builds differ. Without protection, the memory grows without limit.
			assert.Less(t, after.TotalAlloc-before.TotalAlloc, uint64(512*kib*kib))
		})
	}
}

// BenchmarkHostileFiles fails if refusing a file takes 20 times as long as reading one megabyte of pods.
// It compares the shortest times, because other programs only make a read slower. .ci/run calls it.
func BenchmarkHostileFiles(b *testing.B) {
	path, _ := writePods(b, "yaml", 1e6)
	for _, tt := range hostileFiles() {
		b.Run(tt.name, func(b *testing.B) {
			defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // more cores would speed up only the harmless file
			var harmless, hostile []time.Duration
			for b.Loop() {
				start := b.Elapsed()
				_, err := dump.Load(path)
				require.NoError(b, err)
				middle := b.Elapsed()
				require.ErrorContains(b, (&dump.Cluster{}).Read("dump", strings.NewReader(tt.give)), tt.want)
				harmless, hostile = append(harmless, middle-start), append(hostile, b.Elapsed()-middle)
			}
			ratio := slices.Min(hostile).Seconds() / slices.Min(harmless).Seconds()
			b.ReportMetric(ratio, "hostile/harmless")
			assert.Less(b, ratio, 20.0, tt.why)
		})
	}
}

func TestHarmlessAliases(t *testing.T) {
	tests := []struct{ name, why, give string }{
		{
			"a few", "users write them into manifests",
			"apiVersion: v1\nkind: Node\nmetadata:\n  name: &n node-a\n  labels: &l {a: b}\n  annotations: *l\n  generateName: *n\n",
		},
		{
			"many of one anchor", "each adds a few bytes",
			"apiVersion: v1\nkind: Node\nmetadata:\n  name: &n node-a\n  annotations:\n" + strings.Repeat("    a: *n\n", 1000),
		},
		{
			"a script", "the text in the string looks like anchors and aliases",
			"apiVersion: v1\nkind: Node\nmetadata:\n  name: node-a\n  annotations:\n    note: |\n" + strings.Repeat("      read &x; write *x\n", 100),
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := &dump.Cluster{}
			require.NoError(t, s.Read("dump", strings.NewReader(daemonSetJSON+"\n---\n"+tt.give)), tt.why)
			require.Len(t, s.DaemonSets(), 1)
			require.NoError(t, s.DaemonSets()[0].Err)
			assert.Equal(t, "node-a", s.DaemonSets()[0].Objects.Nodes[0].Name)
		})
	}
}
