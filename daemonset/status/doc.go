// Package status says whether a DaemonSet is complete, progressing, waiting or stalled. It lists what the DaemonSet waits
// for, and the pods with problems.
//
// [FromSnapshot] returns a [Report] for a snapshot, and [FromPlan] does the same for an existing plan. The times in the
// objects show how long a problem lasts, so callers need to remember only [Report.CompletedRollout] between snapshots. It
// distinguishes a rollout from a repair.
//
// [FromDaemonSet] needs only the DaemonSet. Its report contains no causes.
//
// # Stalled DaemonSets
//
// A node is complete if it has an available updated pod and no other pod of the DaemonSet. A pod that prevents this is a
// problem. After [Options.Deadline], which is ten minutes by default as for Deployments, the problem is overdue. The
// deadline starts at the latest of these events:
//
//   - The pod is created, or stops being ready.
//   - The grace period of a terminating pod ends.
//   - The first pod of a series fails on the node. The backoff shows how long the series lasts.
//
// A DaemonSet is stalled if it is not complete and no change is possible without help: all its problems are overdue, and
// the plan changes only nodes with such problems. If the update continues on other nodes, the DaemonSet is progressing.
//
// With a rollout policy, the account of the rollout takes precedence. An update that waits for an approval, the end of a pause
// or a lower partition is waiting, and not stalled.
package status
