package command_test

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/examples/controller/command"
)

// runAsProgram is an environment variable that turns the test binary into the program.
const runAsProgram = "DAEMONPLAN_TEST_PROGRAM"

func TestMain(m *testing.M) {
	if os.Getenv(runAsProgram) != "" {
		os.Exit(command.Controller().Main(os.Args[1:]))
	}
	os.Exit(m.Run())
}

func TestReconcile(t *testing.T) {
	client := newClient(node("a"), node("b"), daemonSet("agent", ""))
	p := start(t, client, "--listen=")
	eventually(t, func() bool { return len(pods(t, client, "agent")) == 2 })

	_, err := client.CoreV1().Nodes().Create(t.Context(), node("c"), metav1.CreateOptions{})
	require.NoError(t, err)
	eventually(t, func() bool { return len(pods(t, client, "agent")) == 3 })

	require.NoError(t, p.stop())
	lease, err := client.CoordinationV1().Leases("kube-system").Get(t.Context(), "daemonplan-controller", metav1.GetOptions{})
	require.NoError(t, err)
	assert.Empty(t, *lease.Spec.HolderIdentity, "the lease is released")
}

func TestClasses(t *testing.T) {
	client := newClient(node("a"), daemonSet("plain", ""), daemonSet("sky", "blue"), daemonSet("lawn", "green"))
	start(t, client, "--listen=")
	start(t, client, "--listen=", "--class=blue")
	eventually(t, func() bool { return len(pods(t, client, "plain")) == 1 && len(pods(t, client, "sky")) == 1 })
	assert.Empty(t, pods(t, client, "lawn"), "no instance has this class")

	_, err := client.AppsV1().DaemonSets("ops").Update(t.Context(), daemonSet("lawn", "blue"), metav1.UpdateOptions{})
	require.NoError(t, err)
	eventually(t, func() bool { return len(pods(t, client, "lawn")) == 1 })
	_, err = client.CoordinationV1().Leases("kube-system").Get(t.Context(), "daemonplan-controller-blue", metav1.GetOptions{})
	require.NoError(t, err)
}

func TestClassWithOwnLeaseName(t *testing.T) {
	client := newClient(node("a"), daemonSet("agent", "GPU_nodes"))
	start(t, client, "--listen=", "--class=GPU_nodes", "--leader-elect-resource-name=gpu")
	eventually(t, func() bool { return len(pods(t, client, "agent")) == 1 })
}

func TestComparisonTolerations(t *testing.T) {
	for operator, value := range map[corev1.TolerationOperator]string{corev1.TolerationOpGt: "1", corev1.TolerationOpLt: "9"} {
		n, ds := node("a"), daemonSet("agent", "")
		n.Spec.Taints = []corev1.Taint{{Key: "level", Value: "5", Effect: corev1.TaintEffectNoExecute}}
		ds.Spec.Template.Spec.Tolerations = []corev1.Toleration{{Key: "level", Operator: operator, Value: value}}
		client := newClient(n, ds)
		p := start(t, client, "--listen=127.0.0.1:0")
		eventually(t, func() bool { return len(pods(t, client, "agent")) == 1 })
		assert.Contains(t, p.get(t, "/plans/ops/agent"), "node  a  Run", "the pod stays")
	}
}

func TestPodNames(t *testing.T) {
	names := map[string]bool{}
	for range 2 {
		client := newClient(node("a"), daemonSet("agent", ""))
		start(t, client, "--listen=", "--pod-names=deterministic")
		eventually(t, func() bool { return len(pods(t, client, "agent")) == 1 })
		names[pods(t, client, "agent")[0].Name] = true
	}
	assert.Len(t, names, 1)
}

func TestPlacePods(t *testing.T) {
	free, full := node("free"), node("full")
	free.Status.Allocatable = corev1.ResourceList{corev1.ResourcePods: resource.MustParse("1")}
	full.Status.Allocatable = corev1.ResourceList{corev1.ResourcePods: resource.MustParse("0")}
	client := newClient(free, full, daemonSet("agent", ""))
	start(t, client, "--place-pods", "--listen=")
	eventually(t, func() bool { return len(events(t, client)) == 2 })
	require.Len(t, pods(t, client, "agent"), 1)
	assert.Equal(t, "free", pods(t, client, "agent")[0].Spec.NodeName)
	assert.Equal(t, []string{"No pod can be placed on node full: pods: 1 requested, 0 free of 0"}, events(t, client)["FailedPlacement"])
}

func TestStatusDelay(t *testing.T) {
	t.Setenv("KUBECONFIG", filepath.Join(t.TempDir(), "none"))
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "{}") }))
	defer server.Close()
	cfg, err := command.Connect(command.Controller(), []string{"--server=" + server.URL}, t.TempDir(), io.Discard)
	require.NoError(t, err)
	assert.Equal(t, time.Second, cfg.Driver.StatusDelay)
}

func TestExitStatus(t *testing.T) {
	t.Setenv("KUBECONFIG", "/nonexistent")
	t.Setenv("KUBERNETES_SERVICE_HOST", "")
	tests := []struct {
		args []string
		code int
		want string
	}{
		{[]string{"-h"}, 0, "-leader-elect-resource-namespace"},
		{[]string{"--help"}, 0, `append ",-daemonset" to`}, // the name that all supported versions know
		{[]string{"--version"}, 0, "daemonplan-controller "},
		{[]string{"--workers=many"}, 2, `invalid value "many" for flag -workers`},
		{[]string{"--pod-names=mine"}, 2, "must be unique or deterministic; see -h for the flags"},
		{[]string{"now"}, 2, `unexpected argument "now"`},
		{nil, 1, "no API server is configured"},
		{[]string{"--kubeconfig=/nonexistent"}, 1, "kubeconfig: stat /nonexistent: no such file"},
		{[]string{"--server=http://127.0.0.1:1"}, 1, "cannot use the API server at http://127.0.0.1:1: "},
	}
	for _, tt := range tests {
		t.Run(strings.Join(tt.args, " "), func(t *testing.T) {
			var out bytes.Buffer
			assert.Equal(t, tt.code, command.Controller().Run(t.Context(), tt.args, &out, &out))
			assert.Contains(t, out.String(), tt.want)
		})
	}
}

func TestInvalidConfig(t *testing.T) {
	listening := start(t, newClient(), "--listen=127.0.0.1:0")
	listening.get(t, "/healthz")
	_, address, _ := strings.Cut(listening.log.String(), "msg=listening address=")
	address, _, _ = strings.Cut(address, "\n")
	for args, want := range map[string]string{
		"--listen=" + address:                   "--listen: listen tcp " + address,
		"--class=GPU_nodes":                     `the lease name "daemonplan-controller-GPU_nodes" is invalid`,
		"--class=" + strings.Repeat("a", 240):   "no more than 253",
		"--leader-elect-resource-name=a/b":      `the lease name "a/b" is invalid`,
		"--leader-elect-resource-namespace=a.b": `--leader-elect-resource-namespace "a.b" is invalid`,
		"--leader-elect-lease-duration=5s":      "leaseDuration must be greater than renewDeadline",
	} {
		require.ErrorContains(t, command.Serve(t.Context(), []string{args}, newClient(), &output{}), want)
	}
}

func TestSignal(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/version" {
			http.NotFound(w, r)
			return
		}
		fmt.Fprint(w, `{"gitVersion": "v1.37.2"}`)
	}))
	defer server.Close()
	log := &output{}
	process := exec.CommandContext(t.Context(), os.Args[0], "--server="+server.URL, "--listen=")
	process.Env = append(os.Environ(), runAsProgram+"=1")
	process.Stderr = log
	require.NoError(t, process.Start())
	eventually(t, func() bool { return strings.Contains(log.String(), "cannot read from the API server") })
	require.NoError(t, process.Process.Signal(syscall.SIGTERM))
	require.NoError(t, process.Wait(), "%s", log)
	assert.Contains(t, log.String(), "msg=stopped cause=\"terminated signal received\"")
}
