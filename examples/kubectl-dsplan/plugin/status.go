package plugin

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/status"
	"github.com/daemonplan/daemonplan/daemonset/summary"
	"github.com/daemonplan/daemonplan/examples/dsplan/live"
	"github.com/daemonplan/daemonplan/examples/internal/policyword"
	"github.com/daemonplan/daemonplan/rollout/policy"
	"github.com/spf13/cobra"
)

// statusReader is the command status.
type statusReader struct {
	*reader
	watches           bool
	timeout, deadline time.Duration
	problems          int
}

func (a *app) statusCommand() *cobra.Command {
	s := &statusReader{reader: a.newReader("status [NAME]", "Show whether DaemonSets are complete, and what they wait for",
		query{events: true}, "summary", "text", "json", "yaml")}
	s.run = s.status
	s.cmd.Long = s.cmd.Short + statusHelp
	s.cmd.Example = "  kubectl dsplan status -A\n  kubectl dsplan status agent --watch --timeout 30m"
	flags := s.cmd.Flags()
	flags.BoolVarP(&s.watches, "watch", "w", false, "show the progress until the DaemonSet is complete or stalled")
	flags.DurationVar(&s.timeout, "timeout", 0, "end --watch after this time (default: never)")
	flags.DurationVar(&s.deadline, "deadline", status.DefaultDeadline, "how long a pod can take to become ready before it is overdue")
	flags.IntVar(&s.problems, "problems", 10, "with -o text, list at most this many different problems and left-out nodes, -1 for all")
	return s.cmd
}

func (s *statusReader) status(ctx context.Context) error {
	switch {
	case s.deadline <= 0:
		return usagef("--deadline is %s; want more than 0", s.deadline)
	case s.cmd.Flags().Changed("problems") && s.output != "text":
		return usagef("--problems needs -o text")
	case s.watches:
		return s.watch(ctx)
	case s.timeout != 0:
		return usagef("--timeout needs --watch")
	case s.output == "summary":
		return s.summarize(ctx)
	}
	s.passed = append(s.passed, fmt.Sprint("-deadline=", s.deadline), fmt.Sprint("-problems=", s.problems))
	return s.runShared(ctx)
}

// summarize prints the details of one DaemonSet, or a table. A DaemonSet with an error does not hide the others.
func (s *statusReader) summarize(ctx context.Context) error {
	l, err := s.read(ctx, s.query)
	if err != nil {
		return err
	}
	var reports []status.Report
	var failed int
	for _, ds := range l.cluster.DaemonSets() {
		report, err := s.reportOn(daemonset.Snapshot{Objects: ds.Objects, Now: time.Now()})
		if err := cmp.Or(ds.Err, err); err != nil {
			s.warnf("%s/%s: %s", ds.Namespace, ds.Name, err)
			failed = exitFailed
			continue
		}
		reports, s.exit = append(reports, report), max(s.exit, live.ExitStatus(report.Phase))
	}
	s.exit = cmp.Or(failed, s.exit)
	switch {
	case len(reports) == 0:
	case s.query.name == "":
		_, err = fmt.Fprint(s.Out, wrapped(s.Out, summary.Table(reports, s.style())))
	default:
		ds := l.cluster.DaemonSets()[0].Objects.DaemonSet
		_, err = fmt.Fprint(s.Out, s.progress(reports[0], ds), wrapped(s.Out, policyword.Note(ds.Annotations[policy.Annotation])))
	}
	return err
}

func (s *statusReader) style() summary.Options {
	return summary.Options{Color: live.UsesColor(s.Out), Namespaces: s.allNamespaces}
}
