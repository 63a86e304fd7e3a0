package dump

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// PolicyTypos returns sentences about mistakes that plans accept: misspelled or misplaced annotations, percentages above 100, and
// labels that no node has. The text is the rollout policy; empty means that in [policy.Annotation]. Without nodes, it checks no labels.
func PolicyTypos(o daemonset.Objects, text string) []string {
	ds := o.DaemonSet
	if ds == nil {
		return nil
	}
	spec, _ := policy.Parse([]byte(cmp.Or(text, ds.Annotations[policy.Annotation]))) // plans report an invalid policy
	found := slices.Concat(largePercentages(&spec), missingLabels(&spec, o.Nodes))
	places := []string{"annotation", "label", "pod template annotation", "pod template label"}
	for i, values := range []map[string]string{ds.Annotations, ds.Labels, ds.Spec.Template.Annotations, ds.Spec.Template.Labels} {
		for _, key := range slices.Sorted(maps.Keys(values)) {
			for _, known := range []string{policy.Annotation, policy.PausedAnnotation, policy.ApprovedAnnotation} {
				if resembles(key, known) && values[key] != ds.Annotations[known] { // kustomize copies annotations to the template
					found = append(found, fmt.Sprintf("the %s %.100q has no effect; did you mean the annotation %s of the DaemonSet? "+
						"Then correct it before you delete a pod by hand.", places[i], key, known))
				}
			}
		}
	}
	return found
}

// resembles reports whether a key is probably meant as one of ours. With the prefix of another project, it is not.
func resembles(key, known string) bool {
	letters := strings.NewReplacer("-", "", "_", "", ".", "").Replace
	const project = "daemonplan"
	slash := strings.LastIndex(key, "/") + 1
	prefix, name := letters(strings.ToLower(key[:slash])), letters(strings.ToLower(key[slash:]))
	_, want, _ := strings.Cut(letters(known), "/")
	isOurs := strings.Contains(prefix, project) || strings.HasPrefix(prefix, "dsplan") || editDistance(fmt.Sprintf("%.10s", prefix), project) <= 2
	lacksPrefix := prefix == "" && name == want && known == policy.Annotation // the other names are common words
	return key != rollout.PassedLabel && key != daemonset.RecordAnnotation &&
		(isOurs && isCloseName(name, want) || lacksPrefix || editDistance(letters(key), letters(known)) <= 2)
}

// isCloseName reports whether a name has a typo, is a part of the wanted one, or has its first word.
func isCloseName(name, want string) bool {
	return editDistance(name, want) <= 2+len(want)/8 || len(name) >= 5 && strings.Contains(want, name) ||
		strings.HasPrefix(name, "rollout") && strings.HasPrefix(want, "rollout")
}

func largePercentages(s *policy.Spec) (found []string) {
	values := map[string]string{
		"partition": s.Partition.String(), "maxUnavailable": s.MaxUnavailable.String(), "tolerateFailed": s.TolerateFailed.String(),
		"canary.nodes": cmp.Or(s.Canary, &policy.CanarySpec{}).Nodes.String(), "perGroup.maxUnavailable": cmp.Or(s.PerGroup, &policy.GroupSpec{}).Share,
	}
	for i := range s.Steps {
		values[fmt.Sprintf("steps[%d]", i)] = s.Steps[i].String()
	}
	for _, field := range slices.Sorted(maps.Keys(values)) {
		number, isPercentage := strings.CutSuffix(values[field], "%")
		if n, _ := strconv.Atoi(number); isPercentage && n > 100 {
			found = append(found, fmt.Sprintf("%s of the rollout policy is %d%%, which is more than 100%%", field, n))
		}
	}
	return found
}

// missingLabels leaves out the label of a gate, which nodes have only during their update.
func missingLabels(s *policy.Spec, nodes []*corev1.Node) (found []string) {
	check := func(field, label string) {
		selector, err := labels.Parse(label) // all nodes match an empty text
		if err == nil && len(nodes) > 0 && !slices.ContainsFunc(nodes, func(n *corev1.Node) bool { return n != nil && selector.Matches(labels.Set(n.Labels)) }) {
			found = append(found, fmt.Sprintf("no node has the label %.200s, which the rollout policy names in %s", label, field))
		}
	}
	p, _ := s.Policy(nil) // Parse has checked it
	check("perGroup.nodeLabel", p.Rules.Notes.GroupLabel)
	for _, stage := range p.Rules.Stages {
		check("canary.perLabel", stage.PerLabel)
		field := "waves"
		if stage.Canary {
			field = "canary.nodeSelector"
		}
		requirements, _ := cmp.Or(stage.Selector, labels.Everything()).Requirements()
		for _, r := range requirements {
			if !r.Matches(labels.Set{}) { // NotIn and DoesNotExist need no label
				check(field, r.String())
			}
		}
	}
	return found
}
