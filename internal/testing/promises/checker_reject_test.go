package promises_test

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
)

// This file decides which revisions are rejected. It follows the orders and the failures, and only compares the status with the result.

// ledger is what outlasts an attempt. The checker keeps a copy for each revision, because an older record applies after a loss.
type ledger struct {
	number int64 // of the revision in the sync that stored this
	stable string
	rejections
}

type rejections struct {
	rejected []string // hashes, oldest first
	orders   int64
}

// obey follows an order, and reports whether it is new.
func (r *rejections) obey(o order) bool {
	if o.typo != "" || o.number <= r.orders {
		return false
	}
	if r.orders, r.rejected = o.number, without(r.rejected, o.hash); o.verb == "reject" {
		r.add(o.hash)
	}
	return true
}

func (r *rejections) add(hash string) {
	r.rejected = with(r.rejected, hash)
	r.rejected = r.rejected[max(0, len(r.rejected)-10):]
}

func (k *checker) rejects(t *template) bool {
	return slices.ContainsFunc(k.rejected, func(hash string) bool { return k.byHash[hash] == t })
}

func (k *checker) revisionOf(hash string) *appsv1.ControllerRevision {
	return k.cache.revision("agent-" + hash)
}

func (k *checker) hasLostRecord() bool {
	last := k.cache.revision(k.revision.Name)
	return k.revision.Name != "" && (!hasRecord(last) || isUnreadable(last))
}

// followRejections sets the template that the pods must get.
func (k *checker) followRejections(planned daemonset.Revision) {
	if k.noRecord || k.hasLostRecord() {
		k.ledger = ledger{}
		for _, r := range k.cache.revisions {
			if older := k.ledgers[r.Name]; hasRecord(r) && !isUnreadable(r) && older.number > k.number {
				k.ledger = older
			}
		}
		k.saw("a rejection that outlasts a lost record", len(k.rejected) > 0)
	}
	before := k.stable
	k.followOrder(k.cache.spec.order)
	k.current = k.cache.spec.template
	k.isRejected, k.returns = k.rejects(k.current), false
	if !k.isRejected || k.steers {
		return
	}
	stable, guessed := k.revisionOf(k.stable), k.stable != before // a guess can take one more sync
	k.returns = stable != nil && (planned.Hash == k.stable || !guessed && k.trustsStable(stable))
	if k.saw("a return", k.returns) {
		k.current = k.byHash[k.stable]
		k.check(planned.Hash == k.stable, "the pods do not return to the stable revision")
	}
	k.saw("a rejection without a stable revision", !k.returns)
}

// trustsStable is false if another revision can have become stable without a readable record.
func (k *checker) trustsStable(stable *appsv1.ControllerRevision) bool {
	return (!k.halted || isUnreadable(stable)) && !slices.ContainsFunc(k.cache.revisions, func(r *appsv1.ControllerRevision) bool {
		return r.Revision > k.number && r != stable && k.byHash[r.Labels[hashLabel]] != k.current
	})
}

func (k *checker) followOrder(o order) {
	if seen := k.lastOrder; o == (order{}) && seen.typo == "" && !k.noRecord {
		k.saw("an order erased before it is recorded", seen.number > k.orders)
		k.saw("an order erased after it is recorded", seen.number > 0 && seen.number == k.orders)
	}
	wasRejected := slices.Contains(k.rejected, o.hash)
	k.lastOrder = o
	k.saw("a replayed order", o.typo == "" && o.number > 0 && o.number < k.orders && wasRejected != (o.verb == "reject"))
	switch {
	case !k.obey(o):
	case o.verb == "reject":
		k.distrust(o.hash)
	case k.saw("a retry", wasRejected):
		k.rejected = filter(k.rejected, func(hash string) bool { return k.byHash[hash] != k.byHash[o.hash] })
		if k.byHash[o.hash] == k.byHash[k.revision.Hash] {
			k.beginRetry()
		}
	}
}

// distrust follows the rejection of the stable revision. Any revision that was stable before can take its place.
func (k *checker) distrust(hash string) {
	if !k.saw("a late order", k.stable == hash) {
		return
	}
	if k.stable = ""; slices.Contains(k.onceStable, k.account.Stable) {
		k.stable = k.account.Stable
	}
	if hash == k.revision.Hash { // its stages apply again, and a canary is not tolerated
		k.wasStable, k.named = true, nil
	}
}

// followRollback decides whether this sync rejects the revision. The rejection applies from the next sync.
func (k *checker) followRollback() {
	claimed := k.account.Undone == k.revision.Hash
	// The program can count more nodes than it must. checkBlame checks that, but two phases hide whether they reach the limit.
	stops := k.failed != nil || k.says("TooManyFailed") || claimed && len(k.blamed) > 0 && k.says("OutsideWindow", "NoEligibleNodes")
	if !k.keepSpec || k.isRejected || k.wayBack {
		return
	}
	due := stops && k.rollback && k.mayRollBack()
	k.check(claimed == due, "3: a rollback with keepSpec is missing, or is not allowed")
	if k.saw("a rollback with keepSpec", due) {
		k.saw("a rollback with keepSpec by steering", k.steers)
		k.saw("a rollback with keepSpec for a custom owner", !k.owner.Empty())
		k.saw("a retry that fails again", k.retried)
		k.add(k.revision.Hash)
	}
}

func (k *checker) mayRollBack() bool {
	claimed := k.account.Undone == k.revision.Hash
	works := func(p *pod) bool { // a program can count a pod that terminates
		return p.hash == k.stable && k.available(p) && (claimed || p.deleted == 0 && !slices.Contains(k.deleted, p))
	}
	return !k.saw("a pause that delays a rejection", k.cache.spec.paused) &&
		k.revisionOf(k.stable) != nil && (count(k.cache.pods, works) > 0 || k.stableWorked(claimed))
}

// stableWorked reports whether at most half of the nodes are sick, or no updated pod is available. In doubt, the claim of the program decides.
func (k *checker) stableWorked(claimed bool) bool {
	works := func(p *pod) bool {
		return k.isUpdated(p) && k.available(p) && (!claimed || p.deleted == 0 && !slices.Contains(k.deleted, p))
	}
	nodes := count(k.sites, func(s *site) bool { return len(s.pods) > 0 || k.current.mayStartOn(s.node) })
	nothingToLose := count(k.cache.pods, works) == 0
	if claimed {
		return 2*len(k.sick.sure) <= nodes || k.saw("a rollback although most nodes are sick", nothingToLose)
	}
	return 2*len(k.sick.ever) <= nodes || nothingToLose
}

// checkRejection compares the account with the list of the checker.
func (k *checker) checkRejection(plan *daemonset.Plan) {
	a, malformed := k.account, k.cache.spec.order.typo != ""
	warns := slices.ContainsFunc(plan.Warnings, func(w daemonset.Warning) bool { return w.Reason == "InvalidOrder" })
	k.check(warns == k.saw("a malformed order", malformed), "the warning about a malformed order is wrong")
	if k.halted {
		return
	}
	refusal := k.methods && strings.Contains(a.Message, "the API server refuses to") // it takes the place of the whole message
	k.check(refusal || strings.Contains(a.Message, "An order is ignored") == malformed, "the message about a malformed order is wrong")
	k.check((a.Phase == "Rejected") == k.isRejected && a.IsRejected() == k.isRejected, "the status is wrong about the rejection")
	k.check(!slices.Contains(k.rejected, a.Stable), "a rejected revision is stable")
	namesRejected := k.rejects(k.byHash[a.LastRejected]) || a.LastRejected == "" && len(k.rejected) == 0
	k.check(namesRejected && a.Orders == k.orders, "the status is wrong about the last rejection or order")
	if k.isRejected {
		k.check(a.Stalled && a.WayBack == k.returns, "a rejection is not stalled, or the status is wrong about the return")
		k.saw("a rejection under steering", k.steers && !k.noRecord)
		k.saw("a rejection without a record", k.noRecord)
		k.saw("a return for a custom owner", k.returns && !k.owner.Empty())
		k.saw("a return during a pause", k.returns && k.cache.spec.paused)
	}
	again := k.lastTemplate != k.cache.spec.template
	k.saw("a rejected template that is applied again", again && slices.ContainsFunc(k.saved.rejected, func(h string) bool { return k.byHash[h] == k.cache.spec.template }))
	k.saw("a rolled back template that is applied again", again && !k.isRejected && k.current == k.rolledBackFrom)
	k.saw("a hotfix", again && k.rejects(cmp.Or(k.lastTemplate, k.current)) && !k.isRejected && !a.WayBack)
	k.lastTemplate = k.cache.spec.template
}

// checkStoredStatus checks what a pipeline reads after a sync without an error.
func (k *checker) checkStoredStatus(s *appsv1.DaemonSetStatus) {
	k.check(!k.returns || s.UpdatedNumberScheduled == 0, "the status counts updated pods during a return")
	stalled := slices.ContainsFunc(s.Conditions, func(c appsv1.DaemonSetCondition) bool {
		return c.Type == "Stalled" && c.Status == corev1.ConditionTrue && c.Reason == "Rejected"
	})
	k.check(k.halted || stalled == k.isRejected, "the condition Stalled is wrong about the rejection")
}

var advisedCommand = regexp.MustCompile(`kubectl (rollout \w+|dsplan \w+)(?: --namespace \S+ \S+ (\S+)$)?`)

// checkAdvice checks that an advised command names the template of the DaemonSet, and that an abort has a revision to return to.
func (k *checker) checkAdvice() {
	found := advisedCommand.FindStringSubmatch(k.account.Message)
	if found == nil {
		return
	}
	if found[1] == "dsplan approve" { // it can name the number of the attempt too
		found[2], _, _ = strings.Cut(found[2], "/")
	}
	k.check(k.byHash[found[2]] == k.cache.spec.template || !k.isRejected && found[2] == k.revision.Hash, "an advised command does not name the revision of the template")
	k.saw("an advised resume", found[1] == "dsplan resume")
	if k.saw("an advised abort", found[1] == "dsplan abort") {
		k.check(!k.wayBack && k.revisionOf(k.account.Stable) != nil, "a message advises an abort without a stable revision to return to")
	}
}
