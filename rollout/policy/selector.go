package policy

import (
	"fmt"
	"maps"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/validation"
)

func (b *builder) addCanary(c *CanarySpec) {
	selector := c.Selector
	if len(c.NodeSelector) > 0 {
		b.check(selector == nil, "canary", "needs either nodeSelector or selector")
		selector = &metav1.LabelSelector{MatchLabels: c.NodeSelector}
	}
	if c.PerLabel != "" {
		b.check(selector == nil, "canary.perLabel", "cannot be combined with nodeSelector; write nodes: 1 instead")
		b.check(c.Nodes != nil, "canary.perLabel", "needs the number of canaries in each pool, such as nodes: 1")
	}
	b.check((c.Nodes != nil) != (selector != nil), "canary", "needs either nodes or nodeSelector")
	if c.Nodes != nil {
		b.add(CanaryPerLabel(c.PerLabel, *c.Nodes))
	}
	if selector != nil {
		b.add(CanaryNodes(b.selector("canary.nodeSelector", selector)))
	}
}

func (b *builder) addWaves(s *Spec) {
	b.check(len(s.Waves) == 0 || len(s.WaveSelectors) == 0, "waveSelectors", "cannot be combined with waves; write one list")
	waves := slices.Clone(s.WaveSelectors)
	for _, wave := range s.Waves {
		waves = append(waves, metav1.LabelSelector{MatchLabels: wave})
	}
	if len(waves) == 0 || b.err != nil {
		return
	}
	selectors := make([]labels.Selector, len(waves))
	for i := range waves {
		selectors[i] = b.selector(fmt.Sprintf("waves[%d]", i), &waves[i])
	}
	b.add(Waves(selectors...))
}

// selector checks and converts a selector. A label that no node can have is an error.
func (b *builder) selector(field string, s *metav1.LabelSelector) labels.Selector {
	for _, key := range slices.Sorted(maps.Keys(s.MatchLabels)) {
		b.check(!isSelectorField(key), keyPath(field, key), "is a field of a selector, not a label")
		b.checkLabel(keyPath(field, key), key, s.MatchLabels[key])
	}
	for i, e := range s.MatchExpressions {
		field := fmt.Sprintf("%s.matchExpressions[%d]", field, i)
		b.checkLabel(field, e.Key, e.Values...)
		switch e.Operator {
		case metav1.LabelSelectorOpIn, metav1.LabelSelectorOpNotIn:
			b.check(len(e.Values) > 0, field, "%s needs values such as [a, b]", e.Operator)
		case metav1.LabelSelectorOpExists, metav1.LabelSelectorOpDoesNotExist:
			b.check(len(e.Values) == 0, field+".values", "have no effect with %s; remove them", e.Operator)
		default:
			b.check(false, field+".operator", "must be In, NotIn, Exists or DoesNotExist, not %.40q", e.Operator)
		}
	}
	selector := labels.SelectorFromSet(s.MatchLabels)
	if b.err != nil || len(s.MatchExpressions) == 0 {
		return selector
	}
	// LabelSelectorAsSelector would add the labels in random order, and the record contains a digest of the result.
	expressions, err := metav1.LabelSelectorAsSelector(&metav1.LabelSelector{MatchExpressions: s.MatchExpressions})
	if b.check(err == nil, field, "%v", err); err != nil {
		return selector
	}
	requirements, _ := expressions.Requirements()
	return selector.Add(requirements...)
}

// checkSelector checks a selector of any origin.
func (b *builder) checkSelector(field string, s labels.Selector) {
	if b.check(s != nil, field, "is nil"); s == nil {
		return
	}
	b.expect(!s.Empty(), field, "must contain a node label")
	requirements, _ := s.Requirements()
	for _, r := range requirements {
		b.checkLabel(field, r.Key(), r.ValuesUnsorted()...)
	}
}

func (b *builder) checkLabel(field, key string, values ...string) {
	b.labels += max(1, len(values))
	if b.check(b.labels <= maxLabels, field, "the policy has more than %d label values; give the nodes a common label", maxLabels); b.err != nil {
		return
	}
	b.check(len(validation.IsQualifiedName(key)) == 0, field, "%.40q is not a label key such as example.com/pool", key)
	for _, value := range values {
		b.check(len(validation.IsValidLabelValue(value)) == 0, field,
			"%.40q is not a label value; write up to 63 letters and digits, with - _ . between them", value)
	}
}
