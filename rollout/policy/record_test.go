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
	assert.True(t, readyMade.IgnoresRecord)

	own := rollout.Policy{Node: func(*corev1.Node, []rollout.Pod, time.Time) rollout.Terms { return rollout.Terms{} }}
	assert.False(t, rollout.All(readyMade, own).IgnoresRecord)
	own.IgnoresRecord = true
	assert.True(t, rollout.All(readyMade, own).IgnoresRecord)
}
