package steering_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/clusterapi/steering"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/control"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/status"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

func agent() types.NamespacedName { return types.NamespacedName{Namespace: "ops", Name: "agent"} }

// world is a simulated cluster. A Driver without a policy takes the place of kube-controller-manager.
type world struct {
	*testing.T
	cluster  *fake.Cluster
	programs []*program
}

// program is a process, which can restart.
type program struct {
	*fake.Client
	config  clusterapi.Config
	options *steering.Options // nil for the DaemonSet controller
	syncer  clusterapi.Syncer
	work    func()
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func newWorld(t *testing.T, nodes int, options ...plantest.DaemonSetOption) *world {
	t.Helper()
	w := &world{T: t, cluster: fake.New(1)}
	for i := range nodes {
		must(fake.Create(w.cluster, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: fmt.Sprint("n", i)}}))
	}
	ds := plantest.DaemonSet(agent().String(), append(options, plantest.OnDelete(), plantest.Image("v1"))...)
	must(fake.Create(w.cluster, &appsv1.DaemonSet{
		ObjectMeta: metav1.ObjectMeta{Namespace: ds.Namespace, Name: ds.Name, Annotations: ds.Annotations, Labels: map[string]string{"owner": "operator"}},
		Spec:       ds.Spec,
	}))
	w.add(clusterapi.Config{}, nil)
	return w
}

func (w *world) add(config clusterapi.Config, options *steering.Options) *program {
	p := &program{config: config, options: options}
	w.programs = append(w.programs, p)
	w.start(p)
	return p
}

// addOperator adds a program that has its policy in Go, and selects the DaemonSet by a label.
func (w *world) addOperator(o steering.Options, policies ...rollout.Policy) *program {
	o.Program = "operator"
	return w.add(clusterapi.Config{
		Select:  func(ds *appsv1.DaemonSet) bool { return ds.Labels["owner"] == "operator" },
		Options: daemonset.Options{Policy: func(*appsv1.DaemonSet) (rollout.Policy, error) { return rollout.All(policies...), nil }},
	}, &o)
}

// addSteer adds a program like examples/steer.
func (w *world) addSteer() *program {
	hasPolicy := func(ds *appsv1.DaemonSet) bool { return metav1.HasAnnotation(ds.ObjectMeta, policy.Annotation) }
	return w.add(clusterapi.Config{Select: hasPolicy}, &steering.Options{Program: "steer"})
}

func (w *world) start(p *program) {
	p.Client = w.cluster.NewClient()
	cfg, wrap := p.config, func(d *clusterapi.Driver) clusterapi.Syncer { return d }
	cfg.API, cfg.Now, cfg.Incremental = p.Client, w.cluster.Now, true
	if p.options != nil {
		wrap = must(steering.Configure(&cfg, p.Client, *p.options))
	}
	driver := must(clusterapi.NewDriver(cfg))
	p.syncer = wrap(driver)
	r, m := must(clusterapi.NewRunner(p.syncer, clusterapi.RunnerOptions{Now: w.cluster.Now})), driver.NewEventMapper()
	handlers := fake.Handlers{
		DaemonSet: func(prev, cur *appsv1.DaemonSet) { r.Add(m.DaemonSet(prev, cur)...) },
		Pod:       func(prev, cur *corev1.Pod) { r.Add(m.Pod(prev, cur)...) },
		Revision:  func(prev, cur *appsv1.ControllerRevision) { r.Add(m.Revision(prev, cur)...) },
		Node:      func(prev, cur *corev1.Node) { r.Add(m.Node(prev, cur)...) },
	}
	p.work = func() {
		for _, event := range p.Events() {
			handlers.Handle(event)
		}
		must(r.RunUntilIdle(w.Context()))
	}
}

func (w *world) run(d time.Duration) {
	for end := w.cluster.Now().Add(d); w.cluster.Now().Before(end); w.cluster.Run(250 * time.Millisecond) {
		for _, p := range w.programs {
			if p.Crashed() {
				w.start(p)
			}
			p.work()
		}
	}
}

// edit changes the DaemonSet, and lets the cluster work for a minute.
func (w *world) edit(change func(*appsv1.DaemonSet)) {
	must(fake.Edit(w.cluster, agent(), change))
	w.run(time.Minute)
}

func annotate(key, value string) func(*appsv1.DaemonSet) {
	return func(ds *appsv1.DaemonSet) { metav1.SetMetaDataAnnotation(&ds.ObjectMeta, key, value) }
}

func (w *world) daemonSet() *appsv1.DaemonSet {
	return must(fake.Get[*appsv1.DaemonSet](w.cluster, agent()))
}

func (w *world) snapshot() daemonset.Snapshot {
	return daemonset.Snapshot{Objects: must(w.programs[0].Observe(w.Context(), agent())), Now: w.cluster.Now()}
}

// images returns the image of the live pod by node.
func (w *world) images() map[string]string {
	images := map[string]string{}
	for _, pod := range fake.List[*corev1.Pod](w.cluster, "") {
		if pod.DeletionTimestamp == nil {
			images[pod.Spec.NodeName] = pod.Spec.Containers[0].Image
		}
	}
	return images
}

// state returns the phase, and the image on each node. A held node has a star.
func (w *world) state() string {
	ds, images, words := w.daemonSet(), w.images(), []string{"-"}
	for _, c := range ds.Status.Conditions {
		if c.Type == steer.Reconciling {
			words[0] = c.Reason
		}
	}
	for _, node := range fake.List[*corev1.Node](w.cluster, "") {
		if words = append(words, images[node.Name]); len(node.Labels[steer.GateLabel(ds)]) > 0 {
			words[len(words)-1] += "*"
		}
	}
	return strings.Join(words, " ")
}

func (w *world) requireIdle() {
	w.Helper()
	writes := func() (n int) {
		for _, p := range w.programs {
			n += p.Writes()
		}
		return n
	}
	before := writes()
	w.run(time.Minute)
	require.Equal(w, before, writes(), "writes in an idle minute")
}

// TestAnnotationsApply uses a policy function that reads no annotation.
func TestAnnotationsApply(t *testing.T) {
	w := newWorld(t, 3)
	var reported []string
	var last *daemonset.Rollout
	w.addOperator(steering.Options{Report: func(_ context.Context, key types.NamespacedName, r *daemonset.Rollout) error {
		assert.Equal(t, agent(), key)
		phase := "nil"
		if last = r; r != nil {
			phase = string(r.Phase)
			assert.Zero(t, r.Recheck)
		}
		reported = slices.Compact(append(reported, phase))
		return nil
	}}, policy.Canary(1), policy.Approval())
	w.run(time.Minute)
	reported = nil
	w.edit(plantest.Image("v2"))
	require.Equal(t, "AwaitingApproval v2 v1 v1", w.state())
	w.requireIdle()
	w.edit(annotate(policy.PausedAnnotation, "true"))
	w.edit(annotate(policy.ApprovedAnnotation, last.Approval))
	require.Equal(t, "Paused v2 v1 v1", w.state())
	w.edit(annotate(policy.PausedAnnotation, "false"))
	require.Equal(t, "Complete v2 v2 v2", w.state())
	require.NoError(t, fake.Delete[*appsv1.DaemonSet](w.cluster, agent(), metav1.DeleteOptions{}))
	w.run(time.Second)
	assert.Equal(t, "CanaryIncomplete AwaitingApproval Paused Updating Complete nil", strings.TrimPrefix(strings.Join(reported, " "), "SpecNotObserved "))
}

func TestReportIsRetriedAndStopsNothing(t *testing.T) {
	w, err := newWorld(t, 2), errors.New("the status cannot be written")
	var stored rollout.Phase
	w.addOperator(steering.Options{Report: func(_ context.Context, _ types.NamespacedName, r *daemonset.Rollout) error {
		if err == nil {
			stored = r.Phase
		}
		return err
	}})
	w.run(time.Minute)
	w.edit(plantest.Image("v2"))
	require.Equal(t, "Complete v2 v2", w.state())
	err = nil
	w.run(20 * time.Minute)
	assert.Equal(t, rollout.Complete, stored)
}

func TestBesideAnotherProgram(t *testing.T) {
	for _, tt := range []struct {
		name   string
		give   []func(*appsv1.DaemonSet)
		want   string
		writes int // of the other program
	}{
		{name: "no annotation", want: "AwaitingApproval v2 v1 v1"},
		{name: "selected", give: []func(*appsv1.DaemonSet){annotate(steer.ProgramAnnotation, "operator")}, want: "AwaitingApproval v2 v1 v1"},
		{name: "selected, with the annotation", give: []func(*appsv1.DaemonSet){annotate(steer.ProgramAnnotation, "operator"), plantest.Policy("{}")}, want: "AwaitingApproval v2 v1 v1"},
		{name: "both select it", give: []func(*appsv1.DaemonSet){plantest.Policy("{}")}, want: "OtherProgram v1 v1 v1", writes: 1},
	} {
		t.Run(tt.name, func(t *testing.T) {
			w := newWorld(t, 3)
			w.addOperator(steering.Options{}, policy.Canary(1), policy.Approval())
			w.run(time.Minute)
			other := w.addSteer()
			for _, edit := range append(tt.give, plantest.Image("v2")) {
				w.edit(edit)
			}
			assert.Equal(t, tt.want, w.state())
			assert.Equal(t, tt.writes, other.Writes())
			w.requireIdle()
		})
	}
}

// TestHandBackOnlyOwn also checks that a program hands back a DaemonSet that the user has given to it.
func TestHandBackOnlyOwn(t *testing.T) {
	w := newWorld(t, 1)
	w.addOperator(steering.Options{})
	w.run(time.Minute)
	w.programs = w.programs[:1]
	w.addSteer()
	w.run(time.Minute)
	require.Equal(t, "Complete v1", w.state())
	w.edit(annotate(steer.ProgramAnnotation, "steer"))
	require.Equal(t, "HandedBack v1", w.state())
	w.requireIdle()
}

// gate remembers which nodes are prepared.
type gate struct {
	open, releases bool
	err            error
	prepared       map[string]bool // true once the step is done
}

func newGate() *gate { return &gate{open: true, releases: true, prepared: map[string]bool{}} }

func (g *gate) step(_ context.Context, s steering.GateStep) (bool, error) {
	if !s.Release {
		g.prepared[s.Node] = g.prepared[s.Node] || g.open && g.err == nil // a repeated step does not undo its work
		return g.open, g.err
	}
	if g.releases {
		delete(g.prepared, s.Node)
	}
	return g.releases, nil
}

func withGate(t *testing.T, policies ...rollout.Policy) (*world, *gate) {
	t.Helper()
	w, g := newWorld(t, 3), newGate()
	w.addOperator(steering.Options{Gate: g.step}, policies...)
	w.run(time.Minute)
	g.open = false
	w.edit(plantest.Image("v2"))
	return w, g
}

func TestGateWaitsForBothSteps(t *testing.T) {
	w, g := withGate(t)
	require.Equal(t, "Updating v1* v1 v1", w.state())
	w.requireIdle()
	report := must(status.FromSnapshot(w.snapshot(), status.Options{}))
	require.Len(t, report.Problems, 1)
	assert.Equal(t, status.GateClosed, report.Problems[0].Cause, "a reader without the policy sees the gate")

	g.open, g.err = true, errors.New("the drain has failed")
	w.run(10 * time.Second)
	require.Equal(t, "Updating v1* v1 v1", w.state(), "done with an error is not done")
	events := w.cluster.Recorded()
	assert.Equal(t, daemonset.Event{Type: "Warning", Reason: "FailedGate", Note: "The gate has failed on node n0: the drain has failed"}, events[len(events)-1].Event)
	g.err, g.releases = nil, false
	w.run(time.Minute)
	require.Equal(t, "Updating v2* v1 v1", w.state())
	g.releases = true
	w.run(time.Minute)
	require.Equal(t, "Complete v2 v2 v2", w.state())
	assert.Empty(t, g.prepared)
	w.requireIdle()
}

func TestGateReleasesAfterWithdrawal(t *testing.T) {
	for name, tt := range map[string]struct {
		edit func(*appsv1.DaemonSet)
		want string
	}{
		"undo":      {plantest.Image("v1"), "Complete v1 v1 v1"},
		"hand-back": {func(ds *appsv1.DaemonSet) { ds.Labels = nil }, "HandedBack v1 v1 v1"},
		"rolling update": {
			func(ds *appsv1.DaemonSet) { ds.Spec.UpdateStrategy.Type = appsv1.RollingUpdateDaemonSetStrategyType }, "NotOnDelete v2 v2 v2",
		},
	} {
		t.Run(name, func(t *testing.T) {
			w, g := withGate(t)
			require.Len(t, g.prepared, 1)
			w.programs[1].Close()
			w.edit(tt.edit)
			assert.Equal(t, tt.want, w.state())
			assert.Empty(t, g.prepared)
			w.requireIdle()
		})
	}
}

func TestGateKeepsNodeWithBrokenPod(t *testing.T) {
	w, g := withGate(t)
	w.cluster.SetPodBehaviorOn("n0", fake.PodBehavior{Outcome: fake.NeverReady})
	g.open = true
	w.run(time.Minute)
	require.Equal(t, "Updating v2* v1 v1", w.state())
	require.Len(t, g.prepared, 1)
	w.cluster.SetPodBehaviorOn("n0", fake.PodBehavior{})
	w.edit(plantest.Image("v3"))
	w.run(10 * time.Minute)
	assert.Equal(t, "Complete v3 v3 v3", w.state())
}

// TestGateBesideSickNode ships two good releases. The daemon does not work on n2, before the first one or since then.
func TestGateBesideSickNode(t *testing.T) {
	for _, lastWorking := range []string{"none", "v1"} {
		w, g := newWorld(t, 6), newGate()
		runUntil := func(done func() bool) {
			for end := w.cluster.Now().Add(time.Hour); !done() && w.cluster.Now().Before(end); w.run(time.Millisecond) {
				if image := w.images()["n2"]; image != lastWorking && (image != "" || lastWorking == "none") {
					w.cluster.SetPodBehaviorOn("n2", fake.PodBehavior{Outcome: fake.NeverReady})
				}
			}
		}
		w.addOperator(steering.Options{Gate: g.step}, policy.Canary(1), policy.MaxFailed(1, 5*time.Minute, false), policy.Tolerate(intstr.FromInt32(1)))
		start := w.cluster.Now()
		runUntil(func() bool { return w.cluster.Now().Sub(start) > 20*time.Minute })
		for _, image := range []string{"v2", "v3"} {
			must(fake.Edit(w.cluster, agent(), plantest.Image(image)))
			want := "Complete" + strings.Repeat(" "+image, 6)
			runUntil(func() bool { return w.state() == want })
			require.Equal(t, want, w.state(), lastWorking)
			require.EqualValues(t, 5, w.daemonSet().Status.NumberReady, lastWorking)
			require.Empty(t, g.prepared)
			w.run(10 * time.Minute)
		}
	}
}

// TestGateKeepsCanaryOfBadRelease checks that tolerateFailed does not release the node.
func TestGateKeepsCanaryOfBadRelease(t *testing.T) {
	w, g := withGate(t, policy.Canary(1), policy.MaxFailed(1, 5*time.Minute, false), policy.Tolerate(intstr.FromInt32(1)))
	for g.open = true; w.images()["n0"] != "v2"; {
		w.run(time.Millisecond)
	}
	w.cluster.SetPodBehaviorOn("n0", fake.PodBehavior{Outcome: fake.NeverReady})
	w.run(30 * time.Minute)
	assert.Equal(t, "TooManyFailed v2* v1 v1", w.state())
}

func TestHandBackReleasesNodeWithBrokenPod(t *testing.T) {
	w, g := withGate(t)
	w.cluster.SetPodBehaviorOn("n0", fake.PodBehavior{Outcome: fake.NeverReady})
	g.open = true
	w.run(time.Minute)
	w.edit(func(ds *appsv1.DaemonSet) { ds.Labels = nil })
	assert.Equal(t, "HandedBack v2 v1 v1", w.state())
	assert.Empty(t, g.prepared)
}

func TestSecondGateStopsUpdate(t *testing.T) {
	w, g := withGate(t, policy.Gate("example.com/drained"))
	assert.Equal(t, "InvalidPolicy v1 v1 v1", w.state())
	assert.Empty(t, g.prepared)

	w.edit(annotate(steer.ProgramAnnotation, "operator"))
	w.edit(plantest.Policy("gate: example.com/drained"))
	report := must(status.FromSnapshot(w.snapshot(), status.Options{}))
	assert.Equal(t, status.Stalled, report.Phase, "a reader sees only one of the gates")
	assert.Contains(t, report.Rollout.Message, "can have only one")
}

func TestHandBackWarnsOfGate(t *testing.T) {
	w, _ := withGate(t)
	w.edit(annotate(steer.ProgramAnnotation, "operator"))
	w.edit(plantest.Policy("{}"))
	warnings := strings.Join(must(control.HandBack(w.snapshot())).Warnings, "\n")
	assert.Contains(t, warnings, "holds 1 node")
	assert.Contains(t, warnings, `If the program "operator" is an operator`)
}

func TestForgedRequestsKeepBudget(t *testing.T) {
	w, g := withGate(t)
	w.edit(plantest.MaxUnavailable("30%"))
	for i := range 20 { // a percentage does not count these
		taints := []corev1.Taint{{Key: "other", Effect: corev1.TaintEffectNoExecute}}
		must(fake.Create(w.cluster, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: fmt.Sprint("other", i)}, Spec: corev1.NodeSpec{Taints: taints}}))
	}
	pods := fake.List[*corev1.Pod](w.cluster, "")
	token := pods[slices.IndexFunc(pods, func(p *corev1.Pod) bool { return p.Spec.NodeName == "n0" })].Labels[rollout.RequestLabel]
	require.NotEmpty(t, token)
	for _, pod := range pods {
		pod.Labels[rollout.RequestLabel] = token
		must(fake.Update(w.cluster, pod))
	}
	w.run(time.Minute)
	assert.Len(t, g.prepared, 1)
	g.open = true
	w.run(2 * time.Minute)
	assert.Equal(t, "Complete v2 v2 v2", strings.TrimSpace(w.state()))
}

// TestGateWithFaults crashes the program and fails its calls. The gate checks the promises by what it has seen itself.
func TestGateWithFaults(t *testing.T) {
	crashes := 0
	for _, seed := range []uint64{0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 79} { // 79 repeats a step after the gate has closed again
		random, budget := rand.New(rand.NewPCG(seed, 1)), 1+int(seed%2)
		w, g := newWorld(t, 5, plantest.MaxUnavailable(fmt.Sprint(budget))), newGate()
		p := w.addOperator(steering.Options{Gate: g.step}, policy.Canary(1))
		w.run(time.Minute)
		must(fake.Edit(w.cluster, agent(), plantest.Image("v2")))
		for tick, before := 0, w.images(); tick < 4000 && w.state() != "Complete v2 v2 v2 v2 v2"; tick++ {
			g.open, g.releases = g.open || random.IntN(4) == 0, random.IntN(3) > 0
			p.SetChaos(fake.Chaos{Refuse: 0.1, Lose: 0.1})
			p.SetLag(fake.Lag{Age: time.Duration(seed%4) * time.Second}, fake.NodeKind)
			if random.IntN(40) == 0 {
				p.Inject(fake.Fault{Call: fake.AnyWrite, When: fake.When(random.IntN(2)), Crash: true})
			}
			if w.run(time.Millisecond); p.Crashed() {
				crashes++
			}
			for node, image := range before {
				if image == "v1" && w.images()[node] != "v1" {
					require.True(t, g.prepared[node], "seed %d: %s loses its pod before it is prepared", seed, node)
					g.open = false
				}
			}
			require.LessOrEqual(t, len(g.prepared), budget, "seed %d", seed)
			before = w.images()
		}
		require.Equal(t, "Complete v2 v2 v2 v2 v2", w.state(), "seed %d", seed)
		require.Empty(t, g.prepared, "seed %d", seed)
	}
	assert.Greater(t, crashes, 12)
}

func TestDryRun(t *testing.T) {
	w, g := newWorld(t, 2), newGate()
	p := w.add(clusterapi.Config{DryRun: true, Select: func(*appsv1.DaemonSet) bool { return true }}, &steering.Options{Gate: g.step})
	w.run(time.Minute)
	w.edit(plantest.Image("v2"))
	assert.Zero(t, p.Writes())
	assert.Empty(t, g.prepared)
}

func TestWrongConfiguration(t *testing.T) {
	w := newWorld(t, 1)
	client := w.cluster.NewClient()
	_, err := steering.Configure(&clusterapi.Config{}, client, steering.Options{})
	require.ErrorContains(t, err, "Select is nil")
	cfg := clusterapi.Config{API: client, Now: w.cluster.Now, Select: steer.IsRequested, Options: daemonset.Options{Owner: schema.GroupVersionKind{Kind: "Agent"}}}
	_, err = steering.Configure(&cfg, client, steering.Options{})
	require.ErrorContains(t, err, "only native DaemonSets")

	cfg.Select, cfg.Options = nil, steer.Options{}.PlanOptions()
	_, err = must(clusterapi.NewDriver(cfg)).Sync(t.Context(), agent())
	require.ErrorContains(t, err, "use package steering")
	assert.Zero(t, client.Writes())
}
