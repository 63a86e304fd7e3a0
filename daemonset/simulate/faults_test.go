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
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/simulate"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

var annotated = daemonset.Options{Policy: policy.FromAnnotation(policy.Annotation)}

// update returns an update of ten nodes under a policy.
func update(s strategy, spec string) daemonset.Snapshot {
	snapshot := updated(cluster(10, s))
	snapshot.Objects.DaemonSet.Annotations = map[string]string{policy.Annotation: spec}
	return snapshot
}

// faulty returns options with the faults of the model, and fixed durations.
func faulty(m simulate.Model) simulate.Options {
	m.Bind, m.Start, m.Stop = steady().Bind, steady().Start, steady().Stop
	return simulate.Options{Model: m, Plan: annotated}
}

func TestFaults(t *testing.T) {
	const canary, limit = "canary: {nodes: 1}\nbakeTime: 10m\n", "maxFailed: {pods: 1, deadline: 2m}\n"
	steered, surge := strategy{unavailable: "OnDelete"}, strategy{surge: "2"}
	lost, removed := simulate.Model{NodeLossRate: 1}, simulate.Model{StuckRate: 1, RemoveAfter: 10 * time.Minute}
	replaced := simulate.Model{StuckRate: 1, RemoveAfter: 10 * time.Minute, Replace: true, MaxRemovals: 5}
	for _, tt := range []struct {
		name     string
		strategy strategy
		spec     string
		model    simulate.Model
		want     string
	}{
		{"lost", strategy{}, "", lost, "Stalled, 1 broken, 0 of 10"},
		{"lost with steering", steered, canary + "approval: manual", lost, "Stalled, 1 broken, 0 of 10, CanaryIncomplete"},
		{"lost with surge", surge, "", lost, "Stalled, 10 broken, 0 of 10"},
		{"lost with limited surge", surge, "maxUnavailable: 2\nskipDownNodes: true", lost, "Stalled, 2 broken, 0 of 10, Updating"},
		{"removed", strategy{}, "", removed, "Stalled, 10 broken, 0 of 0"},
		{"canary removed", strategy{}, canary, removed, "Stalled, 2 broken, 0 of 8, CanariesLost"},
		{"failed canary removed", steered, canary + limit, removed, "Stalled, 1 broken, 0 of 9, TooManyFailed"},
		{"replaced", strategy{}, canary + limit, replaced, "Stalled, 6 broken, 0 of 10, TooManyFailed"},
		{"replaced with keepStable", strategy{}, canary + limit + "keepStable: true", replaced, "Stalled, 1 broken, 0 of 10, TooManyFailed"},
		{"joins and leaves", strategy{}, canary, simulate.Model{Joins: 3, Leaves: 1}, "Complete, 0 broken, 12 of 12, Complete"},
		{"crashes end", strategy{}, canary, simulate.Model{CrashRate: 1}, "Complete, 0 broken, 10 of 10, Complete"},
		{
			"crashes roll back",
			strategy{},
			canary + "maxFailed: {pods: 1, deadline: 5m, rollback: true}",
			simulate.Model{CrashRate: 1},
			"RolledBack, 1 broken, 1 of 10, TooManyFailed",
		},
		{"unready", strategy{}, "", simulate.Model{StuckRate: 1, UnreadyRate: 1}, "Stalled, 10 broken, 0 of 10"},
		{"unready with a policy", strategy{}, "skipDownNodes: true", simulate.Model{StuckRate: 1, UnreadyRate: 1}, "Stalled, 1 broken, 0 of 10, Updating"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			r := run(t, update(tt.strategy, tt.spec), faulty(tt.model))
			got := fmt.Sprintf("%s, %d broken, %d of %d", r.Outcome, r.BrokenNodes, r.Complete, r.Desired)
			if r.Rollout != nil {
				got += ", " + string(r.Rollout.Phase)
			}
			assert.Equal(t, tt.want, got)
			assert.Empty(t, r.Audit.Violations)
			assert.Len(t, r.Final.Objects.Nodes, r.Desired)
			assert.Equal(t, tt.strategy == steered, steer.IsRequested(r.Final.Objects.DaemonSet))
		})
	}
}

func TestTaints(t *testing.T) {
	for key, m := range map[string]simulate.Model{corev1.TaintNodeUnreachable: {NodeLossRate: 1}, corev1.TaintNodeNotReady: {NodeNotReadyRate: 1}} {
		node := run(t, update(strategy{}, ""), faulty(m)).Final.Objects.Nodes[0]
		assert.Equal(t, []corev1.Taint{{Key: key, Effect: corev1.TaintEffectNoSchedule}, {Key: key, Effect: corev1.TaintEffectNoExecute}}, node.Spec.Taints)
		assert.Equal(t, key == corev1.TaintNodeNotReady, rollout.Outage(node).Status == corev1.ConditionFalse)
	}
}

func TestBrokenPodStaysBroken(t *testing.T) {
	ds := plantest.DaemonSet("demo/agent")
	pod := plantest.Pod(ds, "a", plantest.NotReady())
	pod.CreationTimestamp.Time = plantest.Now()
	assert.Equal(t, simulate.Complete, run(t, plantest.Snapshot(ds, plantest.Node("a"), pod), simulate.Options{}).Outcome)
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ErrImagePull"}}}}
	assert.Equal(t, simulate.Stalled, run(t, plantest.Snapshot(ds, plantest.Node("a"), pod), simulate.Options{}).Outcome)
}

func TestRecordIsNotInGoldenText(t *testing.T) {
	s, o := update(strategy{}, "canary: {nodes: 1}"), faulty(simulate.Model{})
	r := run(t, s, o)
	assert.Equal(t, 2, r.RecordWrites, "the canary passes, and the revision becomes stable")
	o.Plan.NoRecord = true
	assert.Equal(t, simulate.Describe(run(t, s, o)), simulate.Describe(r))
}

func TestInvalidFaults(t *testing.T) {
	for field, m := range map[string]simulate.Model{
		"nodeNotReadyRate": {NodeNotReadyRate: 2}, "crashRate": {CrashRate: -1}, "unreadyRate": {UnreadyRate: 2},
		"joins": {Joins: simulate.MaxNodeChanges + 1}, "leaves": {Leaves: -1}, "period": {Period: -1},
		"removeAfter": {RemoveAfter: -1}, "replace": {Replace: true}, "maxRemovals": {MaxRemovals: -1},
	} {
		_, err := simulate.Run(t.Context(), update(strategy{}, ""), faulty(m))
		assert.ErrorContains(t, err, "model."+field)
	}
}

// TestRandomFaults simulates an update and its undo. Both must end by themselves, and pass the audit.
func TestRandomFaults(t *testing.T) {
	for seed := range uint64(gen.Sample(gen.Seeds(60, 1500))) {
		random := rand.New(rand.NewPCG(seed, 0))
		oneOf := func(texts ...string) string { return texts[random.IntN(len(texts))] }
		rate := func() float64 { return []float64{0, 0, 0, 0.1, 0.3, 1}[random.IntN(6)] }
		const zone = corev1.LabelTopologyZone
		spec := oneOf("canary: {nodes: 1}", "canary: {nodes: 25%}", "canary: {nodeSelector: {"+zone+": zone-b}}", "")
		spec += oneOf("", "\nwaves: [{"+zone+": zone-a}, {"+zone+": zone-c}]")
		if spec != "" {
			spec += oneOf("", "\nbakeTime: 3m", "\nbakeTime: 1m", "\napproval: manual")
		}
		spec = strings.Join(append(slices.DeleteFunc([]string{
			"skipDownNodes: true", "keepStable: true", "partition: 30%", "maxUnavailable: 2", "maxFailed: {pods: 2, deadline: 1m}",
			"perGroup: {nodeLabel: " + zone + ", maxUnavailable: 1}",
		}, func(string) bool { return random.IntN(3) > 0 }), spec), "\n")
		s := update([]strategy{{}, {unavailable: "30%", minReady: 40}, {surge: "2"}, {unavailable: "OnDelete"}}[seed%4], spec)
		if seed%7 == 0 {
			s.Objects.DaemonSet.Spec.Template.Spec.NodeSelector = map[string]string{zone: oneOf("zone-a", "typo")}
		}
		o := faulty(simulate.Model{
			StuckRate: rate() / 2, NodeLossRate: rate() / 2, NodeNotReadyRate: rate() / 2, FailureRate: rate() / 4, CrashRate: rate(), UnreadyRate: rate(),
			Joins: random.IntN(4), Leaves: random.IntN(3), RemoveAfter: time.Duration(random.IntN(3)) * 3 * time.Minute,
		})
		o.Seed, o.Model.Replace, o.Plan.NoRecord = seed, o.Model.RemoveAfter > 0 && seed%3 > 0, seed%20 == 3
		for _, step := range []string{"update", "undo"} {
			r := run(t, s, o)
			assert.Empty(t, r.Audit.Violations, "%s, seed %d: %q", step, seed, spec)
			require.NotEqual(t, simulate.LimitReached, r.Outcome, "%s, seed %d", step, seed)
			if seed%10 == 0 {
				require.Equal(t, encode(t, r), encode(t, run(t, s, o)), "%s, seed %d", step, seed)
			}
			s = undone(r.Final)
		}
	}
}

// undone returns the snapshot ten minutes later, with the first template.
func undone(s daemonset.Snapshot) daemonset.Snapshot {
	s = updated(s)
	s.Objects.DaemonSet.Spec.Template = cluster(1, strategy{}).Objects.DaemonSet.Spec.Template
	s.Now = s.Now.Add(10 * time.Minute)
	return s
}
