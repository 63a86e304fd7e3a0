// Package status says whether a DaemonSet is complete, progressing, waiting or stalled. It lists what the DaemonSet waits
// for, and the pods with problems.
//
// [FromSnapshot] returns a [Report] for a snapshot, and [FromPlan] does the same for an existing plan. The times in the
// objects show how long a problem lasts, so callers need to remember only [Report.CompletedRollout] between snapshots. It
// distinguishes a rollout from a repair.
//
// [FromDaemonSet] needs only the DaemonSet. Its report contains no causes.
//
// # Causes
//
// Each [Problem] has a cause, its evidence, its start and the next step. [DescribeCauses] prints them, and package explain
// shows the same. Events in the snapshot are optional, but only they say why a create, a mount or a probe fails.
// dump.CoreEvent converts those of the group events.k8s.io. An event does not count if it is older than an hour, is about an
// earlier object with the same name, or is superseded. Objects from package trim show fewer causes.
//
// A failing pod says little by itself, so a report makes these comparisons:
//
//   - It looks for a property that failing nodes have and working nodes lack. An operating system, architecture or taint counts if all
//     nodes with that cause have it. Any other difference counts only if faults on random nodes would explain it in at most 5% of cases.
//     This covers pools, instance types, zones, and the versions of the kernel, the container runtime and the kubelet.
//     Updated and outdated pods are compared separately. Taints that come and go, such as that of a cordon, do not count.
//   - It compares the requests of a pod that does not fit with its template, because a webhook or an autoscaler can have raised them.
//   - It names the pod that uses a needed host port, if Objects.OtherPods contains the pods of all namespaces.
//   - It reports [Churn] after at least eight changes of the template, or eight creates for each new pod, at most ten minutes apart on
//     average. A pod must also have been replaced in the last 20 minutes. Nodes that come and go are no churn.
//     It names the program whose events report the eviction of at least three of the pods.
//   - It reports [ControllerIdle] if a new DaemonSet is not observed within the deadline, or if the stored status counts too few nodes
//     for as long. Labels and taints have no time, so the count needs a pod that tolerates everything, and selects at most the platform.
//   - It names a claim that all pods share, if at most one pod works and the others wait for their volume.
//
// If only nodes that went down before the update use up the budget, [Wait.Next] gives the budget with which the update continues.
//
// Advice gives the safe step first, and asks who owns an object before it changes it. A node with a deletion time, or with the
// taint of an autoscaler or a termination handler, needs no repair. With OnDelete, the owner of the DaemonSet probably deletes the pods.
//
// A restart of the node is no crash loop, unless the kubelet delays the next start. A sandbox that is replaced again and again gives
// CrashLoop (SandboxChanged), and a liveness or startup probe that ends the container gives CrashLoop (Unhealthy). A flapping readiness
// probe shows only with events, while the pod is not ready. A rollback stores no time, so events of the undone template can count
// until the first new pod is ready.
//
// Equal faults are shown once; see [Grouped].
//
// Long messages keep their first and last 400 bytes. In a suggested command, NAME stands for a name that cannot be shown safely.
//
// # Stalled DaemonSets
//
// A node is complete if it has an available updated pod and no other pod of the DaemonSet. A pod that prevents this is a
// problem. After [Options.Deadline], which is ten minutes by default as for Deployments, the problem is overdue. The
// deadline starts at the latest of these events:
//
//   - The pod is created or patched, or stops being ready.
//   - The grace period of a terminating pod ends.
//   - The first pod of a series fails on the node. The backoff, events or the pressure of the node show how long it lasts.
//   - The API server first refuses a pod, after the last one that it accepted.
//
// Pulls and gates have the same deadline. A failed pull or verdict is overdue at once.
//
// Restarts do not renew the deadline. The start of a crash loop is estimated from their number and the default delays of the kubelet.
// An overdue loop ends when the container has run for ten minutes. If it is ready, twice its last run plus two minutes is enough.
// Crashes after longer runs count only if they have come regularly since the pod was created, at least hourly.
//
// A DaemonSet is stalled if it is not complete and no change is possible without help: all its problems are overdue, and
// the plan changes only nodes with such problems. If the update continues on other nodes, the DaemonSet is progressing.
//
// With a rollout policy, the rollout status takes precedence. An update that waits for an approval, a verdict, the end
// of a pause or bake, or a lower partition is waiting, and not stalled. Nodes that the policy leaves out do not keep a DaemonSet
// from being complete. Report.Rollout lists them with their reasons.
//
// While the template is rejected, the DaemonSet is stalled and no node is complete, even if all pods have returned to the stable
// revision. After a rollback or an abort, the message names the release that was given up, until the next release.
package status
