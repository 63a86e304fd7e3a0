package plugin_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/cli-runtime/pkg/genericiooptions"

	"github.com/daemonplan/daemonplan/examples/kubectl-dsplan/plugin"
)

// pagedServer has two pages of nodes, whose token expires a number of times, and a DaemonSet with an unknown field.
func pagedServer(t *testing.T, expiries int32) http.HandlerFunc {
	t.Helper()
	var lists atomic.Int32
	return func(w http.ResponseWriter, r *http.Request) {
		assert.Equal(t, "500", r.FormValue("limit"))
		w.Header().Set("Content-Type", "application/json")
		list := func(version, kind, token, item string) {
			fmt.Fprintf(w, `{"kind":"%sList","apiVersion":%q,"metadata":{"continue":%q},"items":[%s]}`, kind, version, token, item)
		}
		switch resource := path.Base(r.URL.Path); {
		case resource == "daemonsets":
			list("apps/v1", "DaemonSet", "", `{"metadata":{"namespace":"default","name":"agent","uid":"u","resourceVersion":"1"},
				"spec":{"selector":{"matchLabels":{"a":"b"}},"template":{"metadata":{"labels":{"a":"b"}},
				"spec":{"futureField":1,"containers":[{"name":"main","image":"v1"}]}}}}`)
		case resource != "nodes":
			list("v1", "", "", "")
		case r.FormValue("continue") == "":
			list("v1", "Node", "next", fmt.Sprintf(`{"metadata":{"name":"list-%d"}}`, lists.Add(1)))
		case lists.Load() <= expiries:
			w.WriteHeader(http.StatusGone)
			fmt.Fprint(w, `{"kind":"Status","apiVersion":"v1","status":"Failure","reason":"Expired","code":410,"message":"too\nold\u001b"}`)
		default:
			list("v1", "Node", "", `{"metadata":{"name":"second-page"}}`)
		}
	}
}

// askServer returns both outputs of a command, and its exit status.
func askServer(t *testing.T, handler http.HandlerFunc, args ...string) (string, int) {
	t.Helper()
	server := httptest.NewServer(handler)
	defer server.Close()
	config := filepath.Join(t.TempDir(), "config")
	require.NoError(t, os.WriteFile(config, fmt.Appendf(nil,
		"clusters: [{name: c, cluster: {server: %q}}]\ncontexts: [{name: c, context: {cluster: c}}]\ncurrent-context: c", server.URL), 0o600))
	var out strings.Builder
	exit := plugin.Run(t.Context(), append(args, "--kubeconfig", config), genericiooptions.IOStreams{Out: &out, ErrOut: &out})
	return out.String(), exit
}

func TestExpiredTokenStartsAgain(t *testing.T) {
	for _, command := range []string{"plan", "dump"} {
		out, exit := askServer(t, pagedServer(t, 1), command)
		require.Zero(t, exit, out)
		require.Regexp(t, `(?s)futureField.*list-2.*second-page`, out)
		require.NotContains(t, out, "list-1")
	}
}

func TestNameLimitsEvents(t *testing.T) {
	var selectors []string
	serve := pagedServer(t, 0)
	askServer(t, func(w http.ResponseWriter, r *http.Request) {
		if path.Base(r.URL.Path) == "events" {
			selectors = append(selectors, r.FormValue("fieldSelector"))
		}
		serve(w, r)
	}, "status", "agent")
	require.Equal(t, []string{"involvedObject.kind=DaemonSet,involvedObject.name=agent", "involvedObject.kind=Pod"}, selectors)
}

func TestOldStatusGivesNoAdviceAboutDumps(t *testing.T) {
	serve := pagedServer(t, 0)
	out, exit := askServer(t, func(w http.ResponseWriter, r *http.Request) {
		answer := httptest.NewRecorder()
		serve(answer, r)
		fmt.Fprint(w, strings.Replace(answer.Body.String(), `"spec":`, `"status":{"desiredNumberScheduled":9,"currentNumberScheduled":9},"spec":`, 1))
	}, "plan")
	require.Zero(t, exit, out)
	require.NotContains(t, out, "kubectl get")
}

func TestBadAnswersGiveOneLine(t *testing.T) {
	for want, handler := range map[string]http.HandlerFunc{
		`too old\u001b`:            pagedServer(t, 100),
		"not a list of daemonsets": func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "<html>") },
		"timed out after 1s":       func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() },
	} {
		out, exit := askServer(t, handler, "status", "agent", "--watch", "--timeout=1s")
		require.Equal(t, 1, exit, out)
		require.Contains(t, out, want)
		require.Equal(t, 1, strings.Count(out, "\n"), out)
	}
}

// portServer has a DaemonSet whose pod on the node list-1 is refused with a message. It records the lists of pods in all namespaces.
func portServer(t *testing.T, message string, status int, selectors *[]string) http.HandlerFunc {
	t.Helper()
	serve := pagedServer(t, 0)
	const ports = `"containers":[{"name":"main","ports":[{"containerPort":9100,"hostPort":9100}]}]`
	return func(w http.ResponseWriter, r *http.Request) {
		list := func(item string) {
			fmt.Fprintf(w, `{"kind":"PodList","apiVersion":"v1","metadata":{},"items":[%s]}`, item)
		}
		switch r.URL.Path {
		case "/api/v1/namespaces/default/pods":
			list(`{"metadata":{"namespace":"default","name":"p","uid":"p","labels":{"a":"b"},
				"ownerReferences":[{"apiVersion":"apps/v1","kind":"DaemonSet","name":"agent","uid":"u","controller":true}]},
				"spec":{` + ports + `,"affinity":{"nodeAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":{"nodeSelectorTerms":[
				{"matchFields":[{"key":"metadata.name","operator":"In","values":["list-1"]}]}]}}}},
				"status":{"conditions":[{"type":"PodScheduled","status":"False","reason":"Unschedulable","message":"` + message + `"}]}}`)
		case "/api/v1/pods":
			*selectors = append(*selectors, r.FormValue("fieldSelector"))
			w.WriteHeader(status)
			list(`{"metadata":{"namespace":"metrics","name":"exporter"},"spec":{"nodeName":"list-1",` + ports + `}}`)
		default:
			serve(w, r)
		}
	}
}

func TestPortHolderNeedsOnlyItsNode(t *testing.T) {
	for _, tt := range []struct {
		command, message string
		status           int
		lists            []string
		want             string
	}{
		{"status agent", "no free ports", http.StatusOK, []string{"spec.nodeName=list-1"}, "metrics/exporter"},
		{"status agent -o text", "no free ports", http.StatusOK, []string{"spec.nodeName=list-1"}, "metrics/exporter"},
		{"explain agent", "no free ports", http.StatusOK, []string{"spec.nodeName=list-1"}, "metrics/exporter"},
		{"status agent", "no free ports", http.StatusForbidden, []string{"spec.nodeName=list-1"}, "the holder of a host port can be missing"},
		{"status agent", "Insufficient cpu", http.StatusOK, nil, "Insufficient cpu"},
	} {
		var selectors []string
		out, _ := askServer(t, portServer(t, tt.message, tt.status, &selectors), strings.Fields(tt.command)...)
		assert.Contains(t, out, tt.want, tt.command)
		assert.Equal(t, tt.lists, selectors, tt.command)
	}
}

// crowdedServer has nodes on each of which another DaemonSet holds the host port. It records the selectors for the pods of that one.
func crowdedServer(t *testing.T, count int, selectors *[]string, holderLabels ...map[string]string) http.HandlerFunc {
	t.Helper()
	ds, gauge := plantest.DaemonSet("default/agent", plantest.HostPort(7410)), plantest.DaemonSet("metrics/gauge", plantest.HostPort(7410))
	ds.Status.ObservedGeneration = ds.Generation
	lists := map[string][]any{"daemonsets": {ds}, "controllerrevisions": {plantest.Snapshot(ds, ds).Objects.Revisions[0]}}
	for i := range count {
		name := fmt.Sprint("n", i)
		pod, holder := plantest.Pod(ds, name, plantest.Failed()), plantest.Pod(gauge, name, plantest.Named(fmt.Sprint("gauge-x", i)))
		pod.Status.Reason = "NodePorts"
		if len(holderLabels) > 0 {
			holder.Labels = holderLabels[i%len(holderLabels)]
		}
		for key, item := range map[string]any{"nodes": plantest.Node(name), "pods": pod, "app=gauge": holder, "spec.nodeName=" + name: holder} {
			lists[key] = append(lists[key], item)
		}
	}
	return func(w http.ResponseWriter, r *http.Request) {
		key := path.Base(r.URL.Path)
		if key == "pods" && !strings.Contains(r.URL.Path, "/default/") {
			key = r.FormValue("fieldSelector") + r.FormValue("labelSelector")
			*selectors = append(*selectors, key)
		}
		list := map[string]any{"apiVersion": "v1", "kind": "List", "metadata": struct{}{}, "items": append([]any{}, lists[key]...)}
		assert.NoError(t, json.NewEncoder(w).Encode(list))
	}
}

func TestOneHolderIsShownOnce(t *testing.T) {
	for _, command := range []string{"status agent", "status agent -o text", "explain agent"} {
		var few, many []string
		short, _ := askServer(t, crowdedServer(t, 5, &few), strings.Fields(command)...)
		long, _ := askServer(t, crowdedServer(t, 100, &many), strings.Fields(command)...)
		assert.Equal(t, 1, strings.Count(long, "7410/TCP"), long)
		assert.Equal(t, strings.Count(short, "\n"), strings.Count(long, "\n"), long)
		assert.Len(t, few, 5)
		require.Len(t, many, 11)
		assert.Equal(t, "app=gauge", many[10])
	}
}

func TestHoldersNeverSelectTheWholeNamespace(t *testing.T) {
	for _, tt := range []struct {
		labels []map[string]string
		want   []string
	}{
		{[]map[string]string{nil, {"pod-template-hash": "a"}}, nil},
		{[]map[string]string{{"app": "a"}, nil, {"app": "b"}}, []string{"app=a", "app=b"}},
		{[]map[string]string{{"app": "a", "shard": "1"}, {"app": "a", "shard": "2"}}, []string{"app=a"}},
	} {
		var selectors []string
		text, _ := askServer(t, crowdedServer(t, 30, &selectors, tt.labels...), "explain", "agent")
		assert.Contains(t, text, "of the DaemonSet gauge")
		assert.ElementsMatch(t, tt.want, selectors[10:], tt.labels)
	}
}

func TestSimulateNewDaemonSet(t *testing.T) {
	file := filepath.Join(t.TempDir(), "new.yaml")
	require.NoError(t, os.WriteFile(file, []byte(`{apiVersion: apps/v1, kind: DaemonSet, metadata: {namespace: other, name: new},
 spec: {selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {containers: [{name: main, image: v1}]}}}}`), 0o600))
	var namespaces []string
	serve := pagedServer(t, 0)
	out, exit := askServer(t, func(w http.ResponseWriter, r *http.Request) {
		if path.Base(r.URL.Path) == "daemonsets" {
			namespaces = append(namespaces, path.Base(path.Dir(r.URL.Path)))
			r.URL.Path = "/none"
		}
		serve(w, r)
	}, "simulate", "new", "-f", file)
	assert.Zero(t, exit, out)
	assert.Contains(t, out, "2 of 2 nodes complete")
	assert.Contains(t, namespaces, "other", "it could exist in the namespace of its manifest")
}

func TestMessagesSpellFlagsForThePlugin(t *testing.T) {
	for give, want := range map[string]string{
		"diff":                            ": -f is missing",
		"plan --burst=0":                  ": --burst is 0",
		"plan --policy=":                  ": --policy is empty",
		"plan --policy=/no/-burst":        ": --policy /no/-burst:",
		"explain --deadline=0s":           ": --deadline is 0s",
		"explain agent x":                 "; --node FILE explains",
		"simulate --stuck=-seed":          `invalid value "-seed" for flag --stuck:`,
		"simulate agent -steer":           ": write --steer, with two dashes",
		"simulate agent -stuck 1":         ": write --stuck, with two dashes",
		"simulate -seed=1":                ": write --seed, with two dashes",
		"simulate --replace":              "--replace and --max-removals need --remove-after",
		"simulate --period=1m":            "--period needs --join, --leave or --old-unready",
		"simulate --image=x=y":            ": --image x=y: no container",
		"simulate -f=- --policy=-":        "the value of --policy and -f",
		"simulate agent -f=" + os.DevNull: ": -f " + os.DevNull + ": has no DaemonSets",
	} {
		out, _ := askServer(t, momentServer(t, moment{template: "v2", pods: "v2 v1"}), append(strings.Fields(give), "-n=demo")...)
		assert.Contains(t, out, want, give)
	}
}
