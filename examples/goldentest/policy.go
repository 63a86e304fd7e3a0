// Package goldentest contains a rollout policy and its tests.
package goldentest

import (
	"time"

	"github.com/daemonplan/daemonplan/rollout"
	corev1 "k8s.io/api/core/v1"
)

// FrozenUntil is a node annotation with a time, such as 2026-03-10T14:00:00Z.
const FrozenUntil = "example.com/frozen-until"

// Frozen is the reason of a node that waits because of the annotation.
const Frozen rollout.Reason = "Frozen"

// SkipFrozen leaves out nodes until the time in their annotation. The update of the other nodes does not wait for them.
func SkipFrozen() rollout.Policy {
	return rollout.Policy{Node: rollout.WithoutRecord(func(node *corev1.Node, _ []rollout.Pod, now time.Time) rollout.Terms {
		until, err := time.Parse(time.RFC3339, node.Annotations[FrozenUntil])
		if err != nil || !now.Before(until) {
			return rollout.Terms{}
		}
		return rollout.Terms{Wait: Frozen, Exempt: true, Until: until}
	})}
}
