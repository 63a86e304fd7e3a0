package plugin

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/daemonplan/daemonplan/daemonset/control"
	"github.com/daemonplan/daemonplan/daemonset/status"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/daemonset/summary"
	"github.com/daemonplan/daemonplan/rollout/policy"
	appsv1 "k8s.io/api/apps/v1"
)

// progress returns the details of a DaemonSet. Its next step names the commands of the plugin.
func (s *statusReader) progress(report status.Report, ds *appsv1.DaemonSet) string {
	if _, note := steer.Assume(ds, steer.ProgramOptions()); note != "" && (report.Phase != status.Complete || !steer.HasOwnPolicy(ds)) {
		s.noteOnce(ds.Namespace + "/" + ds.Name + ": " + note)
	}
	if report.Rollout != nil {
		rollout := *report.Rollout
		replace := func(pattern, command, args string) {
			line := fmt.Sprintf("kubectl dsplan %s -n %s %s%s", command, ds.Namespace, args, s.clusterFlags())
			rollout.Message = regexp.MustCompile("kubectl "+pattern).ReplaceAllLiteralString(rollout.Message, line)
		}
		replace(`annotate .*`+policy.ApprovedAnnotation+`=\S+`, "approve", ds.Name+" "+shellWord(rollout.Approval))
		replace(`annotate .*`+policy.PausedAnnotation+"-", "resume", ds.Name)
		rollout.Message = strings.Replace(rollout.Message, "use kubectl dsplan retry, or run:", "run:", 1)
		replace(`annotate .* retry \S+'`, "retry", ds.Name)
		replace(`dsplan abort --namespace \S+ \S*\w`, "abort", ds.Name)
		if rollout.Stable != "" {
			replace(`rollout undo --namespace \S+ \S*\w( --to-revision.\d+)?`, "abort", ds.Name)
		}
		if warning := control.Unattended(ds); warning != "" {
			rollout.Message = warning + " " + rollout.Message
		}
		rollout.Message, report.Problems = s.completeVerdict(rollout.Message), slices.Clone(report.Problems)
		for i := range report.Problems {
			report.Problems[i].Next = s.completeVerdict(report.Problems[i].Next)
		}
		report.Rollout = &rollout
	}
	return summary.Progress(report, s.style())
}

// completeVerdict adds the cluster to advice that ends with the command verdict.
func (s *statusReader) completeVerdict(advice string) string {
	if strings.Contains(advice, "kubectl dsplan verdict ") {
		return advice + s.clusterFlags()
	}
	return advice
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
