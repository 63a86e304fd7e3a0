package clusterapi_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
)

const (
	simulationSteps = 200
	maxBudget       = 3 // the largest maxUnavailable and maxSurge
)

// TestSimulation runs one DaemonSet through edits, changing nodes, failing kubelets, stale caches, failed writes,
// late events and crashes. It checks the invariants after every step. At the end all problems
// disappear, and the DaemonSet must become complete.
//
// Each seed is a subtest, so -run='TestSimulation/^17$' repeats seed 17.
func TestSimulation(t *testing.T) {
	total := eventCounts{}
	for seed := 1; seed <= gen.Sample(gen.Seeds(50, 2000)) && !t.Failed(); seed++ {
		t.Run(strconv.Itoa(seed), func(t *testing.T) {
			s := newSimulation(t, uint64(seed))
			s.simulate()
			total.add(s.events)
		})
	}
	if !t.Failed() {
		t.Run("events", total.require)
	}
}

// eventCounts counts what happened, to notice simulations in which nothing happens.
type eventCounts map[string]int

func (e eventCounts) add(other eventCounts) {
	for name, n := range other {
		e[name] += n
	}
}

func (e eventCounts) require(t *testing.T) {
	t.Log(e)
	require.Empty(t, gen.Missing(e,
		"create", "delete", "update", "surge", "duplicate refused", "failed", "postponed", "crash", "failed pod",
		"node deleted", "node added", "adopted", "rollback", "revision deleted",
	), "no simulation had these events")
}

type simulation struct {
	*testCluster
	seed               uint64
	rng                *rand.Rand
	incremental        bool
	deterministicNames bool
	events             eventCounts
	chaos              fake.Chaos
	staleUntil         time.Time // when the stale cache becomes current again
	// updating contains the nodes on which an update deleted the pod, until another pod is available.
	updating map[string]bool
}

func newSimulation(t *testing.T, seed uint64) *simulation {
	t.Helper()
	s := &simulation{
		testCluster: &testCluster{T: t, cluster: fake.New(seed)},
		seed:        seed,
		rng:         rand.New(rand.NewPCG(seed, 2)),
		incremental: seed%3 != 0,
		events:      eventCounts{},
		updating:    map[string]bool{},
	}
	if seed%4 == 0 {
		s.deterministicNames = true
	}
	for i := range 2 + s.rng.IntN(5) {
		s.addNode(nodeName(i))
	}
	_, err := fake.Create(s.cluster, newDaemonSet())
	require.NoError(t, err)
	s.start()
	return s
}

// start starts a controller whose writes are checked.
func (s *simulation) start() {
	s.chaos = fake.Chaos{}
	s.restart(func(c *clusterapi.Config) {
		c.API = &checkedAPI{ClusterAPI: s.client, simulation: s}
		c.DeterministicNames, c.Incremental = s.deterministicNames, s.incremental
	})
}

func (s *simulation) simulate() {
	for step := range simulationSteps {
		s.disturb()
		s.step()
		s.cluster.Run(time.Duration(s.rng.IntN(4000)) * time.Millisecond)
		s.check(step)
		if s.Failed() {
			s.FailNow()
		}
	}
	s.removeProblems()
}

// step runs one sync and counts what it did.
func (s *simulation) step() {
	result, _ := s.sync() // errors are expected; only the state of the cluster counts
	for _, w := range result.Writes {
		switch {
		case w.Verb == clusterapi.CreatePod && w.Outcome == clusterapi.Done:
			s.events["create"]++
		case w.Verb == clusterapi.CreatePod && w.Outcome == clusterapi.AlreadyDone:
			s.events["duplicate refused"]++
		case w.Verb == clusterapi.DeletePod && w.Outcome == clusterapi.Done:
			s.events["delete"]++
			s.noteUpdate(result.Plan, w)
		case w.Verb == clusterapi.AdoptPod && w.Outcome == clusterapi.Done:
			s.events["adopted"]++
		case w.Verb == clusterapi.DeleteRevision && w.Outcome == clusterapi.Done:
			s.events["revision deleted"]++
		case w.Outcome == clusterapi.Failed:
			s.events["failed"]++
		}
	}
	for _, c := range result.Plan.Creates {
		if c.Reason == daemonset.SurgeStarted {
			s.events["surge"]++
		}
	}
	for _, change := range result.Plan.Revisions {
		if change.Reasons[0] == daemonset.RolledBack {
			s.events["rollback"]++
		}
	}
	if result.Postponed != nil {
		s.events["postponed"]++
	}
	s.events["failed pod"] += len(result.Plan.Failures)
	if s.client.Crashed() {
		s.events["crash"]++
		s.start()
	}
}

// noteUpdate notes that an update deleted the available pod of a node.
func (s *simulation) noteUpdate(plan daemonset.Plan, w clusterapi.Write) {
	for _, d := range plan.Deletes {
		if d.Pod == w.Ref && d.Reason == daemonset.Outdated {
			s.events["update"]++
			s.updating[d.Node] = true
		}
	}
}

// disturb lets one thing happen to the cluster or to the controller.
func (s *simulation) disturb() {
	if !s.staleUntil.IsZero() && !s.cluster.Now().Before(s.staleUntil) {
		s.client.SetLag(fake.Lag{})
		s.staleUntil = time.Time{}
	}
	node := nodeName(s.rng.IntN(7))
	switch s.rng.IntN(16) {
	case 0:
		s.update(fmt.Sprintf("v%d", 1+s.rng.IntN(4)))
	case 1:
		s.editStrategy()
	case 2:
		s.toggleNode(node)
	case 3:
		s.taint(node)
	case 4:
		s.cluster.SetNodeHealth(node, fake.Health(s.rng.IntN(3)))
	case 5:
		s.cluster.SetPodBehaviorOn(node, fake.PodBehavior{
			Outcome: fake.Outcome(s.rng.IntN(7)),
			After:   time.Duration(s.rng.IntN(20)) * time.Second,
			Hangs:   s.rng.IntN(8) == 0,
		})
	case 6:
		s.cluster.SetPodBehaviorOn(node, fake.PodBehavior{})
	case 7:
		kinds := []fake.Kind{fake.PodKind, fake.DaemonSetKind, fake.RevisionKind, fake.NodeKind}
		s.client.SetLag(fake.Lag{Age: time.Duration(s.rng.IntN(8)) * time.Second}, kinds[s.rng.IntN(4)])
	case 8:
		s.client.SetLag(fake.Lag{Hold: true}, fake.PodKind)
		s.staleUntil = s.cluster.Now().Add(time.Duration(s.rng.IntN(20)) * time.Second)
		if s.deterministicNames {
			s.staleUntil = s.cluster.Now().Add(time.Duration(s.rng.IntN(20)) * time.Minute)
		}
	case 9:
		s.chaos.Refuse, s.chaos.Lose = s.rng.Float64()/3, s.rng.Float64()/3
		s.client.SetChaos(s.chaos)
	case 10:
		s.chaos.Refuse, s.chaos.Lose = 0, 0
		s.client.SetChaos(s.chaos)
	case 11:
		s.chaos.Repeat, s.chaos.Delay = 0.2, 0.3
		if !s.incremental { // it needs all events, and informers never lose one
			s.chaos.Drop = s.rng.Float64() / 10
		}
		s.client.SetChaos(s.chaos)
	case 12:
		s.client.Inject(fake.Fault{Call: fake.AnyWrite, Skip: s.rng.IntN(3), When: fake.When(s.rng.IntN(2)), Crash: true})
	case 13:
		s.orphan()
	case 14:
		// After this time the Driver no longer waits for its cache.
		if s.rng.IntN(4) == 0 && (s.staleUntil.IsZero() || s.deterministicNames) {
			s.cluster.Run(6 * time.Minute)
		}
	}
}

func (s *simulation) addNode(name string) {
	_, err := fake.Create(s.cluster, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name}})
	require.NoError(s, err)
}

func (s *simulation) toggleNode(name string) {
	key := types.NamespacedName{Name: name}
	if _, err := fake.Get[*corev1.Node](s.cluster, key); err != nil {
		s.events["node added"]++
		s.addNode(name)
		return
	}
	if len(fake.List[*corev1.Node](s.cluster, "")) > 1 {
		s.events["node deleted"]++
		require.NoError(s, fake.Delete[*corev1.Node](s.cluster, key, metav1.DeleteOptions{}))
	}
}

func (s *simulation) taint(name string) {
	effects := []corev1.TaintEffect{corev1.TaintEffectNoSchedule, corev1.TaintEffectNoExecute, corev1.TaintEffectPreferNoSchedule}
	own := corev1.Taint{Key: "dedicated", Effect: effects[s.rng.IntN(3)]}
	_, err := fake.Edit(s.cluster, types.NamespacedName{Name: name}, func(n *corev1.Node) {
		kept := slices.DeleteFunc(n.Spec.Taints, func(t corev1.Taint) bool { return t.Key == own.Key })
		if len(kept) == len(n.Spec.Taints) {
			kept = append(kept, own)
		}
		n.Spec.Taints = kept
	})
	_ = err // the node may not be there
}

func (s *simulation) editStrategy() {
	s.edit(func(set *appsv1.DaemonSet) {
		unavailable, surge := intstr.FromInt(1+s.rng.IntN(maxBudget)), intstr.FromInt(0)
		if s.rng.IntN(3) == 0 {
			unavailable, surge = surge, intstr.FromInt(1+s.rng.IntN(maxBudget))
		}
		set.Spec.UpdateStrategy.RollingUpdate = &appsv1.RollingUpdateDaemonSet{MaxUnavailable: &unavailable, MaxSurge: &surge}
		set.Spec.MinReadySeconds = int32(5 * s.rng.IntN(3))
		limit := int32(s.rng.IntN(3))
		set.Spec.RevisionHistoryLimit = &limit
	})
}

// orphan removes the owner of a pod, as a user can.
func (s *simulation) orphan() {
	pods := s.pods()
	if len(pods) == 0 {
		return
	}
	pod := pods[s.rng.IntN(len(pods))]
	_, err := fake.Edit(s.cluster, types.NamespacedName{Namespace: pod.Namespace, Name: pod.Name}, func(p *corev1.Pod) {
		p.OwnerReferences = nil
	})
	_ = err
}

// check checks the invariants in the cluster itself, not in the cache of the Driver.
func (s *simulation) check(step int) {
	live := map[string]int{} // pods by node and revision
	for _, pod := range s.pods() {
		if !isLive(pod) || metav1.GetControllerOf(pod) == nil {
			continue
		}
		live[nodeOf(pod)+" "+pod.Labels[appsv1.ControllerRevisionHashLabelKey]]++
		if isAvailable(pod) {
			delete(s.updating, nodeOf(pod))
		}
	}
	for where, n := range live {
		if n > 1 {
			s.Errorf("seed %d step %d: %d live pods of one revision on %s", s.seed, step, n, where)
		}
	}
	for node := range s.updating {
		if !s.eligible(node) {
			delete(s.updating, node)
		}
	}
	if len(s.updating) > maxBudget {
		s.Errorf("seed %d step %d: an update made %d nodes unavailable: %v", s.seed, step, len(s.updating), s.updating)
	}
}

func (s *simulation) eligible(name string) bool {
	node, err := fake.Get[*corev1.Node](s.cluster, types.NamespacedName{Name: name})
	return err == nil && !slices.ContainsFunc(node.Spec.Taints, func(t corev1.Taint) bool {
		return t.Effect != corev1.TaintEffectPreferNoSchedule
	})
}

// checkedAPI checks every delete before it is sent.
type checkedAPI struct {
	clusterapi.ClusterAPI
	simulation *simulation
}

// CreatePod takes some time, in which events arrive.
func (c *checkedAPI) CreatePod(ctx context.Context, pod *corev1.Pod) (*corev1.Pod, error) {
	c.simulation.cluster.Run(300 * time.Millisecond)
	c.simulation.deliver()
	return c.ClusterAPI.CreatePod(ctx, pod)
}

func (c *checkedAPI) DeletePod(ctx context.Context, ref daemonset.Ref) error {
	s := c.simulation
	pod, err := fake.Get[*corev1.Pod](s.cluster, types.NamespacedName{Namespace: ref.Namespace, Name: ref.Name})
	if err == nil && pod.UID == ref.UID {
		if owner := metav1.GetControllerOf(pod); owner != nil && owner.UID != s.daemonSet().UID {
			s.Errorf("seed %d: the Driver deletes pod %s, which %s controls", s.seed, ref.Name, owner.Name)
		}
	}
	return c.ClusterAPI.DeletePod(ctx, ref)
}

// removeProblems removes all problems, and requires that the DaemonSet becomes complete.
func (s *simulation) removeProblems() {
	s.client.ClearFaults()
	s.client.SetLag(fake.Lag{})
	s.cluster.SetPodBehavior(nil)
	for i := range 7 {
		s.cluster.SetPodBehaviorOn(nodeName(i), fake.PodBehavior{})
		s.cluster.SetNodeHealth(nodeName(i), fake.Healthy)
	}
	s.cluster.Run(20 * time.Minute) // until all backoffs expire
	s.runner.Add(agent)             // the simulation dropped events
	s.runUntilIdle()
	s.requireComplete()
}

func (s *simulation) requireComplete() {
	ds := s.daemonSet()
	pods := map[string][]*corev1.Pod{}
	for _, pod := range s.pods() {
		if metav1.IsControlledBy(pod, ds) {
			pods[nodeOf(pod)] = append(pods[nodeOf(pod)], pod)
		}
	}
	desired := 0
	for _, node := range fake.List[*corev1.Node](s.cluster, "") {
		on := pods[node.Name]
		delete(pods, node.Name)
		if !s.eligible(node.Name) {
			continue
		}
		desired++
		if len(on) != 1 || !isLive(on[0]) || !isAvailable(on[0]) {
			s.Errorf("seed %d: %s ends with %d pods", s.seed, node.Name, len(on))
		} else if got, want := on[0].Spec.Containers[0].Image, ds.Spec.Template.Spec.Containers[0].Image; got != want {
			s.Errorf("seed %d: %s ends with %s instead of %s", s.seed, node.Name, got, want)
		}
	}
	require.Empty(s, pods, "seed %d: pods on deleted nodes", s.seed)
	require.EqualValues(s, desired, ds.Status.NumberAvailable, "seed %d", s.seed)
}
