package explain_test

import (
	"encoding/json"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/explain"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/placement"
)

// eachCase makes plans for generated snapshots.
func eachCase(t *testing.T, check func(c gen.Case, plan daemonset.Plan)) {
	t.Helper()
	for seed := range uint64(gen.Seeds(100, 1000)) {
		c := gen.Make(gen.Bytes(seed), gen.Options{Lenient: seed%4 == 0})
		plan, err := daemonset.Compute(c.Snapshot, c.Options)
		require.NoError(t, err, "seed %d", seed)
		check(c, plan)
		if t.Failed() {
			t.Fatalf("seed %d", seed)
		}
	}
}

// TestNodesExplainPlans checks that each create, delete, reason and time of a plan is in exactly one explanation or
// remark.
func TestNodesExplainPlans(t *testing.T) {
	seen := map[string]int{}
	eachCase(t, func(c gen.Case, plan daemonset.Plan) {
		nodes := explain.Nodes(c.Snapshot, plan)
		require.Len(t, nodes, len(plan.Nodes))
		var creates []daemonset.PodCreate
		var deleted []string
		for i, node := range nodes {
			report := plan.Nodes[i]
			assert.Equal(t, report.Name, node.Node)
			assert.Equal(t, report.Placement.Decision, node.Decision)
			assert.Equal(t, report.Reason, node.Reason)
			assert.Equal(t, report.Until, node.Until)
			assert.Len(t, node.Findings, len(report.Placement.Findings))
			assert.Len(t, node.Pods, len(report.Pods))
			assert.Equal(t, node.Reason == "", node.Why == explain.Meaning{}, "every reason has a meaning")
			assert.Equal(t, node.Waits(), report.Reason != "" && len(node.Actions) == 0)
			for _, a := range node.Actions {
				assert.NotEmpty(t, a.Why.Next)
				if a.Verb == explain.CreatePod {
					creates = append(creates, daemonset.PodCreate{Node: node.Node, Reason: a.Reason})
					seen["create"]++
					continue
				}
				deleted = append(deleted, node.Node+" "+a.Pod+" "+string(a.Reason))
				seen["delete"]++
			}
			if node.Waits() {
				seen["wait"]++
			}
		}
		for _, r := range explain.Remarks(plan) {
			if r.Subject != "" && r.Reason != daemonset.NodeMissing {
				seen["remark"]++
			}
		}
		assert.ElementsMatch(t, plan.Creates, creates)
		var want []string
		for _, d := range plan.Deletes {
			if _, exists := plan.Node(d.Node); exists {
				want = append(want, d.Node+" "+d.Pod.Name+" "+string(d.Reason))
				continue
			}
			seen["delete on a missing node"]++
			assert.Contains(t, explain.Remarks(plan), explain.Remark{
				Subject: "Pod " + d.Pod.Name, Reason: d.Reason, Why: meaning(t, d.Reason), Detail: "node " + d.Node,
			})
		}
		assert.ElementsMatch(t, want, deleted)
	})
	for _, situation := range []string{"create", "delete", "wait", "remark", "delete on a missing node"} {
		assert.NotZero(t, seen[situation], situation)
	}
}

func meaning(t *testing.T, reason daemonset.Reason) explain.Meaning {
	t.Helper()
	m, ok := explain.OfReason(reason)
	require.True(t, ok, reason)
	return m
}

// TestRemediesWork adds the toleration or changes the label of each finding. The finding must then be resolved.
func TestRemediesWork(t *testing.T) {
	seen := map[placement.Code]int{}
	eachCase(t, func(c gen.Case, plan daemonset.Plan) {
		spec := &c.Snapshot.Objects.DaemonSet.Spec.Template.Spec
		for _, node := range c.Snapshot.Objects.Nodes {
			report, _ := plan.Node(node.Name)
			for _, f := range report.Placement.Findings {
				explained := explain.OfFinding(f, spec, node)
				if explained.Toleration == nil && explained.Label == nil {
					continue
				}
				seen[f.Code]++
				template, changed := resolve(explained, spec, node)
				after := placement.NewMatcher(template, c.Options.Placement).Evaluate(changed)
				assert.False(t, slices.ContainsFunc(after.Findings, func(g placement.Finding) bool {
					return g.Code == f.Code && g.Field == f.Field && g.Taint == f.Taint
				}), "%s: %+v", node.Name, explained)
			}
		}
	})
	for _, code := range []placement.Code{
		placement.UntoleratedNoScheduleTaint, placement.UntoleratedNoExecuteTaint,
		placement.NodeSelectorMismatch, placement.NodeAffinityMismatch,
	} {
		assert.NotZero(t, seen[code], code)
	}
}

// resolve applies the toleration or label of a finding.
func resolve(f explain.Finding, spec *corev1.PodSpec, node *corev1.Node) (*corev1.PodSpec, *corev1.Node) {
	spec, node = spec.DeepCopy(), node.DeepCopy()
	if f.Toleration != nil {
		spec.Tolerations = append(spec.Tolerations, *f.Toleration)
		return spec, node
	}
	if node.Labels == nil {
		node.Labels = map[string]string{}
	}
	switch {
	case f.Label.Absent:
		delete(node.Labels, f.Label.Key)
	case len(f.Label.Values) > 0:
		node.Labels[f.Label.Key] = f.Label.Values[0]
	default:
		node.Labels[f.Label.Key] = "any"
	}
	return spec, node
}

// TestGroups checks that each node is in one group, and that the nodes of a group have the same explanation.
func TestGroups(t *testing.T) {
	shared := 0
	eachCase(t, func(c gen.Case, plan daemonset.Plan) {
		nodes := explain.Nodes(c.Snapshot, plan)
		var names []string
		for _, g := range explain.Grouped(nodes) {
			problems := problemsOf(g.Explanation)
			require.True(t, slices.IsSorted(g.Nodes))
			assert.Equal(t, g.Nodes[0], g.Explanation.Node)
			if len(g.Nodes) > 1 {
				shared++
			}
			names = append(names, g.Nodes...)
			for _, name := range g.Nodes {
				report, _ := plan.Node(name)
				assert.Equal(t, g.Explanation.Decision, report.Placement.Decision)
				assert.Equal(t, g.Explanation.Reason, report.Reason)
				node, _ := explain.Node(c.Snapshot, plan, name)
				assert.Equal(t, problems, problemsOf(node))
				assert.Equal(t, g.From.IsZero(), report.Until.IsZero())
				assert.False(t, report.Until.Before(g.From) || report.Until.After(g.Until))
			}
		}
		var want []string
		for _, node := range nodes {
			want = append(want, node.Node)
		}
		assert.ElementsMatch(t, want, names)
	})
	assert.NotZero(t, shared)
}

func problemsOf(e explain.NodeExplanation) []string {
	var problems []string
	for _, f := range e.Findings {
		problems = append(problems, f.Problem)
	}
	return problems
}

// TestNodesIsPure checks that Nodes does not modify its input, and that the order of the objects does not matter.
func TestNodesIsPure(t *testing.T) {
	eachCase(t, func(c gen.Case, plan daemonset.Plan) {
		before, err := json.Marshal(c.Snapshot)
		require.NoError(t, err)
		nodes, err := json.Marshal(explain.Nodes(c.Snapshot, plan))
		require.NoError(t, err)
		after, err := json.Marshal(c.Snapshot)
		require.NoError(t, err)
		require.Equal(t, string(before), string(after))
		slices.Reverse(c.Snapshot.Objects.Nodes)
		slices.Reverse(c.Snapshot.Objects.Pods)
		again, err := json.Marshal(explain.Nodes(c.Snapshot, plan))
		require.NoError(t, err)
		require.Equal(t, string(nodes), string(again))
	})
}

// TestAddedNode adds a node that already exists. The explanation must stay the same.
func TestAddedNode(t *testing.T) {
	checked := 0
	eachCase(t, func(c gen.Case, plan daemonset.Plan) {
		if len(c.Snapshot.Objects.Nodes) == 0 {
			return
		}
		checked++
		node := c.Snapshot.Objects.Nodes[0]
		got, err := explain.AddedNode(c.Snapshot, c.Options, node)
		require.NoError(t, err)
		want, ok := explain.Node(c.Snapshot, plan, node.Name)
		require.True(t, ok)
		want.AddedNode = true
		assert.Equal(t, want, got)
	})
	assert.NotZero(t, checked)
}
