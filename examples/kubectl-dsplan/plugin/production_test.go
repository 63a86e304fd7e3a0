package plugin_test

import (
	"encoding/json"
	"maps"
	"net/http"
	"os"
	"path"
	"strings"
	"testing"

	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/rollout/policy"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestProduction(t *testing.T) {
	v1, v2 := plantest.DaemonSet("demo/agent", plantest.Image("agent:v1")), plantest.DaemonSet("demo/agent", plantest.Image("agent:v2"), plantest.OnDelete())
	o := plantest.Snapshot(v2, v1, v2, plantest.Node("a"), plantest.Node("b"), plantest.Pod(v1, "a"), plantest.Pod(v1, "b")).Objects
	ds := o.DaemonSet
	ds.ResourceVersion = "1"
	metav1.SetMetaDataAnnotation(&ds.ObjectMeta, policy.Annotation, "{}")
	run := func(command string) string {
		out, _ := askServer(t, func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Content-Type", "application/json")
			var answer any = ds
			lists := map[string]any{"pods": o.Pods, "nodes": o.Nodes, "controllerrevisions": o.Revisions, "events": []any{}}
			if items, ok := lists[path.Base(r.URL.Path)]; ok {
				answer = map[string]any{"apiVersion": "v1", "kind": "List", "metadata": metav1.ListMeta{}, "items": items}
			} else if path.Base(r.URL.Path) == "daemonsets" {
				answer = appsv1.DaemonSetList{TypeMeta: metav1.TypeMeta{APIVersion: "apps/v1", Kind: "DaemonSetList"}, Items: []appsv1.DaemonSet{*ds}}
			} else if r.Method == http.MethodPatch {
				var patch appsv1.DaemonSet
				assert.NoError(t, json.NewDecoder(r.Body).Decode(&patch))
				maps.Copy(ds.Annotations, patch.Annotations)
				maps.DeleteFunc(ds.Annotations, func(_, value string) bool { return value == "" }) // null removes an annotation
			}
			assert.NoError(t, json.NewEncoder(w).Encode(answer))
		}, append(strings.Fields(command), "-n=demo")...)
		return out
	}
	t.Chdir(t.TempDir())

	for _, command := range []string{"steer agent --policy production --timeout=0", "status agent", "status agent -o text", "plan agent -o text --policy production"} {
		out := run(command)
		_, rest, found := strings.Cut(out, "production stands for ")
		require.True(t, found, out)
		fields, _, _ := strings.Cut(rest, "\n")
		got, err := policy.Parse([]byte(fields))
		require.NoError(t, err)
		assert.Equal(t, policy.Production(), got, command)
	}
	assert.Contains(t, run("pause agent"), "Updates are paused")
	assert.Contains(t, run("resume agent"), "The pause is removed")
	assert.Contains(t, run("steer agent --policy prod"), "the word production")
	assert.Equal(t, "production", ds.Annotations[policy.Annotation])

	assert.NotContains(t, run("status agent"), "upgrade it")
	ds.Status.Conditions = []appsv1.DaemonSetCondition{
		{Type: steer.Steered, Status: corev1.ConditionTrue}, {Type: steer.Stalled, Status: corev1.ConditionTrue, Reason: string(steer.InvalidPolicy)},
	}
	assert.Contains(t, run("status agent"), "upgrade it", "an older program refuses the word")

	require.NoError(t, os.WriteFile("production", []byte("partition: 1"), 0o600))
	for _, command := range []string{"steer agent --timeout=0", "plan agent", "explain agent", "simulate agent -o json"} {
		out := run(command + " --policy production")
		assert.NotContains(t, out, "stands for", command)
		assert.Equal(t, 1, strings.Count(out, "using the file ./production"), out)
	}
	assert.Equal(t, "partition: 1", ds.Annotations[policy.Annotation])
}
