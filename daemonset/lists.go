package daemonset

import (
	"cmp"
	"slices"
	"strings"

	"github.com/daemonplan/daemonplan/rollout"
)

// lists contains the nodes with an outcome that a plan must read, so that it need not visit the other nodes.
type lists struct {
	managed      nodeSet // the manage step creates or deletes pods
	podOnMissing nodeSet // see outcome.podOnMissing
	lacksPod     nodeSet // see outcome.lacksPod
	queues       []queue // by key
}

// queue contains the nodes that need a step of the rolling update, and compete with each other for it.
type queue struct {
	key   queueKey
	nodes nodeSet
}

// queueKey is that for which rollout.Totals allows a number of steps.
type queueKey struct {
	rank  int
	group string
	limit rollout.Limit
}

func queueKeyOf(u *rollout.NodeUpdate) queueKey {
	terms := u.Terms()
	return queueKey{terms.Rank, terms.Group, u.Limit}
}

func (k queueKey) contains(u *rollout.NodeUpdate) bool {
	return u.Step > rollout.StepWait && queueKeyOf(u) == k
}

// move puts a node into the lists for its new outcome.
func (l *lists) move(n *node, before *outcome) {
	after := &n.outcome
	if after.changesPods() != before.changesPods() {
		l.managed.toggle(n)
	}
	if after.podOnMissing != before.podOnMissing {
		l.podOnMissing.toggle(n)
	}
	if after.lacksPod != before.lacksPod {
		l.lacksPod.toggle(n)
	}
	var oldBuffer, newBuffer [1]queueKey
	oldKeys, newKeys := appendKeys(oldBuffer[:0], &before.update), appendKeys(newBuffer[:0], &after.update)
	if !slices.Equal(oldKeys, newKeys) {
		l.toggleIn(oldKeys, n)
		l.toggleIn(newKeys, n)
	}
}

// appendKeys appends the keys of the queues to which a node belongs. Only the rules of Kubernetes v1.12 can give it several.
func appendKeys(keys []queueKey, u *rollout.NodeUpdate) []queueKey {
	for ; u != nil; u = u.More {
		if u.Step <= rollout.StepWait {
			continue
		}
		if key := queueKeyOf(u); !slices.Contains(keys, key) {
			keys = append(keys, key)
		}
	}
	return keys
}

func (l *lists) toggleIn(keys []queueKey, n *node) {
	for _, key := range keys {
		i := l.find(key)
		if l.queues[i].nodes.toggle(n); len(l.queues[i].nodes) == 0 {
			l.queues = slices.Delete(l.queues, i, i+1)
		}
	}
}

// find returns the index of a queue. It adds the queue if there is none.
func (l *lists) find(key queueKey) int {
	if last := len(l.queues) - 1; last >= 0 && l.queues[last].key == key { // usually true
		return last
	}
	i, found := slices.BinarySearchFunc(l.queues, key, func(q queue, key queueKey) int {
		return cmp.Or(cmp.Compare(q.key.rank, key.rank), strings.Compare(q.key.group, key.group), cmp.Compare(q.key.limit, key.limit))
	})
	if !found {
		l.queues = slices.Insert(l.queues, i, queue{key: key})
	}
	return i
}

// nodeSet is a set of nodes in order of name.
type nodeSet []*node

// toggle adds a node, or removes it if the set contains it. That is fastest in order of name.
func (s *nodeSet) toggle(n *node) {
	switch set := *s; {
	case len(set) == 0 || set[len(set)-1].name < n.name:
		*s = append(set, n)
	case set[0] == n:
		set[0], *s = nil, set[1:]
	default:
		if i, found := slices.BinarySearchFunc(set, n, compareNodes); found {
			*s = slices.Delete(set, i, i+1)
		} else {
			*s = slices.Insert(set, i, n)
		}
	}
}

func compareNodes(a, b *node) int { return strings.Compare(a.name, b.name) }
