// Package command contains the command line of programs that reconcile DaemonSets, and the program [Controller].
package command

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/signal"
	"runtime/debug"
	"syscall"
	"time"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/clientgo"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes/scheme"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/tools/record"
)

// Program is a program that reconciles DaemonSets. All programs have the same flags for the API server, the lease and the log.
type Program struct {
	Name      string                 // of the program, its lease and its event source
	Help      string                 // what the program does, starting with a verb
	Flags     func(*flag.FlagSet)    // adds the flags that only this program has; nil means none
	Configure func(*clientgo.Config) // completes the configuration after the flags have been parsed
	// Plan returns the plan that /plans shows.
	Plan func(daemonset.Snapshot, daemonset.Options) (daemonset.Plan, error)
	// Trim sets clientgo.Config.Trim, which saves memory. Leave it false if Plan, or a function that Configure sets, reads fields
	// that package trim removes. Constructors leave it false, because their callers can replace these functions.
	Trim bool

	deprecatedFlags func(*options, *flag.FlagSet) // nil means none
}

// exitStatuses ends the help of each program.
const exitStatuses = `
Exit status:
  0  SIGTERM or SIGINT has stopped the program; a second signal kills it before its syncs end
  1  an error: the API server does not respond at the start, the program has lost its lease, or its configuration does not work
  2  wrong usage
`

// Main runs the program with the signals and the output of the process, and returns the exit status. After the first
// SIGTERM or SIGINT, the running syncs end. The second signal kills the process.
func (p *Program) Main(args []string) int {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	context.AfterFunc(ctx, stop)
	return p.Run(ctx, args, os.Stdout, os.Stderr)
}

// Run is [Program.Main] without signals.
func (p *Program) Run(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	var o options
	flags := o.flags(p)
	flags.SetOutput(io.Discard)
	err := flags.Parse(args)
	if err == nil && flags.NArg() > 0 {
		err = fmt.Errorf("unexpected argument %q", flags.Arg(0))
	}
	switch {
	case errors.Is(err, flag.ErrHelp):
		fmt.Fprintf(stdout, "%[1]s %[2]s\n\nUsage: %[1]s [flags]\n\n", p.Name, p.Help)
		flags.SetOutput(stdout)
		flags.PrintDefaults()
		fmt.Fprint(stdout, exitStatuses)
		return 0
	case err != nil:
		fmt.Fprintf(stderr, "%s: %v; see -h for the flags\n", p.Name, err)
		return 2
	case o.version:
		fmt.Fprintln(stdout, p.Name, version())
		return 0
	}
	cfg := o.config(p, stderr)
	if err = o.connect(&cfg, serviceAccountDir); err == nil {
		err = p.serve(ctx, &o, cfg)
	}
	if err != nil {
		fmt.Fprintf(stderr, "%s: %v\n", p.Name, err)
		return 1
	}
	return 0
}

func version() string {
	if info, ok := debug.ReadBuildInfo(); ok {
		return info.Main.Version
	}
	return "unknown"
}

// serve reconciles until ctx is done.
func (p *Program) serve(ctx context.Context, o *options, cfg clientgo.Config) error {
	p.Configure(&cfg)
	if err := validateLease(cfg.Leader); err != nil {
		return err
	}
	logger := cfg.Logger
	ctx = logr.NewContextWithSlogLogger(ctx, logger) // for the log lines of client-go
	served := &plans{compute: p.Plan, syncs: map[types.NamespacedName]lastSync{}}
	if cfg.Driver.DryRun {
		served.report = newReport(ctx, o, cfg)
	}
	metrics := newRolloutMetrics()
	cfg.Collectors = append(cfg.Collectors, metrics.stalled, metrics.needsHelp, metrics.leftOut)
	cfg.Runner.OnSync = func(r clusterapi.SyncRecord) {
		served.record(r)
		metrics.record(r)
	}
	controller, err := clientgo.New(cfg)
	if err != nil {
		return err
	}
	if o.listen != "" {
		listener, err := net.Listen("tcp", o.listen)
		if err != nil {
			return fmt.Errorf("--listen: %w", err)
		}
		server := &http.Server{Handler: served.handler(controller, cfg.Driver.Options), ReadHeaderTimeout: 10 * time.Second}
		defer func() { _ = server.Close() }()
		go func() { _ = server.Serve(listener) }()
		logger.InfoContext(ctx, "listening", "address", listener.Addr().String())
	}
	logger.InfoContext(ctx, "starting", "version", version(), "dryRun", cfg.Driver.DryRun)
	if err := controller.Run(ctx); err != nil {
		return err
	}
	logger.InfoContext(ctx, "stopped", "cause", context.Cause(ctx))
	return nil
}

// newReport returns a function that reports a plan in the log and, with --dry-run-events, as an event of the DaemonSet.
func newReport(ctx context.Context, o *options, cfg clientgo.Config) func(clusterapi.SyncRecord, string) {
	api := &clientgo.API{}
	if o.dryRunEvents {
		broadcaster := record.NewBroadcaster(record.WithContext(ctx))
		broadcaster.StartRecordingToSink(&typedcorev1.EventSinkImpl{Interface: cfg.Client.CoreV1().Events("")})
		api.Recorder = broadcaster.NewRecorder(scheme.Scheme, corev1.EventSource{Component: cfg.Name})
	}
	return func(r clusterapi.SyncRecord, changes string) {
		message := "would " + cmp.Or(changes, "change nothing")
		cfg.Logger.InfoContext(ctx, "dry run", "daemonset", r.Key.String(), "plan", message)
		api.RecordEvent(ctx, r.Result.Plan.DaemonSetRef, daemonset.Event{Type: corev1.EventTypeNormal, Reason: "DryRunPlan", Note: message})
	}
}
