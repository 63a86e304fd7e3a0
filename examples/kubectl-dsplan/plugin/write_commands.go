package plugin

import (
	"context"
	"fmt"
	"strings"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/control"
	"github.com/daemonplan/daemonplan/daemonset/dump"
	"github.com/daemonplan/daemonplan/examples/internal/policyword"
	"github.com/spf13/cobra"
)

// writeCommands returns the commands that change a DaemonSet.
func (a *app) writeCommands() []*cobra.Command {
	simple := func(w writer, use, short string, decide decision) *cobra.Command {
		return w.command(use, short, func(ctx context.Context, args []string) error { return w.change(ctx, args[0], decide) })
	}
	explained := func(cmd *cobra.Command, help string) *cobra.Command {
		cmd.Long = cmd.Short + help
		return cmd
	}
	return []*cobra.Command{
		explained(a.steerCommand(), steerHelp),
		a.approveCommand(),
		a.verdictCommand(),
		explained(simple(writer{app: a, nodesOptional: true}, "pause NAME", "Pause the updates of a DaemonSet", control.Pause), pauseHelp),
		explained(a.revisionCommand("resume", "End a pause", control.ResumeRevision), resumeHelp),
		explained(a.revisionCommand("abort",
			"Reject the current revision until a retry, and end a pause; without keepSpec, restore the stable template", control.AbortRevision), abortHelp),
		explained(a.revisionCommand("retry", "End the rejection of a revision that was aborted or rolled back", control.RetryRevision), retryHelp),
		explained(simple(writer{app: a}, "hand-back NAME", "Remove the rollout policy, and return to rolling updates", control.HandBack), handBackHelp),
	}
}

// revisionCommand returns a command that can name its revision.
func (a *app) revisionCommand(verb, short string, decide func(daemonset.Snapshot, string) (control.Change, error)) *cobra.Command {
	w := &writer{app: a, nodesOptional: true}
	return w.commandWithRevision(verb+" NAME [HASH]", short, "the revision is empty; want HASH", decide)
}

// commandWithRevision returns a command whose optional second argument names a revision or an attempt.
func (w *writer) commandWithRevision(use, short, ifEmpty string, decide func(daemonset.Snapshot, string) (control.Change, error)) *cobra.Command {
	cmd := w.command(use, short, func(ctx context.Context, args []string) error {
		expected := strings.Join(args[1:], "")
		if len(args) > 1 && expected == "" { // an unset variable in a script must not select any of them
			return usagef("%s", ifEmpty)
		}
		return w.change(ctx, args[0], func(s daemonset.Snapshot) (control.Change, error) { return decide(s, expected) })
	})
	cmd.Args = arguments(1, 2)
	return cmd
}

func (a *app) approveCommand() *cobra.Command {
	w := &writer{app: a}
	cmd := w.commandWithRevision("approve NAME [HASH[/NUMBER]]", "Approve the attempt that awaits approval", "the attempt is empty; want HASH/NUMBER", control.Approve)
	cmd.Long = cmd.Short + ".\n\nWith HASH/NUMBER, approve only that attempt, even before its first stage is complete. --dry-run shows the current attempt." +
		"\nWith the HASH that status prints, approve only that revision, and not in advance."
	return cmd
}

func (a *app) verdictCommand() *cobra.Command {
	w := &writer{app: a}
	cmd := w.command("verdict NAME passed|failed [HASH/NUMBER]", "Give the result of an analysis", func(ctx context.Context, args []string) error {
		if len(args) < 2 {
			return usagef("the verdict is missing; want passed or failed")
		}
		passed, expected := args[1] == "passed", strings.Join(args[2:], "")
		switch {
		case !passed && args[1] != "failed":
			return usagef("the verdict is %q; want passed or failed", args[1])
		case len(args) > 2 && expected == "":
			return usagef("the attempt is empty; want HASH/NUMBER")
		}
		return w.change(ctx, args[0], func(s daemonset.Snapshot) (control.Change, error) { return control.Verdict(s, passed, expected) })
	})
	cmd.Long = cmd.Short + ".\n\npassed changes the failed verdicts, or else labels the pods of the stage that awaits it." +
		"\nfailed labels the pods that await a verdict, or else all updated pods.\nWith HASH/NUMBER, judge only that attempt."
	cmd.Args = arguments(1, 3)
	return cmd
}

func (a *app) steerCommand() *cobra.Command {
	w := &writer{app: a}
	var file string
	cmd := w.command("steer NAME --policy production|FILE", "Give a DaemonSet a rollout policy", func(ctx context.Context, args []string) error {
		if file == "" {
			return usagef("steer needs --policy production, or --policy FILE")
		}
		text, err := policyword.Read(file, w.In, 1<<20) // more than any valid policy
		if err != nil {
			return err
		}
		if note := policyword.FileNote(file); note != "" {
			w.warnf("%s", note)
		}
		err = w.change(ctx, args[0], func(s daemonset.Snapshot) (control.Change, error) {
			c, err := control.Steer(s, text)
			c.Warnings = append(c.Warnings, dump.PolicyTypos(s.Objects, string(text))...)
			return c, err
		})
		if err == nil {
			fmt.Fprint(w.Out, wrapped(w.Out, policyword.Note(string(text))))
		}
		return err
	})
	cmd.Flags().StringVar(&file, "policy", "", "production, or the `file` with the rollout policy; - is the standard input")
	cmd.Flags().DurationVar(&w.wait, "timeout", defaultResponseTime, "warn if no program responds within this time; 0 does not check")
	return cmd
}
