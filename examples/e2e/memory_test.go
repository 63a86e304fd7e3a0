package e2e_test

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"testing"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/uuid"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/yaml"

	"github.com/daemonplan/daemonplan/examples/e2e/controlplane"
)

// memoryPolicy is the policy for production, with a short bake time. All DaemonSets in TestMemory have it.
const memoryPolicy = "{canary: {nodes: 1}, bakeTime: 1s, skipDownNodes: true, maxFailed: {pods: 1, deadline: 5m, rollback: true}, tolerateFailed: 2%, keepSpec: true}"

// TestMemory compares the peak memory of both programs with that of the stock controller. It fills a cluster step by step with
// objects of a realistic size, and starts each program anew after each step.
func TestMemory(t *testing.T) {
	nodes := fromEnv(t, nodesVariable, groups)
	require.Zero(t, nodes%groups, "%s must be a multiple of %d", nodesVariable, groups)
	c := newMemoryCluster(t, nodes)

	c.createDaemonSet(c.newAgent(daemonSetName))
	c.compare("no pods", memoryRun{})

	c.selectNodes(daemonSetName, pool, c.ns)
	c.createPods(nodes)
	c.logSizes()
	c.compare("1 DaemonSet, update", memoryRun{update: true})

	for i := 1; i < soakDaemonSets; i++ {
		c.createDaemonSet(c.newAgent(soakName(i)))
	}
	c.compare("99 more without pods", memoryRun{})

	for i := 1; i < soakDaemonSets; i++ {
		c.selectNodes(soakName(i), group, strconv.Itoa(i%groups))
	}
	c.createPods(nodes + (soakDaemonSets-1)*nodes/groups)
	c.compare("100 DaemonSets, update", memoryRun{update: true})

	c.createOtherPods(5 * nodes)
	c.compare("other pods", memoryRun{})
	c.compare("no streaming lists", memoryRun{plainLists: true})
}

// memoryCluster is the fixture of TestMemory.
type memoryCluster struct {
	*fixture

	programs                         map[string]string
	nodeCount, daemonPods, otherPods int
	runs                             int
}

// memoryRun says what a program does. It always fills its caches and syncs each DaemonSet.
type memoryRun struct {
	update     bool // replace the pod of one DaemonSet on each node
	plainLists bool // read lists as from an API server that cannot stream them
	placePods  bool
}

func newMemoryCluster(t *testing.T, nodes int) *memoryCluster {
	t.Helper()
	users := []controlplane.User{steerUser(), controllers()[0].user}
	plane, err := controlplane.Start(context.Background(), controlplane.Options{Users: users, Counted: users})
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, plane.Stop()) })
	require.NoError(t, grant(plane))
	require.NoError(t, plane.Kwok.Kill())
	plane.Kwok.Args = append(plane.Kwok.Args, "--config=testdata/memory/stage.yaml", "--node-lease-duration-seconds=3600")
	require.NoError(t, plane.Kwok.Start())
	c := &memoryCluster{fixture: newFixture(t, plane, "memory", 0), nodeCount: nodes, programs: buildPrograms(t)}
	c.witness.Stop() // it would keep each version of each pod
	c.programs["steer"] = buildProgram(t, "github.com/daemonplan/daemonplan/examples/steer")
	node := readMemoryFile[corev1.Node](t, "node.yaml")
	for i := range 30 { // a kubelet reports up to 50
		name := fmt.Sprint("registry.example/team/service-", i)
		node.Status.Images = append(node.Status.Images, corev1.ContainerImage{Names: []string{fmt.Sprintf("%s@sha256:%064d", name, i), name + ":v1.2.3"}, SizeBytes: 1e8})
	}
	for i := range nodes {
		node.Name = c.node(i)
		node.Labels[corev1.LabelHostname], node.Labels[pool], node.Labels[group] = node.Name, c.ns, strconv.Itoa(i%groups)
		_, err := c.client.CoreV1().Nodes().Create(c.ctx, node, metav1.CreateOptions{})
		require.NoError(t, err)
	}
	c.waitForNodes(nodes)
	// Leases and the other controllers would only slow the measurement down.
	require.NoError(t, plane.ControllerManager.Kill())
	plane.ControllerManager = nil
	return c
}

func readMemoryFile[T any](t *testing.T, name string) *T {
	t.Helper()
	data, err := os.ReadFile(filepath.Join("testdata", "memory", name))
	require.NoError(t, err)
	object := new(T)
	require.NoError(t, yaml.UnmarshalStrict(data, object))
	return object
}

// newAgent returns a DaemonSet that selects no node.
func (c *memoryCluster) newAgent(name string) *appsv1.DaemonSet {
	return c.newDaemonSet(name, steered(memoryPolicy), func(ds *appsv1.DaemonSet) {
		ds.Spec.Template = *readMemoryFile[corev1.PodTemplateSpec](c.t, "template.yaml")
		ds.Spec.Template.Labels["app"] = name
		ds.Spec.Template.Spec.NodeSelector = map[string]string{pool: "none"}
	})
}

func (c *memoryCluster) patch(name, format string, args ...any) {
	_, err := c.client.AppsV1().DaemonSets(c.ns).Patch(c.ctx, name, types.MergePatchType, fmt.Appendf(nil, format, args...), metav1.PatchOptions{})
	require.NoError(c.t, err)
}

func (c *memoryCluster) selectNodes(name, label, value string) {
	selector, err := json.Marshal(map[string]string{label: value})
	require.NoError(c.t, err)
	c.patch(name, `{"spec": {"template": {"spec": {"nodeSelector": null}}}}`)
	c.patch(name, `{"spec": {"template": {"spec": {"nodeSelector": %s}}}}`, selector)
}

func (c *memoryCluster) daemonSets() []appsv1.DaemonSet {
	list, err := c.client.AppsV1().DaemonSets(c.ns).List(c.ctx, metav1.ListOptions{})
	require.NoError(c.t, err)
	return list.Items
}

// createPods lets the stock controller create the missing daemon pods.
func (c *memoryCluster) createPods(want int) {
	c.peak("stock", memoryRun{})
	c.daemonPods = 0
	for _, ds := range c.daemonSets() {
		c.daemonPods += int(ds.Status.NumberAvailable)
	}
	require.Equal(c.t, want, c.daemonPods)
}

// createOtherPods creates pods of a ReplicaSet.
func (c *memoryCluster) createOtherPods(count int) {
	spec := c.newAgent("service").Spec
	owner := &metav1.ObjectMeta{Name: "service", UID: uuid.NewUUID()}
	workqueue.ParallelizeUntil(c.ctx, 4, count, func(i int) {
		pod := &corev1.Pod{ObjectMeta: spec.Template.ObjectMeta, Spec: spec.Template.Spec}
		pod.Name, pod.Spec.NodeName = fmt.Sprint("service-", i), c.node(i%c.nodeCount)
		pod.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(owner, appsv1.SchemeGroupVersion.WithKind("ReplicaSet"))}
		_, err := c.client.CoreV1().Pods(c.ns).Create(c.ctx, pod, metav1.CreateOptions{})
		assert.NoError(c.t, err)
	})
	c.eventually("the other pods run", func() (bool, string) {
		pending, err := c.client.CoreV1().Pods(c.ns).List(c.ctx, metav1.ListOptions{FieldSelector: "status.phase=Pending", Limit: 1})
		return err == nil && len(pending.Items) == 0, fmt.Sprint(err)
	})
	c.otherPods = count
}

func (c *memoryCluster) logSizes() {
	node, err := c.client.CoreV1().Nodes().Get(c.ctx, c.node(0), metav1.GetOptions{})
	require.NoError(c.t, err)
	for _, object := range []any{node, &c.allPods()[0]} {
		text, err := json.Marshal(object)
		require.NoError(c.t, err)
		c.t.Logf("a %T has %d bytes of JSON", object, len(text))
	}
}

// compare measures the programs one after the other.
func (c *memoryCluster) compare(step string, run memoryRun) {
	stock := c.peak("stock", run)
	check := func(name string, peak, estimate float64) {
		c.t.Logf("%-24s %-12s %4.0f MiB, stock %4.0f, ratio %.2f", step, name, peak, stock, peak/stock)
		assert.LessOrEqual(c.t, peak, 0.7*stock, "%s: %s", step, name)
		assert.LessOrEqual(c.t, peak, estimate, "%s: %s needs more than docs/install.md says", step, name)
	}
	check("daemonplan", c.peak("daemonplan", run), c.estimate())
	check("steer", c.peak("steer", run), c.estimate())
	run.placePods = true
	check("--place-pods", c.peak("daemonplan", run), c.estimate()+c.estimateForPlacing())
}

// estimate returns the MiB that the list in docs/install.md gives for the cluster.
func (c *memoryCluster) estimate() float64 {
	sets := len(c.daemonSets())
	return 48 + float64(256*sets+8*c.nodeCount+sets*c.nodeCount/4+18*c.daemonPods+5*c.otherPods)/1024
}

// estimateForPlacing returns the MiB that docs/install.md adds for --place-pods.
func (c *memoryCluster) estimateForPlacing() float64 {
	return float64(6*(c.daemonPods+c.otherPods)+len(c.daemonSets())*c.nodeCount/20) / 1024
}

// peak runs a program, and returns its peak memory in MiB.
func (c *memoryCluster) peak(name string, run memoryRun) float64 {
	c.runs++
	strategy := appsv1.RollingUpdateDaemonSetStrategyType
	if name == "steer" {
		strategy = appsv1.OnDeleteDaemonSetStrategyType
		stock := c.launch("stock", memoryRun{})
		defer func() { require.NoError(c.t, stock.Kill()) }()
	}
	for _, ds := range c.daemonSets() { // the new generation shows when the program has synced it
		c.patch(ds.Name, `{"spec": {"updateStrategy": {"type": %q}, "revisionHistoryLimit": %d}}`, strategy, 10+c.runs)
	}
	c.controller = c.launch(name, run)
	for _, ds := range c.daemonSets() {
		c.waitForRollout(ds.Name, name)
	}
	if run.update {
		c.change(image(fmt.Sprint("v", c.runs)))
		c.waitForRollout(daemonSetName, name)
	}
	usage, err := c.controller.Usage()
	require.NoError(c.t, err)
	require.NoError(c.t, c.controller.Kill())
	c.controller = nil
	return float64(usage.PeakMemory) / (1 << 20)
}

func (c *memoryCluster) launch(name string, run memoryRun) *controlplane.Process {
	all := append(controllers(), controller{name: "steer", user: steerUser(), args: daemonplanArgs})
	i := slices.IndexFunc(all, func(s controller) bool { return s.name == name })
	process := all[i].process(c.t, c.plane, launch{qps: 200})
	process.Path, process.Env = c.programs[name], nil
	if run.placePods {
		process.Args = append(process.Args, "--place-pods")
	}
	if run.plainLists && name == "stock" {
		process.Args = append(process.Args, "--feature-gates=WatchListClient=false")
	} else if run.plainLists {
		process.Env = []string{"KUBE_FEATURE_WatchListClient=false"}
	}
	require.NoError(c.t, process.Start())
	return process
}

// waitForRollout returns when the program has completed the current generation of a DaemonSet. A large rollout can take longer
// than the timeout, which therefore starts again with each change of the DaemonSet.
func (c *memoryCluster) waitForRollout(name, program string) {
	for done, seen := false, ""; !done; {
		c.eventually(program+" completes "+name, func() (bool, string) {
			ds, err := c.client.AppsV1().DaemonSets(c.ns).Get(c.ctx, name, metav1.GetOptions{})
			require.NoError(c.t, err)
			rolledOut := condition(ds, daemonset.RolledOut)
			reported := program == "stock" || rolledOut.Status == corev1.ConditionTrue && rolledOut.Reason == fmt.Sprint("Generation", ds.Generation)
			done = reported && ds.Status.ObservedGeneration == ds.Generation && statusOf(ds) == complete(ds.Status.DesiredNumberScheduled)
			changed := ds.ResourceVersion != seen
			seen = ds.ResourceVersion
			return changed, fmt.Sprintf("%+v", ds.Status)
		})
	}
}
