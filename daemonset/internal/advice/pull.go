package advice

import (
	"github.com/daemonplan/daemonplan/internal/pulls"
	"github.com/daemonplan/daemonplan/rollout"
)

// Pull says why one node does not get the new images. The zero value means that there is no such node.
type Pull struct {
	Node  string
	State rollout.PullState
	Image string // only with PullFailing
	Cause string // the error, or the reason of the rejection
}

func (p Pull) message() string {
	if p.Node == "" {
		return ""
	}
	start, end := p.frame()
	details := map[rollout.PullState]string{rollout.PullFailing: p.Image + " (" + p.Cause, rollout.PullRejected: p.Cause}
	return start + details[p.State] + end
}

// frame returns the words of the message before and after its details.
func (p Pull) frame() (start, end string) {
	node := someNames([]string{p.Node}, 1)
	words := map[rollout.PullState][2]string{
		rollout.PullMissing:  {"The pull pod for node " + node + " cannot be created.", " The events of the DaemonSet say why."},
		rollout.PullRunning:  {"The pull pod on node " + node + " has no result within the deadline.", " Its events say why."},
		rollout.PullFailing:  {"Node " + node + " cannot pull ", "), and tries again."},
		rollout.PullRejected: {"Node " + node + " rejects its pull pod (", "), and gets a new one each minute."},
	}[p.State]
	return words[0], words[1]
}

// pullMessage returns the remedy in the phase PullFailed.
func (s *Situation) pullMessage() (string, Step) {
	switch {
	case s.Pull.State == rollout.PullRejected:
		return "Make room for one more pod there, or end the pressure on the node. " + pulls.Remedy, Step{}
	case s.Pull.State != rollout.PullFailing || s.WayBack: // an abort refuses on the way back
		return "Correct the cause. " + pulls.Remedy, Step{}
	}
	return "Correct the image, the pull secrets, the registry or the disk of the node.", s.undo("To go back,")
}
