package daemonset

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/rollout"
)

// RecordAnnotation contains the [rollout.Record] in JSON, on the current ControllerRevision of a DaemonSet with a rollout policy.
const RecordAnnotation = "daemonplan.dev/rollout-record"

// records is what the revisions remember about rollouts.
type records struct {
	newest   rollout.Record // with the highest attempt; zero if there is none
	running  bool           // whether newest belongs to the current attempt
	returned bool           // whether the current template has a record at all

	unreadable *revision // has a record that could be the newest one; nil if there is none
	err        error     // why that record is unreadable
}

func (h *history) readRecords() records {
	var result records
	for _, r := range slices.Concat(h.old, h.withTemplate()) {
		text, ok := r.obj.Annotations[RecordAnnotation]
		if !ok {
			continue
		}
		record, err := parseRecord(text, r)
		if err != nil {
			result.unreadable, result.err = r, err
			continue
		}
		result.returned = result.returned || !slices.Contains(h.old, r)
		if record.Attempt >= result.newest.Attempt {
			result.newest, result.running = record, record.Attempt == r.number && h.inAttempt(r)
		}
	}
	if r := result.unreadable; r != nil && r.number < result.newest.Attempt {
		result.unreadable, result.err = nil, nil
	}
	return result
}

func parseRecord(text string, r *revision) (rollout.Record, error) {
	record, err := rollout.ParseRecord([]byte(text))
	if err == nil && record.Attempt > r.number { // the record would hide those of all later attempts
		err = fmt.Errorf("it is for attempt %d, and the revision has the number %d", record.Attempt, r.number)
	}
	return record, err
}

// withTemplate returns the stored revisions that contain the current template, with the kept one last.
func (h *history) withTemplate() []*revision {
	list := slices.Concat(h.duplicates, h.equal)
	if h.kept != nil {
		list = append(list, h.kept)
	}
	return list
}

// inAttempt reports whether no other template was current after the revision. An upgrade of Kubernetes begins no new attempt.
func (h *history) inAttempt(r *revision) bool { return r.number >= h.nextNumber() }

// attemptNames returns the value of rollout.Attempt.Names.
func (h *history) attemptNames() []string {
	names := []string{fmt.Sprintf("%s/%d", h.current.Hash, h.current.Number)}
	for _, r := range h.equal {
		if h.inAttempt(r) {
			names = append(names, fmt.Sprintf("%s/%d", r.hash, r.number))
		}
	}
	return names
}

// oldWithHash returns the old revision with this hash and those with an equal template, lowest number first.
func (h *history) oldWithHash(hash string) []*revision {
	i := slices.IndexFunc(h.old, func(r *revision) bool { return r.hash == hash })
	if i < 0 {
		return nil
	}
	want, _ := withoutNulls(h.old[i].obj.Data.Raw) // the error occurs again below
	return slices.DeleteFunc(slices.Clone(h.old), func(r *revision) bool {
		data, err := withoutNulls(r.obj.Data.Raw)
		return err != nil || !bytes.Equal(data, want)
	})
}

// firstRecord returns the record with which a plan begins: the stored one, or that of a new attempt.
func (c *cluster) firstRecord() rollout.Record {
	r := c.records.newest
	if !c.records.running {
		r = rollout.Record{Version: rollout.RecordVersion, Stable: c.findStable(), Previous: r.Previous, StaleApproval: c.records.returned, KeepStable: r.KeepStable}
		r.Opened = c.findStart(&r)
		if c.canRecord() { // otherwise each plan would begin the attempt again, and excuse the nodes that are down
			r.Started = r.Opened
		}
	}
	r.Attempt = c.revision.Number
	return r
}

// canRecord reports whether plans can store the record. They cannot if the current revision has another owner.
func (c *cluster) canRecord() bool {
	return !c.options.NoRecord && (c.history.kept != nil || c.history.create != nil)
}

// findStart returns when a new attempt began. The creation of the revision shows this, unless the template has returned.
func (c *cluster) findStart(r *rollout.Record) time.Time {
	start := c.now
	if attempt := (rollout.Attempt{Hashes: c.attempt.Hashes, Record: *r}); !c.records.returned && !attempt.IsWayBack() {
		for _, revision := range c.history.withTemplate() {
			if created := revision.obj.CreationTimestamp.Time; created.Before(start) {
				start = created
			}
		}
	}
	return planTime(start).Truncate(time.Second) // as the times of objects
}

// findStable returns the stable revision at the start of an attempt. If updates can have run without a record, the pods must
// confirm what is remembered. Otherwise the oldest pod decides.
func (c *cluster) findStable() string {
	last := &c.records.newest
	if last.Stable != "" && last.Attempt+1 >= c.revision.Number {
		return last.Stable
	}
	remembered := cmp.Or(last.Stable, lastSteered(c.ds.obj))
	if remembered != "" && (slices.Contains(c.attempt.Hashes, remembered) || c.hasPod(func(p *pod) bool { return hashOf(p.obj.Labels) == remembered })) {
		return remembered
	}
	switch oldest := c.oldestPod(); {
	case oldest == nil, remembered != "" && !oldest.isReady():
		return remembered
	case oldest.updated:
		return c.revision.Hash
	default:
		return hashOf(oldest.obj.Labels)
	}
}

func (c *cluster) hasPod(matches func(*pod) bool) bool {
	for p := range c.allPods() {
		if matches(p) {
			return true
		}
	}
	return false
}

// oldestPod returns nil if all pods are updated, because their age does not prove that they work. Of pods with the same age,
// that of the older revision is older.
func (c *cluster) oldestPod() *pod {
	revisions := slices.Concat(c.history.old, c.history.withTemplate())
	slices.SortFunc(revisions, func(a, b *revision) int {
		return cmp.Or(a.obj.CreationTimestamp.Compare(b.obj.CreationTimestamp.Time), cmp.Compare(a.obj.Revision, b.obj.Revision), compareAge(a, b))
	})
	order := map[string]int{c.revision.Hash: len(revisions) + 1} // a deleted revision is first
	for i, r := range revisions {
		order[r.hash] = i + 1
	}
	var oldest *pod
	allUpdated := true
	for p := range c.allPods() {
		allUpdated = allUpdated && p.updated
		if oldest == nil || cmp.Or(
			rollout.UpdatedAt(p.obj).Compare(rollout.UpdatedAt(oldest.obj)),
			order[hashOf(p.obj.Labels)]-order[hashOf(oldest.obj.Labels)],
			cmp.Compare(p.obj.Name, oldest.obj.Name),
		) < 0 {
			oldest = p
		}
	}
	if allUpdated {
		return nil
	}
	return oldest
}

// planRecord writes the record if it has changed. If the plan writes the current revision anyway, that write contains it.
func (c *cluster) planRecord(plan *Plan, record *rollout.Record) {
	if !c.canRecord() || c.problem() != "" || record.Equal(&c.records.newest) {
		return
	}
	i := slices.IndexFunc(plan.Revisions, func(r RevisionChange) bool { return r.Revision.Name == c.revision.Name })
	if i < 0 {
		i = 0
		plan.Revisions = slices.Insert(plan.Revisions, i, RevisionChange{
			Op: UpdateRevision, Revision: c.ds.updated(c.history.kept), Reasons: []Reason{RecordChanged},
		})
	}
	text, _ := json.Marshal(*record) // fails only for years beyond 9999; the empty record then stops the update
	metav1.SetMetaDataAnnotation(&plan.Revisions[i].Revision.ObjectMeta, RecordAnnotation, string(text))
}

// OnlyRecord reports whether the change writes nothing but [RecordAnnotation]. If such a write fails, callers continue with
// [Plan.WithoutUpdate].
func (c RevisionChange) OnlyRecord() bool { return slices.Equal(c.Reasons, []Reason{RecordChanged}) }

// WithoutUpdate returns the part of the plan that is safe if the record cannot be written. No node starts to update, and no
// revision changes, but missing pods are still created. The result shares memory with the plan.
func (p Plan) WithoutUpdate() Plan {
	p.Revisions, p.Rollback, p.Pulls, p.Updates = nil, nil, nil, nil
	p.Requests = slices.DeleteFunc(slices.Clone(p.Requests), func(r GateRequest) bool { return r.Token != "" })
	p.Deletes = slices.DeleteFunc(slices.Clone(p.Deletes), func(d PodDelete) bool { return startsUpdate(d.Reason) })
	p.Creates = slices.DeleteFunc(slices.Clone(p.Creates), func(c PodCreate) bool { return startsUpdate(c.Reason) })
	for i, c := range p.Creates {
		if c.Stable != nil {
			p.Creates[i] = PodCreate{Node: c.Node, Reason: StablePod, Bind: c.Bind, Template: c.Stable}
		}
	}
	return p
}

func startsUpdate(reason Reason) bool {
	return slices.Contains([]Reason{Outdated, OutdatedUnavailable, ReplacedInPlace, LeftIneligibleNode, SurgeStarted, NewlyEligible}, reason)
}

// startingCreates returns the nodes on which a create starts the update.
func (p Plan) startingCreates() []string {
	var nodes []string
	for _, c := range p.Creates {
		if startsUpdate(c.Reason) {
			nodes = append(nodes, c.Node)
		}
	}
	for _, pull := range p.Pulls {
		nodes = append(nodes, pull.Node)
	}
	return nodes
}
