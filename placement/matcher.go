// Package placement answers whether a pod of a template can run on a node, and if not, why:
//
//	matcher := placement.NewMatcher(&template.Spec, placement.Options{})
//	result := matcher.Evaluate(node)
//
// The rules are those of the DaemonSet controller in Kubernetes v1.37.2. They compare the node
// name, node selector, required node affinity and tolerations of the template with the name, labels
// and taints of the node. They ignore spec.unschedulable and most conditions of a node, because
// Kubernetes adds taints for them.
//
// There is one difference from Kubernetes v1.37.2: a node that is shutting down gets no new pod. See
// [IsShuttingDown].
//
// Package [github.com/daemonplan/daemonplan/placement/fit] also checks resources, host ports and
// volumes.
package placement

import (
	"slices"
	"strconv"
	"sync"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/placement/internal/text"
)

// Options select optional cluster behavior. The zero value is the default of Kubernetes.
type Options struct {
	// ComparisonTolerations enables the toleration operators Lt and Gt, as the feature gate
	// TaintTolerationComparisonOperators does. If it is false, they tolerate nothing.
	ComparisonTolerations bool
	// OmitTolerations are taint keys for which [Tolerations] adds nothing. With the key
	// node.kubernetes.io/unschedulable, a cordoned node gets no new pod, and keeps an existing one.
	//
	// If the template tolerates such a taint for some seconds, its pods are evicted and created again and again,
	// as with other taints in Kubernetes.
	OmitTolerations []string
	// NoDaemonTolerations makes [Tolerations] add nothing. Set it to evaluate ordinary pods. The taints of
	// cordoned nodes and of nodes under pressure then prevent a pod, unless its spec tolerates them.
	// A node that you build yourself needs these taints, because spec.unschedulable alone has no effect.
	NoDaemonTolerations bool
}

// Matcher evaluates nodes for one pod template. It is safe for concurrent use. It keeps references to
// the node affinity of the template, which the caller must not modify.
type Matcher struct {
	nodeName    string
	selector    []requirement
	affinity    [][]requirement // a node must match one of these lists; nil matches every node
	tolerations []corev1.Toleration
	options     Options
	described   *sync.Once // see describe; a copy of the Matcher shares it, as it shares the requirements
}

// NewMatcher returns a Matcher for pods with this spec and the tolerations that [Tolerations] adds.
// A nil spec means an empty one. An invalid affinity term matches no node, and [Matcher.Err]
// reports it.
func NewMatcher(spec *corev1.PodSpec, options Options) *Matcher {
	if spec == nil {
		spec = &corev1.PodSpec{}
	}
	return &Matcher{
		nodeName:    spec.NodeName,
		selector:    selectorRequirements(spec.NodeSelector),
		affinity:    affinityRequirements(spec.Affinity),
		tolerations: Tolerations(spec, options),
		options:     options,
		described:   &sync.Once{},
	}
}

// Decide returns the decision of [Matcher.Evaluate] without the findings. The first rule that
// applies decides:
//
//  1. Exclude, if the template requires another node name, selector label or node affinity.
//  2. Exclude, if the node has a NoExecute taint that the pod does not tolerate.
//  3. Keep, if the node has a NoSchedule taint that the pod does not tolerate.
//  4. Suspend, if the node is shutting down.
//  5. Run.
//
// A nil node is Undecided. Decide replaces NodeShouldRunDaemonPod of Kubernetes, whose results are
// [Decision.ShouldRun] and [Decision.ShouldContinueRunning].
func (m *Matcher) Decide(node *corev1.Node) Decision {
	if node == nil {
		return Undecided
	}
	if !m.matchesName(node) || !matchesAll(m.selector, node) || !m.matchesAffinity(node) {
		return Exclude
	}
	decision := Run
	if IsShuttingDown(node) {
		decision = Suspend
	}
	for i := range node.Spec.Taints {
		switch m.checkTaint(&node.Spec.Taints[i]) {
		case UntoleratedNoExecuteTaint:
			return Exclude
		case UntoleratedNoScheduleTaint:
			decision = Keep
		}
	}
	return decision
}

// Evaluate returns whether a pod can run on node, and the findings that prevent it. It does not
// modify node.
func (m *Matcher) Evaluate(node *corev1.Node) Result {
	if node == nil {
		return Result{}
	}
	result := Result{Findings: m.mismatches("spec.nodeSelector", [][]requirement{m.selector}, node)}
	if !m.matchesName(node) {
		result.Findings = slices.Insert(result.Findings, 0, Finding{
			Code:  NodeNameMismatch,
			Field: "spec.nodeName",
			Detail: "the template requires node " + strconv.Quote(text.Limit(m.nodeName)) +
				", this node is " + strconv.Quote(text.Limit(node.Name)),
		})
	}
	if !m.matchesAffinity(node) {
		result.Findings = append(result.Findings, m.mismatches(termsField, m.affinity, node)...)
	}
	for i := range node.Spec.Taints {
		taint := &node.Spec.Taints[i]
		if code := m.checkTaint(taint); code != "" {
			result.Findings = append(result.Findings, Finding{
				Code:   code,
				Field:  "spec.tolerations",
				Taint:  *taint.DeepCopy(),
				Detail: "taint " + text.Limit(taint.ToString()) + " is not tolerated",
			})
		}
	}
	if IsShuttingDown(node) {
		result.Findings = append(result.Findings, Finding{
			Code:   NodeShuttingDown,
			Detail: "the node's conditions " + string(shutdownInProgress) + " and " + string(drainInProgress) + " are True",
		})
	}
	result.Decision = strictest(result.Findings)
	return result
}

// strictest returns the decision that follows from findings.
func strictest(findings []Finding) Decision {
	for _, decision := range [...]Decision{Exclude, Keep, Suspend} {
		for i := range findings {
			if findings[i].Code.Decision() == decision {
				return decision
			}
		}
	}
	return Run
}

func (m *Matcher) matchesName(node *corev1.Node) bool {
	return m.nodeName == "" || m.nodeName == node.Name
}
