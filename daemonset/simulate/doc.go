// Package simulate runs a rollout to its end on a virtual clock. It shows how long a change takes, how many
// nodes are unavailable at a time, which writes it needs, and whether it ends at all.
//
// The result of [Run] depends only on the snapshot, the options and the seed, unless the caller stops the
// simulation. Run reads no clock and does no I/O. [daemonset.Compute] or a [daemonset.Planner] makes the plans,
// and the package simulates only what a cluster does with them.
//
// # Limits
//
// A simulation assumes that the API server accepts every pod with a valid priority class. [Run] says what decides whether a pod fits.
// It does not know quotas, disruption budgets, pod affinity, topology spread, or claims of volumes and devices.
//
//   - Priorities come from Objects.PriorityClasses, or else from pods with the same class. An unknown one counts as 0.
//     The cluster can preempt other pods than those named.
//   - Existing pods show injected containers, the defaults of a LimitRange and overhead, and these count for new pods too. Any other
//     raised request gives a note, because its next value is unknown.
//   - A DeviceClass can supply an extended resource of which a node lists none. The pod then counts as fitting, with a note, unless the
//     kubelet is older than v1.34.
//
// # The code
//
// A simulation repeats three steps. It runs the tasks of the scheduler and the kubelets that are due (tasks.go, room.go), with the
// faults of the model (pod_faults.go, node_changes.go). It syncs (run.go, apply.go). Then it advances the clock to the next task.
// Update methods are in pull.go and patch.go, and the gate program and the analysis in programs.go.
// [Audit] checks the plan of each sync (audit.go). It reads each node as a view (audit_node.go), and keeps counts of
// the views up to date (audit_facts.go, audit_census.go), so that most syncs visit only the changed nodes.
package simulate
