package placement

import (
	"cmp"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// PinTo returns a copy of affinity that allows only the named node. The term metadata.name In
// [node] replaces the whole required node affinity, and everything else stays. The DaemonSet
// controller of Kubernetes v1.37.2 passes pods to the scheduler in the same way. A nil affinity
// gives one that has only this term. The caller owns the result.
// PinTo replaces ReplaceDaemonSetPodNodeNameNodeAffinity of Kubernetes, which modifies its argument.
func PinTo(affinity *corev1.Affinity, node string) *corev1.Affinity {
	pinned := *cmp.Or(affinity, &corev1.Affinity{})
	nodeAffinity := *cmp.Or(pinned.NodeAffinity, &corev1.NodeAffinity{})
	pinned.NodeAffinity = &nodeAffinity
	nodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution = &corev1.NodeSelector{
		NodeSelectorTerms: []corev1.NodeSelectorTerm{{
			MatchFields: []corev1.NodeSelectorRequirement{{
				Key:      metav1.ObjectNameField,
				Operator: corev1.NodeSelectorOpIn,
				Values:   []string{node},
			}},
		}},
	}
	return pinned.DeepCopy() // without the terms that were replaced, because there can be thousands
}

// TargetNode returns the name of the node that pod is bound or pinned to. It reads spec.nodeName
// first, and then the first match field metadata.name In of the required node affinity. If pod is
// nil or neither bound nor pinned, ok is false. It is also false if that match field has no or
// several names. TargetNode replaces GetTargetNodeName of Kubernetes v1.37.2, which has the same rules.
func TargetNode(pod *corev1.Pod) (node string, ok bool) {
	if pod == nil {
		return "", false
	}
	if pod.Spec.NodeName != "" {
		return pod.Spec.NodeName, true
	}
	names := pinnedNames(pod.Spec.Affinity)
	if len(names) != 1 {
		return "", false
	}
	return names[0], true
}

// pinnedNames returns the values of the first match field metadata.name In.
func pinnedNames(affinity *corev1.Affinity) []string {
	if affinity == nil || affinity.NodeAffinity == nil {
		return nil
	}
	required := affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution
	if required == nil {
		return nil
	}
	for i := range required.NodeSelectorTerms {
		for _, field := range required.NodeSelectorTerms[i].MatchFields {
			if field.Key == metav1.ObjectNameField && field.Operator == corev1.NodeSelectorOpIn {
				return field.Values
			}
		}
	}
	return nil
}
