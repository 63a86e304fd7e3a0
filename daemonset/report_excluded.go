package daemonset

import (
	"encoding/binary"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/placement"
)

// A DaemonSet on one node pool excludes most nodes. This file makes their reports without evaluating each of them.

// withExcluded iterates over the nodes of Compute by name, including the omitted ones. Each is valid only until the next one.
func (c *cluster) withExcluded(yield func(*node) bool) {
	omitted := &node{decision: placement.Exclude}
	for nodes, excluded := c.nodes, c.excluded; len(nodes)+len(excluded) > 0; {
		next := omitted
		switch {
		case len(nodes) == 0 || len(excluded) > 0 && excluded[0].name < nodes[0].name:
			omitted.name, omitted.obj, excluded = excluded[0].name, excluded[0].obj, excluded[1:]
		case len(excluded) > 0 && excluded[0].name == nodes[0].name: // a pod has added the node
			next, nodes, excluded = nodes[0], nodes[1:], excluded[1:]
		default:
			next, nodes = nodes[0], nodes[1:]
		}
		if !yield(next) {
			return
		}
	}
}

// ignores reports whether the plan has nothing to do on a node, and nothing to wait for.
func (c *cluster) ignores(n *node) bool {
	return c.omitsExcluded && n.decision == placement.Exclude && len(n.pods) == 0
}

// maxKnownFindings limits the memory of an explainer if nodes differ, as in the label of their host name.
const maxKnownFindings = 256

// explainer evaluates only one of the excluded nodes that have the same selected labels and taints.
type explainer struct {
	*cluster
	labels []string                       // that the matcher reads
	known  map[string][]placement.Finding // by the result of keyOf; nil if findings can depend on more
	buffer []byte                         // for keyOf
	unused []placement.Finding            // memory for the copies of the next nodes
}

func (c *cluster) newExplainer() explainer {
	spec := &c.ds.obj.Spec.Template.Spec
	if len(c.excluded) == 0 || c.options.Scheduling != nil || selectsByName(spec) {
		return explainer{cluster: c}
	}
	return explainer{cluster: c, labels: selectedLabels(spec), known: map[string][]placement.Finding{}}
}

func (e *explainer) placementOf(n *node) placement.Result {
	if e.known == nil || n.decision != placement.Exclude || hasOwnFindings(n.obj) {
		return e.cluster.placementOf(n)
	}
	key := e.keyOf(n.obj)
	findings, found := e.known[string(key)]
	if !found {
		result := e.cluster.placementOf(n)
		if len(e.known) < maxKnownFindings {
			e.known[string(key)] = result.Findings
		}
		return result
	}
	if len(e.unused) < len(findings) {
		e.unused = make([]placement.Finding, len(findings)*min(len(e.excluded), 32))
	}
	count := copy(e.unused, findings)
	findings, e.unused = e.unused[:count:count], e.unused[count:]
	return placement.Result{Decision: placement.Exclude, Findings: findings}
}

// hasOwnFindings reports whether the findings for a node contain something that keyOf leaves out.
func hasOwnFindings(node *corev1.Node) bool {
	hasTime := func(t corev1.Taint) bool { return t.TimeAdded != nil }
	return slices.ContainsFunc(node.Spec.Taints, hasTime) || placement.IsShuttingDown(node)
}

// keyOf returns the labels and taints that the matcher reads. The result is valid until the next call.
func (e *explainer) keyOf(node *corev1.Node) []byte {
	b := e.buffer[:0]
	add := func(text string) { b = append(binary.AppendUvarint(b, uint64(len(text))+1), text...) }
	for _, key := range e.labels {
		if value, found := node.Labels[key]; found {
			add(value)
		} else {
			b = append(b, 0)
		}
	}
	for _, taint := range node.Spec.Taints {
		add(taint.Key)
		add(taint.Value)
		add(string(taint.Effect))
	}
	e.buffer = b
	return b
}
