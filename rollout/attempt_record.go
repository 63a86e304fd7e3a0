package rollout

import (
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash/fnv"
	"maps"
	"slices"
	"time"
)

// RecordVersion is the format of the records that this package reads and writes.
const RecordVersion = 1

// OrderAnnotation is an annotation of a DaemonSet that rejects a revision, or ends its rejection. "kubectl dsplan abort" and
// "kubectl dsplan retry" write it. The value is "NUMBER reject HASH" or "NUMBER retry HASH", where HASH is the label
// controller-revision-hash. The record obeys an order only if its number is higher than the last one, so the current time in seconds
// is a convenient number. From then on, it does not matter if a deploy tool removes the annotation, or brings back an older one.
// A malformed order is ignored, and the status says so.
//
// An order also applies to the revisions that differ from HASH only by a restart.
//
// An order changes Record.Rejected. Record.Orders has the last number.
const OrderAnnotation = "daemonplan.dev/order"

// Record is what a rollout remembers, because a cluster removes evidence: an autoscaler deletes a broken node, for example.
// Callers must store the next record before a node starts to update. Lists of nodes are sorted.
//
// The fields form six groups, by how long they last. Their order in the struct is that of the stored JSON.
//
//   - Releases, which each attempt inherits: Stable, Previous, StableRelease, PreviousRelease, Rejected, RejectedReleases, Release, Orders.
//     Package daemonset writes them when an attempt begins, and after an order or a rollback. [Totals.Advance] only makes a revision stable.
//   - The last failure, until the next release, which keeps only the nodes: Undone, UndoneOn, Cause.
//     Package daemonset writes them.
//   - Broken nodes, until they work, also in later attempts: Sick, Suspects.
//     Package daemonset fills them when an attempt begins, and Advance keeps them up to date.
//   - What kind of attempt this is, until the next one: Version, Attempt, Started, Undoing, ReturnFrom, Unwatched, Retried, RetriedAt,
//     Stages, StaleApproval, KeepStable.
//     Package daemonset and [Attempt.Resume] write them before the nodes are evaluated. Advance only ends an undo.
//   - Progress and evidence, at most until the next attempt: Passed, Opened, HadNodes, NoneWaited, Chosen, Pools, Baked, PodRemoved,
//     Failed, Failures, Tolerated, Outages, Unsteady, Disturbed, Recovered, Promoted, Proven.
//     Advance writes them from what the nodes show. Package daemonset sets the first Opened, and forgets failures in a retry.
//   - Planned creates, until their pods exist: Early, Awaited, LastAwaited, PullWaits, SkipPulls.
//     Package daemonset writes them from the plan. Advance only removes the early nodes that have a pod.
type Record struct {
	Version int       `json:"version"`
	Attempt int64     `json:"attempt"`          // the number of the revision, which rises when its template returns
	Started time.Time `json:"started,omitzero"` // when the attempt began; zero means that every updated pod is reached

	Stable   string `json:"stable,omitempty"`   // the hash of the last revision that worked on most nodes
	Previous string `json:"previous,omitempty"` // the stable revision before it

	// A release is a template without its restart annotations. The record has their digests, because a revision can be deleted.
	StableRelease    Digest            `json:"stableRelease,omitempty"`
	PreviousRelease  Digest            `json:"previousRelease,omitempty"`  // unlike Previous, it stays after a restart
	RejectedReleases map[string]Digest `json:"rejectedReleases,omitempty"` // by hash; zero means that only this revision is rejected

	Undoing    bool   `json:"undoing,omitempty"`    // the attempt is an undo, whose new pods have yet to work for a deadline
	ReturnFrom string `json:"returnFrom,omitempty"` // the rejected revision that the DaemonSet still has, while a controller returns its pods
	Unwatched  bool   `json:"unwatched,omitempty"`  // the policy was removed after this record, so it can have missed updates

	Rejected []string `json:"rejected,omitempty"` // the last ten rejected revisions, oldest first; each attempt keeps them
	Release  Digest   `json:"release,omitempty"`  // for older programs: of the last rejected template without the annotation of kubectl rollout restart
	Orders   int64    `json:"orders,omitempty"`   // the number of the last order; see OrderAnnotation
	Retried  bool     `json:"retried,omitempty"`  // an older program has kept the failed pods in a retry, so the attempt is not rolled back again
	Undone   string   `json:"undone,omitempty"`   // the release that failed or was rejected, until the next release begins
	UndoneOn []string `json:"undoneOn,omitempty"` // the names of the first nodes on which it failed, also during a retry and the next release
	Cause    string   `json:"cause,omitempty"`    // why Undone was given up, or else why the first node failed, such as CrashLoopBackOff

	RetriedAt time.Time `json:"retriedAt,omitzero"` // when a retry continued the attempt; the pods that had failed by then count as outdated

	Stages Digest    `json:"stages"`           // of Rules.Stages
	Passed int       `json:"passed,omitempty"` // the number of passed stages
	Opened time.Time `json:"opened,omitzero"`  // when the open stage or the undo began

	HadNodes   bool `json:"hadNodes,omitempty"`   // the attempt has had an eligible node; only while it can go back
	NoneWaited bool `json:"noneWaited,omitempty"` // no node has waited for the open stage, so the revision needs no approval

	Chosen []Digest `json:"chosen,omitempty"` // the members of stages without a selector, including removed nodes
	Failed []Digest `json:"failed,omitempty"` // the failed nodes, while they reach Rules.MaxFailed
	Early  []Digest `json:"early,omitempty"`  // nodes whose broken pod was deleted before their turn, until they have a pod
	// PodRemoved contains the nodes that only the stable template selects, once the update has taken their pod. If the list is full,
	// it stands for all such nodes.
	PodRemoved []Digest `json:"podRemoved,omitempty"`

	Pools    map[Digest][]Digest `json:"pools,omitempty"`    // the nodes of Chosen by their pool, while a stage with PerLabel is open
	Baked    []Digest            `json:"baked,omitempty"`    // members that have baked; their removal does not count against the template
	Failures map[string]Reason   `json:"failures,omitempty"` // the names of the first nodes of Failed, and why they failed

	Sick      []Digest             `json:"sick,omitempty"`      // nodes on which the daemon was broken before an update; the next attempt keeps them
	Suspects  []Digest             `json:"suspects,omitempty"`  // nodes that a release or an undo can have broken, until they work or turn out to be the cause
	Tolerated []Digest             `json:"tolerated,omitempty"` // failing nodes within Rules.Tolerate, including removed nodes
	Outages   []time.Time          `json:"outages,omitempty"`   // when many nodes went down together
	Unsteady  map[Digest]time.Time `json:"unsteady,omitempty"`  // when a pod was first seen to fail or to become ready again, until it works steadily

	Disturbed time.Time `json:"disturbed,omitzero"` // since when many old pods fail; the update waits meanwhile
	Recovered time.Time `json:"recovered,omitzero"` // when the last outage of pods ended, even if it began before the attempt

	Awaited     map[string]time.Time `json:"awaited,omitempty"`    // since when some nodes have waited for a create; a time before Started means that the pod was missing already
	LastAwaited time.Time            `json:"lastAwaited,omitzero"` // when Awaited or PullWaits last got a node
	PullWaits   map[string]PullWait  `json:"pullWaits,omitempty"`  // at most 100 nodes
	SkipPulls   bool                 `json:"skipPulls,omitempty"`  // an undo creates no more pull pods, because one did not appear
	Promoted    bool                 `json:"promoted,omitempty"`   // an update with pulls has made its revision stable; unlike an undo, it still waits for them
	Proven      bool                 `json:"proven,omitempty"`     // the release works elsewhere, so the full nodes of PullWaits need no pull

	StaleApproval bool `json:"staleApproval,omitempty"` // the plain hash was already approved when the revision returned
	KeepStable    bool `json:"keepStable,omitempty"`    // Rules.KeepStable, which must also apply while the policy is invalid
}

// These limits keep a record within the 256 KiB of annotations, however many nodes fail. A node takes 11 bytes. A node that
// does not fit is not excused, so the update stops earlier.
const (
	maxSick     = 5000 // of Sick
	maxListed   = 2000 // of Baked, Suspects and Tolerated each, and of Failed unless FailureLimit.Pods is more
	maxUnsteady = 200  // of Unsteady
	maxAwaited  = 200  // of Awaited, which contains whole names
	maxFailures = 10   // of Failures
	maxOutages  = 10   // of Outages
)

// maxRecordBytes is four times what the API server allows for annotations.
const maxRecordBytes = 1 << 20

// ParseRecord reads a record in JSON. Another version is an error, and so is more than 1 MiB.
func ParseRecord(data []byte) (Record, error) {
	if len(data) > maxRecordBytes {
		return Record{}, fmt.Errorf("it is longer than %d MiB", maxRecordBytes>>20)
	}
	r, err := decodeRecord(data)
	const maxErrorLength = 200 // errors about numbers and times quote the whole value
	if err != nil && len(err.Error()) > maxErrorLength {
		err = fmt.Errorf("%.*s (shortened)", maxErrorLength, err.Error())
	}
	return r, err
}

func decodeRecord(data []byte) (Record, error) {
	var r Record
	err := json.Unmarshal(data, &r)
	header := struct{ Version int }{r.Version}
	if err != nil { // the fields of another version can have other types
		if err := json.Unmarshal(data, &header); err != nil {
			return Record{}, err
		}
	}
	if header.Version != RecordVersion {
		return Record{}, fmt.Errorf("it has version %d, and this program knows version %d", header.Version, RecordVersion)
	}
	if err != nil {
		return Record{}, err
	}
	if r.Attempt < 1 || r.Passed < 0 {
		return Record{}, errors.New("attempt must be at least 1, and passed at least 0")
	}
	short := r
	short.Chosen, short.Pools, short.Sick = nil, nil, nil // these lists can be long, and contain no time
	if _, err := json.Marshal(short); err != nil {        // Go reads some time zones that it cannot write
		return Record{}, err
	}
	for _, set := range [...]*[]Digest{&r.Chosen, &r.Failed, &r.Early, &r.PodRemoved, &r.Baked, &r.Sick, &r.Suspects, &r.Tolerated} {
		*set = sortedSet(*set)
	}
	return r, nil
}

// Equal reports whether two records have the same meaning.
func (r *Record) Equal(o *Record) bool { //nolint:cyclop // one list of fields, in their order
	sameWait := func(a, b PullWait) bool {
		return a.Since.Equal(b.Since) && a.Rejection == b.Rejection && a.Delayed == b.Delayed
	}
	sameReason := func(a, b Reason) bool { return a == b }
	return r.Version == o.Version && r.Attempt == o.Attempt && r.Started.Equal(o.Started) &&
		r.Stable == o.Stable && r.Previous == o.Previous &&
		r.StableRelease == o.StableRelease && r.PreviousRelease == o.PreviousRelease && maps.Equal(r.RejectedReleases, o.RejectedReleases) &&
		r.Undoing == o.Undoing && r.ReturnFrom == o.ReturnFrom && r.Unwatched == o.Unwatched &&
		slices.Equal(r.Rejected, o.Rejected) && r.Release == o.Release && r.Orders == o.Orders && r.Retried == o.Retried &&
		r.Undone == o.Undone && slices.Equal(r.UndoneOn, o.UndoneOn) && r.Cause == o.Cause && r.RetriedAt.Equal(o.RetriedAt) &&
		r.Stages == o.Stages && r.Passed == o.Passed && r.Opened.Equal(o.Opened) && r.HadNodes == o.HadNodes && r.NoneWaited == o.NoneWaited &&
		sameSet(r.Chosen, o.Chosen) && sameSet(r.Failed, o.Failed) && sameSet(r.Early, o.Early) && sameSet(r.PodRemoved, o.PodRemoved) &&
		sameMap(r.Pools, o.Pools, sameSet) && sameSet(r.Baked, o.Baked) && sameMap(r.Failures, o.Failures, sameReason) &&
		sameSet(r.Sick, o.Sick) && sameSet(r.Suspects, o.Suspects) && sameSet(r.Tolerated, o.Tolerated) &&
		slices.EqualFunc(r.Outages, o.Outages, time.Time.Equal) && sameMap(r.Unsteady, o.Unsteady, time.Time.Equal) &&
		r.Disturbed.Equal(o.Disturbed) && r.Recovered.Equal(o.Recovered) &&
		sameMap(r.Awaited, o.Awaited, time.Time.Equal) && r.LastAwaited.Equal(o.LastAwaited) &&
		sameMap(r.PullWaits, o.PullWaits, sameWait) && r.SkipPulls == o.SkipPulls && r.Promoted == o.Promoted && r.Proven == o.Proven &&
		r.StaleApproval == o.StaleApproval && r.KeepStable == o.KeepStable
}

// Digest stands for a text, such as the name of a node. Names could exceed the size limit of annotations. A digest has 48 bits,
// and eight characters as text.
type Digest uint64

// DigestOf returns the digest of a text.
func DigestOf(text string) Digest {
	hash := fnv.New64a()
	hash.Write([]byte(text))
	return Digest(hash.Sum64() & (1<<48 - 1))
}

// MarshalText returns the digest in base64.
func (d Digest) MarshalText() ([]byte, error) {
	return base64.RawURLEncoding.AppendEncode(nil, binary.BigEndian.AppendUint64(make([]byte, 0, 8), uint64(d))[2:]), nil
}

// UnmarshalText reverses MarshalText.
func (d *Digest) UnmarshalText(text []byte) error {
	data, err := base64.RawURLEncoding.AppendDecode(make([]byte, 2, 8), text)
	if err != nil || len(data) != 8 {
		return errors.New("a digest must have eight characters of base64")
	}
	*d = Digest(binary.BigEndian.Uint64(data))
	return nil
}

func sortedSet(list []Digest) []Digest {
	slices.Sort(list)
	return slices.Compact(list)
}

// changeSet returns a copy of the set with some nodes removed and others added.
func changeSet(set, removed []Digest, added []*policyResult) []Digest {
	return sortedSet(append(without(set, removed), digestsOf(added)...))
}

// without returns a copy of the set without the elements of another set.
func without(set, removed []Digest) []Digest {
	return slices.DeleteFunc(slices.Clone(set), func(d Digest) bool { return inSet(removed, d) })
}

func digestsOf(nodes []*policyResult) []Digest {
	var set []Digest
	for _, n := range nodes {
		set = append(set, DigestOf(n.name))
	}
	return sortedSet(set)
}

func inSet(set []Digest, d Digest) bool {
	return len(set) > 0 && search(set, d) // most sets are empty, and the compiler inlines this test
}

func search(set []Digest, d Digest) bool {
	_, found := slices.BinarySearch(set, d)
	return found
}

// sameSet reports whether two sorted sets are equal. It skips the comparison if they share their memory.
func sameSet(a, b []Digest) bool {
	sharesMemory := len(a) > 0 && len(a) == len(b) && &a[0] == &b[0]
	return sharesMemory || slices.Equal(a, b)
}

// sameMap is maps.EqualFunc, but faster for empty maps.
func sameMap[K comparable, V any](a, b map[K]V, same func(V, V) bool) bool {
	return len(a)+len(b) == 0 || maps.EqualFunc(a, b, same)
}
