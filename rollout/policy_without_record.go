package rollout

import (
	"reflect"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// WithoutRecord marks a function for Policy.Node that does not read Attempt.Record, except through the methods of Attempt.
// Without the mark, each change of the record evaluates all nodes again, which makes the simulation of a large update slow.
//
// The functions of the ready-made policies have the mark, and that of [All] has it if all of its parts do. A function that
// calls a marked one does not inherit the mark. If node is nil, so is the result.
func WithoutRecord(node func(*corev1.Node, []Pod, time.Time) Terms) func(*corev1.Node, []Pod, time.Time) Terms {
	if node == nil {
		return nil
	}
	return marked(node).terms
}

// IgnoresRecord reports whether Node is nil, or a result of [WithoutRecord].
func (p Policy) IgnoresRecord() bool {
	// Only the results of WithoutRecord have the code of marked.terms. A field would keep its value if a user replaced Node.
	return p.Node == nil || reflect.ValueOf(p.Node).Pointer() == reflect.ValueOf(marked(nil).terms).Pointer()
}

type marked func(*corev1.Node, []Pod, time.Time) Terms

func (f marked) terms(node *corev1.Node, pods []Pod, now time.Time) Terms { return f(node, pods, now) }
