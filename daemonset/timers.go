package daemonset

import "time"

// timer says when the outcome of a node changes by itself. Zero means never.
type timer struct {
	change  time.Time // for Plan.NextChange
	recheck time.Time // for Rollout.Recheck
	broken  time.Time // recheck, if an outdated pod becomes broken then; this changes pods only if the update can run
}

func (t timer) first() time.Time { return earlier(t.change, t.recheck) }

func (t timer) and(o timer) timer {
	return timer{earlier(t.change, o.change), earlier(t.recheck, o.recheck), earlier(t.broken, o.broken)}
}

// timers contains the nodes with a timer, so that a plan need not visit the others.
type timers struct {
	nodes []*node // each node knows its index
	next  timer   // the earliest times of the nodes, after refresh
	stale bool    // whether next can be too early
}

func (t *timers) set(n *node, to timer) {
	old := n.timer
	moves := func(from, to, next time.Time) bool { return !from.IsZero() && from.Equal(next) && !from.Equal(to) }
	t.stale = t.stale || moves(old.change, to.change, t.next.change) || moves(old.recheck, to.recheck, t.next.recheck) ||
		moves(old.broken, to.broken, t.next.broken)
	n.timer, t.next = to, t.next.and(to)
	switch had, has := !old.first().IsZero(), !to.first().IsZero(); {
	case has && !had:
		n.timerIndex, t.nodes = len(t.nodes), append(t.nodes, n)
	case had && !has:
		last := t.nodes[len(t.nodes)-1]
		last.timerIndex, t.nodes[n.timerIndex] = n.timerIndex, last
		t.nodes = t.nodes[:len(t.nodes)-1]
	}
}

func (t *timers) refresh() {
	if !t.stale {
		return
	}
	t.next, t.stale = timer{}, false
	for _, n := range t.nodes {
		t.next = t.next.and(n.timer)
	}
}

// timerOf returns when a pod becomes available or broken, a backoff ends, or the terms of the policy change.
func (e *evaluator) timerOf(n *node) timer {
	u := &n.outcome.update
	t := timer{change: u.Terms().Until, recheck: u.Recheck()}
	if !t.change.After(e.now) { // a policy can return any time
		t.change = time.Time{}
	}
	switch {
	case !e.updating:
		t = timer{recheck: t.first()}
	case e.attempt.Rules.LimitDamage && n.hasOutdatedPod():
		t.broken = t.recheck
	case e.attempt.Rules.MaxFailed != nil: // the recheck can stop or continue the update
		t = timer{change: t.first()}
	}
	if n.outcome.wait != nil {
		t.change = earlier(t.change, n.outcome.wait.until)
	}
	for i := range n.pods {
		t.change = earlier(t.change, n.pods[i].availableAt)
	}
	return t
}
