package promises_test

import (
	"slices"
	"strings"
)

// site is a node with its pods at the start of a sync. This file defines the words of the promises for it.
type site struct {
	name              string
	node              *node  // nil if it was removed
	pods              []*pod // including those that terminate
	live              int    // the pods that do not
	updated, outdated *pod   // live pods; nil if there is none
	started, risked   bool   // this sync has started the update here, and the pod was not broken
}

func (j *judge) findSites() {
	j.sites = nil
	for _, n := range j.cache.nodes {
		j.sites = append(j.sites, &site{name: n.name, node: n})
	}
	for _, p := range slices.Concat(j.cache.pods, j.created) {
		s := j.site(p.node)
		if j.saw("a pod of a removed node", s.node == nil) && s.pods == nil {
			j.sites = append(j.sites, s)
		}
		s.pods = append(s.pods, p)
		switch {
		case j.saw("a terminating pod", p.deleted != 0), slices.Contains(j.deleted, p):
		case p.template == j.current:
			s.updated, s.live = p, s.live+1
		default:
			s.outdated, s.live = p, s.live+1
		}
	}
}

func (j *judge) site(name string) *site {
	if s := find(j.sites, func(s *site) bool { return s.name == name }); s != nil {
		return s
	}
	return &site{name: name}
}

func (s *site) is(state int) bool       { return s.node != nil && s.node.state == state }
func (s *site) works() bool             { return s.is(up) }
func (s *site) down() bool              { return s.is(notReady) || s.is(unreachable) }
func (s *site) inWave(wave string) bool { return s.node != nil && s.node.wave == wave }

// kept returns the template of nodes before their turn; nil if they get the current one.
func (j *judge) kept() *template {
	if !j.keepStable || j.account.WayBack || j.cache.revision("agent-"+j.account.Stable) == nil {
		return nil
	}
	return j.byHash[j.account.Stable]
}

func (j *judge) desired() int { return count(j.cache.nodes, j.current.mayStartOn) }
func (j *judge) wanted(s *site) bool {
	return j.current.mayStartOn(s.node) || j.kept().mayStartOn(s.node)
}
func (j *judge) candidate(s *site) bool  { return s.works() && j.current.mayStartOn(s.node) }
func (j *judge) joined(s *site) bool     { return s.node.created > j.opened }
func (j *judge) downBefore(s *site) bool { return s.down() && s.node.since < j.began }
func (j *judge) available(p *pod) bool   { return p != nil && p.ready && j.now-p.since >= j.minReady }
func (j *judge) done(s *site) bool       { return s.works() && s.outdated == nil && j.available(s.updated) }
func (j *judge) baked(s *site) bool      { return j.done(s) && j.now-s.updated.since >= j.bake }
func (j *judge) damaged(s *site) bool    { return j.reached(s) && !j.done(s) }

// counted reports whether the percentages of a policy can include the node, because it is eligible or can be reached.
func (j *judge) counted(s *site) bool {
	return j.wanted(s) || s.updated != nil || s.live == 0 && (len(s.pods) > 0 || j.current.mayStayOn(s.node) || j.kept().mayStayOn(s.node))
}

// needsPod reports whether the node should have a pod, whether or not it is its turn.
func (j *judge) needsPod(s *site) bool {
	return j.current.mayStartOn(s.node) && (j.kept() == nil || j.kept().mayStartOn(s.node))
}

// broken includes a ready pod whose node has been down for the deadline.
func (j *judge) broken(s *site, p *pod) bool {
	if p != nil && p.ready {
		return s.down() && j.now-s.node.since >= j.deadline
	}
	return p != nil && (p.cannotPull || p.restarts > 1 || j.now-p.since >= j.deadline)
}

func (j *judge) reached(s *site) bool {
	switch {
	case j.downBefore(s), j.downUntouched(s):
		return false
	case s.updated != nil:
		return !j.wayBack || s.updated.created >= j.began
	}
	return s.live == 0 && (j.needsPod(s) || s.down() && len(s.pods) > 0)
}

// downUntouched reports whether the node still has the outdated pod with which it went down, and had no updated one then.
func (j *judge) downUntouched(s *site) bool {
	changed := func(p *pod) bool {
		return p.template == j.current && p.created <= s.node.since || p.deleted != 0 && p.deleted <= s.node.since
	}
	return s.down() && count(s.pods, changed) == 0 && count(s.pods, func(p *pod) bool { return p.template != j.current }) > 0
}

func (j *judge) fails(s *site) bool {
	p := s.updated
	return p != nil && j.reached(s) && (j.broken(s, p) || j.maxFailed > 0 && p.restarts > 1 && j.now-p.since < p.restarts*j.deadline)
}

func (j *judge) unavailable(s *site) bool {
	return j.damaged(s) || j.needsPod(s) && (s.works() || !j.skipDown) && count(s.pods, func(p *pod) bool { return p.deleted == 0 && j.available(p) }) == 0
}

// String returns for example "n7/2a:NotReady(v0! v1)". A pod with ! is not ready, and one with ~ terminates.
func (s *site) String() string {
	text := s.name + ":removed"
	if n := s.node; n != nil {
		text = s.name + "/" + n.wave + n.pool + [...]string{"", ":NotReady", ":Unknown"}[n.state] + string(n.taint) + mark(n.held, ":held")
	}
	var pods []string
	for _, p := range s.pods {
		pods = append(pods, p.template.image()+mark(!p.ready, "!")+mark(p.deleted != 0, "~"))
	}
	return text + "(" + strings.Join(pods, " ") + ")"
}

func mark(applies bool, text string) string {
	if applies {
		return text
	}
	return ""
}
