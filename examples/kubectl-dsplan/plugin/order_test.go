package plugin_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"path"
	"strings"
	"testing"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/rollout/policy"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// namespaceServer serves a paused update of Helm to a user who cannot list nodes. A program records the order with the given
// position among the patches; zero means never. The two revisions can have one more field each in their pod spec.
func namespaceServer(t *testing.T, recordedAt int, patches *[]string, fields ...string) http.HandlerFunc {
	t.Helper()
	v1, v2 := plantest.DaemonSet("demo/agent", plantest.Image("agent:v1")), plantest.DaemonSet("demo/agent", plantest.Image("agent:v2"), plantest.OnDelete())
	o := plantest.Snapshot(v2, v1, v2, plantest.Pod(v2, "a"), plantest.Pod(v1, "b")).Objects
	for i, field := range fields {
		o.Revisions[i].Data.Raw = bytes.Replace(o.Revisions[i].Data.Raw, []byte(`"containers"`), []byte(field+`,"containers"`), 1)
	}
	ds := o.DaemonSet
	ds.ResourceVersion, ds.Annotations = "1", map[string]string{policy.Annotation: "{}", policy.PausedAnnotation: "true"}
	require.NoError(t, json.Unmarshal([]byte(`[{"manager":"helm","operation":"Apply","fieldsV1":{"f:spec":{"f:template":{}}}}]`), &ds.ManagedFields))
	return func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		var answer any = ds
		switch path.Base(r.URL.Path) {
		case "nodes":
			w.WriteHeader(http.StatusForbidden)
			return
		case "pods":
			answer = map[string]any{"apiVersion": "v1", "kind": "PodList", "metadata": metav1.ListMeta{}, "items": o.Pods}
		case "controllerrevisions":
			answer = map[string]any{"apiVersion": "apps/v1", "kind": "ControllerRevisionList", "metadata": metav1.ListMeta{}, "items": o.Revisions}
		case "daemonsets":
			answer = appsv1.DaemonSetList{TypeMeta: metav1.TypeMeta{APIVersion: "apps/v1", Kind: "DaemonSetList"}, Items: []appsv1.DaemonSet{*ds}}
		}
		if r.Method == http.MethodPatch {
			assert.Equal(t, "dsplan", r.URL.Query().Get("fieldManager"))
			patch, err := io.ReadAll(r.Body)
			assert.NoError(t, err)
			if *patches = append(*patches, string(patch)); len(*patches) == recordedAt {
				record := fmt.Sprintf(`{"version":1,"attempt":2,"orders":1,"rejected":[%q]}`, o.Revisions[1].Labels[appsv1.ControllerRevisionHashLabelKey])
				o.Revisions[1].Annotations = map[string]string{daemonset.RecordAnnotation: record}
			}
		}
		assert.NoError(t, json.NewEncoder(w).Encode(answer))
	}
}

func TestAbortRepeatsItsOrderBeforeItEndsThePause(t *testing.T) {
	var patches []string
	out, exit := askServer(t, namespaceServer(t, 3, &patches), "abort", "agent", "-n=demo")
	require.Zero(t, exit, out)
	require.Len(t, patches, 4)
	for _, patch := range patches[:3] {
		require.Regexp(t, `^{"metadata":{"annotations":{"daemonplan.dev/order":"1 reject \w+"},"uid":"[^"]+"}}$`, patch)
	}
	require.Regexp(t, `paused":null.*agent:v1`, patches[3])
	require.Contains(t, out, "warning: The template is managed by helm")
	require.NotContains(t, out, "No program has recorded")
}

func TestAbortKeepsThePauseIfNoProgramRecordsIt(t *testing.T) {
	t.Parallel()
	var patches []string
	out, exit := askServer(t, namespaceServer(t, 0, &patches), "abort", "agent", "-n=demo")
	require.Zero(t, exit, out)
	require.Contains(t, patches[len(patches)-1], "agent:v1")
	require.NotContains(t, strings.Join(patches, ""), "paused")
	require.Regexp(t, `(?s)warning: The pause stays.*warning: No program has recorded`, out)
}

func TestCommandsWithoutNodes(t *testing.T) {
	for command, want := range map[string]int{"pause": 0, "resume": 0, "approve": 1} {
		var patches []string
		out, exit := askServer(t, namespaceServer(t, 0, &patches), command, "agent", "-n=demo")
		require.Equal(t, want, exit, out)
		require.Equal(t, want != 0, strings.Contains(out, "nodes)"), out)
	}
}

func TestAbortWritesFieldsThatItDoesNotKnow(t *testing.T) {
	var patches []string
	out, exit := askServer(t, namespaceServer(t, 1, &patches, `"later":1`, `"later":2,"podNetwork":"Isolated"`), "abort", "agent", "-n=demo")
	require.Zero(t, exit, out)
	require.Len(t, patches, 2)
	require.Contains(t, patches[1], `"later":1`)
	require.Contains(t, patches[1], `"podNetwork":"Default"`)
	require.NotContains(t, patches[1], "unknown-field")
}
