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
// The files have three layers.
//
//   - Files without a prefix have the rules of Kubernetes. [Input.Evaluate] in evaluate.go gives each node a step and a [Limit].
//     [Totals] count the nodes of each limit, and select.go decides how many of them can go now. decide.go shows the order.
//   - The files policy*.go apply the two functions of a [Policy], which have no memory.
//   - The files attempt*.go apply its [Rules], such as stages and failure limits, which need a [Record].
//
// In an [Attempt], attempt_observe.go reads a node, and the node then answers the questions in attempt_answers.go. Totals count the
// answers. Three things follow from these counts: the next record in attempt_next.go, the nodes that can go in
// attempt_select.go, and the phase in attempt_account.go.
//
// Two words occur everywhere. A revision is on trial until it has worked on most nodes; only then is it trusted, and needs no
// stages. A node is reached if the attempt can be the cause of a problem there.
package rollout
