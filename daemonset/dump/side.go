package dump

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
)

// deferredContent is a file that counts only if the input does not show the state of a cluster without it.
type deferredContent struct {
	name  string
	found content // the objects of a manifest, or an error
}

// addOrDefer handles the result for a file that was found in a directory or an archive. It returns the errors that stop the input.
func (l *loader) addOrDefer(in input, role role, found content) error {
	fails := found.err != nil || len(found.invalid) > 0 && found.hasOnlyClasses()
	switch {
	case role == neededFile || errors.Is(found.err, errFiles) || errors.Is(found.err, errUnpacked):
		return l.stop(l.cluster.add(found))
	case role == deferredFile:
		l.cluster.deferred = append(l.cluster.deferred, deferredContent{l.shortName(in.name), found})
	case fails:
		l.cluster.skipUnreadable(l.shortName(in.name))
	default:
		return l.cluster.add(found)
	}
	return nil
}

// addDeferred decides about the deferred files. Beside the state of a cluster, those with an error are side files.
func (c *Cluster) addDeferred() (first error) {
	isState := c.stored > 0
	for _, d := range c.deferred {
		for _, e := range d.found.entries {
			e.isManifest = true
		}
		if isState && (d.found.err != nil || len(d.found.invalid) > 0) {
			c.skipUnreadable(d.name)
		} else {
			first = cmp.Or(first, c.add(d.found))
		}
	}
	c.deferred = nil
	return first
}

// skip counts a file that has no objects. It is named if it could have had some.
func (l *loader) skip(in input) error {
	l.cluster.skipped++
	if dataName.MatchString(in.path) && !unrelatedPath.MatchString(in.path) || archiveName.MatchString(in.path) {
		l.cluster.unrelated = append(l.cluster.unrelated, l.shortName(in.name))
	}
	return nil
}

// skipUnreadable counts and names a side file that cannot be read.
func (c *Cluster) skipUnreadable(name string) {
	c.skipped++
	c.unreadable = append(c.unreadable, name)
}

// shortName removes the directory or the archive that the caller named.
func (l *loader) shortName(name string) string {
	return strings.TrimPrefix(strings.TrimPrefix(name, l.root+string(filepath.Separator)), l.root+": ")
}

// skipNote counts the skipped files. It names those with an error, or else a few others.
func (c *Cluster) skipNote() string {
	const most = 3
	note := fmt.Sprintf("logs and unrelated files that were skipped: %d", c.skipped)
	switch {
	case len(c.unreadable) > 0:
		return note + " (could not use " + listSome(c.unreadable) + ")"
	case len(c.unrelated) > 0:
		return note + " (such as " + strings.Join(c.unrelated[:min(len(c.unrelated), most)], ", ") + ")"
	}
	return note
}
