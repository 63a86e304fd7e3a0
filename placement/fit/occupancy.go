package fit

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/placement"
)

// Occupancy contains what the pods on one node use: requests, host ports and disks. Its zero value
// is an empty node. Several goroutines can read it at the same time, if none changes it.
//
// It identifies a pod by namespace and name, or by namespace and UID if the pod has no name.
// A planned daemon pod has neither, so its DaemonSet identifies it. Other pods without both always count separately.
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
// failed uses nothing, so Add removes it. A terminating pod still counts. Add does not read
// spec.nodeName, and ignores a nil pod.
func (o *Occupancy) Add(pod *corev1.Pod) {
	if pod == nil {
		return
	}
	at, found := o.find(pod)
	if found {
		o.pods = slices.Delete(o.pods, at, at+1)
	}
	if pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed {
		return
	}
	o.pods = slices.Insert(o.pods, at, &podUsage{
		namespace: pod.Namespace,
		name:      pod.Name,
		id:        podID(pod),
		uid:       pod.UID,
		requests:  amountsOf(podRequests(pod)),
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
	if owner := metav1.GetControllerOfNoCopy(pod); owner != nil && owner.Kind == "DaemonSet" {
		return owner.Name + "/" + string(owner.UID)
	}
	return ""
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
