package dump_test

import (
	"bufio"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"runtime/metrics"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/util/yaml"

	"github.com/daemonplan/daemonplan/daemonset/dump"
)

// BenchmarkLoad reads lists of pods, in workloads of ten. Compare the sizes, and the results of -cpu 1,2.
func BenchmarkLoad(b *testing.B) {
	for _, format := range []string{"yaml", "json"} {
		for _, megabytes := range []int{50, 500} {
			b.Run(fmt.Sprintf("%s/%dMB", format, megabytes), func(b *testing.B) {
				path, pods := writePods(b, format, megabytes*1e6)
				b.SetBytes(int64(megabytes) * 1e6)
				runtime.GC()
				peak := watchHeap()
				for b.Loop() {
					c := dump.Cluster{Trim: true}
					require.NoError(b, c.ReadPath(path))
					require.Len(b, c.DaemonSets()[0].Objects.OtherPods, pods)
				}
				b.ReportMetric(float64(peak())/1e6, "peak-heap-MB")
			})
		}
	}
}

func writePods(b *testing.B, format string, size int) (path string, pods int) {
	b.Helper()
	text, err := os.ReadFile("testdata/pod.yaml")
	require.NoError(b, err)
	head, pod, tail := "apiVersion: v1\nitems:\n"+item(daemonSetYAML), item(string(text)), "kind: List\n"
	if format == "json" {
		text, err = yaml.ToJSON(text)
		require.NoError(b, err)
		head, pod, tail = `{"apiVersion":"v1","items":[`+daemonSetJSON, ",\n"+string(text), `],"kind":"List"}`
	}
	file, err := os.Create(filepath.Join(b.TempDir(), "dump"))
	require.NoError(b, err)
	w := bufio.NewWriter(file)
	_, _ = w.WriteString(head) // Flush returns the first error
	pods = size / len(pod)
	for i := range pods {
		_, _ = strings.NewReplacer("POD", strconv.Itoa(i), "APP", strconv.Itoa(i/10)).WriteString(w, pod)
	}
	_, _ = w.WriteString(tail)
	require.NoError(b, w.Flush())
	require.NoError(b, file.Close())
	return file.Name(), pods
}

// watchHeap samples the heap with its garbage, until the returned function asks for the peak.
func watchHeap() func() uint64 {
	result := make(chan uint64)
	go func() {
		sample, peak := []metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}}, uint64(0)
		for {
			metrics.Read(sample)
			peak = max(peak, sample[0].Value.Uint64())
			select {
			case result <- peak:
				return
			case <-time.After(10 * time.Millisecond): //nolint:forbidigo // samples need a real clock
			}
		}
	}()
	return func() uint64 { return <-result }
}
