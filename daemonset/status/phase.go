package status

import (
	"slices"
	"time"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
	"github.com/daemonplan/daemonplan/daemonset/steer"
)

// isRollingOut reports whether the current template is being rolled out. Without Options.CompletedRollout, it can
// only estimate whether the last pods belong to the rollout.
func (e *evaluation) isRollingOut() bool {
	outdated := slices.ContainsFunc(e.plan.Nodes, func(r daemonset.NodeReport) bool {
		return slices.ContainsFunc(r.Pods, func(pod daemonset.PodReport) bool { return inspect.IsOutdated(pod) || isReplaced(pod) })
	})
	if completed := e.options.CompletedRollout; completed != "" {
		// The status can show a complete rollout while outdated pods are left, for example with maxSurge.
		return completed != rolloutID(e.ds) || outdated && e.report.isRolledOut()
	}
	return outdated || e.plan.Reason == daemonset.RevisionCollision ||
		e.report.ObservedGeneration < e.report.Generation || e.isRecent(e.revisionTime())
}

// revisionTime returns when the current revision was created, or now if the plan makes it current. Zero means unknown.
func (e *evaluation) revisionTime() time.Time {
	for _, c := range e.plan.Revisions {
		if c.Op != daemonset.DeleteRevision && !c.OnlyRecord() && c.Revision.Name == e.plan.Revision.Name {
			return e.snapshot.Now
		}
	}
	for _, r := range e.snapshot.Objects.Revisions {
		if r != nil && r.Namespace == e.ds.Namespace && r.Name == e.plan.Revision.Name {
			return r.CreationTimestamp.Time
		}
	}
	return time.Time{}
}

// skippedPhase returns the phase of a DaemonSet whose plan changes no pods for this reason. It is empty without a reason.
func skippedPhase(reason daemonset.Reason) Phase {
	switch reason {
	case "":
		return ""
	case daemonset.SetDeleting:
		return Terminating
	case daemonset.SelectsEverything, daemonset.UnknownTemplateFields:
		return Stalled
	case daemonset.WritesPending:
		return Waiting
	}
	return Progressing
}

func (e *evaluation) phase() Phase {
	switch changes := e.changesPods(); {
	case e.incomplete == 0 && (changes || e.report.ObservedGeneration < e.report.Generation):
		return Progressing
	case e.incomplete == 0:
		return Complete
	case e.progresses && changes:
		return Progressing
	case e.progresses:
		return Waiting
	case e.incomplete == e.report.Counts.WaitingForDelete:
		return e.onDeletePhase()
	}
	return Stalled
}

// onDeletePhase returns the phase if only the deletes of outdated pods are missing. A user must not bypass steering.
func (e *evaluation) onDeletePhase() Phase {
	if steer.FollowerOf(e.ds) == steer.BySteering {
		return Waiting
	}
	return WaitingForDelete
}

func (e *evaluation) changesPods() bool {
	return len(e.method.refusals) > 0 ||
		slices.ContainsFunc(e.plan.Creates, func(c daemonset.PodCreate) bool { return !e.tolerates(c.Node) }) ||
		slices.ContainsFunc(e.plan.Deletes, func(d daemonset.PodDelete) bool { return !e.tolerates(d.Node) })
}

func (e *evaluation) activity() Activity {
	switch {
	case e.report.Phase == Complete, e.report.Phase == Terminating, e.plan.Reason == daemonset.SelectsEverything:
		return Idle
	case e.rollingOut, e.plan.Rollout != nil && e.plan.Rollout.Held > 0:
		return RollingOut
	case e.incomplete > 0 || e.changesPods():
		return Repairing
	}
	return Idle
}
