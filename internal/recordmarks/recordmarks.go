// Package recordmarks names the values in a rollout record that mean more than their type says. The stored format has no field
// for these meanings, and the packages rollout and daemonset must agree on them.
package recordmarks

import "time"

// IsUnstored reports whether Record.Started says that the program cannot store a record. Each plan then begins the attempt again.
func IsUnstored(started time.Time) bool { return started.IsZero() }

// MissingBefore returns the time in Record.Awaited for a node that lacked its pod before the attempt.
func MissingBefore(started time.Time) time.Time { return started.Add(-time.Second) }

// WasMissingBefore reports whether Record.Awaited lists a node with the time of MissingBefore.
func WasMissingBefore(awaited map[string]time.Time, node string, started time.Time) bool {
	since, listed := awaited[node]
	return listed && since.Before(started)
}

// OnlyThisRevision is the digest in Record.RejectedReleases for a rejection that does not apply to restarts of the revision.
const OnlyThisRevision = 0

// AllPodsRemoved is the length at which Record.PodRemoved stands for all nodes that only the stable template selects.
const AllPodsRemoved = 2000
