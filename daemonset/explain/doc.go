// Package explain describes plans for administrators. For each node, it says whether the node is eligible, what
// prevents a pod, how to resolve this, and what happens next.
//
// [Nodes] explains every node, and [Grouped] combines equal explanations. [AddedNode] explains a node that does not
// exist yet. [OfReason], [OfCode] and [OfPhase] return the sentences for each reason, finding and phase.
//
// Explanations are texts for people. Programs should read the fields of the plan, which contain the same facts. All
// functions are pure, and their results share no memory with the inputs.
package explain
