package steer_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	pt "github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/steer"
)

// TestReleasedGateLabels contains labels as commit 85f19297 writes them. Nodes store them, so never remove or change an entry.
func TestReleasedGateLabels(t *testing.T) {
	for key, want := range map[string]string{
		"demo/agent":                      "gate.daemonplan.dev/agent-0b26afc521",
		"demo/" + strings.Repeat("a", 60): "gate.daemonplan.dev/" + strings.Repeat("a", 52) + "-adf2372255",
	} {
		assert.Equal(t, want, steer.GateLabel(pt.DaemonSet(key)))
	}
}
