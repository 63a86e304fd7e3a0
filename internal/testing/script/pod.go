package script

import (
	"fmt"
	"maps"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/placement"
)

// defaultAge is the age of pods and revisions without the option "age", and of conditions without a duration.
const defaultAge = time.Hour

// addPod adds a pod of the DaemonSet: "pod p1 node=a rev=v1 available". It adds a duplicate if the name exists. A pod
// without a state is pending.
//
//	node=N            bound to the node, and pinned to it without the option "pinned"
//	pinned=N          pinned to the node
//	rev=V             has the hash of the template with this image
//	hash=H            has this hash
//	generation=N      has this template generation of extensions/v1beta1
//	labels=K=V,…      has these labels instead of the labels of the template
//	owner=O           see ownerReferences
//	namespace=N       is in this namespace
//	age=1h            time since its creation
//	available         ready for one hour
//	ready=10s         ready for ten seconds
//	ready-undated     ready without lastTransitionTime
//	unready=10s       running but not ready for ten seconds; the default is one hour
//	failed, succeeded, unknown
//	terminating       has a deletion timestamp; can follow any state
func (c *Cluster) addPod(name string, words []string) error {
	template := c.snapshot.Objects.DaemonSet.Spec.Template.DeepCopy()
	owners, _ := ownerReferences("") // the default is valid
	pod := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: namespace, Name: name, UID: uidOf(name), Labels: template.Labels,
			CreationTimestamp: c.ago(defaultAge), OwnerReferences: owners,
		},
		Spec:   corev1.PodSpec{Containers: template.Spec.Containers, HostNetwork: template.Spec.HostNetwork},
		Status: corev1.PodStatus{Phase: corev1.PodPending},
	}
	c.snapshot.Objects.Pods = append(c.snapshot.Objects.Pods, pod)
	o := c.podStates(pod)
	maps.Copy(o, c.objectOptions(&pod.ObjectMeta))
	maps.Copy(o, options{
		"node": func(value string) error {
			pod.Spec.NodeName = value
			if pod.Spec.Affinity == nil {
				pod.Spec.Affinity = placement.PinTo(nil, value)
			}
			return nil
		},
		"pinned": func(value string) error { pod.Spec.Affinity = placement.PinTo(nil, value); return nil },
		"rev": func(value string) error {
			revision, err := c.revisionOf(value)
			if err == nil {
				setHash(&pod.ObjectMeta, revision.Labels[appsv1.ControllerRevisionHashLabelKey])
			}
			return err
		},
		"generation": func(value string) error { pod.Labels["pod-template-generation"] = value; return nil },
		"namespace":  text(&pod.Namespace),
	})
	return o.read(words)
}

func (c *Cluster) podStates(pod *corev1.Pod) options {
	ready := func(status corev1.ConditionStatus) func(string) error {
		return func(value string) error {
			age := defaultAge
			if value != "" {
				if err := duration(&age)(value); err != nil {
					return err
				}
			}
			pod.Status = corev1.PodStatus{Phase: corev1.PodRunning, Conditions: []corev1.PodCondition{
				{Type: corev1.PodReady, Status: status, LastTransitionTime: c.ago(age)},
			}}
			return nil
		}
	}
	return options{
		"available": ready(corev1.ConditionTrue),
		"ready":     ready(corev1.ConditionTrue),
		"unready":   ready(corev1.ConditionFalse),
		"ready-undated": constant(&pod.Status, corev1.PodStatus{Phase: corev1.PodRunning, Conditions: []corev1.PodCondition{
			{Type: corev1.PodReady, Status: corev1.ConditionTrue},
		}}),
		"failed":    constant(&pod.Status, corev1.PodStatus{Phase: corev1.PodFailed}),
		"succeeded": constant(&pod.Status, corev1.PodStatus{Phase: corev1.PodSucceeded}),
		"unknown":   constant(&pod.Status, corev1.PodStatus{Phase: corev1.PodUnknown}),
	}
}

// objectOptions returns the options that pods and revisions have in common.
func (c *Cluster) objectOptions(object *metav1.ObjectMeta) options {
	return options{
		"hash": func(value string) error { setHash(object, value); return nil },
		"labels": func(value string) error {
			hash := object.Labels[appsv1.ControllerRevisionHashLabelKey]
			object.Labels = pairs(value)
			setHash(object, hash)
			return nil
		},
		"owner": func(value string) (err error) { object.OwnerReferences, err = ownerReferences(value); return err },
		"age": func(value string) error {
			var age time.Duration
			err := duration(&age)(value)
			object.CreationTimestamp = c.ago(age)
			return err
		},
		"terminating": c.deleting(object),
	}
}

// setHash sets the label with the revision hash. It removes the label if the hash is empty or "none".
func setHash(object *metav1.ObjectMeta, hash string) {
	if hash == "" || hash == "none" {
		delete(object.Labels, appsv1.ControllerRevisionHashLabelKey)
		return
	}
	object.Labels[appsv1.ControllerRevisionHashLabelKey] = hash
}

// ownerReferences returns the controller reference for the option "owner". If the option is empty, the owner is the
// DaemonSet of the cluster.
//
//	none         no owner
//	other        another DaemonSet
//	recreated    a deleted DaemonSet with the same name
//	renamed      the UID of the DaemonSet, but another name
//	replicaset   the UID of the DaemonSet, but another kind
func ownerReferences(owner string) ([]metav1.OwnerReference, error) {
	object, kind := &metav1.ObjectMeta{Name: daemonSetName, UID: daemonSetUID}, "DaemonSet"
	switch owner {
	case "":
	case "none":
		return nil, nil
	case "other":
		object = &metav1.ObjectMeta{Name: "other", UID: "uid-other"}
	case "recreated":
		object.UID = "uid-earlier"
	case "renamed":
		object.Name = "other"
	case "replicaset":
		kind = "ReplicaSet"
	default:
		return nil, fmt.Errorf("unknown owner %q", owner)
	}
	return []metav1.OwnerReference{*metav1.NewControllerRef(object, appsv1.SchemeGroupVersion.WithKind(kind))}, nil
}

// addOtherPod adds a pod that does not belong to the DaemonSet: "other db node=a requests=cpu:500m".
//
//	node=N         bound to the node
//	requests=R:Q,… requests of the container
//	host-port=N    host port of the container
//	ended          has succeeded
func (c *Cluster) addOtherPod(name string, words []string) error {
	pod := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: "other", Name: name, UID: uidOf(name)},
		Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "main", Image: "other"}}},
		Status:     corev1.PodStatus{Phase: corev1.PodRunning},
	}
	c.snapshot.Objects.OtherPods = append(c.snapshot.Objects.OtherPods, pod)
	return options{
		"node":      text(&pod.Spec.NodeName),
		"requests":  resources(&pod.Spec.Containers[0].Resources.Requests),
		"host-port": hostPort(&pod.Spec),
		"ended":     constant(&pod.Status.Phase, corev1.PodSucceeded),
	}.read(words)
}
