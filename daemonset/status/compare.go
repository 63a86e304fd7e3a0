package status

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/rollout"
)

// maxChance is the highest probability of a coincidence at which a difference between nodes is reported.
const maxChance = 0.05

// failsOn begins the result of a comparison.
const failsOn = "fails on "

// comparison compares the nodes on which one revision fails with those on which it works.
type comparison struct {
	failing []*Problem
	nodes   []*corev1.Node // one for each element of failing
	working []*corev1.Node
	earlier []*corev1.Node // on which an older revision works
}

// compareNodes adds to each fault what sets its node apart from those on which the pod works.
// Updated and outdated pods are compared separately, because an older pod says nothing about a newer one.
func (e *evaluation) compareNodes() {
	problems := e.report.Problems // still in the order of the nodes
	if !slices.ContainsFunc(problems, func(p Problem) bool { return e.isComparable(&p) }) {
		return
	}
	var updated, outdated comparison
	for i := range e.plan.Nodes {
		report, c := &e.plan.Nodes[i], &updated
		var fault *Problem
		for ; len(problems) > 0 && problems[0].Node == report.Name; problems = problems[1:] {
			if e.isComparable(&problems[0]) {
				fault = &problems[0]
			}
		}
		pod, found := comparedPod(report, fault)
		if found && !pod.Updated {
			c = &outdated
		}
		switch node := e.Nodes[report.Name]; {
		case node == nil:
		case fault != nil:
			c.failing, c.nodes = append(c.failing, fault), append(c.nodes, node)
		case found:
			c.working = append(c.working, node)
		}
	}
	e.differences = map[string]*difference{}
	updated.earlier = outdated.working
	e.compare(updated)
	e.compare(outdated)
}

// isComparable reports whether a problem is a fault that can depend on the node. Crash loops count even if they already have advice.
func (e *evaluation) isComparable(p *Problem) bool {
	return dependsOnNode(p.Cause) && !e.isNormal(p) && (p.Next == "" || p.Cause == CrashLoop)
}

func dependsOnNode(cause Cause) bool {
	return slices.Contains([]Cause{Failing, Unscheduled, ImagePull, CrashLoop, BadConfig, NotStarted, NotReady}, cause)
}

// comparedPod returns the pod with the fault, or without a fault the available pod.
func comparedPod(report *daemonset.NodeReport, fault *Problem) (daemonset.PodReport, bool) {
	for _, pod := range report.Pods {
		if fault != nil && pod.Ref.Name == fault.Pod || fault == nil && pod.State == daemonset.Live && pod.Health == rollout.Available {
			return pod, true
		}
	}
	return daemonset.PodReport{}, false
}

// difference is a value of a trait that failing nodes have, and that no working node has.
type difference struct {
	kind   traitKind
	name   string
	faults []*Problem
	splits bool   // each failing node has this or another such value of the trait
	worked bool   // an older revision works on such a node
	text   string // the result of the comparison
}

// compare gives each fault the first difference that is no chance.
func (e *evaluation) compare(c comparison) {
	if len(c.failing) == 0 || len(c.working) == 0 {
		return
	}
	causes, differences := countCauses(c.failing), c.differences()
	for i, d := range differences {
		shared := countCauses(d.faults)
		maps.DeleteFunc(shared, func(cause Cause, n int) bool { return d.canBeChance(n, causes[cause], len(c.working)) })
		if len(shared) > 0 {
			d.text = c.text(differences[i:], e.report.Counts.Desired)
		}
		for _, p := range d.faults {
			if shared[p.Cause] > 0 && e.differences[p.Node] == nil {
				e.differences[p.Node] = d
				p.Evidence = strings.TrimPrefix(p.Evidence+"\n"+d.text, "\n")
			}
		}
	}
}

func countCauses(faults []*Problem) map[Cause]int {
	counts := map[Cause]int{}
	for _, p := range faults {
		counts[p.Cause]++
	}
	return counts
}

// differences sorts its result by kind, and then by the number of nodes.
func (c comparison) differences() []*difference {
	var all []*difference
	for _, t := range traitsOf(c.nodes) {
		byValue, explained := c.onlyFailing(t), 0
		values := slices.Sorted(maps.Keys(byValue))
		for _, value := range values {
			explained += len(byValue[value])
		}
		for _, value := range values {
			all = append(all, &difference{
				kind: t.kind, name: oneLine(plain.Clip(t.prefix + value)), faults: byValue[value], splits: explained == len(c.failing),
				worked: t.kind != groupTrait && slices.ContainsFunc(c.earlier, func(n *corev1.Node) bool { return t.valueOn(n) == value }),
			})
		}
		if t.kind <= archTrait && explained == len(c.failing) { // nothing can explain more
			break
		}
	}
	slices.SortStableFunc(all, func(a, b *difference) int {
		return cmp.Or(cmp.Compare(a.kind, b.kind), cmp.Compare(len(b.faults), len(a.faults)))
	})
	return all
}

// onlyFailing returns the faults for each value of a trait that no working node has.
func (c comparison) onlyFailing(t trait) map[string][]*Problem {
	byValue, last := map[string][]*Problem{}, ""
	for i, node := range c.nodes {
		if value := t.valueOn(node); value != "" {
			byValue[value] = append(byValue[value], c.failing[i])
		}
	}
	for i := 0; i < len(c.working) && len(byValue) > 0; i++ {
		if value := t.valueOn(c.working[i]); value != last { // neighbors often have the same value
			last = value
			delete(byValue, value)
		}
	}
	return byValue
}

// canBeChance reports whether chance can explain the difference. failing counts the nodes with one cause, and shared counts
// those that also have the difference.
func (d *difference) canBeChance(shared, failing, working int) bool {
	if d.kind != groupTrait && (d.splits || shared == failing) {
		return false
	}
	chance := 1.0 // that faults on random nodes hit all nodes with the difference
	for i := range shared {
		chance *= float64(failing-i) / float64(failing+working-i)
	}
	if d.kind == groupTrait { // any other pool or version of this size would have been as striking
		chance *= float64(failing+working) / float64(shared)
	}
	return chance > maxChance
}

// text describes the first difference, and names the others that have the same nodes. A platform says enough by itself.
func (c comparison) text(differences []*difference, desired int) string {
	first := differences[0]
	names := []string{first.name}
	for _, d := range differences[1:] {
		if first.kind > archTrait && slices.Equal(d.faults, first.faults) {
			names = append(names, d.name)
		}
	}
	noun, rest := "node", ""
	if n := desired - len(c.failing) - len(c.working); n > 0 {
		noun, rest = "compared node", " (not compared: "+plain.Count(n, "node")+" with another revision or no result)"
	}
	failing, working := "all "+plain.Count(len(first.faults), noun), plain.Count(len(c.working), "other node")
	if len(first.faults) == 1 {
		failing = "the only " + noun
	}
	if len(first.faults) == len(c.failing) && len(c.working) > 1 && rest == "" {
		working = "all " + working
	}
	return failsOn + failing + " with " + strings.Join(names, " and ") + ", works on " + working + rest
}
