package command_test

import (
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/examples/controller/command"
)

// TestReleasedFlags contains flags that users depend on. Never remove or change an entry. TestExitStatus holds the exit statuses.
func TestReleasedFlags(t *testing.T) {
	for _, arg := range []string{
		"--kubeconfig=file", "--server=address", "--kube-api-qps=0.5", "--kube-api-burst=1", "--workers=1", "--resync=1h",
		"--dry-run", "--dry-run-events=false", "--leader-elect=false", "--leader-elect-resource-namespace=ops",
		"--leader-elect-resource-name=lease", "--leader-elect-lease-duration=1m", "--leader-elect-renew-deadline=30s",
		"--leader-elect-retry-period=1s", "--listen=", "--log-format=text", "--log-format=json", "--log-level=debug",
		"--log-level=info", "--log-level=warn", "--log-level=error", "-h",
		"--class=blue", "--pod-names=unique", "--pod-names=deterministic", "--place-pods",
		"--pod-names=server", "--concurrent-writes=1", "--connect-timeout=1s", "--follow", "-v",
	} {
		assert.Zero(t, command.Controller().Run(t.Context(), []string{"--version", arg}, io.Discard, io.Discard), arg)
	}
	assert.Equal(t, "daemonplan.dev/class", command.ClassAnnotation)
}

// TestReleasedRoutes contains routes and metrics that users depend on. Never remove or change an entry.
func TestReleasedRoutes(t *testing.T) {
	invalid := daemonSet("invalid", "")
	invalid.Spec.Selector = nil
	canary := daemonSet("canary", "")
	canary.Annotations = map[string]string{"daemonplan.dev/rollout-policy": "canary: {nodes: 1}"}
	client := newClient(node("a"), daemonSet("agent", ""), invalid, canary)
	p := start(t, client, "--listen=127.0.0.1:0")
	eventually(t, func() bool { return strings.Contains(p.get(t, "/metrics"), `"create_pod"`) })
	for _, path := range []string{"/healthz", "/readyz", "/metrics", "/plans", "/plans/ops/agent"} {
		assert.Regexp(t, "^200\n", p.get(t, path), path)
	}
	assert.Regexp(t, "^200\n{", p.get(t, "/plans/ops/agent?format=json"))
	eventually(t, func() bool { return strings.Contains(p.get(t, "/metrics"), `outcome="failed"`) })
	require.NoError(t, client.AppsV1().DaemonSets("ops").Delete(t.Context(), "invalid", metav1.DeleteOptions{}))
	eventually(t, func() bool { return strings.Contains(p.get(t, "/metrics"), `outcome="not_found"`) })
	eventually(t, func() bool { return strings.Contains(p.get(t, "/metrics"), `name="canary"`) })
	metrics := p.get(t, "/metrics")
	for _, pattern := range []string{
		"TYPE daemonplan_syncs_total counter", "TYPE daemonplan_writes_total counter", "TYPE daemonplan_sync_duration_seconds histogram",
		"TYPE daemonplan_queue_length gauge", "TYPE daemonplan_syncs_running gauge", "TYPE daemonplan_leader gauge",
		`daemonplan_syncs_total{.*\boutcome="succeeded"`, `daemonplan_writes_total{.*\boutcome=.*\bverb="create_pod"`,
		"TYPE daemonplan_rollout_stalled gauge", `daemonplan_rollout_stalled{name="canary",namespace="ops"}`,
		"TYPE daemonplan_rollout_needs_help gauge", `daemonplan_rollout_needs_help{name="canary",namespace="ops"}`,
		"TYPE daemonplan_rollout_left_out_nodes gauge", `daemonplan_rollout_left_out_nodes{name="canary",namespace="ops"}`,
	} {
		assert.Regexp(t, pattern, metrics)
	}
}
