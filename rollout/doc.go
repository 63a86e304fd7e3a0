// Package rollout chooses the nodes that a rolling update changes next.
//
// Most users import it for these names, and let package daemonset do the planning:
//
//   - A [Policy] makes an update slower or leaves out nodes. It has two functions, which return the [Terms] of one node and the
//     [Pace] of the whole update. The package rollout/policy has ready-made policies, which users can also write as YAML.
//   - [PassedLabel], [FailedLabel] and [RequestLabel] are for programs that give verdicts or act as a gate.
//
// A sync of package daemonset calls [Input.Evaluate] for each changed node, and adds the results to [Totals]. [Totals.Select]
// then decides how many nodes can go, and [Totals.Take] says which ones. With a policy, the sync also stores a [Record].
//
// [Decide] takes the same steps for all nodes in one call, and stores nothing. The sync does not call it. It serves callers that
// want only the rolling update of Kubernetes: they describe each node and its pods, and get the pods to delete or create.
//
// The rules are those of Kubernetes v1.37.2, and [Input.EmulatedVersion] selects older ones. Kubernetes chooses among
// equal nodes at random, and this package by rank and name.
//
// # The code
//
// The files have three layers:
//
//   - Files without a prefix have the rules of Kubernetes. [Input.Evaluate] in evaluate.go gives each node a step and a [Limit],
//     whose list includes the limits of policies. [Totals] count the nodes of each limit, and select.go decides how many can go now.
//   - The files policy*.go apply the two functions of a [Policy], which have no memory.
//   - The files attempt*.go apply its [Rules], such as stages and failure limits, which need a [Record].
//
// The files pod*.go read the status of a pod for all layers. The tests of attempts are in internal/scenarios, because they need whole syncs.
//
// In an [Attempt], attempt_observe.go reads a node. The node then answers the five questions in attempt_answers.go, and adds a few
// details that fit no question. Totals count both. Three things follow from these counts: the next record in attempt_next.go, the
// nodes that can go in attempt_select.go, and the phase in attempt_account.go.
//
// The code of attempts uses these words:
//
//   - A revision is on trial until it has worked on most nodes. Then it is trusted, and needs no stages.
//   - It is the turn of a node if it is a member of the open stage, or of a passed one. A member has baked when its updated
//     pod has been ready for the bake time.
//   - A node is untouched while it has only an outdated pod, and reached if the attempt can be the cause of a problem there.
//   - A pod is broken if it has had all the time that it gets. A node is sick if that was so before the update touched it.
//   - A node is excused if it is sick, or if Rules.Tolerate covers its failure. It is held while a gate works on it.
package rollout
