package plugin

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/dump"
	"github.com/daemonplan/daemonplan/daemonset/status"
	"github.com/daemonplan/daemonplan/examples/dsplan/live"
	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
)

const (
	pollInterval = time.Second     // between requests for the DaemonSet
	idleInterval = 3 * time.Second // between lists while the DaemonSet does not change
	// In a large cluster, the time between lists is this multiple of their duration.
	busyFactor, idleFactor = 4, 20
	maxRefusals            = 30 // in a row; a server that starts refuses requests until it has read its roles
)

var errDeleted = errors.New("the DaemonSet was deleted")

// watcher follows a rollout. Each answer comes from fresh lists, so a stale cache cannot end a pipeline.
type watcher struct {
	*statusReader
	screen   screen
	seen     *appsv1.DaemonSet // of the last report; nil before the first one
	report   status.Report
	took     time.Duration // for the last lists
	failure  error         // of the last poll
	refusals int
}

func (s *statusReader) watch(ctx context.Context) error {
	switch {
	case s.query.name == "":
		return usagef("--watch needs the name of a DaemonSet")
	case s.output != "summary":
		return usagef("--watch cannot print -o %s", s.output)
	case s.timeout < 0:
		return usagef("--timeout is %s; want 0 or more", s.timeout)
	}
	// With a deadline in the context, client-go could fail a request just before the context ends.
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if s.timeout > 0 {
		defer time.AfterFunc(s.timeout, cancel).Stop()
	}
	w := &watcher{statusReader: s, screen: screen{out: s.Out, errOut: s.ErrOut}}
	s.ErrOut = &w.screen
	err := wait.PollUntilContextCancel(ctx, pollInterval, true, w.poll)
	switch {
	case err == nil:
	case ctx.Err() == nil:
		return err
	case w.seen == nil:
		return fmt.Errorf("timed out after %s without an answer of the API server", s.timeout)
	case w.failure != nil:
		return fmt.Errorf("timed out after %s: %s", s.timeout, describeError(w.failure))
	default:
		message := w.report.Message
		if r := w.report.Rollout; r != nil {
			message += "; the phase of the update is " + string(r.Phase)
		}
		s.warnf("timed out after %s: %s", s.timeout, message)
		s.exit = live.ExitStatus(status.Waiting)
	}
	return nil
}

// poll shows the current state, and reports whether it is the last one.
func (w *watcher) poll(ctx context.Context) (bool, error) {
	if due, err := w.isDue(ctx); !due {
		return false, w.tolerate(ctx, err)
	}
	start := time.Now()
	snapshot, err := w.readSnapshot(ctx, w.query)
	if err != nil {
		return false, w.tolerate(ctx, err)
	}
	ds, err := w.current(ctx)
	if err != nil || ds.Generation != snapshot.Objects.DaemonSet.Generation { // the spec changed during the lists
		return false, w.tolerate(ctx, err)
	}
	report, err := w.reportOn(snapshot)
	if err != nil {
		return false, err
	}
	w.seen, w.took, w.failure, w.refusals = snapshot.Objects.DaemonSet, time.Since(start), nil, 0
	return w.conclude(report)
}

// conclude shows a report, sets the exit status, and reports whether the watch ends.
func (w *watcher) conclude(report status.Report) (bool, error) {
	last := w.report
	w.report, w.exit = report, live.ExitStatus(report.Phase)
	switch undone := undoneBetween(&last, &report); {
	case report.Rollout.IsRejected(): // even before the controller has observed it, because a deploy tool can go back at any time
		w.warnf("the update to %s-%s was given up; the revision is rejected", report.DaemonSetRef.Name, report.Rollout.Rejected)
		w.exit = live.ExitStatus(status.Stalled)
		return true, w.screen.show(w.progress(report, w.seen))
	case undone != "":
		w.warnf("the update to %s was given up; the DaemonSet returns to the stable revision %s", undone, report.Revision)
		w.exit = live.ExitStatus(status.Stalled)
		return true, nil // a rollback must not look like a complete update
	case report.Phase == status.WaitingForDelete && len(dump.PolicyTypos(daemonset.Objects{DaemonSet: w.seen}, "")) > 0:
		w.warnf("no pod updates, because the strategy is OnDelete and no rollout policy applies; see the warning about a misspelled key")
		w.exit = live.ExitStatus(status.Stalled)
	case last.Revision != "" && last.Revision != report.Revision:
		w.warnf("the template has changed; now watching the revision %s", report.Revision)
	}
	ends := report.ObservedGeneration >= report.Generation && report.Phase != status.Progressing && report.Phase != status.Waiting
	return ends, w.screen.show(w.progress(report, w.seen))
}

// undoneBetween returns the name of the revision that was undone between two reports; empty if there is none.
func undoneBetween(last, report *status.Report) string {
	switch r := report.Rollout; {
	case last.Rollout == nil || last.Revision == "":
	case last.Revision != report.Revision && strings.HasSuffix(report.Revision, "-"+last.Rollout.Stable):
		return last.Revision
	case r != nil && r.WayBack && r.Undone != "" && r.Undone != last.Rollout.Undone: // the release came and went between them
		return report.DaemonSetRef.Name + "-" + r.Undone
	}
	return ""
}

// isDue reports whether it is time for new lists. Pods, nodes and time can change the answer without changing the DaemonSet.
func (w *watcher) isDue(ctx context.Context) (bool, error) {
	if w.seen == nil {
		return true, nil
	}
	ds, err := w.current(ctx)
	if err != nil {
		return false, err
	}
	pause := max(idleInterval, idleFactor*w.took)
	if ds.ResourceVersion != w.seen.ResourceVersion || w.failure != nil {
		pause = busyFactor * w.took
	}
	return time.Since(w.report.At) >= min(pause, time.Minute), nil
}

// current reads the DaemonSet. Another one with the same name does not count.
func (w *watcher) current(ctx context.Context) (*appsv1.DaemonSet, error) {
	list, err := w.client.AppsV1().DaemonSets(w.namespace).List(ctx, metav1.ListOptions{FieldSelector: "metadata.name=" + w.query.name})
	if err != nil {
		return nil, err
	}
	if len(list.Items) == 0 || list.Items[0].DeletionTimestamp != nil || w.seen != nil && list.Items[0].UID != w.seen.UID {
		return nil, errDeleted
	}
	return &list.Items[0], nil
}

// tolerate returns an error only if it ends the watch. After the first answer, the server can be away for any time.
func (w *watcher) tolerate(ctx context.Context, err error) error {
	if apierrors.IsForbidden(err) || apierrors.IsUnauthorized(err) {
		w.refusals++
	}
	if err == nil || w.seen == nil || ctx.Err() != nil || errors.Is(err, errDeleted) || w.refusals > maxRefusals {
		return err
	}
	if w.failure == nil {
		w.warnf("%s; trying again", describeError(err))
	}
	w.failure = err
	return nil
}
