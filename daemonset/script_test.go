package daemonset_test

import (
	"testing"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/testing/script"
)

// TestScripts runs the scripts in testdata. Each script builds a cluster and contains the expected
// plans.
func TestScripts(t *testing.T) {
	script.Run(t, "testdata/*.txt", func(*testing.T) script.Runner { return script.NewCluster(daemonset.Compute) })
}
