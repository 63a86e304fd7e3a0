package scenarios_test

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/control"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// action is something that happens in a history. Its function returns false if it is refused, or would change nothing.
type action struct {
	name string
	do   func(*history) bool
}

func always(name string, do func(*history)) action {
	return action{name, func(h *history) bool { do(h); return true }}
}

// actions returns all that can happen next.
func (h *history) actions() []action {
	return slices.Concat(h.releases(), h.undos(), h.commands(), []action{
		{"crash", func(h *history) bool { return h.crashNewest(noDefect) }}, // one pod restarts once
		{"break", func(h *history) bool { return h.crashNewest(ofMishap) }}, // one pod crashes until it is replaced
		always("outage", (*history).outage),
		{"repair", (*history).repair},
		{"join", (*history).addNode},
		{"shutdown-ends", (*history).endShutdown},
	})
}

func (h *history) ship(v version) {
	if h.deploy(v.writeTo); !slices.Contains(h.versions, v) {
		h.versions = append(h.versions, v)
	}
}

// spoil makes new pods of a release crash. Its present pods continue to work.
func (h *history) spoil(v version) { h.badImages = append(h.badImages, v.image) }

// withdraw removes an image from the registry. Its present pods continue to work, and can restart.
func (h *history) withdraw(v version) { h.missingImages = append(h.missingImages, v.image) }

// releases names the third template v3, or v2+3 if it is a restart of v2.
func (h *history) releases() []action {
	number, spec := strconv.Itoa(len(h.versions)+1), h.judge.spec
	next, restarted := version{"v" + number, spec.restart}, version{spec.image, "+" + number}
	return []action{
		always("good", func(h *history) { h.ship(next) }),
		always("bad", func(h *history) { h.spoil(next); h.ship(next) }),
		always("typo", func(h *history) { h.withdraw(next); h.ship(next) }),
		always("restart", func(h *history) { h.judge.userRestarts(restarted); h.ship(restarted) }),
	}
}

// undos returns to each earlier template, also if that no longer starts, or its image is gone. Helm keeps the present restart annotation.
func (h *history) undos() (all []action) {
	targets := []version{h.judge.spec}
	add := func(verb, name string, v version) {
		if slices.Contains(targets, v) {
			return
		}
		undo := func(h *history) { h.judge.userUndoes(v); h.ship(v) }
		targets, all = append(targets, v), append(all, always(verb+"-"+name, undo))
		if !h.isFlawed(v) {
			all = append(all,
				always(verb+"-broken-"+name, func(h *history) { h.spoil(v); undo(h) }),
				always(verb+"-gone-"+name, func(h *history) { h.withdraw(v); undo(h) }),
			)
		}
	}
	for _, v := range h.versions {
		add("undo", v.String(), v)
	}
	for _, v := range h.versions {
		add("helm", v.image, version{v.image, h.judge.spec.restart})
	}
	return all
}

func (h *history) commands() []action {
	command := func(name string, decide func(daemonset.Snapshot) (control.Change, error), tell func(*judge)) action {
		return action{name, func(h *history) bool {
			done := h.command(decide)
			if done && tell != nil {
				tell(&h.judge)
			}
			return done
		}}
	}
	all := []action{
		command("abort", control.Abort, (*judge).userAborts), command("retry", control.Retry, (*judge).userRetries),
		command("pause", control.Pause, nil), command("resume", control.Resume, nil),
	}
	if h.judge.variant.approval {
		all = append(all, command("approve", approveCurrent, nil))
	}
	if h.judge.variant.awaits == "AwaitingAnalysis" {
		all = append(all, command("verdict", passCurrent, nil))
	}
	all = append(all, action{"batch", (*history).lastBatch})
	if h.judge.hasPolicy {
		return append(all, always("policy-off", func(h *history) { h.deploy(removePolicy) }))
	}
	return append(all, always("policy-on", func(h *history) { h.deploy(h.judge.variant.addPolicy) }))
}

func approveCurrent(s daemonset.Snapshot) (control.Change, error) { return control.Approve(s, "") }

func passCurrent(s daemonset.Snapshot) (control.Change, error) { return control.Verdict(s, true, "") }

// lastBatch lowers the partition to 0. It reports whether there was one.
func (h *history) lastBatch() bool {
	before, after, found := strings.Cut(h.planner.DaemonSet().Annotations[policy.Annotation], `"partition":"50%"`)
	if found {
		h.deploy(plantest.Policy(before + `"partition":0` + after))
	}
	return found
}

// obey does what the phase asks for, and reports whether that has changed anything.
func (h *history) obey() bool {
	switch h.judge.phase {
	case "Paused":
		return h.command(control.Resume)
	case "AwaitingApproval":
		return h.command(approveCurrent)
	case "AwaitingAnalysis":
		return h.command(passCurrent)
	case "PartitionReached":
		return h.lastBatch()
	}
	return false
}

// addNode makes one more node eligible, if the recipe is about that.
func (h *history) addNode() bool {
	if !h.judge.variant.grows || h.absent == 0 {
		return false
	}
	h.addLiveNode(liveNodes - h.absent)
	h.absent--
	return true
}

// crashNewest gives the newest working pod a defect, and ends its container. It reports whether there is such a pod.
func (h *history) crashNewest(lasting defect) bool {
	var newest *daemon
	for i := range h.daemons {
		d := &h.daemons[i]
		if d.works() && (newest == nil || !h.pods[d.pod].CreationTimestamp.Before(&h.pods[newest.pod].CreationTimestamp)) {
			newest = d
		}
	}
	if newest != nil {
		newest.defect = lasting
		h.crash(newest)
	}
	return newest != nil
}

// outage restarts all pods four times, as a failing backend does.
func (h *history) outage() {
	for round := range 4 {
		for i := range h.daemons {
			if d := &h.daemons[i]; d.works() {
				h.crash(d)
			}
		}
		h.pass(backOff(round) + time.Second)
	}
}

// repair makes all pods and images work from their next start. It reports whether any was broken.
func (h *history) repair() bool {
	helps := len(h.badImages)+len(h.missingImages) > 0
	for i := range h.daemons {
		helps = helps || h.daemons[i].defect != noDefect
		h.daemons[i].defect, h.daemons[i].noImage = noDefect, false
	}
	h.badImages, h.missingImages = nil, nil
	return helps
}
