package command

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/daemonplan/daemonplan/daemonset/dump"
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
	notes, err := s.Check(r.selected(s)...)
	if err == nil && s.Err() == nil && len(s.Nodes()) == 0 {
		notes = append(notes, "has no Nodes, so the DaemonSets need no pods")
	}
	for _, note := range notes {
		r.warn(oneLine(name + ": " + note))
	}
	if err != nil {
		r.report(fmt.Errorf("%w (read from %s)", err, name))
	}
	if err := s.Typos(); err != nil {
		r.warn(shorten(err))
	}
	at := s.Time()
	if age := r.now.Sub(at).Abs(); age > maxHeartbeatAge && slices.ContainsFunc(s.Nodes(), hasHeartbeat) {
		r.warn(fmt.Sprintf("%s: the newest observation is from %s, %s from the planning time; set that time with -now dump",
			name, at.Format(time.RFC3339), roughly(age)))
	}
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
	for _, m := range manifests {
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
