// Package podindex keeps the pods of a cluster once for all DaemonSets of a Driver, and counts once what they use on each node.
//
// An [Index] follows events and loads. Each Planner reads it through a [View], which does not change during a plan.
package podindex

import (
	"hash/crc32"
	"maps"
	"slices"
	"strconv"
	"sync"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/expectations"
	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/placement"
)

// Index contains pods by key and by node. It is safe for concurrent use.
type Index struct {
	mu     sync.Mutex
	pods   map[types.NamespacedName]*entry
	stored map[*corev1.Pod]*entry // the same entries; a load finds most pods here, without reading their memory
	groups map[string]*group      // by the result of groupOf

	clock     uint64            // advances with each event and each load
	doubtedAt uint64            // the time of the last event that only a later load can explain; zero if there is none
	loads     int               // how many are running
	deleted   map[identity]bool // while a load is running, which can still contain these pods
}

type entry struct {
	pod  *corev1.Pod
	asOf uint64 // the time of the last event of the pod, or the start of the last load that contained it
}

type identity struct {
	key types.NamespacedName
	uid types.UID
}

// New returns an empty Index.
func New() *Index {
	return &Index{
		pods: map[types.NamespacedName]*entry{}, stored: map[*corev1.Pod]*entry{}, groups: map[string]*group{}, deleted: map[identity]bool{},
	}
}

// Changes names the groups of pods that have changed. Pass it to [View.Refresh].
type Changes map[string]bool

// Update applies an event. Right after a load, events can be older than the pods of the Index, and it ignores those.
func (x *Index) Update(prev, cur *corev1.Pod) Changes {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.clock++
	changes := Changes{}
	if cur == nil {
		x.delete(prev, changes)
		return changes
	}
	switch known := x.pods[kube.KeyOf(cur)]; {
	case prev != nil && known == nil: // the pod is deleted already, or an event was lost
		x.doubtedAt = x.clock
	case prev != nil && expectations.Older(cur.ResourceVersion, prev.ResourceVersion): // etcd was restored
		x.doubtedAt = x.clock
	case known == nil || !expectations.Older(cur.ResourceVersion, known.pod.ResourceVersion):
		x.put(cur, x.clock, changes)
	}
	return changes
}

// NeedsLoad reports whether an event has contradicted the Index, and no load has repaired it since.
func (x *Index) NeedsLoad() bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.doubtedAt > 0
}

func (x *Index) delete(pod *corev1.Pod, changes Changes) {
	key := kube.KeyOf(pod)
	if x.loads > 0 {
		x.deleted[identity{key, pod.UID}] = true
	}
	if known := x.pods[key]; known != nil && known.pod.UID == pod.UID {
		x.remove(known.pod, changes)
	}
}

func (x *Index) remove(pod *corev1.Pod, changes Changes) {
	delete(x.pods, kube.KeyOf(pod))
	delete(x.stored, pod)
	x.regroup(pod, nil, changes)
}

func (x *Index) put(pod *corev1.Pod, asOf uint64, changes Changes) {
	key := kube.KeyOf(pod)
	e := x.pods[key]
	if e == nil {
		e = &entry{}
		x.pods[key] = e
	}
	if e.pod != pod {
		delete(x.stored, e.pod)
		x.stored[pod] = e
		x.regroup(e.pod, pod, changes)
	}
	e.pod, e.asOf = pod, max(e.asOf, asOf)
}

// regroup replaces the groups of two versions of a pod. Either version can be nil.
func (x *Index) regroup(old, pod *corev1.Pod, changes Changes) {
	if old != nil {
		name := groupOf(old)
		changes[name] = true
		rest := slices.DeleteFunc(slices.Clone(x.groups[name].all()), func(p *corev1.Pod) bool { return p == old })
		if x.groups[name] = (&group{pods: rest}); len(rest) == 0 {
			delete(x.groups, name)
		}
	}
	if pod != nil {
		name := groupOf(pod)
		changes[name] = true
		x.groups[name] = &group{pods: slices.Concat(x.groups[name].all(), []*corev1.Pod{pod})}
	}
}

// groupOf returns the node of a pod. The pods without one can be many, and each change copies a group. They are therefore
// spread over groups whose names no node can have.
func groupOf(pod *corev1.Pod) string {
	if node, ok := placement.TargetNode(pod); ok {
		return node
	}
	return "/" + strconv.Itoa(int(crc32.ChecksumIEEE([]byte(pod.Name))%256))
}

// View returns a View of the present pods.
func (x *Index) View() *View {
	x.mu.Lock()
	defer x.mu.Unlock()
	return &View{index: x, groups: maps.Clone(x.groups)}
}
