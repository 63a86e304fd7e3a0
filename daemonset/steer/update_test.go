package steer_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/backoff"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// cluster contains the DaemonSet controller and a program that steers. Both act at random times, and the program has a stale
// cache.
type cluster struct {
	t         *testing.T
	random    *rand.Rand
	now       time.Time
	ds        *appsv1.DaemonSet
	nodes     []*corev1.Node
	pods      map[string]*corev1.Pod
	revisions map[string]*appsv1.ControllerRevision
	backoff   backoff.Store // of the DaemonSet controller
	rejecting string        // the kubelet of this node rejects every pod

	past    []daemonset.Snapshot
	lag     int // the largest age of the cache, in snapshots
	seen    int // the newest snapshot that the program has seen
	written int // the first snapshot that shows the last write of the program
	phases  []steer.Phase
}

func newCluster(t *testing.T, seed uint64, maxUnavailable, spec string) *cluster {
	t.Helper()
	c := &cluster{
		t: t, random: rand.New(rand.NewPCG(seed, 1)), now: plantest.Now(), lag: int(seed % 7),
		pods: map[string]*corev1.Pod{}, revisions: map[string]*appsv1.ControllerRevision{},
		ds: plantest.DaemonSet("demo/agent", plantest.Image("agent:v1"), plantest.MaxUnavailable(maxUnavailable)),
	}
	c.ds.Spec.UpdateStrategy.Type = appsv1.OnDeleteDaemonSetStrategyType
	c.ds.Annotations = map[string]string{policy.Annotation: spec}
	for i := range 20 {
		c.nodes = append(c.nodes, plantest.Node(fmt.Sprintf("node-%02d", i), plantest.Zone(fmt.Sprint("z", i%3))))
	}
	c.run(200)
	require.Zero(t, c.unavailable())
	c.phases = nil
	return c
}

func sorted[T any](objects map[string]T) []T {
	var list []T
	for _, name := range slices.Sorted(maps.Keys(objects)) {
		list = append(list, objects[name])
	}
	return list
}

func (c *cluster) snapshot() daemonset.Snapshot {
	objects := daemonset.Objects{DaemonSet: c.ds, Nodes: c.nodes, Pods: sorted(c.pods), Revisions: sorted(c.revisions)}
	return daemonset.Snapshot{Now: c.now, Objects: objects}
}

func (c *cluster) run(steps int) {
	for range steps {
		c.now = c.now.Add(time.Second)
		c.runKubelets()
		if c.random.IntN(2) == 0 {
			c.runController()
		}
		if c.random.IntN(3) > 0 {
			c.runProgram()
		}
	}
}

// runKubelets starts and deletes some pods.
func (c *cluster) runKubelets() {
	for _, pod := range sorted(c.pods) {
		isReady := len(pod.Status.Conditions) > 0 || pod.Status.Phase == corev1.PodFailed
		if pod.DeletionTimestamp == nil && isReady || c.random.IntN(3) > 0 {
			continue
		}
		if pod.DeletionTimestamp != nil {
			delete(c.pods, pod.Name)
			continue
		}
		pod = pod.DeepCopy()
		pod.Spec.NodeName = pod.Spec.Affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution.NodeSelectorTerms[0].MatchFields[0].Values[0]
		pod.Status.Phase = corev1.PodFailed
		if pod.Spec.NodeName != c.rejecting {
			pod.Status.Phase = corev1.PodRunning
			pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue, LastTransitionTime: metav1.NewTime(c.now)}}
		}
		c.pods[pod.Name] = pod
	}
}

// runController runs one sync of the DaemonSet controller.
func (c *cluster) runController() {
	s := c.snapshot()
	s.Backoff = c.backoff.View(c.ds.UID)
	plan, err := daemonset.Compute(s, daemonset.Options{})
	require.NoError(c.t, err)
	for _, change := range plan.Revisions {
		change.Revision.UID, change.Revision.CreationTimestamp = types.UID(change.Revision.Name), metav1.NewTime(c.now)
		c.revisions[change.Revision.Name] = change.Revision
	}
	for _, create := range plan.Creates {
		pod := plan.Pod(create)
		pod.Name = fmt.Sprintf("%s-%d", create.Node, c.now.Unix())
		pod.UID, pod.CreationTimestamp = types.UID(pod.Name), metav1.NewTime(c.now)
		c.pods[pod.Name] = pod
	}
	c.delete(plan.Deletes)
	for _, key := range plan.Failures {
		c.backoff.Record(key, c.now)
	}
	if plan.Status != nil {
		ds := c.ds.DeepCopy()
		plan.Status.Conditions = ds.Status.Conditions
		ds.Status = *plan.Status
		c.ds = ds
	}
}

func (c *cluster) delete(deletes []daemonset.PodDelete) {
	for _, d := range deletes {
		if pod := c.pods[d.Pod.Name]; pod != nil && pod.DeletionTimestamp == nil {
			pod = pod.DeepCopy()
			pod.DeletionTimestamp = &metav1.Time{Time: c.now}
			c.pods[pod.Name] = pod
		}
	}
}

// runProgram runs one sync of a program that steers, unless its cache does not show its last write.
func (c *cluster) runProgram() {
	c.past = append(c.past, c.snapshot())
	c.seen = max(c.seen, len(c.past)-1-c.random.IntN(c.lag+1))
	if c.seen < c.written {
		return
	}
	s := c.past[c.seen]
	s.Now = c.now
	d, err := steer.Next(s, steer.Options{Plan: daemonset.Options{Policy: policy.FromAnnotation(policy.Annotation)}, Program: "steer"})
	require.NoError(c.t, err)
	c.delete(d.Plan.Deletes)
	if len(d.Conditions) > 0 {
		c.ds = withConditions(c.ds.DeepCopy(), d.Conditions)
		c.phases = append(c.phases, d.Phase)
	}
	if len(d.Conditions)+len(d.Plan.Deletes) > 0 {
		c.written = len(c.past)
	}
}

func (c *cluster) update(image string) {
	ds := c.ds.DeepCopy()
	ds.Spec.Template.Spec.Containers[0].Image = image
	ds.Generation++
	c.ds = ds
}

// unavailable returns the number of nodes without an available pod.
func (c *cluster) unavailable() int {
	available := map[string]bool{}
	for _, pod := range c.pods {
		if pod.DeletionTimestamp == nil && len(pod.Status.Conditions) > 0 {
			available[pod.Spec.NodeName] = true
		}
	}
	return len(c.nodes) - len(available)
}

func (c *cluster) outdated() int {
	count := 0
	for _, pod := range c.pods {
		if pod.Spec.NodeName != c.rejecting && pod.Spec.Containers[0].Image != c.ds.Spec.Template.Spec.Containers[0].Image {
			count++
		}
	}
	return count
}

// TestUpdate changes the template in the middle of an update. The update must end, and never exceed the budget.
func TestUpdate(t *testing.T) {
	policies := []string{
		"", "{canary: {nodes: 2}}", "{canary: {nodes: 2}, bakeTime: 20s}", "{canary: {nodeSelector: {topology.kubernetes.io/zone: z1}}}",
		"{waves: [{topology.kubernetes.io/zone: z2}, {topology.kubernetes.io/zone: z0}]}", "skipDownNodes: true",
		"{canary: {nodes: 2}, perGroup: {nodeLabel: topology.kubernetes.io/zone, maxUnavailable: 1}, maxFailed: {pods: 3, deadline: 10m}}",
	}
	for seed := range uint64(gen.Sample(gen.Seeds(21, 210))) {
		budget := 1 + int(seed%3)
		c := newCluster(t, seed, fmt.Sprint(budget), policies[seed%7])
		c.update("agent:v2")
		second := 10 + c.random.IntN(60)
		for step := 0; step < second || c.outdated()+c.unavailable() > 0; step++ {
			if step == second {
				c.update([]string{"agent:v1", "agent:v3"}[seed%2])
			}
			c.run(1)
			require.LessOrEqual(t, c.unavailable(), budget, "seed %d, step %d, %v", seed, step, c.phases)
			require.Less(t, step, 2000, "seed %d, %v", seed, c.phases)
		}
		c.run(20)
		require.Equal(t, steer.Complete, c.phases[len(c.phases)-1], "seed %d", seed)
		bakes := 2 * strings.Count(policies[seed%7], "bakeTime") // each attempt says once that it bakes
		require.LessOrEqual(t, len(c.phases), 10+bakes, "seed %d, %v", seed, c.phases)
	}
}

// TestRejectedPods has a kubelet that rejects every pod. The other nodes update while the backoff of this node grows.
func TestRejectedPods(t *testing.T) {
	c := newCluster(t, 1, "2", "")
	c.rejecting = "node-05"
	maps.DeleteFunc(c.pods, func(_ string, pod *corev1.Pod) bool { return pod.Spec.NodeName == c.rejecting })
	c.run(1000)
	c.update("agent:v2")
	c.run(300)
	require.Zero(t, c.outdated())
	require.LessOrEqual(t, len(c.phases), 4, "%v", c.phases)
}
