// Package plugin implements the commands of kubectl-dsplan.
package plugin

import (
	"context"
	"os"
	"path/filepath"
	"strings"

	"github.com/daemonplan/daemonplan/examples/dsplan/live"
	"github.com/spf13/cobra"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"k8s.io/client-go/kubernetes"
	_ "k8s.io/client-go/plugin/pkg/client/auth" // the same credentials as kubectl
)

// Main runs the command line of the process, and returns the exit status. Under the name kubectl_complete-dsplan, it
// completes the command line instead.
func Main() int {
	args := os.Args[1:]
	if strings.HasPrefix(filepath.Base(os.Args[0]), "kubectl_complete-") {
		args = append([]string{cobra.ShellCompRequestCmd}, args...)
	}
	return Run(context.Background(), args, genericiooptions.IOStreams{In: os.Stdin, Out: os.Stdout, ErrOut: os.Stderr})
}

// Run runs a command line without the name of the program, and returns the exit status.
func Run(ctx context.Context, args []string, streams genericiooptions.IOStreams) int {
	a := &app{IOStreams: streams, config: genericclioptions.NewConfigFlags(true)}
	root := a.rootCommand()
	if len(args) > 0 && (args[0] == "-version" || args[0] == "--version") { // cobra would read -version as short flags
		args = append([]string{"version"}, args[1:]...)
	}
	cmd, _, _ := root.Find(args)
	for _, arg := range args { // -steer is a flag of dsplan, but here it would mean the server "teer"
		if name, _, _ := strings.Cut(arg, "="); strings.HasPrefix(name, "-s") && cmd.Flag(name[1:]) != nil {
			return a.finish(cmd, usagef("write -%s, with two dashes", name))
		}
	}
	root.SetArgs(append([]string{}, args...)) // with nil, cobra reads os.Args
	return a.finish(root.ExecuteContextC(ctx))
}

// app is one execution of the plugin.
type app struct {
	genericiooptions.IOStreams
	config    *genericclioptions.ConfigFlags
	client    kubernetes.Interface // set by connect
	namespace string               // of -n or the context; set by connect
	noted     []string             // see noteOnce
	started   bool                 // cobra has accepted the command line
	exit      int                  // the exit status if the command returns no error
}

func (a *app) rootCommand() *cobra.Command {
	root := &cobra.Command{
		Use:               "kubectl-dsplan",
		Short:             "Show, explain and control the rollouts of DaemonSets",
		Long:              rootHelp,
		Annotations:       map[string]string{cobra.CommandDisplayNameAnnotation: "kubectl dsplan"},
		CompletionOptions: cobra.CompletionOptions{DisableDefaultCmd: true}, // the script of kubectl covers plugins
		SilenceErrors:     true,
		SilenceUsage:      true,
	}
	root.AddCommand(a.statusCommand(), a.planCommand(), a.explainCommand(), a.diffCommand(), a.simulateCommand(), a.dumpCommand())
	root.SetHelpCommand(a.helpCommand())
	root.SetIn(a.In)
	root.SetOut(a.Out)
	root.SetErr(a.ErrOut)
	a.config.AddFlags(root.PersistentFlags())
	a.completeConfig(root)
	root.AddCommand(a.writeCommands()...)
	root.AddCommand(a.versionCommand())
	return root
}

// versionCommand reads no kubeconfig, so that it also works where nothing else does.
func (a *app) versionCommand() *cobra.Command {
	return &cobra.Command{
		Use:               "version",
		Short:             "Print the version of the plugin; so does --version",
		Args:              arguments(0, 0),
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(*cobra.Command, []string) (err error) {
			a.exit, err = live.Run("version", nil, live.Streams{Out: a.Out, Err: a.ErrOut}, live.Source{})
			return err
		},
	}
}

// connected returns the RunE of a command that needs the client and the namespace.
func (a *app) connected(run func(ctx context.Context, args []string) error) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) error {
		a.started = true
		if err := a.connect(); err != nil {
			return err
		}
		return run(cmd.Context(), args)
	}
}

// connect reads the kubeconfig. It sends no request.
func (a *app) connect() error {
	config, err := a.config.ToRESTConfig()
	if err != nil {
		return err
	}
	if a.namespace, _, err = a.config.ToRawKubeConfigLoader().Namespace(); err != nil {
		return err
	}
	config.QPS, config.Burst, config.WarningHandler = 50, 300, a
	a.client, err = kubernetes.NewForConfig(config)
	return err
}
