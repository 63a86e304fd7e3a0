package command

import (
	"fmt"
	"io"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/dump"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/daemonset/summary"
)

const summaryOutput = "summary" // a value of the flag -o

// planned is the plan for a DaemonSet, or the error that prevents it.
type planned struct {
	name     string // with the namespace
	snapshot daemonset.Snapshot
	plan     daemonset.Plan
	err      error
}

// view converts plans to the output of a command.
type view interface {
	text(p planned) string // only for plans without an error
	json(p planned) any
}

type planView struct{}

func (planView) text(p planned) string {
	text := daemonset.Describe(p.plan)
	if lost := len(p.plan.LostNodes()); lost > 0 {
		text += fmt.Sprintf("lost  the daemon is removed from %d of %d nodes\n", lost, len(p.plan.Nodes))
	}
	if r := p.plan.Rollout; r != nil && r.Steered {
		text += "steered  " + r.String() + "\n"
	} else if r != nil {
		text += "rollout  " + r.String() + "\n"
	}
	return text
}

func (planView) json(p planned) any { return planToJSON(p) }

func runPlan(r *run, args []string) error {
	r.outputs = append(r.outputs, summaryOutput)
	if err := r.parse(args); err != nil {
		return err
	}
	r.planAll(planView{})
	return nil
}

// planAll plans the DaemonSets of all files. Files with several snapshots come last.
func (r *run) planAll(v view) {
	if single := r.singleFiles(); len(single) > 0 {
		r.planEach(r.readDaemonSets(single), "", v)
	}
	for _, file := range r.files {
		if hasLines(file) {
			r.planLines(file, v)
		}
	}
	if r.results == 0 {
		r.exit = exitFailed
	}
}

// planLines plans each snapshot in a file separately. It counts incomplete snapshots instead of reporting each one, because
// all lines have the same mistake if the file is a list of objects.
func (r *run) planLines(file string, v view) {
	number, empty, incomplete := 0, 0, 0
	err := r.open(file, func(in io.Reader) error {
		for snapshot, err := range dump.Lines(file, in) {
			number++
			if err != nil {
				r.report(err)
				continue
			}
			name := fmt.Sprintf("%s: document %d", file, number)
			r.addNotes(snapshot)
			r.printNotes()
			r.useTimeOf(snapshot, name)
			selected := r.selected(snapshot)
			switch {
			case len(selected) == 0 && r.daemonSet+r.namespace == "" && snapshot.Err() == nil:
				empty++
			case len(selected) == 0:
				r.reportEmpty(snapshot, name)
			case isIncomplete(snapshot, selected):
				incomplete++
			}
			r.planEach(selected, " in "+name, v)
			r.show("reading " + file)
		}
		return nil
	})
	if err != nil {
		r.report(err)
	}
	const hint = "each line is a separate snapshot, unless the name of the file ends with .json"
	if incomplete > 0 {
		r.report(fmt.Errorf("%s: snapshots without all Nodes, Pods or ControllerRevisions: %d; %s", file, incomplete, hint))
	}
	if empty > 0 {
		r.warn(fmt.Sprintf("%s: snapshots without DaemonSets: %d; %s", file, empty, hint))
	}
}

// planEach plans DaemonSets and prints the results. The text output contains the origin after the name.
func (r *run) planEach(daemonSets []dump.DaemonSet, origin string, v view) {
	for _, ds := range daemonSets {
		p := planned{name: nameOf(ds), snapshot: daemonset.Snapshot{Objects: ds.Objects, Now: r.now}, err: ds.Err}
		r.show("planning " + p.name)
		if p.err == nil {
			p.plan, p.err = steer.Preview(p.snapshot, r.options())
		}
		if _, isStatus := v.(*statusView); isStatus && p.err == nil {
			p.err = r.requireNodes(ds)
		}
		if p.err != nil {
			r.exit = exitFailed
		}
		switch note := r.policyWarnings(p.name, ds.Objects); {
		case p.err == nil && r.lacksTime():
		case r.output == jsonOutput:
			r.printJSON(v.json(p))
		case p.err != nil:
			r.printText(p.name+origin, "error: "+shorten(p.err)+"\n")
		case r.output == summaryOutput:
			r.printSummary(p.name+origin, p.plan)
			say(r.out, note)
		default:
			r.printText(p.name+origin, v.text(p)+r.policyNote(ds.Objects.DaemonSet)+note)
		}
	}
}

// printSummary prints the summary of a plan under its name. The summary is already escaped, and say would destroy its colors.
func (r *run) printSummary(name string, plan daemonset.Plan) {
	r.progress.clear()
	if r.results++; r.results > 1 {
		say(r.out, "\n")
	}
	say(r.out, "# "+name+"\n")
	fmt.Fprint(r.out, summary.Plan(plan, summary.Options{Color: r.color}))
}
