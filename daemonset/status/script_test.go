package status_test

import (
	"strings"
	"testing"
	"time"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/status"
	"github.com/daemonplan/daemonplan/internal/testing/script"
)

// statusRunner adds the command "status" to a script. Its arguments are a deadline, and "fit" or a policy as for "plan".
type statusRunner struct {
	cluster  *script.Cluster
	snapshot daemonset.Snapshot
	options  daemonset.Options
}

func newStatusRunner(*testing.T) script.Runner {
	r := &statusRunner{}
	r.cluster = script.NewCluster(func(s daemonset.Snapshot, o daemonset.Options) (daemonset.Plan, error) {
		r.snapshot, r.options = s, o
		return daemonset.Compute(s, o)
	})
	return r
}

// Run implements script.Runner.
func (r *statusRunner) Run(command string) (string, error) {
	words := strings.Fields(command)
	if words[0] != "status" {
		return r.cluster.Run(command)
	}
	var o status.Options
	plan := "plan"
	for _, word := range words[1:] {
		if word == "fit" || strings.HasPrefix(word, "policy=") {
			plan += " " + word
			continue
		}
		var err error
		if o.Deadline, err = time.ParseDuration(word); err != nil {
			return "", err
		}
	}
	if _, err := r.cluster.Run(plan); err != nil {
		return "", err
	}
	o.Plan = r.options
	report, err := status.FromSnapshot(r.snapshot, o)
	if err != nil {
		return "", err
	}
	return status.Describe(report, -1), nil
}

// TestScripts compares reports with the scripts in testdata.
func TestScripts(t *testing.T) {
	script.Run(t, "testdata/*.txt", newStatusRunner)
}
