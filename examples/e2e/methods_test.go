package e2e_test

import (
	"context"
	"sync"
	"testing"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/controllerruntime"
	"github.com/daemonplan/daemonplan/clusterapi/trim"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/examples/controller/command"
	"github.com/daemonplan/daemonplan/rollout/policy"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/config"
	"sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/daemonplan/daemonplan/examples/e2e/controlplane"
)

// TestMethods runs steps, pre-pull, gates and updates in place.
func TestMethods(t *testing.T) {
	t.Run("controller", func(t *testing.T) {
		t.Parallel()
		r := &methodRunner{plane: sharedPlane(t), policy: policyOfClass("")}
		r.process = controllers()[0].run(t, r.plane, launch{replica: "-methods"})
		var others sync.WaitGroup
		r.handBack = func(s *fixture) {
			others.Wait() // the stock controller takes all DaemonSets
			require.NoError(s.t, r.process.Kill())
			s.controller = controllers()[1].run(s.t, r.plane, launch{replica: "-handed-back"})
		}
		r.runCases(t, &others)
		t.Run("controller-runtime", func(t *testing.T) {
			others.Add(1)
			t.Cleanup(others.Done)
			t.Parallel()
			startRuntimeAdapter(t, r.plane, "runtime")
			(&methodRunner{plane: r.plane, policy: policyOfClass("runtime")}).gate(t) // it pulls, asks and patches
		})
	})
	t.Run("steer", func(t *testing.T) {
		t.Parallel()
		// Other tests must not get the optional role.
		plane, err := controlplane.Start(context.Background(), controlplane.Options{Users: []controlplane.User{steerUser()}})
		require.NoError(t, err)
		t.Cleanup(func() { require.NoError(t, plane.Stop()) })
		require.NoError(t, grant(plane))
		controllers()[1].run(t, plane, launch{})
		r := &methodRunner{plane: plane, policy: steered, process: runSteer(t, plane, "", withoutLease), handBack: func(*fixture) {}}
		t.Run("default-role", r.defaultRole)
		r.grantMethods(t)
		r.runCases(t, &sync.WaitGroup{})
		t.Run("drain-limit", r.drainLimit)
	})
}

// methodRunner runs the cases with one program.
type methodRunner struct {
	plane    *controlplane.Plane
	process  *controlplane.Process
	policy   func(spec string) func(*appsv1.DaemonSet) // with a budget of one node
	handBack func(*fixture)                            // makes the stock controller the only one
}

// runCases counts the cases without a hand-back in others.
func (r *methodRunner) runCases(t *testing.T, others *sync.WaitGroup) {
	t.Helper()
	for name, run := range map[string]func(*testing.T){
		"bad-tag": r.badTag, "downtime": r.downtime, "in-place": r.inPlace, "steps": r.steps, "gate": r.gate,
		"full-disk": r.undoOnFullDisk, "limits": r.pullUnderLimits,
	} {
		t.Run(name, func(t *testing.T) {
			if name != "in-place" {
				others.Add(1)
				t.Cleanup(others.Done)
			}
			t.Parallel()
			run(t)
		})
	}
}

// start returns a complete DaemonSet on nodes with real kubelets.
func (r *methodRunner) start(t *testing.T, nodes int, spec string, change ...func(*appsv1.DaemonSet)) (*fixture, []kubeletNode) {
	t.Helper()
	s, kubelets := newFixture(t, r.plane, "methods", 0), make([]kubeletNode, nodes)
	s.controller = r.process
	for i := range kubelets {
		kubelets[i] = s.addKubelet(i)
	}
	s.waitForNodes(nodes)
	s.create(append(change, r.policy(spec))...)
	s.waitForEnd()
	return s, kubelets
}

func (s *fixture) waitForEnd() {
	s.t.Helper()
	s.waitForStatus(complete(int32(len(s.nodes()))))
	s.waitForPhase(steer.Complete)
	s.eventually("no pull pod is left", func() (bool, string) { return len(s.pullPods()) == 0, "one exists" })
}

func policyOfClass(class string) func(string) func(*appsv1.DaemonSet) {
	return func(spec string) func(*appsv1.DaemonSet) {
		return func(ds *appsv1.DaemonSet) {
			metav1.SetMetaDataAnnotation(&ds.ObjectMeta, policy.Annotation, spec)
			metav1.SetMetaDataAnnotation(&ds.ObjectMeta, command.ClassAnnotation, class)
		}
	}
}

func startRuntimeAdapter(t *testing.T, plane *controlplane.Plane, class string) {
	t.Helper()
	mgr, err := ctrl.NewManager(plane.Config, ctrl.Options{
		Metrics: server.Options{BindAddress: "0"}, Cache: cache.Options{DefaultTransform: trim.Object},
		Controller: config.Controller{SkipNameValidation: new(true)}, // for -count
	})
	require.NoError(t, err)
	driver := clusterapi.Config{Select: func(ds *appsv1.DaemonSet) bool { return ds.Annotations[command.ClassAnnotation] == class }}
	driver.Options.Policy, driver.Conditions = policy.FromAnnotation(policy.Annotation), true
	_, err = controllerruntime.SetupWithManager(mgr, controllerruntime.Options{Driver: driver})
	require.NoError(t, err)
	ended := make(chan error, 1)
	go func() { ended <- mgr.Start(t.Context()) }()
	t.Cleanup(func() { require.NoError(t, <-ended) })
}
