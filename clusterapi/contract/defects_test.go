package contract_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/clusterapi/contract"
	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/daemonset"
)

func observeDefects() map[string]defect {
	const nodes, pods, revisions = "Observe returns the DaemonSet and all nodes", "Observe returns all pods", "Observe returns all revisions"
	const deleted, notFound, live = "Observe does not return deleted objects", "reads return NotFound errors", "GetDaemonSet and GetRevision do not read"
	finished := func(phase corev1.PodPhase) func(pod *corev1.Pod) bool {
		return func(pod *corev1.Pod) bool { return pod.Status.Phase == phase }
	}
	isOrphan := func(pod *corev1.Pod) bool { return metav1.GetControllerOf(pod) == nil }
	return map[string]defect{
		"Observe drops annotations of the DaemonSet": {part: nodes, message: "annotation", adapter: changeObjects(func(o *daemonset.Objects) {
			o.DaemonSet = o.DaemonSet.DeepCopy()
			o.DaemonSet.Annotations = nil
		})},
		"Observe hides unschedulable nodes": {part: nodes, message: "cordoned", adapter: changeObjects(func(o *daemonset.Objects) {
			o.Nodes = slices.DeleteFunc(o.Nodes, func(node *corev1.Node) bool { return node.Spec.Unschedulable })
		})},
		"Observe drops labels of nodes":     {part: nodes, message: "hostname", adapter: changeNodes(func(node *corev1.Node) { node.Labels = nil })},
		"Observe drops conditions of nodes": {part: nodes, message: "status.conditions", adapter: changeNodes(func(node *corev1.Node) { node.Status.Conditions = nil })},
		"Observe drops taints of nodes":     {part: nodes, message: "spec.taints", adapter: changeNodes(func(node *corev1.Node) { node.Spec.Taints = nil })},

		"Observe hides terminating pods": {part: pods, message: `Pod "terminating-pod"`, adapter: hidePods(func(pod *corev1.Pod) bool { return pod.DeletionTimestamp != nil })},
		"Observe hides failed pods":      {part: pods, message: `Pod "failed"`, adapter: hidePods(finished(corev1.PodFailed))},
		"Observe hides succeeded pods":   {part: pods, message: `Pod "succeeded"`, adapter: hidePods(finished(corev1.PodSucceeded))},
		"Observe hides orphans":          {part: pods, message: `Pod "orphan"`, adapter: hidePods(isOrphan)},
		"Observe selects pods by label":  {part: pods, message: `Pod "relabeled"`, adapter: hidePods(func(pod *corev1.Pod) bool { return pod.Labels["app"] != "agent" })},
		"Observe selects orphans by label": {part: pods, message: `Pod "relabeled-orphan"`, adapter: hidePods(func(pod *corev1.Pod) bool {
			return isOrphan(pod) && pod.Labels["app"] != "agent"
		})},
		"Observe drops labels of pods":     {part: pods, message: "metadata.labels", adapter: changePods(func(pod *corev1.Pod) { pod.Labels = nil })},
		"Observe drops node names":         {part: pods, message: "spec.nodeName", adapter: changePods(func(pod *corev1.Pod) { pod.Spec.NodeName = "" })},
		"Observe drops affinity":           {part: pods, message: "spec.affinity", adapter: changePods(func(pod *corev1.Pod) { pod.Spec.Affinity = nil })},
		"Observe drops phases":             {part: pods, message: "status.phase", adapter: changePods(func(pod *corev1.Pod) { pod.Status.Phase = "" })},
		"Observe drops conditions of pods": {part: pods, message: "status.conditions", adapter: changePods(func(pod *corev1.Pod) { pod.Status.Conditions = nil })},
		"Observe drops owner fields": {part: pods, message: "blockOwnerDeletion", adapter: changePods(func(pod *corev1.Pod) {
			for i := range pod.OwnerReferences {
				pod.OwnerReferences[i].BlockOwnerDeletion = nil
			}
		})},

		"Observe hides revisions of others": {part: revisions, message: `ControllerRevision "other"`, adapter: changeObjects(func(o *daemonset.Objects) {
			o.Revisions = slices.DeleteFunc(o.Revisions, func(r *appsv1.ControllerRevision) bool {
				owner := metav1.GetControllerOf(r)
				return owner != nil && owner.UID != o.DaemonSet.UID
			})
		})},
		"Observe drops data":        {part: revisions, message: "data.spec", adapter: changeRevisions(func(r *appsv1.ControllerRevision) { r.Data.Raw = nil })},
		"Observe drops annotations": {part: revisions, message: "metadata.annotations", adapter: changeRevisions(func(r *appsv1.ControllerRevision) { r.Annotations = nil })},

		"Observe returns deleted pods": {part: deleted, message: "returned a deleted *v1.Pod", adapter: func(a *adapter) {
			var old []*corev1.Pod
			changeObjects(func(o *daemonset.Objects) { o.Pods, old = append(o.Pods, old...), o.Pods })(a)
		}},
		"GetRevision returns other errors": {part: notFound, message: "GetRevision returned", adapter: func(a *adapter) {
			a.getRevision = func(context.Context, types.NamespacedName) (*appsv1.ControllerRevision, error) {
				return nil, errors.New("no such revision")
			}
		}},
		"GetRevision drops annotations": {part: "GetDaemonSet and GetRevision return", message: "the result of GetRevision", adapter: func(a *adapter) {
			getRevision := a.getRevision
			a.getRevision = func(ctx context.Context, key types.NamespacedName) (*appsv1.ControllerRevision, error) {
				revision, err := getRevision(ctx, key)
				if err == nil {
					revision.Annotations = nil
				}
				return revision, err
			}
		}},
		"GetDaemonSet reads from the cache": {part: live, message: "the result of GetDaemonSet", adapter: func(a *adapter) {
			a.getDaemonSet = func(ctx context.Context, key types.NamespacedName) (*appsv1.DaemonSet, error) {
				objects, err := a.observe(ctx, key)
				return objects.DaemonSet, err
			}
		}},
	}
}

func policyDefects() map[string]defect {
	all := map[string]defect{}
	for field, drop := range map[string]func(*adapter){
		"metadata.creationTimestamp":   changeNodes(func(node *corev1.Node) { node.CreationTimestamp = metav1.Time{} }),
		"lastTransitionTime":           changeNodes(func(node *corev1.Node) { node.Status.Conditions[0].LastTransitionTime = metav1.Time{} }),
		"status.containerStatuses":     changePods(func(pod *corev1.Pod) { pod.Status.ContainerStatuses = nil }),
		"status.initContainerStatuses": changePods(func(pod *corev1.Pod) { pod.Status.InitContainerStatuses = nil }),
		"deletionGracePeriodSeconds":   changePods(func(pod *corev1.Pod) { pod.DeletionGracePeriodSeconds = nil }),
	} {
		all["Observe drops "+field] = defect{part: "Observe returns what rollout policies read", message: field, adapter: drop}
	}
	for kind, drop := range map[string]func(*adapter){
		"*v1.Node":               changeNodes(func(node *corev1.Node) { node.CreationTimestamp = metav1.Time{} }),
		"*v1.Pod":                changePods(func(pod *corev1.Pod) { pod.CreationTimestamp = metav1.Time{} }),
		"*v1.ControllerRevision": changeRevisions(func(r *appsv1.ControllerRevision) { r.CreationTimestamp = metav1.Time{} }),
	} {
		all["the store sets no creation time of a "+kind] = defect{
			part: "Observe returns what rollout policies read", message: "the stored " + kind, adapter: drop, harness: withoutCreationTime(kind),
		}
	}
	all["the store drops the times of conditions"] = defect{
		part: "Observe returns what rollout policies read", message: "lastTransitionTime", harness: func(h *contract.Harness) {
			update := h.UpdateStatus
			h.UpdateStatus = func(t *testing.T, obj runtime.Object) {
				t.Helper()
				if pod, ok := obj.(*corev1.Pod); ok {
					pod.Status.Conditions[0].LastTransitionTime = metav1.Time{}
				}
				update(t, obj)
			}
		},
	}
	return all
}

func withoutCreationTime(kind string) func(*contract.Harness) {
	return func(h *contract.Harness) {
		get := h.Get
		h.Get = func(t *testing.T, obj runtime.Object) (runtime.Object, error) {
			t.Helper()
			stored, err := get(t, obj)
			if err == nil && fmt.Sprintf("%T", stored) == kind {
				stored.(metav1.Object).SetCreationTimestamp(metav1.Time{})
			}
			return stored, err
		}
	}
}

func createDefects() map[string]defect {
	const pods, revisions = "CreatePod creates the pod", "CreateRevision creates the revision"
	const data = "CreateRevision and reads do not change the data"
	return map[string]defect{
		"CreatePod drops tolerations": {part: pods, message: "did not store all fields", adapter: func(a *adapter) {
			a.createPod = before(a.createPod, func(pod *corev1.Pod) { pod.Spec.Tolerations = nil })
		}},
		"CreatePod lets the server choose the name": {part: pods, message: "the server has no", adapter: func(a *adapter) {
			a.createPod = before(a.createPod, func(pod *corev1.Pod) { pod.Name = "" })
		}},
		"CreatePod returns its argument": {part: pods, message: "the result", adapter: func(a *adapter) {
			create := a.createPod
			a.createPod = func(ctx context.Context, pod *corev1.Pod) (*corev1.Pod, error) {
				_, err := create(ctx, pod)
				return pod, err
			}
		}},
		"CreatePod hides AlreadyExists errors": {part: pods, message: "another create", adapter: func(a *adapter) {
			create := a.createPod
			a.createPod = func(ctx context.Context, pod *corev1.Pod) (*corev1.Pod, error) {
				stored, err := create(ctx, pod)
				if apierrors.IsAlreadyExists(err) {
					return pod, nil
				}
				return stored, err
			}
		}},
		"CreateRevision changes the order of keys": {part: data, message: "the data from the API server", adapter: func(a *adapter) {
			a.createRevision = before(a.createRevision, reorderData)
		}},
		"Observe changes the order of keys": {part: data, message: "the data from Observe", adapter: changeRevisions(reorderData)},
		"CreateRevision changes numbers": {part: revisions, message: "did not store all fields", adapter: func(a *adapter) {
			a.createRevision = before(a.createRevision, func(r *appsv1.ControllerRevision) {
				r.Data.Raw = []byte(strings.Replace(string(r.Data.Raw), "993", "992", 1))
			})
		}},
	}
}

func patchDefects() map[string]defect {
	const metadata, recreated = "PatchPod patches the metadata", "PatchPod and DeletePod do not change recreated pods"
	const revisions, template = "PatchRevision patches the metadata", "PatchDaemonSet replaces the template"
	return map[string]defect{
		"PatchDaemonSet ignores the resource version": {part: template, message: "old resource version", adapter: func(a *adapter) {
			patchDaemonSet := a.patchDaemonSet
			a.patchDaemonSet = func(ctx context.Context, ds daemonset.Ref, patch []byte) (*appsv1.DaemonSet, error) {
				return patchDaemonSet(ctx, ds, withoutField(patch, "resourceVersion"))
			}
		}},
		"PatchPod ignores the resource version": {part: metadata, message: "old resource version", adapter: func(a *adapter) {
			patchPod := a.patchPod
			a.patchPod = func(ctx context.Context, pod daemonset.Ref, patch []byte) (*corev1.Pod, error) {
				return patchPod(ctx, pod, withoutField(patch, "resourceVersion"))
			}
		}},
		"PatchRevision ignores owner references": {part: revisions, message: "metadata.ownerReferences", adapter: func(a *adapter) {
			patchRevision := a.patchRevision
			a.patchRevision = func(ctx context.Context, revision daemonset.Ref, patch []byte) (*appsv1.ControllerRevision, error) {
				return patchRevision(ctx, revision, withoutField(patch, "ownerReferences"))
			}
		}},
		"PatchPod merges owner references": {part: metadata, message: "metadata.ownerReferences", adapter: func(a *adapter) {
			patchPod := a.patchPod
			a.patchPod = func(ctx context.Context, pod daemonset.Ref, patch []byte) (*corev1.Pod, error) {
				if strings.Contains(string(patch), `"ownerReferences":[]`) { // as a strategic merge patch does
					patch = withoutField(patch, "ownerReferences")
				}
				return patchPod(ctx, pod, patch)
			}
		}},
		"PatchPod ignores the UID": {part: recreated, message: "a patch", adapter: func(a *adapter) {
			patchPod := a.patchPod
			a.patchPod = func(ctx context.Context, pod daemonset.Ref, patch []byte) (*corev1.Pod, error) {
				pod.UID = ""
				return patchPod(ctx, pod, withoutField(patch, "uid"))
			}
		}},
		"PatchPod returns the Invalid error of the server": {part: recreated, message: "a patch", adapter: func(a *adapter) {
			patchPod := a.patchPod
			a.patchPod = func(ctx context.Context, pod daemonset.Ref, patch []byte) (*corev1.Pod, error) {
				stored, err := patchPod(ctx, pod, patch)
				if apierrors.IsConflict(err) {
					return nil, apierrors.NewInvalid(corev1.SchemeGroupVersion.WithKind("Pod").GroupKind(), pod.Name, nil)
				}
				return stored, err
			}
		}},
	}
}

func deleteDefects() map[string]defect {
	const grace, recreated = "DeletePod uses the grace period", "PatchPod and DeletePod do not change recreated pods"
	const revisions, recreatedRevisions = "DeleteRevision deletes the revision", "PatchRevision and DeleteRevision do not change"
	deleteWith := func(options metav1.DeleteOptions) func(a *adapter) {
		return func(a *adapter) {
			a.deletePod = func(_ context.Context, pod daemonset.Ref) error {
				return fake.Delete[*corev1.Pod](a.cluster, keyOfRef(pod), options)
			}
		}
	}
	return map[string]defect{
		"DeletePod ignores the UID":          {part: recreated, message: "a delete", adapter: deleteWith(metav1.DeleteOptions{})},
		"DeletePod has no grace period":      {part: grace, message: "DeletePod removed pod", adapter: deleteWith(*metav1.NewDeleteOptions(0))},
		"DeletePod has a fixed grace period": {part: grace, message: "another grace period", adapter: deleteWith(*metav1.NewDeleteOptions(30))},
		"DeletePod does nothing":             {part: grace, message: "not terminating", adapter: func(a *adapter) { a.deletePod = func(context.Context, daemonset.Ref) error { return nil } }},
		"DeleteRevision does nothing":        {part: revisions, message: "the object exists", adapter: func(a *adapter) { a.deleteRevision = func(context.Context, daemonset.Ref) error { return nil } }},
		"DeletePod returns errors if it terminates": {part: grace, message: "DeletePod of a terminating pod", adapter: func(a *adapter) {
			remove := a.deletePod
			a.deletePod = func(ctx context.Context, pod daemonset.Ref) error {
				if stored, err := fake.Get[*corev1.Pod](a.cluster, keyOfRef(pod)); err == nil && stored.DeletionTimestamp != nil {
					return apierrors.NewNotFound(corev1.Resource("pods"), pod.Name)
				}
				return remove(ctx, pod)
			}
		}},
		"DeleteRevision returns NotFound for another UID": {part: recreatedRevisions, message: "a delete", adapter: func(a *adapter) {
			remove := a.deleteRevision
			a.deleteRevision = func(ctx context.Context, revision daemonset.Ref) error {
				if err := remove(ctx, revision); !apierrors.IsConflict(err) {
					return err
				}
				return apierrors.NewNotFound(appsv1.Resource("controllerrevisions"), revision.Name)
			}
		}},
	}
}

func updateDefects() map[string]defect {
	const revisions, status, events = "UpdateRevision replaces the revision", "UpdateStatus replaces the status", "RecordEvent publishes the event"
	return map[string]defect{
		"UpdateRevision drops annotations": {part: revisions, message: "metadata.annotations", adapter: func(a *adapter) {
			a.updateRevision = before(a.updateRevision, func(r *appsv1.ControllerRevision) { r.Annotations = nil })
		}},
		"UpdateRevision ignores the resource version": {part: revisions, message: "old resource version", adapter: func(a *adapter) {
			a.updateRevision = before(a.updateRevision, func(r *appsv1.ControllerRevision) { r.ResourceVersion = "" })
		}},
		"UpdateRevision retries conflicts": {
			part: revisions, message: "old resource version returned context deadline exceeded", waits: true,
			adapter: func(a *adapter) {
				update := a.updateRevision
				a.updateRevision = func(ctx context.Context, revision *appsv1.ControllerRevision) (*appsv1.ControllerRevision, error) {
					for {
						if updated, err := update(ctx, revision); !apierrors.IsConflict(err) {
							return updated, err
						}
					}
				}
			},
		},
		"UpdateRevision ignores the UID": {part: revisions, message: "recreated object", adapter: func(a *adapter) {
			a.updateRevision = before(a.updateRevision, func(r *appsv1.ControllerRevision) { r.UID = "" })
		}},
		"UpdateStatus drops conditions": {part: status, message: "status.conditions", adapter: func(a *adapter) {
			a.updateStatus = before(a.updateStatus, func(ds *appsv1.DaemonSet) { ds.Status.Conditions = nil })
		}},
		"UpdateStatus ignores the resource version": {part: status, message: "old resource version", adapter: func(a *adapter) {
			a.updateStatus = before(a.updateStatus, func(ds *appsv1.DaemonSet) { ds.ResourceVersion = "" })
		}},
		"UpdateStatus ignores the UID": {part: status, message: "recreated object", adapter: func(a *adapter) {
			a.updateStatus = before(a.updateStatus, func(ds *appsv1.DaemonSet) { ds.UID = "" })
		}},
		"RecordEvent drops the note": {part: events, message: "Found failed daemon pod", adapter: func(a *adapter) {
			record := a.recordEvent
			a.recordEvent = func(ctx context.Context, about daemonset.Ref, event daemonset.Event) {
				event.Note = ""
				record(ctx, about, event)
			}
		}},
	}
}
