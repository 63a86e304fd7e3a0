package daemonset

import (
	"cmp"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/placement"
)

// maxNameLength is the longest pod name prefix that the API server accepts in generateName.
const maxNameLength = 253

// daemonPodAnnotation tells cluster-autoscaler that a pod is a daemon. By default, it removes no node with any other pod of a
// custom controller.
const daemonPodAnnotation = "cluster-autoscaler.kubernetes.io/daemonset-pod"

// podTemplate returns the template of new pods: that of the DaemonSet with the tolerations of daemon
// pods and the labels of the revision.
func (ds *daemonSet) podTemplate(revision Revision, o placement.Options) *corev1.PodTemplateSpec {
	template := withRevision(&ds.obj.Spec.Template, revision.Hash, o)
	if ds.templateGeneration != "" {
		template.Labels = withLabel(template.Labels, legacyGenerationLabel, ds.templateGeneration)
	}
	return template
}

// withRevision returns a copy of a template with the tolerations of daemon pods, and with the hash unless it is empty.
func withRevision(template *corev1.PodTemplateSpec, hash string, o placement.Options) *corev1.PodTemplateSpec {
	template = template.DeepCopy()
	template.Spec.Tolerations = placement.Tolerations(&template.Spec, o)
	if hash != "" {
		template.Labels = withLabel(template.Labels, appsv1.ControllerRevisionHashLabelKey, hash)
	}
	return template
}

// customize returns the template of the new pod for a node; nil without Options.CustomizePod.
func (ds *daemonSet) customize(o Options, node *corev1.Node, template *corev1.PodTemplateSpec) *corev1.PodTemplateSpec {
	if o.CustomizePod == nil || node == nil {
		return nil
	}
	result := template.DeepCopy()
	o.CustomizePod(node, result)
	result = result.DeepCopy() // the function can have added parts of the node
	result.Labels = labels.Merge(result.Labels, template.Labels)
	if !ds.selector.Matches(labels.Set(result.Labels)) {
		result.Labels = template.Labels
	}
	spec := &template.Spec
	result.Spec.NodeName, result.Spec.NodeSelector = spec.NodeName, spec.NodeSelector
	result.Spec.Affinity, result.Spec.Tolerations = spec.Affinity, spec.Tolerations
	return result
}

// Pod returns the pod to create for c. The caller owns it. The API server chooses its name. Pod returns
// nil if the plan has no template, and then it has no creates either.
//
// The pod of a custom resource gets the annotation cluster-autoscaler.kubernetes.io/daemonset-pod, unless the template has it.
func (p Plan) Pod(c PodCreate) *corev1.Pod {
	if p.Template == nil {
		return nil
	}
	template := *cmp.Or(c.Template, p.Template)
	if c.Bind {
		template.Spec.NodeName = c.Node
	} else {
		template.Spec.Affinity = placement.PinTo(template.Spec.Affinity, c.Node)
	}
	pod := newPodObject(p.DaemonSetRef, p.ControllerReference(), template.DeepCopy())
	if kube.IsCustomOwner(schema.GroupVersionKind(p.Owner)) && !metav1.HasAnnotation(pod.ObjectMeta, daemonPodAnnotation) {
		metav1.SetMetaDataAnnotation(&pod.ObjectMeta, daemonPodAnnotation, "true")
	}
	return pod
}

// PodFor returns the pod that the DaemonSet creates on a node, which need not exist. The pod has no revision hash,
// and package placement says whether the node is eligible. The error is an *InvalidError.
// PodFor replaces NewPod of Kubernetes, but sets spec.nodeName only with Options.Scheduling. Otherwise it uses [placement.PinTo].
func PodFor(ds *appsv1.DaemonSet, node *corev1.Node, o Options) (*corev1.Pod, error) {
	parsed, err := parseDaemonSet(ds, o)
	if err != nil {
		return nil, err
	}
	if node == nil {
		return nil, &InvalidError{Field: "node", Err: errIsNil}
	}
	plan := Plan{DaemonSetRef: parsed.ref, Owner: metav1.GroupVersionKind(o.Owner), Template: parsed.podTemplate(Revision{}, o.Placement)}
	create := PodCreate{Node: node.Name, Bind: o.Scheduling != nil, Template: parsed.customize(o, node, plan.Template)}
	return plan.Pod(create), nil
}

// CheckCreated returns an error if a webhook changed the pod for c so much that the DaemonSet will create another one.
// If leaked is true, no later plan deletes the stored pod, so the caller must delete it.
func (p Plan) CheckCreated(ds *appsv1.DaemonSet, c PodCreate, stored *corev1.Pod) (leaked bool, err error) {
	selector, err := metav1.LabelSelectorAsSelector(ds.Spec.Selector)
	node, _ := placement.TargetNode(stored)
	switch {
	case err != nil:
		return false, err
	case node != c.Node:
		return true, fmt.Errorf("the API server stored pod %s for node %q instead of node %q", stored.Name, node, c.Node)
	case !metav1.IsControlledBy(stored, ds):
		return true, fmt.Errorf("the API server stored pod %s without the DaemonSet as its controller", stored.Name)
	case !selector.Matches(labels.Set(stored.Labels)):
		return true, fmt.Errorf("the API server stored pod %s without labels that match the selector", stored.Name)
	case hashOf(stored.Labels) != hashOf(cmp.Or(c.Template, p.Template).Labels):
		return false, fmt.Errorf("the API server stored pod %s without the label %s of its revision", stored.Name, appsv1.ControllerRevisionHashLabelKey)
	}
	return false, nil
}

// newPodObject returns a pod with this template that the owner of the reference controls.
func newPodObject(ds Ref, owner metav1.OwnerReference, template *corev1.PodTemplateSpec) *corev1.Pod {
	prefix := ds.Name + "-"
	if len(prefix) > maxNameLength {
		prefix = ds.Name
	}
	return &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{
			GenerateName:    prefix,
			Namespace:       ds.Namespace,
			Labels:          template.Labels,
			Annotations:     template.Annotations,
			Finalizers:      template.Finalizers,
			OwnerReferences: []metav1.OwnerReference{owner},
		},
		Spec: template.Spec,
	}
}

// withLabel returns a copy of the labels with one more label.
func withLabel(set labels.Set, key, value string) map[string]string {
	return labels.Merge(set, labels.Set{key: value})
}
