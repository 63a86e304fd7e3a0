package command

import (
	"flag"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/daemonplan/daemonplan/daemonset/dump"
	appsv1 "k8s.io/api/apps/v1"
)

// liveName stands for a Source in the list of files, and so in messages.
const liveName = "the cluster"

// Source provides the objects of a live cluster.
type Source struct {
	// Namespace is for manifests that have none.
	Namespace string
	// Read reads the objects. The command diff passes the namespaces of its manifests.
	Read func(namespaces []string) (*dump.Cluster, error)
	// Spell returns how users write the flag with this name, for messages. Nil means -NAME.
	Spell func(name string) string
	// KubectlFlags selects the cluster in the commands that the output advises; see daemonset.Options.
	KubectlFlags string
}

// RunLive runs a command on a Source, and returns the exit status. An error means wrong usage.
func RunLive(name string, args []string, s Streams, source Source) (int, error) {
	command, ok := commands()[name]
	if !ok {
		return exitUsage, fmt.Errorf("unknown command %q", name)
	}
	r := newRun(s, time.Now)
	r.source, r.files = source, []string{liveName}
	if source.Spell != nil {
		r.spell = source.Spell
	}
	if err := command(r, args); err != nil {
		return exitUsage, err
	}
	return r.finish(), nil
}

func (r *run) isLive(name string) bool { return r.source.Read != nil && name == liveName }

// origin names the input in a sentence.
func (r *run) origin() string {
	if r.source.Read != nil {
		return liveName
	}
	return "the dump"
}

// readLive reads the Source. It reports an error, and then returns nil.
func (r *run) readLive(namespaces []string) *dump.Cluster {
	snapshot, err := r.source.Read(namespaces)
	if err != nil {
		r.report(err)
		return nil
	}
	r.now = time.Now()
	r.addNotes(snapshot)
	r.printNotes()
	return snapshot
}

// readBoth reads both sides of a comparison. From a Source, it reads only the namespaces that the file needs.
func (r *run) readBoth(with string) (before, after *dump.Cluster) {
	if after = r.read(with); after != nil && len(after.DaemonSets()) == 0 && after.Err() != nil { // the DaemonSet can be the invalid object
		r.report(after.Err())
		after = nil
	}
	switch {
	case r.source.Read == nil:
		return r.read(r.files...), after
	case after == nil:
		return nil, nil
	}
	manifests, _ := after.Manifests(&dump.Cluster{}, r.source.Namespace)
	manifests = slices.DeleteFunc(manifests, func(m dump.DaemonSet) bool { return !r.selects(nameOf(m)) })
	return r.readLive(slices.Compact(slices.Sorted(slices.Values(each(manifests, func(m dump.DaemonSet) string { return m.Namespace }))))), after
}

// checkLive prints the notes that apply to a live cluster.
// Its lists are complete, so it does not compare them with the stored status, which can only be out of date.
func (r *run) checkLive(s *dump.Cluster) {
	selected := r.selected(s)
	for i, ds := range selected {
		if stored := ds.Objects.DaemonSet; stored != nil {
			selected[i].Objects.DaemonSet = &appsv1.DaemonSet{ObjectMeta: stored.ObjectMeta, Spec: stored.Spec}
		}
	}
	notes, _ := s.Check(selected...)
	for _, note := range notes {
		r.warn(oneLine(liveName + ": " + note))
	}
}

// Flag describes a flag of a command.
type Flag struct {
	Name  string
	Value string // such as FILE; empty if the flag needs no value
	Usage string
}

// LiveFlags returns the flags of a command with their help, except those that select the input, the time and the format.
func LiveFlags(name string) []Flag {
	if commands()[name] == nil {
		return nil
	}
	var flags []Flag
	all := flagsOf(name)
	all.VisitAll(func(f *flag.Flag) {
		if !slices.Contains([]string{"f", "R", "n", "A", "ds", "now", "o"}, f.Name) {
			flags = append(flags, Flag{Name: f.Name, Value: all.valueName(f), Usage: strings.ReplaceAll(f.Usage, "\n", " ")})
		}
	})
	return flags
}
