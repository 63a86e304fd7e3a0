package program_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/rollout/policy"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes/fake"
)

// readOnly is a cluster in which every write panics.
type readOnly struct {
	clusterapi.ClusterAPI
	objects daemonset.Objects
}

func (r *readOnly) Observe(context.Context, types.NamespacedName) (daemonset.Objects, error) {
	return r.objects, nil
}

// waitingCanary returns a cluster whose canary awaits its approval. The record and the conditions are stored.
func waitingCanary(tb testing.TB, nodes int) daemonset.Snapshot {
	tb.Helper()
	old := plantest.DaemonSet(agent.String(), plantest.OnDelete())
	ds := plantest.DaemonSet(agent.String(), plantest.OnDelete(), plantest.Image("v2"))
	ds.Annotations = map[string]string{policy.Annotation: "{canary: {nodes: 1}, approval: manual}"}
	objects, outdated := []runtime.Object{old, ds, plantest.Node("canary"), plantest.Pod(ds, "canary")}, plantest.Pod(old, "")
	for i := range nodes - 1 {
		pod := *outdated
		pod.Spec.NodeName = fmt.Sprintf("node-%05d", i)
		plantest.Named(pod.Spec.NodeName)(&pod)
		objects = append(objects, plantest.Node(pod.Spec.NodeName), &pod)
	}
	s := plantest.Snapshot(ds, objects...)
	for _, revision := range s.Objects.Revisions {
		revision.UID = types.UID(revision.Name)
	}
	next, err := steer.Next(s, steer.OptionsFor(ds, daemonset.Options{}))
	require.NoError(tb, err)
	require.Equal(tb, steer.AwaitingApproval, next.Phase)
	s.Objects.DaemonSet.Status.Conditions, s.Objects.Revisions[1] = next.Conditions, next.Plan.Revisions[0].Revision
	return s
}

// podChanger returns a function that changes the readiness of an outdated pod, and runs a sync of the program.
func podChanger(tb testing.TB, s daemonset.Snapshot) func() {
	tb.Helper()
	syncer, driver := newSyncer(tb, (&role{namespace: "ops"}).serve(&fake.Clientset{}), &readOnly{objects: s.Objects}, plantest.Now)
	mapper := driver.NewEventMapper()
	prev, cur := s.Objects.Pods[1], s.Objects.Pods[1].DeepCopy()
	plantest.Starting()(cur)
	change := func() {
		mapper.Pod(prev, cur)
		prev, cur = cur, prev
		result, err := syncer.Sync(tb.Context(), agent)
		require.NoError(tb, err)
		require.Equal(tb, steer.AwaitingApproval, steer.Phase(result.Plan.Rollout.Phase))
	}
	change() // loads the objects
	return change
}

// BenchmarkWaitingCanary compares a sync after one changed pod with one Compute for the same cluster.
func BenchmarkWaitingCanary(b *testing.B) {
	for _, nodes := range []int{5000, 50000} {
		b.Run(fmt.Sprint(nodes), func(b *testing.B) {
			s := waitingCanary(b, nodes)
			options, compute := steer.OptionsFor(s.Objects.DaemonSet, daemonset.Options{}).PlanOptions(), time.Hour
			for range 5 {
				start := time.Now()
				_, err := daemonset.Compute(s, options)
				require.NoError(b, err)
				compute = min(compute, time.Since(start))
			}
			change := podChanger(b, s)
			for b.Loop() {
				change()
			}
			b.ReportMetric(100*b.Elapsed().Seconds()/float64(b.N)/compute.Seconds(), "%Compute")
		})
	}
}

func TestSyncIsIncremental(t *testing.T) {
	small := testing.AllocsPerRun(20, podChanger(t, waitingCanary(t, 10)))
	require.Less(t, testing.AllocsPerRun(20, podChanger(t, waitingCanary(t, 2000))), small+10)
}
