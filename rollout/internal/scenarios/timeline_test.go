package scenarios_test

import (
	"encoding/json"
	"fmt"
	"maps"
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

const (
	rollsBack = "maxFailed: {pods: 1, deadline: 5m, rollback: true}"
	careful   = "canary: {nodes: 1}, bakeTime: 10m, skipDownNodes: true, " + rollsBack
	// production is the recommended policy. It tolerates only sick nodes in these small clusters.
	production = careful + ", tolerateFailed: 2%, keepSpec: true"
)

// timeline plays a rollout in steps of ten seconds. Its nodes are n00, n01 and so on, and have run the image v1 for a day.
// Kubelets and the program behind a gate answer within one step.
type timeline struct {
	t       *testing.T
	options daemonset.Options
	planner *daemonset.Planner
	nodes   map[string]*corev1.Node
	pods    map[string]*corev1.Pod // by name
	now     time.Time
	serial  int

	status   func(*corev1.Pod) string           // "ready", "crash", "unready", "pending" or a reason to wait with its message
	pull     func(*corev1.Pod) corev1.PodStatus // of pull pods; if it is nil, they succeed
	noPulls  bool                               // whether the API server refuses pull pods
	stuck    string                             // the node whose pods never terminate
	plan     daemonset.Plan                     // the last one
	stalled  []string                           // the messages of all stalled plans
	rollback bool                               // whether a plan has requested one, or has rejected a revision
	insists  bool                               // whether the deploy tool keeps a rejected template; otherwise it returns to v1
}

func rollingUpdate(maxUnavailable, maxSurge intstr.IntOrString) appsv1.DaemonSetUpdateStrategy {
	return appsv1.DaemonSetUpdateStrategy{
		Type:          appsv1.RollingUpdateDaemonSetStrategyType,
		RollingUpdate: &appsv1.RollingUpdateDaemonSet{MaxUnavailable: &maxUnavailable, MaxSurge: &maxSurge},
	}
}

func newTimeline(t *testing.T, nodes, budget int, fields string) *timeline {
	t.Helper()
	l := &timeline{t: t, nodes: map[string]*corev1.Node{}, pods: map[string]*corev1.Pod{}, now: time.Date(2026, 3, 10, 12, 0, 0, 0, time.UTC)}
	l.options.Policy = policy.FromAnnotation(policy.Annotation)
	l.planner = daemonset.NewPlanner(l.options)
	ds := plantest.DaemonSet("demo/agent", plantest.Image("v1"))
	ds.Spec.MinReadySeconds, ds.Spec.UpdateStrategy = 30, rollingUpdate(intstr.FromInt(budget), intstr.FromInt(0))
	ds.Annotations = map[string]string{policy.Annotation: "{" + fields + "}"}
	l.planner.SetDaemonSet(ds)
	for i := range nodes {
		l.join(fmt.Sprintf("n%02d", i))
	}
	l.crashOn(func(string, string) bool { return false })
	l.run(time.Minute)
	l.now = l.now.Add(24 * time.Hour)
	l.requirePhase(rollout.Complete)
	return l
}

func (l *timeline) join(name string) {
	l.nodes[name] = &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name, CreationTimestamp: metav1.NewTime(l.now)}}
	l.setNode(name, corev1.ConditionTrue)
}

func (l *timeline) changeNode(name string, change func(*corev1.Node)) {
	l.nodes[name] = l.nodes[name].DeepCopy()
	change(l.nodes[name])
	l.planner.PutNode(l.nodes[name])
}

func (l *timeline) label(name, key, value string) {
	l.changeNode(name, func(n *corev1.Node) { metav1.SetMetaDataLabel(&n.ObjectMeta, key, value) })
}

// setNode sets the Ready condition of a node.
func (l *timeline) setNode(name string, ready corev1.ConditionStatus) {
	l.changeNode(name, func(n *corev1.Node) {
		n.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: ready, LastTransitionTime: metav1.NewTime(l.now)}}
	})
}

// removeNode also collects the pods of the node.
func (l *timeline) removeNode(name string) {
	delete(l.nodes, name)
	l.planner.RemoveNode(name)
	for _, p := range l.podsOn(name) {
		l.removePod(p.Name)
	}
}

func (l *timeline) podsOn(node string) (pods []*corev1.Pod) {
	for _, name := range slices.Sorted(maps.Keys(l.pods)) {
		if p := l.pods[name]; p.Spec.NodeName == node && p.Labels[daemonset.PullLabel] == "" {
			pods = append(pods, p)
		}
	}
	return pods
}

func (l *timeline) putPod(p *corev1.Pod) {
	l.serial++
	p.ResourceVersion, l.pods[p.Name] = strconv.Itoa(l.serial), p
	l.planner.PutPod(p)
}

func (l *timeline) removePod(name string) {
	delete(l.pods, name)
	l.planner.RemovePod(types.NamespacedName{Namespace: "demo", Name: name})
}

func (l *timeline) edit(change func(*appsv1.DaemonSet)) {
	ds := l.planner.DaemonSet().DeepCopy()
	change(ds)
	ds.Generation++
	l.planner.SetDaemonSet(ds)
}

func (l *timeline) release(image string) {
	l.edit(func(ds *appsv1.DaemonSet) { ds.Spec.Template.Spec.Containers[0].Image = image })
}

func (l *timeline) setPolicy(fields string) {
	l.edit(func(ds *appsv1.DaemonSet) { ds.Annotations[policy.Annotation] = "{" + fields + "}" })
}

func (l *timeline) approve() {
	l.edit(func(ds *appsv1.DaemonSet) { ds.Annotations[policy.ApprovedAnnotation] = l.plan.Rollout.Approval })
}

// crashOn says which pods crash from now on. All others are ready.
func (l *timeline) crashOn(crashes func(node, image string) bool) {
	l.status = func(p *corev1.Pod) string {
		if crashes(p.Spec.NodeName, p.Spec.Containers[0].Image) {
			return "crash"
		}
		return "ready"
	}
}

// sicken makes every version crash on these nodes.
func (l *timeline) sicken(nodes ...string) {
	l.crashOn(func(node, _ string) bool { return slices.Contains(nodes, node) })
	l.run(10 * time.Second)
}

func (l *timeline) run(d time.Duration) {
	l.t.Helper()
	for end := l.now.Add(d); l.now.Before(end); {
		l.now = l.now.Add(10 * time.Second)
		l.runKubelets()
		l.runGate()
		l.sync()
	}
}

// runUntil runs until this many nodes have a pod of v2.
func (l *timeline) runUntil(nodes int) {
	l.t.Helper()
	for steps := 0; len(l.nodesWith("v2")) < nodes; steps++ {
		require.Less(l.t, steps, 500, l.plan.Rollout.String())
		l.run(10 * time.Second)
	}
}

func (l *timeline) runKubelets() {
	for _, name := range slices.Sorted(maps.Keys(l.pods)) {
		p := l.pods[name].DeepCopy()
		node := l.nodes[p.Spec.NodeName]
		switch {
		case node == nil:
			continue
		case rollout.Outage(node) != nil:
			l.setReady(p, corev1.ConditionFalse)
		case p.DeletionTimestamp != nil && node.Name != l.stuck:
			l.removePod(name)
			continue
		case p.Labels[daemonset.PullLabel] != "":
			if p.Status.Phase != corev1.PodFailed {
				p.Status = l.pullStatus(p)
			}
		default:
			l.runContainer(p)
		}
		l.putPod(p)
	}
}

func (l *timeline) pullStatus(p *corev1.Pod) corev1.PodStatus {
	if l.pull == nil {
		return pullDone()
	}
	return l.pull(p)
}

func (l *timeline) runContainer(p *corev1.Pod) {
	spec, ready := p.Spec.Containers[0], corev1.ConditionFalse
	c := corev1.ContainerStatus{Name: spec.Name, ContainerID: spec.Image, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(l.now)}}}
	if old := p.Status.ContainerStatuses; len(old) > 0 {
		if c.RestartCount = old[0].RestartCount; old[0].State.Running != nil && old[0].ContainerID == c.ContainerID {
			c.State = old[0].State
		}
	}
	switch status := l.status(p); status {
	case "ready":
		c.Ready, ready = true, corev1.ConditionTrue
	case "unready":
	case "pending":
		p.Status = corev1.PodStatus{Phase: corev1.PodPending}
		return
	case "crash":
		c.RestartCount, c.State = min(c.RestartCount+3, 9), corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}}
	default:
		reason, message, _ := strings.Cut(status, ": ")
		c.State = corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason, Message: message}}
	}
	p.Status.Phase, p.Status.ContainerStatuses = corev1.PodRunning, []corev1.ContainerStatus{c}
	l.setReady(p, ready)
}

func (l *timeline) setReady(p *corev1.Pod, ready corev1.ConditionStatus) {
	if c := p.Status.Conditions; len(c) == 0 || c[0].Status != ready {
		p.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: ready, LastTransitionTime: metav1.NewTime(l.now)}}
	}
}

// runGate opens the gate "drained" on a request, and releases a node once its pod is ready.
func (l *timeline) runGate() {
	for _, p := range l.pods {
		node := l.nodes[p.Spec.NodeName]
		if health, _ := rollout.HealthOf(p, 0, l.now); p.Labels[rollout.RequestLabel] != "" {
			l.label(node.Name, "drained", p.Labels[rollout.RequestLabel])
		} else if node != nil && node.Labels["drained"] != "" && health == rollout.Available {
			l.changeNode(node.Name, func(n *corev1.Node) { delete(n.Labels, "drained") })
		}
	}
}

// sync plans, compares the Planner with Compute, and applies the plan.
func (l *timeline) sync() {
	l.t.Helper()
	got, err := l.planner.Plan(daemonset.ControllerState{Now: l.now})
	require.NoError(l.t, err)
	l.plan, err = daemonset.Compute(l.planner.Snapshot(), l.options)
	require.NoError(l.t, err)
	require.Equal(l.t, []any{l.plan.Rollout, l.plan.Deletes, l.plan.NextChange}, []any{got.Rollout, got.Deletes, got.NextChange})
	for _, c := range l.plan.Revisions {
		if l.planner.PutRevision(c.Revision); c.Op == daemonset.DeleteRevision {
			l.planner.RemoveRevision(types.NamespacedName{Namespace: "demo", Name: c.Revision.Name})
		}
	}
	l.applyPods()
	if l.plan.Rollout != nil && l.plan.Rollout.Stalled {
		l.stalled = append(l.stalled, l.plan.Rollout.String())
	}
	if l.plan.Rollout != nil && l.plan.Rollback == nil {
		require.NotContains(l.t, l.plan.Rollout.Message, "The template returns")
	}
	if l.plan.Rollback != nil || l.plan.Rollout.IsRejected() && !l.insists {
		l.rollback = true
		l.release("v1")
	}
}

func (l *timeline) applyPods() {
	create := func(p *corev1.Pod, node string) {
		p.UID, p.CreationTimestamp, p.Spec.NodeName = types.UID(strconv.Itoa(l.serial)), metav1.NewTime(l.now), node
		l.putPod(p)
	}
	for _, c := range l.plan.Creates {
		p := l.plan.Pod(c).DeepCopy()
		p.Name = fmt.Sprintf("agent-%05d", l.serial)
		create(p, c.Node)
	}
	for _, pull := range l.plan.Pulls {
		if !l.noPulls {
			create(pull.Pod.DeepCopy(), pull.Node)
		}
	}
	for _, d := range l.plan.Deletes {
		p := l.pods[d.Pod.Name].DeepCopy()
		p.DeletionTimestamp = &metav1.Time{Time: l.now}
		l.putPod(p)
	}
	for _, r := range l.plan.Requests {
		l.patch(r.Pod.Name, r.Patch)
	}
	for _, u := range l.plan.Updates {
		l.patch(u.Pod.Name, u.Patch)
	}
}

func (l *timeline) patch(name string, patch []byte) {
	text, err := json.Marshal(l.pods[name])
	require.NoError(l.t, err)
	text, err = strategicpatch.StrategicMergePatch(text, patch, &corev1.Pod{})
	require.NoError(l.t, err)
	var p corev1.Pod
	require.NoError(l.t, json.Unmarshal(text, &p))
	l.putPod(&p)
}

// nodesWith returns the nodes with a pod of this image that is not terminating.
func (l *timeline) nodesWith(image string) (nodes []string) {
	for _, name := range slices.Sorted(maps.Keys(l.nodes)) {
		if slices.ContainsFunc(l.podsOn(name), func(p *corev1.Pod) bool { return p.Spec.Containers[0].Image == image && p.DeletionTimestamp == nil }) {
			nodes = append(nodes, name)
		}
	}
	return nodes
}

// requirePhase plans once more. It checks the phase, and that the message contains the texts.
func (l *timeline) requirePhase(phase rollout.Phase, texts ...string) {
	l.t.Helper()
	l.sync()
	require.Equal(l.t, phase, l.plan.Rollout.Phase, l.plan.Rollout.String())
	for _, text := range texts {
		require.Contains(l.t, l.plan.Rollout.Message, text)
	}
}

// requireUnattended checks that the update has ended without ever asking for help. leftOut is a text such as "Sick=n01,n02".
func (l *timeline) requireUnattended(leftOut string) {
	l.t.Helper()
	require.Empty(l.t, l.stalled)
	l.requirePhase(rollout.Complete)
	require.Equal(l.t, l.plan.Revision.Hash, l.plan.Rollout.Stable)
	var groups []string
	for _, g := range l.plan.Rollout.LeftOutBy {
		groups = append(groups, string(g.Reason)+"="+strings.Join(g.Nodes, ","))
		require.Contains(l.t, l.plan.Rollout.Message, strings.Join(g.Nodes, ", ")+" ("+string(g.Reason))
	}
	require.Equal(l.t, leftOut, strings.Join(groups, " "))
}
