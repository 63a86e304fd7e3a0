// Package rollout chooses the nodes that a rolling update changes next.
//
// It contains the rolling update of the Kubernetes DaemonSet controller as pure functions on plain values. The caller
// describes each node and its pods, and passes a [Budget]. [Decide] returns the outdated pods to delete, the nodes on
// which to create a pod first, and the nodes that must wait. Every entry has a [Reason].
//
// The rules are those of Kubernetes v1.37.2, and [Input.EmulatedVersion] selects older ones. Kubernetes chooses among
// equal nodes at random, and this package by rank and name.
//
// Callers that plan often can keep the [NodeUpdate] of every node and their [Totals]. After a change they call
// [Input.Evaluate] for the changed nodes only, and [Totals.Select] for the next steps.
//
// A [Policy] makes an update slower or leaves out nodes, for example with canaries, a pause or a time window. The
// package rollout/policy contains ready-made policies, which users can also write as YAML.
//
// An [Attempt] adds memory to a policy. A node is reached if the attempt can be the cause of a problem there, and then counts
// for every limit. [Totals.Advance] computes the next [Record], and [Totals.Account] says how far the attempt is. In the code,
// reach.go reads a node, step.go limits its step, and facts.go counts it. blame.go says whether the node is evidence for or
// against the template, with the help of sick.go, tolerate.go and overdue.go. choice.go chooses canaries. analysis.go reads
// verdicts, and pull.go, gate.go and patched.go read the progress of a [Method].
package rollout
