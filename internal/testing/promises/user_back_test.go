package promises_test

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/daemonplan/daemonplan/daemonset"
)

// This file contains the ways in which a user goes back, and the deploy tool that works against them.

// order is the annotation that rejects or retries a revision. The zero value means that there is none.
type order struct {
	number     int64
	verb, hash string
	typo       string // the format of a malformed order; usually empty
}

var typos = []string{"%[2]s %[3]s", "%[1]d %[2]s", "%d no-%s %s", "-%d %s %s", "%d.0 %s %s", "%d %s %s now", "%d %s agent/%s"}

func (o order) String() string {
	if o == (order{}) {
		return ""
	}
	return fmt.Sprintf(cmp.Or(o.typo, "%d %s %s"), o.number, o.verb, o.hash)
}

// wayBack is what the user and the deploy tool remember.
type wayBack struct {
	manifest *template // the deploy tool has applied it last
	orders   []order   // all that the user gave
	aborting order     // the plugin repeats it until the status shows it
	aborted  *template
	retried  *template
	undoing  bool // the user has just left a complete release
}

// deploy applies a template with the deploy tool.
func (u *user) deploy(t *template) {
	u.manifest = t
	u.apply(t)
}

func (u *user) give(verb, hash string) {
	o := order{number: u.status.Orders + 1, verb: verb, hash: hash}
	if u.now < calm && u.chance(10) {
		o.typo = pick(u.dice, typos...)
	}
	u.orders = append(u.orders, o)
	u.setOrder(o)
}

func (u *user) setOrder(o order) {
	if o != u.spec.order {
		u.logf("the order is now %q", o)
	}
	u.edit(func(s *spec) { s.order = o })
}

// goBack makes at most one change, and reports whether it has made one.
func (u *user) goBack() bool {
	switch x := u.IntN(100); {
	case u.aborting != order{}:
		u.continueAbort()
	case u.undoing:
		u.undoing = false
		u.changeMind(x)
	case u.phase() == "Rejected":
		return u.leaveRejection(x)
	case u.phase() == "Complete" && x < 25:
		u.undo()
	case u.phase() == "Complete" && x < 40: // by hand, so that an old revision cannot return
		u.give("reject", pick(u.dice, u.revisions...).Labels[hashLabel])
	case x >= 93, x >= 70 && u.spec.paused:
		u.abort()
	default:
		return u.aborted != nil && u.revisitAborted(x)
	}
	return true
}

func (u *user) undo() {
	u.deploy(u.before)
	u.undoing = true
}

// changeMind can deploy a fix during an undo.
func (u *user) changeMind(x int) {
	switch {
	case x < 40: // the user relies on the rollback
		u.editRules(func(r *rules) { r.maxFailed, r.deadline, r.rollback = 1, 3*minute, true })
		u.deploy(u.newTemplate(pick(u.dice, neverReady, hurtsNode), u.spec.template.pool))
	case x < 60:
		u.releaseAny()
	case x < 70: // the release that was undone
		u.deploy(u.before)
	}
}

func (u *user) leaveRejection(x int) bool {
	switch stable := u.byHash[u.status.Stable]; {
	case x < 12:
		u.retry(u.status.Rejected)
	case x < 18:
		u.releaseAny()
	case x < 24 && stable != nil:
		u.deploy(stable)
	default:
		return false
	}
	return true
}

func (u *user) revisitAborted(x int) bool {
	switch {
	case x >= 85:
		u.deploy(u.aborted)
	case x >= 82 && u.status.LastRejected != "":
		u.retry(u.status.LastRejected)
	default:
		return false
	}
	return true
}

func (u *user) retry(hash string) {
	u.retried, u.stuck = u.byHash[hash], 0
	u.give("retry", hash)
}

// abort rejects the template. Unlike the plugin, it also does so if the template is stable, as if the order had come late.
func (u *user) abort() {
	r := u.currentRevision()
	if r == nil {
		return
	}
	u.saw("an abort during a pause", u.spec.paused)
	u.aborted = u.spec.template
	u.give("reject", r.Labels[hashLabel])
	if u.aborting = u.spec.order; u.saw("an abort in one request", u.chance(30)) {
		u.finishAbort()
	}
}

func (u *user) continueAbort() {
	if u.status.Orders >= u.aborting.number || u.chance(30) {
		u.finishAbort()
	} else {
		u.setOrder(u.aborting)
	}
}

func (u *user) finishAbort() {
	u.aborting = order{}
	if u.chance(80) { // otherwise the pause stays
		u.edit(func(s *spec) { s.paused = false })
	}
	stable := u.byHash[u.status.Stable]
	if !u.saw("an abort with keepSpec", u.spec.rules.keepSpec) && u.saw("an abort that writes the template", stable != nil && stable != u.spec.template) {
		u.apply(stable)
	}
}

// runDeployTool restores what the tool has applied. It can also bring back an old order, as the restore of a backup does.
func (u *user) runDeployTool() {
	if u.restores && u.chance(30) && u.saw("a restored template", u.spec.template != u.manifest) {
		u.apply(u.manifest)
	}
	switch x := u.IntN(100); {
	case !u.erases || len(u.orders) == 0:
	case x < 30:
		u.setOrder(order{})
	case x < 36:
		u.setOrder(pick(u.dice, u.orders...))
	}
}

// awaitsReturn reports whether the user lets the pods return to a good stable revision, before doing anything else.
func (u *user) awaitsReturn() bool {
	returns := u.patient && u.phase() == "Rejected" && u.status.WayBack && u.byHash[u.status.Stable].isGood()
	return returns && !u.saw("a return that ends", phaseOfPods(&u.status.Rollout) == "Complete")
}

// phaseOfPods returns the phase. During a return, only the message shows the phases that matter to the user.
func phaseOfPods(r *daemonset.Rollout) string {
	switch {
	case r.Phase != "Rejected":
	case strings.Contains(r.Message, " pods have the stable revision"):
		return "Complete"
	case strings.Contains(r.Message, "Repair the nodes, or correct the template."):
		return "StillBroken"
	}
	return string(r.Phase)
}
