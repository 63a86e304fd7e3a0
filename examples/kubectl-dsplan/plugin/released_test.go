package plugin_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path"
	"strings"
	"testing"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/rollout/policy"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// TestReleasedFlags contains commands and flags that users depend on. Never remove or change an entry. The JSON output is that
// of dsplan, whose tests contain its keys.
func TestReleasedFlags(t *testing.T) {
	const (
		kubectl = "-n=demo --namespace=demo --context=c --cluster=c --user=u --kubeconfig=file -s=address --server=address --token=t " +
			"--as=u --as-group=g --as-uid=1 --as-user-extra=k=v --cache-dir=folder --certificate-authority=file --client-certificate=file " +
			"--client-key=file --disable-compression --insecure-skip-tls-verify --request-timeout=1s --tls-server-name=name --help " +
			"--proxy-url=address "
		output = "-o=json --output=json "
		read   = output + "-A --all-namespaces "
		shared = "--burst=1 --policy=file "
		write  = "--dry-run --dry-run=none --dry-run=client --dry-run=server "
	)
	for name, flags := range map[string]string{
		"status":  read + "-w --watch --timeout=1m --deadline=1m --problems=1",
		"plan":    read + shared,
		"explain": read + shared + "--node=file --names=1 --deadline=1m",
		"diff":    output + shared + "-f=file --filename=file --names=1",
		"simulate": read + shared + "-f=file --filename=file --image=a=b --steer --seed=1 --limit=1h --bind=1s --start=1s --stop=1s " +
			"--fail=0.1 --stuck=0.1 --lost=0.1 --slow=0.1 --pull=1s --pull-fail=0.1 --gate=1s --verdict=1s --not-ready=0.1 --crash=0.1 " +
			"--old-unready=0.1 --join=1 --leave=1 --period=1m --remove-after=1m --replace --max-removals=1",
		"dump":    read,
		"steer":   write + "--policy=file --timeout=1s",
		"approve": write, "verdict": write, "pause": write, "resume": write, "abort": write, "hand-back": write,
		"help": "", "retry": write, "version": "",
	} {
		for flag := range strings.FieldsSeq(kubectl + flags) {
			out, exit := askServer(t, http.NotFound, name, flag, "-h")
			assert.Zero(t, exit, "%s %s: %s", name, flag, out)
			assert.Contains(t, out, "kubectl dsplan "+name, flag)
		}
	}
}

// releasedServer serves the DaemonSet demo/agent with a policy. The pod on one node has the current image agent:v2, and
// the pod on the other node has the given image.
func releasedServer(t *testing.T, spec, image string) http.HandlerFunc {
	t.Helper()
	v1 := plantest.DaemonSet("demo/agent", plantest.Image("agent:v1"))
	v2 := plantest.DaemonSet("demo/agent", plantest.Image("agent:v2"), plantest.OnDelete())
	other := plantest.DaemonSet("demo/agent", plantest.Image(image))
	o := plantest.Snapshot(v2, v1, v2, plantest.Node("a"), plantest.Node("b"), plantest.Pod(v2, "a"), plantest.Pod(other, "b")).Objects
	ds := o.DaemonSet
	ds.ResourceVersion, ds.Status.ObservedGeneration = "1", ds.Generation
	metav1.SetMetaDataAnnotation(&ds.ObjectMeta, policy.Annotation, spec)
	list := func(version, kind string, items any) any {
		return map[string]any{"apiVersion": version, "kind": kind + "List", "metadata": metav1.ListMeta{}, "items": items}
	}
	answers := map[string]any{
		"agent": ds, "agent-a": o.Pods[0], "daemonsets": list("apps/v1", "DaemonSet", []any{ds}),
		"controllerrevisions": list("apps/v1", "ControllerRevision", o.Revisions),
		"pods":                list("v1", "Pod", o.Pods), "nodes": list("v1", "Node", o.Nodes), "events": list("v1", "Event", []any{}),
	}
	return func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		assert.NoError(t, json.NewEncoder(w).Encode(answers[path.Base(r.URL.Path)]))
	}
}

// releasedHash returns the hash of the current revision of releasedServer.
func releasedHash() string {
	return plantest.Pod(plantest.DaemonSet("demo/agent", plantest.Image("agent:v2")), "a").Labels["controller-revision-hash"]
}

// TestReleasedExitStatuses contains arguments, formats and exit statuses that scripts depend on. Never remove or change an entry.
// TestMisspelledKeyUnderOnDelete holds the exit status for a misspelled annotation.
func TestReleasedExitStatuses(t *testing.T) {
	const manual = "{canary: {nodes: 1}, approval: manual}"
	complete, waiting := releasedServer(t, manual, "agent:v2"), releasedServer(t, manual, "agent:v1")
	stalled, analysis := releasedServer(t, "invalid: true", "agent:v1"), releasedServer(t, "{steps: [1], analysis: external}", "agent:v1")
	manifest, err := json.Marshal(plantest.DaemonSet("demo/agent", plantest.Image("agent:v3")))
	require.NoError(t, err)
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("agent.json", manifest, 0o600))
	require.NoError(t, os.WriteFile("policy.yaml", []byte("canary: {nodes: 2}"), 0o600))
	for _, tt := range []struct {
		give, formats string
		server        http.HandlerFunc
		want          int
	}{
		{"status agent", "summary text json yaml", complete, 0},
		{"status ds/agent", "summary text json yaml", waiting, 3},
		{"status", "summary text json yaml", stalled, 4},
		{"status agent --watch", "", complete, 0},
		{"status agent --watch --timeout=2s", "", waiting, 3},
		{"status agent --watch", "", stalled, 4},
		{"plan agent", "summary text json yaml", waiting, 0},
		{"explain agent a node/b", "text json yaml", waiting, 0},
		{"diff agent -f agent.json", "text json yaml", waiting, 0},
		{"simulate agent", "text json yaml html", complete, 0},
		{"simulate agent", "text json yaml", waiting, 1},
		{"dump agent", "json yaml", waiting, 0},
		{"steer agent --policy policy.yaml --timeout=0", "", waiting, 0},
		{"approve agent", "", waiting, 0},
		{"approve agent other/1", "", waiting, 1},
		{"verdict agent passed", "", analysis, 0},
		{"verdict agent failed", "", analysis, 0},
		{"verdict agent passed other/1", "", analysis, 1},
		{"pause agent", "", waiting, 0},
		{"resume agent", "", waiting, 0},
		{"abort agent", "", waiting, 0},
		{"hand-back agent", "", waiting, 0},
		{"steer agent --policy production --timeout=0", "", waiting, 0},
		{"plan agent --policy production", "", waiting, 0},
		{"resume agent " + releasedHash(), "", waiting, 0},
		{"resume agent other", "", waiting, 1},
		{"abort agent " + releasedHash(), "", waiting, 0},
		{"abort agent other", "", waiting, 1},
	} {
		check := func(server http.HandlerFunc, flag string, want int) {
			out, exit := askServer(t, server, strings.Fields(tt.give+" -n demo "+flag)...)
			assert.Equal(t, want, exit, "%s %s: %s", tt.give, flag, out)
		}
		check(tt.server, "", tt.want)
		for format := range strings.FieldsSeq(tt.formats) {
			check(tt.server, "-o "+format, tt.want)
		}
		check(http.NotFound, "", 1)
		check(tt.server, "--unknown", 2)
	}
	for _, line := range []string{"help BudgetExhausted", "version", "--version"} {
		out, exit := askServer(t, http.NotFound, strings.Fields(line)...)
		assert.Zero(t, exit, "%s: %s", line, out)
	}
}

// TestReleasedRejection contains the exit statuses for a rejected revision, and the order that a retry stores. Never remove or change an entry.
func TestReleasedRejection(t *testing.T) {
	for _, tt := range []struct {
		give string
		want int
	}{
		{"status agent", 4},
		{"status agent --watch", 4},
		{"retry agent --dry-run", 0},
		{"retry agent --unknown", 2},
		{"retry agent", 0},
		{"retry agent " + releasedHash(), 0},
		{"retry agent other", 1},
	} {
		var patches []string
		out, exit := askServer(t, rejectedServer(t, &patches), strings.Fields(tt.give+" -n demo")...)
		assert.Equal(t, tt.want, exit, "%s: %s", tt.give, out)
		if tt.give == "retry agent" {
			assert.Contains(t, strings.Join(patches, ""), `"daemonplan.dev/order":"2 retry `)
		}
	}
	out, exit := askServer(t, http.NotFound, "retry", "agent", "-n=demo")
	assert.Equal(t, 1, exit, out)
}

// rejectedServer serves an update whose revision is rejected. A program records the first patch as a retry.
func rejectedServer(t *testing.T, patches *[]string) http.HandlerFunc {
	t.Helper()
	rest := releasedServer(t, "{canary: {nodes: 1}}", "agent:v1")
	v1, v2 := plantest.DaemonSet("demo/agent", plantest.Image("agent:v1")), plantest.DaemonSet("demo/agent", plantest.Image("agent:v2"), plantest.OnDelete())
	revisions := plantest.Snapshot(v2, v1, v2).Objects.Revisions
	return func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPatch {
			patch, err := io.ReadAll(r.Body)
			assert.NoError(t, err)
			*patches = append(*patches, string(patch))
		}
		if path.Base(r.URL.Path) != "controllerrevisions" {
			rest(w, r)
			return
		}
		record := fmt.Sprintf(`{"version":1,"attempt":2,"orders":1,"rejected":[%q]}`, revisions[1].Labels["controller-revision-hash"])
		if len(*patches) > 0 {
			record = `{"version":1,"attempt":2,"orders":2}`
		}
		revisions[1].Annotations = map[string]string{daemonset.RecordAnnotation: record}
		w.Header().Set("Content-Type", "application/json")
		list := map[string]any{"apiVersion": "apps/v1", "kind": "ControllerRevisionList", "metadata": metav1.ListMeta{}, "items": revisions}
		assert.NoError(t, json.NewEncoder(w).Encode(list))
	}
}
