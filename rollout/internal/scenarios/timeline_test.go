package scenarios_test

import (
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
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"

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

// timeline plays a rollout with a Planner. A test says what each pod does, and when. Kubelets and the program behind a gate
// answer within a step of ten seconds. They are in timeline_nodes_test.go, and the controller is in timeline_sync_test.go.
type timeline struct {
	t       *testing.T
	options daemonset.Options
	planner *daemonset.Planner
	nodes   map[string]*corev1.Node
	pods    map[string]*corev1.Pod // by name
	now     time.Time
	serial  int  // the last resource version
	changed bool // whether the controller must plan again

	status        func(*corev1.Pod) string              // see runContainer
	pull          func(*corev1.Pod) corev1.PodStatus    // of pull pods
	noPods        bool                                  // whether the API server refuses the pods of the DaemonSet
	refuses       func(node string, p *corev1.Pod) bool // whether it refuses single ones; usually nil
	noPulls       bool                                  // whether it refuses pull pods
	stuck         string                                // the node whose pods never terminate
	gateIsDown    bool                                  // whether the program behind the gate does nothing
	keepsRejected bool                                  // whether the deploy tool keeps a rejected template; otherwise it returns to v1

	plan     daemonset.Plan     // the last one
	planned  daemonset.Snapshot // its input
	writes   []write            // of all plans
	stalled  []string           // the messages of all stalled plans
	rollback bool               // whether a plan has requested one, or has rejected a revision
}

func rollingUpdate(maxUnavailable, maxSurge intstr.IntOrString) appsv1.DaemonSetUpdateStrategy {
	return appsv1.DaemonSetUpdateStrategy{
		Type:          appsv1.RollingUpdateDaemonSetStrategyType,
		RollingUpdate: &appsv1.RollingUpdateDaemonSet{MaxUnavailable: &maxUnavailable, MaxSurge: &maxSurge},
	}
}

// newTimeline returns a cluster with the nodes n00, n01 and so on, which have run the image v1 for a day.
func newTimeline(t *testing.T, nodes, budget int, fields string) *timeline {
	t.Helper()
	ds := plantest.DaemonSet("demo/agent", plantest.Image("v1"), plantest.Policy("{"+fields+"}"))
	ds.Spec.MinReadySeconds, ds.Spec.UpdateStrategy = 30, rollingUpdate(intstr.FromInt(budget), intstr.FromInt(0))
	l := install(t, ds, daemonset.Options{}, numberedNodes(nodes))
	l.runForADay()
	l.requirePhase(rollout.Complete)
	return l
}

// install returns a cluster in which the DaemonSet has no pods yet. The policy is that of the annotations.
func install(t *testing.T, ds *appsv1.DaemonSet, o daemonset.Options, nodes []string) *timeline {
	t.Helper()
	o.Policy = cachedPolicy()
	l := &timeline{
		t: t, options: o, planner: daemonset.NewPlanner(o), nodes: map[string]*corev1.Node{}, pods: map[string]*corev1.Pod{},
		now:    time.Date(2026, 3, 10, 12, 0, 0, 0, time.UTC),
		status: func(*corev1.Pod) string { return "ready" },
		pull:   func(*corev1.Pod) corev1.PodStatus { return pullDone() },
	}
	l.planner.SetDaemonSet(ds)
	for _, name := range nodes {
		l.join(name)
	}
	return l
}

func numberedNodes(nodes int) (names []string) {
	for i := range nodes {
		names = append(names, fmt.Sprintf("n%02d", i))
	}
	return names
}

func (l *timeline) runForADay() {
	l.run(time.Minute)
	l.now = l.now.Add(24 * time.Hour)
}

func (l *timeline) join(name string) {
	l.nodes[name] = &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name, CreationTimestamp: metav1.NewTime(l.now)}}
	l.nodes[name].Status.Allocatable = corev1.ResourceList{corev1.ResourcePods: resource.MustParse("110")}
	l.setNode(name, corev1.ConditionTrue)
}

func (l *timeline) changeNode(name string, change func(*corev1.Node)) {
	l.nodes[name] = l.nodes[name].DeepCopy()
	change(l.nodes[name])
	l.planner.PutNode(l.nodes[name])
	l.changed = true
}

func (l *timeline) label(name, key, value string) {
	l.changeNode(name, func(n *corev1.Node) { metav1.SetMetaDataLabel(&n.ObjectMeta, key, value) })
}

// endGate removes the label of the gate, as its program does after the update of a node.
func (l *timeline) endGate(name string) {
	l.changeNode(name, func(n *corev1.Node) { delete(n.Labels, "drained") })
}

// setNode sets the Ready condition of a node.
func (l *timeline) setNode(name string, ready corev1.ConditionStatus) {
	l.changeNode(name, func(n *corev1.Node) {
		n.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: ready, LastTransitionTime: metav1.NewTime(l.now)}}
	})
}

// removeNode also deletes the pods of the node.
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
	l.changed = true
}

func (l *timeline) changePod(p *corev1.Pod, change func(*corev1.Pod)) {
	p = p.DeepCopy()
	change(p)
	l.putPod(p)
}

func (l *timeline) removePod(name string) {
	delete(l.pods, name)
	l.planner.RemovePod(types.NamespacedName{Namespace: "demo", Name: name})
	l.changed = true
}

func (l *timeline) removeRevision(name string) {
	l.planner.RemoveRevision(types.NamespacedName{Namespace: "demo", Name: name})
}

func (l *timeline) edit(change func(*appsv1.DaemonSet)) {
	ds := l.planner.DaemonSet().DeepCopy()
	change(ds)
	ds.Generation++
	l.planner.SetDaemonSet(ds)
	l.changed = true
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

// run lets time pass. As a controller does, it plans after each change and at the times that the last plan has named. It also plans
// once a minute, to check that nothing else would have changed a plan.
func (l *timeline) run(d time.Duration) {
	l.t.Helper()
	l.changed = true // a test can have changed the Planner directly
	for end := l.now.Add(d); l.now.Before(end); {
		l.step()
		if l.changed || l.isDue() {
			l.sync()
		} else if l.now.Second() == 0 {
			l.requireSamePlan()
		}
	}
}

// step lets ten seconds pass without a controller.
func (l *timeline) step() {
	l.now = l.now.Add(10 * time.Second)
	l.runKubelets()
	l.runGate()
	if l.options.Steer {
		l.runStockController()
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

// annotate removes the annotation if the value is empty.
func (l *timeline) annotate(key, value string) {
	ds := l.planner.DaemonSet().DeepCopy()
	if ds.Annotations[key] = value; value == "" {
		delete(ds.Annotations, key)
	}
	l.planner.SetDaemonSet(ds)
	l.changed = true
}

func (l *timeline) editRevision(hash string, change func(*appsv1.ControllerRevision)) {
	for _, r := range l.planner.Snapshot().Objects.Revisions {
		if r = r.DeepCopy(); r.Labels[appsv1.ControllerRevisionHashLabelKey] == hash {
			change(r)
			l.planner.PutRevision(r)
		}
	}
}

func (l *timeline) snapshotNow() daemonset.Snapshot {
	s := l.planner.Snapshot()
	s.Now = l.now
	return s
}

// cachedPolicy returns policy.FromAnnotation, except that it parses each valid text only once.
func cachedPolicy() func(*appsv1.DaemonSet) (rollout.Policy, error) {
	specs := map[string]policy.Spec{}
	return func(ds *appsv1.DaemonSet) (rollout.Policy, error) {
		text := ds.Annotations[policy.Annotation]
		if spec, ok := specs[text]; ok {
			if p, err := spec.Policy(ds); err == nil {
				return p, nil
			}
		} else if parsed, err := policy.Parse([]byte(text)); err == nil {
			specs[text] = parsed
		}
		return policy.FromAnnotation(policy.Annotation)(ds)
	}
}
