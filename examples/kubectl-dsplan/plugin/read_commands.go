package plugin

import (
	"fmt"

	"github.com/daemonplan/daemonplan/examples/dsplan/live"
	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
)

func (a *app) planCommand() *cobra.Command {
	return a.newReader("plan [NAME]", "Show what the controller does next",
		query{pods: namespacePods}, "summary", "text", "json", "yaml").withSharedFlags()
}

func (a *app) explainCommand() *cobra.Command {
	cmd := a.newReader("explain [NAME [NODE...]]", "Explain why a node has a pod or none, and what happens next",
		query{pods: namespacePods, events: true}, "text", "json", "yaml").withSharedFlags()
	cmd.Args = cobra.ArbitraryArgs
	cmd.ValidArgsFunction = func(cmd *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
		if len(args) == 0 {
			return a.completeName(cmd, args, typed)
		}
		return matching(a.names(cmd.Context(), corev1.SchemeGroupVersion.WithResource("nodes"), ""), typed)
	}
	return cmd
}

func (a *app) diffCommand() *cobra.Command {
	return a.newReader("diff [NAME] -f FILE", "Show what a changed manifest would do on each node",
		query{pods: allPods, manifests: true}, "text", "json", "yaml").withSharedFlags()
}

func (a *app) simulateCommand() *cobra.Command {
	cmd := a.newReader("simulate [NAME]", "Predict a rollout, without changing the cluster",
		query{pods: allPods, events: true}, "text", "json", "yaml", "html").withSharedFlags()
	cmd.Long = cmd.Short + simulateHelp
	cmd.Example = "  kubectl dsplan simulate agent --image main=registry.example/agent:v2 --stuck 0.05"
	return cmd
}

func (a *app) helpCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "help [COMMAND | WORD]",
		Short: "Explain a command, or a word of the output such as BudgetExhausted",
		Args:  arguments(0, 1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if topic, _, err := cmd.Root().Find(args); err == nil {
				return topic.Help()
			}
			meaning := live.WordHelp(args[0])
			if meaning == "" {
				return usagef("no help for %q", args[0])
			}
			_, err := fmt.Fprint(a.Out, meaning)
			return err
		},
	}
}
