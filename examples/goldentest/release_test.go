package goldentest_test

import (
	"testing"
	"time"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
)

// TestRelease approves a good release, and aborts one whose canary crashes.
func TestRelease(t *testing.T) {
	ds := plantest.DaemonSet("demo/agent", plantest.Image("agent:v1"), plantest.OnDelete(),
		plantest.Policy("{canary: {nodes: 1}, bakeTime: 10m, approval: manual, maxFailed: {pods: 1, deadline: 5m}}"))
	s := plantest.Snapshot(ds, plantest.Node("a"), plantest.Node("b"), plantest.Node("c"))
	p := plantest.Play(t, s, daemonset.Options{})
	p.Apply(ds, plantest.Image("agent:v2"))
	p.Wait(10 * time.Minute)
	p.Wait(time.Minute)
	p.Approve()
	p.Wait(time.Minute)
	p.Apply(ds, plantest.Image("agent:v3"))
	p.Wait(time.Minute)
	p.Crash("a")
	p.Abort()
	p.Wait(time.Minute)
	p.Golden("testdata/release.txt")
}
