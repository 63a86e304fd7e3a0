package script

import (
	"errors"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// changeTemplate edits the pod template: "template node-selector=role=edge host-network". It must come before the
// commands for pods and revisions, because these copy the template.
//
//	node-name=N         spec.nodeName
//	node-selector=K=V,… spec.nodeSelector
//	labels=K=V,…        all labels
//	host-network        spec.hostNetwork
//	host-port=N         host port of the container
//	requests=R:Q,…      requests of the container
func (c *Cluster) changeTemplate(words []string) error {
	template := &c.snapshot.Objects.DaemonSet.Spec.Template
	return options{
		"node-name":     text(&template.Spec.NodeName),
		"node-selector": func(value string) error { template.Spec.NodeSelector = pairs(value); return nil },
		"labels":        func(value string) error { template.Labels = pairs(value); return nil },
		"host-network":  constant(&template.Spec.HostNetwork, true),
		"host-port":     hostPort(&template.Spec),
		"requests":      resources(&template.Spec.Containers[0].Resources.Requests),
	}.read(words)
}

// addToleration adds a toleration to the template. "tolerate dedicated=db:NoSchedule" has the operator Equal. The
// operator Exists has three forms: "tolerate dedicated:NoSchedule", "tolerate dedicated" for all effects, and
// "tolerate *" for all taints. Options: operator=Gt sets another operator, and seconds=60 sets tolerationSeconds.
func (c *Cluster) addToleration(taint string, words []string) error {
	target, effect, _ := strings.Cut(taint, ":")
	key, value, equal := strings.Cut(target, "=")
	t := corev1.Toleration{Key: strings.TrimSuffix(key, "*"), Value: value, Effect: corev1.TaintEffect(effect)}
	if !equal {
		t.Operator = corev1.TolerationOpExists
	}
	err := options{
		"operator": text(&t.Operator),
		"seconds":  pointer(&t.TolerationSeconds, integer[int64]),
	}.read(words)
	spec := &c.snapshot.Objects.DaemonSet.Spec.Template.Spec
	spec.Tolerations = append(spec.Tolerations, t)
	return err
}

// addRequiredTerm adds a term to the required node affinity of the template. A node must match one of the terms.
//
//	affinity zone In a,b and disk Exists   two requirements in one term
//	affinity field metadata.name In a      requirement for a field
//	affinity empty                         no requirements
//	affinity none                          empty list of terms
func (c *Cluster) addRequiredTerm(words []string) error {
	required := &c.nodeAffinity().RequiredDuringSchedulingIgnoredDuringExecution
	if *required == nil {
		*required = &corev1.NodeSelector{}
	}
	if slices.Equal(words, []string{"none"}) {
		return nil
	}
	term, err := readTerm(words)
	(*required).NodeSelectorTerms = append((*required).NodeSelectorTerms, term)
	return err
}

// addPreferredTerm adds a term to the preferred node affinity of the template: "preferred zone In a".
func (c *Cluster) addPreferredTerm(words []string) error {
	term, err := readTerm(words)
	preferred := &c.nodeAffinity().PreferredDuringSchedulingIgnoredDuringExecution
	*preferred = append(*preferred, corev1.PreferredSchedulingTerm{Weight: 1, Preference: term})
	return err
}

func (c *Cluster) nodeAffinity() *corev1.NodeAffinity {
	spec := &c.snapshot.Objects.DaemonSet.Spec.Template.Spec
	if spec.Affinity == nil {
		spec.Affinity = &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{}}
	}
	return spec.Affinity.NodeAffinity
}

func readTerm(words []string) (corev1.NodeSelectorTerm, error) {
	term := corev1.NodeSelectorTerm{}
	if slices.Equal(words, []string{"empty"}) {
		return term, nil
	}
	for part := range strings.SplitSeq(strings.Join(words, " "), " and ") {
		requirement, isField := strings.CutPrefix(part, "field ")
		words := strings.Fields(requirement)
		if len(words) < 2 || len(words) > 3 {
			return term, errors.New("a requirement consists of a key, an operator and values")
		}
		r := corev1.NodeSelectorRequirement{Key: words[0], Operator: corev1.NodeSelectorOperator(words[1])}
		if len(words) == 3 {
			r.Values = strings.Split(words[2], ",")
		}
		if isField {
			term.MatchFields = append(term.MatchFields, r)
		} else {
			term.MatchExpressions = append(term.MatchExpressions, r)
		}
	}
	return term, nil
}
