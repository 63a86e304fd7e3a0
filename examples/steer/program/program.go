// Package program runs package steering for the DaemonSets that have a rollout policy in their annotations.
package program

import (
	"context"
	"strings"

	"github.com/daemonplan/daemonplan/clusterapi/clientgo"
	"github.com/daemonplan/daemonplan/clusterapi/steering"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/examples/controller/command"
	"github.com/daemonplan/daemonplan/rollout/policy"
	"github.com/prometheus/client_golang/prometheus"
	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/types"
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

// steerer configures steering, and shows its results.
type steerer struct {
	options  steer.Options
	wasNamed func(program string) bool
	phases   *prometheus.GaugeVec
}

func (s *steerer) configure(cfg *clientgo.Config) {
	s.options = steer.Options{Plan: cfg.Driver.Options, Program: cfg.Name}
	name := cfg.Name
	s.wasNamed = func(program string) bool { return strings.HasSuffix(program, "/"+name) } // with the default lease, in any namespace
	switch {
	case cfg.Driver.DryRun:
		s.options.Program = "" // another program can steer the DaemonSets at the same time
	case cfg.Leader != nil:
		s.options.Program = cfg.Leader.Namespace + "/" + cfg.Leader.Name
		s.wasNamed = func(program string) bool { return program == name } // without leader election
	}
	cfg.Driver.Select, cfg.Driver.NoPodEvents = hasPolicy, true
	cfg.Driver.PermissionHint = "If a permission is missing, apply the role daemonplan-steer-methods: examples/steer/manifests/optional/methods.yaml"
	cfg.Collectors = append(cfg.Collectors, s.phases)
	options := steering.Options{Program: s.options.Program, WasNamed: s.wasNamed, Report: s.showPhase}
	cfg.WrapSyncer, _ = steering.Configure(&cfg.Driver, &clientgo.API{Client: cfg.Client}, options) // Select is set, and Owner is not
}

// showPhase sets the metric, or removes it.
func (s *steerer) showPhase(_ context.Context, key types.NamespacedName, progress *daemonset.Rollout) error {
	s.phases.DeletePartialMatch(prometheus.Labels{"namespace": key.Namespace, "name": key.Name})
	if progress != nil {
		s.phases.WithLabelValues(key.Namespace, key.Name, string(progress.Phase)).Set(1)
	}
	return nil
}

// hasPolicy is also true for an empty policy.
func hasPolicy(ds *appsv1.DaemonSet) bool {
	_, ok := ds.Annotations[policy.Annotation]
	return ok
}

// plan returns the plan for /plans. A replica that does not lead knows the permission only from the condition Recorded.
func (s *steerer) plan(snapshot daemonset.Snapshot, _ daemonset.Options) (daemonset.Plan, error) {
	ds, options := snapshot.Objects.DaemonSet, s.options
	if !hasPolicy(ds) {
		if plan := steer.CleanUp(snapshot.Objects); !plan.Empty() {
			return plan, nil
		}
		return steer.HandBack(ds, snapshot.Now).Plan, nil
	}
	if former, _ := steer.SteeredBy(ds); options.Program != "" && s.wasNamed(former) && ds.Annotations[steer.ProgramAnnotation] == "" {
		options.Program = former
	}
	options.Record = steer.OptionsFor(ds, options.Plan).Record
	next, err := steer.Next(snapshot, options)
	return next.Plan, err
}
