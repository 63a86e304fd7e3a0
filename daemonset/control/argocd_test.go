package control_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/daemonset/control"
)

func TestSyncOptionsOfArgoCD(t *testing.T) {
	const (
		endsPause   = `With Replace=true, .*ends this pause.* abort it instead\.`
		endsPolicy  = `With Replace=true, .*ends a pause, and removes a rollout policy that is not in Git\.`
		deletes     = `With Force=true, .* in each sync\. .*without a canary\. Even an abort holds only if you remove.*`
		mayDelete   = `With Force=true, .* if the API server refuses a change, or if its Application has Replace=true\. .*without a canary.*`
		syncOptions = "argocd.argoproj.io/sync-options"
	)
	for _, tt := range []struct{ options, pause, steer, abort string }{
		{options: "Replace=true", pause: endsPause, steer: endsPolicy},
		{options: "Prune=false , Replace=true,", pause: endsPause, steer: endsPolicy},
		{options: "Force=true,Replace=true", pause: endsPause + "\n" + deletes, steer: endsPolicy + "\n" + deletes, abort: deletes},
		{options: "Force=true", pause: mayDelete, steer: mayDelete, abort: mayDelete},
		{options: "Replace=false,Force=false,ServerSideApply=true"},
		{options: "replace=true,NoReplace=true"},
	} {
		t.Run(tt.options, func(t *testing.T) {
			check := func(decide decision, want string) {
				change, err := decide(canary(annotate(syncOptions, tt.options)))
				require.NoError(t, err)
				assert.False(t, change.Empty(), "a warning refuses nothing")
				assert.Regexp(t, "^"+want+"$", strings.Join(change.Warnings, "\n"))
			}
			check(control.Pause, tt.pause)
			check(steerWith("production"), tt.steer)
			check(control.Abort, tt.abort)
		})
	}
}
