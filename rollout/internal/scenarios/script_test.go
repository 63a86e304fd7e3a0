package scenarios_test

import (
	"testing"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/hashtext"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/internal/testing/script"
)

func TestMain(m *testing.M) {
	hashtext.PinForTests()
	gen.SaveCollections()
	m.Run()
}

// TestScripts runs the scripts in testdata. Each script builds a cluster and contains the expected plans.
func TestScripts(t *testing.T) {
	script.Run(t, "testdata/*.txt", func(*testing.T) script.Runner { return script.NewCluster(daemonset.Compute) })
}
