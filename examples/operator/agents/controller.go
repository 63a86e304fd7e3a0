package agents

import (
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/controllerruntime"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/placement"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"
)

const (
	nameLabel          = "agents.example.com/name"     // of a pod: the name of its NodeAgent
	requestsAnnotation = "agents.example.com/requests" // of a pod: NodeAgentSpec.Requests as JSON
)

var _ controllerruntime.Owner = (*NodeAgent)(nil)

// NewManager returns a manager that runs the controller. It replaces the scheme of the options.
func NewManager(config *rest.Config, options ctrl.Options) (ctrl.Manager, error) {
	options.Scheme = runtime.NewScheme()
	if err := errors.Join(scheme.AddToScheme(options.Scheme), AddToScheme(options.Scheme)); err != nil {
		return nil, err
	}
	mgr, err := ctrl.NewManager(config, options)
	if err != nil {
		return nil, err
	}
	_, err = controllerruntime.SetupWithManager(mgr, controllerruntime.Options{
		Name: "nodeagent", Owner: &NodeAgent{}, Driver: clusterapi.Config{Options: PlanOptions(), StatusDelay: time.Second},
	})
	return mgr, err
}

// PlanOptions returns the options for plans.
func PlanOptions() daemonset.Options {
	return daemonset.Options{CustomizePod: setRequests, Placement: placement.Options{ComparisonTolerations: true}}
}

// DaemonSet implements controllerruntime.Owner.
func (a *NodeAgent) DaemonSet() *appsv1.DaemonSet {
	labels := map[string]string{nameLabel: a.Name}
	// The annotation makes the requests a part of the revision, so that a change of the requests updates the pods.
	requests, _ := json.Marshal(a.Spec.Requests) // cannot fail for this type
	return &appsv1.DaemonSet{
		ObjectMeta: a.ObjectMeta,
		Spec: appsv1.DaemonSetSpec{
			Selector:       &metav1.LabelSelector{MatchLabels: labels},
			UpdateStrategy: a.Spec.UpdateStrategy,
			Template: corev1.PodTemplateSpec{
				ObjectMeta: metav1.ObjectMeta{Labels: labels, Annotations: map[string]string{requestsAnnotation: string(requests)}},
				Spec: corev1.PodSpec{
					NodeSelector: a.Spec.NodeSelector,
					Containers:   []corev1.Container{{Name: "agent", Image: a.Spec.Image}},
				},
			},
		},
		Status: a.Status.Nodes,
	}
}

// setRequests sets the requests of a new pod for the size of its node.
func setRequests(node *corev1.Node, template *corev1.PodTemplateSpec) {
	var requests []SizeRequests
	_ = json.Unmarshal([]byte(template.Annotations[requestsAnnotation]), &requests) // DaemonSet wrote valid JSON
	for _, r := range requests {
		if node.Status.Capacity.Cpu().Cmp(r.MinCPU) >= 0 {
			template.Spec.Containers[0].Resources.Requests = r.Resources
		}
	}
}

// SetDaemonSetStatus implements controllerruntime.Owner.
func (a *NodeAgent) SetDaemonSetStatus(status appsv1.DaemonSetStatus) {
	a.Status.Nodes = status
	ready := metav1.Condition{
		Type: "Ready", Status: metav1.ConditionTrue, Reason: "Complete", ObservedGeneration: status.ObservedGeneration,
		Message: fmt.Sprintf("%d nodes, %d updated pods, %d available pods",
			status.DesiredNumberScheduled, status.UpdatedNumberScheduled, status.NumberAvailable),
	}
	if min(status.UpdatedNumberScheduled, status.NumberAvailable) < status.DesiredNumberScheduled {
		ready.Status, ready.Reason = metav1.ConditionFalse, "Progressing"
	}
	meta.SetStatusCondition(&a.Status.Conditions, ready)
}
