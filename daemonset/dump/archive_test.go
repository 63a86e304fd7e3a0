package dump_test

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/daemonset/dump"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
)

func logLines(n int) string {
	var text strings.Builder
	for i := range n {
		fmt.Fprintf(&text, "request %d took %dms\n", i, i*7919%1000)
	}
	return text.String()
}

// storedZip returns an archive without compression, in which the index of a nested archive is visible.
func storedZip(t *testing.T, namesAndTexts ...string) string {
	t.Helper()
	var out bytes.Buffer
	w := zip.NewWriter(&out)
	for i := 0; i < len(namesAndTexts); i += 2 {
		file, err := w.CreateHeader(&zip.FileHeader{Name: namesAndTexts[i]})
		require.NoError(t, err)
		_, err = io.WriteString(file, namesAndTexts[i+1])
		require.NoError(t, err)
	}
	require.NoError(t, w.Close())
	return out.String()
}

// extendedTar returns an archive in which an extended header precedes the pod, as macOS and Python write it.
func extendedTar(t *testing.T) string {
	t.Helper()
	var out bytes.Buffer
	w := tar.NewWriter(&out)
	require.NoError(t, w.WriteHeader(&tar.Header{Name: "a.log"}))
	require.NoError(t, w.WriteHeader(&tar.Header{Name: "z.yaml", Size: int64(len(livePod)), PAXRecords: map[string]string{"comment": "x"}}))
	_, err := io.WriteString(w, livePod)
	require.NoError(t, err)
	require.NoError(t, w.Close())
	return out.String()
}

// TestArchiveCutAnywhere cuts archives in which a pod follows a log. A plan without that pod would create it again.
func TestArchiveCutAnywhere(t *testing.T) {
	files, logs := bundle{"a.log": logLines(40), "z.yaml": livePod}, bundle{"a.log": "started"}
	tests := []struct {
		name, give string
		first      int // the first cut; a file without the name of an archive must show what it is
	}{
		{name: "n.tar", give: files.tar(t)},
		{name: "n.tar.gz", give: gzipped(t, files.tar(t))},
		{name: "n.zip", give: files.zip(t)},
		{name: "extended.tar", give: extendedTar(t)},
		{name: "nested.zip", give: storedZip(t, "logs.zip", logs.zip(t), "empty.zip", bundle{}.zip(t), "z.yaml", livePod)},
		{name: "nested.tgz", give: gzipped(t, bundle{"a.tgz": gzipped(t, logs.tar(t)), "b.zip": files.zip(t)}.tar(t))},
		{name: "n.yaml.gz", give: gzipped(t, "apiVersion: v1\nkind: Service\n---\n"+livePod)},
		{name: "tar", give: files.tar(t), first: 265},
		{name: "zip", give: files.zip(t), first: 4},
		{name: "n.gz", give: gzipped(t, files.tar(t)), first: 100},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			withArchive := func(size int) bundle { return bundle{"k8s/state.yaml": liveDaemonSet, "n2/" + tt.name: tt.give[:size]} }
			for size := tt.first; size <= len(tt.give); size++ {
				whole := size == len(tt.give) || strings.HasSuffix(tt.name, "tar") && size == len(tt.give)-512 // one empty block marks the end
				if !whole && size%gen.Stride() != 0 {
					continue
				}
				c := &dump.Cluster{}
				err := c.Read("bundle", strings.NewReader(withArchive(size).tar(t)))
				if whole {
					require.NoError(t, err, size)
					require.Len(t, c.DaemonSets()[0].Objects.Pods, 1)
					continue
				}
				require.ErrorContains(t, err, "n2/"+tt.name, "cut at %d of %d", size, len(tt.give))
			}
			loadForms(t, withArchive(len(tt.give)/2), func(_ *dump.Cluster, err error) {
				require.ErrorContains(t, err, tt.name)
				assert.ErrorContains(t, err, "cut off")
			})
		})
	}
}

func TestCutCompressedLogIsSkipped(t *testing.T) {
	for _, lines := range []int{3, 300, 30_000} {
		packed := gzipped(t, logLines(lines))
		for _, name := range []string{"kubelet.log.gz", "journal.gz", "dmesg.txt.gz"} {
			for _, size := range []int{5, len(packed) / 2, len(packed) - 1} {
				loadForms(t, bundle{name: packed[:size], "state.yaml": liveDaemonSet}, func(c *dump.Cluster, err error) {
					require.NoError(t, err)
					assert.Equal(t, 1, c.Skipped())
				})
			}
		}
	}
}
