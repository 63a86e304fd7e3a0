package placement

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/selection"

	"github.com/daemonplan/daemonplan/placement/internal/text"
)

const termsField = "spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms"

// requirement is a condition of the node selector or the required node affinity.
type requirement struct {
	code    Code                            // of the finding about a node that does not match
	source  *corev1.NodeSelectorRequirement // in the template; nil if there are no terms, or if the term is empty
	term    int                             // position of the term in the template
	index   int                             // position in the term
	isField bool                            // whether the requirement is a match field, and not a match expression

	label   *labels.Requirement // nil for a match field
	problem string              // why the requirement matches no node; empty if it can match

	path, wanted string // what all findings about it have in common; set by Matcher.describe
}

// selectorRequirements returns one requirement for each label in spec.nodeSelector, sorted by key.
// Kubernetes does not validate these labels.
func selectorRequirements(selector map[string]string) []requirement {
	parsed, _ := labels.SelectorFromSet(selector).Requirements()
	requirements := make([]requirement, len(parsed))
	for i := range parsed {
		key := parsed[i].Key()
		source := &corev1.NodeSelectorRequirement{Key: key, Values: []string{selector[key]}}
		requirements[i] = requirement{code: NodeSelectorMismatch, source: source, label: &parsed[i]}
	}
	return requirements
}

// affinityRequirements returns one list of requirements for each term of the required node
// affinity. It returns nil if there is no required node affinity.
func affinityRequirements(affinity *corev1.Affinity) [][]requirement {
	if affinity == nil || affinity.NodeAffinity == nil {
		return nil
	}
	required := affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution
	if required == nil {
		return nil
	}
	if len(required.NodeSelectorTerms) == 0 {
		return [][]requirement{{{code: NodeAffinityMismatch, term: -1, problem: "there are no terms, which matches no node"}}}
	}
	terms := make([][]requirement, len(required.NodeSelectorTerms))
	for i := range required.NodeSelectorTerms {
		terms[i] = termRequirements(&required.NodeSelectorTerms[i], i)
	}
	return terms
}

// termRequirements returns the requirements of one term, invalid ones first.
func termRequirements(source *corev1.NodeSelectorTerm, term int) []requirement {
	if len(source.MatchExpressions)+len(source.MatchFields) == 0 {
		return []requirement{{code: NodeAffinityMismatch, term: term, problem: "the term is empty, which matches no node"}}
	}
	var valid, invalid []requirement
	add := func(r requirement, err error) {
		r.code, r.term = NodeAffinityMismatch, term
		if err != nil {
			r.code, r.problem = InvalidNodeAffinity, "does not parse: "+text.Limit(err.Error())
			invalid = append(invalid, r)
			return
		}
		valid = append(valid, r)
	}
	for i := range source.MatchExpressions {
		label, err := parseExpression(&source.MatchExpressions[i])
		add(requirement{source: &source.MatchExpressions[i], index: i, label: label}, err)
	}
	for i := range source.MatchFields {
		add(requirement{source: &source.MatchFields[i], index: i, isField: true}, validateField(&source.MatchFields[i]))
	}
	return append(invalid, valid...)
}

// field returns the path in the pod template.
func (r *requirement) field() string {
	switch {
	case r.code == NodeSelectorMismatch:
		return "spec.nodeSelector[" + text.Limit(r.source.Key) + "]"
	case r.term < 0:
		return termsField
	case r.source == nil:
		return fmt.Sprintf("%s[%d]", termsField, r.term)
	case r.isField:
		return fmt.Sprintf("%s[%d].matchFields[%d]", termsField, r.term, r.index)
	}
	return fmt.Sprintf("%s[%d].matchExpressions[%d]", termsField, r.term, r.index)
}

// describe prepares the findings. A plan can have one for each of thousands of nodes, and most matchers need none.
func (m *Matcher) describe() {
	for _, term := range append([][]requirement{m.selector}, m.affinity...) {
		for i := range term {
			r := &term[i]
			r.path = r.field()
			if r.code == NodeSelectorMismatch {
				r.wanted = text.Limit(r.source.Key) + " must be " + strconv.Quote(text.Limit(r.source.Values[0]))
			} else if r.problem == "" {
				r.wanted = requirementText(r.source)
			}
		}
	}
}

// detail compares the requirement with a node that does not match.
func (r *requirement) detail(node *corev1.Node) string {
	if r.problem != "" {
		return r.problem
	}
	value, found := node.Name, true
	if !r.isField {
		value, found = node.Labels[r.source.Key]
	}
	switch value = text.Limit(value); {
	case !found:
		return r.wanted + ", the node has no such label"
	case strings.ContainsFunc(value, needsEscape):
		return r.wanted + ", the node has " + strconv.Quote(value)
	}
	return r.wanted + `, the node has "` + value + `"` // the same text in half the time
}

func needsEscape(r rune) bool { return r < ' ' || r > '~' || r == '"' || r == '\\' }

// requirementText returns a text such as: zone In ["a", "b"].
func requirementText(source *corev1.NodeSelectorRequirement) string {
	condition := source.Key + " " + string(source.Operator)
	if len(source.Values) == 0 {
		return text.Limit(condition)
	}
	separator := " ["
	for _, value := range source.Values {
		if len(condition) > text.MaxLength {
			break
		}
		condition += separator + strconv.Quote(text.Limit(value))
		separator = ", "
	}
	return text.Limit(condition + "]")
}

func parseExpression(source *corev1.NodeSelectorRequirement) (*labels.Requirement, error) {
	operator, known := map[corev1.NodeSelectorOperator]selection.Operator{
		corev1.NodeSelectorOpIn:           selection.In,
		corev1.NodeSelectorOpNotIn:        selection.NotIn,
		corev1.NodeSelectorOpExists:       selection.Exists,
		corev1.NodeSelectorOpDoesNotExist: selection.DoesNotExist,
		corev1.NodeSelectorOpGt:           selection.GreaterThan,
		corev1.NodeSelectorOpLt:           selection.LessThan,
	}[source.Operator]
	if !known {
		return nil, fmt.Errorf("operator %q is not known", source.Operator)
	}
	return labels.NewRequirement(source.Key, operator, source.Values)
}

// validateField accepts only conditions on metadata.name, because nodes have no other field to
// select by.
func validateField(source *corev1.NodeSelectorRequirement) error {
	switch {
	case source.Key != metav1.ObjectNameField:
		return fmt.Errorf("field %q is not known, only metadata.name is", source.Key)
	case source.Operator != corev1.NodeSelectorOpIn && source.Operator != corev1.NodeSelectorOpNotIn:
		return fmt.Errorf("operator %q is not In or NotIn", source.Operator)
	case len(source.Values) != 1:
		return fmt.Errorf("exactly one value is needed, there are %d", len(source.Values))
	}
	return nil
}

// Err returns an error for each invalid requirement of the required node affinity, joined in the
// order of the template. It returns nil if all of them are valid. If there are more than ten, the
// last error contains the number of the others.
func (m *Matcher) Err() error {
	var invalid limitedFindings
	for _, term := range m.affinity {
		for i := range term {
			if r := &term[i]; r.code == InvalidNodeAffinity {
				invalid.add(func() Finding { return Finding{Field: r.field(), Detail: r.problem} })
			}
		}
	}
	var errs []error
	for _, f := range invalid.withNumber(termsField) {
		errs = append(errs, errors.New("placement: "+f.Field+" "+f.Detail))
	}
	return errors.Join(errs...)
}

func (m *Matcher) matchesAffinity(node *corev1.Node) bool {
	for _, term := range m.affinity {
		if matchesAll(term, node) {
			return true
		}
	}
	return m.affinity == nil
}

func matchesAll(requirements []requirement, node *corev1.Node) bool {
	for i := range requirements {
		if !requirements[i].matches(node) {
			return false
		}
	}
	return true
}

func (r *requirement) matches(node *corev1.Node) bool {
	switch {
	case r.problem != "":
		return false
	case r.label != nil:
		return r.label.Matches(labels.Set(node.Labels))
	}
	// Kubernetes v1.37.2 ignores match fields for a node without a name, which exists only in
	// simulations.
	return node.Name == "" || (node.Name == r.source.Values[0]) == (r.source.Operator == corev1.NodeSelectorOpIn)
}

// mismatches returns a finding for each requirement that node does not match. The field is the path of
// all these requirements.
func (m *Matcher) mismatches(field string, terms [][]requirement, node *corev1.Node) []Finding {
	var list limitedFindings
	for _, term := range terms {
		for i := range term {
			if r := &term[i]; !r.matches(node) {
				m.described.Do(m.describe)
				list.add(func() Finding { return Finding{Code: r.code, Field: r.path, Detail: r.detail(node)} })
			}
		}
	}
	return list.withNumber(field)
}
