package errorrates_test

import (
	"fmt"
	"slices"
	"time"

	"github.com/stretchr/testify/assert"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
)

// The endings of a release. A stalled release has the reason of the condition after the prefix.
const (
	complete      = "complete"
	falseComplete = "complete with old pods"
	rolledBack    = "rolled back"
	stuck         = "stuck"
	neverComplete = "updated but never complete"
	stalledPrefix = "stalled with "
)

// result is the outcome of a trial.
type result struct {
	ending   string // the first one
	duration time.Duration
	correct  bool // a good release has finished, or a bad one was stopped
	harm     int  // number of harmed nodes
	noise    map[string]int
}

// evaluate follows the release to its ending.
func (t *trial) evaluate() {
	for ; t.ending == ""; t.ending = t.currentEnding() {
		t.advance(step)
		t.checkSilence()
	}
	if t.rule.policy != "" {
		assert.Empty(t.tb, t.silence.fault, "%s waits in silence with seed %d", t.scenario, t.seed)
	}
	t.duration, t.correct = t.now-t.released, t.ending == complete
	t.logf("%s", t.ending)
	if !t.release.isGood() {
		t.runFor(aftermath)
		t.correct = t.isStopped()
	}
}

// isStopped reports whether a bad release was kept from the cluster. A cluster can be too small to keep an old pod. The release
// must then be rejected, and the controller must have taken it from all working nodes. Steering leaves that to the deploy tool.
func (t *trial) isStopped() bool {
	if t.ending == complete || t.ending == falseComplete {
		return false
	}
	return t.runs(oldImage) || t.isRejected() && (t.rule.steered || !t.runs(newImage))
}

// currentEnding returns an empty string while the release continues.
func (t *trial) currentEnding() string {
	stalled := condition(t.ds, "Stalled")
	idle := t.now-t.lastProgress > time.Hour || t.now-t.released > longestTrial
	switch {
	case t.isRolledBack():
		return rolledBack
	case stalled.Status == corev1.ConditionTrue:
		return stalledPrefix + stalled.Reason
	case t.reportsEnd() && t.runs(oldImage):
		return falseComplete
	case t.reportsEnd():
		return complete
	case idle && t.runs(oldImage):
		return stuck
	case idle:
		return neverComplete
	}
	return ""
}

// isRolledBack is false with steering, where the pods of a rejected release stay until a deploy tool goes back.
func (t *trial) isRolledBack() bool { return t.isRejected() && !t.rule.steered }

func (t *trial) isRejected() bool {
	c := condition(t.ds, "Stalled")
	return c.Status == corev1.ConditionTrue && c.Reason == "Rejected"
}

// runs reports whether a working node has a pod with the image.
func (t *trial) runs(image string) bool {
	return slices.ContainsFunc(t.nodes, func(n *node) bool { return n.works() && n.daemon != nil && n.daemon.image == image })
}

// reportsEnd reports whether a pipeline that waits for the release would now continue.
func (t *trial) reportsEnd() bool {
	if t.rule.policy != "" {
		c := condition(t.ds, "RolledOut")
		return c.Status == corev1.ConditionTrue && c.Reason == fmt.Sprint("Generation", t.ds.Generation)
	}
	s := t.ds.Status
	return s.ObservedGeneration == t.ds.Generation && min(s.UpdatedNumberScheduled, s.NumberAvailable) >= s.DesiredNumberScheduled
}

func condition(ds *appsv1.DaemonSet, name appsv1.DaemonSetConditionType) appsv1.DaemonSetCondition {
	for _, c := range ds.Status.Conditions {
		if c.Type == name {
			return c
		}
	}
	return appsv1.DaemonSetCondition{}
}
