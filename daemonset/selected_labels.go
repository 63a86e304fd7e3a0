package daemonset

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/internal/kube"
)

// This file finds what a placement.Matcher reads of a node, apart from its taints and its shutdown.

// selectedLabels returns the keys in the node selector and the required node affinity, each once.
func selectedLabels(spec *corev1.PodSpec) []string {
	keys := slices.Sorted(maps.Keys(spec.NodeSelector))
	for _, term := range kube.RequiredTerms(spec) {
		for _, expression := range term.MatchExpressions {
			keys = append(keys, expression.Key)
		}
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}

func selectsByName(spec *corev1.PodSpec) bool {
	return spec.NodeName != "" || slices.ContainsFunc(kube.RequiredTerms(spec), func(t corev1.NodeSelectorTerm) bool { return len(t.MatchFields) > 0 })
}
