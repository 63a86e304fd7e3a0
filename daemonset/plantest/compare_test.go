package plantest_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
)

func read(t *testing.T, file string) string {
	t.Helper()
	content, err := os.ReadFile(file)
	require.NoError(t, err)
	return string(content)
}

func TestWrongRevision(t *testing.T) {
	t.Setenv("UPDATE_GOLDEN", "")
	var pairs []string // A to D are hashes of v0.35; a to d are those of v0.37
	for version, letters := range map[string]string{"v0.35": "ABCD", "v0.37": "abcd"} {
		lines := strings.Split(read(t, "testdata/importer/"+version+"/own-text.txt"), "\n")
		for i, letter := range letters {
			pairs = append(pairs, string(letter), strings.Fields(lines[i])[0])
		}
	}
	hashes := strings.NewReplacer(pairs...)
	for _, tt := range []struct {
		name, file, got string
		errors          int
	}{
		{"other version", "A B", "a b", 0},
		{"swapped", "A B", "b a", 1},
		{"other revision", "A B", "a c", 1},
		{"collapsed", "A B", "a a", 1},
		{"split", "A A", "a b", 1},
		{"equal revisions swapped", "A a", "a A", 1},
		{"equal revisions collapsed", "A a", "a a", 1},
		{"literal", "A 5566778899", "a 5566778898", 1},
		{"order of lines", "A\nB\n", "b\na\n", 1},
	} {
		file, got := filepath.Join(t.TempDir(), "a"), &recorder{}
		require.NoError(t, os.WriteFile(file, []byte(hashes.Replace(tt.file)), 0o600))
		plantest.GoldenText(got, file, hashes.Replace(tt.got))
		require.Len(t, got.errors, tt.errors, tt.name)
	}
}

func TestDigests(t *testing.T) {
	plan, file := plantest.Compute(t, plantest.Snapshot(plantest.DaemonSet("a/b"))), filepath.Join(t.TempDir(), "a")
	t.Setenv("UPDATE_GOLDEN", "1")
	plantest.Golden(t, file, plan)
	t.Setenv("UPDATE_GOLDEN", "")
	ofUnknownVersion := strings.ReplaceAll(read(t, file), plan.Revision.Hash, "5566778899")
	require.NoError(t, os.WriteFile(file, []byte(ofUnknownVersion), 0o600))
	plantest.Golden(t, file, plan)
	plan.Template.Spec.Hostname = "hidden"
	got := &recorder{}
	plantest.Golden(got, file, plan)
	require.Len(t, got.errors, 1)
	require.Contains(t, got.errors[0], "+digest  template")
}

// TestGoldenFolder runs itself in another process to see failures.
func TestGoldenFolder(t *testing.T) {
	if folder := os.Getenv("PLANTEST_FOLDER"); folder != "" {
		plantest.GoldenFolder(t, folder, daemonset.Options{})
		return
	}
	ready := fixture + "status: {phase: Running, conditions: [{type: Ready, status: 'True'}]}\n"
	ready = strings.Replace(ready, ", {metadata: {name: b}}", "", 1)
	paused := strings.Replace(ready, "{name: agent}", `{name: agent, annotations: {daemonplan.dev/rollout-policy: "paused: true"}}`, 1)
	steered := strings.Replace(paused, "spec:\n", "spec:\n  updateStrategy: {type: OnDelete}\n", 1)
	second, _, _ := strings.Cut(strings.ReplaceAll(fixture, "agent", "second"), "---")
	folder := t.TempDir()
	for _, step := range []struct{ file, content, update, failure, golden string }{
		{"notes.txt", "", "1", "has no .yaml", ""},
		{"a.yaml", ready, "0", "does not exist", ""},
		{"a.yaml", second + "---\n" + ready, "1", "", `(?s)/agent\n.*delete  a  p.*/second\n.*create  a`},
		{"notes.txt", "", "0", "", ""},
		{"a.yaml", paused, "0", "a.yaml.golden differs", ""},
		{"a.yaml", paused, "1", "", "Run  Paused"},
		{"a.yaml", steered, "1", "", "Run  Paused"},
		// These hashes belong to one template, but those of a fixture must match exactly.
		{"a.yaml", strings.Replace(ready, "name: p,", "name: p-6896d8c7c9,", 1), "1", "", "p-6896d8c7c9"},
		{"a.yaml", strings.Replace(ready, "name: p,", "name: p-55f4d9676d,", 1), "0", "differs", ""},
		{"b.yaml.golden", "", "1", "b.yaml.golden has no fixture", ""},
		{"b.yaml", "{apiVersion: v1, kind: Node, metadata: {name: a}}", "1", "has no DaemonSets", ""},
	} {
		require.NoError(t, os.WriteFile(filepath.Join(folder, step.file), []byte(step.content), 0o600))
		command := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestGoldenFolder$")
		command.Env = append(os.Environ(), "PLANTEST_FOLDER="+folder, "UPDATE_GOLDEN="+step.update)
		out, err := command.CombinedOutput()
		require.Equal(t, step.failure != "", err != nil, "%v\n%s", step, out)
		require.Contains(t, string(out), step.failure)
		if step.golden != "" {
			require.Regexp(t, step.golden, read(t, filepath.Join(folder, "a.yaml.golden")))
		}
	}
}

// The hashes are those that k8s.io/api v0.37.2 and v0.38.0 compute.
func TestFilesWithoutDigestsMatchAcrossV038(t *testing.T) {
	t.Setenv("UPDATE_GOLDEN", "")
	memory := []plantest.DaemonSetOption{plantest.Request("memory", "128Mi")}
	for hash, options := range map[string][]plantest.DaemonSetOption{"85cbb55596": nil, "66fb84645b": nil, "d9b59bc58": memory} {
		file := filepath.Join(t.TempDir(), "revision.txt")
		require.NoError(t, os.WriteFile(file, []byte("revision "+hash+"\n"), 0o600))
		plan := plantest.Compute(t, plantest.Snapshot(plantest.DaemonSet("demo/agent", options...)))
		plantest.GoldenText(t, file, "revision "+plan.Revision.Hash+"\n")
	}
}

func TestFailureExplainsOtherHashes(t *testing.T) {
	t.Setenv("UPDATE_GOLDEN", "")
	known := plantest.Compute(t, plantest.Snapshot(plantest.DaemonSet("demo/agent"))).Revision.Hash
	for _, tt := range []struct{ name, file, got, want string }{
		{"unknown template", "5566778899", "9988776655", "Pass each DaemonSet to plantest.Snapshot first, or run UPDATE_GOLDEN=1 go test"},
		{"unknown version", "5566778899", known, "After another upgrade, run UPDATE_GOLDEN=1 go test"},
		{"another difference", "66fb84645b one", known + " two", ""},
		{"one more revision", "none", known, ""},
	} {
		file, got := filepath.Join(t.TempDir(), "a"), &recorder{}
		require.NoError(t, os.WriteFile(file, []byte(tt.file), 0o600))
		plantest.GoldenText(got, file, tt.got)
		require.Len(t, got.errors, 1, tt.name)
		require.Contains(t, got.errors[0], tt.want, tt.name)
		require.Equal(t, tt.want != "", strings.Contains(got.errors[0], "k8s.io/api"), tt.name)
	}
}
