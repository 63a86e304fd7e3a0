package clusterapi_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// BenchmarkIdleDaemonSets updates one DaemonSet with maxUnavailable 1, alone and beside 29 idle ones in its namespace. Each has
// a pod on every node, and ten revisions. The update is first recorded on the simulated cluster. Two Drivers then replay it in
// turns, so that only the time of the EventMapper, the Runner and the Driver counts.
//
//	go test -run '^$' -bench IdleDaemonSets -benchtime 1x ./clusterapi
func BenchmarkIdleDaemonSets(b *testing.B) {
	const canary = "canary: {nodes: 1}, bakeTime: 10m, skipDownNodes: true, "
	for _, p := range []struct{ name, yaml string }{
		{"no-policy", ""},
		{"canary", "{" + canary + "maxFailed: {pods: 1, deadline: 5m}}"},
		{"recommended", "{" + canary + "maxFailed: {pods: 1, deadline: 5m, rollback: true}, tolerateFailed: 2%, keepSpec: true}"},
	} {
		for _, nodes := range []int{500, 5000} {
			b.Run(fmt.Sprint(p.name, "/", nodes), func(b *testing.B) {
				recorded := recordUpdate(b, nodes, p.yaml)
				var spent [2]time.Duration
				for b.Loop() {
					replays := []*replay{newReplay(b, recorded, 0), newReplay(b, recorded, 29)}
					runtime.GC()
					for i, m := range recorded.moments {
						for _, turn := range []int{i % 2, 1 - i%2} { // the second finds the events in the cache of the processor
							start := b.Elapsed()
							replays[turn].play(b, m)
							spent[turn] += b.Elapsed() - start
						}
					}
					require.Empty(b, slices.Concat(replays[0].responses, replays[1].responses), "both have made all writes")
				}
				b.ReportMetric(0, "ns/op")
				b.ReportMetric(spent[0].Seconds()*1e6/float64(b.N*nodes), "alone-µs/node")
				b.ReportMetric(float64(spent[1])/float64(spent[0]), "30/alone")
			})
		}
	}
}

// recording contains a DaemonSet before an update, and all that its controller received during the update.
type recording struct {
	before    daemonset.Objects
	start     time.Time
	moments   []moment
	responses []response
}

type moment struct {
	now    time.Time
	events []fake.Event
}

type response struct {
	value any
	err   error
}

// replay is a controller whose API returns recorded responses. If it has a ClusterAPI, it records those of that instead.
type replay struct {
	clusterapi.ClusterAPI
	responses []response
	idle      map[types.NamespacedName]daemonset.Objects
	revisions []*appsv1.ControllerRevision // of the idle DaemonSets

	now      time.Time
	driver   *clusterapi.Driver
	runner   *clusterapi.Runner
	handlers fake.Handlers
}

func (r *replay) start(b *testing.B) {
	b.Helper()
	now := func() time.Time { return r.now }
	var err error
	r.driver, err = clusterapi.NewDriver(clusterapi.Config{
		API: r, Now: now, Incremental: true, Conditions: true, Parallelism: 1, Options: daemonset.Options{Policy: policy.FromAnnotation(policy.Annotation)},
	})
	require.NoError(b, err)
	r.runner, err = clusterapi.NewRunner(r.driver, clusterapi.RunnerOptions{Now: now})
	require.NoError(b, err)
	r.handlers = handlers(r.driver.NewEventMapper(), r.runner)
}

func (r *replay) play(b *testing.B, m moment) { //nolint:thelper // Helper would be measured
	r.now = m.now
	for _, event := range m.events {
		r.handlers.Handle(event)
	}
	if _, err := r.runner.RunUntilIdle(b.Context()); err != nil {
		b.Fatal(err)
	}
}

func recordUpdate(b *testing.B, nodes int, yaml string) recording {
	b.Helper()
	cluster, ds := fake.New(1), newDaemonSet()
	if yaml != "" {
		ds.Annotations = map[string]string{policy.Annotation: yaml}
	}
	_, err := fake.Create(cluster, ds)
	require.NoError(b, err)
	client := cluster.NewClient()
	r := &replay{ClusterAPI: client}
	r.start(b)
	settle := func() (moments []moment) {
		for {
			m := moment{cluster.Now(), client.Events()}
			r.play(b, m)
			if moments = append(moments, m); len(m.events) > 0 {
				continue
			}
			next, busy := cluster.Next()
			if due, ok := r.runner.NextDue(); ok && (!busy || due.Before(next)) {
				next, busy = due, true
			}
			if !busy {
				return moments
			}
			cluster.Run(max(time.Millisecond, next.Sub(cluster.Now())))
		}
	}
	update := func(version int) []moment {
		_, err := fake.Edit(cluster, agent, func(ds *appsv1.DaemonSet) { ds.Spec.Template.Spec.Containers[0].Image = fmt.Sprint("agent:v", version) })
		require.NoError(b, err)
		return settle()
	}
	for version := range 10 {
		update(version)
	}
	for _, i := range rand.New(rand.NewPCG(1, 1)).Perm(nodes) {
		_, err = fake.Create(cluster, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: nodeName(i)}})
		require.NoError(b, err)
	}
	settle()
	recorded := recording{start: cluster.Now()}
	r.responses = nil
	recorded.before, err = r.Observe(b.Context(), agent)
	require.NoError(b, err)
	recorded.moments = update(10)
	recorded.responses = r.responses
	ds, err = fake.Get[*appsv1.DaemonSet](cluster, agent)
	require.NoError(b, err)
	require.EqualValues(b, nodes, ds.Status.UpdatedNumberScheduled)
	require.EqualValues(b, nodes, ds.Status.NumberAvailable)
	return recorded
}

// newReplay returns a controller that has loaded and planned the recorded DaemonSet and its idle copies.
func newReplay(b *testing.B, recorded recording, idle int) *replay {
	b.Helper()
	r := &replay{responses: recorded.responses, idle: map[types.NamespacedName]daemonset.Objects{}}
	r.start(b)
	all := []daemonset.Objects{recorded.before}
	for i := range idle {
		o := renamed(recorded.before, fmt.Sprint("idle-", i))
		all, r.revisions = append(all, o), append(r.revisions, o.Revisions...)
		o.Revisions = recorded.before.Revisions
		r.idle[keyOf(o.DaemonSet)] = o
	}
	var adds []fake.Event
	for _, o := range all {
		adds = append(adds, fake.Event{Kind: fake.DaemonSetKind, New: o.DaemonSet})
		for _, pod := range o.Pods {
			adds = append(adds, fake.Event{Kind: fake.PodKind, New: pod})
		}
	}
	r.play(b, moment{recorded.start, shuffled(adds)})
	for _, o := range all {
		result, err := r.driver.Sync(b.Context(), keyOf(o.DaemonSet))
		require.NoError(b, err)
		require.Empty(b, result.Writes)
		require.NotEmpty(b, result.Plan.Revision.Name)
	}
	r.idle = nil // they must stay loaded
	return r
}

// renamed returns the objects of another DaemonSet in the same state.
func renamed(o daemonset.Objects, name string) daemonset.Objects {
	other := daemonset.Objects{DaemonSet: o.DaemonSet.DeepCopy(), Nodes: o.Nodes}
	other.DaemonSet.Name, other.DaemonSet.UID = name, types.UID(name)
	rename := func(m *metav1.ObjectMeta) {
		m.Name, m.UID = name+m.Name[len(agent.Name):], types.UID(name)+m.UID
		m.OwnerReferences[0].Name, m.OwnerReferences[0].UID = name, types.UID(name)
	}
	for i, pod := range o.Pods {
		other.Pods = append(other.Pods, pod.DeepCopy())
		rename(&other.Pods[i].ObjectMeta)
	}
	for i, revision := range o.Revisions {
		other.Revisions = append(other.Revisions, revision.DeepCopy())
		rename(&other.Revisions[i].ObjectMeta)
	}
	return other
}

func shuffled[T any](list []T) []T {
	list = slices.Clone(list)
	rand.New(rand.NewPCG(1, 1)).Shuffle(len(list), func(i, j int) { list[i], list[j] = list[j], list[i] })
	return list
}

func respond[T any](r *replay, call func() (T, error)) (T, error) {
	if r.ClusterAPI != nil {
		value, err := call()
		r.responses = append(r.responses, response{value, err})
		return value, err
	}
	next := r.responses[0]
	r.responses = r.responses[1:]
	return next.value.(T), next.err
}

func (r *replay) Observe(ctx context.Context, key types.NamespacedName) (o daemonset.Objects, err error) {
	if o = r.idle[key]; o.DaemonSet == nil {
		o, err = respond(r, func() (daemonset.Objects, error) { return r.ClusterAPI.Observe(ctx, key) })
	}
	o.Nodes, o.Pods, o.Revisions = shuffled(o.Nodes), shuffled(o.Pods), shuffled(slices.Concat(o.Revisions, r.revisions))
	return o, err
}

func (r *replay) CreatePod(ctx context.Context, pod *corev1.Pod) (*corev1.Pod, error) {
	return respond(r, func() (*corev1.Pod, error) { return r.ClusterAPI.CreatePod(ctx, pod) })
}

func (r *replay) DeletePod(ctx context.Context, pod daemonset.Ref) error {
	_, err := respond(r, func() (daemonset.Ref, error) { return pod, r.ClusterAPI.DeletePod(ctx, pod) })
	return err
}

func (r *replay) CreateRevision(ctx context.Context, revision *appsv1.ControllerRevision) (*appsv1.ControllerRevision, error) {
	return respond(r, func() (*appsv1.ControllerRevision, error) { return r.ClusterAPI.CreateRevision(ctx, revision) })
}

func (r *replay) UpdateRevision(ctx context.Context, revision *appsv1.ControllerRevision) (*appsv1.ControllerRevision, error) {
	return respond(r, func() (*appsv1.ControllerRevision, error) { return r.ClusterAPI.UpdateRevision(ctx, revision) })
}

func (r *replay) DeleteRevision(ctx context.Context, revision daemonset.Ref) error {
	_, err := respond(r, func() (daemonset.Ref, error) { return revision, r.ClusterAPI.DeleteRevision(ctx, revision) })
	return err
}

func (r *replay) UpdateStatus(ctx context.Context, ds *appsv1.DaemonSet) (*appsv1.DaemonSet, error) {
	return respond(r, func() (*appsv1.DaemonSet, error) { return r.ClusterAPI.UpdateStatus(ctx, ds) })
}

func (*replay) RecordEvent(context.Context, daemonset.Ref, daemonset.Event) {}
