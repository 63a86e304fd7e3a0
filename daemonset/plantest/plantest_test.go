package plantest_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
)

// recorder records what a test prints.
type recorder struct{ logs, errors, fatals []string }

func (r *recorder) Helper() {}

func (r *recorder) Logf(format string, args ...any) {
	r.logs = append(r.logs, fmt.Sprintf(format, args...))
}

func (r *recorder) Errorf(format string, args ...any) {
	r.errors = append(r.errors, fmt.Sprintf(format, args...))
}

func (r *recorder) Fatalf(format string, args ...any) {
	r.fatals = append(r.fatals, fmt.Sprintf(format, args...))
}

func TestGoldenText(t *testing.T) {
	folder := filepath.Join(t.TempDir(), "folder")
	file := filepath.Join(folder, "a.txt")
	long := strings.Repeat("a long line ", 100)
	steps := []struct {
		name, why string
		update    string
		give      string
		want      recorder
	}{
		{"no file", "a test must not pass without its file", "", "one\n", recorder{fatals: []string{"plantest: " + file + " does not exist; UPDATE_GOLDEN=1 writes it"}}},
		{"new file", "the log names written files", "1", "1\n2\n3\n4\n" + long + "5\n6\n", recorder{logs: []string{"wrote " + file}}},
		{"equal", "the file is the expected text", "", "1\n2\n3\n4\n" + long + "5\n6\n", recorder{}},
		{"no change", "only changed files are written", "1", "1\n2\n3\n4\n" + long + "5\n6\n", recorder{}},
		{
			"different", "lines are whole, whatever their length", "", "1\n2\n3\n4\n" + long + "five\n6\n7\n",
			recorder{errors: []string{file + " differs (- file, + test); UPDATE_GOLDEN=1 writes it:\n" +
				" 2\n 3\n 4\n-" + long + "5\n+" + long + "five\n 6\n+7\n"}},
		},
	}
	for _, tt := range steps {
		t.Setenv("UPDATE_GOLDEN", tt.update)
		got := recorder{}
		plantest.GoldenText(&got, file, tt.give)
		assert.Equal(t, tt.want, got, tt.name+": "+tt.why)
	}

	require.NoError(t, os.WriteFile(file, []byte("one\r\ntwo\r\n"), 0o600))
	t.Setenv("UPDATE_GOLDEN", "")
	got := recorder{}
	plantest.GoldenText(&got, file, "one\ntwo\n")
	assert.Equal(t, recorder{}, got, "git can change the line ends")
}

// TestGoldenPermissions compares the permissions of a golden file with those of a file that os.Create creates.
func TestGoldenPermissions(t *testing.T) {
	usual, err := os.Create(filepath.Join(t.TempDir(), "usual"))
	require.NoError(t, err)
	require.NoError(t, usual.Close())
	file := filepath.Join(t.TempDir(), "golden")
	t.Setenv("UPDATE_GOLDEN", "1")
	plantest.GoldenText(&recorder{}, file, "text")
	want, err := os.Stat(usual.Name())
	require.NoError(t, err)
	got, err := os.Stat(file)
	require.NoError(t, err)
	assert.Equal(t, want.Mode()&0o644, got.Mode())
}

// TestBuilders checks that the UIDs, owners and revisions of the objects match.
func TestBuilders(t *testing.T) {
	v1 := plantest.DaemonSet("demo/agent", plantest.MaxUnavailable("1"))
	v2 := plantest.DaemonSet("demo/agent", plantest.MaxUnavailable("1"), plantest.Image("registry.example/agent:v2"), plantest.Generation(2))
	tests := []struct {
		name string
		give daemonset.Snapshot
		want string
	}{
		{"complete", plantest.Snapshot(v1, v1, plantest.Node("a"), plantest.Pod(v1, "a")), "complete"},
		{"new DaemonSet", plantest.Snapshot(v1, plantest.Node("a"), plantest.Node("b", plantest.Taint("x=y:NoSchedule"))), "new"},
		{"update", plantest.Snapshot(v2, v1, v2, plantest.Node("a"), plantest.Node("b"), plantest.Pod(v1, "a"), plantest.Pod(v1, "b")), "update"},
		{"pods of all kinds", plantest.Snapshot(
			plantest.DaemonSet("demo/agent", plantest.MinReady(time.Minute), plantest.Tolerate("dedicated=gpu:NoSchedule")),
			plantest.Node("a"), plantest.Node("b"), plantest.Node("c"), plantest.Node("d", plantest.Unreachable()),
			plantest.Node("e", plantest.Taint("dedicated=gpu:NoSchedule"), plantest.Zone("z"), plantest.Label("k", "v")),
			plantest.Pod(v1, "a", plantest.Starting()), plantest.Pod(v1, "a", plantest.Named("second"), plantest.Terminating()),
			plantest.Pod(v1, "b", plantest.Failed()), plantest.Pod(v1, "c", plantest.NotReady()),
			plantest.Pod(v1, "d", plantest.ReadyFor(10*time.Second)), plantest.Pod(v1, "gone"),
		), "kinds"},
		{"surge", plantest.Snapshot(plantest.DaemonSet("demo/agent", plantest.MaxSurge("50%"), plantest.Image("i:v2")),
			plantest.Node("a"), plantest.Node("b"), plantest.Pod(v1, "a"), plantest.Pod(v1, "b")), "surge"},
		{"OnDelete and a selector", plantest.Snapshot(plantest.DaemonSet("demo/agent", plantest.OnDelete(), plantest.Select("disk", "ssd")),
			v1, plantest.Node("a"), plantest.Node("b", plantest.Label("disk", "ssd")), plantest.Pod(v1, "b")), "ondelete"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			plantest.GoldenWithProse(t, "testdata/"+tt.want+".txt", plantest.Compute(t, tt.give))
		})
	}
	complete := plantest.Compute(t, tests[0].give)
	assert.True(t, complete.Empty(), "a complete DaemonSet needs no change")
}

func TestInvalidArguments(t *testing.T) {
	assert.PanicsWithValue(t, "plantest: 0 is not a port; want 1 to 65535", func() { plantest.HostPort(0) })
	assert.Panics(t, func() { plantest.HostPort(65536) })
	for _, text := range []string{"-1", "2GB"} {
		want := `plantest: "` + text + `" is not a quantity of 0 or more, such as 500m or 2Gi`
		assert.PanicsWithValue(t, want, func() { plantest.DaemonSet("a/b", plantest.Request("memory", text)) })
		assert.PanicsWithValue(t, want, func() { plantest.Node("a", plantest.Capacity("memory", text)) })
	}
	assert.PanicsWithValue(t, `plantest: "agent" is not namespace/name`, func() { plantest.DaemonSet("agent") })
	assert.PanicsWithValue(t, `plantest: "x" is not a taint; want key=value:Effect or key:Effect`, func() { plantest.Node("a", plantest.Taint("x")) })
	assert.Panics(t, func() { plantest.Node("a", plantest.Taint("x:Never")) })
	assert.Panics(t, func() { plantest.Snapshot(plantest.DaemonSet("a/b", plantest.MaxUnavailable("many"))) })
}

// TestCompute: an error ends the test.
func TestCompute(t *testing.T) {
	s := plantest.Snapshot(plantest.DaemonSet("a/b"))
	s.Objects.DaemonSet.Spec.Selector = nil
	r := &recorder{}
	plantest.Compute(r, s)
	require.Len(t, r.fatals, 1)
	assert.Contains(t, r.fatals[0], "selector")
}

func TestUpdateOff(t *testing.T) {
	for _, value := range []string{"", "0", "f", "False", "n", "no", "off"} {
		t.Setenv("UPDATE_GOLDEN", value)
		file, got := filepath.Join(t.TempDir(), "a"), recorder{}
		plantest.GoldenText(&got, file, "text")
		assert.NoFileExists(t, file, value)
		assert.Len(t, got.fatals, 1, value)
	}
}

func TestSchedulingOptions(t *testing.T) {
	affinity := &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{}}
	spec := plantest.DaemonSet("a/b", plantest.Request("cpu", "2"), plantest.HostPort(80), plantest.Affinity(affinity)).Spec.Template.Spec
	assert.Equal(t, "2", spec.Containers[0].Resources.Requests.Cpu().String())
	assert.Equal(t, int32(80), spec.Containers[0].Ports[0].HostPort)
	assert.Equal(t, affinity, spec.Affinity)
	assert.Equal(t, "1", plantest.Node("n", plantest.Capacity("cpu", "1")).Status.Allocatable.Cpu().String())
}

func TestOwnedBy(t *testing.T) {
	ds := plantest.DaemonSet("a/b")
	s := plantest.Snapshot(ds, ds, plantest.Node("n"), plantest.Pod(ds, "n", plantest.OwnedBy("batch/v1", "Job", "j")))
	assert.Equal(t, int32(1), s.Objects.DaemonSet.Status.DesiredNumberScheduled)
	assert.Zero(t, s.Objects.DaemonSet.Status.CurrentNumberScheduled)
}
