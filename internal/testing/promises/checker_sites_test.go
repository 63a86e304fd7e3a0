package promises_test

import (
	"slices"
	"strings"

	"github.com/daemonplan/daemonplan/daemonset"
)

// site is a node with its pods at the start of a sync. This file defines the words of the promises for it.
type site struct {
	name              string
	node              *node  // nil if it was removed
	pods              []*pod // including those that terminate
	live              int    // the pods that do not
	updated, outdated *pod   // live pods; nil if there is none
	started, risked   bool   // this sync has started the update here, and the pod was not broken

	pull           *pull // for the outdated pod and the current template; usually nil
	held           bool  // the node has a request, or the label of the gate
	requested      bool  // the outdated pod has a request of this attempt
	planned, asked bool  // the plan has a request for the node, and this sync has written it
}

func (k *checker) findSites(revision daemonset.Revision) {
	k.sites = nil
	for _, n := range k.cache.nodes {
		k.sites, k.known[n.name] = append(k.sites, &site{name: n.name, node: n}), n
	}
	for _, p := range slices.Concat(k.cache.pods, k.created) {
		if patched := find(k.patched, func(q *pod) bool { return q.name == p.name }); patched != nil {
			p = patched
		}
		s := k.site(p.node)
		if k.saw("a pod of a removed node", s.node == nil) && s.pods == nil {
			k.sites = append(k.sites, s)
		}
		s.pods = append(s.pods, p)
		switch {
		case k.saw("a terminating pod", p.deleted != 0), slices.Contains(k.deleted, p):
		case k.isUpdated(p):
			s.updated, s.live = p, s.live+1
		default:
			s.outdated, s.live = p, s.live+1
		}
	}
	for _, s := range k.sites {
		k.readMethods(s, revision)
	}
}

func (k *checker) site(name string) *site {
	if s := find(k.sites, func(s *site) bool { return s.name == name }); s != nil {
		return s
	}
	return &site{name: name}
}

func (s *site) is(state int) bool       { return s.node != nil && s.node.state == state }
func (s *site) works() bool             { return s.is(up) }
func (s *site) down() bool              { return s.is(notReady) || s.is(unreachable) }
func (s *site) inWave(wave string) bool { return s.node != nil && s.node.wave == wave }

// deletedTemplate keeps its pods, and cannot create new ones.
var deletedTemplate = &template{}

// kept returns the template of nodes before their turn; nil if they get the current one.
func (k *checker) kept() *template {
	switch {
	case !k.keepStable || k.account.WayBack || k.account.Stable == "":
		return nil
	case k.saw("keepStable with a deleted revision", k.revisionOf(k.account.Stable) == nil):
		return deletedTemplate
	}
	return k.byHash[k.account.Stable]
}

func (k *checker) desired() int { return count(k.cache.nodes, k.current.mayStartOn) }
func (k *checker) wanted(s *site) bool {
	return k.current.mayStartOn(s.node) || k.kept().mayStartOn(s.node) || k.kept() == deletedTemplate && s.node != nil && len(s.pods) > 0
}
func (k *checker) candidate(s *site) bool  { return s.works() && k.current.mayStartOn(s.node) }
func (k *checker) joined(s *site) bool     { return s.node.created > k.opened }
func (k *checker) downBefore(s *site) bool { return s.down() && s.node.since < k.began }
func (k *checker) available(p *pod) bool   { return p != nil && p.ready && k.now-p.since >= k.minReady }

func (k *checker) done(s *site) bool {
	return s.works() && s.outdated == nil && k.available(s.updated) && !s.held && !k.failsAnalysis(s)
}

func (k *checker) ripe(s *site) bool { return k.done(s) && k.now-s.updated.since >= k.bake }
func (k *checker) baked(s *site) bool {
	return k.ripe(s) && (!k.analyzes() || s.updated.passed == s.updated.hash)
}
func (k *checker) damaged(s *site) bool { return k.reached(s) && !k.done(s) && !k.leftOut(s) }

// counted reports whether the percentages of a policy can include the node, because it is eligible or can be reached.
func (k *checker) counted(s *site) bool {
	return k.wanted(s) || s.updated != nil || s.live == 0 && (len(s.pods) > 0 || k.current.mayStayOn(s.node) || k.kept().mayStayOn(s.node))
}

// needsPod reports whether the node should have a pod, whether or not it is its turn.
func (k *checker) needsPod(s *site) bool {
	return k.current.mayStartOn(s.node) && (k.kept() == nil || k.kept().mayStartOn(s.node))
}

// broken includes a ready pod whose node has been down for the deadline.
func (k *checker) broken(s *site, p *pod) bool {
	if p != nil && p.ready {
		return s.down() && k.now-s.node.since >= k.deadline
	}
	return p != nil && (p.cannotPull || p.restarts > 1 || k.now-p.since >= k.deadline)
}

func (k *checker) reached(s *site) bool {
	switch {
	case k.downBefore(s), k.downUntouched(s), k.saw("a node that is down before its early pod ran", k.downBeforePodRan(s)):
		return false
	case s.live == 0 && k.kept() == deletedTemplate && count(s.pods, func(p *pod) bool { return p.template == k.current && p.created < k.began }) > 0:
		return false // after a late order, the node waits for its turn
	case s.updated != nil:
		return k.stable != k.revision.Hash || s.updated.created >= k.began
	}
	return s.live == 0 && (k.needsPod(s) || s.down() && len(s.pods) > 0)
}

// downUntouched reports whether the node still has the outdated pod with which it went down, and had no updated one then.
func (k *checker) downUntouched(s *site) bool {
	changed := func(p *pod) bool {
		return k.isUpdated(p) && p.created <= s.node.since || p.deleted != 0 && p.deleted <= s.node.since
	}
	return s.down() && count(s.pods, changed) == 0 && count(s.pods, func(p *pod) bool { return !k.isUpdated(p) }) > 0
}

// hasRun reports whether a container has started since the pod got its template.
func (p *pod) hasRun() bool { return p.running || p.restarts > 0 }

// downBeforePodRan reports whether the node is down or removed, and its updated pod came before its turn and never ran.
// Only a record can show when the turn began.
func (k *checker) downBeforePodRan(s *site) bool {
	if k.noRecord || s.works() || s.updated == nil || s.updated.hasRun() {
		return false
	}
	chosen := !k.account.WayBack && slices.Contains(k.victims, s.name) && !slices.Contains(k.replaceable, s.name) && !k.maySick(s)
	since, hasTurn := k.turns[s.name]
	return !chosen && (!hasTurn || s.updated.created < since)
}

// followTurns notes when the turn of each node began. It believes the stage of the status, which checkStages then checks.
// All turns begin again after a late order or a change of the stages. So does that of a node for which its stage has not waited.
func (k *checker) followTurns() {
	before, moves := k.turns, k.stage != k.account.Stage
	beginsAgain := !k.account.WayBack && (k.wayBack || k.knownStages != nil && !k.knowsStages() || k.hadNoStages && len(k.stages) > 0)
	if k.turns, k.hadNoStages = map[string]int{}, len(k.stages) == 0; moves || beginsAgain {
		k.stage, k.stageSince = k.account.Stage, k.now
	}
	for _, s := range k.sites {
		if k.stage > 0 && count(k.stages[:k.stage], func(st stage) bool { return s.inWave(st.wave) }) == 0 {
			continue
		}
		k.turns[s.name] = k.stageSince
		passedOver := moves && s.node != nil && (k.joined(s) || k.excused(s))
		if since, known := before[s.name]; known && !beginsAgain && !passedOver {
			k.turns[s.name] = since
		}
	}
}

func (k *checker) unavailable(s *site) bool {
	sickOldPod := k.tolerate != "" && k.maySick(s) && s.works() && s.updated == nil && s.outdated != nil && !s.held
	if !k.damaged(s) && k.saw("a node outside the budget", k.leftOut(s) || sickOldPod) {
		return false
	}
	return k.damaged(s) || k.needsPod(s) && (s.works() || !k.skipDown || s.held) && count(s.pods, func(p *pod) bool { return p.deleted == 0 && k.available(p) }) == 0
}

// String returns for example "n7/2a:NotReady(v0! v1)". A pod with ! is not ready, and one with ~ terminates.
// A request is a ?, and a verdict a + or -.
func (s *site) String() string {
	text := s.name + ":removed"
	if n := s.node; n != nil {
		text = s.name + "/" + n.wave + n.pool + [...]string{"", ":NotReady", ":Unknown"}[n.state] + string(n.taint) + mark(n.held, ":held") + mark(n.defect != "", ":"+string(n.defect))
		text += mark(n.cordoned, ":cordoned") + mark(n.gate != "", ":gate="+n.gate)
	}
	var pods []string
	for _, p := range s.pods {
		pods = append(pods, p.template.image()+mark(!p.ready, "!")+mark(p.deleted != 0, "~")+mark(p.request != "", "?")+mark(p.passed != "", "+")+mark(p.failed != "", "-"))
	}
	if s.pull != nil {
		pods = append(pods, "pull:"+s.pull.state.String())
	}
	return text + "(" + strings.Join(pods, " ") + ")"
}

func mark(applies bool, text string) string {
	if applies {
		return text
	}
	return ""
}
