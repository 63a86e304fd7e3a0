// Package program connects package steer to a cluster.
package program

import (
	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/clientgo"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/examples/controller/command"
	"github.com/daemonplan/daemonplan/rollout/policy"
	"github.com/prometheus/client_golang/prometheus"
	appsv1 "k8s.io/api/apps/v1"
)

// New returns the program.
func New() *command.Program {
	s := &steerer{phases: prometheus.NewGaugeVec(prometheus.GaugeOpts{
		Name: "daemonplan_steered_phase", Help: "1 for the phase of each DaemonSet with a rollout policy.",
	}, []string{"namespace", "name", "phase"})}
	return &command.Program{
		Name: "daemonplan-steer",
		Help: `updates DaemonSets beside kube-controller-manager, as their rollout policies say.
The DaemonSets need the update strategy OnDelete and the annotation ` + policy.Annotation + `.
The program deletes outdated pods, and kube-controller-manager creates their replacements.`,
		Configure: s.configure,
		Plan:      s.plan,
	}
}

// steerer implements clusterapi.Syncer.
type steerer struct {
	options steer.Options
	dryRun  bool
	api     *clientgo.API
	driver  *clusterapi.Driver
	phases  *prometheus.GaugeVec

	permissions permissions
}

func (s *steerer) configure(cfg *clientgo.Config) {
	s.options = steer.Options{Plan: cfg.Driver.Options, Program: cfg.Name, Record: true}
	cfg.Driver.Options, s.permissions.client = s.options.PlanOptions(), cfg.Client
	switch {
	case cfg.Driver.DryRun:
		s.options.Program = "" // another program can steer the DaemonSets at the same time
	case cfg.Leader != nil:
		s.options.Program = cfg.Leader.Namespace + "/" + cfg.Leader.Name
	}
	s.dryRun, s.api = cfg.Driver.DryRun, &clientgo.API{Client: cfg.Client}
	cfg.Driver.Select, cfg.Driver.NoPodEvents = selects, true
	cfg.Driver.PermissionHint = "If a permission is missing, apply the role daemonplan-steer-methods: examples/steer/manifests/optional/methods.yaml"
	cfg.Collectors = append(cfg.Collectors, s.phases)
	cfg.WrapSyncer = func(d *clusterapi.Driver) clusterapi.Syncer {
		s.driver = d
		return s
	}
}

// selects reports whether the program steers the DaemonSet, or must still remove its conditions. An empty policy selects the
// DaemonSet, too.
func selects(ds *appsv1.DaemonSet) bool { return hasPolicy(ds) || steer.IsSteered(ds) }

func hasPolicy(ds *appsv1.DaemonSet) bool {
	_, ok := ds.Annotations[policy.Annotation]
	return ok
}

// plan returns the plan for /plans. A replica that does not lead knows the permission only from the condition Recorded.
func (s *steerer) plan(snapshot daemonset.Snapshot, _ daemonset.Options) (daemonset.Plan, error) {
	ds, options := snapshot.Objects.DaemonSet, s.options
	if !hasPolicy(ds) {
		return handBack(snapshot).Plan, nil
	}
	options.Record = steer.OptionsFor(ds, options.Plan).Record
	next, err := steer.Next(snapshot, options)
	return next.Plan, err
}
