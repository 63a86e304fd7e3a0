package scenarios_test

import (
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/apimachinery/pkg/util/strategicpatch"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// rig is a cluster with the nodes a to d and a budget of 1. The pods of node a are "a" and "pull a".
type rig struct {
	t       *testing.T
	options daemonset.Options
	planner *daemonset.Planner
	pods    map[string]*corev1.Pod
	now     time.Time
	version int
	plan    daemonset.Plan // the last one
}

type podTemplate = corev1.PodTemplateSpec

func newRig(t *testing.T, text string, changes ...func(*podTemplate)) *rig {
	t.Helper()
	r := &rig{t: t, pods: map[string]*corev1.Pod{}, now: time.Date(2026, 3, 10, 12, 0, 0, 0, time.UTC)}
	r.options.Policy = policy.FromAnnotation(policy.Annotation)
	r.planner = daemonset.NewPlanner(r.options)
	ds, always := plantest.DaemonSet("demo/agent"), corev1.ContainerRestartPolicyAlways
	ds.Annotations, ds.Spec.UpdateStrategy = map[string]string{policy.Annotation: text}, rollingUpdate(intstr.FromInt(1), intstr.FromInt(0))
	ds.Spec.Template.Spec.InitContainers = []corev1.Container{{Name: "init", Image: "tool:1"}, {Name: "side", Image: "tool:1", RestartPolicy: &always}}
	ds.Spec.Template.Spec.Containers = []corev1.Container{{Name: "agent", Image: "agent:1"}, {Name: "log", Image: "tool:1"}}
	for _, change := range changes {
		change(&ds.Spec.Template)
	}
	r.planner.SetDaemonSet(ds)
	for _, name := range []string{"a", "b", "c", "d"} {
		r.label(name, nil)
	}
	r.expect("create a, create b, create c, create d")
	r.now = r.now.Add(time.Hour)
	r.expect("")
	return r
}

func (r *rig) label(node string, labels map[string]string) {
	r.planner.PutNode(&corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: node, Labels: labels}})
}

func (r *rig) edit(change func(*appsv1.DaemonSet)) {
	ds := r.planner.DaemonSet().DeepCopy()
	change(ds)
	ds.Generation++
	r.planner.SetDaemonSet(ds)
}

func (r *rig) setPolicy(text string) {
	r.edit(func(ds *appsv1.DaemonSet) { ds.Annotations[policy.Annotation] = text })
}

func (r *rig) release(image string) {
	r.edit(func(ds *appsv1.DaemonSet) { ds.Spec.Template.Spec.Containers[0].Image = image })
}

func (r *rig) change(key string, change func(*corev1.Pod)) {
	p := r.pods[key].DeepCopy()
	change(p)
	r.version++
	p.ResourceVersion, r.pods[key] = strconv.Itoa(r.version), p
	r.planner.PutPod(p)
}

func (r *rig) create(key string, p *corev1.Pod) {
	p.UID, p.CreationTimestamp, p.Generation, r.pods[key] = types.UID(strconv.Itoa(r.version)), metav1.NewTime(r.now), 1, p
	r.change(key, func(*corev1.Pod) {})
}

func (r *rig) remove(key string) {
	r.planner.RemovePod(types.NamespacedName{Namespace: "demo", Name: r.pods[key].Name})
	delete(r.pods, key)
}

func (r *rig) patch(key string, patch []byte) {
	r.change(key, func(p *corev1.Pod) {
		require.Contains(r.t, string(patch), `"resourceVersion":"`+p.ResourceVersion+`","uid":"`+string(p.UID)+`"`)
		text, err := json.Marshal(p)
		require.NoError(r.t, err)
		text, err = strategicpatch.StrategicMergePatch(text, patch, p)
		require.NoError(r.t, err)
		*p = corev1.Pod{}
		require.NoError(r.t, json.Unmarshal(text, p))
		p.Generation += int64(strings.Count(string(patch), `"spec":`))
	})
}

func (r *rig) running(containers []corev1.Container) (list []corev1.ContainerStatus) {
	for _, c := range containers {
		list = append(list, corev1.ContainerStatus{
			Name: c.Name, ContainerID: c.Name + c.Image, Image: "another-tag", ImageID: "one-digest", Ready: true,
			State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(r.now)}},
		})
	}
	return list
}

// start runs the images of the spec, and does not change the Ready condition.
func (r *rig) start(p *corev1.Pod) {
	p.Status.InitContainerStatuses, p.Status.ContainerStatuses = r.running(p.Spec.InitContainers), r.running(p.Spec.Containers)
}

func crashPod(p *corev1.Pod) {
	p.Status.Conditions[0].Status, p.Status.ContainerStatuses[0].RestartCount = corev1.ConditionFalse, 9
}

func (r *rig) expect(writes string) {
	r.t.Helper()
	require.Equal(r.t, writes, r.step(), daemonset.Describe(r.plan))
}

// step plans, compares the Planner with Compute, and applies the plan. New daemon pods are ready at once. It returns the writes.
func (r *rig) step() string {
	r.t.Helper()
	r.now = r.now.Add(time.Second)
	got, err := r.planner.Plan(daemonset.ControllerState{Now: r.now})
	require.NoError(r.t, err)
	r.plan, err = daemonset.Compute(r.planner.Snapshot(), r.options)
	require.NoError(r.t, err)
	parts := func(p daemonset.Plan) []any {
		return []any{p.Creates, p.Deletes, p.Pulls, p.Requests, p.Updates, p.Revisions, p.Rollout, p.Status, p.NextChange}
	}
	require.Equal(r.t, parts(r.plan), parts(got))
	require.Empty(r.t, r.plan.Claims)
	return strings.Join(slices.Concat(r.applyUsual(), r.applyMethods()), ", ")
}

func (r *rig) applyUsual() (writes []string) {
	for _, c := range r.plan.Revisions {
		r.planner.PutRevision(c.Revision)
	}
	for _, c := range r.plan.Creates {
		p := r.plan.Pod(c).DeepCopy()
		p.Name, p.Spec.NodeName, p.Status.Phase = "agent-"+c.Node, c.Node, corev1.PodRunning
		p.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue, LastTransitionTime: metav1.NewTime(r.now)}}
		r.start(p)
		r.create(c.Node, p)
		writes = append(writes, "create "+c.Node)
	}
	for _, d := range r.plan.Deletes {
		if d.Reason == daemonset.PullEnded {
			d.Node = "pull " + d.Node
		}
		require.Equal(r.t, r.pods[d.Node].UID, d.Pod.UID)
		r.remove(d.Node)
		writes = append(writes, "delete "+d.Node)
	}
	return writes
}

func (r *rig) applyMethods() (writes []string) {
	for _, p := range r.plan.Pulls {
		r.create("pull "+p.Node, p.Pod.DeepCopy())
		writes = append(writes, "pull "+p.Node)
	}
	for _, q := range r.plan.Requests {
		r.patch(q.Node, q.Patch)
		require.Equal(r.t, q.Token, r.pods[q.Node].Labels[rollout.RequestLabel])
		writes = append(writes, map[bool]string{true: "withdraw ", false: "request "}[q.Token == ""]+q.Node)
	}
	for _, u := range r.plan.Updates {
		r.patch(u.Node, u.Patch)
		writes = append(writes, "patch "+u.Node)
	}
	return writes
}

func (r *rig) expectPhase(writes string, phase rollout.Phase) {
	r.t.Helper()
	r.expect(writes)
	require.Equal(r.t, phase, r.plan.Rollout.Phase)
}

func (r *rig) open(node string) {
	r.label(node, map[string]string{"drained": r.pods[node].Labels[rollout.RequestLabel]})
}

func (r *rig) verdict(node, label string) {
	r.change(node, func(p *corev1.Pod) { p.Labels[label] = r.plan.Revision.Hash })
}

// rigCase is something that happens, and the writes of the next plan.
type rigCase struct {
	name   string
	happen func(*rig)
	writes string
}

func runRigCases(t *testing.T, text string, prepare func(*rig), cases []rigCase) {
	t.Helper()
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			r := newRig(t, text)
			r.release("agent:2")
			prepare(r)
			c.happen(r)
			r.expect(c.writes)
		})
	}
}
