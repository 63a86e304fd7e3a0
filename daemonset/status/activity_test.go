package status_test

import (
	"cmp"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/status"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
)

// testCluster is a simulated cluster with a controller, and two callers that remember the last complete rollout.
type testCluster struct {
	*testing.T
	cluster      *fake.Cluster
	driver       *clusterapi.Driver
	fromSnapshot string // what the caller of FromSnapshot remembers
	alone        string // what the caller of FromDaemonSet remembers
}

var agent = types.NamespacedName{Namespace: "demo", Name: "agent"}

func newTestCluster(t *testing.T, strategy plantest.DaemonSetOption) *testCluster {
	t.Helper()
	c := &testCluster{T: t, cluster: fake.New(1)}
	client := c.cluster.NewClient()
	t.Cleanup(client.Close)
	var err error
	c.driver, err = clusterapi.NewDriver(clusterapi.Config{API: client, Now: c.cluster.Now, Parallelism: 1})
	require.NoError(t, err)
	_, err = fake.Create(c.cluster, plantest.DaemonSet(agent.String(), strategy))
	require.NoError(t, err)
	for i := range 4 {
		c.addNode(i)
	}
	return c
}

func (c *testCluster) addNode(number int) {
	c.Helper()
	_, err := fake.Create(c.cluster, plantest.Node(fmt.Sprint("node-", number)))
	require.NoError(c, err)
}

func (c *testCluster) setImage(image string) {
	c.Helper()
	_, err := fake.Edit(c.cluster, agent, func(ds *appsv1.DaemonSet) { ds.Spec.Template.Spec.Containers[0].Image = image })
	require.NoError(c, err)
}

func (c *testCluster) deletePod(number int) {
	c.Helper()
	pod := fake.List[*corev1.Pod](c.cluster, agent.Namespace)[number]
	key := types.NamespacedName{Namespace: pod.Namespace, Name: pod.Name}
	require.NoError(c, fake.Delete[*corev1.Pod](c.cluster, key, metav1.DeleteOptions{}))
}

// activities returns the activities from a snapshot and from the DaemonSet alone. Then it runs the cluster for a second.
func (c *testCluster) activities() (fromSnapshot, alone status.Activity) {
	c.Helper()
	observation, err := c.driver.Observe(c.Context(), agent)
	require.NoError(c, err)
	// With this deadline, a rollout that lasts longer than the deadline is tested as well.
	report, err := status.FromSnapshot(observation.Snapshot(), status.Options{Deadline: time.Second, CompletedRollout: c.fromSnapshot})
	require.NoError(c, err)
	c.fromSnapshot, fromSnapshot = report.CompletedRollout, report.Activity
	ds, err := fake.Get[*appsv1.DaemonSet](c.cluster, agent)
	require.NoError(c, err)
	report = status.FromDaemonSet(ds, c.alone)
	c.alone, alone = report.CompletedRollout, report.Activity
	_, err = c.driver.Sync(c.Context(), agent)
	require.NoError(c, err)
	c.cluster.Run(time.Second)
	return fromSnapshot, alone
}

// TestActivityInACluster checks that rollouts are never repairs, and repairs are never rollouts.
func TestActivityInACluster(t *testing.T) {
	for name, strategy := range map[string]plantest.DaemonSetOption{"unavailable": plantest.MaxUnavailable("1"), "surge": plantest.MaxSurge("1")} {
		t.Run(name, func(t *testing.T) {
			c := newTestCluster(t, strategy)
			for _, stage := range []struct {
				name  string
				start func()
				later func() // after five seconds
				want  status.Activity
			}{
				{"first rollout", func() {}, func() {}, status.RollingOut},
				{"deleted pods", func() { c.deletePod(0) }, func() { c.deletePod(1) }, status.Repairing},
				{"a new node", func() { c.addNode(4) }, func() {}, status.Repairing},
				{"a new node during an update", func() { c.setImage("v2") }, func() { c.addNode(5) }, status.RollingOut},
				{"an update during an update", func() { c.setImage("v3") }, func() { c.setImage("v4"); c.deletePod(2) }, status.RollingOut},
				{"a deleted pod after updates", func() { c.deletePod(3) }, func() {}, status.Repairing},
			} {
				stage.start()
				seen := map[[2]status.Activity]int{}
				for second := range 100 {
					if second == 5 {
						stage.later()
					}
					fromSnapshot, alone := c.activities()
					seen[[2]status.Activity{fromSnapshot, alone}]++
					assert.Subset(t, []status.Activity{stage.want, status.Idle}, []status.Activity{fromSnapshot, alone}, "%s, second %d", stage.name, second)
				}
				assert.Positive(t, seen[[2]status.Activity{stage.want, stage.want}], stage.name)
				assert.Positive(t, seen[[2]status.Activity{status.Idle, status.Idle}], stage.name)
				assert.Equal(t, c.fromSnapshot, c.alone, stage.name)
			}
		})
	}
}

// TestActivitiesAgree checks that a DaemonSet and a snapshot with this DaemonSet never have opposite activities.
func TestActivitiesAgree(t *testing.T) {
	seen := map[[2]status.Activity]int{}
	eachCase(t, func(c gen.Case, plan daemonset.Plan, _ status.Report) {
		s := c.Snapshot
		s.Objects.DaemonSet = s.Objects.DaemonSet.DeepCopy()
		if plan.Status != nil {
			s.Objects.DaemonSet.Status = *plan.Status
		}
		if plan.Reason == daemonset.RevisionCollision { // the status contains the counted nodes only after the next sync
			next, err := daemonset.Compute(s, c.Options)
			require.NoError(t, err)
			s.Objects.DaemonSet.Status = *cmp.Or(next.Status, plan.Status)
		}
		completed := status.FromDaemonSet(complete(s.Objects.DaemonSet), "").CompletedRollout
		for _, remembered := range []string{completed, "an older rollout"} {
			alone := status.FromDaemonSet(s.Objects.DaemonSet, remembered)
			r, err := status.FromSnapshot(s, status.Options{CompletedRollout: remembered, Plan: c.Options})
			require.NoError(t, err)
			pair := [2]status.Activity{alone.Activity, r.Activity}
			seen[pair]++
			assert.NotEqual(t, [2]status.Activity{status.RollingOut, status.Repairing}, pair)
			assert.NotEqual(t, [2]status.Activity{status.Repairing, status.RollingOut}, pair)
			assert.Equal(t, alone.CompletedRollout, r.CompletedRollout)
		}
	})
	assert.Positive(t, seen[[2]status.Activity{status.RollingOut, status.RollingOut}])
	assert.Positive(t, seen[[2]status.Activity{status.Repairing, status.Repairing}])
}

// complete returns the DaemonSet as it is after its rollout.
func complete(ds *appsv1.DaemonSet) *appsv1.DaemonSet {
	ds = ds.DeepCopy()
	ds.Status = appsv1.DaemonSetStatus{ObservedGeneration: ds.Generation}
	return ds
}
