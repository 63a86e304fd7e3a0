package clusterapi_test

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
)

// crowd is a small cluster in which several DaemonSets and other pods compete for CPU and host ports. It changes at random, and
// queues an event for each change.
type crowd struct {
	clusterapi.ClusterAPI
	random  *rand.Rand
	version int
	copies  bool // whether Observe returns copies of the pods, as controller-runtime does

	sets      store[*appsv1.DaemonSet]
	nodes     store[*corev1.Node]
	pods      store[*corev1.Pod]
	revisions store[*appsv1.ControllerRevision]

	mapper *clusterapi.EventMapper
	events []func() []types.NamespacedName
}

type storable[T any] interface {
	metav1.Object
	DeepCopy() T
}

// store contains the objects of one kind.
type store[T storable[T]] struct {
	crowd   *crowd
	objects map[string]T
	report  func(m *clusterapi.EventMapper, prev, cur T) []types.NamespacedName
}

func newStore[T storable[T]](c *crowd, report func(*clusterapi.EventMapper, T, T) []types.NamespacedName) store[T] {
	return store[T]{crowd: c, objects: map[string]T{}, report: report}
}

func (s store[T]) list() (list []T) {
	for _, key := range slices.Sorted(maps.Keys(s.objects)) {
		list = append(list, s.objects[key])
	}
	return list
}

func (s store[T]) queue(prev, cur T) {
	s.crowd.events = append(s.crowd.events, func() []types.NamespacedName { return s.report(s.crowd.mapper, prev, cur) })
}

func (s store[T]) put(cur T) {
	s.crowd.version++
	cur.SetResourceVersion(strconv.Itoa(s.crowd.version))
	prev, exists := s.objects[keyOf(cur).String()]
	if !exists {
		cur.SetUID(types.UID("uid-" + cur.GetResourceVersion()))
	}
	s.objects[keyOf(cur).String()] = cur
	s.queue(prev, cur)
}

func (s store[T]) remove(key types.NamespacedName) {
	if prev, exists := s.objects[key.String()]; exists {
		delete(s.objects, key.String())
		s.queue(prev, *new(T))
	}
}

// withAny calls use with a copy of a random object, if there is one.
func (s store[T]) withAny(use func(T)) {
	if list := s.list(); len(list) > 0 {
		use(oneOf(s.crowd, list...).DeepCopy())
	}
}

func (s store[T]) edit(change func(T)) { s.withAny(func(o T) { change(o); s.put(o) }) }
func (s store[T]) removeAny()          { s.withAny(func(o T) { s.remove(keyOf(o)) }) }

func oneOf[T any](c *crowd, values ...T) T { return values[c.random.IntN(len(values))] }

func newCrowd(seed uint64, policy string) *crowd {
	c := &crowd{random: rand.New(rand.NewPCG(seed, 70))}
	c.sets, c.revisions = newStore(c, (*clusterapi.EventMapper).DaemonSet), newStore(c, (*clusterapi.EventMapper).Revision)
	c.nodes, c.pods = newStore(c, (*clusterapi.EventMapper).Node), newStore(c, (*clusterapi.EventMapper).Pod)
	c.copies = oneOf(c, true, false)
	for _, name := range []string{"ops/a", "ops/b", "else/c"} {
		ds := plantest.DaemonSet(name, oneOf(c, plantest.MaxSurge("1"), plantest.MaxUnavailable("1")), oneOf(c, plantest.Policy(policy), plantest.MinReady(0)))
		c.release(ds)
		c.sets.put(ds)
	}
	for range 3 {
		c.addNode()
	}
	return c
}

func (c *crowd) Observe(_ context.Context, key types.NamespacedName) (daemonset.Objects, error) {
	o := daemonset.Objects{DaemonSet: c.sets.objects[key.String()], Nodes: c.nodes.list(), Revisions: c.revisions.list(), OtherPods: []*corev1.Pod{}}
	for _, pod := range c.pods.list() {
		if c.copies {
			pod = pod.DeepCopy()
		}
		if pod.Namespace == key.Namespace {
			o.Pods = append(o.Pods, pod)
		} else {
			o.OtherPods = append(o.OtherPods, pod)
		}
	}
	return o, nil
}

// deliver passes the first events to the Driver, and returns the DaemonSets to sync.
func (c *crowd) deliver(count int) (keys []types.NamespacedName) {
	for _, event := range c.events[:count] {
		keys = append(keys, event()...)
	}
	c.events = c.events[count:]
	return keys
}

// apply stores the pods, revisions and status of a plan.
func (c *crowd) apply(plan daemonset.Plan) {
	for _, change := range plan.Revisions {
		if change.Op != daemonset.DeleteRevision {
			c.revisions.put(change.Revision.DeepCopy())
		}
	}
	for _, create := range plan.Creates {
		pod := plan.Pod(create)
		pod.Name, pod.CreationTimestamp = fmt.Sprint("daemon-", c.version), metav1.NewTime(plantest.Now())
		oneOf(c, plantest.ReadyFor(0), plantest.ReadyFor(0), plantest.NotReady())(pod)
		c.pods.put(pod)
	}
	for _, d := range plan.Deletes {
		c.pods.remove(types.NamespacedName{Namespace: d.Pod.Namespace, Name: d.Pod.Name})
	}
	if plan.Status != nil {
		ds := c.sets.objects[plan.DaemonSetRef.Namespace+"/"+plan.DaemonSetRef.Name].DeepCopy()
		ds.Status = *plan.Status
		c.sets.put(ds)
	}
}

func (c *crowd) container() corev1.Container {
	container := corev1.Container{Name: "c", Image: fmt.Sprint("image:", c.version)}
	container.Resources.Requests = c.cpu("500m", "1", "2")
	if port := oneOf[int32](c, 0, 0, 0, 80, 443); port > 0 {
		container.Ports = []corev1.ContainerPort{{ContainerPort: port, HostPort: port}}
	}
	return container
}

func (c *crowd) cpu(amounts ...string) corev1.ResourceList {
	return corev1.ResourceList{corev1.ResourceCPU: resource.MustParse(oneOf(c, amounts...))}
}

func (c *crowd) release(ds *appsv1.DaemonSet) {
	ds.Generation++
	ds.Spec.Template.Spec.Containers = []corev1.Container{c.container()}
	ds.Spec.Template.Spec.NodeSelector = oneOf(c, nil, map[string]string{"pool": "main"})
}

func (c *crowd) addNode() {
	c.nodes.put(plantest.Node(fmt.Sprint("node-", c.version), plantest.Label("pool", oneOf(c, "main", "main", "spare"))))
}

func (c *crowd) addPod(node *corev1.Node) {
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: oneOf(c, "ops", "team"), Name: fmt.Sprint("web-", c.version)}}
	pod.Spec = corev1.PodSpec{NodeName: oneOf(c, node.Name, node.Name, ""), Containers: []corev1.Container{c.container()}}
	pod.Status.Phase, pod.CreationTimestamp = oneOf(c, corev1.PodPending, corev1.PodRunning), metav1.NewTime(plantest.Now())
	if oneOf(c, true, false) {
		plantest.OwnedBy("apps/v1", "ReplicaSet", "web")(pod)
	}
	c.pods.put(pod)
}

// changes returns everything that can happen, by name.
func (c *crowd) changes() map[string]func() {
	node := func(change func(*corev1.Node)) func() { return func() { c.nodes.edit(change) } }
	pod := func(change func(*corev1.Pod)) func() { return func() { c.pods.edit(change) } }
	flip := func(m map[string]string, key string) map[string]string {
		if _, found := m[key]; found {
			delete(m, key)
			return m
		}
		return labels.Merge(m, labels.Set{key: "main"})
	}
	return map[string]func(){
		"release":     func() { c.sets.edit(c.release) },
		"node joins":  c.addNode,
		"node leaves": c.nodes.removeAny,
		"label":       node(func(n *corev1.Node) { n.Labels = flip(n.Labels, oneOf(c, "pool", "retired")) }),
		"annotation":  node(func(n *corev1.Node) { n.Annotations = flip(n.Annotations, "large") }),
		"taint": node(func(n *corev1.Node) {
			n.Spec.Taints = oneOf(c, nil, nil, []corev1.Taint{{Key: "gpu", Effect: oneOf(c, corev1.TaintEffectNoSchedule, corev1.TaintEffectNoExecute)}})
		}),
		"allocatable": node(func(n *corev1.Node) { maps.Copy(n.Status.Allocatable, c.cpu("2", "4", "8")) }),
		"pressure": node(func(n *corev1.Node) {
			status := oneOf(c, corev1.ConditionTrue, corev1.ConditionFalse, corev1.ConditionFalse)
			n.Status.Conditions = append(n.Status.Conditions[:1], corev1.NodeCondition{Type: corev1.NodeDiskPressure, Status: status})
		}),
		"shutdown": node(func(n *corev1.Node) {
			n.Status.Conditions = n.Status.Conditions[:1]
			for _, kind := range []corev1.NodeConditionType{"GracefulNodeShutdownInProgress", "DrainInProgress"} {
				n.Status.Conditions = append(n.Status.Conditions, corev1.NodeCondition{Type: kind, Status: corev1.ConditionTrue})
			}
		}),
		"pod comes":            func() { c.nodes.withAny(c.addPod) },
		"pod leaves":           c.pods.removeAny,
		"resize":               pod(func(p *corev1.Pod) { p.Spec.Containers[0].Resources.Requests = c.cpu("100m", "3") }),
		"pod starts":           pod(plantest.ReadyFor(0)),
		"pod ends":             pod(func(p *corev1.Pod) { oneOf(c, plantest.Failed(), plantest.Terminating())(p) }),
		"pod loses its labels": pod(func(p *corev1.Pod) { p.Labels = nil }),
		"pod is bound": pod(func(p *corev1.Pod) {
			c.nodes.withAny(func(n *corev1.Node) { p.Spec.NodeName = cmp.Or(p.Spec.NodeName, n.Name) })
		}),
	}
}
