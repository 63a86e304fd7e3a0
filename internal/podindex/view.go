package podindex

import (
	"slices"
	"sync"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/placement/fit"
)

// View is what one Planner knows of an Index. Its pods change only in [View.Refresh]. It is not safe for concurrent use.
type View struct {
	index   *Index
	groups  map[string]*group
	changed func(node string) // nil until the Planner follows the View
	watched []string          // sorted
}

// Refresh takes the changed pods from the Index.
func (v *View) Refresh(changes Changes) {
	v.index.mu.Lock()
	defer v.index.mu.Unlock()
	for name := range changes {
		if v.groups[name] = v.index.groups[name]; v.groups[name] == nil {
			delete(v.groups, name)
		}
		if v.changed != nil {
			v.changed(name)
		}
	}
}

// Follow makes Refresh call changed for each node whose pods have changed. No node is watched afterwards.
func (v *View) Follow(changed func(node string)) { v.changed, v.watched = changed, nil }

// Watch records whether the plan depends on the free resources of a node.
func (v *View) Watch(node string, depends bool) {
	switch at, found := slices.BinarySearch(v.watched, node); {
	case depends && !found:
		v.watched = slices.Insert(v.watched, at, node)
	case !depends && found:
		v.watched = slices.Delete(v.watched, at, at+1)
	}
}

// Watched returns the nodes on whose free resources the plan depends, by name. The caller owns the result.
func (v *View) Watched() []string { return slices.Clone(v.watched) }

// Pod returns the pod with this key. It returns nil if the View lacks it, or if the Index no longer has it on the same node.
func (v *View) Pod(key types.NamespacedName) *corev1.Pod {
	v.index.mu.Lock()
	defer v.index.mu.Unlock()
	if e := v.index.pods[key]; e != nil {
		for _, pod := range v.groups[groupOf(e.pod)].all() {
			if kube.KeyOf(pod) == key {
				return pod
			}
		}
	}
	return nil
}

// Pods returns all pods in any order. The caller owns the result.
func (v *View) Pods() []*corev1.Pod {
	var pods []*corev1.Pod
	for _, g := range v.groups {
		pods = append(pods, g.pods...)
	}
	return pods
}

// Occupancy returns what the pods on a node use, without the ignored ones. The caller must not modify the result.
func (v *View) Occupancy(node string, ignore func(*corev1.Pod) bool) *fit.Occupancy {
	return v.groups[node].occupancy(ignore)
}

// HostPorts is [View.Occupancy] for only those pods that have a host port, which costs much less.
func (v *View) HostPorts(node string, ignore func(*corev1.Pod) bool) *fit.Occupancy {
	return v.groups[node].withHostPorts().occupancy(ignore)
}

// group contains the pods on one node. They never change, so all views can share what the first one has counted. Nil is empty.
type group struct {
	pods []*corev1.Pod

	count, filter sync.Once
	used          *fit.Occupancy // set by count
	ports         *group         // set by filter
}

func (g *group) all() []*corev1.Pod {
	if g == nil {
		return nil
	}
	return g.pods
}

func (g *group) occupancy(ignore func(*corev1.Pod) bool) *fit.Occupancy {
	if g == nil {
		return nil
	}
	g.count.Do(func() { g.used = fit.NewOccupancy(g.pods...) })
	used := g.used.Clone()
	for _, pod := range g.pods {
		if ignore(pod) {
			used.Remove(pod)
		}
	}
	return used
}

func (g *group) withHostPorts() *group {
	if g == nil {
		return nil
	}
	g.filter.Do(func() { g.ports = &group{pods: kube.WithHostPorts(g.pods)} })
	return g.ports
}
