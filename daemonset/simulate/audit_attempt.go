package simulate

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/condition"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/daemonset/internal/recordtext"
	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/rollout"
)

// attempt is what the audit remembers about an update with a rollout policy. It believes the record about the start, the stable
// revisions, the outages, and the chosen, sick and tolerated nodes. It decides itself which stages have passed, and which failed
// nodes work again.
type attempt struct {
	rollout.Attempt
	recorded     bool               // whether a record exists
	unnamed      bool               // without a record, whether the account tolerates more nodes than it names
	passed       int                // stages for which the audit has seen evidence, or which had passed in the snapshot
	failed       []rollout.Digest   // Record.Failed before the plan
	tolerated    []rollout.Digest   // Record.Tolerated before the plan
	brokeLater   []rollout.Digest   // the account leaves them out, because they broke after the update
	chosen       []rollout.Digest   // Record.Chosen before the plan
	stable       *placement.Matcher // for the stable template; nil unless keepStable applies
	rejected     bool               // whether the revision is rejected
	orders       int64              // Record.Orders of the newest stored record
	storedStable string             // the stable revision, if the stored records show that the first plan is no way back
	recordText   recordtext.Cache
}

// recordOf returns the record of a revision. It returns false if there is no readable one.
func recordOf(revision *appsv1.ControllerRevision) (rollout.Record, bool) {
	record, err := rollout.ParseRecord([]byte(revision.Annotations[daemonset.RecordAnnotation]))
	return record, err == nil
}

// loadAttempt reads the attempt from the revisions of the snapshot and from the first plan.
func (s *simulation) loadAttempt(revisions []*appsv1.ControllerRevision, plan daemonset.Plan) *attempt {
	a := &attempt{Attempt: rollout.Attempt{Hashes: append([]string{plan.Revision.Hash}, plan.EqualHashes...), Rules: s.policy.Rules}}
	a.Names = []string{attemptName(plan.Revision.Hash, plan.Revision.Number)}
	if s.options.Steer {
		a.Rules.SkipIneligible, a.Rules.LimitDamage = true, true
	}
	if plan.Rollout != nil {
		a.Record.Stable = plan.Rollout.Stable
	}
	revisions = slices.DeleteFunc(slices.Clone(revisions), func(r *appsv1.ControllerRevision) bool { return !s.selects(&r.ObjectMeta) })
	slices.SortStableFunc(revisions, func(x, y *appsv1.ControllerRevision) int { return cmp.Compare(y.Revision, x.Revision) })
	for _, r := range revisions { // back to the last other template
		if !slices.Contains(a.Hashes, hashOf(r.Labels)) {
			break
		}
		a.Names = append(a.Names, attemptName(hashOf(r.Labels), r.Revision))
		if record, ok := recordOf(r); ok && !a.recorded && record.Attempt == r.Revision && !s.options.Plan.NoRecord {
			a.Record, a.recorded, a.passed = record, true, record.Passed
		}
	}
	a.stable = s.stableMatcher(revisions, a)
	if !s.options.Plan.NoRecord {
		a.readPast(revisions, plan.Revision.Number)
	}
	if condition.MissedUpdates(s.planner.DaemonSet()) {
		a.storedStable = ""
	}
	a.readOrder(s.planner.DaemonSet().Annotations[rollout.OrderAnnotation], revisions)
	return a
}

func attemptName(hash string, number int64) string { return fmt.Sprintf("%s/%d", hash, number) }

func hashOf(labels map[string]string) string { return labels[appsv1.ControllerRevisionHashLabelKey] }

// stableMatcher returns the value of attempt.stable.
func (s *simulation) stableMatcher(revisions []*appsv1.ControllerRevision, a *attempt) *placement.Matcher {
	if s.options.Steer || !a.Rules.KeepStable && !a.Record.KeepStable {
		return nil
	}
	for _, r := range revisions {
		if hash, spec := hashOf(r.Labels), specOf(r); hash != "" && hash == a.Record.Stable && spec != nil {
			return placement.NewMatcher(spec, s.options.Plan.Placement)
		}
	}
	return nil
}

// specOf returns the pod spec of a revision, or nil if it is unreadable.
func specOf(r *appsv1.ControllerRevision) *corev1.PodSpec {
	var patch appsv1.DaemonSet
	if plain.CheckQuantities(r.Data.Raw, &appsv1.DaemonSet{}) != nil || json.Unmarshal(r.Data.Raw, &patch) != nil {
		return nil
	}
	return &patch.Spec.Template.Spec
}

// follow reads the record that a plan writes.
func (a *attempt) follow(plan daemonset.Plan) {
	a.failed, a.tolerated, a.chosen = a.Record.Failed, a.Record.Tolerated, a.Record.Chosen
	for _, c := range plan.Revisions {
		if c.Revision.Name != plan.Revision.Name {
			continue
		}
		if record, err := a.recordText.Parse(c.Revision.Annotations[daemonset.RecordAnnotation]); err == nil && record.Attempt == plan.Revision.Number {
			a.Record, a.recorded, a.rejected = record, true, a.rejected || a.hasAny(record.Rejected...)
		}
	}
	if !a.recorded && plan.Rollout != nil {
		a.Record.Stable = plan.Rollout.Stable
		a.Record.Sick, a.Record.Tolerated = leftOut(plan.Rollout, rollout.Sick), leftOut(plan.Rollout, rollout.Tolerated)
		a.unnamed = plan.Rollout.Tolerated > len(a.Record.Tolerated)
	}
	a.brokeLater = brokeAfterUpdate(plan)
	a.StableHashes = []string{a.Record.Stable}
	if a.IsWayBack() || a.Record.Stable == "" || a.recorded && !a.Record.KeepStable {
		a.stable = nil
	}
	a.useStoredStable()
}

// brokeAfterUpdate believes the account only for the stable revision.
func brokeAfterUpdate(plan daemonset.Plan) (list []rollout.Digest) {
	r := plan.Rollout
	if r == nil || r.Stable != plan.Revision.Hash {
		return nil
	}
	for _, node := range r.LeftOut {
		if why := r.WhyLeftOut(node); why == rollout.PodBroken || why == rollout.NodeLost {
			list = append(list, rollout.DigestOf(node))
		}
	}
	slices.Sort(list)
	return list
}

// leftOut returns the nodes that the account lists with the reason. They stand in for a list of a record that is not stored.
func leftOut(r *daemonset.Rollout, reason rollout.Reason) (list []rollout.Digest) {
	for _, g := range slices.Concat(r.LeftOutBy, r.NeedHelpBy) {
		for _, node := range g.Nodes {
			if g.Reason == reason {
				list = append(list, rollout.DigestOf(node))
			}
		}
	}
	slices.Sort(list)
	return list
}

// listed reports whether a list of the record contains the node.
func listed(list []rollout.Digest, node string) bool {
	if len(list) == 0 {
		return false
	}
	_, found := slices.BinarySearch(list, rollout.DigestOf(node))
	return found
}
