// Package clusterapi applies plans to a cluster through an interface that the caller implements.
//
// [ClusterAPI] has three reads and ten writes, and makes no decisions. The packages clusterapi/clientgo and
// clusterapi/controllerruntime implement it for real clusters, and clusterapi/fake for a simulated one. The
// package clusterapi/contract tests other implementations. Pre-pull and updates in place also use the optional [PullPodLister] and [PodUpdater].
//
// A controller has three parts. An [EventMapper] finds the DaemonSets that an informer event affects. A [Runner]
// is their work queue. A [Driver] syncs each of them in three steps: it observes the cluster, computes a plan
// with package daemonset, and applies the plan. The file example_test.go contains a complete controller.
// Users of client-go or controller-runtime need only [Config], because their adapter connects the three parts.
//
// The files policy_*.go apply the parts of a plan that only a rollout policy has: the record, conditions, rollbacks, pulls, gate
// requests and patches. The other files apply what the DaemonSet controller of Kubernetes writes; apply.go has the order.
//
// # Concurrency
//
// Without Options.Scheduling, a slow sync does not delay other DaemonSets, as long as the Runner has a free worker.
// An EventMapper never waits for a sync. Events that come during a load or a plan are applied after it, in their order. After
// several thousand of them, the next sync loads all objects instead. The functions in [Config] can run in parallel for different
// DaemonSets. [EventMapper.DaemonSet] also calls Config.Select and Options.Policy, so these two must return soon.
//
// With Options.Scheduling, two DaemonSets must not take the same free resources. Their plans still run in parallel, but while
// one DaemonSet is observed or its plan is applied, the syncs of the others are postponed. A plan is also made again if another
// one was applied since its observation.
//
// # Failures
//
// Errors mean the same as in Kubernetes: a failed write counts as not done, and the next sync tries it again.
//
//   - The Driver waits up to five minutes until the cache shows its own writes. After a restore of etcd, a lost write can
//     delay the syncs of a DaemonSet that long. A restart of the program ends the wait.
//   - It creates pods in growing batches, so that a problem with all pods causes only a few errors. The next sync
//     creates the pods of the failed nodes last.
//   - It chooses the names of new pods. If it repeats a create that took effect in spite of an error, the API
//     server refuses the duplicate.
//   - Deletes and patches contain the UID of the object, so they never change a recreated object.
//   - While the outcome of a gate request or an update in place is unknown, no other node starts to update.
//   - If the API server requests a delay, the Driver waits for a minute at most. A change of the DaemonSet ends the
//     delay.
//   - After the context of a sync is done, a running call gets ten more seconds, because a canceled create can still take effect.
//     With the leader election of our adapters, it ends when the lease is lost. With your own election, exit the process then.
//   - The Driver cuts the text of an error or an event to 1 KiB.
//
// The project named Cluster API is unrelated.
package clusterapi
