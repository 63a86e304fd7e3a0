package gen

import (
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/ptr"
)

const (
	namespace     = "fleet"
	daemonSetName = "agent"
	daemonSetUID  = types.UID("uid-set")
	otherUID      = types.UID("uid-other")

	current = 3 // version of the current template; 0 to 2 are older
)

func (b *builder) addDaemonSet() {
	ds := &appsv1.DaemonSet{
		TypeMeta: metav1.TypeMeta{APIVersion: "apps/v1", Kind: "DaemonSet"},
		ObjectMeta: metav1.ObjectMeta{
			Name: daemonSetName, Namespace: namespace, UID: daemonSetUID,
			Generation:        int64(2 + b.below(3)),
			CreationTimestamp: at(epoch().Add(-48 * time.Hour)),
			Labels:            map[string]string{"team": "infra"},
		},
		Spec: appsv1.DaemonSetSpec{
			Selector:             b.selector(),
			Template:             b.template(),
			UpdateStrategy:       b.strategy(),
			MinReadySeconds:      pick(b, int32(0), 0, 10, 60),
			RevisionHistoryLimit: pick(b, ptr.To(int32(10)), nil, ptr.To(int32(0)), ptr.To(int32(1)), ptr.To(int32(2))),
		},
	}
	ds.Status.ObservedGeneration = ds.Generation - int64(b.below(2))
	if b.oneIn(4) {
		ds.Annotations = map[string]string{
			appsv1.DeprecatedTemplateGeneration: pick(b, "7", "7", "07", "seven"),
			"note":                              "kept",
		}
	}
	if b.oneIn(5) {
		ds.Status.CollisionCount = ptr.To(int32(b.below(3)))
	}
	if b.oneIn(40) {
		ds.DeletionTimestamp = ptr.To(at(b.now))
		ds.Finalizers = []string{"foregroundDeletion"}
	}
	b.daemonSet = ds
}

func (b *builder) selector() *metav1.LabelSelector {
	if b.lenient && b.oneIn(40) {
		return &metav1.LabelSelector{}
	}
	if b.oneIn(6) {
		return &metav1.LabelSelector{MatchExpressions: []metav1.LabelSelectorRequirement{
			{Key: "app", Operator: metav1.LabelSelectorOpIn, Values: []string{"agent", "agent-next"}},
			{Key: "canary", Operator: metav1.LabelSelectorOpDoesNotExist},
		}}
	}
	return &metav1.LabelSelector{MatchLabels: map[string]string{"app": "agent"}}
}

// template returns the current version of the pod template. Other versions have another image.
func (b *builder) template() corev1.PodTemplateSpec {
	return corev1.PodTemplateSpec{
		ObjectMeta: metav1.ObjectMeta{
			Labels:      map[string]string{"app": "agent", "tier": "node"},
			Annotations: pick(b, nil, map[string]string{"scrape": "true"}),
		},
		Spec: corev1.PodSpec{
			Containers: []corev1.Container{{
				Name: "agent", Image: image(current), ImagePullPolicy: corev1.PullIfNotPresent,
				TerminationMessagePath: "/dev/termination-log", TerminationMessagePolicy: corev1.TerminationMessageReadFile,
			}},
			RestartPolicy: corev1.RestartPolicyAlways, DNSPolicy: corev1.DNSClusterFirst,
			SchedulerName:                 corev1.DefaultSchedulerName,
			SecurityContext:               &corev1.PodSecurityContext{},
			TerminationGracePeriodSeconds: ptr.To(int64(30)),
			HostNetwork:                   b.oneIn(4),
			NodeName:                      map[bool]string{true: nodeName(0)}[b.oneIn(40)],
			NodeSelector:                  b.nodeSelector(),
			Affinity:                      b.affinity(),
			Tolerations:                   b.tolerations(),
		},
	}
}

func image(version int) string { return fmt.Sprintf("registry.example/agent:v%d", version) }

func (b *builder) strategy() appsv1.DaemonSetUpdateStrategy {
	if b.oneIn(8) {
		return appsv1.DaemonSetUpdateStrategy{Type: appsv1.OnDeleteDaemonSetStrategyType}
	}
	zero := intstr.FromInt32(0)
	budgets := []intstr.IntOrString{
		intstr.FromInt32(1), intstr.FromInt32(1), intstr.FromInt32(2), intstr.FromInt32(3), intstr.FromInt32(40),
		intstr.FromString("1%"), intstr.FromString("25%"), intstr.FromString("50%"), intstr.FromString("100%"),
	}
	budget := pick(b, budgets...)
	rolling := &appsv1.RollingUpdateDaemonSet{MaxUnavailable: &budget, MaxSurge: &zero}
	if b.situation == surging && !b.oneIn(5) || b.oneIn(8) {
		rolling.MaxUnavailable, rolling.MaxSurge = &zero, &budget
	}
	if b.lenient {
		switch b.below(20) {
		case 16:
			rolling = nil
		case 17:
			rolling.MaxUnavailable = nil
		case 18:
			rolling.MaxUnavailable, rolling.MaxSurge = ptr.To(zero), ptr.To(zero)
		case 19:
			rolling.MaxUnavailable, rolling.MaxSurge = ptr.To(budget), ptr.To(pick(b, budgets...))
		}
	}
	return appsv1.DaemonSetUpdateStrategy{Type: appsv1.RollingUpdateDaemonSetStrategyType, RollingUpdate: rolling}
}

// setStatus sets the status to the result of an earlier sync. It is often correct.
func (b *builder) setStatus() {
	s := &b.daemonSet.Status
	if b.oneIn(2) {
		if plan, err := daemonset.Compute(b.snapshot(), daemonset.Options{}); err == nil && plan.Status != nil {
			generation := s.ObservedGeneration
			*s = *plan.Status
			s.ObservedGeneration = generation
		}
		return
	}
	s.DesiredNumberScheduled = int32(b.below(13))
	s.CurrentNumberScheduled = int32(b.below(13))
	s.NumberReady = int32(b.below(13))
	s.NumberAvailable = int32(b.below(13))
	s.NumberMisscheduled = int32(b.below(4))
	if b.oneIn(4) {
		s.Conditions = append(s.Conditions, appsv1.DaemonSetCondition{
			Type: "Written", Status: corev1.ConditionTrue, LastTransitionTime: at(b.now), Reason: "ByHand",
		})
	}
}
