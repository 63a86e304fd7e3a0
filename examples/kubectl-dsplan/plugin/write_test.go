package plugin_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/rollout/policy"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/cli-runtime/pkg/genericiooptions"

	"github.com/daemonplan/daemonplan/examples/kubectl-dsplan/plugin"
)

// contestedServer serves a DaemonSet that awaits approval. Unless rival is nil, it writes before each of the first 20 patches.
func contestedServer(t *testing.T, rival func(*appsv1.DaemonSet), writes *int) *httptest.Server {
	t.Helper()
	v1, v2 := plantest.DaemonSet("demo/agent", plantest.Image("agent:v1")), plantest.DaemonSet("demo/agent", plantest.Image("agent:v2"), plantest.OnDelete())
	o := plantest.Snapshot(v2, v1, v2, plantest.Node("a"), plantest.Node("b"), plantest.Pod(v2, "a"), plantest.Pod(v1, "b")).Objects
	ds := o.DaemonSet
	ds.ResourceVersion = "1"
	metav1.SetMetaDataAnnotation(&ds.ObjectMeta, policy.Annotation, "{canary: {nodes: 1}, approval: manual}")
	lists := map[string]any{"pods": o.Pods, "nodes": o.Nodes, "controllerrevisions": o.Revisions, "events": []any{}}
	return httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		var answer any = ds
		if items, ok := lists[path.Base(r.URL.Path)]; ok {
			answer = map[string]any{"apiVersion": "v1", "kind": "List", "metadata": metav1.ListMeta{}, "items": items}
		}
		if path.Base(r.URL.Path) == "daemonsets" {
			answer = appsv1.DaemonSetList{TypeMeta: metav1.TypeMeta{APIVersion: "apps/v1", Kind: "DaemonSetList"}, Items: []appsv1.DaemonSet{*ds}}
		}
		if r.Method == http.MethodPatch {
			if rival != nil && len(ds.ResourceVersion) <= 20 {
				ds.ResourceVersion += "0"
				rival(ds)
			}
			var patch appsv1.DaemonSet
			assert.NoError(t, json.NewDecoder(r.Body).Decode(&patch))
			if patch.ResourceVersion != "" && patch.ResourceVersion != ds.ResourceVersion {
				w.WriteHeader(http.StatusConflict)
				return
			}
			if r.URL.Query().Get("dryRun") != metav1.DryRunAll {
				*writes++
			}
		}
		assert.NoError(t, json.NewEncoder(w).Encode(answer))
	}))
}

func TestSuggestedApprovalNamesRevisionAndCluster(t *testing.T) {
	writes := 0
	server := contestedServer(t, nil, &writes)
	defer server.Close()
	out, _ := askServer(t, server.Config.Handler.ServeHTTP, "status", "agent", "-n=demo", "--context=c", "--token=secret",
		"--server="+strings.Replace(server.URL, "//", "//user:secret@", 1))
	assert.NotContains(t, out, "secret")
	line := regexp.MustCompile(`kubectl dsplan (approve --namespace demo agent \w+ --context=c) --server=` + server.URL + ` --kubeconfig=`).FindStringSubmatch(out)
	require.NotNil(t, line, out)
	out, exit := askServer(t, server.Config.Handler.ServeHTTP, strings.Fields(line[1])...)
	assert.Zero(t, exit, out)
	assert.Equal(t, 1, writes)
}

func TestWriteCommands(t *testing.T) {
	for _, tt := range []struct {
		name, give, want string
		rival            func(*appsv1.DaemonSet)
		exit, writes     int
	}{
		{name: "status writes", give: "approve ds/agent", want: "/2 is approved", rival: func(ds *appsv1.DaemonSet) { ds.Status.NumberReady++ }, writes: 1},
		{name: "new attempt", give: "approve agent", want: "changed meanwhile", rival: func(ds *appsv1.DaemonSet) { ds.Generation++ }, exit: 1},
		{name: "other attempt", give: "approve agent x/1", want: "nothing was approved", exit: 1},
		{name: "empty attempt", give: "approve agent ", want: "is empty", exit: 2},
		{name: "no name", give: "abort", want: "name of a DaemonSet is missing", exit: 2},
		{name: "two names", give: "pause ds agent", want: `"ds agent"; want pause NAME`, exit: 2},
		{name: "two revisions", give: "abort agent a b", want: `"agent a b"; want abort NAME [HASH]`, exit: 2},
		{name: "abort of another revision", give: "abort agent x", want: `not "x"; nothing was changed`, exit: 1},
		{name: "resume of another revision", give: "resume agent x", want: `not "x"; nothing was changed`, exit: 1},
		{name: "empty revision", give: "retry agent ", want: "is empty", exit: 2},
		{name: "status without a program", give: "status agent", want: "No program has responded", exit: 3},
		{name: "watch without a program", give: "status agent -w --timeout=2s", want: "No program has responded", exit: 3},
		{name: "timeout", give: "status agent -w --timeout=2s", want: "the update is AwaitingApproval", exit: 3},
		{name: "client", give: "abort agent --dry-run", want: "agent (dry run): "},
		{name: "server", give: "abort agent --dry-run=server", want: "agent (server dry run): "},
		{name: "unknown mode", give: "abort agent --dry-run=yes", want: "none, client or server", exit: 2},
		{name: "no change", give: "resume agent", want: "agent unchanged: "},
		{name: "no policy", give: "steer agent", want: "needs --policy", exit: 2},
		{name: "no file", give: "steer agent --policy none.yaml", want: "none.yaml", exit: 1},
		{name: "no program", give: "steer agent --policy - --timeout=1ms", want: "warning: No program", writes: 1},
	} {
		t.Run(tt.name, func(t *testing.T) {
			writes := 0
			server := contestedServer(t, tt.rival, &writes)
			config := filepath.Join(t.TempDir(), "config")
			require.NoError(t, os.WriteFile(config, fmt.Appendf(nil, `current-context: c
contexts: [{name: c, context: {cluster: c, namespace: demo}}]
clusters: [{name: c, cluster: {server: %q}}]`, server.URL), 0o600))
			var out strings.Builder
			exit := plugin.Run(t.Context(), append(strings.Split(tt.give, " "), "--kubeconfig", config),
				genericiooptions.IOStreams{In: strings.NewReader("{}"), Out: &out, ErrOut: &out})
			server.Close()
			assert.Equal(t, tt.exit, exit)
			assert.Contains(t, out.String(), tt.want)
			assert.Equal(t, tt.writes, writes)
		})
	}
}
