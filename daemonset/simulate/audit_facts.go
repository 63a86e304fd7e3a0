package simulate

// fact is a statement about a node before a plan, which a rule counts.
type fact uint8

const (
	exists fact = iota
	isEligible

	// These facts need an eligible or reached node.
	isDesired
	isOutdated // the update has not started on the node

	// These facts also need a node that counts for the limits.
	isCounted
	isComplete
	isPending
	isUnavailable
	hasFailedTerms
	isCanary
	hasStarted
	usesMaxUnavailable
	usesMaxSurge
	usesPaceBudget // the node is unavailable or has a surge pod
	isDisrupted    // the node is reached, and has no available updated pod
	awaitsResult   // the same, and nothing excuses that
	isHeld
	countsAsFailed

	// These facts are about the first stage that has not passed.
	isFailing
	isBakedMember
	isAwaitedMember // the stage must wait until the node has baked
	isInPool        // the number of the stage applies to the node
	isNeeded        // a stage with a large enough number needs the node
	isSickChoice    // the node is chosen and sick
	takesRoom       // the update has started on the node, which can be a member
	takesRoomAsNew  // the same, and the node joined after the stage opened

	numFacts
)

// facts says which facts are true for a node.
type facts [numFacts]bool

// tally says for how many nodes each fact is true.
type tally [numFacts]int

func (t *tally) add(f *facts, by int) {
	for i, isTrue := range f {
		t[i] += by * toInt(isTrue)
	}
}

// noteFacts sets the facts of a view. The attempt can be nil.
func (a *attempt) noteFacts(v *view) {
	f := &v.facts
	f[exists], f[isEligible], f[isDesired] = !v.removed(), v.eligible, v.wanted || v.reached
	f[isOutdated] = f[isDesired] && !v.hasUpdated() && !v.requested && (v.count.total() > 0 || a.keepsStable())
	if v.counts() {
		v.noteProgress()
		a.noteUse(v)
	}
	if stage := a.nextStage(); stage != nil {
		a.noteMembership(v, stage)
		a.notePool(v, stage)
	}
}

func (v *view) noteProgress() {
	f := &v.facts
	f[isCounted], f[hasStarted] = true, !f[isOutdated]
	f[isComplete], f[isPending] = v.done() && !v.terms.Pending, v.done() && v.terms.Pending
	f[isUnavailable] = !v.available() && !v.spared
	f[hasFailedTerms], f[isCanary] = v.terms.Failed, v.terms.Rank < 0
	f[isHeld], f[countsAsFailed] = v.held, v.failing && !v.excused
}

// noteUse notes the budgets that a node uses.
func (a *attempt) noteUse(v *view) {
	f, isDamaged := &v.facts, a != nil && a.Rules.LimitDamage && v.reached && !v.available()
	f[usesMaxUnavailable] = isDamaged || v.lacksPod()
	f[usesMaxSurge] = isDamaged || v.wanted && v.count.surging()
	f[usesPaceBudget] = f[isUnavailable] || v.count.surging()
	f[isDisrupted] = v.reached && !v.done()
	f[awaitsResult] = f[isDisrupted] && !v.excused
}
