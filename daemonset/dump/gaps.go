package dump

import (
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
)

// HasOnlyDaemonSets reports whether the Cluster contains no other objects, so that it was read from manifests.
func (c *Cluster) HasOnlyDaemonSets() bool {
	return len(c.nodes) == 0 && len(c.pods) == 0 && len(c.revisions) == 0
}

// MissingKinds returns the kinds without any object, although the status of a DaemonSet counts some. Plans for such a
// Cluster are wrong. Without pods, for example, they create new ones on all nodes.
func (c *Cluster) MissingKinds() []string {
	var missing []string
	add := func(kind string, objects int, isCounted func(appsv1.DaemonSetStatus) bool) {
		if objects == 0 && slices.ContainsFunc(c.daemonSets, func(ds *appsv1.DaemonSet) bool { return isCounted(ds.Status) }) {
			missing = append(missing, kind+"s")
		}
	}
	add(nodeKind, len(c.nodes), func(status appsv1.DaemonSetStatus) bool { return status.DesiredNumberScheduled > 0 })
	add(podKind, len(c.pods), func(status appsv1.DaemonSetStatus) bool { return status.CurrentNumberScheduled > 0 })
	add(revisionKind, len(c.revisions), func(status appsv1.DaemonSetStatus) bool { return status.ObservedGeneration > 0 })
	return missing
}

// Time returns the latest heartbeat of all nodes, which is close to the time of the dump. It is zero if no node has
// one.
func (c *Cluster) Time() time.Time {
	var last time.Time
	for _, node := range c.nodes {
		for i := range node.Status.Conditions {
			if at := node.Status.Conditions[i].LastHeartbeatTime.Time; at.After(last) {
				last = at
			}
		}
	}
	return last
}
