package advice_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset/internal/advice"
	"github.com/daemonplan/daemonplan/rollout"
)

func TestBrief(t *testing.T) {
	s := advice.Situation{Rules: &rollout.Rules{}, Owner: &metav1.ObjectMeta{}, Account: rollout.Account{
		Phase: rollout.Phase(rollout.Paused), NeedHelp: []string{"a", "b"}, LeftOut: []string{"c"},
		NeedHelpBy: []rollout.NodeGroup{{Reason: rollout.PodBroken, Nodes: []string{"a", "b"}}},
		LeftOutBy:  []rollout.NodeGroup{{Reason: rollout.Sick, Nodes: []string{"c"}}},
	}}
	message, _ := s.Message()
	const paused = `The rollout policy pauses the update\. To continue, remove the field paused, and keep the policy\.$`
	for want, diagnosed := range map[string]map[string]bool{
		`^These nodes are down.*: a, b\..* only if its node is ready\. `: {"a": false},
		`^To retry a failed pod, delete it\. `:                           {"a": false, "b": false},
		`^Delete a pod to retry only if its node is ready\. `:            {"a": true, "b": false},
		`^`: {"a": true, "b": true},
	} {
		shown := advice.Shown{LeftOut: true}
		for node, isDown := range diagnosed {
			shown.Add(node, "Repair it.", isDown)
		}
		assert.Regexp(t, want+paused, advice.Brief(&s.Account, message, shown))
	}
	assert.Equal(t, message, advice.Brief(&s.Account, message, advice.Shown{}), "the text shows nothing else")
	assert.Equal(t, "Set it.", advice.Brief(&s.Account, "Set it.", advice.Shown{}), "the message of another program stays")
}
