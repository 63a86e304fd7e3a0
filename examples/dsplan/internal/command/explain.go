package command

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/explain"
	"github.com/daemonplan/daemonplan/daemonset/status"
	corev1 "k8s.io/api/core/v1"
)

// explainView explains the plans for all nodes, or only for the nodes that the user asks for.
type explainView struct {
	*run
	added    []*corev1.Node // from the flag -node
	deadline time.Duration
	maxNames int
	missing  []string // requested nodes that are not in the dump
}

func runExplain(r *run, args []string) error {
	v := &explainView{run: r}
	var nodeFile string
	r.acceptsNodes = true
	r.fileVar(&nodeFile, "node", "explain the Nodes in FILE, as if each one were added to the cluster;\nunknown fields are errors")
	r.durationVar(&v.deadline, "deadline", status.DefaultDeadline, "when a problem is overdue, as for status (default: 10m)")
	r.namesVar(&v.maxNames)
	if err := r.parse(args); err != nil {
		return err
	}
	if v.deadline <= 0 {
		return fmt.Errorf("%s is %s; want more than 0", r.spell("deadline"), v.deadline)
	}
	if nodeFile != "" && !v.readNodes(nodeFile) {
		return nil
	}
	r.planAll(v)
	return nil
}

// readNodes reads the nodes to add. It reports errors, and then returns false.
func (v *explainView) readNodes(file string) bool {
	snapshot := v.read(file)
	if snapshot == nil {
		return false
	}
	v.added = snapshot.Nodes()
	err := cmp.Or(snapshot.Err(), snapshot.NodeTypos())
	if err == nil && len(v.added) == 0 {
		err = fmt.Errorf("%s: has no Node", file)
	}
	if err != nil {
		v.report(err)
	}
	return err == nil
}

func (v *explainView) text(p planned) string {
	nodes := v.explain(p)
	rollout := explain.DescribeRollout(p.plan.Rollout, nodes)
	if v.explainsAll() {
		isPhase := func(r explain.Remark) bool {
			return p.plan.Rollout != nil && string(r.Reason) == string(p.plan.Rollout.Phase)
		}
		remarks := explain.DescribeRemarkGroups(slices.DeleteFunc(explain.Remarks(p.plan), isPhase), v.maxNames)
		groups := explain.DescribeCauses(explain.Grouped(nodes), v.maxNames)
		if p.plan.Reason != "" { // the first remark says why nothing happens
			return rollout + remarks + groups
		}
		return rollout + groups + remarks
	}
	return rollout + strings.Join(each(nodes, func(n explain.NodeExplanation) string {
		return explain.DescribeCauses(explain.Grouped([]explain.NodeExplanation{n}), v.maxNames)
	}), "")
}

func (v *explainView) explainsAll() bool { return len(v.nodes) == 0 && len(v.added) == 0 }

func (v *explainView) explain(p planned) []explain.NodeExplanation {
	all := explain.NodesWith(p.snapshot, p.plan, status.Options{Deadline: v.deadline, Plan: v.options()})
	if v.explainsAll() {
		return all
	}
	var nodes []explain.NodeExplanation
	for _, name := range v.nodes {
		if i := slices.IndexFunc(all, func(n explain.NodeExplanation) bool { return n.Node == name }); i >= 0 {
			nodes = append(nodes, all[i])
		} else if !slices.Contains(v.missing, name) {
			v.missing = append(v.missing, name)
			v.report(fmt.Errorf("%s has no node %s; %s FILE explains a node that does not exist yet", v.origin(), name, v.spell("node")))
		}
	}
	for _, added := range v.added {
		node, err := explain.AddedNode(p.snapshot, v.options(), added)
		if err != nil {
			v.report(err)
			continue
		}
		nodes = append(nodes, node)
	}
	return nodes
}

// explainJSON is the JSON output of explain for a DaemonSet.
type explainJSON struct {
	DaemonSet string                    `json:"daemonSet"`
	Remarks   []explain.Remark          `json:"remarks"`
	Nodes     []explain.NodeExplanation `json:"nodes"`
	Groups    []groupJSON               `json:"groups"` // empty if the user asks for single nodes
	Rollout   *daemonset.Rollout        `json:"rollout,omitempty"`
	Error     string                    `json:"error,omitempty"`
}

// groupJSON names nodes with equal explanations.
type groupJSON struct {
	Count int      `json:"count"`
	Nodes []string `json:"nodes"`
}

func (v *explainView) json(p planned) any {
	result := explainJSON{DaemonSet: p.name, Remarks: []explain.Remark{}, Nodes: []explain.NodeExplanation{}, Groups: []groupJSON{}}
	if p.err != nil {
		result.Error = shorten(p.err)
		return result
	}
	result.Rollout = p.plan.Rollout
	result.Remarks = append(result.Remarks, explain.Remarks(p.plan)...)
	result.Nodes = append(result.Nodes, v.explain(p)...)
	if v.explainsAll() {
		result.Groups = each(explain.Grouped(result.Nodes), func(g explain.Group) groupJSON {
			return groupJSON{Count: len(g.Nodes), Nodes: g.Nodes}
		})
	}
	return result
}
