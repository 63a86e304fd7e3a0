// Package policy contains ready-made rollout policies. [rollout.All] combines them, and a [Spec] describes them in YAML.
//
// In the repository, docs/concepts.md introduces rollouts, and docs/reference/policy.md describes each field. This comment has the
// rules that span several fields. The deadline in these rules is maxFailed.deadline, or five minutes without maxFailed.
//
// # Broken pods and failing nodes
//
// A bad release must stop, but a slow start or a node in maintenance must not stop a good one. These definitions tell them apart:
//
//   - A pod is broken if it is not ready, and it cannot start, has failed, has restarted twice, or has not been ready for a deadline.
//     Restarts count however old they are.
//   - An updated pod that cannot start is broken only after one minute, or after the deadline if that is shorter. A failed pull
//     gets the whole deadline, unless its error is about the image or names a full disk.
//   - An updated pod gets a new deadline when its node shuts down, goes down, boots or joins. It gets none for Ready=False if it has
//     restarted twice, and has not been ready for a deadline already.
//   - A node is reached if it has an updated pod. A node without a pod is reached if it should run one, or was chosen as a canary.
//     Taints do not matter. A node is not reached if it has been down since before the attempt, or went down with its untouched
//     old pod, or with a pod that came before its turn and never ran. Reached nodes count for every limit and percentage.
//   - A reached node fails if its updated pod is broken, or if it has such a pod and has been down for a deadline. A failed verdict
//     also makes a node fail. So does a lasting error about the image in a pull pod, until a stage has passed. With maxFailed, a pod
//     with n restarts, at least two, fails until it has been ready for a deadline, and twice as long as it ran before its last crash,
//     but at most for n deadlines. One deadline is enough if that run was longer, or over twice its average.
//     No node fails because of an outage that others share.
//
// # Sick nodes
//
// Every large cluster has nodes on which the daemon does not work, whatever the release. A ready node is sick if its stable pod was
// broken, or did not fit, before the update touched it. A broken new pod there is no failure, but losing the node for a deadline is.
// So is a node that had no pod when the attempt began, and still has none a minute later, unless an unfinished release took the pod.
// During an undo, a node is also sick if both versions are broken there, while the undo works on another node.
// If only the undo has failed there, the node is sick in the next attempt, but uses the budget until a new pod works elsewhere.
//
// A node stops being sick when its old pod is available again, or when a pod of the stable revision has been ready for a deadline.
// An old pod that has restarted twice also needs a deadline. With maxFailed or tolerateFailed, the node waits meanwhile, with the reason Sick.
//
// Without tolerateFailed, a sick node uses the budget and keeps the update from being Complete, as in Kubernetes. If sick nodes fill
// the budget, they update first, because the release can be their fix. Otherwise they are a late choice for a canary.
//
// # Stages
//
// A stage must show that the release works before more nodes get it. A stage passes when its members have baked, no node fails, and
// the attempt has its approval. With analysis, their pods also need a passed verdict. A pod on a node that is down proves nothing,
// even if it is ready. A stage with labels needs one baked member, and does not wait for nodes that join with the new template.
//
// Another node takes the place of a removed canary, until the stage has chosen twice its size. A canary does not count for that limit
// if it had baked while the stage waited for an approval or a verdict. It does count if it failed, or went down within a deadline of its update.
//
// A slow fault shows on the canary first, also after its stage. With maxFailed or tolerateFailed, the update therefore waits with
// CauseUnclear when a new pod stops working, until another one has outlived it. Meanwhile it replaces only broken pods, and the
// revision does not become stable.
//
// # Unready outdated pods
//
// Kubernetes replaces all unready outdated pods at once, so a short outage could spread a bad release. With a policy, such a pod waits
// for its stage. A broken pod then needs no budget. A pod that is only briefly unready waits while reached nodes fill the budget.
// If broken pods of later stages fill the budget, one of them at a time updates before its stage. With maxFailed, so do all other
// broken pods, once the attempt is two deadlines old. A canary must have baked or been ready for a deadline,
// and no new pod may fail.
//
// A broken pod can also be what keeps its node down. On a node with Ready=False, the update therefore deletes a broken outdated pod
// before its stage. It spares a stable pod on an eligible node that went down during the attempt. A pause, a closed window, the
// partition and TooManyFailed stop these repairs. During an undo, only a pause stops them, unless the pod can recover.
//
// # Updates that make no progress
//
// Some problems break no pod, but would block an update for ever. They give the phase ProgressDeadlineExceeded and no rollback.
// The message names the node, and the update continues when the problem ends. The node has one of these reasons:
//
//   - StuckTerminating: the old pod still exists a deadline after its grace period, and after the last change of the node's
//     readiness. If the node is down, the reason is NodeLost.
//   - Flapping: the pod or its node became ready again, and its readiness changed once more a deadline later. The pod was not
//     available and baked in between, or such pods kept the budget full all that time. The first deadline of a pod does not count.
//   - CauseUnclear: old pods fail too, and the updated pod has not worked for two deadlines.
//   - PodNotCreated: with maxFailed, an undo has created no pod on the node for a deadline.
//   - PodBroken or NodeLost: the node has failed for a deadline after the end of the update, and is not left out.
//
// Steering also has this phase while the pod of a sick or tolerated node is refused. It then replaces only broken pods.
//
// An old pod that flaps in this way counts as broken if it blocks the update. If it is a stable pod, its node is sick, until the
// pod has been ready for a deadline.
//
// # The stable revision
//
// An undo should not wait for a canary, so a rollout must know which revision worked. A revision becomes stable when most nodes have
// an available pod of it, and no ready eligible node has an outdated pod. With maxFailed, the last updated pods must also have
// worked or failed, and the update must not have failed. If other nodes still lack the revision, all stages must have passed, and no
// partition, pause or window may stop the update. Those nodes update later, as in an undo.
//
// New nodes get the new template at once, so all pods can be updated only because the old nodes have left. The revision then still needs
// its stages and its approval, and a pause or a partition must end. Until then, the update is not complete, and can be aborted. If no node
// has waited for the first stage, as in a cluster of one node, the revision needs the bake time and the verdict, but no approval.
// An update that has had no node is complete, but its revision is not stable. Its stages begin with the first node.
//
// An undo is an update to the stable revision, or to the stable one before it. It can differ from them by a restart.
// It becomes stable by the same rules, but needs no stage. Its failures stop it, but it is never rolled back.
//
// # Rejected revisions
//
// A deploy tool applies a bad manifest again and again, and can remove annotations. An abort, or a rollback with keepSpec, therefore
// rejects the revision in the record, which lists the last ten. [rollout.OrderAnnotation] changes that list.
//
//   - While the template is rejected, no node starts to update to it, and it never becomes stable. If it had just become stable, the
//     revision before it is stable again. Package control refuses approvals, verdicts and the return to RollingUpdate.
//   - A template that differs from a rejected one only by a restart is rejected too, unless it is an undo. If the restart of a stable
//     release fails, only that revision is rejected.
//   - A controller returns rejected and broken pods to the stable revision, as in an undo. That revision gets the highest number, and
//     updatedNumberScheduled is 0, so that kubectl rollout status does not succeed. If the stable template no longer starts, the return
//     stops within the budget. If the stable revision is deleted or unreadable, the update only stops, as it does with steering.
//   - The revision and the counts of a plan are then those of the stable revision. Check daemonset.Rollout.IsRejected before you
//     report success.
//   - A retry ends the rejection. If the pods have returned, a new attempt begins with its first stage. Otherwise the attempt
//     continues: it forgets its failures, and the failed pods count as outdated.
//   - A rejected template rolls out again if you remove the record, or downgrade to a program without keepSpec. With steering, removing
//     the policy has the same effect, so deploy another template first. A controller keeps a rejection even without a policy, unless
//     the DaemonSet was steered before.
//
// # The record
//
// Clusters remove evidence: an autoscaler deletes a broken node, for example. A rollout therefore keeps a [rollout.Record] in an
// annotation of the current ControllerRevision. It has room for 5,000 sick nodes and 2,000 tolerated ones, and further nodes count as
// failures. It keeps 2,000 failed nodes, or maxFailed.pods if that is more.
//
//   - No node starts to update while the record cannot be written, is unreadable, or is newer than the program. Missing pods are still created.
//   - Removing the record forgets sick nodes, failures, stages, rejections and used approvals. A low revisionHistoryLimit can delete it.
//   - Without a record, the stable revision is that of the condition Steered, or else that of the oldest pod.
//   - An update that ends without the policy counts as stable only if the program runs meanwhile, and so notices that the policy is absent.
//   - If a policy has no attempt, as in a plain call of [rollout.Decide], its functions decide from the present pods alone.
//
// # Corner cases
//
// The budget and the failure limit do not cover everything:
//
//   - Failures below maxFailed.pods are forgotten when their nodes are removed, so keep that number within maxUnavailable.
//   - Damage counts for one attempt. With skipDownNodes or steering, each new attempt with a bad template can take down another node.
//     A rejected template begins no attempt.
//   - A tainted node gets a new pod only if it recovers, or if the template tolerates the taint, as a network plugin must. Do not delete
//     its pod: without one, the node leaves the budget as in Kubernetes, unless canary.nodes has chosen it.
//   - With surge, no budget protects a pod on a node that gets no new one, as in Kubernetes.
//   - An outage that lasts for a deadline can roll back a good release. That does not happen if enough other nodes share it; see
//     docs/blame.md.
//
// # Policies in Go
//
// [Parse] refuses a mistake such as an approval without a stage. In Go, the rollout status in the plan names the error, or the first warning:
//
//   - The phase is InvalidPolicy, and no node starts to update, for two different gates or a gate label with another purpose. The same
//     holds for an invalid label, percentage or window, a negative number, a nil selector, and [MaxFailed] with a zero.
//   - The update continues, with the warning IneffectivePolicy, for [Approval], [Analysis] or [Bake] without a stage. The same holds for
//     a canary, limit or bake time of zero, steps that do not grow, and an empty selector. It also holds for two different values of
//     Approval, MaxFailed, [Tolerate] or the label of [PerGroup].
//
// Add your own functions with [rollout.All]. If you replace a function of a ready-made policy, you lose what it did, such as the bake
// time. If you wrap one, copy the [rollout.Rules] too, because they contain the stages and limits. Approval and Bake also work with your
// own Pace.Canary or Pace.InOrder. Your functions also apply during an undo, which [rollout.Attempt.IsWayBack] tells them.
// Wrap a Node function in [rollout.WithoutRecord] unless it reads the record, or large updates are slow to plan.
package policy
