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
	recipe                     // can be zero
	steers, keepSpec, approval bool
	budget                     int
}

// variants returns those without a recipe.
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
	case v.name != "":
		return v.name, v.text()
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
	absent   int       // how many of the last nodes are missing or not eligible
	trace    func(*history)
}

// newHistory returns a cluster that has run the image v1 for an hour.
func newHistory(t *testing.T, v variant) *history {
	t.Helper()
	ds := plantest.DaemonSet("demo/agent", plantest.MaxUnavailable(strconv.Itoa(v.budget)), v.addPolicy)
	if v.surges {
		plantest.MaxSurge(strconv.Itoa(v.budget))(ds)
	}
	h := &history{liveTimeline: newLiveTimeline(t, ds, v.steers), judge: judge{variant: v}, absent: v.fewerNodes}
	for i := range liveNodes - h.absent {
		h.addLiveNode(i)
	}
	h.now = h.now.Add(24*time.Hour + v.delay)
	h.watch = h.showJudge
	h.ship(version{image: "v1"})
	if v.selectsNodes {
		h.selectLabeledNodes()
	}
	h.pass(time.Hour)
	require.True(t, h.judge.isComplete(), h.message())
	if v.prepare != nil {
		v.prepare(&h.liveTimeline)
	}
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
		spec: specOf(ds), hasPolicy: ds.Annotations[policy.Annotation] != "", absent: h.absent,
		paused: ds.Annotations[policy.PausedAnnotation] != "" || strings.Contains(ds.Annotations[policy.Annotation], `"paused":true`),
		phase:  stalled.Reason, stalled: stalled.Status == corev1.ConditionTrue, rolledOut: h.condition(daemonset.RolledOut).Status == corev1.ConditionTrue,
	}
	for i := range s.present() {
		s.pods[i], s.spares[i] = h.truthOn(liveNames[i])
	}
	s.closed, s.shutsDown = h.judge.variant.isClosed(h.now), h.shutsDown
	s.pullFails = slices.ContainsFunc(h.daemons, func(d daemon) bool { return d.pulls && d.noImage })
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
	if next.pass(wait); step == "good" && !next.needsPolicy() {
		next.judge.goodHadTime()
	}
	return next
}

// needsPolicy reports whether Kubernetes is left alone with a dead node, which uses up its budget.
func (h *history) needsPolicy() bool { return h.deadNode != "" && !h.judge.hasPolicy }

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

// finish ships a good release. The user ends a shutdown, waits for the window, and does what the status asks for.
func (h *history) finish() {
	defer h.namePanic()
	h.ship(version{"final", h.judge.spec.restart})
	h.judge.actionEnds(h.now)
	h.endShutdown()
	if h.needsPolicy() {
		h.pass(settled) // the manual says that a policy also helps an update that is already stuck
		h.deploy(h.judge.variant.addPolicy)
	}
	limit := 3 * time.Hour
	if h.judge.variant.atNight {
		limit += 18 * time.Hour
	}
	h.passUntil(limit, func() bool {
		for h.obey() {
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
