package plugin

import (
	"regexp"
	"strings"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/control"
	"github.com/daemonplan/daemonplan/daemonset/dump"
	"github.com/daemonplan/daemonplan/daemonset/status"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/daemonset/summary"
	appsv1 "k8s.io/api/apps/v1"
)

// progress returns the details of a DaemonSet.
func (s *statusReader) progress(report status.Report, ds *appsv1.DaemonSet) string {
	if _, note := steer.Assume(ds, steer.ProgramOptions()); note != "" && (report.Phase != status.Complete || !steer.HasOwnPolicy(ds)) {
		s.noteOnce(ds.Namespace + "/" + ds.Name + ": " + note)
	}
	if r := report.Rollout.DeepCopy(); r != nil {
		r.Message = strings.TrimSpace(control.Unattended(ds) + " " + r.Message)
		report.Rollout = r
	}
	return summary.Progress(report, s.style())
}

// reportOn returns what the command status finds, with commands for this cluster.
func (s *statusReader) reportOn(snapshot daemonset.Snapshot) (status.Report, error) {
	for _, typo := range dump.PolicyTypos(snapshot.Objects, "") {
		s.noteOnce(snapshot.Objects.DaemonSet.Namespace + "/" + snapshot.Objects.DaemonSet.Name + ": warning: " + typo)
	}
	o := status.Options{Deadline: s.deadline, Plan: steer.ProgramOptions()}
	o.Plan.KubectlFlags = s.clusterFlags()
	return status.FromSnapshot(snapshot, o)
}

// clusterFlags repeats the flags that select the cluster, so that a copied command does not change another one. It omits credentials.
func (a *app) clusterFlags() string {
	var flags []string
	for _, f := range [...]struct{ name, value string }{
		{"context", *a.config.Context}, {"cluster", *a.config.ClusterName}, {"server", *a.config.APIServer}, {"kubeconfig", *a.config.KubeConfig},
	} {
		if f.value != "" {
			flags = append(flags, "--"+f.name+"="+shellWord(regexp.MustCompile(`://[^/]*@`).ReplaceAllString(f.value, "://")))
		}
	}
	return strings.Join(flags, " ")
}

func shellWord(text string) string {
	if regexp.MustCompile(`^[\w@:./-]+$`).MatchString(text) {
		return text
	}
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}
