package status_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/status"
	"github.com/daemonplan/daemonplan/daemonset/steer"
)

// times gives the last event a count and a start.
func times(count int32, first time.Duration) step {
	return func(o *daemonset.Objects) {
		last := o.Events[len(o.Events)-1]
		last.Count, last.FirstTimestamp = count, ago(first)
	}
}

// changed sets the number of templates that a DaemonSet of this age has had.
func changed(generation int64, age time.Duration) step {
	return func(o *daemonset.Objects) {
		ds := o.DaemonSet
		ds.Generation, ds.Status.ObservedGeneration, ds.CreationTimestamp = generation, generation, ago(age)
		ds.Annotations = map[string]string{appsv1.DeprecatedTemplateGeneration: fmt.Sprint(generation)}
	}
}

// probed gives the template a container with probes, and makes the revision agree.
func probed(liveness, startup *corev1.Probe) step {
	return func(o *daemonset.Objects) {
		o.DaemonSet.Spec.Template.Spec.Containers = []corev1.Container{{Name: "main", LivenessProbe: liveness, StartupProbe: startup}}
		o.DaemonSet.Annotations = map[string]string{appsv1.DeprecatedTemplateGeneration: "1"}
		o.Pods[0].Labels["pod-template-generation"] = "1"
	}
}

func sandboxReady(age time.Duration) step {
	return func(o *daemonset.Objects) {
		o.Pods[0].Status.Conditions = append(o.Pods[0].Status.Conditions,
			corev1.PodCondition{Type: corev1.PodReadyToStartContainers, Status: "True", LastTransitionTime: ago(age)})
	}
}

// steadyNodes adds two nodes with an old copy of the pod.
func steadyNodes(o *daemonset.Objects) {
	for _, name := range []string{"b", "c"} {
		pod := o.Pods[0].DeepCopy()
		pod.Name, pod.UID, pod.Spec.NodeName, pod.CreationTimestamp = name, types.UID(name), name, ago(90*time.Hour)
		o.Pods, o.Nodes = append(o.Pods, pod), append(o.Nodes, plantest.Node(name))
	}
}

// removedPods adds the same event for earlier pods whose names have this prefix.
func removedPods(n int, prefix, reporter, text string) step {
	return func(o *daemonset.Objects) {
		for i := range n {
			warning(corev1.ObjectReference{Kind: "Pod", Name: fmt.Sprintf("%s-%05d", prefix, i)}, text, minute, minute)(o)
			o.Events[len(o.Events)-1].ReportingController = reporter
		}
	}
}

func containersReady(o *daemonset.Objects) {
	o.Pods[0].Status.Conditions[0].Reason = ""
	o.Pods[0].Status.Conditions = append(o.Pods[0].Status.Conditions, corev1.PodCondition{Type: corev1.ContainersReady, Status: "True"})
}

func TestPast(t *testing.T) {
	const year = 9000 * time.Hour
	created, rebooted := ownerEvent("SuccessfulCreate: Created pod", 0, minute), restarted(4, 9*minute, 70*time.Second, 4*minute)
	run := func(d time.Duration, code int32) step {
		return func(o *daemonset.Objects) {
			restarted(14, d, 5*minute, time.Second)(o)
			endedWith("Error", code)(o)
		}
	}
	oldLiveness, oldStartup := podEvent("Unhealthy: Liveness probe failed", 40*minute), podEvent("Unhealthy: Startup probe failed", 40*minute)
	churns := func(more ...step) []step {
		return append([]step{ready, young, created, times(40, 2*time.Hour)}, more...)
	}
	evicted := removedPods(5, "agent", "vpa-updater", "EvictedByVPA: Pod was evicted")
	const churn, loop, byProbe = "Complete Churn", "Stalled CrashLoop", "Stalled CrashLoop (Unhealthy)"
	var golden strings.Builder
	for _, tt := range []struct {
		name       string
		give       []step
		want, next string // the phase and the main cause; a part of the advice
	}{
		{"template changes since the creation", []step{ready, young, changed(200, 3*time.Hour)}, churn, "--show-managed-fields"},
		{"template changes since a pod", []step{ready, young, changed(200, year), func(o *daemonset.Objects) { o.Pods[0].Labels["pod-template-generation"] = "190" }}, churn, "Two programs"},
		{"a new revision in each run", []step{ready, young, rolledBack, changed(200, year), func(o *daemonset.Objects) { o.Revisions[0].Revision = 11 }}, churn, "Two programs"},
		{"pods that something deletes", []step{ready, young, created, times(40, 2*time.Hour)}, churn, "Find what deletes"},
		{"one pod that the controller deletes", []step{ready, young, steadyNodes, created, times(40, 2*time.Hour), ownerEvent("SuccessfulDelete", 0, minute), times(40, 2*time.Hour)}, churn, "Find what deletes"},
		{"deletes since a recent release", churns(func(o *daemonset.Objects) { o.Revisions[0].CreationTimestamp = ago(20 * minute) }), churn, "Find what deletes"},
		{"releases explain the pods", churns(changed(35, year), func(o *daemonset.Objects) { o.Revisions[0].CreationTimestamp = ago(20 * minute) }), "Complete", ""},
		{"an autoscaler evicts", churns(evicted, removedPods(9, "agent", "kubelet", "Killing: Stopping container")), churn, "why vpa-updater evicts"},
		{"a descheduler evicts", churns(removedPods(4, "agent", "sigs.k8s.io.descheduler", "PodLifeTime: pod moved")), churn, "why sigs.k8s.io.descheduler evicts"},
		{"the scheduler preempts", churns(evicted, removedPods(9, "agent", "default-scheduler", "Preempted: by a pod")), churn, "why default-scheduler evicts"},
		{"a single eviction", churns(removedPods(1, "agent", "vpa-updater", "EvictedByVPA")), churn, "Find what deletes"},
		{"evictions of a Deployment", churns(removedPods(9, "agent-api-5d", "vpa-updater", "EvictedByVPA")), churn, "Find what deletes"},
		{"words in names", churns(removedPods(9, "agent", "default-scheduler", "Scheduled: assigned node-termination-handler to drain-1")), churn, "Find what deletes"},
		{"blocked evictions", churns(removedPods(9, "agent", "karpenter", "DisruptionBlocked: Cannot evict pod")), churn, "Find what deletes"},
		{"no preemption", churns(removedPods(9, "agent", "default-scheduler", "FailedScheduling: preemption is not helpful")), churn, "Find what deletes"},
		{"revoked evictions", churns(removedPods(9, "agent", "taint-eviction-controller", "TaintManagerEviction: Cancelling deletion")), churn, "Find what deletes"},
		{"the controller deletes far more", churns(evicted, ownerEvent("SuccessfulDelete", 0, minute), times(35, 2*time.Hour)), churn, "Find what deletes"},
		{"one new pod after nodes have left", []step{ready, young, steadyNodes, created, times(40, 2*time.Hour)}, "Complete", ""},
		{"a few releases", []step{ready, young, changed(6, 20*minute)}, "Complete", ""},
		{"many releases in a year", []step{ready, young, changed(200, year)}, "Complete", ""},
		{"the changes have ended", []step{ready, changed(200, 3*time.Hour)}, "Complete", ""},
		{"restored backup", []step{ready, young, changed(200, minute), func(o *daemonset.Objects) { o.DaemonSet.Generation = 1 }}, "Complete", ""},
		{"nodes come and go", []step{ready, young, newNode, created, times(400, 2*time.Hour)}, "Complete", ""},
		{"many pods in a week", []step{ready, young, created, times(40, 170*time.Hour)}, "Complete", ""},

		{"restart with an event", []step{rebooted, ready, endedWith("Error", 1), podEvent("SandboxChanged", 4*minute)}, "Complete", ""},
		{"restart with a new sandbox", []step{rebooted, ready, endedWith("Error", 1), sandboxReady(4 * minute)}, "Complete", ""},
		{"restart with a lost exit code", []step{rebooted, ready, endedWith("Unknown", 255)}, "Complete", ""},
		{"restart with a recovered node", []step{rebooted, ready, endedWith("Completed", 0), nodeHas(corev1.NodeReady, "True", 4*minute, "")}, "Complete", ""},
		{"no sign of a restart", []step{rebooted, ready, endedWith("Error", 1), sandboxReady(time.Hour)}, loop, "Read why"},
		{"crash on a recovered node", []step{rebooted, ready, endedWith("Error", 1), nodeHas(corev1.NodeReady, "True", 4*minute, "")}, loop, "Read why"},
		{"sandbox is replaced in a loop", []step{run(minute, 0), podEvent("BackOff", minute), podEvent("SandboxChanged", minute), times(9, time.Hour)}, "Stalled CrashLoop (SandboxChanged)", "cgroup"},
		{"a new sandbox for each end", []step{run(minute, 2), podEvent("BackOff", minute), podEvent("SandboxChanged", minute), times(14, 9*minute)}, "Stalled CrashLoop (SandboxChanged)", "cgroup"},
		{"throttled sandbox events", []step{run(minute, 1), podEvent("BackOff", minute), podEvent("SandboxChanged", 8*minute), times(5, 50*minute)}, "Stalled CrashLoop (SandboxChanged)", "cgroup"},
		{"sandboxes of an earlier reboot", []step{run(minute, 1), podEvent("BackOff", minute), podEvent("SandboxChanged", 30*minute), times(9, 32*minute)}, loop, "Read why"},
		{"sandboxes of a recent reboot", []step{run(minute, 1), podEvent("BackOff", minute), podEvent("SandboxChanged", minute), times(3, 2*minute)}, loop, "Read why"},

		{"throttled probe events", []step{run(30*time.Second, 0), oldLiveness, times(19, 45*minute)}, byProbe, "Check the probe"},
		{"throttled events and exit code 1", []step{run(30*time.Second, 1), oldLiveness, times(19, 45*minute)}, byProbe, "Check the probe"},
		{"only the kill is known", []step{run(30*time.Second, 137), podEvent("Killing: Container main failed liveness probe, will be restarted", 40*minute)}, byProbe, "Check the probe"},
		{"no event is left", []step{run(30*time.Second, 0), probed(&corev1.Probe{}, nil)}, loop, "liveness probe may have stopped"},
		{"no probe", []step{run(30*time.Second, 0)}, loop, "init container"},
		{"ends before the probe can act", []step{run(time.Second, 0), probed(&corev1.Probe{}, nil), oldLiveness, times(19, 45*minute)}, loop, "init container"},
		{"ends during a long startup probe", []step{run(minute, 1), probed(nil, &corev1.Probe{FailureThreshold: 30}), podEvent("Unhealthy: Startup probe failed", 0), times(80, time.Hour)}, loop, "Read why"},
		{"one old probe event", []step{run(2*minute, 1), oldStartup}, loop, "Read why"},
		{"one old kill", []step{run(2*minute, 1), oldLiveness, times(3, 41*minute)}, loop, "Read why"},
		{"probe of another container", []step{run(minute, 1), oldLiveness, times(19, 45*minute), func(o *daemonset.Objects) { o.Events[0].InvolvedObject.FieldPath = "spec.containers{proxy}" }}, loop, "Read why"},
		{"newer event of another container", []step{run(minute, 1), podEvent("Unhealthy: Liveness probe failed", 0), oldLiveness, times(19, 45*minute), func(o *daemonset.Objects) { o.Events[0].InvolvedObject.FieldPath = "spec.containers{proxy}" }}, byProbe, "Check the probe"},

		{"stale condition", []step{containersReady}, "Stalled NotReady (StaleReady)", "Restart the kubelet"},
		{"condition on a node that is down", []step{containersReady, nodeHas(corev1.NodeReady, "Unknown", time.Hour, "")}, "Stalled NodeDown", "Repair the node"},
		{"Docker cannot start the container", []step{run(0, 128), endedWith("ContainerCannotRun", 128)}, "Stalled CrashLoop (ContainerCannotRun)", "mounts"},
		{"no quota for the priority", []step{noPod, ownerEvent("FailedCreate: insufficient quota to match these scopes", time.Hour, 0)}, "Stalled CreateRefused (ResourceQuota)", "Create a ResourceQuota"},
	} {
		s := newSnapshot(t, func(*corev1.Pod, *corev1.Node) {})
		for _, change := range tt.give {
			change(&s.Objects)
		}
		r, err := status.FromSnapshot(s, status.Options{})
		require.NoError(t, err, tt.name)
		cause, _, _ := strings.Cut(r.MainCause, " on ")
		assert.Equal(t, tt.want, strings.TrimSpace(string(r.Phase)+" "+cause), tt.name)
		if assert.Equal(t, tt.next == "", len(r.Problems) == 0, tt.name) && tt.next != "" {
			assert.Contains(t, r.Problems[0].Next, tt.next, tt.name)
			golden.WriteString("# " + tt.name + "\n" + status.DescribeCauses(r, -1))
		}
	}
	plantest.GoldenText(t, "testdata/diagnosis/past.txt", golden.String())
}

func TestCommandsQuoteNames(t *testing.T) {
	s := newSnapshot(t, func(pod *corev1.Pod, node *corev1.Node) {
		waiting("CrashLoopBackOff")(pod, node)
		pod.Name = "p;id $node"
	})
	r, err := status.FromSnapshot(s, status.Options{})
	require.NoError(t, err)
	assert.Contains(t, r.Problems[0].Next, ": kubectl logs --previous --namespace demo 'p;id $node' --")
}

func TestFirstInstall(t *testing.T) {
	for policy, want := range map[string]bool{"canary: {nodes: 1}": true, "steps: [1, 50%]": true, "skipDownNodes: true": false} {
		ds := plantest.DaemonSet("demo/agent", plantest.Policy(policy))
		s := daemonset.Snapshot{Now: noon(), Objects: daemonset.Objects{DaemonSet: ds, Nodes: []*corev1.Node{plantest.Node("a"), plantest.Node("b")}}}
		r, err := status.FromSnapshot(s, status.Options{Plan: steer.ProgramOptions()})
		require.NoError(t, err)
		assert.Equal(t, want, strings.Contains(r.Rollout.Message, "Stages do not apply to a first install"), "%s: %s", policy, r.Rollout.Message)
	}
}
