// Package steering updates native DaemonSets by a rollout policy, beside the DaemonSet controller of Kubernetes.
//
// An operator that owns a DaemonSet often wants a canary, but not to create pods itself. It gives the DaemonSet the update
// strategy OnDelete, and steers it: this package deletes the outdated pods in the order of the policy, and kube-controller-manager
// creates their replacements. With controller-runtime, that is one call:
//
//	_, err := controllerruntime.SetupWithManager(mgr, controllerruntime.Options{
//		Driver: clusterapi.Config{
//			Select:  isMine,
//			Options: daemonset.Options{Policy: policy.ForAll(policy.Canary(1), policy.Approval())},
//		},
//		Steering: &steering.Options{Program: "example.com/operator"},
//	})
//
// clientgo.Config has the same two fields. Other adapters and tests call [Configure]. Package steer makes the decisions, and lists
// what differs from a controller. The permissions that a program needs are in docs/operators.md.
//
// # Policies and tools
//
// The commands status, approve, pause, resume, verdict, abort and retry of kubectl dsplan work with every policy. If the policy is
// in Go or in an annotation of the program, the tools know only the phase and the next step, from the conditions. Outdated
// nodes then have the reason [steer.ProgramDecides], and a simulation needs the policy in a file.
//
// If the policy is in [policy.Annotation], the tools also know why each node waits. Three rules then apply:
//
//   - The annotation must contain the whole policy, apart from a [Gate]. The tools see the Gate once it holds a node.
//   - The policy needs keepSpec, because an abort otherwise writes the template against the operator.
//   - [steer.ProgramAnnotation] must name Options.Program. Otherwise examples/steer claims the DaemonSet too, and both
//     programs stop with the phase OtherProgram.
//
// The commands steer and hand-back are not for the DaemonSet of an operator. With [policy.Annotation] they still write, and a
// hand-back then bypasses the Gate.
package steering

import (
	"cmp"
	"context"
	"errors"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// Options configure steering.
type Options struct {
	// Program names the program in the condition Steered, so that other programs leave its DaemonSets alone. It must be the same
	// for all replicas and versions, and differ from that of all other programs. The adapters refuse an empty name.
	Program string
	// WasNamed reports whether an earlier process of this program can have had another name. The program continues under such
	// a name for a minute, in which that process can end, and then writes its own name. If the other process still runs, both
	// stop with the phase OtherProgram. If WasNamed is nil, each other name is another program.
	WasNamed func(program string) bool
	// Gate prepares each node before its update, and releases it afterwards. If it is nil, only a gate of the policy applies.
	// A policy cannot have both.
	Gate Gate
	// Report receives the rollout status in each sync, for example for the status of a custom resource. It is nil if the
	// DaemonSet is deleted, invalid or no longer selected. Most calls repeat the last value, so write only changes, and return soon. After an
	// error, the sync is retried. Report can be nil. It is also called in a dry run, and the Gate is not.
	Report func(ctx context.Context, key types.NamespacedName, progress *daemonset.Rollout) error
}

// Client sends the requests that steering needs besides those of the Driver. Both adapters and package fake
// implement it.
type Client interface {
	// PatchConditions merges conditions into the status of the DaemonSet by their type, and returns the DaemonSet as stored.
	// It changes nothing else. For a recreated DaemonSet, it returns a Conflict error.
	PatchConditions(ctx context.Context, ds daemonset.Ref, conditions []appsv1.DaemonSetCondition) (*appsv1.DaemonSet, error)
	// MayUpdateRevisions reports whether the program is allowed to update the ControllerRevisions of a namespace.
	MayUpdateRevisions(ctx context.Context, namespace string) (bool, error)
	// PatchNode applies a JSON merge patch to the labels of a node, as clusterapi.Writer.PatchPod does for a pod. Only a Gate needs it.
	PatchNode(ctx context.Context, node daemonset.Ref, mergePatch []byte) error
	// RecordEvent is that of clusterapi.Writer. It publishes the errors of a Gate.
	RecordEvent(ctx context.Context, about daemonset.Ref, event daemonset.Event)
}

// Configure changes the configuration of a Driver for steering. Create the Driver with it, and pass that to the returned function.
// The result is the Syncer for a clusterapi.Runner.
//
// cfg.Select must choose the DaemonSets to steer. If it no longer chooses one that this program has steered, the Syncer releases
// its nodes and sets its conditions to false. If cfg.Options.Policy is nil, the policy is that in [policy.Annotation]. The annotations
// for pauses and approvals apply to every policy, so that the commands of kubectl dsplan work.
//
// Configure overrides cfg.Conditions, because the Syncer writes them. It also takes ComparisonTolerations from [steer.ProgramOptions].
func Configure(cfg *clusterapi.Config, client Client, o Options) (func(*clusterapi.Driver) clusterapi.Syncer, error) {
	switch {
	case cfg.Select == nil:
		return nil, errors.New("steering: Config.Select is nil; select the DaemonSets that this program steers, such as those that it owns")
	case kube.IsCustomOwner(cfg.Options.Owner):
		return nil, errors.New("steering: Options.Owner is set, but only native DaemonSets can be steered")
	}
	if cfg.DryRun { // another program can steer the DaemonSets at the same time
		o.Program, o.Gate = "", nil
	}
	plan := steer.Options{Plan: cfg.Options, Record: !cfg.Options.NoRecord}.PlanOptions()
	defaults := steer.ProgramOptions()
	if plan.Policy == nil {
		plan.Policy = defaults.Policy
	}
	plan.Policy, plan.Placement.ComparisonTolerations = o.complete(plan.Policy), defaults.Placement.ComparisonTolerations
	s := &syncer{Options: o, client: client, plan: plan, steers: cfg.Select, dryRun: cfg.DryRun}
	cfg.Options, cfg.Select, cfg.Conditions = plan, s.selects, false
	return func(d *clusterapi.Driver) clusterapi.Syncer {
		s.driver = d
		return s
	}, nil
}

// complete adds the gate and the annotations to a policy.
func (o Options) complete(read func(*appsv1.DaemonSet) (rollout.Policy, error)) func(*appsv1.DaemonSet) (rollout.Policy, error) {
	return func(ds *appsv1.DaemonSet) (rollout.Policy, error) {
		p, err := read(ds)
		if o.Gate != nil {
			p = rollout.All(p, policy.Gate(steer.GateLabel(ds)))
		}
		p, invalid := policy.ForAll(p)(ds)
		return p, cmp.Or(err, invalid)
	}
}

// selects reports whether the program steers the DaemonSet, or must still hand it back.
func (s *syncer) selects(ds *appsv1.DaemonSet) bool {
	switch program, steered := steer.SteeredBy(ds); {
	case s.steers(ds), steered && program == s.Program, s.hasFormerName(ds):
		return true
	case s.Program == "":
		return false
	case steered: // the user can select this program instead of the one that has steered
		return ds.Annotations[steer.ProgramAnnotation] == s.Program
	}
	// A controller that sets the condition to false leaves the name, because it cannot release the nodes of a Gate.
	return kube.DaemonSetCondition(ds, steer.Steered).Message == s.Program
}
