package errorrates_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/control"
)

// The releases of the table.
const (
	goodRelease     = "good"
	crashingRelease = "crashing" // its containers crash from the moment of the mishap
	wrongRelease    = "aborted"  // it is ready but wrong, and the user aborts it at that moment
)

// The moments at which a mishap begins.
const (
	before      = "before"
	duringBake  = "bake"
	atApproval  = "approval"
	middleBatch = "middle"
	lastBatch   = "last"
)

// The places of a mishap.
const (
	onCanary   = "canary"
	elsewhere  = "elsewhere" // the next node by name; during a batch, the last node of that batch
	everywhere = "all"
)

// The outcomes of a cell.
const (
	right           = "right"        // a good release is complete, or a bad one is rejected and undone
	wronglyRejected = "rejected"     // a good release
	notComplete     = "not-complete" // a good release
	notUndone       = "not-undone"   // a bad release is rejected, but its pods stay
	notRejected     = "not-rejected"
	wronglyStable   = "stable" // a bad release
)

// outcomes has the best one first.
var outcomes = []string{right, wronglyRejected, notComplete, notUndone, notRejected, wronglyStable}

// patience is how long after the end of its mishap a scene can take.
const patience = 2 * time.Hour

// cell is one combination of the table.
type cell struct {
	release       string
	mishap        *mishap
	place, moment string
	size          int
	steered       bool
	prePull       bool
}

func (c cell) words() []string {
	program, method := "controller", "plain"
	if c.steered {
		program = "steer"
	}
	if c.prePull {
		method = "prePull"
	}
	return []string{c.release, c.mishap.name, c.place, c.moment, fmt.Sprint(c.size), program, method}
}

func (c cell) String() string { return strings.Join(c.words(), "/") }

// scene plays a cell, and judges it by the conditions, the stored records and the true state of the nodes.
type scene struct {
	*trial
	cell         cell
	isOver       bool // the mishap has ended
	wasRolledOut bool
	wasStable    bool
}

// play returns one of the outcomes, and the number of harmed nodes.
func (c cell) play(tb testing.TB, trace bool) (outcome string, harmed int) {
	tb.Helper()
	fields := "canary: {nodes: 1}, " + afterCanary
	if c.prePull {
		fields += ", prePull: true"
	}
	if c.moment == atApproval {
		fields += ", approval: manual"
	}
	setup := scenario{profile: quiet, size: c.size, rule: rule{policy: "{" + fields + "}", steered: c.steered}, release: good, trace: trace}
	if c.release == crashingRelease {
		setup.release = crash
	}
	setup.rule.quick = c.mishap.name == quickZone
	setup.release.isWrong = c.release == wrongRelease
	// The seed gives a template with or without a readiness probe, and with or without a toleration for all taints.
	s := &scene{trial: setup.prepare(tb, uint64(len(c.mishap.name)+len(c.moment)+c.size)%4), cell: c}
	s.handlers[0].Revision = s.revisionChanged
	if c.moment == before {
		s.playMishapFirst()
	} else {
		s.playReleaseFirst()
	}
	outcome = s.judge()
	assert.Empty(tb, s.silence.fault, "%s waits in silence", c)
	return outcome, s.harm
}

func (s *scene) playMishapFirst() {
	s.beginMishap()
	s.runFor(min(2*time.Minute, s.cell.mishap.length/2))
	s.deploy(newImage)
	if s.cell.release == wrongRelease {
		s.wait(2*time.Minute, func() bool { return false })
		s.abort()
	}
}

func (s *scene) playReleaseFirst() {
	s.dormant = true
	s.deploy(newImage)
	require.True(s.tb, s.wait(patience, s.isMoment), "%s: the moment never comes", s.cell)
	s.dormant = false
	if s.cell.release == wrongRelease {
		s.abort()
	}
	s.beginMishap()
	for _, n := range s.nodes {
		if d := n.daemon; d != nil && d.started && !d.crashed && n.runsBadRelease() {
			n.scheduleFailure()
		}
	}
}

func (s *scene) isMoment() bool {
	switch updated := len(s.updated()); s.cell.moment {
	case duringBake:
		return s.now-s.released >= 3*time.Minute
	case atApproval:
		return s.phase() == "AwaitingApproval"
	case middleBatch:
		return 2*updated > s.size
	default:
		return updated == s.size
	}
}

// inOrder returns the nodes in the order in which they update, if nothing happens.
func (t *trial) inOrder() []*node {
	return slices.SortedFunc(slices.Values(t.nodes), func(a, b *node) int { return strings.Compare(a.name, b.name) })
}

func (s *scene) updated() []*node {
	var nodes []*node
	for _, n := range s.nodes {
		if n.daemon != nil && n.daemon.image == newImage {
			nodes = append(nodes, n)
		}
	}
	return nodes
}

func (s *scene) beginMishap() {
	place := 0
	if s.cell.place == elsewhere {
		place = max(1, len(s.updated())-1)
	}
	s.logf("%s begins", s.cell.mishap.name)
	end := s.cell.mishap.begin(s.inOrder()[place])
	s.after(s.cell.mishap.length, func() {
		s.logf("%s ends", s.cell.mishap.name)
		s.isOver = true
		end()
	})
}

func (s *scene) phase() string { return condition(s.ds, "Reconciling").Reason }

// wait runs until a condition holds, and reports whether that happened in time. The user approves when the mishap is over.
func (s *scene) wait(limit time.Duration, done func() bool) bool {
	for end := s.now + limit; !done(); s.advance(step) {
		if s.now >= end {
			return false
		}
		s.wasRolledOut = s.wasRolledOut || s.reportsEnd() && s.now > s.released && s.runs(newImage)
		s.checkSilence()
		if s.isOver && s.phase() == "AwaitingApproval" {
			_ = s.command(func(snapshot daemonset.Snapshot) (control.Change, error) { return control.Approve(snapshot, "") })
		}
	}
	return true
}

// abort tries again while the command refuses, as a user would.
func (s *scene) abort() {
	if err := s.command(control.Abort); err != nil && !s.isRejected() {
		s.logf("abort: %v", err)
		s.after(time.Minute, s.abort)
	}
	s.sync() // the plugin waits until the record has the order
}

func (s *scene) command(run func(daemonset.Snapshot) (control.Change, error)) error {
	objects, err := s.client.Observe(s.tb.Context(), key)
	require.NoError(s.tb, err)
	snapshot := daemonset.Snapshot{Objects: objects, Now: s.cluster.Now()}
	change, err := run(snapshot)
	if err != nil {
		return err
	}
	snapshot, err = change.ApplyTo(snapshot)
	require.NoError(s.tb, err)
	s.edit(func(_ *trial, ds *appsv1.DaemonSet) {
		ds.Annotations, ds.Spec = snapshot.Objects.DaemonSet.Annotations, snapshot.Objects.DaemonSet.Spec
	})
	return nil
}

// revisionChanged notes whether a revision with the new image calls itself stable.
func (s *scene) revisionChanged(_, revision *appsv1.ControllerRevision) {
	if revision == nil || !strings.Contains(string(revision.Data.Raw), newImage) {
		return
	}
	var record struct {
		Stable string `json:"stable"`
	}
	if text := revision.Annotations["daemonplan.dev/rollout-record"]; text != "" {
		require.NoError(s.tb, json.Unmarshal([]byte(text), &record))
		s.wasStable = s.wasStable || strings.HasSuffix(revision.Name, "-"+record.Stable)
	}
}

func (s *scene) judge() string {
	limit := s.cell.mishap.length + patience
	if s.cell.release == goodRelease {
		finished := func() bool { return s.isOver && s.reportsEnd() && s.allRun(newImage) }
		switch ended := s.wait(limit, func() bool { return finished() || s.isRejected() }); {
		case s.isRejected():
			return wronglyRejected
		case !ended:
			return notComplete
		}
		return right
	}
	// With steering, the pods of a rejected release stay until the deploy tool goes back.
	undone := func() bool { return s.isOver && s.isRejected() && (s.cell.steered || s.allRun(oldImage)) }
	s.wait(limit, func() bool { return undone() || s.wasStable })
	s.wait(aftermath/2, func() bool { return s.wasStable })
	switch {
	case s.wasStable || s.wasRolledOut:
		return wronglyStable
	case !s.isRejected():
		return notRejected
	case !undone():
		return notUndone
	}
	return right
}

func (s *scene) allRun(image string) bool {
	return !slices.ContainsFunc(s.nodes, func(n *node) bool {
		d := n.daemon
		return n.state != up || d == nil || d.image != image || !d.started || d.crashed || d.ended
	})
}
