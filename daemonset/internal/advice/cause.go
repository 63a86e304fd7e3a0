package advice

import (
	"fmt"

	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/rollout"
)

// These values of rollout.Record.Cause stand for several reports of a kubelet, or for none.
const (
	Crash    = "CrashLoopBackOff"
	FullDisk = "DiskPressure"
	NotReady = "NotReady"
)

// causeMessage says why the first node failed; empty if that is unknown.
func (s *Situation) causeMessage() string {
	var text string
	switch cause := rollout.Reason(s.Cause); {
	case cause == "":
		return ""
	case cause == Crash:
		text = "a crash of the new pod"
	case cause == FullDisk:
		text = "a full disk"
	case cause == NotReady:
		text = "a new pod that was not ready in time"
	case cause == rollout.NodeLost:
		text = "a node that went down after its update"
	case cause == rollout.PodNotCreated:
		text = "a pod that could not be created"
	case cause == rollout.Reason(rollout.AnalysisFailed):
		text = "a failed analysis"
	case cause == rollout.PullFailed, kube.WaitFor(s.Cause) == kube.CannotPull:
		text = "an image that could not be pulled"
	default:
		text = "a new pod that could not run"
	}
	return fmt.Sprintf("The cause was %s (%.63s).", text, s.Cause)
}
