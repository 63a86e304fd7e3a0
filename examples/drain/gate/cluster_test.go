package gate_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"

	"github.com/daemonplan/daemonplan/examples/drain/gate"
)

const label, token = "example.com/drained", "token"

var (
	pods       = corev1.SchemeGroupVersion.WithResource("pods")
	daemonSets = appsv1.SchemeGroupVersion.WithResource("daemonsets")
)

// cluster has a daemon pod on each node, and a workload with the name of the node.
type cluster struct {
	t       *testing.T
	client  *fake.Clientset
	gate    gate.Gate
	ds      *appsv1.DaemonSet
	now     time.Time
	skew    time.Duration
	evicted []string
	onEvict func(name string) error // an error refuses the eviction
}

func newCluster(t *testing.T, nodes string) *cluster {
	t.Helper()
	c := &cluster{t: t, client: fake.NewSimpleClientset(), ds: plantest.DaemonSet("demo/agent", plantest.Select("pool", "x")), now: plantest.Now()}
	c.gate = gate.Gate{Client: c.client, Namespace: "demo", Name: "agent", Label: label}
	c.put(c.ds)
	for name := range strings.FieldsSeq(nodes) {
		require.NoError(t, c.client.Tracker().Add(plantest.Node(name, plantest.Label("pool", "x"))))
		c.put(plantest.Pod(c.ds, name))
		c.put(c.workload(name, name))
	}
	c.client.PrependReactor("create", "pods", c.evict)
	c.client.PrependReactor("list", "pods", c.listByNode)
	return c
}

func (c *cluster) evict(action clienttesting.Action) (bool, runtime.Object, error) { //nolint:revive // the signature of a reactor
	create, _ := action.(clienttesting.CreateAction)
	eviction, _ := create.GetObject().(*policyv1.Eviction)
	if c.onEvict != nil {
		if err := c.onEvict(eviction.Name); err != nil {
			return true, nil, err
		}
	}
	c.evicted = append(c.evicted, eviction.Name)
	return true, nil, c.client.Tracker().Delete(pods, eviction.Namespace, eviction.Name)
}

// listByNode applies the field selector, which the fake client ignores.
func (c *cluster) listByNode(action clienttesting.Action) (bool, runtime.Object, error) { //nolint:revive // the signature of a reactor
	request, _ := action.(clienttesting.ListAction)
	_, all, err := clienttesting.ObjectReaction(c.client.Tracker())(action)
	list, _ := all.(*corev1.PodList)
	list.Items = slices.DeleteFunc(list.Items, func(pod corev1.Pod) bool {
		return !request.GetListRestrictions().Fields.Matches(fields.Set{"spec.nodeName": pod.Spec.NodeName})
	})
	return true, list, err
}

func (c *cluster) workload(name, node string) *corev1.Pod {
	return &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: "other", Name: name, CreationTimestamp: metav1.NewTime(c.now),
			OwnerReferences: []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: "ReplicaSet", Name: "web", Controller: new(true)}},
		},
		Spec: corev1.PodSpec{NodeName: node},
	}
}

type object interface {
	runtime.Object
	metav1.Object
}

// put creates or replaces a pod or a DaemonSet.
func (c *cluster) put(obj object) {
	resource := daemonSets
	if _, ok := obj.(*corev1.Pod); ok {
		resource = pods
	}
	_ = c.client.Tracker().Delete(resource, obj.GetNamespace(), obj.GetName())
	require.NoError(c.t, c.client.Tracker().Add(obj))
}

func (c *cluster) changeNode(name string, change func(*corev1.Node)) {
	node, err := c.client.CoreV1().Nodes().Get(c.t.Context(), name, metav1.GetOptions{})
	require.NoError(c.t, err)
	change(node)
	_, err = c.client.CoreV1().Nodes().Update(c.t.Context(), node, metav1.UpdateOptions{})
	require.NoError(c.t, err)
}

func requested(pod *corev1.Pod) *corev1.Pod {
	pod.Labels[rollout.RequestLabel] = token
	return pod
}

// request gives each node an available daemon pod. Only those of the named nodes have a request.
func (c *cluster) request(nodes string) {
	for name := range strings.FieldsSeq(c.nodes(func(*corev1.Node) bool { return true })) {
		pod := plantest.Pod(c.ds, name)
		if slices.Contains(strings.Fields(nodes), name) {
			pod = requested(pod)
		}
		c.put(pod)
	}
}

// sync returns the error of the last of several syncs.
func (c *cluster) sync(times int) error {
	var err error
	for range times {
		c.now = c.now.Add(5 * time.Second)
		err = c.gate.Sync(c.t.Context(), c.now.Add(c.skew))
	}
	return err
}

func (c *cluster) nodes(match func(*corev1.Node) bool) string {
	list, err := c.client.CoreV1().Nodes().List(c.t.Context(), metav1.ListOptions{})
	require.NoError(c.t, err)
	var names []string
	for node := range slices.Values(list.Items) {
		if match(&node) {
			names = append(names, node.Name)
		}
	}
	return strings.Join(names, " ")
}

func (c *cluster) cordoned() string {
	return c.nodes(func(node *corev1.Node) bool { return node.Spec.Unschedulable })
}

func (c *cluster) held() string {
	return c.nodes(func(node *corev1.Node) bool { return node.Labels[label] != "" })
}

func (c *cluster) open() string {
	return c.nodes(func(node *corev1.Node) bool { return node.Labels[label] == token })
}
