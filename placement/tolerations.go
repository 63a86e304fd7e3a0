package placement

import (
	"cmp"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"
)

// Tolerations returns the tolerations of daemon pods with this spec. It adds those that
// AddOrUpdateDaemonPodTolerations of Kubernetes v1.37.2 adds, all with the operator Exists:
//
//   - not-ready and unreachable, for NoExecute
//   - disk-pressure, memory-pressure, pid-pressure and unschedulable, for NoSchedule
//   - network-unavailable, for NoSchedule, if the pod uses the host network
//
// [Options.OmitTolerations] leaves out some of these, and [Options.NoDaemonTolerations] all. The tolerations of the spec stay.
//
// An added toleration replaces all tolerations that differ from it only in tolerationSeconds. A nil
// spec means an empty one. The caller owns the result.
func Tolerations(spec *corev1.PodSpec, options Options) []corev1.Toleration {
	if spec == nil {
		spec = &corev1.PodSpec{}
	}
	var tolerations []corev1.Toleration
	for i := range spec.Tolerations {
		tolerations = append(tolerations, *spec.Tolerations[i].DeepCopy())
	}
	add := func(key string, effect corev1.TaintEffect) {
		if options.NoDaemonTolerations || slices.Contains(options.OmitTolerations, key) {
			return
		}
		added, replaced := corev1.Toleration{Key: key, Operator: corev1.TolerationOpExists, Effect: effect}, false
		for i := range tolerations {
			if tolerations[i].MatchToleration(&added) {
				tolerations[i], replaced = added, true
			}
		}
		if !replaced {
			tolerations = append(tolerations, added)
		}
	}
	add(corev1.TaintNodeNotReady, corev1.TaintEffectNoExecute)
	add(corev1.TaintNodeUnreachable, corev1.TaintEffectNoExecute)
	add(corev1.TaintNodeDiskPressure, corev1.TaintEffectNoSchedule)
	add(corev1.TaintNodeMemoryPressure, corev1.TaintEffectNoSchedule)
	add(corev1.TaintNodePIDPressure, corev1.TaintEffectNoSchedule)
	add(corev1.TaintNodeUnschedulable, corev1.TaintEffectNoSchedule)
	if spec.HostNetwork {
		add(corev1.TaintNodeNetworkUnavailable, corev1.TaintEffectNoSchedule)
	}
	return tolerations
}

// checkTaint returns the code of the finding about taint. It returns an empty code if the pod
// tolerates taint, or if the effect of taint does not prevent pods from running.
func (m *Matcher) checkTaint(taint *corev1.Taint) Code {
	var code Code
	switch taint.Effect {
	case corev1.TaintEffectNoSchedule:
		code = UntoleratedNoScheduleTaint
	case corev1.TaintEffectNoExecute:
		code = UntoleratedNoExecuteTaint
	case corev1.TaintEffectPreferNoSchedule:
	}
	for i := range m.tolerations {
		if m.tolerates(&m.tolerations[i], taint) {
			return ""
		}
	}
	return code
}

func (m *Matcher) tolerates(toleration *corev1.Toleration, taint *corev1.Taint) bool {
	if toleration.Effect != "" && toleration.Effect != taint.Effect || toleration.Key != "" && toleration.Key != taint.Key {
		return false
	}
	switch toleration.Operator {
	case corev1.TolerationOpExists:
		return true
	case corev1.TolerationOpEqual, "":
		return toleration.Value == taint.Value
	case corev1.TolerationOpGt:
		return m.options.ComparisonTolerations && compareIntegers(taint.Value, toleration.Value) > 0
	case corev1.TolerationOpLt:
		return m.options.ComparisonTolerations && compareIntegers(taint.Value, toleration.Value) < 0
	}
	return false
}

// compareIntegers compares a with b. It returns 0 if one of them is no integer. Like Kubernetes
// v1.37.2, it does not accept a plus sign or leading zeros.
func compareIntegers(a, b string) int {
	x, errX := strconv.ParseInt(a, 10, 64)
	y, errY := strconv.ParseInt(b, 10, 64)
	if errX != nil || errY != nil || strconv.FormatInt(x, 10) != a || strconv.FormatInt(y, 10) != b {
		return 0
	}
	return cmp.Compare(x, y)
}
