package daemonset

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// NoLabel is the value for [Footprints.Largest] which says that a node can lack the label. It is no valid value of a label.
const NoLabel = "-"

// maxCombinations limits the time of one call of Footprints.Largest.
const maxCombinations = 10_000

// Largest returns the worst case for a node of which some labels are not known yet, such as its zone. The argument possible
// has the values that each of these labels can get; see also [NoLabel]. A label that the node has already keeps its value, and
// one without values stays absent. Largest modifies neither argument. As with OnNode, a nil node has no pods.
//
// It tries each combination of the values as [Footprints.OnNode] does, and returns:
//
//   - Requests with the most of each resource in any combination. Three daemons for three zones cost as much as one.
//   - Pods with all pods that can run there, for example to reserve their host ports. They need not run together, so do not add up
//     their requests. If Options.CustomizePod makes different pods for a DaemonSet, Pods contains each of them.
//   - Absent with the DaemonSets that have no pod in any combination. The findings are those for the first value of each label.
//
// More than 10,000 combinations give an *InvalidError. Repeated values count once, and only the labels count that a DaemonSet
// selects by. All labels count with Options.CustomizePod, or with Options.Scheduling if the node has resources.
func (f *Footprints) Largest(node *corev1.Node, possible map[string][]string) (Footprint, error) {
	if node == nil {
		return f.OnNode(nil), nil
	}
	open, err := f.openLabels(node, possible)
	if err != nil {
		return Footprint{}, err
	}
	w := newWorstCase(f, node, open)
	if f.selectorsDecide(node) {
		w.trySelectors()
	} else {
		w.tryAllRules()
	}
	return w.footprint(), nil
}

// selectorsDecide reports whether each pod is the same on all nodes, and depends only on the labels that it selects by.
func (f *Footprints) selectorsDecide(node *corev1.Node) bool {
	return f.options.CustomizePod == nil && !f.checksFit(node)
}

// openLabel is a label that the node lacks, with at least one value.
type openLabel struct {
	key    string
	values []string
}

// openLabels returns the labels to try, by key.
func (f *Footprints) openLabels(node *corev1.Node, possible map[string][]string) ([]openLabel, error) {
	var open []openLabel
	combinations := 1
	for _, key := range slices.Sorted(maps.Keys(possible)) {
		label := openLabel{key, possible[key]}
		isKnown := len(label.values) == 0 || metav1.HasLabel(node.ObjectMeta, key)
		isUnread := f.selectorsDecide(node) && !f.selectsBy(label)
		if isKnown || isUnread {
			continue
		}
		label.values = distinct(label.values)
		open = append(open, label)
		if len(label.values) > maxCombinations/combinations {
			return nil, tooManyCombinations(open)
		}
		combinations *= len(label.values)
	}
	return open, nil
}

// distinct returns each value once, in the order of the list.
func distinct(values []string) []string {
	seen := map[string]bool{}
	return slices.DeleteFunc(slices.Clone(values), func(value string) bool {
		repeated := seen[value]
		seen[value] = true
		return repeated
	})
}

func (f *Footprints) selectsBy(label openLabel) bool {
	return slices.ContainsFunc(f.candidates, func(c candidate) bool { return c.selectsBy(label) })
}

func (c *candidate) selectsBy(label openLabel) bool { return slices.Contains(c.labels, label.key) }

func tooManyCombinations(open []openLabel) error {
	var factors []string
	for _, label := range open {
		factors = append(factors, fmt.Sprintf("%d values of %q", len(label.values), label.key))
	}
	return &InvalidError{Field: "possible", Err: fmt.Errorf("%s are more than %d combinations; "+
		"set one of these labels on the node, and call Largest for each of its values", strings.Join(factors, " times "), maxCombinations)}
}
