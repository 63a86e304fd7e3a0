package plugin

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/control"
	"github.com/spf13/cobra"
	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
)

const (
	defaultResponseTime = 10 * time.Second
	responseInterval    = 200 * time.Millisecond
	conflictTime        = time.Minute // how long a command repeats a request that conflicts with status writes
)

// fieldManager does not start with kubectl, because Flux removes the fields of such managers.
const fieldManager = "dsplan"

type decision func(daemonset.Snapshot) (control.Change, error)

// writer is one execution of a command that changes a DaemonSet.
type writer struct {
	*app
	dryRun string
	wait   time.Duration // for the response of a program; zero does not check

	nodesOptional bool // see query
}

func (w *writer) command(use, short string, run func(context.Context, []string) error) *cobra.Command {
	modes := []string{"none", "client", "server"}
	cmd := &cobra.Command{Use: use, Short: short, Args: arguments(1, 1), ValidArgsFunction: w.completeName, RunE: w.connected(run)}
	cmd.PreRunE = func(*cobra.Command, []string) error {
		if !slices.Contains(modes, w.dryRun) {
			return usagef("--dry-run must be none, client or server")
		}
		if w.wait < 0 {
			return usagef("--timeout must not be negative")
		}
		return nil
	}
	cmd.Flags().StringVar(&w.dryRun, "dry-run", "none", "client only prints the result; server also lets the API server check the request")
	cmd.Flags().Lookup("dry-run").NoOptDefVal = "client"
	_ = cmd.RegisterFlagCompletionFunc("dry-run", cobra.FixedCompletions(modes, cobra.ShellCompDirectiveNoFileComp)) // the flag exists
	return cmd
}

// change decides once, writes the result, and reports it.
func (w *writer) change(ctx context.Context, name string, decide decision) error {
	s, err := w.snapshot(ctx, name)
	if err != nil {
		return err
	}
	ds := s.Objects.DaemonSet
	c, err := decide(s)
	if err != nil {
		return err
	}
	note := map[string]string{"client": " (dry run)", "server": " (server dry run)"}[w.dryRun]
	switch {
	case c.Empty():
		note = " unchanged" + note
	case c.Order != nil && w.dryRun == "none":
		c, err = w.sendInTwoSteps(ctx, ds, c)
	case w.dryRun != "client":
		ds, err = w.send(ctx, ds, c)
	}
	if err != nil {
		return err
	}
	fmt.Fprintln(w.Out, wrapped(w.Out, oneLine("daemonset.apps/"+ds.Name+note+": "+c.Message)))
	for _, text := range c.Warnings {
		w.warnf("warning: %s", text)
	}
	if w.wait > 0 && w.dryRun == "none" {
		w.awaitProgram(ctx, ds)
	}
	return nil
}

// snapshot reads the DaemonSet by itself, because a listing replaces its unknown fields. No decision needs events.
func (w *writer) snapshot(ctx context.Context, name string) (daemonset.Snapshot, error) {
	ds, err := w.getDaemonSet(ctx, name)
	if err != nil {
		return daemonset.Snapshot{}, err
	}
	s, err := w.readSnapshot(ctx, query{namespaces: []string{ds.Namespace}, name: ds.Name, nodesOptional: w.nodesOptional})
	if err != nil {
		return s, err
	}
	// readSnapshot turns unknown fields into annotations, but an abort must write the fields themselves.
	stored, err := w.client.AppsV1().ControllerRevisions(ds.Namespace).List(ctx, metav1.ListOptions{LabelSelector: metav1.FormatLabelSelector(ds.Spec.Selector)})
	if err != nil {
		return s, err
	}
	for _, revision := range stored.Items {
		if at := slices.IndexFunc(s.Objects.Revisions, func(r *appsv1.ControllerRevision) bool { return r.Name == revision.Name }); at >= 0 {
			s.Objects.Revisions[at].Data = revision.Data
		}
	}
	s.Objects.DaemonSet = ds
	return s, nil
}

// sendInTwoSteps repeats the order of a change until a program has recorded it, and then sends and returns the rest.
func (w *writer) sendInTwoSteps(ctx context.Context, ds *appsv1.DaemonSet, c control.Change) (control.Change, error) {
	apps, owned := w.client.AppsV1(), metav1.ListOptions{LabelSelector: metav1.FormatLabelSelector(ds.Spec.Selector)}
	rest, recorded := c, false
	for start := time.Now(); !recorded && time.Since(start) < defaultResponseTime; {
		_, err := apps.DaemonSets(ds.Namespace).Patch(ctx, ds.Name, types.StrategicMergePatchType, c.Order, metav1.PatchOptions{FieldManager: fieldManager})
		if err != nil {
			return c, err
		}
		time.Sleep(responseInterval)
		revisions, err := apps.ControllerRevisions(ds.Namespace).List(ctx, owned)
		if err != nil {
			revisions = &appsv1.ControllerRevisionList{} // the next try can work, and otherwise the rest has a warning
		}
		rest, recorded = c.AfterOrder(revisions.Items)
	}
	if rest.Empty() {
		return rest, nil
	}
	_, err := w.send(ctx, ds, rest)
	if err != nil {
		w.warnf("the order to reject the revision was written, but the change of the template or the pause has failed")
	}
	return rest, err
}

// send reads only the DaemonSet again after a conflict, because the next status write would overtake a new snapshot.
func (w *writer) send(ctx context.Context, ds *appsv1.DaemonSet, c control.Change) (*appsv1.DaemonSet, error) {
	options := metav1.PatchOptions{FieldManager: fieldManager}
	if w.dryRun == "server" {
		options.DryRun = []string{metav1.DryRunAll}
	}
	if len(c.Pods) > 0 {
		return ds, w.sendToPods(ctx, ds, c, options)
	}
	for start := time.Now(); ; {
		patch, err := c.Patch(ds)
		if err != nil {
			return nil, err
		}
		stored, err := w.client.AppsV1().DaemonSets(ds.Namespace).Patch(ctx, ds.Name, types.StrategicMergePatchType, patch, options)
		if !apierrors.IsConflict(err) || time.Since(start) > conflictTime {
			return stored, err
		}
		if ds, err = w.getDaemonSet(ctx, ds.Name); err != nil {
			return nil, err
		}
	}
}

// sendToPods checks the DaemonSet before each pod, so that a verdict stops when another attempt begins.
func (w *writer) sendToPods(ctx context.Context, ds *appsv1.DaemonSet, c control.Change, options metav1.PatchOptions) error {
	for i, pod := range c.Pods {
		current, err := w.getDaemonSet(ctx, ds.Name)
		if err == nil {
			if _, err = c.Patch(current); err != nil && i > 0 && w.dryRun == "none" {
				err = errors.New("the DaemonSet was changed meanwhile, so only some pods have the verdict; check its status, and try again")
			}
		}
		if err == nil {
			_, err = w.client.CoreV1().Pods(ds.Namespace).Patch(ctx, pod.Name, types.MergePatchType, pod.Patch, options)
		}
		if err != nil {
			w.warnf("stopped at pod %s, after %d of %d pods", pod.Name, i, len(c.Pods))
			return err
		}
	}
	return nil
}

// awaitProgram only warns, because the write has succeeded.
func (w *writer) awaitProgram(ctx context.Context, ds *appsv1.DaemonSet) {
	err := wait.PollUntilContextTimeout(ctx, responseInterval, w.wait, true, func(ctx context.Context) (bool, error) {
		if latest, err := w.getDaemonSet(ctx, ds.Name); err == nil {
			ds = latest
		}
		return control.Unattended(ds) == "", nil
	})
	if err != nil {
		w.warnf("warning: %s", control.Unattended(ds))
	}
}
