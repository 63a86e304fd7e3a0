package daemonset

import (
	"cmp"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset/internal/revisiondata"
	"github.com/daemonplan/daemonplan/placement"
)

// selectsNoNode reports whether the new template selects no node, although the stable one does. Without a stable revision, it
// compares with the last one.
func (a *attempt) selectsNoNode() bool {
	switch {
	case a.rollout.Desired > 0:
		return false
	case !a.onTrial(): // the template has worked, so it is not the cause; its nodes can have been removed
		return false
	case len(a.history.old) == 0: // as in a first install
		return false
	}
	if before := cmp.Or(a.stable.revision, a.history.old[len(a.history.old)-1]); a.earlier.revision != before {
		a.earlier = a.selectionOf(before)
	}
	return len(a.earlier.nodes) > 0
}

// selection contains the nodes that an old revision selects. A Planner keeps it up to date, and so checks only changed nodes.
type selection struct {
	revision *revision
	matcher  *placement.Matcher // nil without a readable revision
	nodes    map[string]bool
}

func (c *cluster) selectionOf(r *revision) selection {
	s := selection{revision: r, nodes: map[string]bool{}}
	template, err := revisiondata.DecodeLeniently(r.obj.Data.Raw)
	if err != nil {
		return s
	}
	s.matcher = placement.NewMatcher(&template.Known.Spec, c.options.Placement)
	for _, n := range c.nodes {
		s.replaceNode(n.name, n.obj)
	}
	for _, n := range c.excluded {
		s.replaceNode(n.name, n.obj)
	}
	for _, name := range slices.Sorted(maps.Keys(c.allNodes)) {
		s.replaceNode(name, c.allNodes[name])
	}
	return s
}

// replaceNode applies the change of a node. Nil means that it was removed.
func (s *selection) replaceNode(name string, obj *corev1.Node) {
	if s.matcher != nil && s.matcher.Decide(obj).ShouldRun() {
		s.nodes[name] = true
	} else {
		delete(s.nodes, name)
	}
}
