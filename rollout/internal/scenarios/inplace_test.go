package scenarios_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/rollout"
)

func TestMethodReasonsToReplace(t *testing.T) {
	never, same, nothing := corev1.ContainerRestartPolicyNever, func(*podTemplate) {}, func(*timeline) {}
	template := func(change func(*podTemplate)) func(*timeline) {
		return func(l *timeline) { l.edit(func(ds *appsv1.DaemonSet) { change(&ds.Spec.Template) }) }
	}
	pod := func(change func(*corev1.Pod)) func(*timeline) {
		return func(l *timeline) { l.changePodOn("a", change) }
	}
	relabel := template(func(p *podTemplate) { p.Labels["v"] = "2" })
	reads := func(p *podTemplate) {
		p.Spec.Containers[1].Env = []corev1.EnvVar{{Name: "V", ValueFrom: &corev1.EnvVarSource{FieldRef: &corev1.ObjectFieldSelector{FieldPath: "metadata.labels['v']"}}}}
	}
	for _, c := range []struct {
		want   string
		before func(*podTemplate)
		happen func(*timeline)
	}{
		{"pull, patch", same, relabel},
		{"pull, patch", reads, nothing},
		{"pull, replace (ReadsChangedLabel)", reads, relabel},
		{"pull, replace (NotOnlyImages)", same, template(reads)},
		{"pull, replace (NotOnlyImages)", same, template(func(p *podTemplate) { p.Annotations = map[string]string{"restartedAt": "now"} })},
		{"replace (NotOnlyImages)", same, func(l *timeline) { l.release("agent:1"); relabel(l) }},
		{"pull, replace (InitImageChanged)", same, template(func(p *podTemplate) { p.Spec.InitContainers[0].Image = "tool:2" })},
		{"pull, replace (NeedsNewPod)", func(p *podTemplate) { p.Spec.Containers[0].RestartPolicy = &never }, nothing},
		{"pull, replace (NeedsNewPod)", func(p *podTemplate) { p.Spec.ReadinessGates = []corev1.PodReadinessGate{{ConditionType: "x"}} }, nothing},
		{"pull, replace (NeedsNewPod)", same, func(l *timeline) { l.options.CustomizePod = func(*corev1.Node, *corev1.PodTemplateSpec) {} }},
		{"pull, replace (PodDiffers)", same, pod(func(p *corev1.Pod) { p.Spec.Containers[0].Image = "mirror/agent:1" })},
		{"pull, replace (PodDiffers)", same, pod(func(p *corev1.Pod) { p.Status.ContainerStatuses[0].ContainerID = "" })},
		{"pull, replace (RevisionUnknown)", same, pod(func(p *corev1.Pod) { p.Labels[appsv1.ControllerRevisionHashLabelKey] = "gone" })},
		{"replace (PodNotReady)", same, pod(crashPod)},
		{"replace (Misscheduled)", same, func(l *timeline) {
			n := l.planner.Node("a").DeepCopy()
			n.Spec.Taints = []corev1.Taint{{Key: "x", Effect: corev1.TaintEffectNoSchedule}}
			l.planner.PutNode(n)
		}},
	} {
		t.Run(c.want, func(t *testing.T) {
			l := withSidecars(t, "inPlace: true", c.before)
			l.release("agent:2")
			c.happen(l)
			plan, err := daemonset.Compute(l.planner.Snapshot(), l.options)
			require.NoError(t, err)
			require.Equal(t, c.want, plan.Nodes[0].Method.String())
		})
	}
}

func (l *timeline) patchFirst() {
	l.changePodOn("a", func(p *corev1.Pod) { p.Status.ContainerStatuses[0].RestartCount = 5 })
	l.expect("pull a")
	l.changePodOn("pull a", l.startContainers)
	l.expect("patch a")
	l.expect("delete pull a")
}

func TestMethodPatch(t *testing.T) {
	l := withSidecars(t, "inPlace: true", func(p *podTemplate) { p.Labels["old"] = "1" })
	l.giveVerdict("a", rollout.PassedLabel)
	l.changePodOn("a", func(p *corev1.Pod) { p.Labels["foreign"] = "1" })
	want := l.pod("a").Spec.DeepCopy()
	want.Containers[0].Image, want.InitContainers[1].Image = "agent:2", "tool:2"
	l.release("agent:2")
	l.edit(func(ds *appsv1.DaemonSet) {
		ds.Spec.Template.Labels, ds.Spec.Template.Spec.InitContainers[1].Image = map[string]string{"app": "agent", "new": "1"}, "tool:2"
	})
	l.patchFirst()
	require.Equal(t, *want, l.pod("a").Spec)
	require.Equal(t, map[string]string{"app": "agent", "new": "1", "foreign": "1", "controller-revision-hash": l.plan.Revision.Hash}, l.pod("a").Labels)
	l.changePodOn("a", func(p *corev1.Pod) { p.Status.ContainerStatuses = l.running(p.Spec.Containers) })
	l.expect("") // the sidecar still has its old ID
	l.changePodOn("a", l.startContainers)
	l.expect("pull b")
}

func TestMethodAfterPatch(t *testing.T) {
	const failures = "inPlace: true, maxFailed: {pods: 1, deadline: 5m}"
	restarts := func(n int32, writes string, phase rollout.Phase) func(*timeline) {
		return func(l *timeline) {
			l.changePodOn("a", func(p *corev1.Pod) { l.startContainers(p); p.Status.ContainerStatuses[0].RestartCount = n })
			l.expectPhase(writes, phase)
		}
	}
	waitsAMinute := func(l *timeline) {
		l.now = l.now.Add(2 * time.Minute)
		l.changePodOn("a", l.startContainers)
		l.now = l.now.Add(58 * time.Second)
		l.expect("")
		l.now = l.now.Add(time.Second)
	}
	runMethodCases(t, failures, (*timeline).patchFirst, []methodCase{
		{"the old container looks ready", func(l *timeline) { require.EqualValues(l.t, 3, l.plan.Status.NumberAvailable) }, ""},
		{"a removed policy", func(l *timeline) { l.setPolicy("") }, ""},
		{"a new ID with the same digest", func(l *timeline) { l.changePodOn("a", l.startContainers) }, "pull b"},
		{"not ready", func(l *timeline) {
			l.changePodOn("a", func(p *corev1.Pod) { l.startContainers(p); p.Status.ContainerStatuses[0].Ready = false })
		}, ""},
		{"an undo", func(l *timeline) { l.release("agent:1") }, "delete a"},
		{"the deadline", func(l *timeline) {
			l.expectPhase("", "Updating")
			l.now = l.now.Add(5 * time.Minute)
			l.expectPhase("", "TooManyFailed")
		}, ""},
		{"one crash", restarts(7, "pull b", "Updating"), ""},
		{"two crashes", restarts(8, "", "TooManyFailed"), ""},
		{"bakeTime", func(l *timeline) { l.setPolicy("inPlace: true, steps: [1], bakeTime: 1m"); waitsAMinute(l) }, "pull b"},
		{"minReadySeconds", func(l *timeline) {
			l.edit(func(ds *appsv1.DaemonSet) { ds.Spec.MinReadySeconds = 60 })
			waitsAMinute(l)
		}, "pull b"},
	})
}
