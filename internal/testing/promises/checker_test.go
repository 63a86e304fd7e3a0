package promises_test

import (
	"maps"
	"slices"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/daemonplan/daemonplan/daemonset"
)

// checker checks the promises. No program can act on what it cannot know, so the checker sees the cache and all writes of the program.
//
// The status claims that a stage has passed, or that a revision is stable. The checker accepts such a claim only with evidence from
// nodes and pods, and then holds the program to it.
type checker struct {
	*setup
	*report
	cache            *store
	byHash           map[string]*template
	known            map[string]*node // including removed nodes
	created, deleted []*pod           // writes that the cache does not show yet
	patched          []*pod
	tokens           map[string]daemonset.Revision // the attempt for which each request was made
	askOutdated      func() []string               // returns the pods that the program calls outdated

	memory
	ledgers map[string]ledger // by revision
	saved   memory            // a program cannot remember what it saw in a sync whose record was refused

	*pullHistory
	pullHistories map[daemonset.Revision]*pullHistory

	// These fields only count cases.
	lastOrder                    order
	lastTemplate, rolledBackFrom *template

	// These fields describe the running sync.
	*rules
	now         int
	current     *template          // that the pods must get
	isRejected  bool               // the template of the DaemonSet is rejected
	returns     bool               // the pods return from it to the stable revision
	account     *daemonset.Rollout // nil between syncs
	sites       []*site
	retriedPods []*pod // these count as outdated, although they have the current template
	halted      bool   // the status says that no policy applies now
	unrecorded  bool   // the write of the record failed
	podWrites   int
	replaces    *site // on which the last write has replaced the outdated pod
}

type memory struct {
	onceStable []string
	sick       sickness
	ledger
	attempt
}

type attempt struct {
	revision     daemonset.Revision
	start, began int // the program can take any time between these as the start
	opened       int
	wayBack      bool
	wasStable    bool // a late order has rejected the revision
	waited       bool // a node has kept its old pod while the status asked for the approval
	firstRecord  bool // the revision had no record, so nothing shows that its approval was used
	knownStages  []stage
	passed       int
	mostNodes    int            // the largest number of counted nodes
	formerSize   int            // how many members the stages could choose before they changed
	fewOldNodes  bool           // the stages have changed, so a new node can be a member already
	newPools     []string       // at some time, only new nodes could be their canaries
	touched      []string       // nodes on which the update has started
	victims      []string       // nodes that lost a working pod as members of a stage with a size
	failed       []string       // nodes that the program must remember
	blamed       []string       // nodes that it can remember
	outages      []int          // when nodes went down together
	withoutPod   map[string]int // since when

	turns             map[string]int // since when nodes are known to have their turn
	stage, stageSince int            // of the status
	hadNoStages       bool           // in the last sync

	retry

	disturbance   disturbance
	waitedForPods bool // the status has said so

	emptySince       map[string]int // by node without any pod
	unsteadySince    map[string]int // by updated pod, from a moment at which it was ready again
	unavailableSince map[string]int // by outdated pod, from a moment at which it was ready

	tolerated       []string
	named           []string // the status has named these as tolerated, and they still are
	toleratedBefore int      // the number in the last status

	met         []string // all nodes of this attempt
	hasBaked    []string // nodes that have baked while the approval was missing
	approvable  []string // the same, and the status asked for the approval
	unharmed    []string // these were sick when they were last seen
	replaceable []string // another member can have taken the place of these
	restaged    bool     // the first stage has opened again
}

func (k *checker) beginSync(now int, plan *daemonset.Plan) {
	revision, account := plan.Revision, plan.Rollout
	k.now, k.account, k.rules = now, account, k.cache.spec.rules
	k.saved, k.unrecorded, k.podWrites = k.memory, false, 0
	k.halted = k.says("SpecNotObserved", "UnreadableRecord")
	if k.log != nil {
		k.logf("%d:%02d %v/%d stable=%s paused=%t %+v\n    %s", now/minute, now%minute, *k.cache.spec.template, revision.Number,
			account.Stable, k.cache.spec.paused, account.Account, account.Message)
	}
	k.followRejections(revision)
	k.followRetry(plan)
	k.findPullHistory(revision)
	k.findSites(revision)
	if k.log != nil {
		k.logf("    %v %+v", k.sites, k.ledger)
	}
	k.saw(string(account.Phase), true)
	k.checkRejection(plan)
	k.check(k.halted || !isUnreadable(k.cache.revision(revision.Name)), "an unreadable record is not reported")
	switch {
	case k.halted:
		return
	case k.noRecord:
		k.attempt, k.sick = attempt{revision: revision, start: longAgo, began: longAgo, wayBack: account.WayBack}, sickness{}
		k.followBlame()
	default:
		k.followAttempt(revision)
		k.checkStages()
		k.checkFailures()
		k.followBaked()
	}
	k.checkBlame()
	k.checkOutage()
	k.checkNames()
	k.checkDeadEnds()
	k.checkComplete()
	k.checkAdvice()
	k.checkMethods(plan)
	if !k.noRecord {
		k.followRollback()
	}
}

func (k *checker) endSync(err error, stored *appsv1.DaemonSetStatus) {
	if k.account == nil {
		return
	}
	if err == nil && !k.halted && !k.noRecord {
		k.checkRepairs()
	}
	if err == nil {
		k.checkStoredStatus(stored)
	}
	if k.saw("a refused record", k.unrecorded) || k.halted {
		k.memory = k.saved
	} else {
		k.number = k.revision.Number
		k.ledgers[k.revision.Name] = k.ledger
	}
	k.account = nil
}

func (k *checker) says(phases ...string) bool {
	return slices.Contains(phases, phaseOfPods(k.account))
}

// followAttempt notices a new attempt. The loss of the record also begins one.
func (k *checker) followAttempt(revision daemonset.Revision) {
	lost := k.saw("a lost record", k.hasLostRecord())
	gap := lost || revision != k.revision && (k.stable == "" || revision.Number > k.revision.Number+1)
	if lost || revision != k.revision {
		stored := k.cache.revision(revision.Name)
		k.attempt = attempt{revision: revision, began: k.now, opened: k.now, stageSince: k.now, firstRecord: !hasRecord(stored)}
		if stored != nil && k.firstRecord {
			k.opened = int(stored.CreationTimestamp.Sub(noon).Seconds())
		}
		if k.start = k.opened; k.account.WayBack { // a late order can still open a stage
			k.opened = k.now
		}
	}
	if gap {
		k.guessStable()
	}
	if lost {
		k.sick.sure, k.sick.possible = nil, k.sick.ever
		k.sick.suspects = slices.Collect(maps.Keys(k.known)) // an older record can be that of an undo
	}
	k.followBlame()
	k.checkStable()
	k.checkWayBack()
	k.mostNodes = max(k.mostNodes, count(k.sites, k.counted))
	for _, s := range k.sites {
		if s.updated != nil {
			k.touched = with(k.touched, s.name)
		}
	}
}

func (k *checker) followBlame() {
	k.followTurns()
	k.followMissingPods()
	k.followOldPods()
	k.followOutages()
	k.followDisturbance()
	k.followSickness()
	k.followTolerated()
	k.followUnsteadyPods()
}

func (k *checker) approved() bool {
	s := k.cache.spec
	return !k.manual || s.approvedFor == k.revision.Number || k.firstRecord && s.approval == k.revision.Hash
}

// knowsStages reports whether the stages are unchanged. Only their members matter.
func (k *checker) knowsStages() bool {
	return slices.EqualFunc(k.stages, k.knownStages, func(a, b stage) bool { a.step, a.canary = b.step, b.canary; return a == b })
}

func (k *checker) checkStages() {
	if k.wayBack {
		return
	}
	if !k.knowsStages() {
		k.saw("changed stages", k.passed > 0)
		k.fewOldNodes, k.restaged = k.fewOldNodes || k.knownStages != nil, k.knownStages != nil
		for _, st := range k.knownStages[:min(k.passed+1, len(k.knownStages))] {
			k.formerSize = max(k.formerSize, st.size.of(k.mostNodes)*len(k.pools(st)))
		}
		k.knownStages, k.passed, k.victims = k.stages, 0, nil
	}
	claim := len(k.stages)
	if k.account.Stage > 0 {
		claim = k.account.Stage - 1
	}
	if !k.approved() {
		k.saw("a used approval", k.cache.spec.approval == k.revision.Hash && k.says("AwaitingApproval"))
		k.check(claim == 0, "3: a stage has passed without an approval for this attempt")
		k.passed, k.restaged = 0, k.restaged || k.passed > 0
	}
	if k.wasStable { // a stable revision does not show which stages have passed
		k.passed, k.wasStable = claim, false
	}
	k.followNewPools()
	k.check(claim >= k.passed, "3: a passed stage is open again")
	for ; k.passed < claim; k.passed, k.opened = k.passed+1, k.now {
		k.check(!k.mustWait(), "3: a stage passes while old pods fail")
		k.checkEvidence(k.stages[k.passed])
		// If the user opens the stage again, the members that it has already replaced no longer count.
		k.victims = filter(k.victims, func(name string) bool { return k.site(name).node != nil })
	}
}

func (k *checker) checkEvidence(st stage) {
	k.saw("a later stage passes", k.passed > 0)
	k.check(count(k.sites, k.fails) == 0, "3: a stage passes while a node fails")
	baked := filter(k.sites, func(s *site) bool { return k.baked(s) && (st.wave == "" || s.inWave(st.wave)) })
	k.check(len(baked) > 0 || k.passed > 0, "3: the first stage passes without a baked pod")
	if st.wave == "" {
		k.checkPools(st)
		return
	}
	k.checkWave(st, len(baked))
}

// checkWave accepts a flapping member within tolerateFailed. If it is available, it is tolerated only until the wave has passed, so
// that no status names it.
func (k *checker) checkWave(st stage, baked int) {
	flapping := 0
	for _, s := range filter(k.sites, func(s *site) bool {
		return s.inWave(st.wave) && (k.candidate(s) || k.reached(s)) && !k.excused(s) && !k.updatesLast(s)
	}) {
		if k.baked(s) || k.joined(s) && s.outdated == nil && baked > 0 {
			continue
		}
		flapping++
		k.check(!st.canary && k.done(s) && k.canFlap(s) && k.account.Tolerated+flapping <= k.tolerance(), "3: a wave passes before a member has baked")
	}
}

// checkPools checks that each pool has its baked pods. Without perLabel, all nodes are one pool.
func (k *checker) checkPools(st stage) {
	pools := k.pools(st)
	k.saw("a stage with several pools passes", len(pools) > 1)
	for _, pool := range pools {
		sites := filter(k.sites, func(s *site) bool { return s.node != nil && s.node.poolIn(st) == pool })
		desired := count(sites, func(s *site) bool { return k.current.mayStartOn(s.node) })
		working := count(sites, func(s *site) bool {
			return k.candidate(s) && !k.excused(s) && !k.canToleratePull(s) && (st.perLabel == "" || !k.maySick(s))
		})
		k.saw("a pool without a working node", working == 0 && desired > 0 && st.perLabel != "")
		k.check(count(sites, k.baked) >= min(st.size.of(desired), working), "3: a stage passes with too few baked pods")
		onlyNew := k.fewOldNodes || slices.Contains(k.newPools, pool)
		tested := k.passed > 0 || count(sites, func(s *site) bool { return k.baked(s) && !k.joined(s) }) > 0
		k.saw("only a new canary beside a tolerated node", !tested && count(sites, k.baked) > 0 && count(sites, k.isTolerated) > 0)
		k.check(tested || onlyNew, "3: only new nodes have tested the revision")
	}
}

func (k *checker) followNewPools() {
	if len(k.stages) == 0 {
		return
	}
	for _, pool := range k.pools(k.stages[0]) {
		if !slices.ContainsFunc(k.sites, func(s *site) bool {
			cannotPull := s.pull != nil && s.pull.state == rejected || k.canToleratePull(s) // a canary then chooses another node
			return k.candidate(s) && s.node.poolIn(k.stages[0]) == pool && !s.node.held && !k.joined(s) && !k.maySick(s) && !k.isTolerated(s) && !cannotPull
		}) {
			k.newPools = with(k.newPools, pool)
		}
	}
}

// pools returns the pools of all nodes that this attempt has met.
func (k *checker) pools(st stage) (pools []string) {
	for _, n := range k.cache.nodes {
		pools = with(pools, n.poolIn(st))
	}
	for _, name := range k.met {
		if n := k.known[name]; n != nil {
			pools = with(pools, n.poolIn(st))
		}
	}
	return pools
}
