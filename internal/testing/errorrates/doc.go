// Package errorrates measures both error rates of the recommended rollout policy in noisy clusters. It contains only tests.
//
// A trial releases a new image in a cluster of package fake, with a real clusterapi.Driver as the controller or for steering.
// The trial adds noise that does not depend on the release, such as sick nodes, spot removals and zone outages.
//
//   - A good release finishes if the status reports the end, and no working node runs the old image. It must not be rolled
//     back, Stalled or without progress for an hour. Without a policy, the end is that of "kubectl rollout status".
//   - A bad release is stopped if the status does not report the end, and a working node runs the old image half an hour later.
//     Without such a node, the release must be rejected, and the controller must have taken it from all working nodes.
//   - A node is harmed if the release breaks it, and the old image would have worked there. A bad release that harms no node does not count.
//
// The evaluation reads the DaemonSet and the true state of the nodes. It shares no code with the policies, and never parses the record.
//
// Trials have no surge, gates, updates in place, stale caches or failed writes. Pods start in about five seconds.
//
// The Drivers get trimmed objects, as in our programs. TestMishaps and TestRates store their results, and accept no worse ones;
// see docs/testing.md.
//
// The benchmark reports the rates, and lists the seeds with a wrong result:
//
//	go test -run '^$' -bench . -benchtime 1x -timeout 30m ./internal/testing/errorrates
//
// DAEMONPLAN_FIRST_SEED and DAEMONPLAN_SEEDS select the seeds of the benchmark. A single seed logs all that happens:
//
//	DAEMONPLAN_FIRST_SEED=7 DAEMONPLAN_SEEDS=1 go test -v -run '^$' -bench '/spot/^100$/policy/good' -benchtime 1x ./internal/testing/errorrates
package errorrates
