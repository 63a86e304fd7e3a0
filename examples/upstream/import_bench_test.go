package upstream_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// importerSource is a program that reads an object and a node, and prints whether the node gets a pod. Its input comes from
// outside, so that the compiler cannot remove the call.
const importerSource = `package main

import (
	"encoding/json"
	"fmt"
	"os"

	corev1 "k8s.io/api/core/v1"
	%s
)

func main() {
	var in struct {
		%s
		Node corev1.Node
	}
	if err := json.NewDecoder(os.Stdin).Decode(&in); err != nil {
		panic(err)
	}
	%s
}
`

var importers = []struct{ name, imports, field, call string }{
	{"baseline", "", "Spec corev1.PodSpec", "fmt.Println(len(in.Node.Spec.Taints) == 0)"},
	{
		"placement", `"github.com/daemonplan/daemonplan/placement"`, "Spec corev1.PodSpec",
		"fmt.Println(placement.NewMatcher(&in.Spec, placement.Options{}).Decide(&in.Node).ShouldRun())",
	},
	{
		"daemonset", `"time"; appsv1 "k8s.io/api/apps/v1"; "github.com/daemonplan/daemonplan/daemonset"`, "DaemonSet appsv1.DaemonSet",
		`objects := daemonset.Objects{DaemonSet: &in.DaemonSet, Nodes: []*corev1.Node{&in.Node}}
		plan, err := daemonset.Compute(daemonset.Snapshot{Objects: objects, Now: time.Now()}, daemonset.Options{})
		fmt.Println(err == nil && len(plan.Creates) == 1)`,
	},
	{
		"kubernetes", `appsv1 "k8s.io/api/apps/v1"; "k8s.io/klog/v2"; "k8s.io/kubernetes/pkg/controller/daemon"`, "DaemonSet appsv1.DaemonSet",
		`run, _ := daemon.NodeShouldRunDaemonPod(klog.Background(), &in.Node, &in.DaemonSet)
		fmt.Println(run)`,
	},
}

// BenchmarkImport builds and runs a small program for each import. It reports the size of the binary without symbols, and the
// packages and modules that it imports, apart from the standard library. Its times have no meaning, so use -benchtime 1x.
func BenchmarkImport(b *testing.B) {
	b.Setenv("CGO_ENABLED", "0")
	ds := daemonSet()
	ds.Spec.Template.Spec.Tolerations = nil
	for _, p := range importers {
		b.Run(p.name, func(b *testing.B) {
			folder := b.TempDir()
			source, binary := filepath.Join(folder, "main.go"), filepath.Join(folder, "main.exe")
			require.NoError(b, os.WriteFile(source, fmt.Appendf(nil, importerSource, p.imports, p.field, p.call), 0o600))
			for b.Loop() {
				outputOf(b, "", "go", "build", "-trimpath", "-ldflags=-s -w", "-o", binary, source)
			}
			for taints, want := range map[string]string{`[]`: "true\n", `[{"key":"pool","effect":"NoSchedule"}]`: "false\n"} {
				input := fmt.Sprintf(`{"DaemonSet":%s,"Node":{"metadata":{"name":"a"},"spec":{"taints":%s}}}`, asJSON(ds), taints)
				require.Equal(b, want, outputOf(b, input, binary), "taints %s", taints)
			}
			info, err := os.Stat(binary)
			require.NoError(b, err)
			modules := strings.Fields(outputOf(b, "", "go", "list", "-deps", "-f", "{{if and .DepOnly .Module}}{{.Module.Path}}{{end}}", source))
			b.ReportMetric(float64(len(modules)), "packages") // each package has printed its module
			slices.Sort(modules)
			b.ReportMetric(float64(len(slices.Compact(modules))), "modules")
			b.ReportMetric(float64(info.Size())/1e6, "MB")
		})
	}
}

func outputOf(b *testing.B, input string, args ...string) string {
	b.Helper()
	command := exec.CommandContext(b.Context(), args[0], args[1:]...)
	command.Stdin, command.Stderr = strings.NewReader(input), os.Stderr
	output, err := command.Output()
	require.NoError(b, err)
	return string(output)
}
