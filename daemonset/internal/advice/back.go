package advice

import (
	"fmt"
	"slices"

	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/internal/deploytool"
	"github.com/daemonplan/daemonplan/rollout"
)

// Back describes the releases that were given up.
type Back struct {
	Rejected   string   // the hash of the template, if it is rejected
	Undone     string   // the hash of the release that the attempt undoes
	UndoneOn   []string // the nodes on which that release failed
	NeedsRetry bool     // whether that release is rejected
	NextOrder  int64    // the number for rollout.OrderAnnotation
	RollsBack  bool     // whether this plan gives up the current revision
}

// TemplateTaken warns that a write of the template has taken its fields from a deploy tool.
func TemplateTaken(tool string) string {
	return "The template is managed by " + tool + ", which still has the bad release: go back there too. Its next apply can fail with a conflict, " +
		"and can leave fields that it should remove. To avoid this, set keepSpec: true in the rollout policy."
}

// undoneMessage says which release the way back undoes; empty if none has failed.
func (s *Situation) undoneMessage() string {
	failed := ""
	if len(s.UndoneOn) > 0 && (s.Rejected == "" || s.Rejected == s.Undone) {
		failed = " failed on " + someNames(s.UndoneOn, mostNeedHelp) + ", and"
	}
	switch {
	case s.Rejected != "":
		return fmt.Sprintf("Revision %.63s%s is rejected.", s.Rejected, failed)
	case s.Undone == "" || s.RollsBack:
		return ""
	case s.NeedsRetry:
		return fmt.Sprintf("Revision %.63s%s is rejected until a retry.", s.Undone, failed)
	}
	return fmt.Sprintf("Revision %.63s%s was undone.", s.Undone, failed)
}

// stoppedMessage is for a rejected template whose pods do not return to the stable revision.
func (s *Situation) stoppedMessage() string {
	text := "The update is stopped, but the updated pods stay"
	if !s.KeepsStable {
		text += ", and new pods still get this template"
	}
	if s.Steered {
		return text + "."
	}
	return "The pods cannot return, because the stable revision is unknown, deleted or unusable. " + text + "."
}

// returnMessage says how far the return from a rejected template is. The arguments are what the phase of the return needs.
func (s *Situation) returnMessage(text string, next Step) (string, Step) {
	switch {
	case s.Phase == rollout.Complete:
		return "The pods have the stable revision " + s.Hash + ". " + deployAnother, s.retry()
	case s.stableFails():
		return "Pods of the stable revision " + s.Hash + " fail too, so the return can stop. " + checkReferences + " " + deployAnother, s.retry()
	case s.Phase == rollout.Updating:
		return "The pods return to the stable revision " + s.Hash + ". " + deployAnother, s.retry()
	}
	return deployAnother + " The return to the stable revision " + s.Hash + " waits. " + text, next
}

func (s *Situation) retry() Step {
	command := s.annotate(rollout.OrderAnnotation, fmt.Sprintf("'%d retry %s'", s.NextOrder, hashOrPlaceholder(s.Rejected)))
	if s.CustomResource {
		return Step{retry, "To try this one again, run:", command}
	}
	return Step{retry, "To try this one again, use kubectl dsplan retry, or run:", command}
}

const deployAnother = "Deploy another template."

const checkReferences = "Check that the ConfigMaps, Secrets and images of its template still exist."

func (s *Situation) stableFails() bool {
	isBroken := func(g rollout.NodeGroup) bool { return g.Reason == rollout.PodBroken }
	return s.Phase == rollout.Phase(rollout.TooManyFailed) || s.Phase == rollout.Updating && slices.ContainsFunc(s.NeedHelpBy, isBroken)
}

// rollbackMessage continues a text, for the plan that gives up the current revision.
func (s *Situation) rollbackMessage(text string) (string, Step) {
	if s.Rules.KeepSpec {
		return text + " The revision is rejected now. " + deployAnother, Step{}
	}
	return text + " The template returns to the stable revision now.", s.undo("If that write fails,")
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
	case s.Rules.KeepSpec:
		command := "kubectl dsplan abort --namespace " + plain.ShellArg(s.Owner.Namespace) + " " + plain.ShellArg(s.Owner.Name)
		return Step{undo, when + " roll back with your deploy tool, or run:", command}
	case s.ToRevision != nil:
		return Step{undo, when + " run:", fmt.Sprintf("kubectl rollout undo %s --to-revision=%d", s.target(), *s.ToRevision)}
	}
	return Step{undo, when + " run:", "kubectl rollout undo " + s.target()}
}

// annotate returns the command that sets an annotation of the owner of the pods.
func (s *Situation) annotate(key, value string) string {
	return fmt.Sprintf("kubectl annotate --overwrite --field-manager=%s %s %s=%s", deploytool.FieldManager, s.target(), key, value)
}
