package command

import (
	"fmt"

	"github.com/daemonplan/daemonplan/daemonset/status"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// The exit statuses of the command status for DaemonSets that are not complete.
const (
	exitUnfinished = 3
	exitStalled    = 4
)

// statusView shows whether DaemonSets are complete.
type statusView struct {
	options     status.Options
	maxProblems int
	exit        int // the highest of all DaemonSets
}

func runStatus(r *run, args []string) error {
	v := &statusView{}
	r.durationVar(&v.options.Deadline, "deadline", status.DefaultDeadline, "how long a pod can take to become ready, or to stop after its grace\nperiod, before it is overdue (default: 10m)")
	r.IntVar(&v.maxProblems, "problems", 10, "list at most N different problems, and N left-out nodes for each reason;\n-1 for all (default: 10)")
	if err := r.parse(args); err != nil {
		return err
	}
	if v.options.Deadline <= 0 {
		return fmt.Errorf("%s is %s; want more than 0", r.spell("deadline"), v.options.Deadline)
	}
	v.options.Plan = r.options()
	r.planAll(v)
	if r.exit == exitOK {
		r.exit = v.exit
	}
	return nil
}

func (v *statusView) text(p planned) string {
	return status.DescribeCauses(v.assess(p), v.maxProblems)
}

func (v *statusView) assess(p planned) status.Report {
	report := status.FromPlan(p.snapshot, p.plan, v.options)
	v.exit = max(v.exit, ExitStatus(report.Phase))
	return report
}

// ExitStatus returns the exit status of the command status for a phase.
func ExitStatus(phase status.Phase) int {
	switch phase {
	case status.Progressing, status.Waiting:
		return exitUnfinished
	case status.Stalled:
		return exitStalled
	case status.Complete, status.WaitingForDelete, status.Terminating:
	}
	return exitOK
}

// statusJSON is the JSON output of the command status for a DaemonSet.
type statusJSON struct {
	DaemonSet  string             `json:"daemonSet"`
	Report     *status.Report     `json:"report,omitempty"`
	KStatus    string             `json:"kstatus,omitempty"`
	Conditions []metav1.Condition `json:"conditions,omitempty"`
	Error      string             `json:"error,omitempty"`
}

func (v *statusView) json(p planned) any {
	if p.err != nil {
		return statusJSON{DaemonSet: p.name, Error: shorten(p.err)}
	}
	report := v.assess(p)
	return statusJSON{DaemonSet: p.name, Report: &report, KStatus: report.KStatus(), Conditions: report.Conditions(nil)}
}
