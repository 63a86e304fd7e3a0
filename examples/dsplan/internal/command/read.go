package command

import (
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync"

	"github.com/daemonplan/daemonplan/daemonset/dump"
)

// read reads files into one snapshot. It reports every file that cannot be read, and then returns nil. With
// "-now dump", the snapshot of -f sets the planning time.
func (r *run) read(files ...string) *dump.Cluster {
	if slices.ContainsFunc(files, r.isLive) {
		return r.readLive(nil)
	}
	snapshot := &dump.Cluster{Trim: true}
	r.show("reading " + describeFiles(files))
	errs := snapshot.ReadPaths(r.in, files...)
	r.progress.clear()
	for _, err := range errs {
		r.report(err)
	}
	r.addNotes(snapshot)
	if len(errs) > 0 {
		return nil
	}
	if slices.Equal(files, r.singleFiles()) {
		r.useTimeOf(snapshot, describeFiles(files))
	}
	return snapshot
}

func (r *run) addNotes(s *dump.Cluster) {
	for _, note := range s.Notes() {
		r.notes = append(r.notes, shorten(errors.New(note)))
	}
}

// useTimeOf sets the planning time for "-now dump".
func (r *run) useTimeOf(s *dump.Cluster, name string) {
	r.reportNoTime = nil
	switch {
	case !r.nowFromDump:
	case s.Time().IsZero():
		r.reportNoTime = sync.OnceFunc(func() {
			r.report(fmt.Errorf("-now dump: found no time in %s; give a time, such as -now 2006-01-02T15:04:05Z", name))
		})
	default:
		r.now = s.Time()
	}
}

// lacksTime reports the error if "-now dump" has found no time. Commands ask last, so that other errors are reported first.
func (r *run) lacksTime() bool {
	if r.reportNoTime != nil {
		r.reportNoTime()
	}
	return r.reportNoTime != nil
}

// open calls read with the content of a file or of the standard input.
func (r *run) open(name string, read func(io.Reader) error) error {
	r.show("reading " + displayName(name))
	defer r.progress.clear()
	if name == standardInput {
		return read(r.in)
	}
	file, err := os.Open(name)
	if err != nil {
		return err
	}
	defer file.Close()
	return read(file)
}

func displayName(file string) string {
	if file == standardInput {
		return "standard input"
	}
	return file
}

// describeFiles names a few files, and counts many, so that their names do not hide the rest of a message.
func describeFiles(files []string) string {
	names := strings.Join(each(files, displayName), ", ")
	if len(files) > 3 || len(files) > 1 && len(names) > maxMessage/4 {
		return fmt.Sprintf("%d files", len(files))
	}
	return names
}

// readDaemonSets reads one snapshot and returns its selected DaemonSets. It reports errors.
func (r *run) readDaemonSets(files []string) []dump.DaemonSet {
	snapshot := r.read(files...)
	if snapshot == nil {
		return nil
	}
	name := describeFiles(files)
	selected := r.selected(snapshot)
	if len(selected) == 0 {
		r.reportEmpty(snapshot, name)
	} else {
		r.check(snapshot, name)
	}
	return selected
}

// selected returns the DaemonSets that the flags -n and -ds select.
func (r *run) selected(s *dump.Cluster) []dump.DaemonSet {
	return slices.DeleteFunc(s.DaemonSets(), func(ds dump.DaemonSet) bool { return !r.selects(nameOf(ds)) })
}

// reportEmpty reports a snapshot without selected DaemonSets. An invalid object could be the missing one.
func (r *run) reportEmpty(s *dump.Cluster, name string) {
	err := s.Err()
	switch {
	case r.namespace != "":
		r.report(fmt.Errorf("%s: has no %s in the namespace %s", name, strings.TrimSpace("DaemonSet "+r.daemonSet), r.namespace))
	case r.daemonSet != "":
		r.report(fmt.Errorf("%s: has no DaemonSet %s", name, r.daemonSet))
	case err == nil:
		err = errors.New(name + ": has no DaemonSets")
	}
	if err != nil {
		r.report(err)
	}
}
