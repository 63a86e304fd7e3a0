package promises_test

import (
	"context"
	"maps"
	"math/rand/v2"
	"runtime/debug"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
)

// cases must all occur, or the test proves less than it seems to.
var cases = []string{
	"Complete", "AwaitingApproval", "CanaryIncomplete", "CanariesLost", "NoCanaryNodes", "NoEligibleNodes", "OutsideWindow",
	"PartitionReached", "Paused", "TooManyFailed", "UnreadableRecord", "SpecNotObserved",
	"steering", "steering without a record", "a custom owner", "a custom policy", "an incremental Driver", "a Driver that loads everything",
	"a crash", "a stale cache", "a refused record", "a lost record", "a terminating pod", "a pod of a removed node",
	"a surge pod", "a stable pod", "an added node", "an excluded pod in its turn", "a start with perGroup",
	"a briefly unready pod", "a tainted node in the budget", "a ready pod that crashes", "a removed failed node", "a node is left out",
	"a later stage passes", "changed stages", "a used approval", "a replaced canary", "a broken pod first", "a repair of a node",
	"a rollback", "a return to the previous revision", "a repair on the way back", "a repair outside the window",
	"StillBroken", "ProgressDeadlineExceeded", "the daemon is broken on many nodes", "a sick node that does not fail", "a healed node",
	"a pod in the grace of its node", "a pull that can be retried", "a node in a shared outage", "a node outside the budget",
	"left out: Sick", "left out: Tolerated", "left out: NodeNew", "left out: NodeRemoved", "left out: NodeDown", "left out: Misscheduled",
	"needs help: Sick", "needs help: StuckTerminating", "needs help: Flapping", "needs help: NodeLost", "a removed tolerated node",
	"Complete with a Sick node", "Complete with a Tolerated node", "an end with a defect",
	"a stage with several pools passes", "a pool without a working node", "a removed baked canary",
	"Rejected", "an abort with keepSpec", "an abort that writes the template", "an abort in one request", "an abort during a pause",
	"a late order", "a malformed order", "a replayed order", "a restored template",
	"an order erased before it is recorded", "an order erased after it is recorded", "a rejection that outlasts a lost record",
	"a rejection under steering", "a rejection without a record", "a rejection without a stable revision",
	"a return", "a restored pod", "a return within the budget", "a return for a custom owner", "a return during a pause", "a return that ends",
	"a rollback with keepSpec", "a rollback with keepSpec by steering", "a rollback with keepSpec for a custom owner",
	"a rejected template that is applied again", "a rolled back template that is applied again", "a hotfix",
	"a retry", "a retry that forgets failed nodes", "a retry that fails again", "an end after a retry", "a pod that a retry replaces",
	"an advised abort", "an advised resume", "an approval that only new pods await", "keepStable with a deleted revision",
	"CauseUnclear", "a backend outage", "an updated pod in a shared outage", "a pod that must not fail in an outage", "an end of a shared outage",
	"a pod in the grace after an outage", "an outage that spares the updated pods", "a wait for witnesses",
	"a shared outage of a NotReady node", "a shared outage without tolerateFailed", "a proven witness", "a witness of another age",
	"a tolerated canary with a full disk", "a percentage that is rounded up", "a rollback although most nodes are sick",
	"a node that is down before its early pod ran", "a pod that can keep its node down", "a pod that never ran in a shared outage",
	"an outage before any updated pod", "an outage soon after another", "a witness from before the attempt",
	"a pod that crashed long before its node went down", "an outage of one node",
	"a wait for a survivor", "a failure that no pod has outlived", "left out: PodBroken",
	"left out: Rejected", "a suspect in the budget", "an unready pod that waits for the result of an undo",
}

func TestPromises(t *testing.T) { runSeeds(t, 1000, dice.anySetup, cases) }

// runSeeds returns in how many runs each pair of policy fields has occurred. The result is nil if there were too few seeds for all cases.
func runSeeds(t *testing.T, quickSeeds int, choose func(dice) *setup, cases []string) map[pair]int {
	t.Helper()
	defer debug.SetGCPercent(debug.SetGCPercent(800))
	quickSeeds = gen.Sample(quickSeeds)
	first, seeds := gen.SeedRange(gen.Seeds(quickSeeds, 5000))
	runs, failures, pairs := map[string]int{}, map[string][]int{}, map[pair]int{}
	for seed := first; seed < first+seeds; seed++ {
		r := &report{seen: map[string]bool{}}
		if seeds == 1 {
			r.log = t.Logf
		}
		if run(t.Context(), seed, choose, r); r.failure != "" {
			failures[r.failure] = append(failures[r.failure], seed)
		}
		for name := range r.seen {
			runs[name]++
		}
		for p := range pairsOf(r.policies) {
			pairs[p]++
		}
	}
	for _, failure := range slices.Sorted(maps.Keys(failures)) {
		list := failures[failure]
		t.Errorf("%s (%d of %d seeds, such as %v)", failure, len(list), seeds, list[:min(len(list), 8)])
	}
	if seeds < quickSeeds {
		return nil
	}
	t.Logf("runs with each case, of %d: %v", seeds, runs)
	require.Empty(t, gen.Missing(runs, cases...), "these cases never occurred")
	return pairs
}

// report is the result of one run.
type report struct {
	failure  string // the first one; it begins with the number of the promise
	seen     map[string]bool
	policies []usedPolicy
	log      func(string, ...any) // can be nil
}

func (r *report) check(holds bool, failure string) {
	if !holds && r.failure == "" {
		r.logf("FAILURE %s", failure)
		r.failure = failure
	}
}

// saw notes a case if it has happened, and returns whether it has.
func (r *report) saw(name string, happened bool) bool {
	if happened {
		r.seen[name] = true
	}
	return happened
}

func (r *report) logf(format string, args ...any) {
	if r.log != nil && r.failure == "" {
		r.log(format, args...)
	}
}

func run(ctx context.Context, seed int, choose func(dice) *setup, r *report) {
	d := dice{rand.New(rand.NewPCG(uint64(seed), 1))}
	c := &cluster{dice: d, setup: choose(d), report: r, now: longAgo, byHash: map[string]*template{}}
	c.registryDownUntil, c.backendDownUntil, c.quotaFullUntil = longAgo, longAgo, longAgo
	u := &user{cluster: c, policies: map[string]*rules{}}
	p := &program{cluster: c, user: u}
	p.checker = &checker{
		setup: c.setup, report: r, cache: &p.cache, byHash: c.byHash, known: map[string]*node{}, ledgers: map[string]ledger{},
		tokens: map[string]daemonset.Revision{}, pullHistories: map[daemonset.Revision]*pullHistory{}, askOutdated: p.outdatedPods,
	}
	r.noteSetup(c.setup)
	u.install()
	p.begin(ctx)
	for tick := minute; tick < never && r.failure == ""; tick += minute {
		if c.now = tick; tick < calm {
			c.disturb()
			u.meddle()
		} else {
			u.settle()
		}
		p.runMinute(ctx)
		if tick > calm+2*minute && u.phase() == "Complete" && c.spec.template.isGood() && count(c.nodes, p.checker.awaitsRepair) == 0 {
			r.saw("an end after a retry", u.retried == c.spec.template)
			r.saw("an end with a defect", count(c.nodes, func(n *node) bool { return n.defect != "" && u.status.WhyLeftOut(n.name) == "Sick" }) > 0)
			p.checkEnd(ctx)
			return
		}
		if c.noRecord && tick > 2*calm { // promise 5 needs the record
			return
		}
	}
	r.check(false, "5: the update does not end, in the phase "+u.phase())
}

// begin starts the first update. In some runs, it is the undo of a release that has completed an hour ago.
func (p *program) begin(ctx context.Context) {
	if p.undoes {
		p.now, p.due = -61*minute, longAgo
		p.run(ctx)
		p.user.deploy(p.user.newTemplate(good, p.spec.template.pool))
		for tick := -60 * minute; tick < -30*minute && p.user.phase() != "Complete"; tick += minute {
			p.now = tick
			p.user.settle()
			p.runMinute(ctx)
		}
		p.now = 1
		p.refresh() // otherwise a cache could stay stale for longer than the Driver waits
		p.user.undo()
		return
	}
	if p.now = 1; p.chance(70) { // otherwise the program starts without any record
		p.run(ctx)
	}
	p.user.releaseAny()
}

func (p *program) runMinute(ctx context.Context) {
	p.runKubelets()
	for range 2 {
		p.now++
		if p.methods {
			p.runOtherPrograms()
		}
		if p.endPods(); p.steers && p.chance(90) {
			p.runStockController()
		}
		if p.run(ctx); p.now > 0 && p.now < calm {
			p.user.runDeployTool()
		}
	}
}

func (r *report) noteSetup(s *setup) {
	r.logf("setup %+v", *s)
	r.saw("steering", s.steers && !s.noRecord)
	r.saw("steering without a record", s.noRecord)
	r.saw("a custom owner", !s.owner.Empty())
	r.saw("a custom policy", s.custom)
	r.saw("an incremental Driver", s.incremental)
	r.saw("a Driver that loads everything", !s.incremental)
}

// install creates a cluster that has run a good template for a long time. Some pods are broken, and some nodes are down.
func (u *user) install() {
	u.spec.object = u.renderDaemonSet()
	u.edit(func(s *spec) {
		s.template, s.rules = u.newTemplate(good, pick(u.dice, "", "a")), u.register(u.anyRules())
	})
	for range 5 + u.IntN(4) {
		u.joinAny()
	}
	u.runStockController()
	for _, p := range u.pods {
		u.node(p.node).images[p.template] = longAgo
		if p.runs = true; u.chance(8) {
			p.unreadyUntil = never
		} else if u.chance(5) {
			u.node(p.node).fault = pick(u.dice, notReady, unreachable)
		}
	}
	u.now++
	u.runKubelets()
}
