package clusterapi

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/storedtext"
)

// ErrNotFound means that a DaemonSet does not exist, or that Config.Select excludes it.
var ErrNotFound = errors.New("not found or not selected")

// Result is the outcome of one sync.
type Result struct {
	Plan         daemonset.Plan
	Writes       []Write         // all writes of the plan, including skipped ones
	NotFound     bool            // the DaemonSet does not exist, or Config.Select excludes it
	Postponed    *PostponedError // why there is no plan yet; otherwise nil
	RequeueAfter time.Duration   // when to sync again if no event comes first; zero means never
}

// requeueWithin lowers RequeueAfter to this delay. Zero changes nothing.
func (r *Result) requeueWithin(delay time.Duration) {
	if delay > 0 && (r.RequeueAfter == 0 || delay < r.RequeueAfter) {
		r.RequeueAfter = delay
	}
}

// Count returns the number of writes with this verb and outcome.
func (r Result) Count(verb Verb, outcome Outcome) int {
	count := 0
	for _, w := range r.Writes {
		if w.Verb == verb && w.Outcome == outcome {
			count++
		}
	}
	return count
}

// maxErrors is how many failed writes the error of a sync contains.
const maxErrors = 10

// errors joins the errors of the first failed writes. One more error contains the number of the others.
func (r Result) errors() error {
	var errs []error
	for _, w := range r.Writes {
		if w.Err != nil {
			errs = append(errs, &ApplyError{w})
		}
	}
	if more := len(errs) - maxErrors; more > 0 {
		errs = append(errs[:maxErrors], fmt.Errorf("%d more writes failed", more))
	}
	return errors.Join(errs...)
}

// Write is one write of a plan.
type Write struct {
	Verb    Verb
	Ref     daemonset.Ref
	Node    string // of a created, patched or deleted pod
	Outcome Outcome
	Err     error // why the write failed
}

// after returns the write with the outcome of its call. If the error shows that nothing is left to do, it is no failure.
func (w Write) after(err error, alreadyDone bool) Write {
	switch {
	case err == nil:
		w.Outcome = Done
	case alreadyDone:
		w.Outcome = AlreadyDone
	default:
		w.Outcome, w.Err = Failed, err
	}
	return w
}

// Verb is the type of a write.
type Verb string

// The verbs.
const (
	AdoptPod        Verb = "adopt pod"
	ReleasePod      Verb = "release pod"
	AdoptRevision   Verb = "adopt revision"
	ReleaseRevision Verb = "release revision"
	CreateRevision  Verb = "create revision"
	UpdateRevision  Verb = "update revision"
	DeleteRevision  Verb = "delete revision"
	RelabelPod      Verb = "relabel pod"
	CreatePod       Verb = "create pod"
	DeletePod       Verb = "delete pod"
	CreatePull      Verb = storedtext.CreatePull
	DeletePull      Verb = "delete pull pod"
	SetRequest      Verb = storedtext.SetRequest
	UpdatePod       Verb = storedtext.UpdatePod
	RollBack        Verb = "roll back DaemonSet"
	UpdateStatus    Verb = "update status"
)

// Outcome is the outcome of a write.
type Outcome string

// The outcomes.
const (
	Done        Outcome = "done"
	AlreadyDone Outcome = "already done" // the cluster already had the wanted state
	Failed      Outcome = "failed"       // the next sync tries again
	Skipped     Outcome = "skipped"      // not sent, or not needed because the namespace is terminating or the pod has changed
)

// ApplyError is a write that failed.
type ApplyError struct{ Write }

func (e *ApplyError) Error() string {
	subject := string(e.Verb)
	if e.Ref.Name != "" {
		subject += " " + e.Ref.Name
	}
	if e.Node != "" {
		subject += " on node " + e.Node
	}
	return truncate(fmt.Sprintf("%s: %v", subject, e.Err))
}

// Unwrap returns the cause.
func (e *ApplyError) Unwrap() error { return e.Err }

// maxNoteBytes is the longest note in bytes that an API server accepts in an event.
const maxNoteBytes = 1024

// truncate returns the beginning of a long text. A webhook can return a message of any length, and it would be in an
// event and in the log after every attempt.
func truncate(text string) string {
	if len(text) <= maxNoteBytes {
		return text
	}
	return strings.ToValidUTF8(text[:maxNoteBytes-3], "") + "..."
}
