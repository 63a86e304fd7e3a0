package e2e_test

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/util/retry"

	"github.com/daemonplan/daemonplan/examples/e2e/controlplane"
	"github.com/daemonplan/daemonplan/examples/e2e/witness"
)

const (
	// timeout is the longest time that a test waits for a condition. Most conditions take seconds; the timeout is
	// long because the machine can be busy.
	timeout = 4 * time.Minute
	// pool is the label of nodes with the fixture that they belong to.
	pool = "e2e.daemonplan.dev/pool"
	// group is the label that divides the nodes of a fixture into groups.
	group  = "e2e.daemonplan.dev/group"
	groups = 20
	// daemonSetName is the name of the DaemonSet that most methods of the fixture use.
	daemonSetName = "agent"
)

// fixture is a namespace with its own nodes, so that tests can run in parallel.
type fixture struct {
	t                *testing.T
	ctx              context.Context //nolint:containedctx // a fixture exists as long as its test
	plane            *controlplane.Plane
	client           kubernetes.Interface
	ns               string
	controller       *controlplane.Process // must keep running; nil if it may exit
	witness          *witness.Recorder
	allowed          []witness.Kind // violations that the test causes itself
	results          *strings.Builder
	namespaceDeleted bool // by the test itself
}

// newFixture creates a namespace and its nodes. At the end of the test it reports the violations that the witness
// found.
func newFixture(t *testing.T, plane *controlplane.Plane, name string, nodes int) *fixture {
	t.Helper()
	s := &fixture{t: t, ctx: t.Context(), plane: plane, client: plane.Client, results: &strings.Builder{}}
	ns, err := s.client.CoreV1().Namespaces().Create(s.ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: name + "-"}}, metav1.CreateOptions{})
	require.NoError(t, err)
	s.ns = ns.Name
	s.eventually("the namespace has a service account", func() (bool, string) {
		_, err := s.client.CoreV1().ServiceAccounts(s.ns).Get(s.ctx, "default", metav1.GetOptions{})
		return err == nil, fmt.Sprint(err)
	})
	// The witness does not use the context of the test, because that context ends before the cleanup functions run.
	s.witness, err = witness.Watch(context.Background(), plane.EtcdURL(), s.ns, labels.SelectorFromSet(labels.Set{pool: s.ns}))
	require.NoError(t, err)
	t.Cleanup(s.end)
	for i := range nodes {
		s.addNode(i)
	}
	return s
}

// end reports violations and deletes the objects of the fixture.
func (s *fixture) end() {
	s.ctx = context.Background()
	s.witness.Stop()
	s.reportViolations()
	if !s.namespaceDeleted {
		background := metav1.DeletePropagationBackground
		_ = s.client.AppsV1().DaemonSets(s.ns).DeleteCollection(s.ctx, metav1.DeleteOptions{PropagationPolicy: &background}, metav1.ListOptions{})
		_ = s.client.CoreV1().Namespaces().Delete(s.ctx, s.ns, metav1.DeleteOptions{})
	}
	_ = s.client.CoreV1().Nodes().DeleteCollection(s.ctx, metav1.DeleteOptions{}, metav1.ListOptions{LabelSelector: pool + "=" + s.ns})
}

func (s *fixture) reportViolations() {
	assert.Empty(s.t, s.witness.Gaps(), "the witness has missed something")
	history := s.witness.History()
	violations := slices.DeleteFunc(witness.Check(history), func(v witness.Violation) bool { return slices.Contains(s.allowed, v.Kind) })
	if len(violations) > 0 {
		s.t.Logf("the changes around the first violation:\n%s", history.Around(violations[0].Version, 30))
	}
	for _, violation := range violations {
		s.t.Errorf("the witness saw: %v", violation)
	}
}

// recordResult records a result that must be the same with every controller. It replaces the name of the namespace,
// because that name differs between runs.
func (s *fixture) recordResult(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	s.t.Log(text)
	s.results.WriteString(strings.ReplaceAll(text, s.ns, "NAMESPACE") + "\n")
}

func (s *fixture) eventually(what string, f func() (ok bool, now string)) {
	s.t.Helper()
	deadline := time.Now().Add(timeout)
	for {
		ok, now := f()
		if ok {
			return
		}
		require.NoError(s.t, s.plane.Lost())
		if s.controller != nil && !s.controller.Running() {
			s.t.Fatalf("%s: the controller has ended with code %d: %s", what, s.controller.ExitCode(), s.controller.Tail(3000))
		}
		if time.Now().After(deadline) || s.ctx.Err() != nil {
			s.t.Fatalf("%s: not after %v: %s", what, timeout, now)
		}
		time.Sleep(50 * time.Millisecond)
	}
}

// waitUntilIdle returns when no pod of the fixture has changed for three seconds.
func (s *fixture) waitUntilIdle() {
	s.t.Helper()
	const still = 3 * time.Second
	count, since := s.witness.PodChanges(), time.Now()
	s.eventually("the scene is quiet", func() (bool, string) {
		if n := s.witness.PodChanges(); n != count {
			count, since = n, time.Now()
		}
		return time.Since(since) > still, fmt.Sprint(count, " changes")
	})
}

func (s *fixture) node(i int) string { return fmt.Sprintf("%s-%d", s.ns, i) }

func (s *fixture) addNode(i int) {
	s.t.Helper()
	node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{
		Name: s.node(i), Labels: map[string]string{pool: s.ns, group: strconv.Itoa(i % groups)},
	}}
	_, err := s.client.CoreV1().Nodes().Create(s.ctx, node, metav1.CreateOptions{})
	require.NoError(s.t, err)
}

func (s *fixture) changeNode(name string, f func(*corev1.Node)) {
	s.t.Helper()
	require.NoError(s.t, retry.RetryOnConflict(retry.DefaultBackoff, func() error {
		node, err := s.client.CoreV1().Nodes().Get(s.ctx, name, metav1.GetOptions{})
		if err != nil {
			return err
		}
		f(node)
		_, err = s.client.CoreV1().Nodes().Update(s.ctx, node, metav1.UpdateOptions{})
		return err
	}))
}

// newDaemonSet returns a DaemonSet for the nodes of the fixture, with image tag v1.
func (s *fixture) newDaemonSet(name string, change ...func(*appsv1.DaemonSet)) *appsv1.DaemonSet {
	labels := map[string]string{"app": name}
	ds := &appsv1.DaemonSet{
		ObjectMeta: metav1.ObjectMeta{Namespace: s.ns, Name: name},
		Spec: appsv1.DaemonSetSpec{
			Selector: &metav1.LabelSelector{MatchLabels: labels},
			Template: corev1.PodTemplateSpec{
				ObjectMeta: metav1.ObjectMeta{Labels: labels},
				Spec: corev1.PodSpec{
					NodeSelector:                  map[string]string{pool: s.ns},
					TerminationGracePeriodSeconds: new(int64(1)),
					Containers:                    []corev1.Container{{Name: "main", Image: "registry.example/agent:v1"}},
				},
			},
		},
	}
	for _, f := range change {
		f(ds)
	}
	return ds
}

// create creates the DaemonSet named daemonSetName.
func (s *fixture) create(change ...func(*appsv1.DaemonSet)) *appsv1.DaemonSet {
	s.t.Helper()
	return s.createDaemonSet(s.newDaemonSet(daemonSetName, change...))
}

func (s *fixture) createDaemonSet(ds *appsv1.DaemonSet) *appsv1.DaemonSet {
	s.t.Helper()
	stored, err := s.client.AppsV1().DaemonSets(s.ns).Create(s.ctx, ds, metav1.CreateOptions{})
	require.NoError(s.t, err)
	return stored
}

func (s *fixture) get() *appsv1.DaemonSet {
	s.t.Helper()
	ds, err := s.client.AppsV1().DaemonSets(s.ns).Get(s.ctx, daemonSetName, metav1.GetOptions{})
	require.NoError(s.t, err)
	return ds
}

// change updates the DaemonSet named daemonSetName.
func (s *fixture) change(f func(*appsv1.DaemonSet)) *appsv1.DaemonSet {
	s.t.Helper()
	var stored *appsv1.DaemonSet
	require.NoError(s.t, retry.RetryOnConflict(retry.DefaultBackoff, func() error {
		ds, err := s.client.AppsV1().DaemonSets(s.ns).Get(s.ctx, daemonSetName, metav1.GetOptions{})
		if err != nil {
			return err
		}
		f(ds)
		stored, err = s.client.AppsV1().DaemonSets(s.ns).Update(s.ctx, ds, metav1.UpdateOptions{})
		return err
	}))
	return stored
}

// image changes the image tag in the template.
func image(version string) func(*appsv1.DaemonSet) {
	return func(ds *appsv1.DaemonSet) {
		ds.Spec.Template.Spec.Containers[0].Image = "registry.example/agent:" + version
	}
}

// rollingUpdate sets the update strategy to RollingUpdate.
func rollingUpdate(unavailable, surge intstr.IntOrString) func(*appsv1.DaemonSet) {
	return func(ds *appsv1.DaemonSet) {
		ds.Spec.UpdateStrategy = appsv1.DaemonSetUpdateStrategy{
			Type:          appsv1.RollingUpdateDaemonSetStrategyType,
			RollingUpdate: &appsv1.RollingUpdateDaemonSet{MaxUnavailable: &unavailable, MaxSurge: &surge},
		}
	}
}
