package daemonset

import (
	"maps"
	"reflect"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/placement"
)

// worstCase collects the footprints for all combinations of the open labels of a node.
type worstCase struct {
	*Footprints
	node corev1.Node // with the labels of the combination that is tried
	open []openLabel

	requests requestList
	outcomes []candidateOutcome // in the order of the candidates
}

// candidateOutcome is what one candidate has got in all combinations.
type candidateOutcome struct {
	pod     *corev1.Pod      // nil if it has got none
	others  []*corev1.Pod    // that Options.CustomizePod has made different
	refusal placement.Result // for the first value of each label, if it has got no pod
}

func newWorstCase(f *Footprints, node *corev1.Node, open []openLabel) *worstCase {
	w := &worstCase{Footprints: f, node: *node, open: open, outcomes: make([]candidateOutcome, len(f.candidates))}
	w.node.Labels = make(map[string]string, len(node.Labels)+len(open))
	maps.Copy(w.node.Labels, node.Labels)
	return w
}

// forEachCombination sets the labels of the node, and calls try. The first values come last, so the node keeps them.
func (w *worstCase) forEachCombination(open []openLabel, try func()) {
	if len(open) == 0 {
		try()
		return
	}
	for _, value := range slices.Backward(open[0].values) {
		if value == NoLabel {
			delete(w.node.Labels, open[0].key)
		} else {
			w.node.Labels[open[0].key] = value
		}
		w.forEachCombination(open[1:], try)
	}
}

// tryAllRules places all pods again for each combination.
func (w *worstCase) tryAllRules() {
	var sum requestList
	w.forEachCombination(w.open, func() {
		sum = sum[:0]
		next := 0
		w.place(&w.node, func(c *candidate, result placement.Result) {
			if w.outcomes[next].refusal = result; len(result.Findings) == 0 {
				w.outcomes[next].add(c.pod)
				sum = sum.plus(c.requests)
			}
			next++
		})
		w.requests = w.requests.atLeast(sum)
	})
}

func (c *candidateOutcome) add(pod *corev1.Pod) {
	isPod := func(other *corev1.Pod) bool { return other == pod || reflect.DeepEqual(other, pod) }
	if c.pod == nil {
		c.pod = pod
	} else if !isPod(c.pod) && !slices.ContainsFunc(c.others, isPod) {
		c.others = append(c.others, pod)
	}
}

// trySelectors gives the result of tryAllRules if selectorsDecide. The worst cases of its parts add up, so three zones and two
// capacity types need five trials instead of six, and each with only some of the candidates.
func (w *worstCase) trySelectors() {
	var most, sum requestList
	for _, p := range w.independentParts() {
		most = most[:0]
		w.forEachCombination(p.open, func() {
			sum = sum[:0]
			for _, i := range p.candidates {
				if c := &w.candidates[i]; c.matcher.Decide(&w.node).ShouldRun() {
					w.outcomes[i].pod, sum = c.pod, sum.plus(c.requests)
				}
			}
			most = most.atLeast(sum)
		})
		w.requests = w.requests.plus(most)
	}
	for i := range w.outcomes {
		if w.outcomes[i].pod == nil {
			w.outcomes[i].refusal = forNewNode(w.candidates[i].matcher.Evaluate(&w.node))
		}
	}
}

// part contains candidates, by position, and all open labels that they select by.
type part struct {
	open       []openLabel
	candidates []int
}

// independentParts returns parts that have no label in common. The first one has no label at all.
func (w *worstCase) independentParts() []part {
	parts := make([]part, 1, 1+len(w.open))
	for _, label := range w.open {
		parts = append(parts, part{open: []openLabel{label}})
	}
	for i := range w.candidates {
		home := &parts[0]
		for j := range parts {
			switch p := &parts[j]; {
			case !slices.ContainsFunc(p.open, w.candidates[i].selectsBy):
			case home == &parts[0]:
				home = p
			default: // the candidate joins two parts
				home.open, home.candidates = append(home.open, p.open...), append(home.candidates, p.candidates...)
				*p = part{}
			}
		}
		home.candidates = append(home.candidates, i)
	}
	return parts
}

func (w *worstCase) footprint() Footprint {
	out := Footprint{Requests: w.requests.resourceList(), Absent: slices.Clone(w.invalid)}
	for i := range w.outcomes {
		if c := &w.outcomes[i]; c.pod == nil {
			out.Absent = append(out.Absent, Absence{DaemonSet: w.candidates[i].ds.ref, Placement: c.refusal})
		} else {
			out.Pods = append(append(out.Pods, c.pod), c.others...)
		}
	}
	slices.SortStableFunc(out.Absent, compareAbsences)
	return out
}
