package command

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"strings"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/dump"
	"github.com/daemonplan/daemonplan/daemonset/simulate"
	"github.com/daemonplan/daemonplan/daemonset/status"
	"github.com/daemonplan/daemonplan/daemonset/steer"

	"github.com/daemonplan/daemonplan/examples/dsplan/internal/picture"
)

// simulation is one execution of the command simulate.
type simulation struct {
	*run
	options simulate.Options
	with    string // the file with changed DaemonSets; empty for none
	images  []containerImage
	pages   []simulate.Result // for the HTML output
}

func runSimulate(r *run, args []string) error {
	s := &simulation{run: r, options: simulate.Options{Model: simulate.DefaultModel()}}
	s.options.Progress = func(p simulate.Progress) { r.progress.simulated.Store(&p) }
	r.outputs = append(r.outputs, htmlOutput)
	s.defineChangeFlags()
	defineModelFlags(r.flags, &s.options)
	if err := r.parse(args); err != nil {
		return err
	}
	if err := cmp.Or(requireSingle(r.files...), checkModelFlags(r.flags, &s.options.Model)); err != nil {
		return err
	}
	s.options.Plan = r.options()
	daemonSets, manifests := s.readInput()
	if len(daemonSets) == 0 {
		return nil
	}
	if err := s.applyChange(daemonSets, manifests); err != nil {
		r.report(err)
		for _, ds := range daemonSets {
			s.printError(ds, cmp.Or(ds.Err, err))
		}
		return nil
	}
	s.simulateAll(daemonSets)
	if r.output == htmlOutput {
		var page strings.Builder
		if err := picture.Write(&page, s.pages); err != nil {
			r.report(err)
		}
		say(r.out, page.String())
	}
	return nil
}

// simulateAll simulates the DaemonSets one after the other. Ctrl-C stops the running simulation and skips the others.
func (s *simulation) simulateAll(daemonSets []dump.DaemonSet) {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	context.AfterFunc(ctx, stop) // a second Ctrl-C ends the program
	for i, ds := range daemonSets {
		s.simulate(ctx, ds)
		if skipped := len(daemonSets) - i - 1; ctx.Err() != nil && skipped > 0 {
			_ = s.out.Flush() // so that the result comes before the message; the last Flush returns the error again
			s.report(fmt.Errorf("stopped; DaemonSets that were not simulated: %d", skipped))
			return
		}
	}
}

// simulationJSON is the JSON output of the command simulate for a DaemonSet.
type simulationJSON struct {
	DaemonSet string `json:"daemonSet"`
	simulate.Result
	Capacity simulate.Capacity   `json:"capacity,omitzero"`
	Lost     []simulate.LostNode `json:"lost,omitempty"`
}

// printError prints the object of a DaemonSet without a result, if the output is for programs.
func (s *simulation) printError(ds dump.DaemonSet, err error) {
	if s.output == jsonOutput {
		s.printJSON(map[string]string{"daemonSet": nameOf(ds), "error": shorten(err)})
	}
}

func (s *simulation) simulate(ctx context.Context, ds dump.DaemonSet) {
	name, err := nameOf(ds), ds.Err
	var result simulate.Result
	if err == nil && s.options.Model.Joins == 0 {
		err = s.requireNodes(ds)
	}
	if err == nil {
		if s.lacksTime() {
			return
		}
		s.show("simulating " + name)
		result, err = simulate.Run(ctx, daemonset.Snapshot{Objects: ds.Objects, Now: s.now}, s.options)
	}
	switch {
	case err == nil:
		s.printResult(ds, result)
	case errors.Is(err, errNoNodes) && s.output == textOutput:
		s.exit = exitFailed
		s.printText(name, "error: "+err.Error()+"\n")
	default:
		s.report(fmt.Errorf("%s: %w", name, err))
		s.printError(ds, err)
	}
}

func (s *simulation) printResult(ds dump.DaemonSet, result simulate.Result) {
	name := nameOf(ds)
	if result.Outcome != simulate.Complete || !result.Audit.Passed() {
		s.exit = exitFailed
	}
	result.Capacity.Notes = append(s.ignoredFaults(ds), result.Capacity.Notes...)
	switch note := s.policyWarnings(name, ds.Objects); s.output {
	case htmlOutput:
		s.pages = append(s.pages, result)
	case jsonOutput:
		s.printJSON(simulationJSON{DaemonSet: name, Result: result, Capacity: result.Capacity, Lost: result.Lost})
	default:
		s.printText(name, simulate.Report(result)+s.diagnosis(result)+s.conclusion(result)+s.policyNote(ds.Objects.DaemonSet)+note+timeline(result))
	}
}

// ignoredFaults returns a note if the cluster refuses writes that always succeed in the model.
func (s *simulation) ignoredFaults(ds dump.DaemonSet) []string {
	report, _ := status.FromSnapshot(daemonset.Snapshot{Objects: ds.Objects, Now: s.now}, status.Options{Plan: s.options.Plan}) // Run reports errors
	for _, p := range report.Problems {
		if p.Cause == status.CreateRefused || p.Cause == status.DeleteRefused {
			return []string{"The dump shows " + p.Label() + ". This outcome assumes that you correct that first. See dsplan status."}
		}
	}
	return nil
}

// conclusion is empty without a policy if nodes do not change, because the summary then shows all broken nodes.
func (s *simulation) conclusion(r simulate.Result) string {
	ds, m := r.Final.Objects.DaemonSet, &r.Model
	policy, err := s.options.Plan.Policy(ds)
	hasPolicy := err != nil || !policy.IsZero() || steer.FollowerOf(ds) == steer.BySteering
	if !hasPolicy && m.NodeLossRate+m.NodeNotReadyRate == 0 && m.Joins+m.Leaves == 0 && m.RemoveAfter == 0 {
		return ""
	}
	return simulate.Conclusion(r)
}

// diagnosis returns the lines about faults of the input that stall the update, which the simulation only shows as waiting nodes.
func (s *simulation) diagnosis(r simulate.Result) (lines string) {
	if r.Outcome != simulate.Stalled {
		return ""
	}
	report, _ := status.FromSnapshot(r.Final, status.Options{Plan: s.options.Plan}) // the simulation has planned this snapshot
	isOfInput := func(p status.Problem) bool {
		return slices.Contains([]status.Cause{status.NodeDown, status.CrashLoop, status.StillTerminating}, p.Cause)
	}
	if report.MainCause != "" && slices.ContainsFunc(report.Problems, isOfInput) {
		lines = "cause      " + oneLine(report.MainCause) + "\n"
	}
	for _, w := range report.Waits {
		if w.Next != "" {
			lines += "budget     " + w.Next + "\n"
		}
	}
	return lines
}
