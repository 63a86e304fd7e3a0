package status_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/explain"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/status"
	"github.com/daemonplan/daemonplan/internal/ptr"
)

// step changes the objects of newSnapshot.
type step = func(*daemonset.Objects)

const minute = time.Minute

func warning(about corev1.ObjectReference, text string, first, last time.Duration) step {
	reason, message, _ := strings.Cut(text, ": ")
	about.Namespace = "demo"
	return func(o *daemonset.Objects) {
		o.Events = append(o.Events, &corev1.Event{
			InvolvedObject: about, Type: corev1.EventTypeWarning, Reason: reason, Message: message,
			FirstTimestamp: ago(first), LastTimestamp: ago(last), Source: corev1.EventSource{Host: "a"},
		})
	}
}

func ownerEvent(text string, first, last time.Duration) step {
	return warning(corev1.ObjectReference{Kind: "DaemonSet", Name: "agent", UID: "uid"}, text, first, last)
}

func podEvent(text string, last time.Duration) step {
	return warning(corev1.ObjectReference{Kind: "Pod", Name: "p", UID: "p"}, text, last, last)
}

func rejections(n int) step { return rejectionsFor("OutOfcpu: no cpu", n) }

func rejectionsFor(text string, n int) step {
	return func(o *daemonset.Objects) {
		for i := range n {
			age := time.Duration(1+15*i) * minute
			warning(corev1.ObjectReference{Kind: "Pod", Name: fmt.Sprint("agent-bbbb", i)}, text, age, age)(o)
		}
	}
}

func failedPods(o *daemonset.Objects) {
	for _, age := range []time.Duration{minute, 16 * minute, 31 * minute} {
		ownerEvent("FailedDaemonPod: pod demo/x on node a, failed", age, age)(o)
	}
}

func noPod(o *daemonset.Objects)    { o.Pods = nil }
func newNode(o *daemonset.Objects)  { o.Nodes[0].CreationTimestamp = ago(minute) }
func counted(o *daemonset.Objects)  { o.DaemonSet.Status.DesiredNumberScheduled = 1 }
func otherUID(o *daemonset.Objects) { o.Events[0].InvolvedObject.UID = "earlier" }
func pending(o *daemonset.Objects)  { o.Pods[0].Status = corev1.PodStatus{Phase: corev1.PodPending} }
func young(o *daemonset.Objects)    { o.Pods[0].CreationTimestamp = ago(time.Second) }
func oldPod(o *daemonset.Objects)   { o.Pods[0].CreationTimestamp = ago(9000 * time.Hour) }
func ready(o *daemonset.Objects) {
	o.Pods[0].Status.Conditions[0].Status = corev1.ConditionTrue
	for i := range o.Pods[0].Status.ContainerStatuses {
		o.Pods[0].Status.ContainerStatuses[i].Ready = true
	}
}

func outdated(o *daemonset.Objects) { o.Pods[0].Labels[appsv1.ControllerRevisionHashLabelKey] = "old" }

func surge(o *daemonset.Objects) {
	o.DaemonSet.Spec.UpdateStrategy = plantest.DaemonSet("demo/agent", plantest.MaxSurge("1")).Spec.UpdateStrategy
}

func unbound(o *daemonset.Objects)     { o.Pods[0].Spec = corev1.PodSpec{Affinity: pinnedTo("a")} }
func hostNetwork(o *daemonset.Objects) { o.Pods[0].Spec.HostNetwork = true }

func rejected(o *daemonset.Objects) {
	o.Pods[0].Status = corev1.PodStatus{Phase: corev1.PodFailed, Reason: "OutOfcpu", Message: "Pod was rejected: no cpu"}
	o.DaemonSet.Status.NumberUnavailable = 1
}

func asSeries(o *daemonset.Objects) {
	e := o.Events[0]
	e.EventTime, e.Series = metav1.MicroTime(e.FirstTimestamp), &corev1.EventSeries{Count: 40, LastObservedTime: metav1.MicroTime(e.LastTimestamp)}
	e.FirstTimestamp, e.LastTimestamp = metav1.Time{}, metav1.Time{}
}

func nodeHas(kind corev1.NodeConditionType, value corev1.ConditionStatus, age time.Duration, message string) step {
	return func(o *daemonset.Objects) {
		o.Nodes[0].Status.Conditions = []corev1.NodeCondition{{Type: kind, Status: value, LastTransitionTime: ago(age), Message: message}}
	}
}

// restarted gives the pod a container that ran, waited, and is up again.
func restarted(count int32, ran, waited, up time.Duration) step {
	return func(o *daemonset.Objects) {
		o.Pods[0].Status.Conditions[0].LastTransitionTime = ago(up)
		o.Pods[0].Status.ContainerStatuses = []corev1.ContainerStatus{{
			Name: "main", RestartCount: count, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: ago(up)}},
			LastTerminationState: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{
				Reason: "OOMKilled", ExitCode: 137, StartedAt: ago(up + waited + ran), FinishedAt: ago(up + waited),
			}},
		}}
	}
}

// Users compare problems with ==.
var _ map[status.Problem]bool

// rolledBack adds a later revision that was undone, and a node that has a new ready pod again.
func rolledBack(o *daemonset.Objects) {
	bad, pod := o.Revisions[0].DeepCopy(), o.Pods[0].DeepCopy()
	bad.Name, bad.Data.Raw, bad.CreationTimestamp = "bad", []byte("{}"), ago(time.Hour)
	bad.Labels[appsv1.ControllerRevisionHashLabelKey] = "bad"
	o.Revisions[0].Revision = 3
	pod.Name, pod.UID, pod.Spec.NodeName, pod.CreationTimestamp = "q", "q", "b", ago(9*time.Second)
	pod.Status.Conditions[0].Status = corev1.ConditionTrue
	o.Revisions, o.Pods, o.Nodes = append(o.Revisions, bad), append(o.Pods, pod), append(o.Nodes, plantest.Node("b"))
}

func endedWith(reason string, code int32) step {
	return func(o *daemonset.Objects) {
		end := o.Pods[0].Status.ContainerStatuses[0].LastTerminationState.Terminated
		end.Reason, end.ExitCode = reason, code
	}
}

func probeFailed(times int32) step {
	return func(o *daemonset.Objects) {
		podEvent("Unhealthy: Readiness probe failed", 0)(o)
		o.Events[0].FirstTimestamp, o.Events[0].Count = ago(50*minute), times
		o.Pods[0].Status.Conditions[0].LastTransitionTime = ago(minute)
	}
}

func unschedulable(message string) step {
	return func(o *daemonset.Objects) {
		pending(o)
		unbound(o)
		o.Pods[0].Status.Conditions = []corev1.PodCondition{{Type: corev1.PodScheduled, Status: "False", Reason: "Unschedulable", Message: message}}
	}
}

func TestDiagnosis(t *testing.T) {
	const quota = "FailedCreate: exceeded quota: small"
	refused, mount := ownerEvent(quota, 5*time.Hour, minute), podEvent("FailedMount: no secret", 5*minute)
	disk, loop := nodeHas(corev1.NodeDiskPressure, "True", time.Hour, ""), restarted(14, 20*time.Second, 5*minute, 5*time.Second)
	noNetwork := nodeHas(corev1.NodeReady, "False", time.Hour, "NetworkPluginNotReady")
	tests := []struct {
		name string
		give []step
		want string // the phase, and the main cause without its nodes
	}{
		{"refused", []step{noPod, refused}, "Stalled CreateRefused (ResourceQuota)"},
		{"refused in a series", []step{noPod, refused, asSeries}, "Stalled CreateRefused (ResourceQuota)"},
		{"refused just now", []step{noPod, ownerEvent(quota, minute, 0)}, "Progressing CreateRefused (ResourceQuota)"},
		{"refused for another reason now", []step{noPod, refused, ownerEvent("FailedCreate: webhook x", 0, 0)}, "Stalled CreateRefused (Webhook)"},
		{"refused surge pod", []step{ready, outdated, surge, refused}, "Stalled CreateRefused (ResourceQuota)"},
		{"refused replacement", []step{ready, outdated, refused, func(o *daemonset.Objects) { o.Nodes = append(o.Nodes, plantest.Node("b")) }}, "Stalled CreateRefused (ResourceQuota)"},
		{"refused delete", []step{ready, outdated, ownerEvent("FailedDelete: webhook x", time.Hour, 0)}, "Stalled DeleteRefused (Webhook)"},
		{"old refusal", []step{noPod, ownerEvent(quota, 5*time.Hour, 2*time.Hour)}, "Progressing"},
		{"refusal of an earlier DaemonSet", []step{noPod, refused, otherUID}, "Progressing"},
		{"refusal of an earlier template", []step{noPod, refused, func(o *daemonset.Objects) { o.Revisions[0].CreationTimestamp = ago(0) }}, "Progressing"},
		{"superseded refusal", []step{noPod, refused, ownerEvent("SuccessfulCreate", 0, 0)}, "Progressing"},
		{"never created", []step{noPod, counted}, "Stalled NotCreated"},
		{"new node", []step{noPod, counted, newNode}, "Progressing"},
		{"healthy surge", []step{ready, outdated, surge}, "Progressing"},
		{"healthy start", []step{pending, young}, "Waiting PodNotReady"},
		{"mount", []step{pending, mount}, "Stalled NotStarted (FailedMount)"},
		{"mount of an earlier pod", []step{pending, mount, otherUID}, "Stalled NotStarted"},
		{"mount before a pull", []step{pending, mount, podEvent("Pulled", minute)}, "Stalled NotStarted"},
		{"mount before the sandbox", []step{pending, mount, podEvent("FailedCreatePodSandBox: no address", minute)}, "Stalled NotStarted (FailedCreatePodSandBox)"},
		{"mount of a running pod", []step{mount}, "Stalled NotReady"},
		{"crash loop while running", []step{loop}, "Stalled CrashLoop (OOMKilled)"},
		{"crash loop while ready", []step{loop, ready}, "Stalled CrashLoop (OOMKilled)"},
		{"crash loop within minReadySeconds", []step{loop, ready, func(o *daemonset.Objects) { o.DaemonSet.Spec.MinReadySeconds = 60 }}, "Stalled CrashLoop (OOMKilled)"},
		{"crash loop of an old pod", []step{loop, oldPod}, "Stalled CrashLoop (OOMKilled)"},
		{"crash loop is over", []step{restarted(14, time.Second, 5*minute, 5*minute), ready}, "Complete"},
		{"crash loop with a longer run", []step{restarted(14, time.Second, 5*minute, 5*minute)}, "Stalled CrashLoop (OOMKilled)"},
		{"rare restarts", []step{restarted(270, 24*time.Hour, 0, 0), ready, oldPod}, "Complete"},
		{"two crashes after rare restarts", []step{restarted(270, time.Second, 10*time.Second, 0), ready, oldPod}, "Complete"},
		{"restarts at the start", []step{restarted(3, time.Second, 20*time.Second, 0), ready}, "Complete"},
		{"pressure without a pod", []step{disk, noPod}, "Stalled Failing (DiskPressure)"},
		{"pressure with a young pod", []step{disk, pending, young}, "Stalled Failing (DiskPressure)"},
		{"pressure with a critical pod", []step{disk, pending, young, func(o *daemonset.Objects) { o.Pods[0].Spec.PriorityClassName = "system-node-critical" }}, "Waiting PodNotReady"},
		{"pressure with a ready pod", []step{disk, ready}, "Complete"},
		{"memory pressure", []step{nodeHas(corev1.NodeMemoryPressure, "True", time.Hour, ""), noPod}, "Progressing"},
		{"pressure is over", []step{nodeHas(corev1.NodeDiskPressure, "False", 0, ""), noPod, failedPods}, "Progressing"},
		{"rejections without a pod", []step{rejections(3), noPod}, "Stalled Failing (OutOfcpu)"},
		{"rejections with a young pod", []step{rejections(3), pending, young}, "Stalled Failing (OutOfcpu)"},
		{"rejections with a failed pod", []step{failedPods, rejected, young}, "Stalled Failing (OutOfcpu)"},
		{"rejected pod stays", []step{rejected}, "Stalled Failing (OutOfcpu)"},
		{"no limit for pids", []step{rejectionsFor("PerPodPIDLimitNotSupported: x", 3), noPod}, "Stalled Failing (PerPodPIDLimitNotSupported)"},
		{"no OCI profiles", []step{rejectionsFor("SecurityProfileOCIUnsupported: x", 3), noPod}, "Stalled Failing (SecurityProfileOCIUnsupported)"},
		{"a refused profile", []step{rejectionsFor("SecurityProfileRejected: x", 3), noPod}, "Stalled Failing (SecurityProfileRejected)"},
		{"two rejections", []step{rejections(2), noPod}, "Progressing"},
		{"network agent", []step{noNetwork, hostNetwork, loop}, "Stalled CrashLoop (OOMKilled)"},
		{"network agent on a tainted node", []step{noNetwork, hostNetwork, loop, func(o *daemonset.Objects) { plantest.Taint(corev1.TaintNodeNotReady + ":NoSchedule")(o.Nodes[0]) }}, "Stalled CrashLoop (OOMKilled)"},
		{"pod that needs the network", []step{noNetwork, pending}, "Stalled NodeDown"},
		{"scheduling gate", []step{pending, unbound, func(o *daemonset.Objects) { o.Pods[0].Spec.SchedulingGates = []corev1.PodSchedulingGate{{Name: "g"}} }}, "Stalled Unscheduled (SchedulingGated)"},
		{"readiness gate", []step{func(o *daemonset.Objects) {
			o.Pods[0].Spec.ReadinessGates = []corev1.PodReadinessGate{{ConditionType: "g"}}
		}}, "Stalled NotReady (ReadinessGatesNotReady)"},
		{"finalizer", []step{func(o *daemonset.Objects) {
			o.Pods[0].Finalizers, o.Pods[0].DeletionTimestamp = []string{"f"}, ptr.To(ago(time.Hour))
		}}, "Stalled StillTerminating (Finalizers)"},
		{"webhook in a name", []step{noPod, ownerEvent(`FailedCreate: pods "webhook-x" is forbidden: violates PodSecurity`, time.Hour, 0)}, "Stalled CreateRefused (PodSecurity)"},
		{"limit ratio", []step{noPod, ownerEvent("FailedCreate: cpu max limit to request ratio per Container is 1", time.Hour, 0)}, "Stalled CreateRefused (LimitRange)"},
		{"default limit", []step{noPod, ownerEvent("FailedCreate: must be less than or equal to cpu limit of 100m", time.Hour, 0)}, "Stalled CreateRefused (LimitRange)"},
		{"default limit in v1.25", []step{noPod, ownerEvent("FailedCreate: must be less than or equal to cpu limit", time.Hour, 0)}, "Stalled CreateRefused (LimitRange)"},
		{"namespace selector", []step{noPod, ownerEvent("FailedCreate: conflicts with its namespace node label selector", time.Hour, 0)}, "Stalled CreateRefused (AddedNodeSelector)"},
		{"crash every 15 minutes", []step{restarted(3, 15*minute, 0, 14*minute), ready}, "Stalled CrashLoop (OOMKilled)"},
		{"one crash after 15 minutes", []step{restarted(3, 15*minute, 0, minute), ready, oldPod}, "Complete"},
		{"slow crashes are over", []step{restarted(3, 11*minute, 0, 25*minute), ready}, "Complete"},
		{"rejections before a rollback", []step{rolledBack, rejections(3), pending, young}, "Waiting PodNotReady"},
		{"lost container", []step{restarted(1, 50*minute, 0, 0), endedWith("ContainerStatusUnknown", 137)}, "Waiting PodNotReady"},
		{"reboot", []step{restarted(1, 50*minute, 0, 0), endedWith("Unknown", 255)}, "Waiting PodNotReady"},
		{"container exits", []step{loop, endedWith("Completed", 0)}, "Stalled CrashLoop"},
		{"liveness probe", []step{loop, endedWith("Error", 137), podEvent("Unhealthy: Liveness probe failed", 0)}, "Stalled CrashLoop (Unhealthy)"},
		{"flapping probe", []step{probeFailed(200)}, "Stalled NotReady (Unhealthy)"},
		{"rare probe failures", []step{probeFailed(9)}, "Waiting PodNotReady"},
		{"joining node", []step{noNetwork, newNode, pending, young}, "Waiting PodNotReady"},
		{"host port", []step{unschedulable("no free ports")}, "Stalled Unscheduled (Unschedulable)"},
		{"volume claim", []step{unschedulable("unbound PersistentVolumeClaims")}, "Stalled Unscheduled (Unschedulable)"},
		{"pod affinity", []step{unschedulable("pod anti-affinity rules")}, "Stalled Unscheduled (Unschedulable)"},
		{"no eligible node", []step{noPod, func(o *daemonset.Objects) { plantest.Taint("t:NoSchedule")(o.Nodes[0]) }}, "Complete NoEligibleNodes"},
	}
	var golden strings.Builder
	for _, tt := range tests {
		s := newSnapshot(t, func(*corev1.Pod, *corev1.Node) {})
		for _, change := range tt.give {
			change(&s.Objects)
		}
		plan := plantest.Compute(t, s)
		r := status.FromPlan(s, plan, status.Options{})
		cause, _, _ := strings.Cut(r.MainCause, " on ")
		assert.Equal(t, tt.want, strings.TrimSpace(string(r.Phase)+" "+cause), tt.name)
		golden.WriteString("# " + tt.name + "\n" + status.DescribeCauses(r, -1))

		s.Objects.Events = append(s.Objects.Events, nil)
		slices.Reverse(s.Objects.Events)
		var explained []status.Problem
		for _, n := range explain.Nodes(s, plan) {
			explained = append(explained, n.Problems...)
		}
		assert.ElementsMatch(t, r.Problems, explained, tt.name)
	}
	plantest.GoldenText(t, "testdata/diagnosis/causes.txt", golden.String())
}

func TestRefusalBeyondTheBurst(t *testing.T) {
	s := newSnapshot(t, func(*corev1.Pod, *corev1.Node) {})
	s.Objects.Nodes, s.Objects.Pods = append(s.Objects.Nodes, plantest.Node("b")), nil
	ownerEvent("FailedCreate: no", time.Hour, 0)(&s.Objects)
	r, err := status.FromSnapshot(s, status.Options{Plan: daemonset.Options{Burst: 1}})
	require.NoError(t, err)
	assert.Equal(t, status.Stalled, r.Phase)
	assert.Equal(t, "CreateRefused on 2 nodes", r.MainCause)
}

// BenchmarkEvents diagnoses 5,000 pods that are not ready. Every event is about one of them.
func BenchmarkEvents(b *testing.B) {
	ds := plantest.DaemonSet("demo/agent")
	s := plantest.Snapshot(ds, ds)
	for i := range 5000 {
		name := fmt.Sprint("n", i)
		pod := plantest.Pod(ds, name, plantest.NotReady())
		pod.UID = types.UID(name)
		s.Objects.Nodes, s.Objects.Pods = append(s.Objects.Nodes, plantest.Node(name)), append(s.Objects.Pods, pod)
	}
	plan := plantest.Compute(b, s)
	for _, events := range []int{0, 10_000, 100_000} {
		for i := len(s.Objects.Events); i < events; i++ {
			pod := s.Objects.Pods[i%5000]
			warning(corev1.ObjectReference{Kind: "Pod", Name: pod.Name, UID: pod.UID}, "Unhealthy: no answer", minute, 0)(&s.Objects)
		}
		b.Run(fmt.Sprint(events), func(b *testing.B) {
			for b.Loop() {
				require.Equal(b, events > 0, status.FromPlan(s, plan, status.Options{}).Problems[4999].Evidence != "")
			}
		})
	}
}
