// Package rollout chooses the nodes that a rolling update changes next.
//
// Most users import it to write a [Policy], and let package daemonset do the planning. This policy updates one canary first,
// and busy nodes last:
//
//	busyLast := func(node *corev1.Node, _ []rollout.Pod, _ time.Time) rollout.Terms {
//		if node.Labels["busy"] == "true" {
//			return rollout.Terms{Rank: 1}
//		}
//		return rollout.Terms{}
//	}
//	p := rollout.All(policy.Canary(1), rollout.Policy{Node: rollout.WithoutRecord(busyLast)})
//	plan, err := daemonset.Compute(snapshot, daemonset.Options{Policy: policy.ForAll(p)})
//
// The package rollout/policy has the ready-made policies, which users can also write as YAML.
//
// # Names that you need
//
//   - To write a policy: [Policy], [All] and [WithoutRecord]. One function of a policy gets each [Pod] of a node, and returns its
//     [Terms]. The other gets the [Progress] of the whole update, and returns its [Pace]; [AllNodes] pauses it.
//   - To read the rollout status in a plan: [Account], [NodeGroup], [Phase] and [Reason].
//   - To give verdicts or act as a gate: [PassedLabel], [FailedLabel] and [RequestLabel].
//   - To update a workload that is no DaemonSet: [Decide], with [Input], [Node], [Result] and the types of their fields.
//     [BudgetFor] and [HealthOf] help to fill the input. Decide stores nothing between calls.
//
// Without a policy, the rules are those of Kubernetes v1.37.2, and [EmulatedVersion] selects older ones. Kubernetes chooses among
// equal nodes at random, and this package by rank and name.
//
// # Names that only the engine needs
//
// These names are exported for the other packages of this library. They stay compatible, but you can ignore them:
//
//   - [NodeUpdate], [Totals], [Step] and [Limit] let a sync evaluate only the nodes that have changed.
//   - [Rules] and its parts contain what the ready-made policies ask for.
//   - [Attempt], [Record] and [Digest] are the memory of a rollout. Most policies need at most [Attempt.IsWayBack],
//     which is true in an undo, and once the revision is stable.
//   - [Patch], [PullState], and functions such as [BrokenAt] and [Outage] read the status of pods and nodes.
//
// To change this package, begin with docs/architecture.md in the repository.
package rollout
