package steering

import (
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/internal/storedtext"
)

// The conditions do not show whether the process with a former name still runs. A process therefore replaces that name only
// once. If the other process runs, it objects, and both stop.

// renameDelay is how long the former name stays, because a Deployment runs the old pod and the new one together for a while.
const renameDelay = time.Minute

// rename says when this process replaces a former name. The zero value means that the DaemonSet has had the present name.
type rename struct{ at time.Time }

// decideAsSuccessor is steer.Decide for a program whose former name can be in the conditions.
func (s *syncer) decideAsSuccessor(ds *appsv1.DaemonSet, plan *daemonset.Plan, now time.Time, o steer.Options) steer.Decision {
	s.noteOwnName(ds)
	if !s.hasFormerName(ds) {
		return steer.Decide(ds, *plan, now, o)
	}
	value, _ := s.renames.LoadOrStore(kube.KeyOf(ds), rename{at: now.Add(renameDelay)})
	r, _ := value.(rename)
	if r.at.IsZero() {
		return steer.Decide(ds, *plan, now, o)
	}
	if now.Before(r.at) {
		o.Program, _ = steer.SteeredBy(ds)
		d := steer.Decide(ds, *plan, now, o)
		d.Plan.NextChange = kube.Earlier(d.Plan.NextChange, r.at)
		return d
	}
	ds = s.renamed(ds)
	d := steer.Decide(ds, *plan, now, o)
	if !slices.ContainsFunc(d.Conditions, func(c appsv1.DaemonSetCondition) bool { return c.Type == steer.Steered }) {
		d.Conditions = append(d.Conditions, kube.DaemonSetCondition(ds, steer.Steered))
	}
	return d
}

// renamed returns a copy of the DaemonSet whose conditions have the present name, and no conflict.
func (s *syncer) renamed(ds *appsv1.DaemonSet) *appsv1.DaemonSet {
	ds = ds.DeepCopy()
	ds.Status.Conditions = slices.DeleteFunc(ds.Status.Conditions, func(c appsv1.DaemonSetCondition) bool { return c.Reason == string(steer.OtherProgram) })
	for i, c := range ds.Status.Conditions {
		if c.Type == steer.Steered {
			ds.Status.Conditions[i].Message = s.Program
		}
	}
	return ds
}

// noteOwnName ends the rename if the DaemonSet has the present name, and no conflict with a former one.
func (s *syncer) noteOwnName(ds *appsv1.DaemonSet) {
	if program, _ := steer.SteeredBy(ds); s.WasNamed != nil && program == s.Program && !s.hasFormerName(ds) {
		s.renames.Store(kube.KeyOf(ds), rename{})
	}
}

// hasFormerName reports whether the conditions name this program by a former name, and name no other program.
// It is false if the user has selected a program.
func (s *syncer) hasFormerName(ds *appsv1.DaemonSet) bool {
	program, steered := steer.SteeredBy(ds)
	if s.WasNamed == nil || s.Program == "" || !steered || ds.Annotations[steer.ProgramAnnotation] != "" {
		return false
	}
	names := []string{program}
	if stalled := kube.DaemonSetCondition(ds, steer.Stalled); stalled.Reason == string(steer.OtherProgram) {
		_, both, _ := strings.Cut(stalled.Message, storedtext.TwoPrograms)
		both, _, _ = strings.Cut(both, ". ")
		names = append(names, strings.Split(both, " and ")...)
	}
	names = slices.DeleteFunc(names, func(name string) bool { return name == s.Program })
	return len(names) > 0 && !slices.ContainsFunc(names, func(name string) bool { return !s.WasNamed(name) })
}
