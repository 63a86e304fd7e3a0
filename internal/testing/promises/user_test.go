package promises_test

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/daemonplan/daemonplan/daemonset"
)

// user changes the DaemonSet, and knows only what the status says.
type user struct {
	*cluster
	policies map[string]*rules
	before   *template // the target of an undo
	status   status
	stuck    int // for how many calm ticks too many pods have failed
	applied  int // when the template last changed

	rolledBack []string // the nodes that the event before the last rollback has named
	wayBack
}

// status is the last account that the program gave.
type status struct {
	daemonset.Rollout
	of       spec
	number   int64
	revision string // has the record
	undoes   bool
}

// phase is empty until the program has seen the last change of the user.
func (u *user) phase() string {
	of := u.status.of
	if of.object == nil || of.object.Generation != u.spec.object.Generation || of.rules != u.spec.rules || of.order != u.spec.order && u.now >= calm {
		return ""
	}
	return string(u.status.Phase)
}

func (u *user) newTemplate(b behavior, pool string) *template {
	t := &template{id: len(u.templates), behavior: b, tolerates: u.tolerates, startupProbe: u.startupProbe}
	if u.selectors {
		t.pool = pool
	}
	u.templates = append(u.templates, t)
	return t
}

func (u *user) apply(t *template) {
	if t != u.spec.template {
		u.before, u.stuck, u.applied = u.spec.template, 0, u.now
		u.edit(func(s *spec) { s.template = t })
	}
}

func (u *user) releaseAny() {
	b := pick(u.dice, good, good, good, good, good, good, good, neverReady, failsOnOldNodes, crashes, flaps, hurtsNode, wrecksNode, killsKubelet)
	t := u.newTemplate(b, pick(u.dice, "", "", "a", "a", "b", "typo"))
	if u.methods {
		t.behavior, t.folder = pick(u.dice, b, b, b, b, b, b, badTag, badMetrics), pick(u.dice, "", "", "", "", "/other")
	}
	u.deploy(t)
}

func (u *user) register(r rules) *rules {
	r.name = strconv.Itoa(len(u.policies))
	u.policies[r.name] = &r
	u.logf("policy %+v", r)
	return &r
}

func (u *user) editRules(change func(*rules)) {
	r := *u.spec.rules
	change(&r)
	u.edit(func(s *spec) { s.rules = u.register(r) })
}

// meddle makes at most one change for which the status did not ask.
func (u *user) meddle() {
	if u.aborts && u.goBack() || u.methods && u.meddleWithMethods() {
		return
	}
	switch x := u.IntN(200); {
	case x < 4:
		u.releaseAny()
	case x < 14:
		u.deploy(u.before)
	case x < 17:
		u.editRules(u.chooseStages)
	case x < 20:
		u.edit(func(s *spec) { s.paused = true })
	case x < 22:
		u.edit(func(s *spec) { s.approval, s.approvedFor = "", 0 })
	case x < 24:
		u.setRecord(pick(u.dice, u.currentRevision(), u.revision(u.status.revision)), pick(u.dice, "", pick(u.dice, unreadableRecords...)))
	case u.away && u.phase() == "AwaitingApproval":
		if p := find(u.pods, func(p *pod) bool { return p.template == u.spec.template && u.node(p.node) != nil }); p != nil {
			u.remove(u.node(p.node))
		}
	case x < 100 && slices.Contains([]string{"AwaitingApproval", "Paused", "UnreadableRecord"}, u.phase()):
		u.followStatus()
	}
}

var unreadableRecords = []string{"{", `{"version":99}`}

func isUnreadable(r *appsv1.ControllerRevision) bool {
	return r != nil && slices.Contains(unreadableRecords, r.Annotations[daemonset.RecordAnnotation])
}

func hasRecord(r *appsv1.ControllerRevision) bool {
	return r != nil && r.Annotations[daemonset.RecordAnnotation] != ""
}

// setRecord replaces a record. An empty text removes it.
func (u *user) setRecord(r *appsv1.ControllerRevision, text string) {
	if !hasRecord(r) {
		return
	}
	r = r.DeepCopy()
	if r.Annotations[daemonset.RecordAnnotation] = text; text == "" {
		delete(r.Annotations, daemonset.RecordAnnotation)
	}
	u.logf("the user sets the record of %s to %q", r.Name, text)
	u.putRevision(r)
}

func (t *template) isGood() bool { return t != nil && t.behavior == good && t.pool != "typo" }

// settle provides what promise 5 needs: a good revision, working nodes, and a user who does what the status asks for.
func (u *user) settle() {
	switch stable := u.byHash[u.status.Stable]; {
	case u.awaitsReturn():
	case u.spec.template.isGood():
		u.followStatus()
	case stable.isGood() && u.chance(60):
		u.apply(stable)
	default:
		u.apply(u.newTemplate(good, ""))
	}
	u.edit(func(s *spec) { s.paused = false })
	for _, n := range u.nodes {
		u.repair(n)
	}
	for _, n := range filter(u.nodes, u.givesUp) {
		u.remove(n)
	}
	works := func(n *node) bool { // the update gets some time to repair a node
		return n.fault == up && (n.state == up || u.now < never/2) && u.target().mayStayOn(n)
	}
	grows := u.growing && (!u.methods || len(u.nodes) < 16) // a gate can need longer for a node than the next one takes to join
	if count(u.nodes, works) == 0 || grows && u.now/minute%4 == 0 {
		u.join("2", cmp.Or(u.target().pool, "a"))
	}
}

// target returns the template that the pods get.
func (u *user) target() *template {
	if u.phase() == "Rejected" && u.status.WayBack {
		return u.byHash[u.status.Stable]
	}
	return u.spec.template
}

func (u *user) followStatus() {
	switch u.phase() {
	case "AwaitingApproval":
		u.edit(func(s *spec) { s.approval, s.approvedFor = u.status.Approval, u.status.number })
	case "Rejected":
		if u.chance(70) {
			u.retry(u.status.Rejected)
		} else {
			u.deploy(u.newTemplate(good, ""))
		}
	case "Paused":
		u.edit(func(s *spec) { s.paused = false })
	case "PartitionReached":
		u.editRules(func(r *rules) { r.partition = "" })
	case "NoCanaryNodes":
		u.join(cmp.Or(u.spec.rules.stages[0].wave, "1"), cmp.Or(u.spec.template.pool, "a"))
	case "NoEligibleNodes":
		u.deploy(u.newTemplate(good, ""))
	case "UnreadableRecord":
		u.setRecord(find(u.revisions, func(r *appsv1.ControllerRevision) bool { return strings.Contains(u.status.Message, r.Name+" ") }), "")
	case "CanariesLost", "TooManyFailed":
		if u.stuck++; u.stuck > 4 && strings.Contains(u.status.Message, "To try again") {
			u.apply(u.newTemplate(good, u.spec.template.pool))
		}
	}
}

// repair does what no update can do. With skipDownNodes, a faulty node stays down unless the status names it.
// A defect stays, too, unless the status asks for help.
func (u *user) repair(n *node) {
	why, pods := u.status.WhyLeftOut(n.name), u.podsOn(n.name)
	named := slices.Contains(u.status.NeedHelp, n.name) || u.phase() != "" && phaseOfPods(&u.status.Rollout) == "StillBroken" && (why == "Sick" || why == "Tolerated")
	if named || !u.spec.rules.skipDown {
		n.fault = up
	}
	if len(pods) == 0 && !u.target().mayStartOn(n) {
		n.wrecked = false
	}
	defective := n.defect != ""
	if slices.Contains(u.rolledBack, n.name) && u.now > 2*calm { // the rollbacks repeat
		n.defect = ""
	}
	if named {
		n.defect = ""
	}
	n.full = n.full && !named && u.now < 2*calm
	u.removeObstacles(n)
	for _, p := range pods {
		hangs := p.hangs && p.deleted != 0 && (why != "" && n.state != up || why == "Misscheduled")
		if hangs || p.template.behavior == killsKubelet && n.state == unreachable || named && (p.unreadyUntil == never || p.hangs || defective) {
			u.pods = replace(u.pods, p, nil)
		}
	}
	u.changeNode(n, func(n *node) { n.taint, n.held, n.cordoned = "", false, false })
}

// givesUp reports whether the user removes a node that the status has named, because a stable pod took it down during the update.
// No repair suspects that pod, and no stage chooses the node. A template can become stable like this after the loss of a record.
func (u *user) givesUp(n *node) bool {
	harms := func(p *pod) bool {
		return p.hash == u.status.Stable && (p.template.behavior == hurtsNode || p.template.behavior == wrecksNode)
	}
	return u.now > never/2 && u.status.Stage > 0 && slices.Contains(u.status.NeedHelp, n.name) &&
		n.state == notReady && n.since >= u.applied && u.target().mayStartOn(n) && count(u.podsOn(n.name), harms) > 0
}
