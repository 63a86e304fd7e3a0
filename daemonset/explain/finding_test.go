package explain_test

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset/explain"
	"github.com/daemonplan/daemonplan/placement"
)

// required returns a pod template with a node affinity. Each requirement is a term.
func required(requirements ...corev1.NodeSelectorRequirement) *corev1.PodSpec {
	selector := &corev1.NodeSelector{}
	for _, r := range requirements {
		selector.NodeSelectorTerms = append(selector.NodeSelectorTerms, corev1.NodeSelectorTerm{MatchExpressions: []corev1.NodeSelectorRequirement{r}})
	}
	return &corev1.PodSpec{Affinity: &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{RequiredDuringSchedulingIgnoredDuringExecution: selector}}}
}

func TestOfFinding(t *testing.T) {
	node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "a", Labels: map[string]string{"cores": "4", "empty": ""}}}
	cordoned := node.DeepCopy()
	cordoned.Spec.Taints = []corev1.Taint{{Key: corev1.TaintNodeUnschedulable, Effect: corev1.TaintEffectNoSchedule}}
	requires := func(key string, operator corev1.NodeSelectorOperator, values ...string) *corev1.PodSpec {
		return required(corev1.NodeSelectorRequirement{Key: key, Operator: operator, Values: values})
	}
	const (
		missing = "If an operator sets this label, check that operator. If it is your own, "
		present = "Find out who owns this label, because an operator or other workloads can depend on it. If it is your own, "
	)
	tests := []struct {
		name   string
		spec   *corev1.PodSpec
		node   *corev1.Node
		text   string
		remedy string
		label  *explain.Label
	}{
		{"In", requires("cores", corev1.NodeSelectorOpIn, "8", "16", "32"), node, "the node affinity requires the node label cores to be 8, 16 or 32; the node has 4 (NodeAffinityMismatch)", present + "set the node label cores to 8, 16 or 32.", &explain.Label{Key: "cores", Values: []string{"8", "16", "32"}}},
		{"In, no such label", requires("gpu", corev1.NodeSelectorOpIn, "yes"), node, "the node affinity requires the node label gpu to be yes; the node does not have this label (NodeAffinityMismatch)", missing + "set the node label gpu to yes.", &explain.Label{Key: "gpu", Values: []string{"yes"}}},
		{"In, many", requires("cores", corev1.NodeSelectorOpIn, strings.Split("0123456789", "")[5:]...), node, "the node affinity requires the node label cores to be 5, 6, 7, 8 or 9; the node has 4 (NodeAffinityMismatch)", present + "set the node label cores to 5, 6, 7, 8 or 9.", &explain.Label{Key: "cores", Values: []string{"5", "6", "7", "8", "9"}}},
		{"NotIn", requires("cores", corev1.NodeSelectorOpNotIn, "4"), node, "the node affinity requires the node label cores not to be 4; the node has 4 (NodeAffinityMismatch)", present + "remove the node label cores or set it to a value other than 4.", &explain.Label{Key: "cores", Absent: true}},
		{"Exists", requires("gpu", corev1.NodeSelectorOpExists), node, "the node affinity requires the node label gpu to exist; the node does not have this label (NodeAffinityMismatch)", missing + "add the node label gpu.", &explain.Label{Key: "gpu"}},
		{"DoesNotExist", requires("empty", corev1.NodeSelectorOpDoesNotExist), node, `the node affinity requires the node label empty not to exist; the node has "" (NodeAffinityMismatch)`, present + "remove the node label empty.", &explain.Label{Key: "empty", Absent: true}},
		{"Gt", requires("cores", corev1.NodeSelectorOpGt, "7"), node, "the node affinity requires the node label cores to be greater than 7; the node has 4 (NodeAffinityMismatch)", present + "set the node label cores to an integer greater than 7.", nil},
		{"Lt", requires("cores", corev1.NodeSelectorOpLt, "2"), node, "the node affinity requires the node label cores to be less than 2; the node has 4 (NodeAffinityMismatch)", present + "set the node label cores to an integer less than 2.", nil},
		{"node selector", &corev1.PodSpec{NodeSelector: map[string]string{"cores": "8"}}, node, "the node selector requires the node label cores to be 8; the node has 4 (NodeSelectorMismatch)", present + "set the node label cores to 8.", &explain.Label{Key: "cores", Values: []string{"8"}}},
		{"node name", &corev1.PodSpec{NodeName: "b"}, node, "spec.nodeName of the pod template is b (NodeNameMismatch)", "To resolve this, remove spec.nodeName from the pod template, or set it to this node.", nil},
		{"cordoned node", &corev1.PodSpec{}, cordoned, "", "", nil},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			result := placement.NewMatcher(tt.spec, placement.Options{}).Evaluate(tt.node)
			if tt.text == "" {
				require.Empty(t, result.Findings)
				return
			}
			require.Len(t, result.Findings, 1)
			got := explain.OfFinding(result.Findings[0], tt.spec, tt.node)
			assert.Equal(t, tt.text, got.Text())
			assert.Equal(t, tt.remedy, got.Remedy)
			assert.Equal(t, tt.label, got.Label)

			short := explain.OfFinding(result.Findings[0], nil, nil)
			assert.Equal(t, got.Code, short.Code)
			assert.NotEmpty(t, short.Problem, "the template is optional")
			assert.NotEmpty(t, short.Remedy)
		})
	}
}

func TestOfFindingWithTerms(t *testing.T) {
	spec := required(
		corev1.NodeSelectorRequirement{Key: "a", Operator: corev1.NodeSelectorOpExists},
		corev1.NodeSelectorRequirement{Key: "b", Operator: corev1.NodeSelectorOpExists},
	)
	result := placement.NewMatcher(spec, placement.Options{}).Evaluate(&corev1.Node{})
	require.Len(t, result.Findings, 2)
	for _, f := range result.Findings {
		assert.Contains(t, explain.OfFinding(f, spec, nil).Remedy, "The node must match only one of the 2 terms.")
	}
}

func TestOfFindingWithTaint(t *testing.T) {
	for key, want := range map[string]string{
		corev1.TaintNodeNotReady:           "when the node is ready",
		corev1.TaintNodeUnreachable:        "when the kubelet reports the status of the node again",
		corev1.TaintNodeUnschedulable:      "when they end their maintenance",
		corev1.TaintNodeDiskPressure:       "when the pressure ends",
		corev1.TaintNodeNetworkUnavailable: "when the network of the node is available",
		corev1.TaintNodeOutOfService:       "back in service",
	} {
		o := explain.OfFinding(placement.Finding{Code: placement.UntoleratedNoExecuteTaint, Taint: corev1.Taint{Key: key, Effect: corev1.TaintEffectNoExecute}}, nil, nil)
		assert.Contains(t, o.Remedy, want)
		assert.Equal(t, &corev1.Toleration{Key: key, Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoExecute}, o.Toleration)
	}
	_, ok := explain.OfReason("")
	assert.False(t, ok, "the empty reason has no meaning")
}

// TestFindingsBeyondTheLimit covers the finding that contains only the number of others.
func TestFindingsBeyondTheLimit(t *testing.T) {
	many := make([]corev1.NodeSelectorRequirement, 12)
	for i := range many {
		many[i] = corev1.NodeSelectorRequirement{Key: strconv.Itoa(i), Operator: corev1.NodeSelectorOpExists}
	}
	spec, node := required(many...), &corev1.Node{}
	findings := placement.NewMatcher(spec, placement.Options{}).Evaluate(node).Findings
	require.Len(t, findings, 11)
	more := explain.OfFinding(findings[10], spec, node)
	assert.Equal(t, "the node does not match the required node affinity: 2 more like this (NodeAffinityMismatch)", more.Text())
	assert.Equal(t, "To resolve this, change the node affinity or a node label of your own, so that the node matches one of the terms.", more.Remedy)
}

// TestManyValues covers a requirement that accepts thousands of values. Every node has its own explanation.
func TestManyValues(t *testing.T) {
	spec := required(corev1.NodeSelectorRequirement{Key: "a", Operator: corev1.NodeSelectorOpIn, Values: slices.Repeat([]string{"x"}, 15_000)})
	findings := placement.NewMatcher(spec, placement.Options{}).Evaluate(&corev1.Node{}).Findings
	require.Len(t, findings, 1)
	assert.Len(t, explain.OfFinding(findings[0], spec, nil).Label.Values, 8)
}
