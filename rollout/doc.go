// Package rollout chooses the nodes that a rolling update changes next.
//
// Most users need only a few of its names:
//
//   - [Decide] is the rolling update of the Kubernetes DaemonSet controller, as a pure function. The caller describes each node
//     and its pods, and passes a [Budget]. The result lists the pods to delete, the nodes on which to create a pod first, and
//     the nodes that must wait. Every entry has a [Reason].
//   - A [Policy] makes an update slower or leaves out nodes. It has two functions, which return the [Terms] of one node and the
//     [Pace] of the whole update. The package rollout/policy has ready-made policies, which users can also write as YAML.
//   - [PassedLabel], [FailedLabel] and [RequestLabel] are for programs that give verdicts or act as a gate.
//
// The other names serve package daemonset, which plans a whole sync and stores what a policy must remember.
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
// The files pod*.go read the status of a pod for all layers.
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
