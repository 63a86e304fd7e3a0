package fake

import (
	"cmp"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/internal/kube"
)

// task is an object that a simulated component changes at some time.
type task struct {
	kind taskKind
	key  types.NamespacedName
}

type taskKind uint8

const (
	nodeTask taskKind = iota
	garbageTask
	podTask
)

func compareTasks(a, b task) int {
	return cmp.Or(cmp.Compare(a.kind, b.kind), cmp.Compare(a.key.Namespace, b.key.Namespace), cmp.Compare(a.key.Name, b.key.Name))
}

// Next returns the time of the next change in the cluster. It can be in the past. If nothing changes
// without further calls, ok is false.
func (c *Cluster) Next() (at time.Time, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	_, at = c.next()
	return at, !at.IsZero()
}

// next returns the next task and its time. If there is none, the time is zero.
func (c *Cluster) next() (next task, at time.Time) {
	for t, due := range c.tasks {
		if at.IsZero() || cmp.Or(due.Compare(at), compareTasks(t, next)) < 0 {
			next, at = t, due
		}
	}
	return next, at
}

// Run moves the clock by d, and makes all changes of this period. If d is not positive, Run makes the
// changes that are due now.
func (c *Cluster) Run(d time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	end := c.now.Add(max(0, d))
	for t, at := c.next(); !at.IsZero() && !at.After(end); t, at = c.next() {
		if at.After(c.now) {
			c.now = at
		}
		delete(c.tasks, t)
		c.run(t)
	}
	c.now = end
}

func (c *Cluster) run(t task) {
	switch t.kind {
	case nodeTask:
		if node := c.nodes.objects.get(t.key); node != nil {
			c.updateNode(node)
		}
	case garbageTask:
		c.collectGarbage()
	case podTask:
		pod := c.pods.objects.get(t.key)
		if next := c.nextChange(pod); next.apply != nil {
			next.apply(pod)
		}
	}
}

// The following functions schedule what the simulated components do after a change. The old object is nil
// after a create, and the new one is nil after a delete.

func (c *Cluster) nodeChanged(old, node *corev1.Node) {
	if node == nil {
		c.deletedNodes[old.Name] = c.now
		delete(c.nodeHealth, old.Name)
		delete(c.tasks, task{kind: nodeTask, key: kube.KeyOf(old)})
		c.schedulePodsOn(old.Name)
		return
	}
	delete(c.deletedNodes, node.Name)
	c.scheduleNode(node)
	c.schedulePodsOn(node.Name)
}

func (c *Cluster) podChanged(old, pod *corev1.Pod) {
	if pod == nil {
		delete(c.phaseStart, old.UID)
		delete(c.tasks, task{kind: podTask, key: kube.KeyOf(old)})
		for _, other := range c.pods.objects {
			if owners := other.OwnerReferences; len(owners) > 0 && owners[0].UID == old.UID {
				c.scheduleIfGarbage(other)
			}
		}
		return
	}
	if old == nil || phaseOf(old) != phaseOf(pod) {
		c.phaseStart[pod.UID] = c.now
	}
	c.schedulePod(pod)
	c.scheduleIfGarbage(pod)
}

func (c *Cluster) daemonSetChanged(_, ds *appsv1.DaemonSet) {
	if ds == nil || ds.DeletionTimestamp != nil {
		c.scheduleGarbageCollector()
	}
}

func (c *Cluster) revisionChanged(_, revision *appsv1.ControllerRevision) {
	if revision != nil {
		c.scheduleIfGarbage(revision)
	}
}

func (c *Cluster) scheduleIfGarbage(obj metav1.Object) {
	if obj.GetDeletionTimestamp() == nil && len(c.existingOwners(obj)) < len(obj.GetOwnerReferences()) {
		c.scheduleGarbageCollector()
	}
}
