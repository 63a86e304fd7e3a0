package plugin_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/rollout/policy"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestMisspelledKeyUnderOnDelete(t *testing.T) {
	const typo, watch = "daemonplan.dev/rollout_policy", "status agent --watch --timeout=1m"
	for _, tt := range []struct {
		name, command, key, image string
		exit                      int
	}{
		{"outdated pods", watch, typo, "agent:v1", 4},
		{"updated pods", watch, typo, "agent:v2", 0},
		{"key of another project", watch, "example.com/rollout-policy", "agent:v1", 0},
		{"one DaemonSet", "status agent", typo, "agent:v1", 0},
		{"table", "status", typo, "agent:v1", 0},
		{"plan", "plan", typo, "agent:v1", 0},
	} {
		t.Run(tt.name, func(t *testing.T) {
			ds := plantest.DaemonSet("demo/agent", plantest.OnDelete(), plantest.Image("agent:v2"))
			metav1.SetMetaDataAnnotation(&ds.ObjectMeta, tt.key, "production")
			pod := plantest.Pod(plantest.DaemonSet("demo/agent", plantest.Image(tt.image)), "a")
			o := plantest.Snapshot(ds, plantest.Node("a"), pod).Objects
			out, exit := askServer(t, objectServer(t, &o), append(strings.Fields(tt.command), "-n=demo")...)
			assert.Equal(t, tt.exit, exit, out)
			assert.Equal(t, tt.key == typo, strings.Count(out, `"`+tt.key+`" has no effect`) == 1, out)
		})
	}
}

func TestSteerWarnsOfTypos(t *testing.T) {
	ds, path := plantest.DaemonSet("demo/agent"), filepath.Join(t.TempDir(), "policy.yaml")
	require.NoError(t, os.WriteFile(path, []byte("canary: {nodes: 1, perLabel: pol}"), 0o600))
	o := plantest.Snapshot(ds, plantest.Node("a", plantest.Label("pool", "x")), plantest.Pod(ds, "a")).Objects
	out, exit := askServer(t, objectServer(t, &o), "steer", "agent", "-n=demo", "--dry-run=client", "--policy", path)
	assert.Zero(t, exit, out)
	assert.Contains(t, out, "no node has the label pol,")
}

func TestPolicyOfManifest(t *testing.T) {
	file := func(options ...plantest.DaemonSetOption) string {
		ds := plantest.DaemonSet("demo/agent", options...)
		ds.APIVersion, ds.Kind = "apps/v1", "DaemonSet"
		text, err := json.Marshal(ds)
		require.NoError(t, err)
		path := filepath.Join(t.TempDir(), "agent.json")
		require.NoError(t, os.WriteFile(path, text, 0o600))
		return path
	}
	ds := plantest.DaemonSet("demo/agent", plantest.Policy("partition: 1"))
	managers := `[{"manager":"helm","fieldsV1":{"f:metadata":{"f:annotations":{"f:` + policy.Annotation + `":{}}}}}]`
	require.NoError(t, json.Unmarshal([]byte(managers), &ds.ManagedFields))
	o := plantest.Snapshot(ds, plantest.Node("a"), plantest.Pod(ds, "a")).Objects
	for command, want := range map[string]string{"diff": "-> (removed)", "simulate": "removes the rollout policy"} {
		out, exit := askServer(t, objectServer(t, &o), command, "-n=demo", "-f", file())
		assert.Zero(t, exit, out)
		assert.Contains(t, out, want)
		out, exit = askServer(t, objectServer(t, &o), command, "-n=demo", "-f", file(plantest.Policy("partitoin: 1")))
		assert.Equal(t, 1, exit, out)
		assert.Contains(t, out, "partitoin")
	}
	out, _ := askServer(t, objectServer(t, &o), "dump", "-n=demo")
	assert.Contains(t, out, "f:"+policy.Annotation, "dsplan diff needs the owner of the policy")
}
