package advice_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset/internal/advice"
	"github.com/daemonplan/daemonplan/rollout"
)

func TestWhoMayBeUncordoned(t *testing.T) {
	message := func(gate string, leftOut, needHelp rollout.NodeGroup) string {
		s := advice.Situation{Rules: &rollout.Rules{}, Owner: &metav1.ObjectMeta{}, Account: rollout.Account{
			Phase: rollout.Updating, Held: 1, Incomplete: 1, Method: rollout.Method{Gate: gate},
			NeedHelp: needHelp.Nodes, NeedHelpBy: []rollout.NodeGroup{needHelp}, LeftOut: leftOut.Nodes, LeftOutBy: []rollout.NodeGroup{leftOut},
		}}
		text, _ := s.Message()
		return text
	}
	sick, broken := rollout.NodeGroup{Reason: rollout.Sick, Nodes: []string{"a"}}, rollout.NodeGroup{Reason: rollout.PodBroken, Nodes: []string{"b"}}
	assert.Contains(t, message("drained", rollout.NodeGroup{}, sick), "daemon works: a. If their workloads can do without the daemon, uncordon them")
	assert.NotContains(t, message("drained", sick, broken), "uncordon", "the release has broken the held node")
	assert.NotContains(t, message(advice.GoGatePrefix+"agent", rollout.NodeGroup{}, sick), "uncordon", "the operator releases the node")
}
