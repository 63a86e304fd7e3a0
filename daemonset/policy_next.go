package daemonset

import (
	"maps"
	"slices"
	"time"

	"github.com/daemonplan/daemonplan/daemonset/internal/advice"
	"github.com/daemonplan/daemonplan/internal/recordmarks"
	"github.com/daemonplan/daemonplan/rollout"
)

// This file puts the next record together, in four steps. Other files, such as policy_start.go, have the details.
//
//  1. withOrder applies an abort or a retry to the stored record, when the objects are loaded.
//  2. evaluateNodes resumes that record, or begins a new attempt.
//  3. advanceRecord adds what the nodes show, by the rules in rollout/attempt_next.go.
//  4. storeRecord adds what the plan itself does, and writes the result.

// withOrder returns a stored record with the order applied, unless the record has it already. The hash is that of its revision.
func (a *attempt) withOrder(r rollout.Record, hash string, o order) rollout.Record {
	if o == (order{}) || o.number <= r.Orders {
		return r
	}
	r.Orders = o.number
	wasRejected := slices.Contains(r.Rejected, hash)
	if o.rejects {
		if o.hash == hash && !wasRejected { // a second abort, or a late one for another revision, does not end this attempt
			giveUp(&r, hash)
			if len(r.Failures) == 0 { // otherwise the failure stays the cause
				r.Cause = advice.Aborted
			}
		}
		reject(&r, o.hash)
		r.RejectedReleases = maps.Clone(r.RejectedReleases)
		delete(r.RejectedReleases, o.hash) // a person's refusal also holds for the next restart
		return r
	}
	if wasRejected && a.sameRelease(hash, o.hash) { // the rejected revision has stayed current, as with steering
		forgetFailures(&r)
	}
	r.Rejected = a.withoutRelease(r.Rejected, o.hash)
	return r
}

// evaluateNodes evaluates the nodes with the stored record. Every plan begins with it, because the write of the last one can have failed.
func (a *attempt) evaluateNodes() {
	cached := a.resumed.Version != 0
	continues := a.records.running && !a.wasUnwatched() && !a.beginsRetry() && !a.returnBecomesUndo()
	if !cached || !continues { // any other first record depends on the pods and the time
		a.resumed = a.firstRecord()
	}
	a.early = nil
	a.evaluateWith(a.resumed)
}

// firstRecord returns the record with which a plan begins: the stored one, or that of a new attempt.
func (a *attempt) firstRecord() rollout.Record {
	r := a.records.newest
	if a.wasUnwatched() && a.mostNodesAreSick(&r) { // that was probably an outage, which must not excuse the releases since then
		r.Sick = nil
	}
	if !a.records.running || a.finishedUnwatched() {
		r = a.newRecord(&r)
	}
	if a.returnBecomesUndo() && a.outdated > 0 { // the pods of other releases follow now
		r.Undoing, r.Opened = true, planTime(a.now).Truncate(time.Second)
	}
	r.ReturnFrom, r.Unwatched = "", false
	if a.ds.restoresStable {
		r.ReturnFrom = a.rejected
	}
	if a.beginsRetry() {
		r.RetriedAt = planTime(a.now).Truncate(time.Second)
	}
	a.rejectRestart(&r)
	r.Attempt = a.revision.Number
	state := a.state
	state.Resume(r)
	return state.Record
}

// rejectRestart lists the current revision if it is a restart of a rejected one. Package rollout and older programs compare only hashes.
func (a *attempt) rejectRestart(r *rollout.Record) {
	// After a restart of a rejected template, the current revision is either that restart or the stable one; see avoidRejected.
	restartIsCurrent := a.restarted && !a.ds.restoresStable
	if restartIsCurrent && !slices.Contains(r.Rejected, a.revision.Hash) {
		r.Rejected = a.withoutRelease(r.Rejected, a.rejected) // earlier restarts must not fill the ten entries
		reject(r, a.revision.Hash)
		reject(r, a.rejected)
	}
}

// newRecord returns the record of a new attempt.
func (a *attempt) newRecord(last *rollout.Record) rollout.Record {
	r := rollout.Record{
		Version: rollout.RecordVersion, Stable: a.findStable(), Previous: last.Previous, Sick: last.Sick,
		Rejected: last.Rejected, RejectedReleases: last.RejectedReleases, Orders: last.Orders,
		StaleApproval: a.records.currentHasRecord, KeepStable: last.KeepStable,
	}
	if slices.Contains(r.Rejected, r.Stable) { // findStable can derive a rejected revision from the pods
		r.Stable = last.Stable
	}
	if r.Stable != last.Stable && a.wasUnwatched() {
		r.Previous = last.Stable
		a.forgetUndone(&r)
	}
	isUndo := a.goesBack(&r)
	r.Undoing = isUndo && a.hasUndoLeft(&r)
	undone, failedOn := a.undoneRelease()
	switch {
	case isUndo || a.rejected != "": // until the next release, the status says which revision failed, and where
		r.Undone, r.UndoneOn = undone, failedOn
		if last.Undone == "" || last.Undone == undone { // otherwise the cause belongs to another release
			r.Cause = last.Cause
		}
	case undone != "": // the next release needs only the nodes, to choose its canaries
		r.UndoneOn = failedOn
	}
	r.Opened = a.findStart(&r)
	if a.canRecord() { // otherwise each plan would begin the attempt again, and excuse the nodes that are down
		r.Started = r.Opened
		r.Sick = a.withFullNodes(&r)
		r.Suspects = a.findSuspects()
		r.Awaited = a.findMissing(&r)
	}
	return r
}

// maxRounds limits the changes of the record for one stage in one plan. Only nodes with the same digest can make the rules undo each
// other. The number is a multiple of the length of such cycles, so that the next plan ends with the same record.
const maxRounds = 120

// advanceRecord applies one rule at a time, and evaluates the nodes again, until the record no longer changes.
func (a *attempt) advanceRecord() {
	for range maxRounds * (len(a.state.Rules.Stages) + 1) {
		next, changed := a.totals.update.Advance(&a.rollout, a.allUpdates)
		if !changed {
			return
		}
		a.evaluateWith(next)
	}
}

// storeRecord adds to the advanced record what the plan does, and plans its write. That includes a rollback.
func (a *attempt) storeRecord(plan *Plan) {
	r := a.state.Record
	if len(a.early) > 0 {
		r.Early = slices.Concat(r.Early, a.early)
		slices.Sort(r.Early)
	}
	r = a.totals.update.Await(&a.rollout, r, plan.startingCreates())
	a.awaitOnlyRefused(&r)
	r.SkipPulls = a.hasPullsLeft() && a.hasRefusedPull()
	r.PullWaits = nil
	if a.hasPullsLeft() && !r.SkipPulls {
		r.PullWaits, r.LastAwaited = a.nextPullWaits(plan, r.LastAwaited)
	}
	a.givesUp = a.rollsBack()
	if a.givesUp {
		if a.keepsSpec() { // the pods return only after the rejection is stored
			reject(&r, a.revision.Hash)
			giveUp(&r, a.revision.Hash)
		} else {
			a.planRollback(plan)
		}
	}
	r.Cause = a.nextCause(&r)
	a.forgetUndone(&r)
	a.noteReleases(&r)
	if a.givesUp && a.keepsSpec() && a.hasTrustedRelease(&r) {
		// The release has worked, so its restart has failed for another reason, such as a bad ConfigMap. The next one may try again.
		r.RejectedReleases[a.revision.Hash] = recordmarks.OnlyThisRevision
	}
	a.next = r
	a.planRecord(plan, &a.next)
}

// giveUp ends the attempt of the record, whose revision has this hash.
func giveUp(r *rollout.Record, hash string) {
	r.Undone, r.UndoneOn = hash, failedNodes(r)
	r.Undoing = false
}

// reject adds a revision to the rejected ones. If it has just become stable, the revision before it is stable again.
func reject(r *rollout.Record, hash string) {
	if r.Stable == hash {
		r.Stable, r.Previous = r.Previous, ""
	}
	if r.Previous == hash { // deploying it again must not count as an undo
		r.Previous = ""
	}
	const maxRejected = 10 // each attempt inherits the list, so it would grow for ever
	all := append(slices.DeleteFunc(slices.Clone(r.Rejected), func(h string) bool { return h == hash }), hash)
	r.Rejected = all[max(0, len(all)-maxRejected):]
}

// withoutRelease returns the hashes that belong to other releases.
func (a *attempt) withoutRelease(hashes []string, hash string) []string {
	return slices.DeleteFunc(slices.Clone(hashes), func(other string) bool { return a.sameRelease(other, hash) })
}

// startingCreates returns the nodes on which a create starts the update.
func (p Plan) startingCreates() []string {
	var nodes []string
	for _, c := range p.Creates {
		if startsUpdate(c.Reason) {
			nodes = append(nodes, c.Node)
		}
	}
	return nodes
}
