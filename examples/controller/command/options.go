package command

import (
	"cmp"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"strings"
	"time"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/clientgo"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"k8s.io/apimachinery/pkg/util/validation"
)

// options contains the values of the flags.
type options struct {
	kubeconfig, server string
	qps                float64
	burst              int
	connectTimeout     time.Duration // zero means the default of client-go

	controller   clientgo.Config
	dryRunEvents bool
	leaderElect  bool
	leader       clientgo.LeaderConfig

	listen    string
	logFormat choice
	logLevel  slog.Level
	version   bool
	warnings  []string // about deprecated flags
}

// choice is a flag with a fixed set of values. The first value is the default.
type choice struct {
	value      string
	values     []string
	deprecated []string // also accepted, but no message names them
}

func newChoice(values ...string) choice { return choice{value: values[0], values: values} }

func (c *choice) String() string { return c.value }

// Set implements flag.Value.
func (c *choice) Set(value string) error {
	if !slices.Contains(c.values, value) && !slices.Contains(c.deprecated, value) {
		return fmt.Errorf("must be %s", strings.Join(c.values, " or "))
	}
	c.value = value
	return nil
}

func (o *options) flags(p *Program) *flag.FlagSet {
	o.logFormat = newChoice("text", "json")
	f := flag.NewFlagSet(p.Name, flag.ContinueOnError)
	f.StringVar(&o.kubeconfig, "kubeconfig", "", "`file` with the address of the API server and the credentials; default: $KUBECONFIG, ~/.kube/config or the service account of the pod")
	f.StringVar(&o.server, "server", "", "`address` of the API server; takes precedence over the kubeconfig. In a pod without a kubeconfig, an https:// address uses the service account")
	f.Float64Var(&o.qps, "kube-api-qps", 20, "requests per second to the API server; negative means no limit")
	f.IntVar(&o.burst, "kube-api-burst", 30, "requests to the API server in a burst")

	f.IntVar(&o.controller.Runner.Workers, "workers", clusterapi.DefaultWorkers, "number of DaemonSets to sync at the same time")
	f.DurationVar(&o.controller.Resync, "resync", clientgo.DefaultResync, "time between syncs of a DaemonSet without events; negative means never")
	f.BoolVar(&o.controller.Driver.DryRun, "dry-run", false, "report plans without applying them")
	f.BoolVar(&o.dryRunEvents, "dry-run-events", true, "in a dry run, also report plans as events of the DaemonSets")

	f.BoolVar(&o.leaderElect, "leader-elect", true, "reconcile only while this replica has the lease; no effect in a dry run")
	f.StringVar(&o.leader.Namespace, "leader-elect-resource-namespace", "kube-system", "`namespace` of the lease")
	f.StringVar(&o.leader.Name, "leader-elect-resource-name", "", "`name` of the lease; default: the name of the program")
	f.DurationVar(&o.leader.LeaseDuration, "leader-elect-lease-duration", clientgo.DefaultLeaseDuration, "time until another replica takes over a lease that is not renewed")
	f.DurationVar(&o.leader.RenewDeadline, "leader-elect-renew-deadline", clientgo.DefaultRenewDeadline, "time until the leader stops if it cannot renew the lease")
	f.DurationVar(&o.leader.RetryPeriod, "leader-elect-retry-period", clientgo.DefaultRetryPeriod, "time between attempts to get or renew the lease")

	f.StringVar(&o.listen, "listen", "127.0.0.1:8080", "`address` of /healthz, /readyz, /metrics and /plans; empty disables them")
	f.Var(&o.logFormat, "log-format", "text or json")
	f.TextVar(&o.logLevel, "log-level", slog.LevelInfo, "debug, info, warn or error")
	f.BoolVar(&o.version, "version", false, "print the version and exit")
	if p.Flags != nil {
		p.Flags(f)
	}
	if p.deprecatedFlags != nil {
		p.deprecatedFlags(o, f)
	}
	return f
}

// config returns the configuration of the controller, without clients.
func (o *options) config(p *Program, log io.Writer) clientgo.Config {
	cfg := o.controller
	cfg.Name, cfg.Trim = p.Name, p.Trim
	level := &slog.HandlerOptions{Level: o.logLevel}
	cfg.Logger = slog.New(slog.NewTextHandler(log, level))
	if o.logFormat.value == "json" {
		cfg.Logger = slog.New(slog.NewJSONHandler(log, level))
	}
	for _, warning := range o.warnings {
		cfg.Logger.Warn("deprecated flag", "advice", warning)
	}
	cfg.Driver.Options = steer.ProgramOptions()
	if o.leaderElect && !cfg.Driver.DryRun {
		leader := o.leader
		leader.Name = cmp.Or(leader.Name, p.Name)
		cfg.Leader = &leader
	}
	return cfg
}

// validateLease returns an error if the API server would refuse the lease, because the program could never lead.
func validateLease(leader *clientgo.LeaderConfig) error {
	if leader == nil {
		return nil
	}
	if problems := validation.IsDNS1123Label(leader.Namespace); len(problems) > 0 {
		return fmt.Errorf("--leader-elect-resource-namespace %q is invalid: %s", leader.Namespace, problems[0])
	}
	if problems := validation.IsDNS1123Subdomain(leader.Name); len(problems) > 0 {
		return fmt.Errorf("the lease name %q is invalid; set another one with --leader-elect-resource-name: %s", leader.Name, problems[0])
	}
	return nil
}
