// Package recordtext converts between a rollout record and its annotation, without repeating the work for its lists of nodes.
//
// A record can list thousands of nodes, and an update changes it thousands of times. Almost all of these changes only say which
// node the update waits for.
package recordtext

import (
	"encoding/json"
	"strings"

	"github.com/daemonplan/daemonplan/rollout"
)

// maxStored is how many bytes of annotations an API server stores. A longer text is parsed as a whole, because without its lists it
// could pass the size limit of rollout.ParseRecord.
const maxStored = 256 << 10

// placeholder is the JSON of one short list. Format marshals the record with this list, and replaces it with the JSON of the real ones.
// No string can contain it, because JSON escapes quotes.
const placeholder = `,"chosen":["AAAAAAAA"]`

// Cache remembers the lists of the last record that it has parsed. That changes no result: Parse is rollout.ParseRecord, and Format
// is json.Marshal. The zero value is empty.
type Cache struct {
	lists rollout.Record // has no other fields
	json  string         // of the lists, as a part of a record; empty until it is needed
}

// Parse reads a record. Callers must not modify its lists.
func (c *Cache) Parse(text string) (rollout.Record, error) {
	if lists := c.listsJSON(); lists != "" && len(text) <= maxStored {
		if before, after, found := strings.Cut(text, lists); found {
			rest, err := rollout.ParseRecord([]byte(before + after))
			if r := withLists(rest, &c.lists); err == nil && c.Format(r) == text { // otherwise the text has more lists, or another form
				return r, nil
			}
		}
	}
	r, err := rollout.ParseRecord([]byte(text))
	*c = Cache{lists: withLists(rollout.Record{}, &r)}
	return r, err
}

// Format returns the text of a record. It is empty if a time is beyond the year 9999.
func (c *Cache) Format(r rollout.Record) string {
	if known := withLists(r, &c.lists); !known.Equal(&r) || c.listsJSON() == "" {
		return marshal(r)
	}
	return strings.Replace(marshal(withLists(r, &rollout.Record{Chosen: []rollout.Digest{0}})), placeholder, c.json, 1)
}

func (c *Cache) listsJSON() string {
	if c.json == "" && !c.lists.Equal(&rollout.Record{}) {
		start := strings.TrimSuffix(marshal(rollout.Record{}), "}")
		c.json = strings.TrimSuffix(strings.TrimPrefix(marshal(c.lists), start), "}")
	}
	return c.json
}

// withLists returns r with the lists of another record. These fields follow each other in the JSON.
func withLists(r rollout.Record, of *rollout.Record) rollout.Record {
	r.Chosen, r.Failed, r.Early, r.PodRemoved = of.Chosen, of.Failed, of.Early, of.PodRemoved
	r.Pools, r.Baked, r.Failures = of.Pools, of.Baked, of.Failures
	r.Sick, r.Suspects, r.Tolerated = of.Sick, of.Suspects, of.Tolerated
	return r
}

func marshal(r rollout.Record) string {
	text, _ := json.Marshal(r) // fails only for years beyond 9999
	return string(text)
}
