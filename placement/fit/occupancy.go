package fit

import (
	"cmp"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/placement"
)

// Occupancy contains what the pods on one node use: requests, host ports and disks. Its zero value
// is an empty node. Several goroutines can read it at the same time, if none changes it.
//
// It identifies a pod by namespace and name, or by namespace and UID if the pod has no name.
//
// A planned daemon pod has neither, so its controller and revision hash identify it. Remove it before adding the stored pod.
// The pod of a custom resource is a daemon pod if it is bound or pinned, and tolerates disk or PID pressure by key.
// All other pods without name and UID count each time that they are added, as replicas do.
type Occupancy struct {
	pods []*podUsage // sorted by namespace and id
}

// podUsage contains what one pod uses. It is immutable.
type podUsage struct {
	namespace, name string
	id              string
	uid             types.UID
	requests        []amount
	ports           []hostPort
	disks           []disk
	pending         bool
	created         metav1.Time // zero for a planned pod
}

// NewOccupancy returns an Occupancy to which the pods have been added.
func NewOccupancy(pods ...*corev1.Pod) *Occupancy {
	o := &Occupancy{}
	for _, pod := range pods {
		o.Add(pod)
	}
	return o
}

// Add adds pod, or replaces it if the Occupancy already contains it. A pod that has succeeded or
// failed uses nothing, so Add removes it. A terminating pod still counts. Add does not check
// the node of the pod, and ignores a nil pod.
func (o *Occupancy) Add(pod *corev1.Pod) {
	if pod == nil {
		return
	}
	at, found := o.find(pod)
	if found {
		o.pods = slices.Delete(o.pods, at, at+1)
	}
	if kube.Finished(pod) {
		return
	}
	o.pods = slices.Insert(o.pods, at, &podUsage{
		namespace: pod.Namespace,
		name:      pod.Name,
		id:        podID(pod),
		uid:       pod.UID,
		pending:   isPending(pod),
		created:   pod.CreationTimestamp,
		requests:  amountsOf(PodRequests(pod)),
		ports:     hostPorts(&pod.Spec),
		disks:     disksOf(pod.Spec.Volumes, pod.Namespace, pod.Name),
	})
}

// Remove removes pod, and reports whether the Occupancy contained it. It keeps a recreated pod,
// which has the same name and another UID.
func (o *Occupancy) Remove(pod *corev1.Pod) bool {
	if o == nil || pod == nil {
		return false
	}
	at, found := o.find(pod)
	if !found || pod.UID != "" && o.pods[at].uid != "" && pod.UID != o.pods[at].uid {
		return false
	}
	o.pods = slices.Delete(o.pods, at, at+1)
	return true
}

// Len returns the number of pods. It is 0 for a nil Occupancy.
func (o *Occupancy) Len() int {
	if o == nil {
		return 0
	}
	return len(o.pods)
}

// Clone returns a copy that callers can change independently. The copy of nil is an empty node.
func (o *Occupancy) Clone() *Occupancy {
	if o == nil {
		return &Occupancy{}
	}
	return &Occupancy{pods: slices.Clone(o.pods)}
}

// find returns the position of pod and whether it is there. A pod that nothing identifies is never found.
func (o *Occupancy) find(pod *corev1.Pod) (int, bool) {
	id := podID(pod)
	at, found := slices.BinarySearchFunc(o.pods, pod.Namespace, func(u *podUsage, namespace string) int {
		return cmp.Or(cmp.Compare(u.namespace, namespace), cmp.Compare(u.id, id))
	})
	return at, found && id != ""
}

// podID identifies a pod within its namespace and node. It is empty if nothing does.
func podID(pod *corev1.Pod) string {
	if id := cmp.Or(pod.Name, string(pod.UID)); id != "" {
		return id
	}
	if owner := metav1.GetControllerOfNoCopy(pod); owner != nil && isDaemonPod(pod, owner) {
		return strings.Join([]string{owner.Kind, owner.Name, string(owner.UID), pod.Labels[appsv1.ControllerRevisionHashLabelKey]}, "/")
	}
	return ""
}

// isDaemonPod reports whether the owner runs only one such pod on a node. The revision hash does not show this, because
// replicas can have one too. Admission gives ordinary pods some tolerations of daemon pods, but not these two.
func isDaemonPod(pod *corev1.Pod, owner *metav1.OwnerReference) bool {
	if owner.Kind == "DaemonSet" {
		return true
	}
	_, hasNode := placement.TargetNode(pod)
	custom := strings.Contains(owner.APIVersion, ".") // the groups of built-in workloads have no dot
	return custom && hasNode && slices.ContainsFunc(pod.Spec.Tolerations, func(t corev1.Toleration) bool {
		return t.Key == corev1.TaintNodeDiskPressure || t.Key == corev1.TaintNodePIDPressure
	})
}

// request returns the request for a resource. It ignores a negative one, because that would free
// resources for other pods.
func (u *podUsage) request(name corev1.ResourceName) int64 {
	for i := range u.requests {
		if u.requests[i].name == name {
			return max(u.requests[i].value, 0)
		}
	}
	return 0
}

func (u *podUsage) holder(resource corev1.ResourceName, value int64) placement.Holder {
	return placement.Holder{Namespace: u.namespace, Name: u.name, UID: u.uid, Amount: quantityOf(resource, value)}
}
