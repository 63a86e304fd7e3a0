package daemonset_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/rollout"
)

// TestRollingUpdateEqualsRollout checks that plans update nodes exactly as rollout.Decide does, for
// every emulated version, with and without ranks.
func TestRollingUpdateEqualsRollout(t *testing.T) {
	gen.SkipInSmallRun(t)
	reverse := byRank(func(n *corev1.Node) int { return -int(n.Name[len(n.Name)-1]) })
	seen := counter{}
	for seed := range uint64(gen.Seeds(300, 2000)) {
		c := gen.Make(gen.Bytes(seed), gen.Options{Nodes: 30})
		c.Options.Burst = 1000
		c.Options.EmulatedVersion = rollout.EmulatedVersion(seed % 3)
		if seed%2 == 0 {
			c.Options.Policy = reverse
		}
		endShutdowns(c.Snapshot.Objects.Nodes) // package rollout does not know them
		plan, err := daemonset.Compute(c.Snapshot, c.Options)
		require.NoError(t, err)
		// A warning can be about a missing node, and the plan has no report of such a node.
		if !onlyUpdates(c.Snapshot.Objects.DaemonSet, plan) || len(plan.Warnings) > 0 {
			continue
		}
		want, got := rolloutSteps(t, c, plan), planSteps(plan)
		require.Equal(t, want, got, "seed %d", seed)
		seen[fmt.Sprintf("version %s, rank %v", c.Options.EmulatedVersion, c.Options.Policy != nil)] += len(got)
	}
	t.Log(seen)
	assert.Len(t, seen, 6)
}

// onlyUpdates reports whether only the rolling update changes pods in this plan.
func onlyUpdates(ds *appsv1.DaemonSet, plan daemonset.Plan) bool {
	if ds.Spec.UpdateStrategy.Type != appsv1.RollingUpdateDaemonSetStrategyType || plan.Reason != "" {
		return false
	}
	manageStep := []daemonset.Reason{
		daemonset.MissingPod, daemonset.NoLivePod, daemonset.FailedPod, daemonset.SucceededPod, daemonset.ExcessPod,
		daemonset.OutdatedNotReady, daemonset.NodeUnsuitable, daemonset.SurgeComplete, daemonset.FailedPodBackoff, daemonset.CreateBackoff,
	}
	return !slices.ContainsFunc(plan.Nodes, func(r daemonset.NodeReport) bool { return slices.Contains(manageStep, r.Reason) }) &&
		!slices.ContainsFunc(plan.Deletes, func(d daemonset.PodDelete) bool { return d.Reason == daemonset.NodeMissing })
}

// rolloutSteps returns what rollout.Decide does with the nodes in the reports, as sorted lines.
func rolloutSteps(t *testing.T, c gen.Case, plan daemonset.Plan) []string {
	t.Helper()
	in := rollout.Input{EmulatedVersion: c.Options.EmulatedVersion}
	objects := map[string]*corev1.Node{}
	for _, node := range c.Snapshot.Objects.Nodes {
		objects[node.Name] = node
	}
	if c.Options.Policy != nil {
		policy, err := c.Options.Policy(c.Snapshot.Objects.DaemonSet)
		require.NoError(t, err)
		in.Policy = policy
	}
	for _, report := range plan.Nodes {
		n := rollout.Node{Name: report.Name, Object: objects[report.Name], Eligible: report.Placement.Decision.ShouldRun()}
		for _, pod := range report.Pods {
			if pod.State != daemonset.Terminating {
				n.Pods = append(n.Pods, rollout.Pod{Name: pod.Ref.Name, UID: pod.Ref.UID, Updated: pod.Updated, Health: pod.Health})
			}
		}
		if n.Eligible {
			in.Desired++
		}
		if n.Eligible || len(report.Pods) > 0 {
			in.Nodes = append(in.Nodes, n)
		}
	}
	var err error
	in.Budget, err = rollout.BudgetFor(c.Snapshot.Objects.DaemonSet.Spec.UpdateStrategy, in.Desired)
	require.NoError(t, err)
	if in.EmulatedVersion == rollout.Kubernetes112 && in.Budget.MaxSurge > 0 {
		in.Budget = rollout.Budget{MaxUnavailable: max(in.Budget.MaxUnavailable, min(in.Desired, 1))}
	}
	var lines []string
	result := rollout.Decide(in)
	for _, d := range result.Deletes {
		lines = append(lines, fmt.Sprintf("%s delete %s %s", d.Node, d.Pod.Name, d.Reason))
	}
	for _, s := range result.Surges {
		lines = append(lines, fmt.Sprintf("%s create %s", s.Node, s.Reason))
	}
	for _, w := range result.Waits {
		lines = append(lines, fmt.Sprintf("%s wait %s", w.Node, w.Reason))
	}
	slices.Sort(lines)
	return lines
}

// planSteps returns what a plan does, in the format of rolloutSteps.
func planSteps(plan daemonset.Plan) []string {
	var lines []string
	for _, d := range plan.Deletes {
		lines = append(lines, fmt.Sprintf("%s delete %s %s", d.Node, d.Pod.Name, d.Reason))
	}
	for _, c := range plan.Creates {
		lines = append(lines, fmt.Sprintf("%s create %s", c.Node, c.Reason))
	}
	waits := []daemonset.Reason{daemonset.BudgetExhausted, daemonset.SurgeBlocked, daemonset.SurgeWaiting, daemonset.ExcessPods, daemonset.AvailabilityShort}
	for _, report := range plan.Nodes {
		if slices.Contains(waits, report.Reason) {
			lines = append(lines, fmt.Sprintf("%s wait %s", report.Name, report.Reason))
		}
	}
	slices.Sort(lines)
	return lines
}

// byRank returns a policy that only orders the nodes.
func byRank(rank func(*corev1.Node) int) func(*appsv1.DaemonSet) (rollout.Policy, error) {
	return func(*appsv1.DaemonSet) (rollout.Policy, error) {
		return rollout.Policy{Node: func(node *corev1.Node, _ []rollout.Pod, _ time.Time) rollout.Terms {
			return rollout.Terms{Rank: rank(node)}
		}}, nil
	}
}

func TestRank(t *testing.T) {
	tests := []struct {
		name string
		why  string
		give func(*corev1.Node) int
		want []string
	}{
		{"zero ranks", "nodes update in order of name", func(*corev1.Node) int { return 0 }, []string{"node-00", "node-01", "node-02"}},
		{"equal ranks", "nodes of one rank update in order of name", func(*corev1.Node) int { return 7 }, []string{"node-00", "node-01", "node-02"}},
		{
			"reverse ranks", "the rank takes precedence over the name",
			func(n *corev1.Node) int { return -int(n.Name[len(n.Name)-1]) },
			[]string{"node-07", "node-06", "node-05"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			c := clusterCase(8, rollingUpdate(intstr.FromInt32(3), intstr.FromInt32(0)), outdatedPods)
			c.Options.Policy = byRank(tt.give)
			plan, err := daemonset.Compute(c.Snapshot, c.Options)
			require.NoError(t, err)
			var nodes []string
			for _, d := range plan.Deletes {
				nodes = append(nodes, d.Node)
			}
			assert.Equal(t, tt.want, nodes, tt.why)
		})
	}
}

// TestSurgeWithLegacyGeneration checks a node on which both pods count as updated. The pod that has
// only the legacy generation is deleted when the pod with the current hash is available.
func TestSurgeWithLegacyGeneration(t *testing.T) {
	c := clusterCase(1, rollingUpdate(intstr.FromInt32(0), intstr.FromInt32(1)), outdatedPods)
	c.Snapshot.Objects.DaemonSet.Annotations = map[string]string{appsv1.DeprecatedTemplateGeneration: "7"}
	legacy := c.Snapshot.Objects.Pods[0]
	legacy.Name = "a"
	legacy.Labels["pod-template-generation"] = "7"
	current := plainCase().Snapshot.Objects.Pods[0]
	current.Name, current.UID, current.Spec.NodeName = "b", "uid-b", legacy.Spec.NodeName
	ready := current.Status.Conditions
	current.Status.Conditions = nil
	c.Snapshot.Objects.Pods = append(c.Snapshot.Objects.Pods, current)

	plan, err := daemonset.Compute(c.Snapshot, c.Options)
	require.NoError(t, err)
	require.Empty(t, plan.Deletes)
	assert.Equal(t, daemonset.PodNotReady, plan.Nodes[0].Reason, "the node waits for the pod with the current hash")

	current.Status.Conditions = ready
	plan, err = daemonset.Compute(c.Snapshot, c.Options)
	require.NoError(t, err)
	require.Len(t, plan.Deletes, 1)
	assert.Equal(t, "a", plan.Deletes[0].Pod.Name)
	assert.Equal(t, daemonset.SurgeComplete, plan.Deletes[0].Reason)
}

// TestSurgeEndsBeforeTheNextStarts checks the moment in which an updated pod becomes available. A plan that also created the
// next pod would exceed maxSurge, because pods are created before they are deleted.
func TestSurgeEndsBeforeTheNextStarts(t *testing.T) {
	c := clusterCase(2, rollingUpdate(intstr.FromInt32(0), intstr.FromInt32(1)), outdatedPods)
	objects, available := &c.Snapshot.Objects, c.Snapshot.Now.Add(time.Second)
	objects.DaemonSet.Spec.MinReadySeconds = 1
	outdated, updated := objects.Pods[0], plainCase().Snapshot.Objects.Pods[0]
	updated.Name, updated.UID, updated.Spec.NodeName = "updated", "uid-updated", outdated.Spec.NodeName
	updated.Status.Conditions = []corev1.PodCondition{
		{Type: corev1.PodReady, Status: corev1.ConditionTrue, LastTransitionTime: metav1.NewTime(c.Snapshot.Now)},
	}
	objects.Pods = append(objects.Pods, updated)
	planner := daemonset.NewPlanner(c.Options)
	planner.Load(*objects)
	planAt := func(now time.Time) daemonset.Plan {
		plan, err := planner.Plan(daemonset.ControllerState{Now: now})
		require.NoError(t, err)
		return plan
	}

	plan := planAt(available.Add(-time.Nanosecond))
	assert.Empty(t, plan.Creates)
	assert.Empty(t, plan.Deletes)

	plan = planAt(available)
	assert.Empty(t, plan.Creates)
	require.Len(t, plan.Deletes, 1)
	assert.Equal(t, outdated.Name, plan.Deletes[0].Pod.Name)

	planner.RemovePod(types.NamespacedName{Namespace: outdated.Namespace, Name: outdated.Name})
	assert.Len(t, planAt(available).Creates, 1)
}

// TestBurstDefersAvailablePods checks which outdated pods on ineligible nodes a small burst defers.
// The plan must delete the pods that are not available first.
func TestBurstDefersAvailablePods(t *testing.T) {
	c := clusterCase(4, rollingUpdate(intstr.FromInt32(0), intstr.FromInt32(3)), func(i int) (string, bool) {
		if i == 0 || i == 3 {
			return outdatedHash, true
		}
		return currentHash, true
	})
	for _, i := range []int{0, 3} {
		c.Snapshot.Objects.Nodes[i].Spec.Taints = []corev1.Taint{{Key: "full", Effect: corev1.TaintEffectNoSchedule}}
	}
	c.Snapshot.Objects.Pods[3].Status.Conditions = nil
	for burst, want := range [][]string{{"node-00", "node-03"}, {"node-03"}} {
		c.Options.Burst = burst // zero means DefaultBurst
		plan, err := daemonset.Compute(c.Snapshot, c.Options)
		require.NoError(t, err)
		var nodes []string
		for _, d := range plan.Deletes {
			assert.Equal(t, daemonset.LeftIneligibleNode, d.Reason)
			nodes = append(nodes, d.Node)
		}
		assert.ElementsMatch(t, want, nodes, "burst %d", burst)
	}
}
