package program_test

import (
	"io"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/daemonplan/daemonplan/examples/steer/program"
)

// TestReleasedFlags contains flags and exit statuses that users depend on. Never remove or change an entry. TestSync holds the
// metric.
func TestReleasedFlags(t *testing.T) {
	run := func(args ...string) int { return program.New().Run(t.Context(), args, io.Discard, io.Discard) }
	for _, arg := range []string{
		"--kubeconfig=file", "--server=address", "--kube-api-qps=0.5", "--kube-api-burst=1", "--workers=1", "--resync=1h",
		"--dry-run", "--dry-run-events=false", "--leader-elect=false", "--leader-elect-resource-namespace=ops",
		"--leader-elect-resource-name=lease", "--leader-elect-lease-duration=1m", "--leader-elect-renew-deadline=30s",
		"--leader-elect-retry-period=1s", "--listen=", "--log-format=text", "--log-format=json", "--log-level=debug",
		"--log-level=info", "--log-level=warn", "--log-level=error", "-h",
	} {
		assert.Zero(t, run("--version", arg), arg)
	}
	assert.Equal(t, 1, run("--kubeconfig="+filepath.Join(t.TempDir(), "none")))
	assert.Equal(t, 2, run("--version", "--unknown"))
	assert.Equal(t, "daemonplan-steer", program.New().Name, "the name of the lease, which the condition Steered stores")
}
