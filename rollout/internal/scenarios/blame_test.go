package scenarios_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/explain"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

func TestPodThatCannotStartGetsOneMinute(t *testing.T) {
	for _, method := range []string{"", ", inPlace: true"} {
		for lasts, fails := range map[time.Duration]bool{50 * time.Second: false, 80 * time.Second: true} {
			l := newTimeline(t, 4, 1, careful+method)
			l.release("v2")
			l.runUntil(1)
			l.statusOn("n00", "ErrImagePull", lasts)
			l.run(20 * time.Minute)
			require.Equal(t, fails, l.rollback, "%s%s", lasts, method)
			require.Equal(t, fails, len(l.stalled) > 0)
		}
	}
}

func TestErrorOfRegistryGetsTheDeadline(t *testing.T) {
	const reset = "ErrImagePull: failed to copy: read tcp: connection reset by peer"
	for _, c := range []struct {
		status string
		lasts  time.Duration
		fails  bool
	}{
		{reset, 2 * time.Minute, false},
		{`ImagePullBackOff: Back-off pulling image "v2": ErrImagePull: unexpected status: 503 Service Unavailable`, 2 * time.Minute, false},
		{reset, 4 * time.Minute, true},
		{"ErrImagePull: example.com/timeout:v2: not found", 10 * time.Second, true},
	} {
		l := newTimeline(t, 4, 1, careful)
		l.release("v2")
		l.runUntil(1)
		l.statusOn("n00", "ContainerCreating", time.Hour) // the image is large
		l.run(2 * time.Minute)
		l.statusOn("n00", c.status, c.lasts)
		l.run(5 * time.Minute)
		require.Equal(t, c.fails, l.rollback, "%s for %s", c.status, c.lasts)
	}
}

func TestMinuteBeginsAfterInitContainer(t *testing.T) {
	l := newTimeline(t, 4, 1, careful)
	l.release("v2")
	l.runUntil(1)
	l.statusOn("n00", "PodInitializing", time.Hour)
	l.run(3 * time.Minute)
	p := l.podsOn("n00")[0].DeepCopy()
	p.Status.InitContainerStatuses = []corev1.ContainerStatus{{State: corev1.ContainerState{
		Terminated: &corev1.ContainerStateTerminated{FinishedAt: metav1.NewTime(l.now)},
	}}}
	l.putPod(p)
	l.statusOn("n00", "ErrImagePull", 30*time.Second)
	l.run(20 * time.Minute)
	l.requireUnattended("")
}

func TestNodeEventsAreNoFailure(t *testing.T) {
	endPod := func(l *timeline, reason string) {
		p := l.podsOn("n00")[0].DeepCopy()
		p.Status.Phase, p.Status.Reason = corev1.PodFailed, reason
		l.setReady(p, corev1.ConditionFalse)
		l.putPod(p)
	}
	for name, happen := range map[string]func(*timeline){
		"a shutdown": func(l *timeline) {
			l.setNode("n00", corev1.ConditionFalse)
			endPod(l, "Terminated")
			l.sync()
			l.run(2 * time.Minute)
			l.removeNode("n00")
		},
		"a shutdown, and the cache of nodes is late": func(l *timeline) { endPod(l, "Terminated") },
		"the collection of the pod of a removed node": func(l *timeline) {
			l.planner.RemoveNode("n00")
			endPod(l, "")
			l.sync()
			l.removeNode("n00")
		},
		"crashes after a boot": func(l *timeline) {
			l.setNode("n00", corev1.ConditionUnknown)
			l.run(4 * time.Minute)
			l.setNode("n00", corev1.ConditionTrue)
			l.statusOn("n00", "crash", time.Minute)
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := newTimeline(t, 8, 1, "skipDownNodes: true, "+rollsBack)
			l.release("v2")
			l.runUntil(2)
			happen(l)
			l.sync()
			l.run(15 * time.Minute)
			l.requireUnattended("")
		})
	}
	t.Run("but an eviction is one", func(t *testing.T) {
		l := newTimeline(t, 8, 1, rollsBack)
		l.release("v2")
		l.runUntil(2)
		endPod(l, "Evicted")
		l.requirePhase("TooManyFailed")
	})
}

func TestNodeThatGotStablePodDoesNotFail(t *testing.T) {
	l := newTimeline(t, 4, 1, "keepStable: true, paused: true, maxFailed: {pods: 1, deadline: 5m}")
	l.release("v2")
	l.run(10 * time.Minute)
	l.join("new")
	l.sync()
	l.runKubelets()
	l.now = l.now.Add(10 * time.Minute) // the controller is down
	l.requirePhase("Paused")
	require.Zero(t, l.plan.Rollout.Failed)
}

func TestReclaimedNode(t *testing.T) {
	reclaim := func(fields string, nodes ...string) *timeline {
		l := newTimeline(t, 20, 1, "skipDownNodes: true, maxFailed: {pods: 1, deadline: 5m}"+fields)
		l.release("v2")
		l.runUntil(4)
		for _, node := range nodes {
			l.setNode(node, corev1.ConditionUnknown)
			l.run(7 * time.Minute)
			l.removeNode(node)
		}
		l.run(30 * time.Minute)
		return l
	}
	reclaim(", tolerateFailed: 1", "n00").requireUnattended("")
	const lost = "went down after the update had reached them, and were then removed: "
	reclaim("", "n00").requirePhase("TooManyFailed", lost+"n00.", "rollout restart")
	reclaim(", tolerateFailed: 1", "n00", "n01").requirePhase("TooManyFailed", lost+"n01.", "also counts 1 node that failed earlier")
}

func TestTolerance(t *testing.T) {
	for _, c := range []struct {
		name, tolerance string
		nodes           int
		broken          []string
		leftOut         string // empty if the update must stop
	}{
		{"a number", "2", 8, []string{"n02", "n05"}, "Tolerated=n02,n05"},
		{"one more", "1", 8, []string{"n02", "n05"}, ""},
		{"never a canary", "2", 8, []string{"n00"}, ""},
		{"a percentage of all nodes is rounded down", "10%", 9, []string{"n05"}, ""},
		{"a percentage", "10%", 20, []string{"n02", "n17"}, "Tolerated=n02,n17"},
		{"a percentage grows with the working nodes", "10%", 20, []string{"n02", "n03"}, ""},
	} {
		for _, method := range []string{"", "surge", "inPlace"} {
			t.Run(c.name+"/"+method, func(t *testing.T) {
				l := newTimeline(t, c.nodes, 1, "canary: {nodes: 1}, tolerateFailed: "+c.tolerance+", "+rollsBack+
					map[string]string{"inPlace": ", inPlace: true"}[method])
				if method == "surge" {
					l.edit(withSurge)
				}
				l.crashOn(func(node, image string) bool { return image == "v2" && slices.Contains(c.broken, node) })
				l.release("v2")
				l.run(30 * time.Minute)
				if require.Equal(t, c.leftOut == "", l.rollback); c.leftOut != "" {
					l.requireUnattended(c.leftOut)
				}
			})
		}
	}
}

func TestManyToleratedNodesAreNeverComplete(t *testing.T) {
	l := newTimeline(t, 10, 2, "tolerateFailed: 5, "+rollsBack)
	l.crashOn(func(node, image string) bool { return image == "v2" && node >= "n07" })
	l.release("v2")
	l.run(20 * time.Minute)
	l.requirePhase(stillBroken, "n07, n08, n09 (Tolerated", "too many nodes")
	require.NotEqual(t, l.plan.Revision.Hash, l.plan.Rollout.Stable)
}

func TestReleaseThatAddsToManyBrokenNodesIsNotStable(t *testing.T) {
	l := newTimeline(t, 10, 2, "tolerateFailed: 1, "+rollsBack)
	l.sicken("n00", "n01")
	l.crashOn(func(node, image string) bool { return node < "n02" || image == "v2" && node == "n07" })
	l.release("v2")
	l.run(20 * time.Minute)
	l.requirePhase(stillBroken, "broken on too many nodes", "kubectl dsplan abort --namespace demo agent "+l.plan.Revision.Hash)
	require.NotEqual(t, l.plan.Revision.Hash, l.plan.Rollout.Stable)
}

func TestRestartWithHigherToleranceEnds(t *testing.T) {
	const stops = "canary: {nodes: 1}, maxFailed: {pods: 1, deadline: 5m}, tolerateFailed: "
	l := newTimeline(t, 8, 2, stops+"0")
	l.crashOn(func(node, image string) bool { return image != "v1" && node == "n03" })
	l.release("v2")
	l.run(10 * time.Minute)
	l.requirePhase("TooManyFailed")
	l.setPolicy(stops + "1")
	l.release("restarted")
	l.stalled = nil
	l.run(20 * time.Minute)
	l.requireUnattended("Tolerated=n03")
}

func TestNegativeToleranceInGoIsInvalid(t *testing.T) {
	v1, v2 := plantest.DaemonSet("demo/agent"), plantest.DaemonSet("demo/agent", plantest.Image("v2"))
	s := plantest.Snapshot(v2, v1, v2, plantest.Node("a"), plantest.Pod(v1, "a"))
	plan, err := daemonset.Compute(s, daemonset.Options{Policy: policy.ForAll(policy.Tolerate(intstr.FromInt(-1)))})
	require.NoError(t, err)
	require.Empty(t, plan.Deletes)
	require.Contains(t, plan.Rollout.String(), "InvalidPolicy: No pod is deleted, because the rollout policy is invalid: tolerateFailed: -1 is negative")
}

func TestOutageOfZoneIsNoFailure(t *testing.T) {
	for name, zone := range map[string][]string{"with untouched nodes": {"n00", "n01", "n08"}, "only updated nodes": {"n00", "n01"}} {
		t.Run(name, func(t *testing.T) {
			l := newTimeline(t, 10, 2, production)
			l.release("v2")
			l.runUntil(3)
			for _, node := range zone {
				l.setNode(node, corev1.ConditionUnknown)
			}
			l.runKubelets()
			l.now = l.now.Add(6 * time.Minute) // the controller was in that zone, too
			l.run(4 * time.Minute)
			l.setNode("n09", corev1.ConditionUnknown) // a second outage does not end the first
			l.run(10 * time.Minute)
			for _, node := range append(zone, "n09") {
				l.setNode(node, corev1.ConditionTrue)
			}
			l.run(10 * time.Minute)
			l.requireUnattended("")
		})
	}
}

func TestLastBatchFails(t *testing.T) {
	for name, harm := range map[string]func(*timeline){
		"a crash":        func(l *timeline) { l.statusOn("n03", "crash", time.Hour) },
		"no readiness":   func(l *timeline) { l.statusOn("n03", "unready", time.Hour) },
		"a node is lost": func(l *timeline) { l.setNode("n03", corev1.ConditionUnknown) },
	} {
		t.Run(name, func(t *testing.T) {
			l := newTimeline(t, 4, 1, rollsBack)
			stable := l.plan.Rollout.Stable
			l.release("v2")
			l.runUntil(4)
			harm(l)
			l.run(10 * time.Minute)
			require.True(t, l.rollback)
			l.removeNode("n03")
			l.run(10 * time.Minute)
			require.Equal(t, []string{"n00", "n01", "n02"}, l.nodesWith("v1"))
			require.Equal(t, stable, l.plan.Rollout.Stable)
		})
	}
}

func TestCompleteDoesNotWaitForNodesThatComeAndGo(t *testing.T) {
	l := newTimeline(t, 4, 4, production)
	l.release("v2")
	l.run(15 * time.Minute)
	ds := l.planner.DaemonSet().DeepCopy()
	ds.Status.Conditions, _ = l.plan.Rollout.Report(ds, l.now)
	l.join("new")
	l.statusOn("new", "unready", time.Hour)
	l.planner.RemoveNode("n00")
	l.run(time.Minute)
	l.requireUnattended("NodeNew=new NodeRemoved=n00")
	conditions, events := l.plan.Rollout.Report(ds, l.now)
	require.Empty(t, conditions, "a new node causes no write")
	require.Empty(t, events)
	l.run(5 * time.Minute)
	l.requireUnattended("NodeRemoved=n00 PodBroken=new")
}

func TestOrphansOfEarlierDaemonSetAreOutdated(t *testing.T) {
	for name, c := range map[string]struct {
		image, policy string
		age           time.Duration // of the DaemonSet; the pod has an hour
		outdated      bool
	}{
		"a new image":                       {"v2", "canary: {nodes: 1}", time.Minute, true},
		"a new image in the same second":    {"v2", "canary: {nodes: 1}", time.Hour, true},
		"another change":                    {"v1", "canary: {nodes: 1}", time.Minute, true},
		"a new default of the server":       {"v1", "canary: {nodes: 1}", time.Hour, false},
		"as in Kubernetes without a policy": {"v2", "", time.Minute, false},
	} {
		t.Run(name, func(t *testing.T) {
			before, ds := plantest.DaemonSet("demo/agent", plantest.Image("v1")), plantest.DaemonSet("demo/agent", plantest.Image(c.image))
			ds.Spec.Template.Spec.Hostname = "changed"
			s := plantest.Snapshot(ds, before, ds, plantest.Node("a"), plantest.Pod(before, "a"))
			ds, pod := s.Objects.DaemonSet, s.Objects.Pods[0]
			ds.Annotations = map[string]string{policy.Annotation: c.policy, appsv1.DeprecatedTemplateGeneration: "1"}
			ds.CreationTimestamp, pod.CreationTimestamp = metav1.NewTime(s.Now.Add(-c.age)), metav1.NewTime(s.Now.Add(-time.Hour))
			pod.Labels["pod-template-generation"] = "1"
			plan, err := daemonset.Compute(s, daemonset.Options{Policy: policy.FromAnnotation(policy.Annotation)})
			require.NoError(t, err)
			require.Equal(t, c.outdated, len(plan.Deletes) == 1)
			require.Equal(t, !c.outdated, plan.Rollout == nil || plan.Rollout.Phase == rollout.Complete)

			// The plan of a driver that waits for its writes has neither a rollout nor node reports.
			s.Pending.Creates = 1
			plan, err = daemonset.Compute(s, daemonset.Options{Policy: policy.FromAnnotation(policy.Annotation), NoNodeReports: true})
			require.NoError(t, err)
			require.Equal(t, daemonset.WritesPending, plan.Reason)
			require.Equal(t, !c.outdated, explain.Nodes(s, plan)[0].Pods[0].Updated)
		})
	}
}

func TestPercentageBeginsWithAFifthOfTheNodes(t *testing.T) {
	for broken, stops := range map[int]bool{2: false, 3: true} {
		l := newTimeline(t, 100, 3, "tolerateFailed: 10%, "+rollsBack)
		l.crashOn(func(node, image string) bool { return image == "v2" && slices.Contains(numberedNodes(broken), node) })
		l.release("v2")
		l.run(time.Minute)
		require.Equal(t, stops, l.rollback, "%d nodes", broken)
	}
}

func TestCrashOnANodeThatJoinedInAnEarlierStageIsTolerated(t *testing.T) {
	l := newTimeline(t, 20, 5, production)
	l.release("v2")
	l.run(time.Minute)
	l.join("new")
	l.runUntil(3)
	l.statusOn("new", "crash", time.Hour)
	l.run(10 * time.Minute)
	l.requireUnattended("Tolerated=new")
}
