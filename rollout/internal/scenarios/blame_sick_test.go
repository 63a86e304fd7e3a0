package scenarios_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/placement/fit"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

const stillBroken = rollout.Phase(rollout.StillBroken)

func withSurge(ds *appsv1.DaemonSet) {
	ds.Spec.UpdateStrategy = rollingUpdate(intstr.FromInt(0), intstr.FromInt(1))
}

func TestSickNodeIsLeftOut(t *testing.T) {
	for _, sickness := range []string{"crash", "pending", "unready", "CreateContainerError"} {
		for _, method := range []string{"", "surge", "prePull: true", "inPlace: true", "keepStable: true"} {
			if method != "" && sickness != "crash" && sickness != "pending" {
				continue
			}
			t.Run(sickness+"/"+method, func(t *testing.T) {
				l := newTimeline(t, 5, 1, production)
				if method == "surge" {
					l.edit(withSurge)
				} else if method != "" {
					l.setPolicy(production + ", " + method)
				}
				l.status = func(p *corev1.Pod) string {
					return map[bool]string{true: sickness, false: "ready"}[p.Spec.NodeName == "n00"]
				}
				l.run(6 * time.Minute)
				for _, image := range []string{"v2", "v3", "v2"} { // the last one is an undo
					l.release(image)
					l.run(20 * time.Minute)
					l.requireUnattended("Sick=n00")
					require.Len(t, l.nodesWith(image), 5)
				}
			})
		}
	}
}

func TestWorkingNodesUpdateWithoutTolerance(t *testing.T) {
	l := newTimeline(t, 8, 2, careful)
	l.sicken("n00")
	l.release("v2")
	l.run(5 * time.Minute)
	require.Equal(t, []string{"n01"}, l.nodesWith("v2"), "a working node is the canary")
	l.run(20 * time.Minute)
	require.Len(t, l.nodesWith("v2"), 8)
	l.requirePhase(rollout.Updating, "broken on these nodes before the update, and still is: n00", "set tolerateFailed")
	l.release("v1")
	l.run(15 * time.Minute)
	require.Len(t, l.nodesWith("v1"), 8)
	l.requirePhase(rollout.Updating, "before the update, and still is: n00")
	require.Empty(t, l.stalled)
}

func TestSickNodeThatFillsItsGroupStallsTheUpdate(t *testing.T) {
	l := newTimeline(t, 4, 2, rollsBack+", perGroup: {nodeLabel: zone, maxUnavailable: 1}")
	for _, node := range numberedNodes(4) {
		l.label(node, "zone", "a")
	}
	l.sicken("n00")
	l.release("v2")
	l.run(5 * time.Minute)
	l.requirePhase(stillBroken, "n00")
}

func TestSickNodesThatFillTheBudgetAskForTolerance(t *testing.T) {
	l := newTimeline(t, 8, 2, careful)
	l.sicken("n00", "n01")
	l.release("v2")
	l.run(20 * time.Minute)
	l.requirePhase(stillBroken, "n00, n01", "set tolerateFailed")
	require.False(t, l.rollback)
	l.setPolicy(production)
	l.stalled = nil
	l.run(20 * time.Minute)
	l.requireUnattended("Sick=n00,n01")
}

func TestNodeFallsSickDuringTheBake(t *testing.T) {
	l := newTimeline(t, 5, 1, production)
	l.release("v2")
	l.run(3 * time.Minute)
	l.sicken("n03")
	l.requirePhase("CanaryIncomplete", "left out: n03 (Sick")
	l.run(20 * time.Minute)
	l.requireUnattended("Sick=n03")
}

func TestPolicyIsAddedBesideSickNode(t *testing.T) {
	ds := plantest.DaemonSet("demo/agent")
	ds.Annotations = map[string]string{policy.Annotation: "{" + production + "}"}
	s := plantest.Snapshot(ds, ds, plantest.Node("a"), plantest.Pod(ds, "a"), plantest.Node("b"), plantest.Pod(ds, "b"),
		plantest.Node("c"), plantest.Pod(ds, "c", plantest.NotReady()))
	s.Objects.Revisions[0].CreationTimestamp.Time = s.Now.Add(-24 * time.Hour)
	s.Now = s.Now.Add(time.Hour)
	plan, err := daemonset.Compute(s, daemonset.Options{Policy: policy.FromAnnotation(policy.Annotation)})
	require.NoError(t, err)
	require.Contains(t, plan.Rollout.String(), "Complete: The update is complete. Nodes that are left out: c (Sick")
}

func TestSickNodeHidesNoBadRelease(t *testing.T) {
	l := newTimeline(t, 5, 1, production)
	l.sicken("n00")
	l.crashOn(func(node, image string) bool { return node == "n00" || image == "v2" })
	l.release("v2")
	l.run(10 * time.Minute)
	require.True(t, l.rollback)
	require.Contains(t, l.stalled[0], "failed on n01, and")
	l.stalled = nil
	l.requireUnattended("Sick=n00")
}

func TestHealedNodesCountAgain(t *testing.T) {
	l := newTimeline(t, 8, 2, rollsBack+", tolerateFailed: 0, paused: true")
	l.crashOn(func(string, string) bool { return true }) // a service that the daemon needs is down
	l.release("v2")
	l.run(time.Minute)
	l.crashOn(func(_, image string) bool { return image == "v2" })
	l.run(10 * time.Second)
	l.setPolicy("maxFailed: {pods: 1, deadline: 5m}, tolerateFailed: 0")
	l.run(time.Minute)
	report := l.reportOf("n00")
	require.Equal(t, daemonset.Reason(rollout.Sick), report.Reason)
	l.run(20 * time.Minute)
	l.requirePhase("TooManyFailed")
	require.Len(t, l.nodesWith("v2"), 2)
}

func TestSickNodeThatGoesDownFails(t *testing.T) {
	l := newTimeline(t, 8, 1, production)
	l.sicken("n07")
	l.release("v2")
	l.runUntil(3)
	l.setNode("n07", corev1.ConditionUnknown)
	l.run(6 * time.Minute)
	require.True(t, l.rollback, l.plan.Rollout.String())
}

func TestFixOfBrokenDaemon(t *testing.T) {
	for _, c := range []struct {
		name, policy string
		broken, want int // nodes; those that get a fix that does not fix
	}{
		{"all nodes", production, 12, 2},
		{"all nodes, without tolerance", careful, 12, 2},
		{"all nodes, in pools", "canary: {nodes: 1, perLabel: pool}, tolerateFailed: 2%", 12, 2},
		{"all nodes, without a canary", "tolerateFailed: 2%", 12, 12},
		{"all canaries with a label", "canary: {nodeSelector: {first: a}}, tolerateFailed: 2%", 1, 1},
		{"three nodes", production, 3, 12},
	} {
		t.Run(c.name, func(t *testing.T) {
			l := newTimeline(t, 12, 2, c.policy)
			l.label("n00", "first", "a")
			l.crashOn(func(node, image string) bool { return image != "fix" && node < fmt.Sprintf("n%02d", c.broken) })
			l.run(time.Minute)
			l.release("v2")
			l.run(30 * time.Minute)
			l.requirePhase(stillBroken, "does not fix the daemon", "n00")
			require.True(t, l.plan.Rollout.Stalled)
			require.False(t, l.rollback)
			require.Len(t, l.nodesWith("v2"), c.want)

			l.release("fix")
			l.stalled = nil
			l.run(30 * time.Minute)
			l.requireUnattended("")
		})
	}
}

func TestUndoBesideNodeThatCausedIt(t *testing.T) {
	for name, c := range map[string]struct {
		stableWorks bool
		kept        []string // the nodes whose pod of v2 is available when the rollback begins
	}{"the stable template works": {true, nil}, "the stable template no longer starts": {false, []string{"n01", "n02", "n03"}}} {
		t.Run(name, func(t *testing.T) {
			l := newTimeline(t, 8, 2, rollsBack)
			l.release("v2")
			l.runUntil(6)
			undone := l.now
			l.status = func(p *corev1.Pod) string {
				isNewV1 := p.Spec.Containers[0].Image == "v1" && p.CreationTimestamp.After(undone)
				return map[bool]string{true: "crash", false: "ready"}[p.Spec.NodeName == "n00" || isNewV1 && !c.stableWorks]
			}
			l.run(20 * time.Minute)
			require.True(t, l.rollback)
			require.Equal(t, c.kept, l.nodesWith("v2"))
			require.Equal(t, !c.stableWorks, l.plan.Rollout.Stalled, l.plan.Rollout.String())
		})
	}
}

func TestVictimsOfUndoneReleaseAreNotSick(t *testing.T) {
	l := newTimeline(t, 8, 4, "maxFailed: {pods: 1, deadline: 5m}, tolerateFailed: 0")
	l.crashOn(func(node, image string) bool { return image == "v2" && node != "n00" })
	l.release("v2")
	l.run(2 * time.Minute)
	l.status = func(p *corev1.Pod) string { // the undo works on n00 first
		return map[bool]string{true: "ready", false: "unready"}[p.Spec.NodeName == "n00" || p.Spec.NodeName > "n03"]
	}
	l.release("v1")
	l.run(2 * time.Minute)
	l.crashOn(func(node, image string) bool { return image == "v2" && node != "n00" })
	l.release("v2")
	l.run(10 * time.Minute)
	l.requirePhase("TooManyFailed")
	require.Empty(t, l.plan.Rollout.LeftOut)
}

func TestSuspectThatOnlyACustomPolicyFailsEndsThePlan(t *testing.T) {
	l := newTimeline(t, 4, 2, "maxFailed: {pods: 1, deadline: 5m}")
	l.crashOn(func(node, image string) bool { return image == "v2" && node == "n00" })
	l.release("v2")
	l.run(2 * time.Minute)
	evaluations := 0
	failing := rollout.Policy{Node: func(n *corev1.Node, _ []rollout.Pod, _ time.Time) rollout.Terms {
		evaluations++
		require.Less(t, evaluations, 10_000, "the record changes for ever")
		return rollout.Terms{Failed: n.Name == "n00"}
	}}
	l.release("v1")
	l.run(20 * time.Second)
	l.runKubelets()
	s := l.planner.Snapshot()
	s.Now = l.now.Add(time.Hour)
	plan, err := daemonset.Compute(s, daemonset.Options{Policy: policy.ForAll(policy.MaxFailed(1, 5*time.Minute, false), failing)})
	require.NoError(t, err)
	require.Equal(t, 1, plan.Rollout.Failed)
}

func TestRestartsOfBootsMakeNoNodeSick(t *testing.T) {
	l := newTimeline(t, 4, 1, production)
	for name := range l.nodes {
		l.setNode(name, corev1.ConditionUnknown)
	}
	l.run(time.Minute)
	for name := range l.nodes {
		l.setNode(name, corev1.ConditionTrue)
		l.podsOn(name)[0].Status.ContainerStatuses[0].RestartCount = 3
	}
	l.sync()
	l.run(time.Minute)
	l.crashOn(func(_, image string) bool { return image == "v2" })
	l.release("v2")
	l.runUntil(1)
	l.run(5 * time.Minute)
	require.True(t, l.rollback)
}

func TestFlappingMemberIsTolerated(t *testing.T) {
	l := newTimeline(t, 8, 1, "steps: [1, 3], bakeTime: 10m, tolerateFailed: 1")
	l.release("v2")
	for range 20 {
		l.statusOn("n01", "unready", 20*time.Second)
		l.run(2 * time.Minute)
	}
	require.Empty(t, l.stalled)
	require.Len(t, l.nodesWith("v2"), 8)
}

func TestSickNodeGoesLastBehindGate(t *testing.T) {
	for _, stages := range []string{"canary: {nodes: 1}", "waves: [{first: a}]"} {
		l := newTimeline(t, 5, 1, stages+", gate: drained, tolerateFailed: 0, "+rollsBack)
		l.label("n00", "first", "a")
		l.label("n01", "first", "a")
		l.sicken("n00")
		l.release("v2")
		for range 90 {
			l.run(10 * time.Second)
			require.LessOrEqual(t, l.plan.Rollout.Held, 1, stages)
		}
		require.Len(t, l.nodesWith("v2"), 5, stages)
		require.Empty(t, l.stalled, stages)
		l.requirePhase(rollout.Updating, "still is: n00")
	}
}

func TestPodThatNeverTerminatedMakesItsNodeSick(t *testing.T) {
	l := newTimeline(t, 4, 1, production)
	l.stuck = "n00"
	l.release("v2")
	l.run(10 * time.Minute)
	l.requirePhase(rollout.ProgressDeadlineExceeded)
	l.release("v3")
	l.stalled = nil
	l.run(20 * time.Minute)
	l.requireUnattended("Sick=n00")
}

func TestNodeWithoutRoomIsSick(t *testing.T) {
	v1 := plantest.DaemonSet("demo/agent", plantest.Request("cpu", "2"))
	v2 := plantest.DaemonSet("demo/agent", plantest.Request("cpu", "2"), plantest.Image("v2"))
	v2.Annotations = map[string]string{policy.Annotation: "{" + production + "}"}
	node := func(name, cpu string) *corev1.Node {
		n := plantest.Node(name)
		n.Status.Allocatable = corev1.ResourceList{"cpu": resource.MustParse(cpu), "pods": resource.MustParse("9")}
		return n
	}
	s := plantest.Snapshot(v2, v1, v2, node("a", "1"), node("b", "8"), plantest.Pod(v1, "b"))
	plan, err := daemonset.Compute(s, daemonset.Options{Policy: policy.FromAnnotation(policy.Annotation), Scheduling: &fit.Options{}})
	require.NoError(t, err)
	require.Equal(t, []rollout.Digest{rollout.DigestOf("a")}, recordIn(t, plan).Sick)
}

func recordIn(t *testing.T, plan daemonset.Plan) rollout.Record {
	t.Helper()
	text := plan.Revisions[0].Revision.Annotations[daemonset.RecordAnnotation]
	require.Less(t, len(text), 128<<10, "half of what all annotations can have")
	record, err := rollout.ParseRecord([]byte(text))
	require.NoError(t, err)
	return record
}

func TestRecordOfHugeBrokenClusterFits(t *testing.T) {
	gen.SkipInSmallRun(t)
	const nodes = 50_000
	v1, v2 := plantest.DaemonSet("demo/agent"), plantest.DaemonSet("demo/agent", plantest.Image("v2"))
	s := plantest.Snapshot(v2, v1, v2, plantest.Node("a"), plantest.Pod(v1, "a", plantest.NotReady()))
	node, old := *s.Objects.Nodes[0], *s.Objects.Pods[0]
	old.Status.ContainerStatuses = []corev1.ContainerStatus{{RestartCount: 9}}
	s.Objects.Nodes, s.Objects.Pods = nil, nil
	for i := range nodes {
		n, p := node, old
		n.Name = fmt.Sprintf("n%05d", i)
		p.Name, p.Spec.NodeName = n.Name, n.Name
		s.Objects.Nodes, s.Objects.Pods = append(s.Objects.Nodes, &n), append(s.Objects.Pods, &p)
	}
	compute := func(fields string) daemonset.Plan {
		v2.Annotations = map[string]string{policy.Annotation: "{" + fields + "}"}
		s.Objects.DaemonSet = v2
		plan, err := daemonset.Compute(s, daemonset.Options{Policy: policy.FromAnnotation(policy.Annotation), NoNodeReports: true})
		require.NoError(t, err)
		require.Less(t, len(plan.Rollout.Message), 4<<10)
		return plan
	}
	plan := compute(production)
	record := recordIn(t, plan)
	require.True(t, slices.Contains(record.Sick, record.Chosen[0]), "the canary is not blamed")

	updated := plantest.Pod(v2, "a").Labels
	for _, p := range s.Objects.Pods { // the fix does not fix
		p.Labels = updated
	}
	i := slices.IndexFunc(s.Objects.Revisions, func(r *appsv1.ControllerRevision) bool { return r.Name == plan.Revision.Name })
	s.Objects.Revisions[i] = plan.Revisions[0].Revision
	plan = compute(rollsBack + ", tolerateFailed: 100%")
	require.NotEmpty(t, recordIn(t, plan).Failed)
	require.True(t, plan.Rollout.Stalled)
}

// A pipeline also waits after a deploy that keeps the template.
func TestNodeThatBreaksAfterTheUpdateIsTolerated(t *testing.T) {
	l := newTimeline(t, 4, 1, careful+", tolerateFailed: 1")
	l.release("v2")
	l.run(time.Hour)
	l.sicken("n02")
	l.run(time.Minute)
	l.requireUnattended("Tolerated=n02")
}
