// Command drivers is an operator that owns a native DaemonSet, and updates it with a canary and a gate, as docs/operators.md
// explains. Apply the folder manifests, start the command with your kubeconfig, and create a Driver:
//
//	apiVersion: drivers.example.com/v1
//	kind: Driver
//	metadata:
//	  name: gpu
//	spec:
//	  image: registry.example/gpu:v1
//	  rollout: {approval: manual} # a rollout policy; without a canary, it gets one of one node
//
// If you change its image, one node updates, and the others wait for your decision:
//
//	kubectl get driver gpu        # the phase is AwaitingApproval
//	kubectl dsplan status gpu
//	kubectl dsplan approve gpu    # or: kubectl dsplan abort gpu
//
// After an abort, the canary keeps the new image until you change the image of the Driver again.
//
// The gate gives a node the label updating.drivers.example.com/gpu=true, which the node affinity of the driver's users should
// exclude. It then waits for the pods with the label drivers.example.com/uses=gpu on that node. After the update, it sets
// the node label to false.
//
// "go generate" writes the CRD and the deepcopy code. TestSteeringOperator in examples/e2e runs the operator on a real control plane.
package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"slices"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/controllerruntime"
	"github.com/daemonplan/daemonplan/clusterapi/steering"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/rollout/policy"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"
	apps "k8s.io/client-go/applyconfigurations/apps/v1"
	core "k8s.io/client-go/applyconfigurations/core/v1"
	meta "k8s.io/client-go/applyconfigurations/meta/v1"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/metrics/server"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

const prefix = "drivers.example.com/"

func main() {
	flag.Parse() // --kubeconfig
	ctrl.SetLogger(klog.Background())
	mgr, err := ctrl.NewManager(ctrl.GetConfigOrDie(), ctrl.Options{
		Scheme: addToScheme(scheme.Scheme), Metrics: server.Options{BindAddress: "0"},
		LeaderElection: true, LeaderElectionID: "driver-operator", LeaderElectionNamespace: "driver-system",
	})
	if err != nil {
		klog.Exit(err)
	}
	o := operator{Client: mgr.GetClient(), live: mgr.GetAPIReader()}
	_, err = controllerruntime.SetupWithManager(mgr, controllerruntime.Options{
		Driver:   clusterapi.Config{Select: isOwned, Options: daemonset.Options{Policy: policy.FromAnnotation(prefix + "rollout")}},
		Steering: &steering.Options{Program: prefix + "operator", Gate: o.gate, Report: o.report},
	})
	drivers := ctrl.NewControllerManagedBy(mgr).For(&Driver{}).Owns(&appsv1.DaemonSet{}).
		WithEventFilter(predicate.Or[client.Object](predicate.GenerationChangedPredicate{}, predicate.AnnotationChangedPredicate{}))
	if err := errors.Join(err, drivers.Complete(reconcile.AsReconciler(o, o))); err != nil {
		klog.Exit(err)
	}
	if err := mgr.Start(ctrl.SetupSignalHandler()); err != nil {
		klog.Exit(err)
	}
}

type operator struct {
	client.Client
	live client.Reader
}

// Reconcile writes the DaemonSet. The policy goes into an annotation, so that it changes together with the template.
func (o operator) Reconcile(ctx context.Context, d *Driver) (ctrl.Result, error) {
	d.Spec.Rollout.Canary = cmp.Or(d.Spec.Rollout.Canary, &policy.CanarySpec{Nodes: new(intstr.FromInt32(1))})
	d.Spec.Rollout.KeepSpec = true             // only the operator writes the template
	rollout, _ := json.Marshal(d.Spec.Rollout) // cannot fail for this type
	labels := map[string]string{prefix + "name": d.Name}
	pod := core.PodSpec().WithNodeSelector(d.Spec.NodeSelector).WithContainers(core.Container().WithName("driver").WithImage(d.Spec.Image))
	ds := apps.DaemonSet(d.Name, d.Namespace).WithAnnotations(map[string]string{prefix + "rollout": string(rollout)}).
		WithOwnerReferences(meta.OwnerReference().WithAPIVersion(version.String()).WithKind("Driver").WithName(d.Name).WithUID(d.UID).WithController(true)).
		WithSpec(apps.DaemonSetSpec().WithSelector(meta.LabelSelector().WithMatchLabels(labels)).
			WithUpdateStrategy(apps.DaemonSetUpdateStrategy().WithType(appsv1.OnDeleteDaemonSetStrategyType)).
			WithTemplate(core.PodTemplateSpec().WithLabels(labels).WithSpec(pod)))
	return ctrl.Result{}, o.Apply(ctx, ds, client.FieldOwner("driver-operator"), client.ForceOwnership)
}

func isOwned(ds *appsv1.DaemonSet) bool {
	owner := metav1.GetControllerOfNoCopy(ds)
	return owner != nil && owner.APIVersion == version.String()
}

// gate marks a node, so that no new user of the driver is scheduled there, and waits until the present ones have ended.
func (o operator) gate(ctx context.Context, step steering.GateStep) (done bool, err error) {
	patch := fmt.Appendf(nil, `{"metadata": {"labels": {%q: "%t"}}}`, "updating."+prefix+step.DaemonSet.Name, !step.Release)
	node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: step.Node}}
	if err := o.Patch(ctx, node, client.RawPatch(types.MergePatchType, patch)); err != nil || step.Release {
		return err == nil, err
	}
	var users corev1.PodList
	err = o.live.List(ctx, &users, client.MatchingLabels{prefix + "uses": step.DaemonSet.Name}, client.MatchingFields{"spec.nodeName": step.Node})
	runs := func(p corev1.Pod) bool {
		return p.Status.Phase != corev1.PodSucceeded && p.Status.Phase != corev1.PodFailed
	}
	return err == nil && !slices.ContainsFunc(users.Items, runs), err
}

// report copies the progress into the status. It reads past the cache, because a stale object could hide a change.
func (o operator) report(ctx context.Context, key types.NamespacedName, progress *daemonset.Rollout) error {
	var d Driver
	if err := o.live.Get(ctx, key, &d); err != nil {
		return client.IgnoreNotFound(err)
	}
	patch := client.MergeFrom(d.DeepCopy())
	d.Status.Rollout = progress
	if data, err := patch.Data(&d); err != nil || string(data) == "{}" {
		return err
	}
	return o.Status().Patch(ctx, &d, patch)
}
