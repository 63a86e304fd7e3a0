package rollout

import (
	"reflect"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// WithoutRecord marks a function for Policy.Node that does not read Attempt.Record, except through the methods of Attempt.
// Without the mark, each change of the record evaluates all nodes again, which makes the simulation of a large update slow.
// If a marked function does read the record, plans can use outdated terms. A simulation must give the same result without the mark.
//
// The functions of the ready-made policies have the mark. [All] keeps it if every function that it combines has it. Your own
// function does not get the mark by calling a marked one. If node is nil, so is the result.
func WithoutRecord(node func(*corev1.Node, []Pod, time.Time) Terms) func(*corev1.Node, []Pod, time.Time) Terms {
	if node == nil {
		return nil
	}
	return marked(node).terms
}

// IgnoresRecord reports whether Node is nil, or a result of [WithoutRecord].
func (p Policy) IgnoresRecord() bool {
	// A field would keep its value if a user replaced Node, so this compares the address of the code. All results of
	// WithoutRecord share that of marked.terms, and no other function runs this code.
	return p.Node == nil || reflect.ValueOf(p.Node).Pointer() == reflect.ValueOf(marked(nil).terms).Pointer()
}

// marked gives the results of WithoutRecord a method of their own.
type marked func(*corev1.Node, []Pod, time.Time) Terms

func (f marked) terms(node *corev1.Node, pods []Pod, now time.Time) Terms { return f(node, pods, now) }
