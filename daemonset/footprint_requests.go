package daemonset

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/daemonplan/daemonplan/placement/fit"
)

// requestList is a ResourceList that is fast to add up. Pods request only a few resources, so it needs no map.
type requestList []resourceRequest

type resourceRequest struct {
	name   corev1.ResourceName
	amount resource.Quantity
}

func requestsOf(pod *corev1.Pod) (list requestList) {
	requests := fit.Requests(&pod.Spec)
	for _, name := range slices.Sorted(maps.Keys(requests)) {
		list = append(list, resourceRequest{name, requests[name]})
	}
	return list
}

// find returns the position of a resource, or -1.
func (l requestList) find(name corev1.ResourceName) int {
	for i := range l {
		if l[i].name == name {
			return i
		}
	}
	return -1
}

// plus returns the sum of both lists. Like append, it can change l.
func (l requestList) plus(other requestList) requestList {
	for i := range other {
		at := l.find(other[i].name)
		if at < 0 {
			at, l = len(l), append(l, resourceRequest{name: other[i].name})
		}
		l[at].amount.Add(other[i].amount)
	}
	return l
}

// atLeast returns the most of each resource in both lists, and adds none with the amount 0. Like append, it can change l.
func (l requestList) atLeast(other requestList) requestList {
	for i := range other {
		r := &other[i]
		switch at := l.find(r.name); {
		case at < 0 && r.amount.Sign() > 0:
			l = append(l, resourceRequest{r.name, r.amount.DeepCopy()})
		case at >= 0 && l[at].amount.Cmp(r.amount) < 0:
			l[at].amount = r.amount.DeepCopy()
		}
	}
	return l
}

// resourceList returns nil for an empty list.
func (l requestList) resourceList() corev1.ResourceList {
	if len(l) == 0 {
		return nil
	}
	list := make(corev1.ResourceList, len(l))
	for _, r := range l {
		list[r.name] = r.amount
	}
	return list
}
