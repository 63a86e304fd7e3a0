package command

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/diff"
	"github.com/daemonplan/daemonplan/daemonset/dump"
)

func runDiff(r *run, args []string) error {
	var with string
	var maxNames int
	r.fileVar(&with, "with", "compare with these changed DaemonSets, or with this other dump")
	r.namesVar(&maxNames)
	if err := r.parse(args); err != nil {
		return err
	}
	if with == "" {
		return fmt.Errorf("%s is missing", r.spell("with"))
	}
	if err := requireSingle(append(r.files, with)...); err != nil {
		return err
	}
	before, after := r.readBoth(with)
	if before != nil && after != nil {
		r.compareAll(before, after, displayName(with), maxNames)
	}
	return nil
}

func (r *run) compareAll(before, after *dump.Cluster, with string, maxNames int) {
	r.check(before, describeFiles(r.files))
	var comparisons []comparison
	if after.IsManifest() {
		comparisons = compareWithManifests(before, r.manifests(before, after, with))
	} else {
		r.check(after, with)
		comparisons = compareDumps(before, after)
	}
	comparisons = slices.DeleteFunc(comparisons, func(c comparison) bool { return !r.selects(c.name) })
	switch {
	case len(comparisons) == 0 && r.daemonSet != "":
		r.report(fmt.Errorf("neither %s nor %s has a DaemonSet %s to compare", r.origin(), with, r.daemonSet))
	case len(comparisons) == 0 && r.namespace != "":
		r.report(fmt.Errorf("%s: has no DaemonSets in the namespace %s", with, r.namespace))
	case len(comparisons) == 0:
		r.report(fmt.Errorf("%s: has no DaemonSets", with))
	}
	for _, c := range comparisons {
		r.compare(c, maxNames)
	}
}

// comparison contains a DaemonSet before and after a change, with the objects that its plans need. A missing DaemonSet is
// nil.
type comparison struct {
	name          string
	before, after daemonset.Objects
	assumed       []string // see diff.Merged
	err           error    // why the DaemonSet cannot be compared
}

// compareWithManifests applies each manifest to the DaemonSet of the same name in the dump.
func compareWithManifests(snapshot *dump.Cluster, manifests []dump.DaemonSet) []comparison {
	existing := snapshot.DaemonSets()
	return each(manifests, func(manifest dump.DaemonSet) comparison {
		before := find(existing, nameOf(manifest))
		c := comparison{name: nameOf(manifest), before: before.Objects, err: cmp.Or(manifest.Err, before.Err)}
		if c.err != nil {
			return c
		}
		stored := before.Objects.DaemonSet.DeepCopy()
		isLastApplied := snapshot.IsManifest() && stored != nil && stored.UID == ""
		if isLastApplied {
			stored.Annotations = nil
		}
		merged, err := diff.Merge(stored, manifest.Manifest)
		if c.err = err; err != nil {
			return c
		}
		c.after, c.assumed = snapshot.ObjectsOf(merged.DaemonSet), merged.Assumed
		c.after.PriorityClasses = manifest.Objects.PriorityClasses
		if before.Name != "" {
			c.after.Revisions = before.Objects.Revisions
		}
		if isLastApplied {
			c.assumed = nil
		}
		return c
	})
}

func compareDumps(before, after *dump.Cluster) []comparison {
	old, changed := before.DaemonSets(), after.DaemonSets()
	edited, _ := after.Manifests(before, "default") // only for their errors
	names := each(append(slices.Clone(old), changed...), nameOf)
	slices.Sort(names)
	return each(slices.Compact(names), func(name string) comparison {
		b, a := find(old, name), find(changed, name)
		return comparison{name: name, before: b.Objects, after: a.Objects, err: cmp.Or(b.Err, a.Err, find(edited, name).Err)}
	})
}

// find returns the DaemonSet of a name, or an empty one.
func find(list []dump.DaemonSet, name string) dump.DaemonSet {
	i := slices.IndexFunc(list, func(ds dump.DaemonSet) bool { return nameOf(ds) == name })
	if i < 0 {
		return dump.DaemonSet{}
	}
	return list[i]
}

// diffJSON is the JSON output of the command diff for a DaemonSet.
type diffJSON struct {
	DaemonSet string       `json:"daemonSet"`
	Counts    []diff.Count `json:"counts"`
	Report    *diff.Report `json:"report,omitempty"`
	Fit       diff.Fit     `json:"fit,omitzero"`
	Assumed   []string     `json:"assumedRemoved,omitempty"`
	Error     string       `json:"error,omitempty"`
}

func (r *run) compare(c comparison, maxNames int) {
	r.show("comparing " + c.name)
	var report diff.Report
	var fit diff.Fit
	after, err := daemonset.Snapshot{Objects: c.after, Now: r.now}, c.err
	if err == nil {
		report, err = diff.Snapshots(daemonset.Snapshot{Objects: c.before, Now: r.now}, after, r.options())
	}
	if err == nil && !report.Empty() {
		fit, err = diff.CheckFit(after, r.options())
	}
	if err != nil {
		r.exit = exitFailed
	}
	switch note := r.policyWarnings(c.name, c.after); {
	case err != nil && r.output == jsonOutput:
		r.printJSON(diffJSON{DaemonSet: c.name, Counts: []diff.Count{}, Error: shorten(err)})
	case err != nil:
		r.printText(c.name, "error: "+shorten(err)+"\n")
	case r.lacksTime():
	case r.output == jsonOutput:
		r.printJSON(diffJSON{DaemonSet: c.name, Counts: append([]diff.Count{}, report.Counts()...), Report: &report, Fit: fit, Assumed: c.assumed})
	default:
		stuck := diff.DescribeFit(diff.Fit{Stuck: fit.Stuck}, maxNames) // it comes first, because the change would not end
		fit.Stuck = nil
		r.printText(c.name, stuck+report.Text(maxNames)+diff.DescribeFit(fit, maxNames)+describeAssumed(c.assumed)+note)
	}
}

// describeAssumed returns lines about the fields of diff.Merged.Assumed, or nothing if there are none.
func describeAssumed(paths []string) string {
	if len(paths) == 0 {
		return ""
	}
	return "assumed: the last applied manifest is unknown; these fields are removed, as by Helm or server-side apply\n  " +
		strings.Join(each(paths, oneLine), "\n  ") + "\n  They stay if they were added by hand, or with a first client-side kubectl apply.\n"
}
