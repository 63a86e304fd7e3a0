package hygiene_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
)

// TestConcepts steers with the policy of docs/concepts.md. The golden file shows the phases of its diagram.
func TestConcepts(t *testing.T) {
	page, err := os.ReadFile(filepath.Join(root, "docs/concepts.md"))
	require.NoError(t, err)
	_, rest, found := strings.Cut(string(page), "```yaml\n")
	require.True(t, found)
	policy, _, _ := strings.Cut(rest, "```")
	ds := plantest.DaemonSet("demo/agent", plantest.Image("agent:v1"), plantest.OnDelete(), plantest.Policy(policy))
	p := plantest.Play(t, plantest.Snapshot(ds, plantest.Node("a"), plantest.Node("b"), plantest.Node("c")), daemonset.Options{})
	deploy := func(image string) {
		p.Apply(ds, plantest.Image(image))
		p.Wait(11 * time.Minute)
	}

	deploy("agent:v2")
	p.Approve()
	p.Wait(time.Minute)

	p.CrashImage("agent:v3")
	deploy("agent:v3")
	deploy("agent:v4") // a fix
	p.Abort()
	deploy("agent:v2") // the stable template

	deploy("agent:v5")
	p.Approve()
	p.Crash("b")
	p.Golden("testdata/concepts.txt")
}
