package promises_test

import (
	"context"
	"slices"

	"github.com/daemonplan/daemonplan/daemonset"
)

// This file adds the methods to the checker. With a gate, the update of a node starts with its request.

func (k *checker) readMethods(s *site, revision daemonset.Revision) {
	if !k.methods || s.node == nil || len(s.pods) == 0 && !k.current.mayStayOn(s.node) && !k.kept().mayStayOn(s.node) {
		return
	}
	s.held = k.gate && (s.node.gate != "" || count(s.pods, func(p *pod) bool { return p.request != "" }) > 0)
	if s.outdated == nil {
		return
	}
	s.requested = k.gate && k.isCurrent(s.outdated.request, revision)
	if k.prePull || k.inPlace {
		s.pull = find(k.cache.pulls, func(p *pull) bool {
			return p.owner == s.outdated.object.UID && p.template == k.current && !slices.Contains(k.retriedPulls, p.object.Name)
		})
	}
}

func (k *checker) isCurrent(token string, revision daemonset.Revision) bool {
	made, ok := k.tokens[token]
	return ok && made.Hash == revision.Hash && made.Number == revision.Number
}

func (k *checker) isPrepared(s *site) bool {
	return s.held && k.isCurrent(s.node.gate, k.revision)
}

// reserved reports whether the node uses the budget, although it can have an available pod.
func (k *checker) reserved(s *site) bool {
	cordoned := k.countCordoned && s.works() && s.node.cordoned && !k.leftOut(s) && !k.maySick(s)
	return k.needsPod(s) && (s.held || k.saw("a cordoned node in the budget", cordoned))
}

// hasOwnPlace reports whether the node uses the budget already. It then need not wait for other such nodes.
func (k *checker) hasOwnPlace(s *site) bool { return s.held || k.countCordoned && s.node.cordoned }

func (k *checker) analyzes() bool { return k.analysis && !k.account.WayBack }

func (k *checker) failsAnalysis(s *site) bool {
	return k.analyzes() && s.updated != nil && s.updated.failed == s.updated.hash
}

// waitsForMethod reports whether even a repair can wait: for its gate, for the image, or for the next try of a failed write.
func (k *checker) waitsForMethod(s *site) bool {
	return s.planned || k.gate && (s.held || k.updatesLast(s) || count(k.sites, func(o *site) bool { return o.held || o.planned }) >= k.gateLimit(k.desired())) ||
		s.pull != nil && s.pull.state > pulling
}

func (k *checker) holds(s *site) bool { return s.held || s.asked }

// updatesLast reports whether a sick node can leave its turn to the working nodes, because its gate would hold it for ever.
func (k *checker) updatesLast(s *site) bool {
	return k.gate && k.tolerate != "" && k.maySick(s) && !s.held && s.outdated != nil
}

// gateLimit returns how many nodes can be held, if the percentage of the policy applies to this number of nodes.
func (k *checker) gateLimit(nodes int) int {
	limit := min(k.budget.of(k.desired()), k.maxUnavailable.of(nodes))
	if k.custom {
		limit = min(limit, customBudget)
	}
	return max(1, limit)
}

// checkMethods checks the plan and the status.
func (k *checker) checkMethods(plan *daemonset.Plan) {
	if !k.methods {
		return
	}
	k.checkPulls(plan)
	for _, s := range k.sites {
		s.planned = slices.ContainsFunc(plan.Requests, func(r daemonset.GateRequest) bool { return r.Node == s.name && r.Token != "" })
		why := k.account.WhyLeftOut(s.name)
		k.saw("a sick node outside the budget", why == "Sick")
		k.saw("a tolerated node outside the budget", why == "Tolerated")
		k.check(why != "Sick" && why != "Tolerated" || !s.held, "a held node is left out")
		k.check(!s.held || !k.current.mayStartOn(s.node) || !k.says("Complete"), "Complete, but a node is held")
		for _, p := range s.pods {
			if p.deleted == 0 && p.request != "" && k.saw("a request for a rejected template", k.rejects(k.byHash[k.tokens[p.request].Hash])) {
				k.check(endsRequest(plan, p), "a request for a rejected template stays")
			}
		}
	}
}

func endsRequest(plan *daemonset.Plan, p *pod) bool {
	return slices.ContainsFunc(plan.Requests, func(r daemonset.GateRequest) bool { return r.Pod.Name == p.name && r.Token != p.request }) ||
		slices.ContainsFunc(plan.Deletes, func(d daemonset.PodDelete) bool { return d.Pod.Name == p.name })
}

func (k *checker) podRequested(p *pod, token string) {
	k.logf("  request %s on %s", token, p.node)
	s := k.site(p.node)
	k.tokens[token], k.podWrites = k.revision, k.podWrites+1
	k.check(k.gate && p == s.outdated, "a pod gets a request that it does not need")
	k.saw("a request for a broken pod", k.broken(s, p))
	if !s.held {
		held, limit := count(k.sites, k.holds)+1, k.gateLimit(count(k.sites, k.counted))
		k.saw("all gates held", held > 1 && held == limit)
		k.check(held <= limit, "too many nodes are held")
		k.checkSickRequest(s)
	}
	s.asked = true
	k.checkStart(s)
}

// checkSickRequest checks that a sick node gets its request after the working nodes, because its gate holds it for ever.
// A stage can have chosen it while other pods were broken.
func (k *checker) checkSickRequest(s *site) {
	if k.tolerate == "" || !k.mustExcuse(s) || k.canBeSuspect(s) || !s.works() || len(k.stages) > 0 && !k.wayBack {
		return
	}
	k.saw("a sick node gets the last request", true)
	waits := func(o *site) bool {
		if k.canLackImage(o) || slices.Contains(k.rejectedOn, o.name) {
			return false
		}
		return k.candidate(o) && o.live == 1 && k.available(o.outdated) && !k.holds(o) && !k.maySick(o) && !o.node.held
	}
	k.check(count(k.sites, waits) == 0, "the sick node gets a request before a working node")
}

func (k *checker) podPatched(old, p *pod) {
	k.logf("  patch v%d on %s", old.template.id, p.node)
	k.saw("a patch", true)
	k.saw("a patch by steering", k.steers)
	k.saw("a patch behind a gate", old.request != "")
	k.saw("a second patch", old.patches > 0)
	k.saw("a patch of a pod without a generation", old.object.Generation == 0)
	s, c := k.site(p.node), p.object.Spec.Containers[0]
	k.check(k.inPlace, "a pod is patched without inPlace")
	k.check(!p.template.startupProbe, "a pod is patched although its status cannot show that the new container works")
	k.check(old == s.outdated, "an updated pod is patched")
	k.check(p.template == k.current && c.Image == k.current.image() && c.WorkingDir == k.current.folder && old.template.pool == k.current.pool,
		"a patched pod differs from its revision")
	if k.returns {
		k.saw("a pod patched back", old.generation != "")
		k.check(p.generation == "", "a pod that is patched back keeps its generation")
	}
	k.podWrites++
	k.checkReplacement(s)
}

// checkReplacement checks the delete or the patch of an outdated pod. A node with a request finishes, as long as the budget holds.
func (k *checker) checkReplacement(s *site) {
	if k.replaces = s; !k.gate || s.node == nil {
		k.checkStart(s)
		return
	}
	k.check(s.requested && k.isPrepared(s), "a pod goes without an open gate")
	k.check(!k.halted && !k.rejects(k.current), "a prepared node updates although the record is unreadable or the template is rejected")
	k.check(k.failed == nil, "4: a prepared node updates although too many have failed")
	risky := k.available(s.outdated) && s.works()
	if risky {
		k.checkBudgets(s)
	}
	s.started, s.risked, k.touched = true, risky && k.wanted(s), with(k.touched, s.name)
}

// checkStop compares a delete or a patch that the checker has just seen with what really happens on the node.
func (p *program) checkStop(stopped *pod) {
	k, n := p.checker, p.node(stopped.node)
	s := k.site(stopped.node)
	if k.replaces != s || n == nil || s.node == nil || s.outdated == nil {
		return
	}
	p.saw("a replaced unfinished patch", stopped.patches > 0 && !stopped.running)
	p.saw("a replaced pod with a startup probe", k.inPlace && p.startupProbe && s.outdated.ready)
	if p.saw("a prepared node", k.gate) {
		p.check(n.prepared != "" && n.prepared == stopped.request || stopped.deleted != 0, "a pod goes without a prepared node")
	}
	if works := s.outdated.ready && s.works() && k.current.mayStartOn(s.node); works && p.saw("a pulled image", k.prePull || k.inPlace) {
		p.check(p.saw("an undo without a pull", k.skipsPull(s)) || k.lacksRoomForPull(s) || p.hasImage(n, k.current),
			"a working pod goes before its images are there")
	}
	n.taken = true
}

// checkEnd lets the program clean up, and checks that nothing is left of the methods.
func (p *program) checkEnd(ctx context.Context) {
	if !p.methods {
		return
	}
	p.now += minute
	p.refresh()
	p.run(ctx)
	for _, n := range p.cache.nodes {
		p.saw("an end with a sick node", p.user.status.WhyLeftOut(n.name) == "Sick")
	}
	if p.user.phase() != "Complete" {
		return
	}
	for _, q := range p.pulls {
		owner := p.pod(q.owner) // an outdated pod can stay on a node that is left out
		p.check(p.node(q.node) == nil || owner != nil && owner.template != q.template && q.template == p.spec.template, "a pull pod leaks")
	}
	for _, q := range p.pods {
		p.check(q.request == "" || q.deleted != 0, "a request leaks")
	}
}
