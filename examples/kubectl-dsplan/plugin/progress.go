package plugin

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/control"
	"github.com/daemonplan/daemonplan/daemonset/status"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/daemonset/summary"
	appsv1 "k8s.io/api/apps/v1"
)

// progress returns the details of a DaemonSet. Its next step names the commands of the plugin.
func (s *statusReader) progress(report status.Report, ds *appsv1.DaemonSet) string {
	if _, note := steer.Assume(ds, steer.ProgramOptions()); note != "" && (report.Phase != status.Complete || !steer.HasOwnPolicy(ds)) {
		s.noteOnce(ds.Namespace + "/" + ds.Name + ": " + note)
	}
	if r := report.Rollout.DeepCopy(); r != nil {
		if r.Next.Command != "" {
			r.SetNext(s.ownStep(r, ds))
		}
		r.Message = strings.TrimSpace(control.Unattended(ds) + " " + r.Message)
		report.Rollout, report.Problems = r, slices.Clone(report.Problems)
		for i, p := range report.Problems {
			if p.Cause == status.AnalysisFailed && !r.IsRejected() { // the advice ends with the command verdict
				report.Problems[i].Next += s.clusterFlags()
			}
		}
	}
	return summary.Progress(report, s.style())
}

// ownStep returns the next step for this cluster, with a command of the plugin if one does the same.
func (s *statusReader) ownStep(r *daemonset.Rollout, ds *appsv1.DaemonSet) daemonset.NextStep {
	next, target := r.Next, " -n "+shellWord(ds.Namespace)+" "+shellWord(ds.Name)
	switch {
	case next.Action == daemonset.ActionApprove:
		next.Command = "kubectl dsplan approve" + target + " " + shellWord(r.Approval)
	case next.Action == daemonset.ActionResume:
		next.Command = "kubectl dsplan resume" + target
	case next.Action == daemonset.ActionRetry:
		next.Text, next.Command = "To try this one again, run:", "kubectl dsplan retry"+target
	case next.Action == daemonset.ActionUndo && r.Stable != "":
		next.Command = "kubectl dsplan abort" + target
	}
	next.Command += s.clusterFlags()
	return next
}

// clusterFlags repeats the flags that select the cluster, so that a copied command does not change another one. It omits credentials.
func (s *statusReader) clusterFlags() string {
	var flags strings.Builder
	for _, name := range []string{"context", "cluster", "server", "kubeconfig"} {
		if value := s.cmd.Flag(name).Value.String(); value != "" {
			value = regexp.MustCompile(`://[^/]*@`).ReplaceAllString(value, "://")
			fmt.Fprintf(&flags, " --%s=%s", name, shellWord(value))
		}
	}
	return flags.String()
}

func shellWord(text string) string {
	if regexp.MustCompile(`^[\w@:./-]+$`).MatchString(text) {
		return text
	}
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}
