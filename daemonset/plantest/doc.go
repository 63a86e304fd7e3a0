// Package plantest helps to test programs that use plans. It builds DaemonSets, nodes and pods for test tables, and compares
// plans with golden files.
//
//	v1 := plantest.DaemonSet("demo/agent", plantest.Image("registry.example/agent:v1"))
//	v2 := plantest.DaemonSet("demo/agent", plantest.Image("registry.example/agent:v2"))
//	s := plantest.Snapshot(v2, v1, v2,
//		plantest.Node("a"), plantest.Node("b", plantest.Taint("dedicated=gpu:NoSchedule")),
//		plantest.Pod(v1, "a"), plantest.Pod(v2, "b", plantest.Starting()))
//	plantest.Golden(t, "testdata/update.txt", plantest.Compute(t, s))
//
// A [Player] plays a whole rollout. Its golden text shows the phase and the pods after each step:
//
//	ds := plantest.DaemonSet("demo/agent", plantest.OnDelete(), plantest.Policy("{canary: {nodes: 1}, approval: manual}"))
//	p := plantest.Play(t, plantest.Snapshot(ds, plantest.Node("a"), plantest.Node("b")), daemonset.Options{})
//	p.Apply(ds, plantest.Image("registry.example/agent:v2"))
//	p.Wait(time.Minute)
//	p.Approve()
//	p.Golden("testdata/release.txt")
//
// The UIDs, owner references, revisions and hashes of the objects match, as in an API server. Invalid arguments cause a
// panic. Only tests should import this package.
package plantest
