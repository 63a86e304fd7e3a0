package simulate_test

import (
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

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/simulate"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

const (
	production = "canary: {nodes: 1}\nbakeTime: 10m\nskipDownNodes: true\nmaxFailed: {pods: 1, deadline: 5m, rollback: true}\n"
	tolerant   = production + "tolerateFailed: 2%"
	pools      = "canary: {nodes: 1, perLabel: " + corev1.LabelTopologyZone + "}\nbakeTime: 10m\n"
)

// withCrashLoops lets the pods on some nodes crash since an hour.
func withCrashLoops(s daemonset.Snapshot, nodes ...string) daemonset.Snapshot {
	s.Objects.Pods = slices.Clone(s.Objects.Pods)
	for i, pod := range s.Objects.Pods {
		if slices.Contains(nodes, pod.Spec.NodeName) {
			pod = pod.DeepCopy()
			pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionFalse, LastTransitionTime: metav1.NewTime(s.Now.Add(-time.Hour))}}
			pod.Status.ContainerStatuses = []corev1.ContainerStatus{
				{Name: "agent", RestartCount: 15, State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}}},
			}
			s.Objects.Pods[i] = pod
		}
	}
	return s
}

// brokenNodes returns the nodes on which the faults of the options occur, in any update.
func brokenNodes(t *testing.T, o simulate.Options) (names []string) {
	t.Helper()
	o.Steer, o.Plan = false, daemonset.Options{}
	for _, n := range run(t, update(strategy{unavailable: "100%"}, ""), o).Nodes {
		if n.Broken {
			names = append(names, n.Name)
		}
	}
	return names
}

// stuckOn returns options with which no new pod starts on this number of nodes, and the names of these nodes.
func stuckOn(t *testing.T, nodes int) (simulate.Options, []string) {
	t.Helper()
	o := faulty(simulate.Model{StuckRate: float64(nodes) / 10})
	for len(brokenNodes(t, o)) != nodes {
		o.Seed++
	}
	return o, brokenNodes(t, o)
}

func TestSickNodes(t *testing.T) {
	for _, tt := range []struct {
		name, spec  string
		stuck, sick int // the new pod fails on the first number of nodes, and the old pod on the second
		want        string
	}{
		{"the release fixes the node", tolerant, 0, 1, "Complete, 10 of 10, Complete"},
		{"the node stays sick", tolerant, 1, 1, "Complete, 9 of 10, Complete, Sick 1"},
		{"without a tolerance", production, 1, 1, "Stalled, 9 of 10, Updating, PodNotReady 1"},
		{"the fix does not fix", tolerant, 4, 4, "Stalled, 6 of 10, StillBroken, Sick 4"},
		{"a tolerated node", production + "tolerateFailed: 1", 1, 0, "Complete, 9 of 10, Complete, Tolerated 1"},
	} {
		for _, steered := range []bool{false, true} {
			t.Run(fmt.Sprint(tt.name, steered), func(t *testing.T) {
				o, stuck := stuckOn(t, tt.stuck)
				o.Steer = steered
				r := runAudited(t, withCrashLoops(update(strategy{unavailable: "2"}, tt.spec), append(stuck, "node-00000")[:tt.sick]...), o)
				got := fmt.Sprintf("%s, %d of %d, %s", r.Outcome, r.Complete, r.Desired, r.Rollout.Phase)
				for _, w := range r.Waits {
					got += fmt.Sprintf(", %s %d", w.Reason, len(w.Nodes))
				}
				assert.Equal(t, tt.want, got)
			})
		}
	}
}

func TestBadReleaseBesideSickNode(t *testing.T) {
	r := runAudited(t, withCrashLoops(update(strategy{}, tolerant), "node-00000"), faulty(simulate.Model{StuckRate: 1}))
	assert.Equal(t, simulate.RolledBack, r.Outcome)
	assert.True(t, r.Nodes[1].Broken, "a working node is the canary")
	assert.False(t, r.Nodes[2].Broken)
}

func TestPools(t *testing.T) {
	r := runAudited(t, update(strategy{unavailable: "5"}, pools), faulty(simulate.Model{StuckRate: 1}))
	assert.Equal(t, 3, r.BrokenNodes, "one in each zone")
}

// TestOrphans simulates a DaemonSet that adopts the pods of an earlier one. Both have the generation 1.
func TestOrphans(t *testing.T) {
	for _, tt := range []struct {
		name, spec string
		age        time.Duration // of the DaemonSet
		steer      bool
		want       int // replaced pods
	}{
		{"as in Kubernetes", "", 0, false, 0},
		{"older pods", tolerant, 0, false, 10},
		{"other images", tolerant, 2 * time.Hour, false, 10},
		{"with steering", tolerant, 0, true, 10},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s, o := update(strategy{}, tt.spec), faulty(simulate.Model{})
			o.Steer, s.Objects.DaemonSet.CreationTimestamp.Time = tt.steer, s.Now.Add(-tt.age)
			s.Objects.DaemonSet.Annotations[appsv1.DeprecatedTemplateGeneration] = "1"
			for _, pod := range s.Objects.Pods {
				pod.OwnerReferences, pod.Labels["pod-template-generation"] = nil, "1"
			}
			r := runAudited(t, s, o)
			assert.Equal(t, simulate.Complete, r.Outcome)
			assert.Equal(t, 10-tt.want, r.Curve[0].Complete)
			assert.Len(t, slices.DeleteFunc(r.Final.Objects.Pods, func(p *corev1.Pod) bool { return p.Spec.Containers[0].Image != "registry.example/agent:v2" }), tt.want)
		})
	}
}

// TestAuditBlame changes plans so that they abuse the tolerance or the pools.
func TestAuditBlame(t *testing.T) {
	after := func(s daemonset.Snapshot, o simulate.Options, limit time.Duration) daemonset.Snapshot {
		o.Limit = limit
		return run(t, s, o).Final
	}
	stuck, wide := faulty(simulate.Model{StuckRate: 1}), strategy{unavailable: "5"}
	digests := func(nodes ...string) (list []rollout.Digest) {
		for _, node := range nodes {
			list = append(list, rollout.DigestOf(node))
		}
		return list
	}
	const next = "node-00005"
	newPool := after(update(wide, strings.Replace(pools, "10m", "1m\napproval: manual", 1)), faulty(simulate.Model{}), 0)
	newPool.Objects.DaemonSet.Annotations[policy.Annotation] = strings.Replace(pools, "10m", "1m", 1)
	newPool.Objects.Nodes[9] = newPool.Objects.Nodes[9].DeepCopy()
	newPool.Objects.Nodes[9].Labels = nil
	for _, tt := range []struct {
		name   string
		give   daemonset.Snapshot
		record func(*rollout.Record)
		want   simulate.Rule
	}{
		{
			"too many nodes are tolerated", after(update(strategy{unavailable: "2"}, "tolerateFailed: 10%"), stuck, 0),
			func(r *rollout.Record) { r.Tolerated = digests("node-00000", "node-00001") }, simulate.PolicyBudget,
		},
		{
			"a sick node uses the budget without a tolerance", after(update(strategy{}, "skipDownNodes: true"), stuck, 0),
			func(r *rollout.Record) { r.Sick = digests("node-00000") }, simulate.MaxUnavailable,
		},
		{
			"a working node is called sick", after(update(wide, tolerant), faulty(simulate.Model{}), time.Minute),
			func(r *rollout.Record) { r.Sick, r.Chosen = digests("node-00000"), append(r.Chosen, digests(next)...) }, simulate.PolicyWait,
		},
		{
			"a pool gets a second canary", after(update(wide, pools), stuck, 0),
			func(r *rollout.Record) { r.Chosen = append(r.Chosen, digests(next)...) }, simulate.PolicyWait,
		},
		{"a pool has no canary", newPool, func(r *rollout.Record) { r.Passed = 1 }, simulate.PolicyWait},
	} {
		t.Run(tt.name, func(t *testing.T) {
			plan, err := steer.Preview(tt.give, annotated)
			require.NoError(t, err)
			require.Empty(t, simulate.Audit(tt.give, plan, annotated), "the original plan")
			i := slices.IndexFunc(tt.give.Objects.Pods, func(pod *corev1.Pod) bool { return pod.Spec.NodeName == next })
			plan.Deletes = []daemonset.PodDelete{{Node: next, Pod: daemonset.Ref{Name: tt.give.Objects.Pods[i].Name}}}
			changeRecord(t, tt.give, &plan, tt.record)
			violations := simulate.Audit(tt.give, plan, annotated)
			require.Len(t, violations, 1)
			assert.Equal(t, tt.want, violations[0].Rule)
		})
	}
}

// TestRandomBlame simulates an update and its undo beside sick nodes, with tolerances and pools. Both must end, and pass the audit.
func TestRandomBlame(t *testing.T) {
	gen.SkipInSmallRun(t)
	reasons := map[rollout.Reason]int{}
	for seed := range uint64(gen.Seeds(60, 1500)) {
		random := rand.New(rand.NewPCG(seed, 1))
		oneOf := func(texts ...string) string { return texts[random.IntN(len(texts))] }
		rate := func() float64 { return []float64{0, 0, 0, 0, 0.1, 0.3}[random.IntN(6)] }
		const zone = corev1.LabelTopologyZone
		spec := oneOf("", "canary: {nodes: 1}\n", pools, "canary: {nodes: 40%, perLabel: "+zone+"}\n", "steps: [1, 50%]\n", "waves: [{"+zone+": zone-a}]\n") +
			oneOf("", "tolerateFailed: 0\n", "tolerateFailed: 2\n", "tolerateFailed: 20%\n") +
			oneOf("", "maxFailed: {pods: 1, deadline: 2m}\n") +
			oneOf("skipDownNodes: true", "keepStable: true", "maxUnavailable: 2", "perGroup: {nodeLabel: "+zone+", maxUnavailable: 1}", "gate: example.com/g", "inPlace: true")
		o := faulty(simulate.Model{
			StuckRate: 0.2, NodeLossRate: rate() / 2, NodeNotReadyRate: rate() / 2, FailureRate: rate() / 4, CrashRate: rate(), UnreadyRate: rate(),
			Joins: random.IntN(3), Leaves: random.IntN(2), RemoveAfter: time.Duration(random.IntN(3)/2) * 7 * time.Minute,
		})
		o.Seed, o.Plan.NoRecord, o.Model.Gate = seed, seed%20 == 3, 10*time.Second
		sick := slices.DeleteFunc(append(brokenNodes(t, o), "node-00000"), func(string) bool { return random.IntN(3) == 0 })
		s := withCrashLoops(update([]strategy{{}, {unavailable: "30%", minReady: 40}, {surge: "2"}, {unavailable: "OnDelete"}}[seed%4], spec), sick...)
		for _, step := range []string{"update", "undo"} {
			r := run(t, s, o)
			assert.Empty(t, r.Audit.Violations, "%s, seed %d: %q", step, seed, spec)
			require.NotEqual(t, simulate.LimitReached, r.Outcome, "%s, seed %d: %q", step, seed, spec)
			if r.Rollout != nil {
				for _, g := range r.Rollout.LeftOutBy {
					reasons[g.Reason]++
				}
			}
			s = undone(r.Final)
		}
	}
	assert.NotZero(t, reasons[rollout.Sick])
	assert.NotZero(t, reasons[rollout.Tolerated])
}

// TestAuditGrace continues an update beside an updated pod that cannot start. That is right only while the pod gets retries.
func TestAuditGrace(t *testing.T) {
	for _, tt := range []struct {
		age     time.Duration
		message string
		fails   bool
	}{
		{30 * time.Second, "agent:v2: not found", false},
		{2 * time.Minute, "agent:v2: not found", true},
		{2 * time.Minute, "dial tcp: i/o timeout", false},
		{2 * time.Minute, "dial tcp: lookup registry.example: host not found", false},
		{6 * time.Minute, "dial tcp: i/o timeout", true},
	} {
		s := run(t, update(strategy{}, "maxFailed: {pods: 1, deadline: 1h}"), simulate.Options{Model: simulate.Model{StuckRate: 1}, Plan: annotated, Limit: time.Second}).Final
		s.Now = s.Now.Add(tt.age)
		s.Objects.DaemonSet.Annotations[policy.Annotation] = "maxFailed: {pods: 1, deadline: 5m}"
		s.Objects.DaemonSet.Spec.UpdateStrategy = strategy{unavailable: "2"}.api()
		i := slices.IndexFunc(s.Objects.Pods, func(pod *corev1.Pod) bool { return pod.Spec.NodeName == "node-00000" })
		s.Objects.Pods[i].Status.ContainerStatuses = []corev1.ContainerStatus{
			{State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ErrImagePull", Message: tt.message}}},
		}
		plan, err := daemonset.Compute(s, daemonset.Options{})
		require.NoError(t, err)
		require.Len(t, plan.Deletes, 1)
		assert.Equal(t, tt.fails, len(simulate.Audit(s, plan, annotated)) > 0, "%+v", tt)
	}
}
