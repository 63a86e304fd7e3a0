package script

import (
	"slices"
	"strings"
	"time"

	"github.com/daemonplan/daemonplan/backoff"
	"github.com/daemonplan/daemonplan/expectations"
)

// addBackoff adds the backoff of a failed pod: "backoff a delay=4s ago=3s" means that the delay began three seconds ago.
// The default values are 1s and 0s. Options: "generation=2" sets the observed generation, which is 1 otherwise, and
// "create" delays the creation of a pod instead. A second entry of a node replaces the first.
func (c *Cluster) addBackoff(node string, words []string) error {
	ago := time.Duration(0)
	entry := backoff.Entry{
		Key:   backoff.Key{Owner: daemonSetUID, Generation: 1, Node: node},
		Delay: backoff.DefaultInitial,
	}
	err := options{
		"delay":      duration(&entry.Delay),
		"ago":        duration(&ago),
		"generation": integer(&entry.Key.Generation),
		"create":     constant(&entry.Key.Create, true),
	}.read(words)
	entry.Since = c.snapshot.Now.Add(-ago)
	entries := &c.snapshot.Backoff
	*entries = slices.DeleteFunc(*entries, func(e backoff.Entry) bool { return e.Key == entry.Key })
	*entries = append(*entries, entry)
	return err
}

// setPending sets the writes that the cache does not show yet: "pending creates=2 deletes=p1,p2 deadline=5m". The
// deadline is relative to now. Without a deadline, the controller waits forever. "pending" alone means no writes.
func (c *Cluster) setPending(words []string) error {
	var pending expectations.Pending
	var deadline time.Duration
	err := options{
		"creates": integer(&pending.Creates),
		"deletes": func(value string) error {
			for name := range strings.SplitSeq(value, ",") {
				pending.Deletes = append(pending.Deletes, uidOf(name))
			}
			slices.Sort(pending.Deletes)
			return nil
		},
		"deadline": duration(&deadline),
	}.read(words)
	if deadline != 0 {
		pending.Deadline = c.snapshot.Now.Add(deadline)
	}
	c.snapshot.Pending = pending
	return err
}

// rememberSuspended passes the suspended nodes of the last plan to the next plan: "remember".
func (c *Cluster) rememberSuspended([]string) error {
	c.snapshot.Suspended = c.last.Suspended
	return nil
}

// advanceTime changes the current time: "advance 10s".
func (c *Cluster) advanceTime(words []string) error {
	if err := oneWord(words); err != nil {
		return err
	}
	var d time.Duration
	err := duration(&d)(words[0])
	c.snapshot.Now = c.snapshot.Now.Add(d)
	return err
}
