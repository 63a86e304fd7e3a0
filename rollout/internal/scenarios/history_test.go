package scenarios_test

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/control"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// One of these times follows each action.
const (
	hurried = 18 * time.Second // the first new pods have just started
	settled = 30 * time.Minute
)

// variant is the setup of a history.
type variant struct {
	steers, keepSpec, approval bool
	budget                     int
}

func variants() (all []variant) {
	for _, v := range []variant{
		{keepSpec: true, budget: 1},
		{keepSpec: true, budget: 2},
		{budget: 1},
		{budget: 2},
		{keepSpec: true, approval: true, budget: 1},
		{keepSpec: true, approval: true, budget: 2},
	} {
		all = append(all, v)
		v.steers = true
		all = append(all, v)
	}
	return all
}

func (v variant) String() string {
	name, _ := v.policy()
	if v.steers {
		return fmt.Sprintf("%s/budget-%d/steering", name, v.budget)
	}
	return fmt.Sprintf("%s/budget-%d/controller", name, v.budget)
}

func (v variant) policy() (name, text string) {
	switch {
	case v.approval:
		return "approval", "{" + production + ", approval: manual}"
	case v.keepSpec:
		return "production", "production"
	}
	fields := strings.Replace(production, ", keepSpec: true", "", 1)
	if v.steers { // steering refuses a rollback without keepSpec, so only an abort writes the spec
		fields = strings.Replace(fields, ", rollback: true", "", 1)
	}
	return "no-keepSpec", "{" + fields + "}"
}

// addPolicy also sets the update strategy that the program needs.
func (v variant) addPolicy(ds *appsv1.DaemonSet) {
	_, text := v.policy()
	if plantest.Policy(text)(ds); v.steers {
		plantest.OnDelete()(ds)
	}
}

func removePolicy(ds *appsv1.DaemonSet) {
	delete(ds.Annotations, policy.Annotation)
	ds.Spec.UpdateStrategy.Type = appsv1.RollingUpdateDaemonSetStrategyType
}

// history is a live timeline with its past and its judge.
type history struct {
	liveTimeline
	judge    judge
	steps    []string  // the names of the actions; "!" follows a hurried one
	versions []version // all that the user has deployed
	trace    func(*history)
}

// newHistory returns a cluster that has run the image v1 for an hour.
func newHistory(t *testing.T, v variant) *history {
	t.Helper()
	ds := plantest.DaemonSet("demo/agent", plantest.MaxUnavailable(strconv.Itoa(v.budget)), v.addPolicy)
	h := &history{liveTimeline: newLiveTimeline(t, ds, v.steers), judge: judge{variant: v}}
	h.watch = h.showJudge
	h.ship(version{image: "v1"})
	h.pass(time.Hour)
	require.True(t, h.judge.isComplete(), h.message())
	return h
}

func (h *history) fork() *history {
	next := *h
	next.liveTimeline, next.steps, next.versions = h.liveTimeline.fork(), slices.Clip(h.steps), slices.Clip(h.versions)
	next.watch = next.showJudge
	return &next
}

func (h *history) showJudge() {
	ds, stalled := h.planner.DaemonSet(), h.condition(daemonset.Stalled)
	s := sight{
		spec: specOf(ds), hasPolicy: ds.Annotations[policy.Annotation] != "", paused: ds.Annotations[policy.PausedAnnotation] != "",
		phase: stalled.Reason, stalled: stalled.Status == corev1.ConditionTrue, rolledOut: h.condition(daemonset.RolledOut).Status == corev1.ConditionTrue,
	}
	for i := range h.daemons {
		s.pods[i] = h.daemons[i].podTruth
	}
	if h.rollback {
		h.rollback = false
		h.judge.programRollsBack(s.spec)
	}
	if h.judge.see(h.now, &s); h.trace != nil {
		h.trace(h)
	}
}

func (h *history) message() string { return h.condition(daemonset.Stalled).Message }

// then returns the history after one more action, or nil if the action is not possible.
func (h *history) then(a action, hurries bool) *history {
	next, step, wait := h.fork(), a.name, settled
	if hurries {
		step, wait = a.name+"!", hurried
	}
	next.steps = append(next.steps, step)
	defer next.namePanic()
	if !a.do(next) {
		return nil
	}
	next.judge.actionEnds(next.now)
	if next.pass(wait); step == "good" {
		next.judge.goodHadTime()
	}
	return next
}

// thenStep is then for a step such as "undo-v1!".
func (h *history) thenStep(step string) *history {
	name, hurries := strings.CutSuffix(step, "!")
	for _, a := range h.actions() {
		if a.name == name {
			return h.then(a, hurries)
		}
	}
	return nil
}

// finish ships a good release. The user resumes and approves it when the status asks for that.
func (h *history) finish() {
	defer h.namePanic()
	h.ship(version{"final", h.judge.spec.restart})
	h.judge.actionEnds(h.now)
	h.passUntil(3*time.Hour, func() bool {
		for h.judge.phase == "Paused" && h.command(control.Resume) || h.judge.phase == "AwaitingApproval" && h.command(approveCurrent) {
			h.runPrograms()
		}
		return h.judge.isComplete()
	})
	h.judge.mustBeComplete()
}

func (h *history) namePanic() {
	if cause := recover(); cause != nil {
		panic(fmt.Sprintf("%v\n%s", cause, replayCommand(h.judge.variant, h.steps)))
	}
}
