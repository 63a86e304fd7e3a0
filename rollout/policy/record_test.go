package policy_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

func TestIgnoresRecord(t *testing.T) {
	nodes := labels.Everything()
	readyMade := rollout.All(
		policy.Pause(), policy.PerGroup("zone", 1), policy.CountCordoned(), policy.SkipDown(), policy.Skip(nodes), policy.Canary(1),
		policy.MaxFailed(1, time.Minute, false), policy.CanaryNodes(nodes), policy.Waves(nodes), policy.Bake(time.Minute), policy.Approval(),
	)
	assert.True(t, readyMade.IgnoresRecord())
	assert.True(t, rollout.All(readyMade).IgnoresRecord())
	assert.True(t, rollout.All(policy.Pause()).IgnoresRecord())

	own := rollout.Policy{Node: func(*corev1.Node, []rollout.Pod, time.Time) rollout.Terms { return rollout.Terms{} }}
	assert.False(t, rollout.All(own).IgnoresRecord())
	assert.False(t, rollout.All(readyMade, own).IgnoresRecord())

	replaced := readyMade
	replaced.Node = own.Node
	assert.False(t, replaced.IgnoresRecord(), "the mark belongs to the function")
	replaced.Node = rollout.All(readyMade, own).Node
	assert.False(t, replaced.IgnoresRecord())

	own.Node = rollout.WithoutRecord(own.Node)
	assert.True(t, rollout.All(readyMade, own).IgnoresRecord())
	assert.Nil(t, rollout.WithoutRecord(nil))
}
