package advice

import (
	"cmp"
	"fmt"

	"github.com/daemonplan/daemonplan/internal/kube"
)

// These causes are values of rollout.Record.Cause.
const (
	Crash    = "CrashLoopBackOff"
	NotReady = "NotReady"
	Aborted  = "Aborted"
)

// causeMessage says why the release was stopped; empty if that is unknown.
func (s *Situation) causeMessage() string {
	text := map[string]string{
		Crash: "a crash of the new pod", kube.FullDisk: "a full disk", NotReady: "a new pod that was not ready in time",
		"NodeLost": "a node that went down after its update", "PodNotCreated": "a pod that could not be created", "AnalysisFailed": "a failed analysis",
	}[s.Cause]
	switch {
	case s.Cause == "":
		return ""
	case s.Cause == Aborted:
		return "A user has aborted it."
	case text == "" && kube.IsNodeProblem(s.Cause):
		text = "a node that lacked resources for the new pod"
	case s.Cause == "PullFailed", kube.WaitFor(s.Cause) == kube.CannotPull:
		text = "an image that could not be pulled"
	}
	return fmt.Sprintf("The cause was %s (%.63s).", cmp.Or(text, "a new pod that could not run"), s.Cause)
}

// remedy says what to do about a rejected release.
func (s *Situation) remedy() string {
	if kube.IsNodeProblem(s.Cause) && s.hasFailed() {
		return "Free disk space or other resources on " + someNames(s.UndoneOn, mostNeedHelp) + ", unless the new pod needs too much."
	}
	if s.OnlyRestart {
		return "Only a restart has failed, so repair its cause, such as a ConfigMap, and restart again."
	}
	return "Deploy another template."
}
