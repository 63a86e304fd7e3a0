package goldentest_test

import (
	"testing"

	"github.com/daemonplan/daemonplan/daemonset/plantest"
)

func TestUpdate(t *testing.T) {
	v1 := plantest.DaemonSet("demo/agent", plantest.Image("agent:v1"))
	v2 := plantest.DaemonSet("demo/agent", plantest.Image("agent:v2"))
	snapshot := plantest.Snapshot(v2, v1, v2,
		plantest.Node("a"), plantest.Pod(v1, "a"),
		plantest.Node("b"), plantest.Pod(v1, "b"))
	plantest.Golden(t, "testdata/update.txt", plantest.Compute(t, snapshot))
}
