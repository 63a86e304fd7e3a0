package clientgo

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/steering"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/prometheus/client_golang/prometheus"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/scheme"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/record"
)

// The defaults of a Controller.
const (
	DefaultName             = "daemonplan"
	DefaultResync           = 12 * time.Hour // as in Kubernetes v1.37.2
	DefaultCacheSyncTimeout = 2 * time.Minute
)

// Config configures a Controller. Only Client is required.
type Config struct {
	Client kubernetes.Interface

	// Factory supplies the informers, for programs that share them. The Controller starts it, and the caller stops
	// it. If it is nil, the Controller creates one, and trims its objects as Trim describes.
	//
	// By default, API servers before v1.32, and v1.33, cannot stream lists. The factory of the Controller then reads pods in pages of
	// 500, so that it never holds all complete pods at once. These API servers read such pages from etcd. Other factories
	// list as client-go does.
	Factory informers.SharedInformerFactory
	Resync  time.Duration // of the informers; zero means DefaultResync, negative means never

	// Trim saves memory by trimming also the objects that the caller's code can read. They keep the fields of trim.Object, or with
	// Options.Scheduling or Options.Surge those of trim.ForScheduling. That is enough for all policies of package rollout/policy.
	// Options.CustomizePod always gets complete nodes. With a Factory, Trim has no effect.
	//
	// If Trim is false, each object that a snapshot can contain stays complete. The Controller then trims only the pods of other
	// workloads, and with Options.Scheduling or Options.Surge nothing.
	Trim bool

	// Driver configures the syncs. Its fields API and Incremental must not be set, and its Options.Owner must not name a custom resource.
	// AllPodEvents is always true.
	Driver clusterapi.Config
	// Steering makes the Controller steer the DaemonSets of Driver.Select, beside kube-controller-manager. If it is nil, the
	// Controller takes the place of that DaemonSet controller.
	Steering *steering.Options
	// WrapSyncer returns the Syncer that the work queue calls. If it is nil, the queue calls the Driver.
	WrapSyncer func(*clusterapi.Driver) clusterapi.Syncer
	// Runner configures the work queue. A zero Cooldown means 50 milliseconds.
	Runner clusterapi.RunnerOptions

	Leader           *LeaderConfig // nil means no leader election
	CacheSyncTimeout time.Duration // time limit for filling the caches; zero means DefaultCacheSyncTimeout

	Collectors []prometheus.Collector // more metrics for Handler

	Name string // of the event source; empty means DefaultName

	// Recorder publishes events. Nil means one that sends them to the API server. The default spam filter of client-go drops the
	// events of phases after 25 events about pods. For your own Recorder, add the reason to its SpamKeyFunc, or set Driver.NoPodEvents.
	Recorder record.EventRecorder
	// Logger receives failed syncs and warnings. Set it, also in tests: nil means no logs, and Run does not return these errors.
	Logger *slog.Logger
}

// Controller reconciles the DaemonSets of a cluster. Create it with [New].
type Controller struct {
	cfg      Config
	api      *API
	driver   *clusterapi.Driver
	runner   *clusterapi.Runner
	metrics  *Metrics
	election *election   // nil without leader election
	ready    atomic.Bool // whether the caches are filled
}

// New returns a Controller. It sends no requests before [Controller.Run].
func New(cfg Config) (*Controller, error) {
	if cfg.Client == nil {
		return nil, errors.New("clientgo: Config.Client is nil")
	}
	if kube.IsCustomOwner(cfg.Driver.Options.Owner) {
		return nil, errors.New("clientgo: Config.Driver.Options.Owner is set, but a Controller reconciles only DaemonSets")
	}
	api := &API{Client: cfg.Client, Recorder: cfg.Recorder}
	if err := cfg.configureSyncer(api); err != nil {
		return nil, err
	}
	cfg.Name = cmp.Or(cfg.Name, DefaultName)
	cfg.CacheSyncTimeout = cmp.Or(cfg.CacheSyncTimeout, DefaultCacheSyncTimeout)
	cfg.Runner.Cooldown = cmp.Or(cfg.Runner.Cooldown, 50*time.Millisecond)
	cfg.Logger = cmp.Or(cfg.Logger, slog.New(slog.DiscardHandler))
	cfg.Driver.Logger = cmp.Or(cfg.Driver.Logger, cfg.Logger)
	if cfg.Driver.API != nil {
		cfg.Logger.Warn("Config.Driver.API is ignored, because a Controller uses Config.Client")
	}
	if cfg.Factory == nil {
		cfg.Factory = newFactory(cfg)
	}
	caches, err := NewCaches(cfg.Factory)
	if err != nil {
		return nil, err
	}
	caches.AllPods = readsAllPods(cfg)
	api.Caches = caches
	c := &Controller{cfg: cfg, api: api}
	cfg.Driver.API, cfg.Driver.Incremental, cfg.Driver.AllPodEvents = c.api, true, true
	if c.driver, err = clusterapi.NewDriver(cfg.Driver); err != nil {
		return nil, err
	}
	c.metrics = newMetrics(c)
	options := cfg.Runner
	options.OnSync = c.synced
	if c.runner, err = clusterapi.NewRunner(cfg.WrapSyncer(c.driver), options); err != nil {
		return nil, err
	}
	if cfg.Leader != nil {
		c.election, err = newElection(cfg)
	}
	return c, err
}

// configureSyncer sets WrapSyncer.
func (cfg *Config) configureSyncer(api *API) (err error) {
	switch {
	case cfg.Steering != nil && (cfg.Steering.Program == "" || cfg.WrapSyncer != nil):
		return errors.New("clientgo: Config.Steering needs a Program, and no Config.WrapSyncer")
	case cfg.Steering != nil:
		cfg.WrapSyncer, err = steering.Configure(&cfg.Driver, api, *cfg.Steering)
	case cfg.WrapSyncer != nil:
	case cfg.Driver.Options.Steer && !cfg.Driver.DryRun:
		return errors.New("clientgo: Config.Driver.Options.Steer is set; to steer, set Config.Steering")
	default:
		cfg.WrapSyncer = func(d *clusterapi.Driver) clusterapi.Syncer { return d }
	}
	return err
}

func readsAllPods(cfg Config) bool {
	return cfg.Driver.Options.Scheduling != nil || cfg.Driver.Options.Surge != daemonset.SurgeAnyway
}

// Driver returns the Driver of the Controller.
func (c *Controller) Driver() *clusterapi.Driver { return c.driver }

// synced logs and counts a sync.
func (c *Controller) synced(r clusterapi.SyncRecord) {
	if r.Err != nil && len(r.Result.Writes) == 0 { // the Driver logs all other syncs
		c.cfg.Logger.Error("sync", "daemonset", r.Key.String(), "error", r.Err)
	}
	c.metrics.count(r)
	if c.cfg.Runner.OnSync != nil {
		c.cfg.Runner.OnSync(r)
	}
}

// Run reconciles until ctx is done. It returns an error if the caches cannot be filled in time, or if it wraps
// [ErrLeadershipLost], if another replica can be the leader now. A Controller can run only once.
func (c *Controller) Run(ctx context.Context) error {
	// Running syncs need events and the caches for a short time after ctx is done.
	background, stop := context.WithCancel(context.WithoutCancel(ctx))
	defer stop()
	if c.api.Recorder == nil {
		broadcaster := record.NewBroadcaster(record.WithContext(background), record.WithCorrelatorOptions(record.CorrelatorOptions{SpamKeyFunc: spamKey}))
		defer broadcaster.Shutdown()
		broadcaster.StartRecordingToSink(&typedcorev1.EventSinkImpl{Interface: c.cfg.Client.CoreV1().Events("")})
		c.api.Recorder = broadcaster.NewRecorder(scheme.Scheme, corev1.EventSource{Component: c.cfg.Name})
	}
	handlers, err := c.api.Handle(c.driver.NewEventMapper(), c.runner)
	if err != nil {
		return err
	}
	defer handlers.Remove()
	c.api.keepErrors(c.cfg.Logger)
	c.cfg.Factory.Start(background.Done())
	if err := c.waitForCaches(ctx, handlers.HasSynced); err != nil || ctx.Err() != nil {
		return err
	}
	c.ready.Store(true)
	defer c.ready.Store(false)
	c.cfg.Logger.InfoContext(ctx, "the caches are filled")
	if c.election == nil {
		c.runner.Run(ctx)
		return nil
	}
	return c.election.run(ctx, c.runner.Run)
}

// spamKey gives each reason its own limit of 25 events, and then one in five minutes. By default, client-go v0.37.2 has one limit
// for all normal events of an object, and the events about pods would use it up.
func spamKey(event *corev1.Event) string {
	return string(event.InvolvedObject.UID) + "/" + event.Type + "/" + event.Reason
}

func (c *Controller) waitForCaches(ctx context.Context, handled func() bool) error {
	limited, cancel := context.WithTimeout(ctx, c.cfg.CacheSyncTimeout)
	defer cancel()
	if cache.WaitForCacheSync(limited.Done(), handled) || ctx.Err() != nil {
		return nil
	}
	_, err := c.cfg.Client.Discovery().ServerVersion() // informers do not report an unreachable server
	return fmt.Errorf("clientgo: the caches were not filled in %s: %w", c.cfg.CacheSyncTimeout, errors.Join(c.api.CheckSynced(), err))
}
