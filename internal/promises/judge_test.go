package promises_test

import (
	"slices"

	"github.com/daemonplan/daemonplan/daemonset"
)

// judge checks the promises. No program can act on what it cannot know, so the judge sees the cache and all writes of the program.
//
// The status claims that a stage has passed, or that a revision is stable. The judge accepts such a claim only with evidence from
// nodes and pods, and then holds the program to it.
type judge struct {
	*setup
	*report
	cache            *store
	byHash           map[string]*template
	created, deleted []*pod // writes that the cache does not show yet

	memory
	saved memory // a program cannot remember what it saw in a sync whose record was refused

	// These fields describe the running sync.
	*rules
	now        int
	current    *template
	account    *daemonset.Rollout // nil between syncs
	sites      []*site
	halted     bool // the status says that no policy applies now
	unrecorded bool // the write of the record failed
	podWrites  int
}

type memory struct {
	stable, previous string
	onceStable       []string
	previousUnknown  bool // a record was lost
	attempt
}

type attempt struct {
	revision      daemonset.Revision
	began, opened int
	wayBack       bool
	firstRecord   bool // the revision had no record, so nothing shows that its approval was used
	knownStages   []stage
	passed        int
	mostNodes     int      // the largest number of counted nodes
	fewOldNodes   bool     // at some time, only new nodes could be canaries
	touched       []string // nodes on which the update has started
	victims       []string // nodes that lost a working pod as members of a stage with a size
	failed        []string
}

func (j *judge) beginSync(now int, revision daemonset.Revision, account *daemonset.Rollout) {
	j.now, j.account, j.rules, j.current = now, account, j.cache.spec.rules, j.cache.spec.template
	j.saved, j.unrecorded, j.podWrites = j.memory, false, 0
	j.findSites()
	if j.log != nil {
		j.logf("%d:%02d %v/%d stable=%s paused=%t %+v\n    %v", now/minute, now%minute, *j.current, revision.Number, account.Stable, j.cache.spec.paused, account.Account, j.sites)
	}
	j.saw(string(account.Phase), true)
	j.halted = j.says("SpecNotObserved", "UnreadableRecord")
	j.check(j.halted || !isUnreadable(j.cache.revision(revision.Name)), "an unreadable record is not reported")
	switch {
	case j.halted:
		return
	case j.noRecord:
		j.attempt = attempt{began: longAgo, wayBack: account.WayBack}
	default:
		j.followAttempt(revision)
		j.checkStages()
		j.checkFailures()
	}
	j.checkComplete()
}

func (j *judge) endSync(err error) {
	if j.account == nil {
		return
	}
	if err == nil && !j.halted && !j.noRecord {
		j.checkRepairs()
	}
	if j.saw("a refused record", j.unrecorded) {
		j.memory = j.saved
	}
	j.account = nil
}

func (j *judge) says(phases ...string) bool { return slices.Contains(phases, string(j.account.Phase)) }

// followAttempt notices a new attempt. The loss of the record also begins one.
func (j *judge) followAttempt(revision daemonset.Revision) {
	last := j.cache.revision(j.revision.Name)
	lost := j.saw("a lost record", j.revision.Name != "" && (!hasRecord(last) || isUnreadable(last)))
	gap := lost || revision != j.revision && (j.stable == "" || revision.Number > j.revision.Number+1)
	if lost || revision != j.revision {
		stored := j.cache.revision(revision.Name)
		j.attempt = attempt{revision: revision, began: j.now, opened: j.now, firstRecord: !hasRecord(stored)}
		if stored != nil && j.firstRecord {
			j.opened = int(stored.CreationTimestamp.Sub(noon).Seconds())
		}
	}
	if gap {
		j.guessStable()
	}
	j.checkStable()
	j.mostNodes = max(j.mostNodes, count(j.sites, j.counted))
	for _, s := range j.sites {
		if s.updated != nil {
			j.touched = with(j.touched, s.name)
		}
	}
}

// guessStable accepts what a program can conclude without a record: a revision that was stable, or that of the oldest pod.
func (j *judge) guessStable() {
	claim := j.account.Stable
	isOldest := func(p *pod) bool {
		return p.hash == claim && count(j.cache.pods, func(o *pod) bool { return o.created < p.created }) == 0
	}
	j.previousUnknown = true
	for _, p := range j.cache.pods {
		if claim == j.revision.Hash { // the guess can have become the previous revision at once
			j.onceStable = with(j.onceStable, p.hash)
		}
	}
	if claim == "" || slices.Contains(j.saved.onceStable, claim) || count(j.cache.pods, isOldest) > 0 {
		j.stable = claim
	}
}

// checkStable checks which revisions are a way back, because those need no stages.
func (j *judge) checkStable() {
	hash, done := j.revision.Hash, count(j.sites, j.done)
	behind := count(j.sites, func(s *site) bool { return s.works() && s.outdated != nil && j.current.mayStartOn(s.node) })
	if j.account.Stable != j.stable {
		j.check(j.account.Stable == hash && behind == 0 && 2*done > j.desired(), "3: a revision becomes stable without evidence")
		if j.previous == hash {
			j.stable = ""
		}
		j.stable, j.previous = hash, j.stable
		j.previousUnknown = j.previousUnknown && slices.Contains(j.onceStable, hash)
	}
	j.check(j.stable == hash || !j.says("Complete") || 2*done <= len(j.sites), "6: a complete revision is not stable")
	j.wayBack = hash == j.stable || hash == j.previous
	if j.previousUnknown && hash != j.stable && slices.Contains(j.onceStable, hash) {
		j.wayBack = j.account.WayBack
	}
	j.onceStable = with(j.onceStable, j.stable)
	j.saw("a return to the previous revision", j.wayBack && hash != j.stable)
	j.check(j.account.WayBack == j.wayBack, "6: the status is wrong about the way back")
	j.check(!j.wayBack || j.account.Stage == 0 && !j.says("AwaitingApproval", "CanaryIncomplete", "PartitionReached"), "6: the way back waits")
}

func (j *judge) approved() bool {
	s := j.cache.spec
	return !j.manual || s.approvedFor == j.revision.Number || j.firstRecord && s.approval == j.revision.Hash
}

func (j *judge) checkStages() {
	if j.wayBack {
		return
	}
	if !slices.Equal(j.stages, j.knownStages) {
		j.saw("changed stages", j.passed > 0)
		j.fewOldNodes = j.fewOldNodes || j.knownStages != nil
		j.knownStages, j.passed, j.victims = j.stages, 0, nil
	}
	claim := len(j.stages)
	if j.account.Stage > 0 {
		claim = j.account.Stage - 1
	}
	if !j.approved() {
		j.saw("a used approval", j.cache.spec.approval == j.revision.Hash && j.says("AwaitingApproval"))
		j.check(claim == 0, "7: a stage has passed without an approval for this attempt")
		j.passed = 0
	}
	j.fewOldNodes = j.fewOldNodes || count(j.sites, func(s *site) bool { return j.candidate(s) && !s.node.held && !j.joined(s) }) == 0
	j.check(claim >= j.passed, "5: a passed stage is open again")
	for ; j.passed < claim; j.passed, j.opened = j.passed+1, j.now {
		j.checkEvidence(j.stages[j.passed])
	}
}

func (j *judge) checkEvidence(st stage) {
	j.saw("a later stage passes", j.passed > 0)
	j.check(count(j.sites, j.fails) == 0, "3: a stage passes while a node fails")
	baked := filter(j.sites, func(s *site) bool { return j.baked(s) && (st.wave == "" || s.inWave(st.wave)) })
	j.check(len(baked) > 0 || j.passed > 0, "3: the first stage passes without a baked pod")
	if st.wave == "" {
		j.check(len(baked) >= min(st.size.of(j.desired()), count(j.sites, j.candidate)), "3: a stage passes with too few baked pods")
		j.check(j.passed > 0 || j.fewOldNodes || count(baked, j.joined) < len(baked), "3: only new nodes have tested the revision")
		return
	}
	for _, s := range filter(j.sites, func(s *site) bool { return s.inWave(st.wave) && (j.candidate(s) || j.reached(s)) }) {
		j.check(j.baked(s) || j.joined(s) && s.outdated == nil && len(baked) > 0, "3: a wave passes before a member has baked")
	}
}

func (j *judge) checkFailures() {
	j.failed = filter(j.failed, func(name string) bool { return !j.done(j.site(name)) })
	for _, s := range filter(j.sites, j.fails) {
		j.failed = with(j.failed, s.name)
		j.saw("a ready pod that crashes", s.updated.ready)
	}
	limit := j.maxFailed
	if j.passed == 0 && len(j.stages) > 0 {
		first := j.stages[0]
		limit = min(limit, max(1, first.size.of(j.mostNodes), count(j.sites, func(s *site) bool { return s.inWave(first.wave) })))
	}
	if limit == 0 || len(j.failed) < limit || j.wayBack {
		j.failed = nil
		return
	}
	j.saw("a removed failed node", count(j.failed, func(name string) bool { return j.site(name).node == nil }) > 0)
	j.check(j.says("TooManyFailed", "Paused", "OutsideWindow", "NoEligibleNodes", "Complete"), "4: the status forgets failed nodes")
}

func (j *judge) checkComplete() {
	if !j.says("Complete") {
		return
	}
	j.check(j.current.pool != "typo" || j.wayBack || count(j.cache.nodes, j.byHash[j.account.Stable].mayStartOn) == 0, "9: Complete without any pod")
	for _, s := range filter(j.sites, func(s *site) bool { return !j.done(s) }) {
		j.check(!j.candidate(s) && !j.reached(s), "9: Complete while a node lacks an available updated pod")
		if j.saw("a node is left out", j.current.mayStayOn(s.node) && len(s.pods) > 0) {
			j.check(slices.Contains(j.account.LeftOut, s.name), "9: the status does not name a node that is left out")
		}
	}
}
