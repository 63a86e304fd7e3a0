package daemonset_test

import (
	"encoding/json"
	"fmt"
	"runtime"
	"strconv"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/placement/fit"
)

// TestMemoryOfPlan covers DaemonSets of 250 KB that match no node. The plan must not contain evidence about every term for
// every node.
func TestMemoryOfPlan(t *testing.T) {
	gen.SkipInSmallRun(t)
	const nodes = 200
	tests := []struct {
		name string
		why  string
		term func(i int) corev1.NodeSelectorRequirement
	}{
		{"terms", "a user can create this DaemonSet", func(i int) corev1.NodeSelectorRequirement {
			return corev1.NodeSelectorRequirement{Key: "a", Operator: corev1.NodeSelectorOpIn, Values: []string{strconv.Itoa(i)}}
		}},
		{"invalid terms", "only a dump can contain them; each would also be a warning", func(i int) corev1.NodeSelectorRequirement {
			return corev1.NodeSelectorRequirement{Key: "a", Operator: "Equals", Values: []string{strconv.Itoa(i)}}
		}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			ds := plantest.DaemonSet("demo/agent")
			selector := &corev1.NodeSelector{NodeSelectorTerms: make([]corev1.NodeSelectorTerm, 15_000)}
			for i := range selector.NodeSelectorTerms {
				selector.NodeSelectorTerms[i].MatchExpressions = []corev1.NodeSelectorRequirement{tt.term(i)}
			}
			ds.Spec.Template.Spec.Affinity = &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{RequiredDuringSchedulingIgnoredDuringExecution: selector}}
			s := daemonset.Snapshot{Objects: daemonset.Objects{DaemonSet: ds}, Now: plantest.Now()}
			for i := range nodes {
				s.Objects.Nodes = append(s.Objects.Nodes, plantest.Node(fmt.Sprint("node-", i)))
			}

			before := heapSize()
			plan, err := daemonset.Compute(s, daemonset.Options{})
			require.NoError(t, err)
			plan.Template, plan.Revisions = nil, nil // they contain the whole DaemonSet, but only once
			assert.Less(t, (heapSize()-before)/nodes, 8192.0, tt.why)
			assert.LessOrEqual(t, len(plan.Warnings), 11)
			text, err := json.Marshal(plan)
			require.NoError(t, err)
			assert.Less(t, len(text)/nodes, 8192)
			runtime.KeepAlive(plan)
		})
	}
}

// TestMemoryOfPod requires that creating a pod does not copy the node affinity of the template, which PinTo replaces.
func TestMemoryOfPod(t *testing.T) {
	allocations := func(terms int) float64 {
		template := &corev1.PodTemplateSpec{}
		selector := &corev1.NodeSelector{NodeSelectorTerms: make([]corev1.NodeSelectorTerm, terms)}
		for i := range selector.NodeSelectorTerms {
			selector.NodeSelectorTerms[i].MatchFields = make([]corev1.NodeSelectorRequirement, 1)
		}
		template.Spec.Affinity = &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{RequiredDuringSchedulingIgnoredDuringExecution: selector}}
		plan := daemonset.Plan{Template: template}
		return testing.AllocsPerRun(10, func() { plan.Pod(daemonset.PodCreate{Node: "a"}) })
	}
	assert.InDelta(t, allocations(1), allocations(15_000), 100)
}

// TestSuspensionsNeedNoFindings requires that a Planner makes no findings for nodes that the template excludes.
func TestSuspensionsNeedNoFindings(t *testing.T) {
	allocations := func(nodes int) float64 {
		planner := daemonset.NewPlanner(daemonset.Options{Scheduling: &fit.Options{}})
		planner.SetDaemonSet(plantest.DaemonSet("demo/agent", plantest.Select("gpu", "yes")))
		for i := range nodes {
			planner.PutNode(plantest.Node(fmt.Sprint("node-", i)))
		}
		return testing.AllocsPerRun(10, func() {
			_, err := planner.Plan(daemonset.ControllerState{Now: plantest.Now()})
			require.NoError(t, err)
		})
	}
	assert.Less(t, allocations(1000)-allocations(100), 100.0)
}
