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

// queueKey identifies the nodes that share one number of allowed steps in rollout.Totals.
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
	l.managed.change(n, before.changesPods(), after.changesPods())
	l.podOnMissing.change(n, before.podOnMissing, after.podOnMissing)
	l.lacksPod.change(n, before.lacksPod, after.lacksPod)
	var oldBuffer, newBuffer [1]queueKey
	oldKeys, newKeys := appendKeys(oldBuffer[:0], &before.update), appendKeys(newBuffer[:0], &after.update)
	if slices.Equal(oldKeys, newKeys) {
		return
	}
	for _, key := range oldKeys {
		i := l.queueFor(key)
		if l.queues[i].nodes.remove(n); len(l.queues[i].nodes) == 0 {
			l.queues = slices.Delete(l.queues, i, i+1)
		}
	}
	for _, key := range newKeys {
		i := l.queueFor(key)
		l.queues[i].nodes.add(n)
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

// queueFor returns the index of a queue. It adds the queue if there is none.
func (l *lists) queueFor(key queueKey) int {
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

// nodeSet is a set of nodes in order of name. Changes in that order are fastest.
type nodeSet []*node

// add adds a node that the set lacks.
func (s *nodeSet) add(n *node) {
	if last := len(*s) - 1; last < 0 || (*s)[last].name < n.name {
		*s = append(*s, n)
		return
	}
	i, _ := slices.BinarySearchFunc(*s, n, compareNodes)
	*s = slices.Insert(*s, i, n)
}

// remove removes a node that the set contains.
func (s *nodeSet) remove(n *node) {
	if set := *s; set[0] == n {
		set[0], *s = nil, set[1:]
		return
	}
	i, _ := slices.BinarySearchFunc(*s, n, compareNodes)
	*s = slices.Delete(*s, i, i+1)
}

// change adds or removes a node if it was a member and no longer is, or the reverse.
func (s *nodeSet) change(n *node, was, is bool) { //nolint:revive // facts about the node
	if is && !was {
		s.add(n)
	} else if was && !is {
		s.remove(n)
	}
}

func compareNodes(a, b *node) int { return strings.Compare(a.name, b.name) }
