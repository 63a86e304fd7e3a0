package plugin_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"path"
	"strings"
	"sync"
	"testing"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// moment is a state of a DaemonSet with the stable release v1. All strings name releases.
type moment struct {
	template, pods   string
	rejected, undone string
	unobserved       bool // the controller has not observed the generation
	uncounted        bool // there is no policy, and one more node than the complete status counts
}

func (m moment) objects(t *testing.T) daemonset.Objects {
	t.Helper()
	release := func(name string) *appsv1.DaemonSet {
		return plantest.DaemonSet("demo/agent", plantest.Image("agent:"+name))
	}
	hash := func(name string) string { return plantest.Compute(t, plantest.Snapshot(release(name))).Revision.Hash }
	objects := []runtime.Object{release("v1"), release("v2")}
	if m.template == "v1" {
		objects = []runtime.Object{release("v2"), release("v1")}
	}
	for i, name := range strings.Fields(m.pods) {
		node := fmt.Sprint("n", i)
		objects = append(objects, plantest.Node(node), plantest.Pod(release(name), node))
	}
	o := plantest.Snapshot(release(m.template), objects...).Objects
	record := rollout.Record{Version: rollout.RecordVersion, Attempt: 2, Stable: hash("v1")}
	if m.rejected != "" {
		record.Rejected = []string{hash(m.rejected)}
	}
	if m.undone != "" {
		record.Undone = hash(m.undone)
	}
	text, err := json.Marshal(record)
	require.NoError(t, err)
	metav1.SetMetaDataAnnotation(&o.Revisions[1].ObjectMeta, daemonset.RecordAnnotation, string(text))
	metav1.SetMetaDataAnnotation(&o.DaemonSet.ObjectMeta, policy.Annotation, "{keepSpec: true, canary: {nodes: 1}}")
	if m.unobserved {
		o.DaemonSet.Generation++
	}
	if m.uncounted {
		delete(o.DaemonSet.Annotations, policy.Annotation)
		o.DaemonSet.Status = appsv1.DaemonSetStatus{
			ObservedGeneration: o.DaemonSet.Generation, DesiredNumberScheduled: 1, CurrentNumberScheduled: 1, UpdatedNumberScheduled: 1, NumberReady: 1, NumberAvailable: 1,
		}
		o.Nodes = append(o.Nodes, plantest.Node("new"))
	}
	return o
}

// momentServer serves the next moment after each complete read, and the last one for ever.
func momentServer(t *testing.T, moments ...moment) http.HandlerFunc {
	t.Helper()
	var states []daemonset.Objects
	for i, m := range moments {
		states = append(states, m.objects(t))
		states[i].DaemonSet.ResourceVersion = fmt.Sprint(i + 1)
	}
	var mutex sync.Mutex
	var last string
	return func(w http.ResponseWriter, r *http.Request) {
		mutex.Lock()
		defer mutex.Unlock()
		o, name := states[0], path.Base(r.URL.Path)
		if last == "nodes" && len(states) > 1 { // a watch reads the DaemonSet once more after the nodes
			states = states[1:]
		}
		last = name
		items := map[string]any{"daemonsets": []any{o.DaemonSet}, "pods": o.Pods, "nodes": o.Nodes, "controllerrevisions": o.Revisions, "events": []any{}}[name]
		list := map[string]any{"apiVersion": "v1", "kind": "List", "metadata": metav1.ListMeta{}, "items": items}
		if name == "daemonsets" {
			list["apiVersion"], list["kind"] = "apps/v1", "DaemonSetList"
		}
		w.Header().Set("Content-Type", "application/json")
		assert.NoError(t, json.NewEncoder(w).Encode(list))
	}
}

// TestWatchWaitsForUncountedNode covers the second in which the controller has not yet written the counts for a new node.
func TestWatchWaitsForUncountedNode(t *testing.T) {
	server := momentServer(t, moment{template: "v1", pods: "v1", uncounted: true})
	out, exit := askServer(t, server, "status", "agent", "--watch", "--timeout=2s", "-n=demo")
	assert.Equal(t, 3, exit, out)
	assert.Contains(t, out, "1 of 2")
}

func TestStatusOfReleaseThatIsGivenUp(t *testing.T) {
	const watch = "status agent --watch --timeout=1m"
	updating := moment{template: "v2", pods: "v2 v1"}
	returned := moment{template: "v2", pods: "v1 v1", rejected: "v2"}
	goneBack := moment{template: "v1", pods: "v1 v1", rejected: "v2", undone: "v2"}
	for _, tt := range []struct {
		name, command string
		give          []moment
		want          string
		exit          int
	}{
		{"all pods have returned", "status agent", []moment{returned}, `\[-{20}\] 2 of 2 on the stable revision, 0 updated,\s+2 available`, 4},
		{"the retry is for this cluster", "status agent", []moment{returned}, `run:\n +kubectl dsplan retry --namespace demo agent \w+ --kubeconfig=\S+\n$`, 4},
		{"the abort is for this cluster", "status agent", []moment{{template: "v2", pods: "v1 v1"}}, `run:\n +kubectl dsplan abort --namespace demo agent \w+ --kubeconfig=\S+\n$`, 3},
		{"the list shows a rejection", "status", []moment{returned}, `agent +Stalled +0/2 +2/2 +Rejected`, 4},
		{"the list names the release", "status", []moment{goneBack}, `agent +Complete +2/2 +2/2 +revision \w+ was undone`, 0},
		{"the watch sees the rejection", watch, []moment{updating, returned, goneBack}, `(?s)was given up; the revision is rejected.*Stalled`, 4},
		{
			"the watch begins with an unobserved rejection", watch,
			[]moment{{template: "v2", pods: "v1 v1", rejected: "v2", unobserved: true}, goneBack},
			"the revision is rejected", 4,
		},
		{"the watch misses the rejection", watch, []moment{updating, goneBack}, "was given up; the DaemonSet returns", 4},
		{"the watch misses the release", watch, []moment{{template: "v1", pods: "v1 v1", unobserved: true}, goneBack}, "was given up; the DaemonSet returns", 4},
		{
			"the watch begins on the way back", watch,
			[]moment{{template: "v1", pods: "v2 v1", rejected: "v2", undone: "v2"}, goneBack},
			`Complete: Revision \w+ is rejected until a retry`, 0,
		},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			out, exit := askServer(t, momentServer(t, tt.give...), append(strings.Fields(tt.command), "-n=demo")...)
			assert.Equal(t, tt.exit, exit, out)
			assert.Regexp(t, tt.want, out)
		})
	}
}
