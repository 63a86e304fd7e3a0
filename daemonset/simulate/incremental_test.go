package simulate_test

import (
	"encoding/json"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/simulate"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// TestAuditSeesEveryChange checks that the audit knows as much as if it read all nodes for each plan.
func TestAuditSeesEveryChange(t *testing.T) {
	total := 0
	for seed := range uint64(gen.Sample(gen.Seeds(300, 3000))) {
		s, o := randomRollout(t, seed)
		if seed%5 == 0 {
			o.Plan.Policy = readingRecord(o.Plan.Policy)
		}
		comparisons, err := simulate.CheckCounts(t.Context(), s, o)
		require.NoError(t, err, "seed %d", seed)
		total += comparisons
	}
	assert.Greater(t, total, gen.Sample(3_000))
}

// readingRecord replaces Node by a function whose terms also depend on what the record says about other nodes.
func readingRecord(of func(*appsv1.DaemonSet) (rollout.Policy, error)) func(*appsv1.DaemonSet) (rollout.Policy, error) {
	return func(ds *appsv1.DaemonSet) (rollout.Policy, error) {
		p, err := of(ds)
		p = rollout.All(p) // its Node is not nil
		readyMade := p.Node
		p.Node = func(node *corev1.Node, pods []rollout.Pod, now time.Time) rollout.Terms {
			terms := readyMade(node, pods, now)
			if len(pods) > 0 {
				r := &pods[0].Attempt.Record
				terms.UsesBudget = terms.UsesBudget || (len(r.Awaited)+len(r.Sick)+len(r.Baked))%3 == 1
			}
			return terms
		}
		return p, err
	}
}

// TestEvaluationsGrowWithNodes counts how often the planner and the audit ask for the terms of a node during a whole update.
func TestEvaluationsGrowWithNodes(t *testing.T) {
	perNode := func(nodes int) float64 {
		p := rollout.All(policy.Canary(1), policy.Bake(10*time.Minute), policy.SkipDown(), policy.MaxFailed(1, 5*time.Minute, false))
		calls, terms := 0, p.Node
		p.Node = rollout.WithoutRecord(func(node *corev1.Node, pods []rollout.Pod, now time.Time) rollout.Terms {
			calls++
			return terms(node, pods, now)
		})
		o := simulate.Options{Model: simulate.DefaultModel(), Plan: daemonset.Options{Policy: policy.ForAll(p)}}
		r, err := simulate.Run(t.Context(), shuffledUpdate(nodes), o)
		require.NoError(t, err)
		require.Equal(t, simulate.Complete, r.Outcome)
		require.Greater(t, r.RecordWrites, nodes/10)
		return float64(calls) / float64(nodes)
	}
	assert.InEpsilon(t, perNode(150), perNode(600), 0.1)
}

// TestPlannerFollowsRecord stops a simulation somewhere, and then changes one field of the stored record after the other. A Planner
// must return the plan of a Compute that evaluates all nodes for each record.
func TestPlannerFollowsRecord(t *testing.T) {
	changedPlans := map[string]int{}
	for seed := range uint64(gen.Sample(gen.Seeds(100, 1500))) {
		r := rand.New(rand.NewPCG(seed, 5))
		s, o := randomRollout(t, seed)
		o.Work, o.Steer, o.Plan.NoRecord, o.Plan.NoNodeReports = 20+r.IntN(130), false, false, true
		if seed%8 == 0 {
			o.Plan.Policy = readingRecord(o.Plan.Policy)
		}
		result, err := simulate.Run(t.Context(), s, o)
		require.NoError(t, err)
		s = withDamage(r, result.Final)
		i := slices.IndexFunc(s.Objects.Revisions, func(r *appsv1.ControllerRevision) bool { return r.Name == result.Revision.Name })
		original := s.Objects.Revisions[i]
		planner, judge := daemonset.NewPlanner(o.Plan), o.Plan
		judge.Policy = func(ds *appsv1.DaemonSet) (rollout.Policy, error) {
			p, err := o.Plan.Policy(ds)
			if marked := p.Node; marked != nil { // the new function does not have the mark of WithoutRecord
				p.Node = func(node *corev1.Node, pods []rollout.Pod, now time.Time) rollout.Terms {
					return marked(node, pods, now)
				}
			}
			return p, err
		}
		planner.Load(s.Objects)
		var last *daemonset.Rollout
		field := "nothing"
		for step := range 40 {
			want, err := daemonset.Compute(s, judge)
			require.NoError(t, err)
			got, err := planner.Plan(daemonset.ControllerState{Now: s.Now, Backoff: s.Backoff})
			require.NoError(t, err)
			if !reflect.DeepEqual(want, got) {
				require.Empty(t, cmp.Diff(want, got), "seed %d, step %d, after a change of %s", seed, step, field)
			}
			if !reflect.DeepEqual(last, want.Rollout) {
				changedPlans[field]++
			}
			last, s.Objects.Revisions = want.Rollout, slices.Clone(s.Objects.Revisions)
			s.Objects.Revisions[i], field = withRandomField(t, r, s, pick(r, original, s.Objects.Revisions[i], s.Objects.Revisions[i]))
			planner.PutRevision(s.Objects.Revisions[i])
			s.Now = s.Now.Add(pick(r, 0, 0, 0, 0, 0, 0, 20*time.Second, 2*time.Minute))
		}
	}
	assert.Empty(t, gen.Missing(changedPlans, "Awaited", "Chosen", "Failed", "Passed", "Rejected", "Sick", "Stable", "Tolerated"))
}

// withDamage removes some pods, and lets a node become unreachable, because several fields of the record matter only then.
func withDamage(r *rand.Rand, s daemonset.Snapshot) daemonset.Snapshot {
	s.Objects.Pods = slices.DeleteFunc(s.Objects.Pods, func(*corev1.Pod) bool { return r.IntN(8) == 0 })
	if node := pick(r, s.Objects.Nodes...); r.IntN(2) == 0 {
		since := metav1.NewTime(s.Now)
		node.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionUnknown, LastTransitionTime: since}}
	}
	return s
}

// withRandomField returns a copy of the revision with another value in one field of its record, and the name of that field.
func withRandomField(t *testing.T, r *rand.Rand, s daemonset.Snapshot, revision *appsv1.ControllerRevision) (*appsv1.ControllerRevision, string) {
	t.Helper()
	record, err := rollout.ParseRecord([]byte(revision.Annotations[daemonset.RecordAnnotation]))
	if err != nil {
		record = rollout.Record{Version: rollout.RecordVersion, Attempt: revision.Revision}
	}
	name, hash := pick(r, s.Objects.Nodes...).Name, pick(r, s.Objects.Revisions...).Labels[appsv1.ControllerRevisionHashLabelKey]
	digest, at := rollout.DigestOf(name), s.Now.Add(-pick(r, 0, time.Minute, 4*time.Minute, 10*time.Minute, time.Hour))
	i := r.IntN(reflect.TypeOf(record).NumField())
	switch field := reflect.ValueOf(&record).Elem().Field(i).Addr().Interface().(type) {
	case *bool:
		*field = !*field
	case *int:
		*field = pick(r, 0, 1, 1, 2)
	case *int64:
		*field = pick(r, revision.Revision, revision.Revision, revision.Revision-1, revision.Revision+1)
	case *string:
		*field = pick(r, "", hash, hash)
	case *time.Time:
		*field = at
	case *rollout.Digest:
		*field = digest
	case *[]string:
		*field = pick(r, nil, nil, []string{hash})
	case *[]time.Time:
		*field = pick(r, nil, []time.Time{s.Now}, []time.Time{at})
	case *[]rollout.Digest:
		*field = pick(r, nil, append(*field, digest), digestsOf(r, s.Objects.Nodes))
	case *map[rollout.Digest]time.Time:
		*field = pick(r, nil, entries(digestsOf(r, s.Objects.Nodes), at))
	case *map[string]time.Time:
		*field = pick(r, nil, entries(namesOf(r, s.Objects.Nodes), at))
	case *map[string]rollout.PullWait:
		*field = pick(r, nil, entries(namesOf(r, s.Objects.Nodes), rollout.PullWait{Since: at, Rejection: pick(r, "", "OutOfpods")}))
	case *map[string]rollout.Digest:
		*field = pick(r, nil, entries(record.Rejected, pick(r, 0, digest)))
	case *map[string]rollout.Reason:
		*field = pick(r, nil, entries([]string{name}, rollout.PodBroken))
	case *map[rollout.Digest][]rollout.Digest:
		*field = entries(slices.Collect(maps.Keys(*field)), []rollout.Digest{digest})
	default:
		t.Fatalf("no change for a field of the type %T", field)
	}
	text, err := json.Marshal(record)
	require.NoError(t, err)
	revision = revision.DeepCopy()
	metav1.SetMetaDataAnnotation(&revision.ObjectMeta, daemonset.RecordAnnotation, string(text))
	return revision, reflect.TypeOf(record).Field(i).Name
}

// namesOf returns about half of the names.
func namesOf(r *rand.Rand, nodes []*corev1.Node) (names []string) {
	for _, node := range nodes {
		if r.IntN(2) == 0 {
			names = append(names, node.Name)
		}
	}
	return names
}

func digestsOf(r *rand.Rand, nodes []*corev1.Node) (digests []rollout.Digest) {
	for _, name := range namesOf(r, nodes) {
		digests = append(digests, rollout.DigestOf(name))
	}
	return digests
}

func entries[K comparable, V any](keys []K, value V) map[K]V {
	m := map[K]V{}
	for _, key := range keys {
		m[key] = value
	}
	return m
}
