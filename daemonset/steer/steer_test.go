package steer_test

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
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// snapshot has the nodes a, b, c and so on. Each letter describes the pod on one node:
//
//   - o is an outdated pod that is available, and O one that is not.
//   - n is an updated pod that is available, N one that is not, and m one that has just become available.
//   - t is an outdated pod that terminates, and f one that failed.
//   - d is an outdated pod on a dead node, and k one on a node that got a taint.
//   - A hyphen means no pod.
func snapshot(pods, maxUnavailable string) daemonset.Snapshot {
	onDelete := func(ds *appsv1.DaemonSet) {
		ds.Spec.UpdateStrategy.Type = appsv1.OnDeleteDaemonSetStrategyType
		ds.Status.ObservedGeneration = ds.Generation
	}
	v1 := plantest.DaemonSet("demo/agent", plantest.Image("agent:v1"), plantest.MaxUnavailable(maxUnavailable), onDelete)
	v2 := plantest.DaemonSet("demo/agent", plantest.Image("agent:v2"), plantest.MaxUnavailable(maxUnavailable), onDelete)
	objects := []runtime.Object{v1, v2}
	for i, state := range pods {
		name := string(rune('a' + i))
		node := plantest.Node(name, plantest.Zone(fmt.Sprint("z", i%2)))
		switch state {
		case 'o':
			objects = append(objects, plantest.Pod(v1, name))
		case 'n':
			objects = append(objects, plantest.Pod(v2, name, plantest.ReadyFor(time.Minute)))
		case 'O':
			objects = append(objects, plantest.Pod(v1, name, plantest.NotReady()))
		case 'm':
			objects = append(objects, plantest.Pod(v2, name, plantest.ReadyFor(time.Second)))
		case 'N':
			objects = append(objects, plantest.Pod(v2, name, plantest.NotReady()))
		case 'f':
			failed := plantest.Pod(v1, name)
			failed.Status.Phase = corev1.PodFailed
			objects = append(objects, failed)
		case 't':
			objects = append(objects, plantest.Pod(v1, name, plantest.Terminating()))
		case 'd':
			node = plantest.Node(name, plantest.Unreachable())
			objects = append(objects, plantest.Pod(v1, name, plantest.NotReady()))
		case 'k':
			node = plantest.Node(name, plantest.Taint("dedicated=db:NoSchedule"))
			objects = append(objects, plantest.Pod(v1, name))
		}
		objects = append(objects, node)
	}
	return plantest.Snapshot(v2, objects...)
}

func withAnnotations(s daemonset.Snapshot, keysAndValues ...string) daemonset.Snapshot {
	for i := 0; i < len(keysAndValues); i += 2 {
		metav1.SetMetaDataAnnotation(&s.Objects.DaemonSet.ObjectMeta, keysAndValues[i], keysAndValues[i+1])
	}
	return s
}

// next returns the decision, and the nodes whose pods it deletes. It also merges the conditions into the status.
func next(t *testing.T, s daemonset.Snapshot, program string) (d steer.Decision, deletes string) {
	t.Helper()
	ds := s.Objects.DaemonSet
	d, err := steer.Next(s, steer.Options{Plan: daemonset.Options{Policy: policy.FromAnnotation(policy.Annotation)}, Program: program})
	require.NoError(t, err)
	for _, del := range d.Plan.Deletes {
		deletes += del.Node
	}
	withConditions(ds, d.Conditions)
	return d, deletes
}

// withConditions merges conditions by type, as the API server does.
func withConditions(ds *appsv1.DaemonSet, conditions []appsv1.DaemonSetCondition) *appsv1.DaemonSet {
	for _, c := range conditions {
		isOld := func(old appsv1.DaemonSetCondition) bool { return old.Type == c.Type }
		ds.Status.Conditions = append(slices.DeleteFunc(slices.Clone(ds.Status.Conditions), isOld), c)
	}
	return ds
}

// conditionsOf returns the conditions that are true, with their reasons.
func conditionsOf(ds *appsv1.DaemonSet) string {
	var list []string
	for _, c := range ds.Status.Conditions {
		if c.Status == corev1.ConditionTrue {
			list = append(list, string(c.Type)+"="+c.Reason)
		}
	}
	slices.Sort(list)
	return strings.Join(list, " ")
}

func TestNext(t *testing.T) {
	tests := []struct {
		name           string
		pods           string
		maxUnavailable string
		policy         string
		want           string
		phase          steer.Phase
	}{
		{"one node at a time", "oooo", "1", "", "a", steer.Updating},
		{"a node without a pod uses the budget", "-ooo", "1", "", "", steer.Updating},
		{"a terminating pod uses the budget", "tooo", "2", "", "b", steer.Updating},
		{"an updated pod that is not ready uses the budget", "Nooo", "1", "", "", steer.Updating},
		{"broken pods need no budget", "OOoo", "1", "", "ab", steer.Updating},
		{"dead nodes are left out", "dooo", "1", "skipDownNodes: true", "b", steer.Updating},
		{"the update is complete without dead nodes", "dnnn", "1", "skipDownNodes: true", "", steer.Complete},
		{"a pod on a node with a new taint stays, because it gets no replacement", "kooo", "1", "", "b", steer.Updating},
		{"canary", "oooo", "2", "canary: {nodes: 1}", "a", steer.CanaryIncomplete},
		{"a sick node is no canary, because it proves nothing", "Oooo", "2", "canary: {nodes: 1}", "b", steer.CanaryIncomplete},
		{"a sick node that fills the budget is the canary", "oOoo", "1", "canary: {nodes: 1}", "b", steer.CanaryIncomplete},
		{"the canary has no new pod yet", "-ooo", "2", "canary: {nodes: 1}", "", steer.CanaryIncomplete},
		{"the canary is complete", "nooo", "2", "canary: {nodes: 1}", "bc", steer.Updating},
		{"the canary bakes", "nooo", "2", "{canary: {nodes: 1}, bakeTime: 1h}", "", steer.CanaryIncomplete},
		{"the canary has baked, and newer pods need not", "nmoo", "2", "{canary: {nodes: 1}, bakeTime: 30s}", "cd", steer.Updating},
		{"the canary waits for approval", "nooo", "2", "{canary: {nodes: 1}, approval: manual}", "", steer.AwaitingApproval},
		{"the approved canary is not available yet", "Nooo", "2", "{canary: {nodes: 1}, approval: manual}", "", steer.CanaryIncomplete},
		{"the canary waits for another node", "tooo", "1", "{canary: {nodes: 1}, approval: manual}", "", steer.CanaryIncomplete},
		{"the second wave waits for approval", "nono", "2", "{waves: [{topology.kubernetes.io/zone: z0}], approval: manual}", "", steer.AwaitingApproval},
		{"the first wave needs no approval", "nooo", "2", "{waves: [{topology.kubernetes.io/zone: z0}], approval: manual}", "c", steer.Updating},
		{"partition", "nnoo", "1", "partition: 2", "", steer.PartitionReached},
		{"one node of each zone", "oooo", "100%", "perGroup: {nodeLabel: topology.kubernetes.io/zone, maxUnavailable: 1}", "ab", steer.Updating},
		{"pause", "oooo", "1", "paused: true", "", steer.Paused},
		{"complete", "nnnn", "1", "paused: true", "", steer.Complete},
		{"window", "oooo", "1", "window: {start: '00:00', end: '00:01'}", "", steer.OutsideWindow},
		{"no canary nodes", "oooo", "1", "canary: {nodeSelector: {pool: canary}}", "", steer.NoCanaryNodes},
		{"failed pods", "Nooo", "2", "maxFailed: {pods: 1, deadline: 1ms, rollback: true}", "", steer.TooManyFailed},
		{"invalid policy", "oooo", "1", "pause: true", "", steer.InvalidPolicy},
		{"the API server does not check maxUnavailable for OnDelete", "oooo", "ten", "", "", steer.InvalidPolicy},
		{"the update of other nodes does not wait for a failed pod", "foo", "2", "", "ab", steer.Updating},
		{"a failed pod does not end a pause", "foo", "2", "paused: true", "", steer.Paused},
		{"the phase does not depend on the free budget", "ntoo", "1", "{canary: {nodes: 1}, approval: manual}", "", steer.AwaitingApproval},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := withAnnotations(snapshot(tt.pods, tt.maxUnavailable), policy.Annotation, tt.policy)
			d, deletes := next(t, s, "steer")
			assert.Equal(t, tt.want, deletes)
			assert.Equal(t, tt.phase, d.Phase)
			assert.Nil(t, d.Plan.Rollback, "the program must not change the spec")
			assert.Nil(t, d.Plan.Status, "the DaemonSet controller writes the numbers")
			require.Len(t, d.Plan.Events, 1)
			assert.Equal(t, string(tt.phase), d.Plan.Events[0].Reason)
			d, _ = next(t, s, "steer")
			assert.Empty(t, d.Conditions, "the phase has not changed")
			assert.Empty(t, d.Plan.Events)
		})
	}
}

// TestMessages compares the conditions and events of every phase with a file.
func TestMessages(t *testing.T) {
	var text strings.Builder
	for _, tt := range []struct {
		pods, policy string
		change       func(ds *appsv1.DaemonSet)
	}{
		{"nnnk", "", nil},
		{"oooo", "", nil},
		{"oooo", "canary: {nodes: 1}", nil},
		{"nooo", "{canary: {nodes: 1}, approval: manual}", nil},
		{"nooo", "partition: 3", nil},
		{"oooo", "paused: true", nil},
		{"oooo", "window: {start: '00:00', end: '00:01'}", nil},
		{"Nooo", "maxFailed: {pods: 1, deadline: 1ms}", nil},
		{"oooo", "canary: {nodeSelector: {pool: canary}}", nil},
		{"oooo", "pause: true", nil},
		{"oooo", "keepStable: true", nil},
		{"oooo", "", func(ds *appsv1.DaemonSet) { ds.Annotations[policy.PausedAnnotation] = "true" }},
		{"----", "", func(ds *appsv1.DaemonSet) { ds.Spec.Template.Spec.NodeSelector = map[string]string{"pool": "typo"} }},
		{"oooo", "", func(ds *appsv1.DaemonSet) { ds.Spec.UpdateStrategy.Type = appsv1.RollingUpdateDaemonSetStrategyType }},
		{"oooo", "", func(ds *appsv1.DaemonSet) { ds.Generation++ }},
		{"oooo", "", func(ds *appsv1.DaemonSet) {
			ds.Status.Conditions = []appsv1.DaemonSetCondition{{Type: steer.Steered, Status: corev1.ConditionTrue, Message: "other"}}
		}},
	} {
		s := withAnnotations(snapshot(tt.pods, "1"), policy.Annotation, tt.policy)
		if tt.change != nil {
			tt.change(s.Objects.DaemonSet)
		}
		d, _ := next(t, s, "steer")
		fmt.Fprintf(&text, "%s\n", d.Phase)
		for _, c := range d.Conditions {
			fmt.Fprintf(&text, "  %s=%s %s: %s\n", c.Type, c.Status, c.Reason, c.Message)
		}
		for _, e := range d.Plan.Events {
			fmt.Fprintf(&text, "  event %s %s\n", e.Type, e.Reason)
			assert.Equal(t, d.Conditions[0].Message, e.Note)
		}
	}
	plantest.GoldenText(t, "testdata/messages.txt", text.String())
}

// TestApproval updates a DaemonSet with approval, and returns to the last complete revision in the middle.
func TestApproval(t *testing.T) {
	const spec = "{canary: {nodes: 1}, approval: manual}"
	s := withAnnotations(snapshot("nnnn", "1"), policy.Annotation, spec)
	d, _ := next(t, s, "steer")
	complete := d.Plan.Revision.Hash
	assert.Equal(t, "RolledOut=Generation1 Steered="+complete, conditionsOf(s.Objects.DaemonSet))

	conditions := s.Objects.DaemonSet.Status.Conditions
	s = withAnnotations(snapshot("nooo", "1"), policy.Annotation, spec)
	d, _ = next(t, s, "steer")
	assert.Equal(t, "Reconciling=AwaitingApproval Steered=None", conditionsOf(s.Objects.DaemonSet))
	assert.Contains(t, d.Plan.Events[0].Note, "kubectl dsplan approve --namespace demo agent "+d.Plan.Revision.Hash)

	_, deletes := next(t, withAnnotations(s, policy.ApprovedAnnotation, "other"), "steer")
	assert.Empty(t, deletes, "the approval of another revision does not count")
	_, deletes = next(t, withAnnotations(s, policy.ApprovedAnnotation, d.Plan.Revision.Hash), "steer")
	assert.Equal(t, "b", deletes)

	s = withAnnotations(snapshot("nooo", "1"), policy.Annotation, spec)
	s.Objects.DaemonSet.Status.Conditions = conditions
	_, deletes = next(t, s, "steer")
	assert.Equal(t, "b", deletes, "a rollback to the last complete revision needs no approval")
}

// TestApprovalWithDeadNodes asks for the approval although the other nodes are down. Without any node, the update is complete, but not approved.
func TestApprovalWithDeadNodes(t *testing.T) {
	const spec = "{canary: {nodes: 1}, approval: manual, skipDownNodes: true}"
	for pods, want := range map[string]steer.Phase{"nddd": steer.AwaitingApproval, "nkkk": steer.AwaitingApproval, "": steer.Complete} {
		s := withAnnotations(snapshot(pods, "4"), policy.Annotation, spec)
		d, _ := next(t, s, "steer")
		assert.Equal(t, want, d.Phase)
		conditions := s.Objects.DaemonSet.Status.Conditions
		s = withAnnotations(snapshot("nooo", "4"), policy.Annotation, spec)
		withConditions(s.Objects.DaemonSet, conditions)
		_, deletes := next(t, s, "steer")
		assert.Empty(t, deletes)
	}
}

// TestRollback returns to the last complete revision. This does not wait for bakeTime.
func TestRollback(t *testing.T) {
	const spec = "{waves: [{topology.kubernetes.io/zone: z0}], bakeTime: 1h}"
	s := withAnnotations(snapshot("nnnn", "1"), policy.Annotation, spec)
	next(t, s, "steer")
	conditions := s.Objects.DaemonSet.Status.Conditions
	s = withAnnotations(snapshot("nono", "1"), policy.Annotation, spec)
	withConditions(s.Objects.DaemonSet, conditions)
	_, deletes := next(t, s, "steer")
	assert.Equal(t, "b", deletes)

	conditions = s.Objects.DaemonSet.Status.Conditions
	s = withAnnotations(snapshot("nnnN", "1"), policy.Annotation, spec)
	withConditions(s.Objects.DaemonSet, conditions)
	d, _ := next(t, s, "steer")
	assert.Equal(t, steer.Updating, d.Phase, "the last pod is not available yet")
}

// TestCompleteStays checks that a pod that restarts, and a new node, do not change the phase after an update.
func TestCompleteStays(t *testing.T) {
	var conditions []appsv1.DaemonSetCondition
	for i, pods := range []string{"nnnn", "Nnnn", "nnn-", "nnnn"} {
		s := snapshot(pods, "1")
		s.Objects.Pods[0].Status.Conditions[0].LastTransitionTime.Time = s.Now.Add(-time.Minute)
		withConditions(s.Objects.DaemonSet, conditions)
		d, _ := next(t, s, "steer")
		assert.Equal(t, i == 0, len(d.Conditions) > 0, pods)
		conditions = s.Objects.DaemonSet.Status.Conditions
	}
	s := snapshot("Nnnn", "1")
	withConditions(s.Objects.DaemonSet, conditions)
	next(t, s, "steer")
	assert.Contains(t, conditionsOf(s.Objects.DaemonSet), "Reconciling=Updating", "the pod has not been ready for an hour")
}

// TestManyMissingPods has more missing pods than Options.Burst.
func TestManyMissingPods(t *testing.T) {
	s := snapshot("nooo", "100%")
	for i := range 300 {
		s.Objects.Nodes = append(s.Objects.Nodes, plantest.Node(fmt.Sprintf("z%03d", i)))
	}
	_, deletes := next(t, s, "steer")
	assert.Equal(t, "bcd", deletes)
}

func TestNotOnDelete(t *testing.T) {
	s := snapshot("oooo", "1")
	s.Objects.DaemonSet.Spec.UpdateStrategy.Type = appsv1.RollingUpdateDaemonSetStrategyType
	d, deletes := next(t, s, "steer")
	assert.Empty(t, deletes)
	assert.Equal(t, "Stalled=NotOnDelete Steered=None", conditionsOf(s.Objects.DaemonSet))
	assert.Equal(t, corev1.EventTypeWarning, d.Plan.Events[0].Type)
}

// TestSpecNotObserved changes the spec while the DaemonSet controller does not run.
func TestSpecNotObserved(t *testing.T) {
	s := snapshot("oooo", "1")
	ds := s.Objects.DaemonSet
	ds.Generation++
	d, deletes := next(t, s, "steer")
	assert.Empty(t, deletes)
	assert.Equal(t, "Reconciling=SpecNotObserved Steered=None", conditionsOf(ds))
	assert.Empty(t, d.Plan.Events, "the controller needs a moment after each change")

	s.Now = d.Plan.NextChange
	for range 2 {
		_, deletes = next(t, s, "steer")
		assert.Empty(t, deletes)
		assert.Equal(t, "Stalled=SpecNotObserved Steered=None", conditionsOf(ds))
		s.Now = s.Now.Add(time.Minute)
	}
	ds.Status.ObservedGeneration = ds.Generation
	_, deletes = next(t, s, "steer")
	assert.Equal(t, "a", deletes)
	assert.Equal(t, "Reconciling=Updating Steered=None", conditionsOf(ds))
}

// TestOtherProgram starts a second program. Both stop until the user selects one of them.
func TestOtherProgram(t *testing.T) {
	s := snapshot("oooo", "1")
	ds := s.Objects.DaemonSet
	_, deletes := next(t, s, "one")
	assert.Equal(t, "a", deletes)
	d, _ := next(t, s, "two")
	require.Len(t, d.Plan.Events, 1)
	assert.Contains(t, d.Plan.Events[0].Note, "one and two")
	for _, program := range []string{"one", "two"} {
		d, deletes = next(t, s, program)
		assert.Empty(t, deletes)
		assert.Empty(t, d.Conditions, "the programs do not overwrite their conditions in turn")
		assert.Equal(t, "Stalled=OtherProgram Steered=None", conditionsOf(ds))
	}

	preview, err := steer.Preview(withAnnotations(s, policy.Annotation, ""), daemonset.Options{})
	require.NoError(t, err)
	assert.Empty(t, preview.Deletes)

	withAnnotations(s, steer.ProgramAnnotation, "two")
	for range 2 {
		_, deletes = next(t, s, "one")
		assert.Empty(t, deletes)
		_, deletes = next(t, s, "two")
		assert.Equal(t, "a", deletes)
		assert.Equal(t, "Reconciling=Updating Steered=None", conditionsOf(ds))
	}
}

func TestHandBack(t *testing.T) {
	s := snapshot("oooo", "1")
	ds := s.Objects.DaemonSet
	assert.False(t, steer.IsSteered(ds))
	next(t, s, "steer")
	assert.True(t, steer.IsSteered(ds))
	withConditions(ds, steer.HandBack(ds, s.Now).Conditions)
	assert.Empty(t, conditionsOf(ds))
	assert.False(t, steer.IsSteered(ds))
	for _, c := range ds.Status.Conditions {
		assert.NotEmpty(t, c.Reason, "the API server keeps the old value instead of an empty one")
		assert.NotEmpty(t, c.Message)
	}
	next(t, s, "steer")
	assert.Equal(t, "Reconciling=Updating Steered=None", conditionsOf(ds), "no revision was complete")
}

// TestDeleting deletes the DaemonSet. The program must not report a phase, or write a revision collision.
func TestDeleting(t *testing.T) {
	s := snapshot("oooo", "1")
	s.Objects.DaemonSet.DeletionTimestamp = &metav1.Time{Time: s.Now}
	d, deletes := next(t, s, "steer")
	assert.Empty(t, deletes)
	assert.Empty(t, d.Phase)
	assert.Empty(t, d.Conditions)
	assert.True(t, d.Plan.Empty())
	assert.Empty(t, d.Plan.Reason)
}

func TestNextInvalid(t *testing.T) {
	_, err := steer.Next(daemonset.Snapshot{}, steer.Options{})
	var invalid *daemonset.InvalidError
	require.ErrorAs(t, err, &invalid)
}
