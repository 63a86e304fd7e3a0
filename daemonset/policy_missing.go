package daemonset

import (
	"slices"
	"time"

	"github.com/daemonplan/daemonplan/internal/pulls"
	"github.com/daemonplan/daemonplan/internal/recordmarks"
	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/rollout"
)

// This file is about nodes that lack their pod for long. Package rollout finds all other sick nodes by their pods.

// withFullNodes adds to Record.Sick the nodes that have no stable pod because none fits.
func (a *attempt) withFullNodes(r *rollout.Record) []rollout.Digest {
	sick := slices.Clone(r.Sick)
	for _, n := range a.withoutStablePod(r) {
		if n.decision == placement.Suspend && rollout.Outage(n.obj) == nil {
			sick = append(sick, rollout.DigestOf(n.name))
		}
	}
	slices.Sort(sick)
	return slices.Compact(sick)
}

// maxMissing leaves half of Record.Awaited to the nodes that lose their pod during the attempt.
const maxMissing = 100

// findMissing returns Record.Awaited for a new attempt: the nodes that lack their pod, although no release has taken it.
// Only their next minute shows whether the create keeps failing, or the pod was deleted a moment ago.
func (a *attempt) findMissing(r *rollout.Record) map[string]time.Time {
	if r.Stable == "" || recordmarks.IsUnstored(r.Started) { // nothing came before this attempt
		return nil
	}
	var missing map[string]time.Time
	canBeDamage := a.releaseCanHaveTakenPods(r)
	for _, n := range a.withoutStablePod(r) {
		joinedLater := n.obj.CreationTimestamp.After(r.Started)
		if len(missing) == maxMissing || joinedLater || canBeDamage && !awaitedBefore(&a.records.newest, n.name) {
			continue
		}
		if missing == nil {
			missing = map[string]time.Time{}
		}
		missing[n.name] = recordmarks.MissingBefore(r.Started)
	}
	return missing
}

// awaitedBefore reports whether a node has been without its pod since before the attempt of a record.
func awaitedBefore(r *rollout.Record, node string) bool {
	return recordmarks.WasMissingBefore(r.Awaited, node, r.Started)
}

// releaseCanHaveTakenPods reports whether an unfinished release can have deleted pods before a new attempt. Excusing their nodes
// would let each release whose pods are refused take the daemon from another node.
func (a *attempt) releaseCanHaveTakenPods(r *rollout.Record) bool {
	switch last := &a.records.newest; {
	case a.now.Sub(r.Started) >= pulls.Grace: // this release has run without a policy, or has lost its record
		return true
	case a.records.holder == nil || a.wasUnwatched(): // only the pods can show an earlier update
		return a.hasPod(func(p *pod) bool { return hashOf(p.obj.Labels) != r.Stable })
	case last.Stable == "": // a first install replaces no pod
		return false
	case last.Undoing: // a trusted template gets no pod there either, and findSuspects keeps these nodes in the budget
		return false
	default:
		return last.Stable != a.records.hash
	}
}

// withoutStablePod returns the nodes that should have had a pod before a new attempt, and have none. They are in order of name.
func (a *attempt) withoutStablePod(r *rollout.Record) []*node {
	var nodes []*node
	for _, n := range a.nodes {
		if n.needsPod() {
			nodes = append(nodes, n)
		}
	}
	if len(nodes) == 0 {
		return nil
	}
	slices.SortFunc(nodes, compareNodes)
	stable := a.readStable(r.Stable).matcher
	if stable == nil || r.Undoing {
		return nodes
	}
	// A node that only the new template selects has never lacked a stable pod.
	return slices.DeleteFunc(nodes, func(n *node) bool { return !stable.Decide(n.obj).ShouldRun() })
}

// updatesWithout is true for a node whose create can fail for ever: the update leaves it out, or it has lacked its pod for long.
func (a *attempt) updatesWithout(n *node) bool {
	if len(n.pods) > 0 {
		return false
	}
	r := &a.state.Record
	since, awaited := r.Awaited[n.name]
	patience := a.deadline()
	if awaitedBefore(r, n.name) { // as in package rollout, whose timer therefore covers this time
		since, patience = r.Started, min(pulls.Grace, patience)
	}
	return n.outcome.update.Terms().Exempt || awaited && !a.now.Before(since.Add(patience))
}

// needsPod reports whether the node should run a pod, and has none at all.
func (n *node) needsPod() bool { return len(n.pods) == 0 && n.decision.ShouldRun() }
