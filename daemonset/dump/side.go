package dump

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
)

// deferredContent is a file that counts only if the input does not show the state of a cluster without it.
type deferredContent struct {
	in    input
	found content // the objects of a manifest, or an error
}

// addOrDefer handles the result for a file that was found in a directory or an archive. It returns the errors that stop the input.
func (l *loader) addOrDefer(in input, role role, found content) error {
	l.hasState = l.hasState || slices.ContainsFunc(found.entries, (*entry).isStoredDaemonSet)
	fails := found.err != nil || len(found.invalid) > 0 && len(found.entries) == 0
	switch {
	case role == neededFile || errors.Is(found.err, errFiles) || errors.Is(found.err, errUnpacked):
		return l.stop(l.cluster.add(found))
	case role == deferredFile:
		l.deferred = append(l.deferred, deferredContent{input{name: in.name}, found})
	case fails:
		l.skipUnreadable(in)
	default:
		return l.cluster.add(found)
	}
	return nil
}

// finish decides about the deferred files of all paths. Beside the state of a cluster, those with an error are side files.
// It returns the errors of paths that have stopped, which can hold that state, or else the first error of each loader.
func (c *Cluster) finish(loaders []*loader, stops ...error) []error {
	if errs := slices.DeleteFunc(stops, isNil); len(errs) > 0 {
		return errs
	}
	errs := make([]error, len(loaders))
	isState := slices.ContainsFunc(c.daemonSets, func(ds *appsv1.DaemonSet) bool { return ds.UID != "" })
	for i, l := range loaders {
		for _, d := range l.deferred {
			for _, e := range d.found.entries {
				e.isManifest = true
			}
			if isState && (d.found.err != nil || len(d.found.invalid) > 0) {
				l.skipUnreadable(d.in)
			} else {
				errs[i] = cmp.Or(errs[i], c.add(d.found))
			}
		}
	}
	return slices.DeleteFunc(errs, isNil)
}

func isNil(err error) bool { return err == nil }

func (e *entry) isStoredDaemonSet() bool {
	return e.id.kind == daemonSetKind && e.object.GetUID() != ""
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
func (l *loader) skipUnreadable(in input) {
	l.cluster.skipped++
	l.cluster.unreadable = append(l.cluster.unreadable, l.shortName(in.name))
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
