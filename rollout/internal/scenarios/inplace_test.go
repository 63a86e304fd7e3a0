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
	never, same, nothing := corev1.ContainerRestartPolicyNever, func(*podTemplate) {}, func(*rig) {}
	template := func(change func(*podTemplate)) func(*rig) {
		return func(r *rig) { r.edit(func(ds *appsv1.DaemonSet) { change(&ds.Spec.Template) }) }
	}
	pod := func(change func(*corev1.Pod)) func(*rig) { return func(r *rig) { r.change("a", change) } }
	relabel := template(func(p *podTemplate) { p.Labels["v"] = "2" })
	reads := func(p *podTemplate) {
		p.Spec.Containers[1].Env = []corev1.EnvVar{{Name: "V", ValueFrom: &corev1.EnvVarSource{FieldRef: &corev1.ObjectFieldSelector{FieldPath: "metadata.labels['v']"}}}}
	}
	for _, c := range []struct {
		want   string
		before func(*podTemplate)
		happen func(*rig)
	}{
		{"pull, patch", same, relabel},
		{"pull, patch", reads, nothing},
		{"pull, replace (ReadsChangedLabel)", reads, relabel},
		{"pull, replace (NotOnlyImages)", same, template(reads)},
		{"pull, replace (NotOnlyImages)", same, template(func(p *podTemplate) { p.Annotations = map[string]string{"restartedAt": "now"} })},
		{"replace (NotOnlyImages)", same, func(r *rig) { r.release("agent:1"); relabel(r) }},
		{"pull, replace (InitImageChanged)", same, template(func(p *podTemplate) { p.Spec.InitContainers[0].Image = "tool:2" })},
		{"pull, replace (NeedsNewPod)", func(p *podTemplate) { p.Spec.Containers[0].RestartPolicy = &never }, nothing},
		{"pull, replace (NeedsNewPod)", func(p *podTemplate) { p.Spec.ReadinessGates = []corev1.PodReadinessGate{{ConditionType: "x"}} }, nothing},
		{"pull, replace (NeedsNewPod)", same, func(r *rig) { r.options.CustomizePod = func(*corev1.Node, *corev1.PodTemplateSpec) {} }},
		{"pull, replace (PodDiffers)", same, pod(func(p *corev1.Pod) { p.Spec.Containers[0].Image = "mirror/agent:1" })},
		{"pull, replace (PodDiffers)", same, pod(func(p *corev1.Pod) { p.Status.ContainerStatuses[0].ContainerID = "" })},
		{"pull, replace (RevisionUnknown)", same, pod(func(p *corev1.Pod) { p.Labels[appsv1.ControllerRevisionHashLabelKey] = "gone" })},
		{"replace (PodNotReady)", same, pod(crashPod)},
		{"replace (Misscheduled)", same, func(r *rig) {
			n := r.planner.Node("a").DeepCopy()
			n.Spec.Taints = []corev1.Taint{{Key: "x", Effect: corev1.TaintEffectNoSchedule}}
			r.planner.PutNode(n)
		}},
	} {
		t.Run(c.want, func(t *testing.T) {
			r := newRig(t, "inPlace: true", c.before)
			r.release("agent:2")
			c.happen(r)
			plan, err := daemonset.Compute(r.planner.Snapshot(), r.options)
			require.NoError(t, err)
			require.Equal(t, c.want, plan.Nodes[0].Method.String())
		})
	}
}

func (r *rig) patchFirst() {
	r.change("a", func(p *corev1.Pod) { p.Status.ContainerStatuses[0].RestartCount = 5 })
	r.expect("pull a")
	r.change("pull a", r.start)
	r.expect("patch a")
	r.expect("delete pull a")
}

func TestMethodPatch(t *testing.T) {
	r := newRig(t, "inPlace: true", func(p *podTemplate) { p.Labels["old"] = "1" })
	r.verdict("a", rollout.PassedLabel)
	r.change("a", func(p *corev1.Pod) { p.Labels["foreign"] = "1" })
	want := r.pods["a"].Spec.DeepCopy()
	want.Containers[0].Image, want.InitContainers[1].Image = "agent:2", "tool:2"
	r.release("agent:2")
	r.edit(func(ds *appsv1.DaemonSet) {
		ds.Spec.Template.Labels, ds.Spec.Template.Spec.InitContainers[1].Image = map[string]string{"app": "agent", "new": "1"}, "tool:2"
	})
	r.patchFirst()
	require.Equal(t, *want, r.pods["a"].Spec)
	require.Equal(t, map[string]string{"app": "agent", "new": "1", "foreign": "1", "controller-revision-hash": r.plan.Revision.Hash}, r.pods["a"].Labels)
	r.change("a", func(p *corev1.Pod) { p.Status.ContainerStatuses = r.running(p.Spec.Containers) })
	r.expect("") // the sidecar still has its old ID
	r.change("a", r.start)
	r.expect("pull b")
}

func TestMethodAfterPatch(t *testing.T) {
	const failures = "{inPlace: true, maxFailed: {pods: 1, deadline: 5m}}"
	restarts := func(n int32, writes string, phase rollout.Phase) func(*rig) {
		return func(r *rig) {
			r.change("a", func(p *corev1.Pod) { r.start(p); p.Status.ContainerStatuses[0].RestartCount = n })
			r.expectPhase(writes, phase)
		}
	}
	waitsAMinute := func(r *rig) {
		r.now = r.now.Add(2 * time.Minute)
		r.change("a", r.start)
		r.now = r.now.Add(58 * time.Second)
		r.expect("")
		r.now = r.now.Add(time.Second)
	}
	runRigCases(t, failures, (*rig).patchFirst, []rigCase{
		{"the old container looks ready", func(r *rig) { require.EqualValues(r.t, 3, r.plan.Status.NumberAvailable) }, ""},
		{"a removed policy", func(r *rig) { r.setPolicy("") }, ""},
		{"a new ID with the same digest", func(r *rig) { r.change("a", r.start) }, "pull b"},
		{"not ready", func(r *rig) {
			r.change("a", func(p *corev1.Pod) { r.start(p); p.Status.ContainerStatuses[0].Ready = false })
		}, ""},
		{"an undo", func(r *rig) { r.release("agent:1") }, "delete a"},
		{"the deadline", func(r *rig) {
			r.expectPhase("", "Updating")
			r.now = r.now.Add(5 * time.Minute)
			r.expectPhase("", "TooManyFailed")
		}, ""},
		{"one crash", restarts(7, "pull b", "Updating"), ""},
		{"two crashes", restarts(8, "", "TooManyFailed"), ""},
		{"bakeTime", func(r *rig) { r.setPolicy("{inPlace: true, steps: [1], bakeTime: 1m}"); waitsAMinute(r) }, "pull b"},
		{"minReadySeconds", func(r *rig) { r.edit(func(ds *appsv1.DaemonSet) { ds.Spec.MinReadySeconds = 60 }); waitsAMinute(r) }, "pull b"},
	})
}
