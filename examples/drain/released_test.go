package main_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	drain "github.com/daemonplan/daemonplan/examples/drain"
)

// programVariable makes the test binary run the program instead of the tests.
const programVariable = "DAEMONPLAN_TEST_PROGRAM"

func TestMain(m *testing.M) {
	if os.Getenv(programVariable) != "" {
		drain.Main()
		return
	}
	m.Run()
}

// program returns the command for the program, with a kubeconfig for the handler. The program ends after a minute at the latest.
func program(t *testing.T, handler http.Handler, args string) *exec.Cmd {
	t.Helper()
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	config := filepath.Join(t.TempDir(), "config")
	require.NoError(t, os.WriteFile(config, fmt.Appendf(nil,
		"clusters: [{name: c, cluster: {server: %q}}]\ncontexts: [{name: c, context: {cluster: c}}]\ncurrent-context: c", server.URL), 0o600))
	self, err := os.Executable()
	require.NoError(t, err)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	t.Cleanup(cancel)
	cmd := exec.CommandContext(ctx, self, strings.Fields(args)...)
	cmd.Env = append(os.Environ(), programVariable+"=1", "KUBECONFIG="+config)
	return cmd
}

// TestReleasedExitStatuses contains exit statuses that scripts depend on. Never remove or change an entry.
func TestReleasedExitStatuses(t *testing.T) {
	for _, args := range []string{"", "storage driver", "storage driver no/label/key", "storage driver example.com/drained more"} {
		cmd := program(t, http.NotFoundHandler(), args)
		out, _ := cmd.CombinedOutput()
		assert.Equal(t, 1, cmd.ProcessState.ExitCode(), args)
		assert.Contains(t, string(out), "usage: drain NAMESPACE DAEMONSET GATE", args)
	}
}

// releasedCluster serves the named nodes, and sends each patch to the channel. There is a node for each state that a release stores.
func releasedCluster(t *testing.T, patches chan<- [2]string, names ...string) http.Handler {
	t.Helper()
	pod := func(node, token string) string {
		return fmt.Sprintf(`{"metadata":{"labels":{"daemonplan.dev/update-request":%q},"ownerReferences":[{"uid":"u","controller":true}]},
			"spec":{"nodeName":%q},"status":{"phase":"Running","conditions":[{"type":"Ready","status":"True"}]}}`, token, node)
	}
	cordoned := func(node, answer, annotations string) string {
		return fmt.Sprintf(`{"metadata":{"name":%q,"resourceVersion":"1","labels":{"example.com/drained":%q},"annotations":{%s}},
			"spec":{"unschedulable":true}}`, node, answer, annotations)
	}
	const token, mark = "6d4cf56db6-2-17", `"example.com/drained":"cordoned"`
	mux := http.NewServeMux()
	serve := func(pattern, body string) {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			if r.Method == http.MethodPatch {
				patch, err := io.ReadAll(r.Body)
				assert.NoError(t, err)
				select {
				case patches <- [2]string{path.Base(r.URL.Path), string(patch)}:
				case <-t.Context().Done():
				}
			}
			if r.URL.Path == "/api/v1/pods" {
				assert.Contains(t, r.FormValue("labelSelector"), "app.kubernetes.io/name!=daemonplan-drain", "the program must not evict itself")
			}
			w.Header().Set("Content-Type", "application/json")
			fmt.Fprint(w, body)
		})
	}
	list := func(items ...string) string { return `{"items":[` + strings.Join(items, ",") + `]}` }
	serve("GET /apis/apps/v1/namespaces/storage/daemonsets/driver", `{"metadata":{"uid":"u"},"spec":{"selector":{"matchLabels":{"a":"b"}}}}`)
	serve("GET /api/v1/namespaces/storage/pods", list(pod("requested", token), pod("empty", token), pod("updated", ""), pod("earlier-cordon", ""),
		pod("occupied", token), pod("late-pod", token)))
	nodes := map[string]string{
		"requested": `{"metadata":{"name":"requested","resourceVersion":"1"}}`,
		"empty":     cordoned("empty", "working", mark), "updated": cordoned("updated", token, mark), "earlier-cordon": cordoned("earlier-cordon", token, ""),
		"occupied": cordoned("occupied", "working", mark), "late-pod": cordoned("late-pod", "working", mark+`,"daemonplan.dev/drain-cutoff":"2026-03-10T11:59:59Z"`),
	}
	var served []string
	for _, name := range names {
		served = append(served, nodes[name])
	}
	serve("GET /api/v1/nodes", list(served...))
	var others []string
	if slices.Contains(names, "occupied") || slices.Contains(names, "late-pod") {
		others = append(others, `{"metadata":{"name":"web","creationTimestamp":"2026-03-10T12:00:00Z","ownerReferences":[{"kind":"ReplicaSet","controller":true}]}}`)
	}
	serve("GET /api/v1/pods", list(others...))
	serve("PATCH /api/v1/nodes/", "{}")
	return mux
}

// TestReleasedNodes contains the arguments, and the labels and annotations that nodes store. Never remove or change an entry.
func TestReleasedNodes(t *testing.T) {
	patch := func(label, annotation string, cordon bool) string {
		return fmt.Sprintf(`{"metadata":{"resourceVersion":"1","labels":{"example.com/drained":%s},"annotations":{"example.com/drained":%s}},
			"spec":{"unschedulable":%t}}`, label, annotation, cordon)
	}
	want := map[string]string{
		"requested":      patch(`"working"`, `"cordoned"`, true),
		"empty":          patch(`"6d4cf56db6-2-17"`, `"cordoned"`, true),
		"updated":        patch("null", "null", false),
		"earlier-cordon": patch("null", "null", true),
		"occupied":       patch(`"working"`, `"cordoned","daemonplan.dev/drain-cutoff":"2026-03-10T12:00:00Z"`, true),
		"late-pod":       patch(`"6d4cf56db6-2-17"`, `"cordoned","daemonplan.dev/drain-cutoff":null`, true),
	}
	for _, test := range []struct{ name, flags, nodes string }{
		{"no node is held", "", "requested"},
		{"more nodes are held than the limit", "", "empty updated earlier-cordon"},
		{"the flag raises the limit", "-max-held=4", "requested empty updated earlier-cordon"},
		{"the newest pod gives the cutoff", "", "occupied"},
		{"a pod after the cutoff stays", "", "late-pod"},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			nodes := strings.Fields(test.nodes)
			got := firstPatches(t, test.flags+" storage driver example.com/drained", nodes)
			for _, node := range nodes {
				assert.JSONEq(t, want[node], got[node], node)
			}
		})
	}
}

// firstPatches runs the program until it has sent as many patches as there are nodes.
func firstPatches(t *testing.T, args string, nodes []string) map[string]string {
	t.Helper()
	patches, ended := make(chan [2]string), make(chan struct{})
	cmd := program(t, releasedCluster(t, patches, nodes...), args)
	var out []byte
	go func() {
		defer close(ended)
		out, _ = cmd.CombinedOutput() // the program runs until it is killed
	}()
	t.Cleanup(func() { <-ended })
	got := map[string]string{}
	for range nodes {
		select {
		case p := <-patches:
			got[p[0]] = p[1]
		case <-ended:
			t.Fatalf("the program has ended after the patches %v: %s", got, out)
		}
	}
	return got
}
