package command_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/examples/controller/command"
)

// TestImporterReadsCompleteObjects replaces a function of the program, which then sees trimmed objects only on request.
func TestImporterReadsCompleteObjects(t *testing.T) {
	for want, change := range map[string]func(*command.Program){
		`node "yes", pod "yes"`: func(*command.Program) {},
		`node "", pod ""`:       func(p *command.Program) { p.Trim = true },
	} {
		t.Run(want, func(t *testing.T) {
			a, other := node("a"), plantest.Pod(plantest.DaemonSet("web/web"), "a")
			other.OwnerReferences[0].Kind = "ReplicaSet"
			a.Annotations, other.Annotations = map[string]string{"hold": "yes"}, map[string]string{"hold": "yes"}
			own := command.Controller()
			own.Plan = func(s daemonset.Snapshot, _ daemonset.Options) (daemonset.Plan, error) {
				return daemonset.Plan{}, fmt.Errorf("node %q, pod %q", s.Objects.Nodes[0].Annotations["hold"], s.Objects.OtherPods[0].Annotations["hold"])
			}
			change(own)
			client, args := newClient(a, other, daemonSet("agent", "")), []string{"--dry-run", "--place-pods", "--listen=127.0.0.1:0"}
			ctx, cancel := context.WithCancel(t.Context())
			p, result := program{log: &output{}}, make(chan error, 1)
			go func() { result <- own.ServeWith(ctx, args, client, p.log) }()
			eventually(t, func() bool { return strings.Contains(p.get(t, "/plans"), "agent") })
			require.Contains(t, p.get(t, "/plans/ops/agent"), want)
			cancel()
			require.NoError(t, <-result)
		})
	}
}
