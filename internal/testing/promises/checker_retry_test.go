package promises_test

import (
	"slices"

	"github.com/daemonplan/daemonplan/daemonset"
)

// A retry replaces the pods that have failed, although they have the current template. The checker accepts that only for a pod that
// had a problem at the retry, and then treats it like any outdated pod.

// retry describes how an attempt has continued after a rejection.
type retry struct {
	retried       bool
	retriedAt     int      // the last time
	blamedAtRetry []string // nodes
	retriedPulls  []string // pull pods from before it, which the program has given up
}

// outdatedPods asks the node reports, which the plan of a Planner lacks. Removed nodes need a report too.
func (p *program) outdatedPods() (names []string) {
	s := daemonset.Snapshot{Objects: p.cache.objects(), Now: at(p.now).Time}
	for name, n := range p.checker.known {
		if p.cache.node(name) == nil {
			s.Objects.Nodes = append(s.Objects.Nodes, n.object)
		}
	}
	for _, n := range must(daemonset.Compute(s, daemonset.Options{Owner: p.owner, Policy: p.policyOf, Steer: p.steers, NoRecord: p.noRecord})).Nodes {
		for _, report := range filter(n.Pods, func(r daemonset.PodReport) bool { return !r.Updated }) {
			names = append(names, report.Ref.Name)
		}
	}
	return names
}

// beginRetry lets the attempt continue after a rejection.
func (k *checker) beginRetry() {
	k.saw("a retry that forgets failed nodes", k.failed != nil)
	k.retried, k.retriedAt, k.failed = true, k.now, nil
	k.blamedAtRetry = slices.Concat(k.blamedAtRetry, k.blamed)
}

// followRetry finds the pods and the pull pods that no longer count against the template.
func (k *checker) followRetry(plan *daemonset.Plan) {
	if k.retriedPods = nil; !k.retried {
		return
	}
	outdated := k.askOutdated()
	k.retriedPods = filter(k.cache.pods, func(p *pod) bool { return p.template == k.current && slices.Contains(outdated, p.name) })
	for _, p := range k.retriedPods {
		hadProblem := !p.ready && p.since <= k.retriedAt || p.created <= k.retriedAt && slices.Contains(k.blamedAtRetry, p.node)
		k.check(k.halted || hadProblem, "a retry replaces a pod that had no problem")
	}
	for _, p := range filter(k.cache.pulls, func(p *pull) bool { return p.created <= k.retriedAt && p.state != pulled && p.state != rejected }) {
		if slices.ContainsFunc(plan.Deletes, func(d daemonset.PodDelete) bool { return d.Pod.UID == p.object.UID }) {
			k.retriedPulls = with(k.retriedPulls, p.object.Name)
		}
	}
}

func (k *checker) isUpdated(p *pod) bool {
	return p.template == k.current && !slices.Contains(k.retriedPods, p)
}
