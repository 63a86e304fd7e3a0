package daemonset_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

type benchPolicy struct{ name, text string }

func benchPolicies() []benchPolicy {
	const canary = "canary: {nodes: 1}, bakeTime: 10m, skipDownNodes: true"
	return []benchPolicy{
		{"canary", "{" + canary + ", maxFailed: {pods: 1, deadline: 5m}}"},
		{"recommended", "{" + canary + ", maxFailed: {pods: 1, deadline: 5m, rollback: true}, tolerateFailed: 2%, keepSpec: true}"},
	}
}

// policyStates contains a cluster when it is complete, when it has just got a new template, and when the record of that update is stored.
type policyStates struct{ complete, begins, recorded gen.Case }

// states returns a cluster with the policy and shuffled objects.
func (bp benchPolicy) states(tb testing.TB, nodes int) policyStates {
	tb.Helper()
	spec, err := policy.Parse([]byte(bp.text))
	require.NoError(tb, err)
	p, err := spec.Policy(nil)
	require.NoError(tb, err)
	c := clusterCase(nodes, rollingUpdate(intstr.FromInt32(1), intstr.FromInt32(0)), updatedPods)
	addKubeletStatus(c.Snapshot)
	c = withStatus(withShuffledLists(c))
	c.Options.Policy = policy.ForAll(p)
	c.Snapshot = withRecord(c.Snapshot, c.Options)

	begins := c
	ds := c.Snapshot.Objects.DaemonSet.DeepCopy()
	ds.Spec.Template.Spec.Containers[0].Image += "-next"
	delete(ds.Annotations, appsv1.DeprecatedTemplateGeneration)
	begins.Snapshot.Objects.DaemonSet = ds
	plan, err := daemonset.Compute(begins.Snapshot, c.Options)
	require.NoError(tb, err)
	require.Equal(tb, rollout.Phase(rollout.CanaryIncomplete), plan.Rollout.Phase)
	require.Len(tb, plan.Deletes, 1)

	recorded := begins
	recorded.Snapshot.Objects.Revisions = append(slices.Clone(c.Snapshot.Objects.Revisions), plan.Revisions[0].Revision)
	return policyStates{c, begins, withStatus(recorded)}
}

// addKubeletStatus adds the parts of the status that only a policy reads.
func addKubeletStatus(s daemonset.Snapshot) {
	since := metav1.NewTime(s.Now.Add(-24 * time.Hour))
	for _, node := range s.Objects.Nodes {
		node.Status.Conditions = []corev1.NodeCondition{
			{Type: corev1.NodeMemoryPressure},
			{Type: corev1.NodeDiskPressure},
			{Type: corev1.NodePIDPressure},
			{Type: corev1.NodeReady, Status: corev1.ConditionTrue, LastTransitionTime: since},
		}
	}
	for _, pod := range s.Objects.Pods {
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "agent", Ready: true}}
	}
}

// BenchmarkComputeWithPolicy reports how much longer Compute takes with a policy than without one.
func BenchmarkComputeWithPolicy(b *testing.B) {
	for _, bp := range benchPolicies() {
		s := bp.states(b, 5_000)
		for i, c := range []gen.Case{s.complete, s.begins, s.recorded} {
			b.Run(fmt.Sprintf("policy=%s/state=%s", bp.name, []string{"complete", "begins", "recorded"}[i]), func(b *testing.B) {
				var with, without durations
				for b.Loop() {
					with.measure(b, func() { _, _ = daemonset.Compute(c.Snapshot, c.Options) })
					without.measure(b, func() { _, _ = daemonset.Compute(c.Snapshot, daemonset.Options{}) })
				}
				b.ReportMetric(with.median()/without.median(), "policy/none")
				b.ReportMetric(with.median()/1e3, "policy-µs")
				b.ReportMetric(without.median()/1e3, "none-µs")
			})
		}
	}
}

func (d durations) median() float64 { return float64(slices.Sorted(slices.Values(d))[len(d)/2]) }

// revisionChange is a revision in two versions, which a Planner gets in turn.
type revisionChange struct {
	name     string
	versions [2]*appsv1.ControllerRevision
}

// revisionChanges returns writes to revisions that affect at most one node of a recorded update.
func revisionChanges(tb testing.TB, s daemonset.Snapshot) []revisionChange {
	tb.Helper()
	own := s.Objects.Revisions[len(s.Objects.Revisions)-1]
	withRecord := func(change func(*rollout.Record)) *appsv1.ControllerRevision {
		revision := own.DeepCopy()
		record, err := rollout.ParseRecord([]byte(own.Annotations[daemonset.RecordAnnotation]))
		require.NoError(tb, err)
		change(&record)
		text, err := json.Marshal(record)
		require.NoError(tb, err)
		revision.Annotations[daemonset.RecordAnnotation] = string(text)
		return revision
	}
	other := own.DeepCopy()
	other.Name, other.OwnerReferences[0].Name, other.OwnerReferences[0].UID = "agent-windows-1", "agent-windows", "uid-other"
	node := s.Objects.Nodes[0].Name
	return []revisionChange{
		{"other", [...]*appsv1.ControllerRevision{other, other.DeepCopy()}},
		{"awaited", [...]*appsv1.ControllerRevision{own, withRecord(func(r *rollout.Record) {
			r.Awaited, r.LastAwaited = map[string]time.Time{node: s.Now}, s.Now
		})}},
		{"sick", [...]*appsv1.ControllerRevision{own, withRecord(func(r *rollout.Record) {
			r.Sick = []rollout.Digest{rollout.DigestOf(node)}
		})}},
	}
}

// BenchmarkPlannerRevision reports the time for a changed revision and the next plan, as a share of Compute. The revision has
// another owner, or its record has another list of nodes.
func BenchmarkPlannerRevision(b *testing.B) {
	for _, bp := range benchPolicies() {
		c := bp.states(b, 5_000).recorded
		for _, change := range revisionChanges(b, c.Snapshot) {
			b.Run("policy="+bp.name+"/revision="+change.name, func(b *testing.B) {
				p := newLoadedPlanner(b, c)
				var planner, compute durations
				for b.Loop() {
					compute.measure(b, func() { _, _ = daemonset.Compute(c.Snapshot, c.Options) })
					planner.measure(b, func() {
						for i := range 10 {
							p.PutRevision(change.versions[i%2])
							p.plan(b)
						}
					})
				}
				b.ReportMetric(planner.median()/10/compute.median(), "planner/compute")
				b.ReportMetric(planner.median()/10/1e3, "planner-µs")
			})
		}
	}
}

// TestRevisionEvaluatesFewNodes counts the nodes that a Planner evaluates after a write to a revision.
func TestRevisionEvaluatesFewNodes(t *testing.T) {
	for _, bp := range benchPolicies() {
		c := bp.states(t, 200).recorded
		p, err := c.Options.Policy(c.Snapshot.Objects.DaemonSet)
		require.NoError(t, err)
		require.True(t, p.IgnoresRecord(), bp.name)
		evaluated, terms := 0, p.Node
		p.Node = rollout.WithoutRecord(func(node *corev1.Node, pods []rollout.Pod, now time.Time) rollout.Terms {
			evaluated++
			return terms(node, pods, now)
		})
		c.Options.Policy = policy.ForAll(p)
		for _, change := range revisionChanges(t, c.Snapshot) {
			planner := newLoadedPlanner(t, c)
			require.GreaterOrEqual(t, evaluated, 200)
			evaluated = 0
			for i := range 4 {
				planner.PutRevision(change.versions[i%2])
				planner.plan(t)
			}
			assert.LessOrEqual(t, evaluated, 4, "%s, %s", bp.name, change.name)
		}
	}
}
