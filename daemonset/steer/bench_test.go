package steer_test

import (
	"fmt"
	"math"
	"runtime"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// waitingCanary returns a canary that waits for its approval, without a record.
func waitingCanary(nodes int) daemonset.Snapshot {
	s := withAnnotations(snapshot("no", "10%"), policy.Annotation, "{canary: {nodes: 1}, approval: manual}")
	for i := range nodes - 2 {
		name, pod := fmt.Sprintf("node-%06d", i), s.Objects.Pods[1].DeepCopy()
		plantest.Named("agent-" + name)(pod)
		pod.Spec.NodeName = name
		s.Objects.Nodes, s.Objects.Pods = append(s.Objects.Nodes, plantest.Node(name)), append(s.Objects.Pods, pod)
	}
	return s
}

// BenchmarkWaitingCanary compares Next, and the plan of a Planner after one changed pod, with Compute under the same policy. It
// uses the fastest iteration of each, because other programs can only slow it down.
func BenchmarkWaitingCanary(b *testing.B) {
	const changes = 100
	for _, nodes := range []int{5_000, 50_000} {
		b.Run(fmt.Sprint("nodes=", nodes), func(b *testing.B) {
			s, o := waitingCanary(nodes), recording()
			require.Equal(b, steer.AwaitingApproval, nextWithRecord(b, s).Phase)
			rolling := s
			rolling.Objects.DaemonSet = steer.WithRollingUpdate(s.Objects.DaemonSet)
			planner := daemonset.NewPlanner(o.Plan)
			planner.Load(rolling.Objects)
			changed := s.Objects.Pods[1].DeepCopy()
			plantest.Starting()(changed)
			original := s.Objects.Pods[1]
			measure := func(least *float64, calls int, call func() error) {
				runtime.GC()
				start := b.Elapsed()
				for range calls {
					require.NoError(b, call())
				}
				*least = min(*least, (b.Elapsed()-start).Seconds()/float64(calls))
			}
			compute, next, incremental := math.Inf(1), math.Inf(1), math.Inf(1)
			for b.Loop() {
				measure(&compute, 1, func() error { _, err := daemonset.Compute(rolling, o.Plan); return err })
				measure(&next, 1, func() error { _, err := steer.Next(s, o); return err })
				measure(&incremental, changes, func() error {
					planner.PutPod(changed)
					changed, original = original, changed
					_, err := planner.Plan(daemonset.ControllerState{Now: s.Now})
					return err
				})
			}
			b.ReportMetric(next/compute, "Next/Compute")
			b.ReportMetric(100*incremental/compute, "Planner-%")
			b.ReportMetric(1000*compute, "Compute-ms")
		})
	}
}
