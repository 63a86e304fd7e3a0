package clusterapi_test

import (
	"maps"
	"reflect"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/placement/fit"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// crowdRun is a Driver that only plans, so that the test decides when a plan takes effect.
type crowdRun struct {
	*crowd
	t         *testing.T
	options   daemonset.Options
	driver    *clusterapi.Driver
	suspended map[types.NamespacedName][]daemonset.Suspension
}

func newCrowdRun(t *testing.T, seed uint64) *crowdRun {
	t.Helper()
	r := &crowdRun{t: t, suspended: map[types.NamespacedName][]daemonset.Suspension{}}
	r.crowd = newCrowd(seed, []string{"{canary: {nodes: 1}, keepStable: true}", "{canary: {nodes: 1}}"}[seed%2])
	r.options = daemonset.Options{
		Scheduling:    oneOf(r.crowd, nil, &fit.Options{}, &fit.Options{}, &fit.Options{ExcludedLabels: []string{"retired"}}),
		Surge:         oneOf(r.crowd, daemonset.SurgeIfFits, daemonset.SurgeOrReplace),
		Policy:        oneOf(r.crowd, nil, policy.FromAnnotation(policy.Annotation)),
		Occupancy:     oneOf(r.crowd, nil, nil, nil, r.occupancy),
		CustomizePod:  oneOf(r.crowd, nil, nil, enlarge),
		NoNodeReports: true,
	}
	var err error
	r.driver, err = clusterapi.NewDriver(clusterapi.Config{
		API: r.crowd, Options: r.options, Incremental: oneOf(r.crowd, true, true, false), AllPodEvents: true, DryRun: true, Now: plantest.Now,
	})
	require.NoError(t, err)
	r.mapper = r.driver.NewEventMapper()
	r.deliver(len(r.events))
	return r
}

func (c *crowd) occupancy(node string) *fit.Occupancy {
	return fit.NewOccupancy(slices.DeleteFunc(c.pods.list(), func(pod *corev1.Pod) bool { return pod.Spec.NodeName != node })...)
}

func enlarge(node *corev1.Node, template *corev1.PodTemplateSpec) {
	if node.Annotations["large"] != "" {
		template.Spec.Containers[0].Resources.Requests[corev1.ResourceCPU] = resource.MustParse("3")
	}
}

func (r *crowdRun) keys() (keys []types.NamespacedName) {
	for _, ds := range r.sets.list() {
		keys = append(keys, keyOf(ds))
	}
	return keys
}

// compute plans from the objects of the cluster, without the Driver.
func (r *crowdRun) compute(key types.NamespacedName) daemonset.Plan {
	objects, err := r.Observe(r.t.Context(), key)
	require.NoError(r.t, err)
	plan, err := daemonset.Compute(daemonset.Snapshot{Objects: objects, Suspended: r.suspended[key], Now: plantest.Now()}, r.options)
	require.NoError(r.t, err)
	return plan
}

// sync returns the plan of the Driver, and the snapshot behind it.
func (r *crowdRun) sync(key types.NamespacedName) (plan daemonset.Plan, snapshot daemonset.Snapshot) {
	result, err := r.driver.SyncWith(r.t.Context(), key, func(o *clusterapi.Observation) (daemonset.Plan, error) {
		snapshot = o.Snapshot()
		return r.driver.Plan(o)
	})
	require.NoError(r.t, err)
	require.Nil(r.t, result.Postponed)
	r.suspended[key] = result.Plan.Suspended
	return result.Plan, snapshot
}

func (r *crowdRun) change() string {
	changes := r.changes()
	name := oneOf(r.crowd, slices.Sorted(maps.Keys(changes))...)
	changes[name]()
	return name
}

// TestCrowdPlansEqualCompute lets the events fall behind, and reloads single DaemonSets meanwhile. Once all events have come, each
// plan must be that of Compute, and each snapshot must contain all pods.
func TestCrowdPlansEqualCompute(t *testing.T) {
	seen := map[string]int{}
	for seed := range uint64(gen.Sample(gen.Seeds(30, 300))) {
		r := newCrowdRun(t, seed)
		for step := range 40 {
			for range r.random.IntN(5) {
				r.change()
				r.deliver(r.random.IntN(len(r.events) + 1))
				if ds := oneOf(r.crowd, r.sets.list()...); r.random.IntN(3) == 0 {
					r.mapper.DaemonSet(ds, ds) // a resync
					r.sync(keyOf(ds))
					seen["a load is ahead of the events"] += min(len(r.events), 1)
					got, snapshot := r.sync(oneOf(r.crowd, r.keys()...))
					want, err := daemonset.Compute(snapshot, r.options)
					require.NoError(t, err)
					require.Equal(t, want, got, "seed %d, step %d: the snapshot is not the input of the plan", seed, step)
				}
			}
			for _, key := range r.keys() {
				r.deliver(len(r.events))
				want := r.compute(key)
				got, snapshot := r.sync(key)
				require.Equal(t, want, got, "seed %d, step %d, %s", seed, step, key)
				require.Equal(t, r.pods.list(), append([]*corev1.Pod(nil), snapshot.Objects.OtherPods...), "seed %d, step %d, %s", seed, step, key)
				seen["suspended"] += len(got.Suspended)
				seen["surge blocked"] += len(got.SurgeBlocked)
				seen["creates"] += len(got.Creates)
				seen["deletes"] += len(got.Deletes)
				seen["claims"] += len(got.Claims)
				r.apply(got)
			}
		}
	}
	require.Empty(t, gen.Missing(seen, "a load is ahead of the events", "suspended", "surge blocked", "creates", "deletes", "claims"), "never seen")
}

// TestCrowdEventsCauseSyncs checks that each event that changes the plan of a DaemonSet enqueues it.
func TestCrowdEventsCauseSyncs(t *testing.T) {
	gen.SkipInSmallRun(t)
	seen := map[string]int{}
	for seed := range uint64(gen.Seeds(50, 1000)) {
		r := newCrowdRun(t, seed)
		for step := range 40 {
			before := r.settle()
			change := r.change()
			enqueued := r.deliver(len(r.events))
			for _, key := range r.keys() {
				after := r.outline(key)
				if !slices.Contains(enqueued, key) {
					require.Equal(t, before[key], after, "seed %d, step %d: %q does not enqueue %s", seed, step, change, key)
					seen["no sync after "+change]++
				} else if !reflect.DeepEqual(before[key], after) {
					seen[change]++
				}
			}
		}
	}
	cases := append(slices.Sorted(maps.Keys(new(crowd).changes())), "no sync after pod comes", "no sync after resize", "no sync after allocatable")
	require.Empty(t, gen.Missing(seen, cases...), "never seen")
}

// settle applies some plans, syncs all DaemonSets, and returns their next plans.
func (r *crowdRun) settle() map[types.NamespacedName]daemonset.Plan {
	for range r.random.IntN(6) {
		r.apply(r.compute(oneOf(r.crowd, r.keys()...)))
	}
	r.deliver(len(r.events))
	next := map[types.NamespacedName]daemonset.Plan{}
	for _, key := range r.keys() {
		r.sync(key)
		next[key] = r.outline(key)
	}
	return next
}

// outline returns a plan without the templates of its creates. No later sync could change a pod that is created already.
func (r *crowdRun) outline(key types.NamespacedName) daemonset.Plan {
	plan := r.compute(key)
	for i := range plan.Creates {
		plan.Creates[i].Template, plan.Creates[i].Stable = nil, nil
	}
	return plan
}
