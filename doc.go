// Package daemonplan leads to the packages of the library, and contains no code. The library computes what the Kubernetes DaemonSet
// controller would do, as pure functions: a snapshot of a cluster goes in, and a plan comes out.
//
// Start with [github.com/daemonplan/daemonplan/daemonset.Compute]. The examples of each package show its main calls.
// If you know a function of Kubernetes, such as NodeShouldRunDaemonPod, docs/reference/kubernetes.md in the repository leads to ours.
//
// # Plan a sync
//
//   - [github.com/daemonplan/daemonplan/daemonset] says which pods one sync creates and deletes, and why.
//   - [github.com/daemonplan/daemonplan/rollout] chooses the nodes that update next under maxUnavailable and maxSurge.
//   - [github.com/daemonplan/daemonplan/rollout/policy] adds canaries, waves, approvals and rollbacks to an update.
//
// # Write a scheduler or an autoscaler
//
//   - [github.com/daemonplan/daemonplan/placement] says whether a pod can run on a node, and if not, why.
//   - [github.com/daemonplan/daemonplan/placement/fit] also counts the other pods there.
//   - [github.com/daemonplan/daemonplan/daemonset.Footprints] gives the pods and requests that DaemonSets add to a node.
//
// # Build a controller or an operator
//
//   - [github.com/daemonplan/daemonplan/clusterapi/controllerruntime] and
//     [github.com/daemonplan/daemonplan/clusterapi/clientgo] run a whole controller. Each is a module of its own.
//   - [github.com/daemonplan/daemonplan/clusterapi] applies plans to an API server, through an interface that you can implement.
//   - [github.com/daemonplan/daemonplan/clusterapi/trim] makes the objects in an informer cache smaller.
//   - [github.com/daemonplan/daemonplan/daemonset/events] finds the DaemonSets that an informer event affects.
//   - [github.com/daemonplan/daemonplan/backoff] and [github.com/daemonplan/daemonplan/expectations] keep the state between syncs, if you write your own loop.
//
// # Add canaries beside kube-controller-manager
//
//   - [github.com/daemonplan/daemonplan/clusterapi/steering] updates a native DaemonSet by a rollout policy, and calls your gate.
//   - [github.com/daemonplan/daemonplan/daemonset/steer] makes its decisions, and says which program follows a policy.
//   - [github.com/daemonplan/daemonplan/daemonset/control] returns the patches that approve, pause, abort or retry a rollout.
//
// # Debug a rollout, or predict one
//
//   - [github.com/daemonplan/daemonplan/daemonset/dump] reads snapshots from the output of kubectl and from support bundles.
//   - [github.com/daemonplan/daemonplan/daemonset/status] says whether a DaemonSet is stalled, and why.
//   - [github.com/daemonplan/daemonplan/daemonset/explain] describes what a plan means for each node.
//   - [github.com/daemonplan/daemonplan/daemonset/diff] shows what a change would do to the pods.
//   - [github.com/daemonplan/daemonplan/daemonset/simulate] runs a rollout to its end on a virtual clock.
//   - [github.com/daemonplan/daemonplan/daemonset/summary] formats plans and reports for a terminal.
//
// # Test your code
//
//   - [github.com/daemonplan/daemonplan/daemonset/plantest] builds objects, plays rollouts, and compares plans with golden files.
//   - [github.com/daemonplan/daemonplan/clusterapi/fake] simulates a cluster in memory, with stale caches and failed writes.
//   - [github.com/daemonplan/daemonplan/clusterapi/contract] tests your implementation of ClusterAPI.
package daemonplan
