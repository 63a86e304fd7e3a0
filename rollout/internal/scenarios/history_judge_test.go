package scenarios_test

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// aWhile is longer than the bake time, and than two deadlines.
const aWhile = 11 * time.Minute

type historyRule int

const (
	rightTemplate historyRule = iota
	withinBudget
	goodCompletes
	noFalseAlarm
	noSilentFailure
	abortHolds
	recipeHolds
	historyRules
)

func (r historyRule) String() string {
	return [historyRules]string{
		"rule 1 (a working pod gets only the spec, or the last template that worked on all nodes)",
		"rule 2 (releases and undos break no more nodes than the budget)",
		"rule 3 (a good release completes)",
		"rule 4 (if all pods have worked for a while, only a rejection is Stalled)",
		"rule 5 (a pod that a release or an undo has broken leads to Stalled)",
		"rule 6 (no running pod gets an aborted release)",
		"rule 7 (a recipe does what the manual says)",
	}[r]
}

// sight is all that the judge sees of a cluster: the truth about its pods, the spec and the conditions.
type sight struct {
	pods, spares       [liveNodes]podTruth // see truthOn
	absent             int                 // how many of the last nodes do not count
	closed             bool                // the time is outside the window
	spec               version
	shutsDown          bool // the first node does
	pullFails          bool // a pull pod lacks its image
	hasPolicy, paused  bool
	phase              string
	stalled, rolledOut bool
}

func (s *sight) present() []podTruth { return s.pods[:liveNodes-s.absent] }

func (s *sight) allWork() bool {
	return s.spares == [liveNodes]podTruth{} && !slices.ContainsFunc(s.present(), func(p podTruth) bool { return !p.works() })
}

func (s *sight) worksEverywhere(v version) bool {
	return s.allWork() && !slices.ContainsFunc(s.present(), func(p podTruth) bool { return p.version != v })
}

func (s *sight) isComplete() bool { return s.worksEverywhere(s.spec) && (s.rolledOut || !s.hasPolicy) }

// nodePast is what the judge remembers about a node.
type nodePast struct {
	replaced    podTruth // the last deleted pod, as it was before
	underPolicy bool     // whether the policy was on at that delete

	// These last until the node works again.
	brokenBy     defect // what broke it first
	returnFailed bool   // see looksLikeBadNode

	sawStalled  bool      // in the life of the present pod
	silentSince time.Time // since when Stalled is missing; zero if it is not
}

// refusal is a template that the user has aborted, or that the program has given up.
type refusal struct {
	version     version
	aborted     bool
	onlyRestart bool // another template of this release had worked on all nodes
}

// judge checks the rules of a history. It uses no code of the library. It never modifies its lists in place, so it can be copied.
type judge struct {
	variant    variant
	violations [historyRules]string // the first one of each rule

	sight     // the last one
	nodes     [liveNodes]nodePast
	proven    []version // the templates that worked on all nodes, oldest first
	refusals  []refusal // oldest first
	restarted version   // the result of the last restart, unless an undo has followed
	workSince time.Time // since when all pods work; zero if they do not
}

func (j *judge) violate(r historyRule, format string, args ...any) {
	if j.violations[r] == "" {
		j.violations[r] = fmt.Sprintf(format, args...)
	}
}

// see must be called after each change.
func (j *judge) see(now time.Time, s *sight) {
	if j.checkStatus(now); *s == j.sight {
		return
	}
	before := j.sight
	j.sight = *s
	for i := range j.nodes {
		j.followEnd(i, &before.pods[i])
		j.followPod(i, &before.pods[i])
		j.checkRecipe(i, &before)
		j.followAlarm(i, now)
	}
	if s.phase == "Rejected" && before.phase != s.phase {
		j.givenUp(s.spec)
	}
	j.noteProven()
	track(&j.workSince, now, s.allWork() && !s.pullFails)
}

// track notes since when something is true.
func track(since *time.Time, now time.Time, isTrue bool) {
	if *since = earlier(*since, now); !isTrue {
		*since = time.Time{}
	}
}

// checkStatus judges the last sight, which has lasted until now.
func (j *judge) checkStatus(now time.Time) {
	lasted := func(since time.Time) bool { return !since.IsZero() && now.Sub(since) > aWhile }
	if j.stalled && j.phase != "Rejected" && lasted(j.workSince) {
		j.violate(noFalseAlarm, "Stalled says %s", j.phase)
	}
	for i := range j.nodes {
		if lasted(j.nodes[i].silentSince) {
			j.violate(noSilentFailure, "%s fails in the phase %s", cmp.Or(j.spares[i], j.pods[i]).version, j.phase)
		}
	}
}

func (j *judge) followAlarm(i int, now time.Time) {
	n, p := &j.nodes[i], &j.pods[i]
	n.sawStalled = n.sawStalled || j.stalled
	isBroken := p.defect == ofRelease && n.brokenBy == ofRelease
	if spare := &j.spares[i]; spare.defect == ofRelease {
		p, isBroken = spare, true
	}
	track(&n.silentSince, now, isBroken && j.hasPolicy && !j.stalled && (!n.sawStalled || p.version == j.spec))
}

// endsIn reports whether a pod was just deleted, updated in place, or has given way to a surge pod.
func (p *podTruth) endsIn(next *podTruth) bool {
	existed := p.name != "" && !p.terminating
	return existed && (next.terminating || next.name != p.name)
}

func (j *judge) followEnd(i int, before *podTruth) {
	if !before.endsIn(&j.pods[i]) {
		return
	}
	n := &j.nodes[i]
	n.replaced, n.underPolicy = *before, j.hasPolicy
	if j.variant.steers && j.hasPolicy { // steering decides now, and Kubernetes creates whatever the spec has later
		j.checkAbort(n, j.spec)
	}
}

func (j *judge) followPod(i int, before *podTruth) {
	n, p := &j.nodes[i], &j.pods[i]
	if p.name != "" && p.name != before.name {
		n.sawStalled, n.silentSince = false, time.Time{}
		j.checkTemplate(n, p.version)
		j.checkBudget(n, p)
	}
	if n.brokenBy = cmp.Or(n.brokenBy, p.defect); p.works() {
		n.brokenBy, n.returnFailed = noDefect, false
	}
}

func (j *judge) checkTemplate(n *nodePast, v version) {
	if n.replaced.works() && v != j.spec && v != j.lastProven() {
		j.violate(rightTemplate, "%s replaces %s; the spec is %s, and %s worked last", v, n.replaced.version, j.spec, j.lastProven())
	}
	if !j.variant.steers {
		j.checkAbort(n, v)
	}
}

func (j *judge) checkAbort(n *nodePast, v version) {
	if n.replaced.started && j.isAborted(v) {
		j.violate(abortHolds, "%s replaces %s", v, n.replaced.version)
	}
}

func (j *judge) checkBudget(n *nodePast, p *podTruth) {
	switch {
	case p.defect != ofRelease, n.brokenBy == ofMishap:
		return
	case n.brokenBy == ofRelease:
		n.returnFailed = n.returnFailed || p.version != j.spec
		return
	}
	broken := 1
	for i := range j.nodes {
		if j.nodes[i].brokenBy == ofRelease {
			broken++
		}
	}
	if n.underPolicy && broken > j.variant.budget && !j.looksLikeBadNode(broken, p.version) {
		j.violate(withinBudget, "%d nodes are broken, the last one by %s", broken, p.version)
	}
}

// looksLikeBadNode is the only exception to the rules. A release has broken a node, the automatic return has failed there too, and
// the spec has not been set back since. The next release may then break one more node, as TestFailedReturnLooksLikeBadNode shows.
func (j *judge) looksLikeBadNode(broken int, by version) bool {
	return !j.variant.steers && j.variant.keepSpec && broken == 2 && by == j.spec && !j.hasWorked(by) &&
		slices.ContainsFunc(j.nodes[:], func(n nodePast) bool { return n.returnFailed })
}

func (j *judge) noteProven() {
	if v := j.pods[0].version; j.worksEverywhere(v) && v != j.lastProven() && !j.isAborted(v) {
		j.proven = append(slices.Clip(j.proven), v)
	}
}

func (j *judge) lastProven() version {
	if len(j.proven) == 0 {
		return version{}
	}
	return j.proven[len(j.proven)-1]
}

// hasWorked reports whether any template of the release has worked on all nodes.
func (j *judge) hasWorked(v version) bool {
	return slices.ContainsFunc(j.proven, func(p version) bool { return p.image == v.image })
}

func (j *judge) isAborted(v version) bool {
	return slices.ContainsFunc(j.refusals, func(r refusal) bool {
		isWayBack := r.onlyRestart && v != r.version && v != j.restarted
		return r.aborted && r.version.image == v.image && !isWayBack
	})
}

// givenUp notes a rejection, because a retry can end that one instead of an abort.
func (j *judge) givenUp(v version) {
	if !slices.ContainsFunc(j.refusals, func(r refusal) bool { return r.version.image == v.image }) {
		j.refusals = append(slices.Clip(j.refusals), refusal{version: v})
	}
}

// The following methods report an act, before the judge sees its result.

// actionEnds gives the program a new while for rule 5. A fix, or a crash of its canary, begins a bake that must not be Stalled.
func (j *judge) actionEnds(now time.Time) {
	j.checkStatus(now)
	for i := range j.nodes {
		if n := &j.nodes[i]; !n.silentSince.IsZero() {
			n.silentSince = now
		}
	}
}

func (j *judge) userAborts() {
	j.proven = slices.DeleteFunc(slices.Clone(j.proven), func(v version) bool { return v == j.spec })
	j.refusals = append(slices.Clip(j.refusals), refusal{version: j.spec, aborted: true, onlyRestart: j.hasWorked(j.spec)})
}

// userRetries ends the refusal of the spec, or else the last one.
func (j *judge) userRetries() {
	image := j.spec.image
	if len(j.refusals) > 0 && j.phase != "Rejected" && !j.isAborted(j.spec) {
		image = j.refusals[len(j.refusals)-1].version.image
	}
	j.refusals = slices.DeleteFunc(slices.Clone(j.refusals), func(r refusal) bool { return r.version.image == image })
	j.noteProven()
}

func (j *judge) userRestarts(v version) { j.restarted = v }

func (j *judge) userUndoes(to version) {
	j.restarted = version{}
	if !j.hasWorked(to) { // that is just another release
		return
	}
	for i := range j.nodes {
		j.nodes[i].returnFailed = false
	}
}

func (j *judge) programRollsBack(to version) {
	if j.givenUp(j.spec); to != j.lastProven() {
		j.violate(rightTemplate, "a rollback writes %s, and %s worked last", to, j.lastProven())
	}
}

// goodHadTime says that the spec is a good release, which the user has left alone.
func (j *judge) goodHadTime() {
	if !j.paused && !j.waitsAsAsked() {
		j.mustBeComplete()
	}
}

func (j *judge) mustBeComplete() {
	if !j.isComplete() {
		j.violate(goodCompletes, "%s ends in the phase %s", j.spec, j.phase)
	}
}
