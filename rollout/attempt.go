package rollout

import "slices"

// Attempt describes the update to the current revision. A template that returns begins a new attempt.
type Attempt struct {
	// Hashes contains the hash of the current revision, and then those of other revisions with an equal template.
	Hashes []string
	// Names contains HASH/NUMBER for each revision of Hashes that was current during this attempt.
	Names []string
	// StableHashes contains Record.Stable, and the hashes of other revisions with an equal template.
	StableHashes []string
	// UndoneHashes contains the revisions that an undo takes back. With Record.ReturnFrom, these are only the rejected ones.
	// Package daemonset sets it, and your own policies need not read it.
	UndoneHashes []string
	Rules        Rules
	Record       Record
}

// IsWayBack reports whether the current revision has the stable release, or the stable one before it. Such an update needs no stage,
// approval or partition. This is true in an undo, and also at the end of a normal update. The result is false for nil.
func (a *Attempt) IsWayBack() bool {
	return a != nil && (a.Record.Undoing || a.isStable() || slices.Contains(a.Hashes, a.Record.Previous))
}

// onTrial reports whether the current revision has yet to show that it works. Otherwise the revision is trusted, after a
// successful update or in an undo. attempt_undo.go says how far that trust goes.
func (a *Attempt) onTrial() bool { return !a.IsWayBack() }

func (a *Attempt) isStable() bool { return slices.Contains(a.Hashes, a.Record.Stable) }

func (a *Attempt) isRejected() bool {
	return a != nil && slices.ContainsFunc(a.Record.Rejected, func(hash string) bool { return slices.Contains(a.Hashes, hash) })
}

// IsApproved reports whether the attempt has this approval. Nil means that it needs none.
func (a *Attempt) IsApproved(approval *Approval) bool {
	switch {
	case approval == nil, !a.onTrial():
		return true
	case a.listsAny(approval, a.Names):
		return true
	case a.Record.StaleApproval: // the plain hash is left over from an attempt that the user has undone
		return false
	}
	return a.listsAny(approval, a.Hashes)
}

func (a *Attempt) listsAny(approval *Approval, names []string) bool {
	return slices.ContainsFunc(names, func(name string) bool {
		return slices.Contains(approval.Approved, name) || slices.Contains(a.Rules.Approved, name)
	})
}

// openStage returns the first stage that has not passed. Nil means that it is the turn of every node.
func (a *Attempt) openStage() *Stage {
	if a == nil || a.Record.Passed >= len(a.Rules.Stages) || !a.onTrial() {
		return nil
	}
	return a.Rules.Stages[a.Record.Passed]
}
