package e2e_test

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/yaml"

	"github.com/daemonplan/daemonplan/examples/e2e/controlplane"
)

const stillManifest = `apiVersion: apps/v1
kind: DaemonSet
metadata: {name: agent}
spec:
  selector: {matchLabels: {app: agent}}
  template:
    metadata: {labels: {app: agent}}
    spec:
      tolerations: [{operator: Exists}]
      containers: [{name: main, image: "agent:v1"}]
`

// stillCluster has no controllers, so that only the test changes it.
type stillCluster struct {
	*controlplane.Plane
	tb    testing.TB
	nodes []*corev1.Node
}

func newStillCluster(tb testing.TB, nodes int) *stillCluster {
	tb.Helper()
	plane, err := controlplane.Start(context.Background(), controlplane.Options{Bare: true})
	require.NoError(tb, err)
	tb.Cleanup(func() { require.NoError(tb, plane.Stop()) })
	c := &stillCluster{Plane: plane, tb: tb, nodes: make([]*corev1.Node, nodes)}
	workqueue.ParallelizeUntil(tb.Context(), 16, nodes, func(i int) {
		c.nodes[i] = &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: fmt.Sprint("node-", i)}}
		c.nodes[i].Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}
		c.check(c.Client.CoreV1().Nodes().Create(tb.Context(), c.nodes[i], metav1.CreateOptions{}))
	})
	return c
}

func (c *stillCluster) check(_ any, err error) { assert.NoError(c.tb, err) }

// add adds a namespace with the DaemonSet agent and its pods.
func (c *stillCluster) add(ns string, ready corev1.ConditionStatus) {
	ctx, core, create := c.tb.Context(), c.Client.CoreV1(), metav1.CreateOptions{}
	c.check(core.Namespaces().Create(ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: ns}}, create))
	c.check(core.ServiceAccounts(ns).Create(ctx, &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Name: "default"}}, create))
	ds := &appsv1.DaemonSet{}
	require.NoError(c.tb, yaml.Unmarshal([]byte(stillManifest), ds))
	ds, err := c.Client.AppsV1().DaemonSets(ns).Create(ctx, ds, create)
	require.NoError(c.tb, err)
	snapshot := daemonset.Snapshot{Objects: daemonset.Objects{DaemonSet: ds, Nodes: c.nodes}, Now: time.Now()}
	plan, err := daemonset.Compute(snapshot, daemonset.Options{Burst: len(c.nodes)})
	require.NoError(c.tb, err)
	c.check(c.Client.AppsV1().ControllerRevisions(ns).Create(ctx, plan.Revisions[0].Revision, create))
	workqueue.ParallelizeUntil(ctx, 16, len(plan.Creates), func(i int) {
		pod := plan.Pod(plan.Creates[i])
		pod.Name, pod.Spec.NodeName = fmt.Sprintf("agent-%05d", i), plan.Creates[i].Node
		c.check(core.Pods(ns).Create(ctx, pod, create))
		patch := fmt.Appendf(nil, `{"status":{"phase":"Running","conditions":[{"type":"Ready","status":%q,"lastTransitionTime":%q}]}}`,
			ready, time.Now().Format(time.RFC3339))
		c.check(core.Pods(ns).Patch(ctx, pod.Name, types.MergePatchType, patch, metav1.PatchOptions{}, "status"))
	})
	c.patch(ns, `status: {observedGeneration: 1}`, "status")
}

func (c *stillCluster) patch(ns, text string, subresource ...string) {
	patch, err := yaml.YAMLToJSON([]byte(text))
	require.NoError(c.tb, err)
	c.check(c.Client.AppsV1().DaemonSets(ns).Patch(c.tb.Context(), "agent", types.MergePatchType, patch, metav1.PatchOptions{}, subresource...))
}

// runningKubectl writes both outputs to a file.
type runningKubectl struct {
	*exec.Cmd
	tb   testing.TB
	file string
}

func (c *stillCluster) start(tb testing.TB, line, input string) runningKubectl {
	tb.Helper()
	out, err := os.Create(filepath.Join(tb.TempDir(), "out"))
	require.NoError(tb, err)
	defer out.Close()
	cmd := c.KubectlCommand(tb.Context(), strings.Fields(line)...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = strings.NewReader(input), out, out
	require.NoError(tb, cmd.Start())
	return runningKubectl{cmd, tb, out.Name()}
}

func (k runningKubectl) output() string {
	text, err := os.ReadFile(k.file)
	assert.NoError(k.tb, err)
	return string(text)
}

func (k runningKubectl) prints(text string) {
	k.tb.Helper()
	require.EventuallyWithT(k.tb, func(t *assert.CollectT) { assert.Contains(t, k.output(), text) }, 40*time.Second, 50*time.Millisecond)
}

func (k runningKubectl) ends(exit int, pattern string) {
	k.tb.Helper()
	_ = k.Wait()
	assert.Equal(k.tb, exit, k.ProcessState.ExitCode(), k.output())
	assert.Regexp(k.tb, pattern, k.output())
	assert.NotContains(k.tb, k.output(), "\x1b")
}
