package plugin_test

import (
	"encoding/json"
	"net/http"
	"path"
	"strings"
	"sync"
	"testing"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/rollout/policy"
	"github.com/stretchr/testify/assert"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// analysisServer serves a DaemonSet that awaits a verdict, and logs the requests. Its spec changes after a request for rival.
func analysisServer(t *testing.T, rival string) (http.HandlerFunc, func() string) {
	t.Helper()
	v1, v2 := plantest.DaemonSet("demo/agent", plantest.Image("agent:v1")), plantest.DaemonSet("demo/agent", plantest.Image("agent:v2"), plantest.OnDelete())
	o := plantest.Snapshot(v2, v1, v2, plantest.Node("a"), plantest.Node("b"), plantest.Pod(v2, "a"), plantest.Pod(v1, "b"),
		plantest.Node("c"), plantest.Pod(v2, "c")).Objects
	ds := o.DaemonSet
	ds.ResourceVersion = "1"
	metav1.SetMetaDataAnnotation(&ds.ObjectMeta, policy.Annotation, "{steps: [2], analysis: external}")
	lists := map[string]any{"daemonsets": []any{ds}, "pods": o.Pods, "nodes": o.Nodes, "controllerrevisions": o.Revisions, "events": []any{}}
	var mutex sync.Mutex
	var log string
	handler := func(w http.ResponseWriter, r *http.Request) {
		mutex.Lock()
		defer mutex.Unlock()
		name := path.Base(r.URL.Path)
		log += r.Method + " " + name + " " + r.URL.Query().Get("dryRun") + r.URL.Query().Get("labelSelector") + ";"
		answer := map[string]any{"agent": ds, "agent-a": o.Pods[0], "agent-c": o.Pods[2]}[name]
		if items, ok := lists[name]; ok {
			answer = map[string]any{"apiVersion": "v1", "kind": "List", "metadata": metav1.ListMeta{}, "items": items}
		}
		if name == rival {
			ds.Generation++
		}
		w.Header().Set("Content-Type", "application/json")
		assert.NoError(t, json.NewEncoder(w).Encode(answer))
	}
	return handler, func() string {
		mutex.Lock()
		defer mutex.Unlock()
		return log
	}
}

func TestVerdict(t *testing.T) {
	for _, tt := range []struct {
		give, want, request string
		exit                int
		rival               string
	}{
		{give: "status agent", want: `dsplan verdict --namespace demo agent passed \w+/2 .*--kubeconfig=`, request: "GET pods " + daemonset.PullLabel, exit: 3},
		{give: "verdict agent passed", want: "passed on 2 pods", request: "PATCH agent-a ;GET agent ;PATCH agent-c ;"},
		{give: "verdict agent failed --dry-run=server", want: "failed on 2 pods", request: "PATCH agent-a All;GET agent ;PATCH agent-c All;"},
		{give: "verdict agent passed --dry-run", want: "dry run"},
		{give: "verdict agent passed", want: "changed meanwhile, so nothing", exit: 1, rival: "nodes"},
		{give: "verdict agent passed", want: "only some pods", request: "PATCH agent-a ;", exit: 1, rival: "agent-a"},
		{give: "plan agent", want: `wait +AwaitingAnalysis +2 nodes`},
		{give: "plan agent -o=json", want: `"analysis":"AwaitingAnalysis"`},
		{give: "verdict agent", want: "verdict is missing", exit: 2},
		{give: "verdict agent ok", want: "passed or failed", exit: 2},
		{give: "verdict agent passed ", want: "is empty", exit: 2},
	} {
		handler, log := analysisServer(t, tt.rival)
		out, exit := askServer(t, handler, append(strings.Split(tt.give, " "), "-n=demo")...)
		assert.Equal(t, tt.exit, exit, tt.give)
		assert.Regexp(t, tt.want, out)
		assert.Contains(t, log(), tt.request)
		assert.Equal(t, strings.Count(tt.request, "PATCH"), strings.Count(log(), "PATCH"), tt.give)
	}
}
