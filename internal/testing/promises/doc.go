// Package promises tests the promises of rollout policies in random clusters. It contains only tests.
//
// Each seed runs a clusterapi.Driver, as a controller or for steering, in a cluster with faults and a restless user. A checker
// compares every write and every status with the nodes and pods. It shares no code with the policies, and never parses the record.
// It decides by itself which nodes are sick, and checks the reason of each node that the status names.
// It decides when an outage of nodes or of old pods can explain a failure, and when the update must wait for one.
// It also keeps its own list of rejected revisions, while the user aborts and retries, and a deploy tool erases the orders.
// It accepts any revision that has been stable as a way back. The search of histories in rollout/internal/scenarios judges where undos lead.
//
// TestMethods has the same cluster, user and checker. It adds steps, analysis, pre-pull, gates, updates in place and cordoned nodes.
// Pull pods meet full nodes, a full quota and errors of the registry. The user removes a lasting problem only if the status names it.
// After a patch, the checker knows which container really runs, whatever the kubelet reports.
// The test fails unless each valid pair of fields of policy.Spec has applied to some update, so a new field needs a place in rules.
//
// DAEMONPLAN_FIRST_SEED and DAEMONPLAN_SEEDS select the seeds. A single seed logs all that happens:
//
//	DAEMONPLAN_FIRST_SEED=7 DAEMONPLAN_SEEDS=1 go test -v ./internal/testing/promises
package promises
