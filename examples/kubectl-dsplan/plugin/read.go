package plugin

import (
	"cmp"
	"context"
	"errors"
	"io"
	"slices"
	"strings"

	"github.com/daemonplan/daemonplan/daemonset/dump"
	"github.com/daemonplan/daemonplan/examples/dsplan/live"
	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// reader is a command that only reads. By default, it runs the command of dsplan with the same name.
type reader struct {
	*app
	cmd           *cobra.Command
	query         query
	run           func(context.Context) error
	allNamespaces bool
	output        string
	passed        []string // arguments for dsplan
}

// newReader returns a command with the flags -A and -o. The first output is the default.
func (a *app) newReader(use, short string, q query, outputs ...string) *reader {
	r := &reader{app: a, query: q, cmd: &cobra.Command{Use: use, Short: short, Args: arguments(0, 1), ValidArgsFunction: a.completeName}}
	r.run = r.runShared
	r.cmd.RunE = a.connected(func(ctx context.Context, args []string) error {
		if !slices.Contains(outputs, r.output) {
			return usagef("-o is %q; want %s", r.output, strings.Join(outputs, " or "))
		}
		if err := r.useArguments(args); err != nil {
			return err
		}
		return r.run(ctx)
	})
	if !q.manifests {
		r.cmd.Flags().BoolVarP(&r.allNamespaces, "all-namespaces", "A", false, "use the DaemonSets of all namespaces")
	}
	r.cmd.Flags().StringVarP(&r.output, "output", "o", outputs[0], "one of: "+strings.Join(outputs, ", "))
	_ = r.cmd.RegisterFlagCompletionFunc("output", cobra.FixedCompletions(outputs, cobra.ShellCompDirectiveNoFileComp))
	return r
}

func (r *reader) useArguments(args []string) (err error) {
	r.query.namespaces = []string{r.namespace}
	switch {
	case r.allNamespaces && len(args) > 0:
		return usagef("a name needs one namespace; use -n instead of -A")
	case r.allNamespaces:
		r.query.namespaces = []string{metav1.NamespaceAll}
	case *r.config.Namespace != "":
		r.passed = append(r.passed, "-n="+r.namespace)
	}
	if len(args) > 0 {
		r.query.name, err = parseName(args[0])
		r.passed = append(r.passed, "-ds="+r.query.name)
		for _, node := range args[1:] {
			r.passed = append(r.passed, "--", strings.TrimPrefix(node, "node/"))
		}
	}
	return err
}

// withSharedFlags adds the flags of dsplan. Its flag -with is -f here, as in kubectl diff.
func (r *reader) withSharedFlags() *cobra.Command {
	for _, f := range live.Flags(r.cmd.Name()) {
		name, short := f.Name, ""
		if name == "with" {
			name, short, f.Usage = "filename", "f", `manifests with changed DaemonSets: a file, a directory, or "-" for standard input`
		}
		if added := r.cmd.Flags().VarPF(sharedFlag{f, r}, name, short, f.Usage); f.Value == "" {
			added.NoOptDefVal = "true"
		}
	}
	return r.cmd
}

// sharedFlag passes its values to dsplan, which checks them.
type sharedFlag struct {
	live.Flag
	reader *reader
}

func (f sharedFlag) String() string { return "" }

func (f sharedFlag) Type() string { return cmp.Or(f.Value, "bool") }

func (f sharedFlag) Set(value string) error {
	f.reader.passed = append(f.reader.passed, "-"+f.Name+"="+value)
	return nil
}

func (r *reader) runShared(ctx context.Context) (err error) {
	source := live.Source{Namespace: r.namespace, Spell: spell, KubectlFlags: r.clusterFlags(), Read: func(namespaces []string) (*dump.Cluster, error) {
		switch {
		case r.query.manifests:
			r.query.namespaces = namespaces
		case len(namespaces) > 0 && !r.allNamespaces: // simulate has a file, whose DaemonSets can be new
			r.query.namespaces = slices.Compact(slices.Sorted(slices.Values(append(namespaces, r.namespace))))
			fallthrough
		case len(namespaces) > 0:
			r.query.manifests = true
		}
		l, err := r.read(ctx, r.query)
		if err != nil {
			return nil, errors.New(oneLine(describeError(err)))
		}
		return &l.cluster, nil
	}}
	streams := live.Streams{In: r.In, Out: r.Out, Err: wrapper{r.ErrOut}}
	if r.exit, err = live.Run(r.cmd.Name(), append(r.passed, "-o="+r.output), streams, source); err != nil {
		return usageError{err}
	}
	return nil
}

// spell writes a flag of dsplan as the plugin accepts it. Here, -node would mean the namespace "ode".
func spell(name string) string {
	if name == "with" {
		return "-f"
	}
	return "--" + name
}

// wrapper is the standard error for dsplan. It hides the terminal, on which dsplan would show its progress.
type wrapper struct{ out io.Writer }

func (w wrapper) Write(message []byte) (int, error) {
	_, err := io.WriteString(w.out, wrapped(w.out, string(message)))
	return len(message), err
}
