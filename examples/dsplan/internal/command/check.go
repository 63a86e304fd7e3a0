package command

import (
	"fmt"
	"strings"
	"time"

	"github.com/daemonplan/daemonplan/daemonset/dump"
)

// maxHeartbeatAge is far above the five minutes between two reports of a kubelet.
const maxHeartbeatAge = time.Hour

// check warns if a snapshot is incomplete or from another time than the plans. The name is for messages.
func (r *run) check(s *dump.Cluster, name string) {
	if s.Err() != nil {
		return // the DaemonSets have the same error
	}
	switch kinds := s.MissingKinds(); {
	case len(kinds) > 0:
		r.report(fmt.Errorf("%s: has no %s, although the status of its DaemonSets counts some, so the output is wrong. "+
			"Create the dump with: kubectl get daemonsets,nodes,pods,controllerrevisions -A -o yaml", name, strings.Join(kinds, " and no ")))
	case len(s.Nodes()) == 0:
		r.warn(name + ": has no Nodes, so the DaemonSets need no pods")
	}
	heartbeat := s.Time()
	if age := r.now.Sub(heartbeat).Abs(); !heartbeat.IsZero() && age > maxHeartbeatAge {
		r.warn(fmt.Sprintf("%s: the last node heartbeat is from %s, %s from the planning time; set that time with -now",
			name, heartbeat.UTC().Format(time.RFC3339), roughly(age)))
	}
}

func roughly(d time.Duration) string {
	const day = 24 * time.Hour
	if d < 2*day {
		return d.Round(time.Minute).String()
	}
	return fmt.Sprintf("%d days", d/day)
}
