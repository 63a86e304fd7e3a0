package advice

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/internal/deploytool"
	"github.com/daemonplan/daemonplan/rollout"
)

// Back describes the releases that were given up.
type Back struct {
	Rejected    string   // see daemonset.Rollout.Rejected
	Restarted   bool     // whether the template differs from that revision by a restart
	HasPods     bool     // whether pods of the rejected or the current revision exist
	Undone      string   // the hash of the release that the attempt undoes
	UndoneOn    []string // the nodes on which that release failed
	Cause       string   // see rollout.Record.Cause
	NeedsRetry  bool     // whether that release is rejected
	OnlyRestart bool     // whether only a failed restart of a stable release is rejected
	ToRevision  int64    // the number of the stable revision, if a plain kubectl rollout undo would choose another one
	NextOrder   int64    // the number for rollout.OrderAnnotation
	RollsBack   bool     // whether this plan gives up the current revision
}

// TemplateTaken warns that a write of the template has taken its fields from a deploy tool.
func TemplateTaken(tool string) string {
	return "The template is managed by " + tool + ", which still has the bad release: go back there too. Its next apply can fail with a conflict, " +
		"and can leave fields that it should remove. To avoid this, set keepSpec: true in the rollout policy."
}

// undoneMessage says which release was given up, and why; empty if none was.
func (s *Situation) undoneMessage() string {
	hash, failed, state, why := cmp.Or(s.Rejected, s.Undone), "", "was undone", ""
	switch {
	case hash == "":
		return ""
	case s.Rejected != "":
		state = "is rejected"
	case s.NeedsRetry:
		state = "is rejected until a retry"
	case s.RollsBack:
		state = "is given up"
	}
	if hash == s.Undone { // otherwise the record has forgotten the cause
		why = s.causeMessage()
	}
	if s.hasFailed() {
		failed = " failed on " + someNames(s.UndoneOn, mostNeedHelp) + ", and"
	}
	if s.Restarted {
		why = plain.Words(why, "The template differs from it only by a restart, so it is the same release, and needs a retry.")
	}
	return plain.Words(fmt.Sprintf("Revision %.63s%s %s.", hash, failed, state), why)
}

// hasFailed reports whether the release that was given up is known to have failed on a node.
func (s *Situation) hasFailed() bool {
	return cmp.Or(s.Rejected, s.Undone) == s.Undone && len(s.UndoneOn) > 0
}

// evidenceMessage says where to read more about the failure of the rejected release. The quotes show where the command ends.
func (s *Situation) evidenceMessage() string {
	if !s.hasFailed() {
		return ""
	}
	return detailsStart + plain.Words(plain.ShellArg(s.Owner.Namespace), s.Flags) + detailsEnd
}

const detailsStart, detailsEnd = `For details, run "kubectl get events --field-selector type=Warning --namespace `, `".`

// stoppedMessage is for a rejected template whose pods do not return to the stable revision.
func (s *Situation) stoppedMessage() string {
	var effects []string
	if s.HasPods {
		effects = append(effects, "the updated pods stay")
	}
	if !s.KeepsStable {
		effects = append(effects, "new pods still get this template")
	}
	text := strings.TrimSuffix("The update is stopped, but "+strings.Join(effects, ", and "), ", but ") + "."
	if s.Steered {
		return text
	}
	return "The pods cannot return, because the stable revision is unknown, deleted or unusable. " + text
}

// returnMessage says how far the return from a rejected template is. The arguments are what the phase of the return needs.
func (s *Situation) returnMessage(text string, next Step) (string, Step) {
	pods, remedy := "The pods", plain.Words(s.remedy(), s.undoHint())
	if s.count(rollout.Rejected) > 0 {
		pods = "The other pods"
	}
	switch {
	case s.Phase == rollout.Complete:
		return pods + " have the stable revision " + s.Hash + ". " + remedy, s.retry()
	case s.stableFails():
		return "Pods of the stable revision " + s.Hash + " fail too, so the return can stop. " + checkReferences + " " + remedy, s.retry()
	case s.Phase == rollout.Updating:
		return pods + " return to the stable revision " + s.Hash + ". " + remedy, s.retry()
	}
	return remedy + " The return to the stable revision " + s.Hash + " waits. " + text, next
}

// undoHint says how kubectl finds the stable revision; empty if it needs no help.
func (s *Situation) undoHint() string {
	if s.CustomResource || s.ToRevision == 0 {
		return ""
	}
	return fmt.Sprintf("A rollout undo needs --to-revision=%d.", s.ToRevision)
}

func (s *Situation) retry() Step {
	command := PluginCommand(retry, s.Owner, s.Rejected)
	if s.CustomResource { // the plugin knows only DaemonSets
		command = s.annotate(rollout.OrderAnnotation, fmt.Sprintf("'%d retry %s'", s.NextOrder, hashOrPlaceholder(s.Rejected)))
	}
	if s.hasFailed() {
		return Step{retry, "If the release was not to blame, run:", command}
	}
	return Step{retry, "To try this one again, run:", command}
}

const checkReferences = "Check that the ConfigMaps, Secrets and images of its template still exist."

func (s *Situation) stableFails() bool {
	isBroken := func(g rollout.NodeGroup) bool { return g.Reason == rollout.PodBroken }
	if s.Phase == rollout.Phase(rollout.StillBroken) {
		return s.HasSuspects
	}
	return s.Phase == rollout.Phase(rollout.TooManyFailed) || s.Phase == rollout.Updating && slices.ContainsFunc(s.NeedHelpBy, isBroken)
}

// rollbackMessage is for the plan that gives up the current revision.
func (s *Situation) rollbackMessage() (string, Step) {
	if s.NeedsRetry { // the rollback only rejects
		return s.remedy(), Step{}
	}
	return "The template returns to the stable revision now.", s.undo("If that write fails,")
}

// undo says how to return to the stable revision. The sentence begins with when.
func (s *Situation) undo(when string) Step {
	switch {
	case s.CustomResource:
		return Step{undo, when + " restore the previous spec.", ""}
	case s.LacksStable:
		return Step{undo, when + " deploy a template that works.", ""}
	case s.Rules.KeepSpec && s.Steered: // an abort would return no pod
		return Step{undo, when + " roll back with your deploy tool.", ""}
	}
	return Step{undo, when + " roll back with your deploy tool, or run:", PluginCommand("abort", s.Owner, s.Hash)}
}

// annotate returns the command that sets an annotation of the owner of the pods.
func (s *Situation) annotate(key, value string) string {
	return fmt.Sprintf("kubectl annotate --overwrite --field-manager=%s --namespace %s %s/%s %s=%s",
		deploytool.FieldManager, plain.ShellArg(s.Owner.Namespace), strings.ToLower(s.Kind), plain.ShellArg(s.Owner.Name), key, value)
}
