package promises_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"regexp"
	"strconv"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/rollout/policy"
)

const (
	hashLabel       = appsv1.ControllerRevisionHashLabelKey
	generationLabel = "pod-template-generation"
	pausedField     = "example.com/paused" // an annotation that stands for the field of the policy
)

var (
	key         = types.NamespacedName{Namespace: "default", Name: "agent"}
	noon        = time.Date(2026, 1, 5, 12, 0, 0, 0, time.UTC)
	appLabels   = map[string]string{"app": "agent"}
	imageInJSON = regexp.MustCompile(`"image":"v(\d+)"`)
	downTaints  = [...]string{notReady: corev1.TaintNodeNotReady, unreachable: corev1.TaintNodeUnreachable}
)

func at(seconds int) metav1.Time { return metav1.NewTime(noon.Add(duration(seconds))) }

func duration(seconds int) time.Duration { return time.Duration(seconds) * time.Second }

func (c *cluster) owners() []metav1.OwnerReference {
	return []metav1.OwnerReference{*metav1.NewControllerRef(c.spec.object, cmp.Or(c.owner, appsv1.SchemeGroupVersion.WithKind("DaemonSet")))}
}

func (n *node) render(version string) *corev1.Node {
	o := &corev1.Node{ObjectMeta: metav1.ObjectMeta{
		Name: n.name, UID: types.UID(n.name), ResourceVersion: version, CreationTimestamp: at(n.created),
		Labels: map[string]string{"wave": n.wave, "zone": n.zone, "pool": n.pool, "held": strconv.FormatBool(n.held)},
	}}
	if rack, labeled := map[string]string{"2": "", "3": "top"}[n.wave]; labeled {
		o.Labels["rack"] = rack
	}
	if n.gate != "" {
		o.Labels[gateLabel] = n.gate
	}
	status := [...]corev1.ConditionStatus{corev1.ConditionTrue, corev1.ConditionFalse, corev1.ConditionUnknown}[n.state]
	o.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: status, LastTransitionTime: at(n.since)}}
	if taint := downTaints[n.state]; taint != "" {
		o.Spec.Taints = []corev1.Taint{{Key: taint, Effect: corev1.TaintEffectNoSchedule}, {Key: taint, Effect: corev1.TaintEffectNoExecute}}
	}
	if o.Spec.Unschedulable = n.cordoned; n.cordoned {
		o.Spec.Taints = append(o.Spec.Taints, corev1.Taint{Key: corev1.TaintNodeUnschedulable, Effect: corev1.TaintEffectNoSchedule})
	}
	if n.taint != "" {
		o.Spec.Taints = append(o.Spec.Taints, corev1.Taint{Key: "maintenance", Effect: n.taint})
	}
	return o
}

func (p *pod) uid() types.UID { return types.UID(p.name + "@" + strconv.Itoa(p.born)) }

func (p *pod) render(version string, owners []metav1.OwnerReference) *corev1.Pod {
	o := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: key.Namespace, Name: p.name, UID: p.uid(), ResourceVersion: version, CreationTimestamp: at(p.born),
			Labels: map[string]string{"app": "agent", hashLabel: p.hash, generationLabel: p.generation}, OwnerReferences: owners,
		},
		Spec: corev1.PodSpec{NodeName: p.node},
		Status: corev1.PodStatus{
			Phase:             corev1.PodRunning,
			Conditions:        []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionFalse, LastTransitionTime: at(p.since)}},
			ContainerStatuses: []corev1.ContainerStatus{{RestartCount: int32(p.restarts)}},
		},
	}
	if p.ready {
		o.Status.Conditions[0].Status = corev1.ConditionTrue
	}
	if p.cannotPull {
		o.Status.ContainerStatuses[0].State.Waiting = &corev1.ContainerStateWaiting{Reason: "ImagePullBackOff"}
	}
	if p.diskFull {
		o.Status.ContainerStatuses[0].State.Waiting = &corev1.ContainerStateWaiting{Reason: "CreateContainerError", Message: "no space left on device"}
	}
	if p.running {
		o.Status.ContainerStatuses[0].State.Running = &corev1.ContainerStateRunning{}
	}
	if p.deleted != 0 {
		end, grace := at(p.deleted+minute), int64(minute)
		o.DeletionTimestamp, o.DeletionGracePeriodSeconds = &end, &grace
	}
	return o
}

func (t *template) image() string { return "v" + strconv.Itoa(t.id) }

func (t *template) render() corev1.PodTemplateSpec {
	o := corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: appLabels}}
	o.Spec.Containers = []corev1.Container{{Name: "agent", Image: t.image(), WorkingDir: t.folder}}
	if t.startupProbe {
		o.Spec.Containers[0].StartupProbe = &corev1.Probe{ProbeHandler: corev1.ProbeHandler{Exec: &corev1.ExecAction{Command: []string{"check"}}}}
	}
	if t.pool != "" {
		o.Spec.NodeSelector = map[string]string{"pool": t.pool}
	}
	if t.tolerates {
		o.Spec.Tolerations = []corev1.Toleration{{Key: downTaints[notReady]}, {Key: downTaints[unreachable]}}
	}
	return o
}

func (t *template) renderRevision(owners []metav1.OwnerReference) *appsv1.ControllerRevision {
	fields := must(runtime.DefaultUnstructuredConverter.ToUnstructured(&corev1.PodTemplate{Template: t.render()}))["template"].(map[string]any)
	fields["$patch"] = "replace"
	return &appsv1.ControllerRevision{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: key.Namespace, Name: "agent-" + t.image(), OwnerReferences: owners,
			Labels: map[string]string{"app": "agent", hashLabel: t.image()},
		},
		Data:     runtime.RawExtension{Raw: fmt.Appendf(nil, `{"spec":{"template":%s}}`, must(json.Marshal(fields)))},
		Revision: 1,
	}
}

func (c *cluster) templateIn(patch []byte) *template {
	return c.templates[must(strconv.Atoi(string(imageInJSON.FindSubmatch(patch)[1])))]
}

func (c *cluster) renderSpec(old spec) *appsv1.DaemonSet {
	s, ds := &c.spec, *old.object
	ds.ResourceVersion = c.nextVersion()
	ds.Annotations = map[string]string{policy.Annotation: s.rules.name, policy.ApprovedAnnotation: s.approval}
	if s.paused && c.pausesInPolicy {
		ds.Annotations[pausedField] = "true"
	} else if s.paused {
		ds.Annotations[policy.PausedAnnotation] = "true"
	}
	if s.order != (order{}) {
		ds.Annotations["daemonplan.dev/order"] = s.order.String()
	}
	if s.template != old.template {
		ds.Generation, ds.Spec.Template = ds.Generation+1, s.template.render()
	}
	if c.owner.Empty() {
		ds.Annotations[appsv1.DeprecatedTemplateGeneration] = strconv.FormatInt(ds.Generation, 10)
	}
	return &ds
}

func (s *setup) renderDaemonSet() *appsv1.DaemonSet {
	ds := &appsv1.DaemonSet{
		ObjectMeta: metav1.ObjectMeta{Namespace: key.Namespace, Name: key.Name, UID: "agent"},
		Spec: appsv1.DaemonSetSpec{
			Selector: &metav1.LabelSelector{MatchLabels: appLabels}, MinReadySeconds: int32(s.minReady), RevisionHistoryLimit: &s.historyLimit,
		},
	}
	strategy := &ds.Spec.UpdateStrategy
	strategy.Type, strategy.RollingUpdate = appsv1.RollingUpdateDaemonSetStrategyType, &appsv1.RollingUpdateDaemonSet{MaxUnavailable: s.budget.render()}
	if s.surge {
		strategy.RollingUpdate = &appsv1.RollingUpdateDaemonSet{MaxUnavailable: &intstr.IntOrString{}, MaxSurge: s.budget.render()}
	}
	if s.steers {
		strategy.Type = appsv1.OnDeleteDaemonSetStrategyType
	}
	return ds
}
