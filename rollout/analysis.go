package rollout

import "slices"

// A person or a program gives its verdict on an updated pod with one of these labels. The value is the hash of the revision, and
// other values have no effect. FailedLabel takes precedence. See Rules.Analysis.
const (
	PassedLabel = "daemonplan.dev/passed"
	FailedLabel = "daemonplan.dev/failed"
)

// isAnalyzed reports whether verdicts count on the node.
func (s *nodeState) isAnalyzed() bool {
	return s.attempt.Rules.Analysis && s.updated != nil && !s.attempt.IsWayBack()
}

func (s *nodeState) hasVerdict(label string) bool {
	return s.isAnalyzed() && slices.Contains(s.attempt.Hashes, s.updated.Object.Labels[label])
}

// lacksVerdict reports whether a stage would still wait for the analysis of the updated pod.
func (s *nodeState) lacksVerdict() bool { return s.isAnalyzed() && !s.hasVerdict(PassedLabel) }

// Analysis returns AnalysisFailed if the updated pod has failed, and AwaitingAnalysis if the open stage needs only its verdict.
func (u *NodeUpdate) Analysis() Phase {
	switch {
	case u.has(isRefused):
		return AnalysisFailed
	case u.has(needsVerdict):
		return AwaitingAnalysis
	}
	return ""
}
