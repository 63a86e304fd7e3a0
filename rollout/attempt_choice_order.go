package rollout

import (
	"cmp"
	"slices"
	"strings"

	"github.com/daemonplan/daemonplan/internal/kube"
)

// This file orders the nodes that a stage can choose.

// canaryClass says how good a canary a node is. The constants are in the usual order, from the best to the worst.
type canaryClass uint8

const (
	startedNode      canaryClass = iota // the node gets the release anyway, so choosing it puts no further node at risk
	brokenNode                          // an earlier release has broken its pod, so it has nothing to lose
	ordinaryNode                        // nothing speaks for or against the node
	unreadyNode                         // its stable pod is not ready, so it can turn out to be sick
	lastFailureNode                     // the last release failed there, and the node can have been the cause
	sickNode                            // a failure there is excused, so it cannot show that the release is bad
	unlistedSickNode                    // Record.Sick is full, so a failure there would count against a good release
	newNode                             // it joined after the stage opened, has tested no upgrade, and can soon be removed again
	deletedNode                         // it is being deleted, and will probably end before its bake does
	numClasses
)

// classOrder lists all classes, from the first choice to the last.
type classOrder [numClasses]canaryClass

// canaryOrder returns the usual order, or one of its two exceptions.
func (a *advance) canaryOrder() classOrder {
	switch {
	case a.budgetIsFull() && a.attempt.Rules.Tolerate == nil, a.hasRefusedCreate():
		// No working node could update, because sick nodes use the budget or a create is refused. The release must heal the others first.
		return classOrder{startedNode, sickNode, unlistedSickNode, unreadyNode, brokenNode, ordinaryNode, lastFailureNode, newNode, deletedNode}
	case a.avoidsBrokenNodes():
		return classOrder{startedNode, ordinaryNode, brokenNode, unreadyNode, lastFailureNode, sickNode, unlistedSickNode, newNode, deletedNode}
	}
	return classOrder{startedNode, brokenNode, ordinaryNode, unreadyNode, lastFailureNode, sickNode, unlistedSickNode, newNode, deletedNode}
}

// avoidsBrokenNodes reports whether working nodes come before broken ones. If the node itself makes each new pod crash,
// that rejects a good release on a canary, but is tolerated later.
func (a *advance) avoidsBrokenNodes() bool {
	switch {
	case a.budgetIsFull(): // a broken node must get the release before any other can
		return false
	case a.nodes.count(nodesNeedingHotfix) >= a.in.budget(): // their next crash fills the budget
		return false
	}
	return a.attempt.Rules.Tolerate != nil && a.tolerance() > 0
}

// placesOf returns the places of the classes of a node. The first row that matches decides, and further ones break ties.
// A new node that has started has the classes newNode, startedNode and ordinaryNode. It comes last, but before other new nodes.
// A doubt about the node takes precedence over its broken pod, because a canary must show something about the release.
// Each list ends with ordinaryNode, so the unused places never decide.
func (a *advance) placesOf(o *classOrder, n *policyResult) (places [numClasses]uint8) {
	// A node that needs the hotfix counts as broken, even between two crashes.
	needsHotfix := n.isIn(nodesNeedingHotfix)
	getsHotfixFirst := needsHotfix && o.placeOf(brokenNode) < o.placeOf(ordinaryNode)
	matched := 0
	for _, row := range [...]struct {
		class   canaryClass
		matches bool
	}{
		{startedNode, n.isIn(flappingSpares) || n.isIn(flappingMembers)}, // it would get the release before any other canary
		{deletedNode, n.merits.isBeingDeleted},
		{newNode, n.merits.isNew},
		{startedNode, n.merits.started},
		{startedNode, n.isIn(unavailableSuspects) && a.budgetIsFull()}, // no working node can update before it
		{sickNode, n.entries[inSick] == stays},
		{unlistedSickNode, n.entries[inSick] == joins},
		{lastFailureNode, n.merits.failedBefore && !getsHotfixFirst},
		{unreadyNode, n.merits.stablePodNotReady},
		{brokenNode, n.isIn(brokenOldPods) || needsHotfix},
		{ordinaryNode, true},
	} {
		if row.matches {
			places[matched] = o.placeOf(row.class)
			matched++
		}
	}
	return places
}

func (o *classOrder) placeOf(class canaryClass) uint8 { return uint8(slices.Index(o[:], class)) }

// candidate is a node with the places of its classes in the order.
type candidate struct {
	*policyResult
	places [numClasses]uint8
}

// best returns the matching nodes by pool, with the best members first.
func (a *advance) best(matches func(candidacy) bool) map[Digest][]*policyResult {
	order := a.canaryOrder()
	nodes := a.with(func(n *answers) bool { return matches(n.candidacy) })
	candidates := make([]candidate, len(nodes))
	for i, n := range nodes {
		candidates[i] = candidate{n, a.placesOf(&order, n)}
	}
	slices.SortFunc(candidates, func(x, y candidate) int {
		return cmp.Or(
			slices.Compare(x.places[:], y.places[:]),
			cmp.Compare(x.terms.Rank, y.terms.Rank),           // the user wants earlier waves to take the risk
			cmp.Compare(x.merits.restarts, y.merits.restarts), // a node on which the daemon crashes now and then would fail any release
			strings.Compare(x.name, y.name),                   // equal snapshots must give equal plans
		)
	})
	byPool := map[Digest][]*policyResult{}
	for _, c := range candidates {
		byPool[c.pool] = append(byPool[c.pool], c.policyResult)
	}
	return byPool
}

// merits are the facts about a node that only the order of canaries needs.
type merits struct {
	isBeingDeleted    bool
	isNew             bool
	started           bool
	failedBefore      bool
	mayRecover        bool
	stablePodNotReady bool  // although the node is ready
	restarts          int32 // of the outdated pod
}

func (s *weighed) merits() merits {
	if !s.stage.chooses() {
		return merits{}
	}
	m := merits{isBeingDeleted: s.isBeingDeleted(), isNew: s.joinedInStage(), started: s.hasStarted(), failedBefore: s.failedBefore()}
	if s.outdated == nil {
		return m
	}
	m.mayRecover = s.mayRecover()
	m.stablePodNotReady = s.works() && !s.outdated.ready() && s.hasStableHash(s.outdated)
	if !s.sick { // among sick nodes, few restarts are no good sign, because a pod that never started has none
		m.restarts = restartsOf(s.outdated.Object)
	}
	return m
}

// failedBefore reports whether the last release failed on the node.
func (s *observed) failedBefore() bool { return slices.Contains(s.attempt.Record.UndoneOn, s.Name) }

// needsHotfix reports whether the node still has the pod with which the last release failed there, as it does with steering.
// It is false if the node itself can have kept that pod from starting, for example with broken registry credentials.
func (s *observed) needsHotfix() bool {
	if !s.failedBefore() || s.outdated == nil || s.hasStableHash(s.outdated) {
		return false
	}
	switch pod := s.outdated.Object; {
	case hasRun(pod), hasWrongImage(pod): // the failure points at that release
		return true
	case kube.NodeProblem(pod) != "": // such as a full disk
		return false
	default:
		return !waitsToStart(pod)
	}
}
