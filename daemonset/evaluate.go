package daemonset

import (
	"maps"
	"slices"

	"github.com/daemonplan/daemonplan/rollout"
)

// evaluate updates the outcomes of the nodes that changed, and of those that time changed. With a policy, it also advances the
// record. Every plan begins with the stored record, because the write of the last one can have failed.
func (c *cluster) evaluate(s ControllerState) {
	c.setTime(s)
	if c.readsOtherPods() {
		c.readOtherPods()
	}
	if c.rollout.Attempt == nil {
		c.evaluateChanged()
		return
	}
	if !c.records.running || c.resumed.Version == 0 { // a new attempt depends on the pods and the time
		attempt := c.attempt
		attempt.Resume(c.firstRecord())
		c.resumed = attempt.Record
	}
	for record, changed := c.resumed, true; changed; record, changed = c.totals.update.Advance(&c.rollout, c.allUpdates) {
		c.setRecord(record)
		c.evaluateChanged()
	}
}

// setRecord sets the record of the attempt. Each outcome depends on it.
func (c *cluster) setRecord(r rollout.Record) {
	if r.Equal(&c.attempt.Record) {
		return
	}
	if r.Stable != c.attempt.Record.Stable {
		c.stable = c.readStable(r.Stable)
	}
	c.attempt.Record, c.attempt.StableHashes = r, c.stable.hashes
	c.markAllChanged()
}

func (c *cluster) allUpdates(yield func(*rollout.NodeUpdate) bool) {
	for _, n := range c.nodes {
		if !yield(&n.outcome.update) {
			return
		}
	}
}

func (c *cluster) evaluateChanged() {
	c.setUpdateRules()
	changed, unused := c.changed, false
	c.changed = changed[:0] // the loop marks only nodes that it has read
	for _, n := range changed {
		n.changed = false
		c.totals.subtract(&n.outcome)
		n.outcome = c.evaluateNode(n)
		c.totals.add(&n.outcome)
		c.trackBlocked(n)
		if n.outcome.wait != nil { // the wait can depend on the time of the plan
			c.markChanged(n)
		}
		timer := c.timerOf(n)
		c.timers.set(n, &timer)
		unused = unused || n.unused()
	}
	clear(changed[len(c.changed):])
	c.timers.refresh()
	if unused {
		c.nodes = slices.DeleteFunc(c.nodes, (*node).unused)
		maps.DeleteFunc(c.index, func(_ string, n *node) bool { return n.unused() })
	}
}

// setTime sets the time and the backoff of the plan, and marks the nodes whose outcome they can change.
func (c *cluster) setTime(s ControllerState) {
	now := wallTime(s.Now)
	if now.Before(c.now) {
		c.markAllChanged()
	} else if !c.timers.next.first().After(now) {
		for _, t := range c.timers.running {
			if !t.first().After(now) {
				c.markChanged(t.node)
			}
		}
	}
	c.now, c.rollout.Now, c.backoff = now, now, s.Backoff.Sorted()
	for _, entry := range c.backoff { // an entry can be new since the last plan
		if n := c.index[entry.Key.Node]; n != nil {
			c.markChanged(n)
		}
	}
}

// setUpdateRules sets what the outcomes read of the whole cluster. If this changes, it marks all nodes.
func (c *cluster) setUpdateRules() {
	desired := c.rollout.Desired
	c.rollout.Budget = c.ds.budget(max(desired, toInt(c.keepsStable())))
	selectsNodes := desired > 0 // otherwise a percentage in maxSurge is 0
	updating := c.rollout.Attempt != nil && (c.outdated > 0 || c.keepsStable())
	if selectsNodes != c.selectsNodes || updating != c.updating {
		c.selectsNodes, c.updating = selectsNodes, updating
		c.markAllChanged()
	}
}
