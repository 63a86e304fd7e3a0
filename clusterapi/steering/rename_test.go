package steering_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/clusterapi/steering"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/steer"
)

// addNamed adds a program like examples/steer, whose names all end with "steer".
func (w *world) addNamed(name string) *program {
	p := w.addSteer()
	p.options = &steering.Options{Program: name, WasNamed: func(program string) bool { return strings.HasSuffix(program, "steer") }}
	w.start(p)
	return p
}

func (w *world) stop(p *program) { p.work = func() {} }

func TestRename(t *testing.T) {
	for name, tt := range map[string]struct {
		released bool          // the first process knows no former names
		overlap  time.Duration // of the two processes
	}{
		"one after the other":             {},
		"rolling update":                  {overlap: 30 * time.Second},
		"rolling update of older version": {released: true, overlap: 30 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 3, plantest.Policy("{canary: {nodes: 1}, approval: manual}"))
			running := w.addNamed("steer")
			if tt.released {
				running.options.WasNamed = nil
				w.start(running)
			}
			w.run(time.Minute)
			w.edit(plantest.Image("v2"))
			for _, name := range []string{"ns/steer", "steer"} {
				next := w.addNamed(name)
				w.run(tt.overlap)
				w.stop(running)
				w.run(10 * time.Second)
				require.Equal(t, "AwaitingApproval v2 v1 v1", w.state())
				w.run(time.Minute)
				require.Equal(t, "AwaitingApproval v2 v1 v1", w.state())
				stored, _ := steer.SteeredBy(w.daemonSet())
				assert.Equal(t, name, stored)
				w.requireIdle()
				running = next
			}
		})
	}
}

// TestRenameAfterConflict upgrades a program that knew no former names, and has stalled.
func TestRenameAfterConflict(t *testing.T) {
	for _, tt := range []struct{ second, next, want string }{
		{"ns/steer", "ns/steer", "Complete v2"},
		{"ns/steer", "steer", "Complete v2"},
		{"operator", "ns/steer", "OtherProgram v1"},
	} {
		w := newWorld(t, 1, plantest.Policy("{}"))
		first := w.addSteer()
		w.run(time.Minute)
		w.stop(first)
		second := w.add(first.config, &steering.Options{Program: tt.second})
		w.edit(plantest.Image("v2"))
		require.Equal(t, "OtherProgram v1", w.state())
		w.stop(second)
		w.addNamed(tt.next)
		w.run(3 * time.Minute)
		assert.Equal(t, tt.want, w.state(), tt)
	}
}

func TestFormerNameStillRuns(t *testing.T) {
	w := newWorld(t, 1, plantest.Policy("{}"))
	w.addNamed("steer")
	w.run(time.Minute)
	second := w.addNamed("ns/steer")
	for range 2 {
		w.run(2 * time.Minute)
		w.edit(plantest.Image("v2"))
		assert.Equal(t, "OtherProgram v1", w.state())
		w.requireIdle()
		w.edit(plantest.Image("v1"))
		w.start(second)
	}
}

func TestHandBackAfterRename(t *testing.T) {
	w := newWorld(t, 1, plantest.Policy("{}"))
	first := w.addNamed("steer")
	w.run(time.Minute)
	w.stop(first)
	w.edit(removePolicy)
	w.addNamed("ns/steer")
	w.run(time.Minute)
	assert.Equal(t, "HandedBack v1", w.state())
}
