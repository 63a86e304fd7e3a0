package errorrates_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/clusterapi/fake"
)

// This file checks in each cell and each noisy trial that no wait is both silent and without an end. That is promise 8 of docs/limits.md.

// longestSilence is two deadlines, and the time that a fault needs to show on all nodes.
const longestSilence = 12 * time.Minute

// silence follows how long an update has made no progress without saying for what it waits.
type silence struct {
	since   time.Duration
	updated int    // the nodes with the new image at that time
	fault   string // the first silence that was too long
}

func (t *trial) checkSilence() {
	updated := 0
	for _, n := range t.nodes {
		if n.daemon != nil && n.daemon.image == newImage {
			updated++
		}
	}
	switch q := &t.silence; {
	case updated != q.updated || q.since < t.released || t.explainsWait():
		q.since, q.updated = t.now, updated
	case t.now-q.since > longestSilence && q.fault == "":
		c := condition(t.ds, "Reconciling")
		q.fault = fmt.Sprint("at ", t.cluster.Now().Format(time.TimeOnly), ", ", c.Reason, ": ", c.Message)
	}
}

var statedTime = regexp.MustCompile(`until (\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ)`)

// explainsWait reports whether the update has ended or is Stalled, or waits for a stated time, its user or a node that is down.
func (t *trial) explainsWait() bool {
	c := condition(t.ds, "Reconciling")
	switch {
	case t.reportsEnd(), condition(t.ds, "Stalled").Status == corev1.ConditionTrue:
		return true
	case c.Reason == "AwaitingApproval", strings.Contains(c.Message, "so repair the cause"), t.namesDownNode(c.Message):
		return true
	}
	match := statedTime.FindStringSubmatch(c.Message)
	if match == nil {
		return false
	}
	until, err := time.Parse(time.RFC3339, match[1])
	return err == nil && !until.Before(t.cluster.Now())
}

var leftOutSentence = regexp.MustCompile(`Nodes that are left out: [^.]*`)

// namesDownNode reports whether a message names a node that is really down. The update waits for a left-out one only if all are down.
func (t *trial) namesDownNode(message string) bool {
	if slices.ContainsFunc(t.nodes, func(n *node) bool { return !n.isDown() }) {
		message = leftOutSentence.ReplaceAllString(message, "")
	}
	return slices.ContainsFunc(t.nodes, func(n *node) bool { return strings.Contains(message, n.name) && n.isDown() })
}

// isDown is also true for a running node that has lost its network plugin.
func (n *node) isDown() bool {
	if n.state != up || n.release.network == noLoss {
		return n.state != up
	}
	obj, err := fake.Get[*corev1.Node](n.cluster, types.NamespacedName{Name: n.name})
	require.NoError(n.tb, err)
	return slices.ContainsFunc(obj.Status.Conditions, func(c corev1.NodeCondition) bool {
		return c.Type == corev1.NodeReady && c.Status != corev1.ConditionTrue
	})
}

func TestOnlyANodeThatIsDownExplainsAWait(t *testing.T) {
	trial := scenario{profile: quiet, size: 2, rule: recommended, release: good}.prepare(t, 0)
	down, working := trial.nodes[0], trial.nodes[1]
	down.loseContact()
	assert.True(t, trial.namesDownNode("These nodes are down: "+down.name+"."))
	assert.False(t, trial.namesDownNode("These nodes are down: "+working.name+"."))
	assert.False(t, trial.namesDownNode("Nodes that are left out: "+down.name+" (NodeDown)."))
}
