package command

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/daemonplan/daemonplan/daemonset/dump"
	"github.com/daemonplan/daemonplan/daemonset/status"
	corev1 "k8s.io/api/core/v1"
)

// maxHeartbeatAge is far above the five minutes between two reports of a kubelet.
const maxHeartbeatAge = time.Hour

// check warns if a snapshot is incomplete or from another time than the plans. The name is for messages.
func (r *run) check(s *dump.Cluster, name string) {
	if r.isLive(name) {
		r.checkLive(s)
		return
	}
	selected := r.selected(s)
	notes, err := s.Check(selected...)
	if err == nil && s.Err() == nil && len(s.Nodes()) == 0 {
		notes = append(notes, "has no Nodes, so it does not show the state of a cluster")
	}
	if err == nil && len(notes) <= 1 && !slices.ContainsFunc(selected, isUnfinished) {
		r.joinNotes(name, notes, r.ageOf(s))
	} else {
		if age := r.ageOf(s); age != "" {
			notes = append(notes, fmt.Sprintf("the newest observation is from %s, %s from the planning time; set that time with -now dump",
				s.Time().Format(time.RFC3339), age))
		}
		r.notes = append(r.notes, each(notes, func(note string) string { return oneLine(name + ": " + note) })...)
	}
	r.printNotes()
	if err != nil {
		r.report(fmt.Errorf("%w (read from %s)", err, name))
	}
	if err := s.Typos(); err != nil {
		r.warn(shorten(err))
	}
}

// joinNotes puts all notes about a healthy dump into one line.
func (r *run) joinNotes(name string, notes []string, age string) {
	if age != "" {
		notes = slices.Insert(notes, 0, "is "+age+" from the planning time (see -now)")
	}
	if len(notes) > 0 {
		r.notes = append(r.notes, oneLine(name+": "+strings.Join(notes, "; ")))
	}
	if len(r.notes) > 1 {
		r.notes = []string{strings.Join(r.notes, "; ")}
	}
}

// ageOf returns the time between a dump and the planning time. It is empty if that is short or unknown.
func (r *run) ageOf(s *dump.Cluster) string {
	if age := r.now.Sub(s.Time()).Abs(); age > maxHeartbeatAge && slices.ContainsFunc(s.Nodes(), hasHeartbeat) {
		return roughly(age)
	}
	return ""
}

// isUnfinished reports whether the stored status of a DaemonSet shows work or a fault. Only then does each note get its own line.
func isUnfinished(ds dump.DaemonSet) bool {
	return ds.Err != nil || status.FromDaemonSet(ds.Objects.DaemonSet, "").Phase != status.Complete
}

// errNoNodes replaces an answer that would call a DaemonSet complete, because it needs no pods.
var errNoNodes = errors.New("the input has no Nodes, so the state of the DaemonSet is unknown")

// requireNodes returns errNoNodes for a DaemonSet of a dump without Nodes. A live cluster can really have none.
func (r *run) requireNodes(ds dump.DaemonSet) error {
	if len(ds.Objects.Nodes) == 0 && r.source.Read == nil {
		return errNoNodes
	}
	return nil
}

// hasHeartbeat reports whether the node shows the age of a dump. All other times can be old in a quiet cluster.
func hasHeartbeat(node *corev1.Node) bool {
	return slices.ContainsFunc(node.Status.Conditions, func(c corev1.NodeCondition) bool { return !c.LastHeartbeatTime.IsZero() })
}

func isIncomplete(s *dump.Cluster, selected []dump.DaemonSet) bool {
	_, err := s.Check(selected...)
	return err != nil
}

// manifests returns the DaemonSets of the flag -with, and prints the notes about them.
func (r *run) manifests(live, with *dump.Cluster, name string) []dump.DaemonSet {
	namespace := cmp.Or(r.namespace, r.source.Namespace)
	if selected, _, ok := strings.Cut(r.daemonSet, "/"); ok {
		namespace = selected
	}
	manifests, notes := with.Manifests(live, namespace)
	for _, note := range notes {
		r.warn(oneLine(name + ": " + note))
	}
	existing := live.DaemonSets()
	for _, m := range manifests {
		if r.selects(nameOf(m)) && mayLosePolicy(find(existing, nameOf(m)).Objects.DaemonSet, m.Objects.DaemonSet) {
			r.warn(oneLine(nameOf(m)) + ": the manifest lacks the rollout policy; only a dump with --show-managed-fields shows whether an apply removes it")
		}
		if r.daemonSet == "" && !r.selects(nameOf(m)) {
			r.warn(fmt.Sprintf("%s: skipping %s, which is not in the namespace %s", name, nameOf(m), namespace))
		}
	}
	return manifests
}

func roughly(d time.Duration) string {
	const day = 24 * time.Hour
	if d < 2*day {
		return d.Round(time.Minute).String()
	}
	return fmt.Sprintf("%d days", d/day)
}
