package dump_test

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/daemonset/dump"
)

// mostAllocated returns how many bytes Read may allocate for a text. A list of nulls is the worst text, because the YAML
// parser allocates 5 KB for each item of 2 bytes. Aliases may add 32 MiB of text.
func mostAllocated(text string) uint64 {
	limit := 1<<20 + 4000*len(text)
	if strings.Contains(text, "*") {
		limit += 256 << 20
	}
	return uint64(limit)
}

// FuzzRead reads arbitrary bytes in both forms. Read never panics, and allocates a limited amount of memory. Equal bytes
// give equal DaemonSets, each has a name or an error, and a file that is read twice changes nothing.
func FuzzRead(f *testing.F) {
	cases, err := filepath.Glob("../../examples/dsplan/testdata/cases/*.yaml")
	require.NoError(f, err)
	require.NotEmpty(f, cases)
	for _, name := range cases[:3] {
		text, err := os.ReadFile(name)
		require.NoError(f, err)
		f.Add(string(text))
	}
	for _, seed := range []string{
		"", all, daemonSetJSON + nodeJSON, "\ufeff" + podJSON, "\xff\xfea\x00", "{a: &a [*a]}", "---\n{\n  kind: \"Pod\",\n}\n", "%YAML 1.1\n--- # x\n...\n",
		`{"apiVersion":"v1","kind":"List","items":[null,7,` + daemonSetJSON + `]}`, "apiVersion: v1\nkind: List\nitems:\n" + items(daemonSetYAML, podYAML) + "metadata: {}\n",
		"items:\n- a\n- b\nitems:\n- c\n", "a: \"x\nitems:\n- b\"\n", "|\nitems:\n- a\n",
	} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if len(text) > 1<<16 {
			t.Skip("what is long only takes longer")
		}
		once, again := &dump.Cluster{}, &dump.Cluster{}
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		errOnce := once.Read("f", strings.NewReader(text))
		runtime.ReadMemStats(&after)
		require.Less(t, after.TotalAlloc-before.TotalAlloc, mostAllocated(text))
		errAgain := again.Read("f", strings.NewReader(text))
		require.Equal(t, errOnce, errAgain)
		require.Equal(t, summarize(once.DaemonSets()), summarize(again.DaemonSets()))
		for _, ds := range once.DaemonSets() {
			if ds.Err == nil {
				require.NotNil(t, ds.Objects.DaemonSet)
				require.NotEmpty(t, ds.Name)
			}
		}
		if errOnce == nil && once.Err() == nil {
			require.NoError(t, again.Read("f", strings.NewReader(text)))
			require.NoError(t, again.Err())
			require.Equal(t, summarize(once.DaemonSets()), summarize(again.DaemonSets()))
		}
		for snapshot, err := range dump.Lines("f", strings.NewReader(text)) {
			require.Equal(t, err == nil, snapshot != nil)
		}
	})
}
