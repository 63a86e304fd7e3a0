package scenarios_test

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/ptr"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

const rejected = rollout.Phase(rollout.Rejected)

// order gives the next order, and removes the annotation after one sync, as a deploy tool can.
func (l *timeline) order(verb, hash string) {
	l.annotate(rollout.OrderAnnotation, fmt.Sprint(l.plan.Rollout.Orders+1, " ", verb, " ", hash))
	l.sync()
	l.annotate(rollout.OrderAnnotation, "")
}

// halfway updates three of six nodes to v2, and returns its hash. The deploy tool never goes back.
func halfway(t *testing.T, fields string, change func(*appsv1.DaemonSet)) (l *timeline, hash string) {
	t.Helper()
	l = newTimeline(t, 6, 1, "partition: 3, "+fields)
	l.keepsRejected = true
	l.edit(change)
	l.release("v2")
	l.run(10 * time.Minute)
	require.Len(t, l.nodesWith("v2"), 3)
	return l, l.plan.Revision.Hash
}

func unchanged(*appsv1.DaemonSet) {}

func (l *timeline) crashImages(images ...string) {
	l.crashOn(func(_, image string) bool { return slices.Contains(images, image) })
}

func withUnknownField(r *appsv1.ControllerRevision) {
	r.Data.Raw = bytes.Replace(r.Data.Raw, []byte(`"containers":`), []byte(`"aNewField":true,"containers":`), 1)
}

// withOtherLabels makes a revision look like one that was adopted from a DaemonSet with another selector.
func withOtherLabels(r *appsv1.ControllerRevision) {
	r.Data.Raw = bytes.Replace(r.Data.Raw, []byte(`"app":`), []byte(`"name":`), 1)
}

func (l *timeline) available() (nodes int) {
	for name := range l.nodes {
		if slices.ContainsFunc(l.podsOn(name), func(p *corev1.Pod) bool {
			health, _ := rollout.HealthOf(p, 30, l.now)
			return health == rollout.Available && p.DeletionTimestamp == nil
		}) {
			nodes++
		}
	}
	return nodes
}

func TestRejectedPodsReturnWithinTheBudget(t *testing.T) {
	for name, tt := range map[string]struct {
		fields string
		change func(*appsv1.DaemonSet)
		least  int
	}{
		"replace":  {"", unchanged, 5},
		"in place": {"inPlace: true", func(ds *appsv1.DaemonSet) { ds.Annotations[appsv1.DeprecatedTemplateGeneration] = "2" }, 5},
		"gate":     {"gate: drained", unchanged, 5},
		"surge": {"", func(ds *appsv1.DaemonSet) {
			ds.Spec.UpdateStrategy = rollingUpdate(intstr.FromInt(0), intstr.FromInt(1))
		}, 6},
		"no history": {"", func(ds *appsv1.DaemonSet) { ds.Spec.RevisionHistoryLimit = ptr.To[int32](0) }, 5},
	} {
		t.Run(name, func(t *testing.T) {
			l, bad := halfway(t, tt.fields, tt.change)
			l.order("reject", bad)
			l.setPolicy("keepSpec: true, " + tt.fields) // without the partition
			l.requirePhase(rejected, "The pods return")
			for range 60 {
				l.run(10 * time.Second)
				require.GreaterOrEqual(t, l.available(), tt.least)
				require.True(t, l.plan.Rollout.Stalled)
				require.Zero(t, l.plan.Status.UpdatedNumberScheduled)
			}
			l.join("new")
			l.run(time.Minute)
			l.requirePhase(rejected, "Revision "+bad+" is rejected. A user has aborted it. The pods have the stable revision")
			require.Len(t, l.nodesWith("v1"), 7)
			require.Len(t, l.planner.Snapshot().Objects.Revisions, 2)
			require.False(t, l.rollback)

			l.order("retry", bad)
			l.run(15 * time.Minute)
			l.requirePhase(rollout.Complete)
			require.Len(t, l.nodesWith("v2"), 7)
			require.Empty(t, l.plan.Rollout.Undone)
		})
	}
}

func TestPatchBackRemovesTheGeneration(t *testing.T) {
	l := newTimeline(t, 3, 1, "inPlace: true, partition: 2")
	l.keepsRejected = true
	l.annotate(appsv1.DeprecatedTemplateGeneration, "2")
	l.release("v2")
	l.join("a")
	l.run(time.Minute)
	created := l.podsOn("a")[0]
	require.Equal(t, "2", created.Labels["pod-template-generation"])
	l.order("reject", l.plan.Revision.Hash)
	l.run(5 * time.Minute)
	require.Equal(t, "v1", l.pods[created.Name].Spec.Containers[0].Image)
	require.NotContains(t, l.pods[created.Name].Labels, "pod-template-generation")
}

func TestRejectionOutlivesReleases(t *testing.T) {
	l, bad := halfway(t, "", unchanged)
	l.edit(func(ds *appsv1.DaemonSet) { ds.Spec.RevisionHistoryLimit = ptr.To[int32](0) })
	l.order("reject", bad)
	l.release("v1")
	l.run(10 * time.Minute)
	l.requirePhase(rollout.Complete, "Revision "+bad+" is rejected until a retry.")
	l.setPolicy("skipDownNodes: true")
	l.release("v3")
	l.run(10 * time.Minute)
	l.requirePhase(rollout.Complete)
	require.Equal(t, "The update is complete.", l.plan.Rollout.Message)
	require.Len(t, l.planner.Snapshot().Objects.Revisions, 1)
	for range 20 {
		l.annotate(rollout.OrderAnnotation, "1 retry "+bad) // its number is used
		l.release("v2")
		l.run(time.Minute)
		l.requirePhase(rejected)
		l.release("v3")
		l.requirePhase(rollout.Complete)
	}
	require.Len(t, l.nodesWith("v3"), 6)
}

// A pause needs no policy, and an abort ends the pause.
func TestRejectionOutlivesThePolicy(t *testing.T) {
	l, bad := halfway(t, "", unchanged)
	l.order("reject", bad)
	l.annotate(policy.Annotation, "")
	l.release("v1")
	l.run(10 * time.Minute)
	require.Nil(t, l.plan.Rollout)
	l.release("v3")
	l.run(10 * time.Minute)
	l.release("v2")
	l.run(10 * time.Minute)
	l.requirePhase(rejected)
	require.Len(t, l.nodesWith("v3"), 6)

	handedBack := l.planner.Snapshot()
	handedBack.Objects.DaemonSet = handedBack.Objects.DaemonSet.DeepCopy()
	handedBack.Objects.DaemonSet.Status.Conditions = []appsv1.DaemonSetCondition{{Type: "Steered", Status: corev1.ConditionFalse}}
	plan, err := daemonset.Compute(handedBack, l.options)
	require.NoError(t, err)
	require.Nil(t, plan.Rollout, "kube-controller-manager ignores rejections")

	l.order("retry", bad)
	l.run(10 * time.Minute)
	require.Nil(t, l.plan.Rollout)
	require.Len(t, l.nodesWith("v2"), 6)
}

func TestRecordKeepsTheLastTenRejections(t *testing.T) {
	l := newTimeline(t, 2, 1, "paused: true")
	l.keepsRejected = true
	for i := range 11 {
		l.release(fmt.Sprint("bad", i))
		l.sync()
		l.order("reject", l.plan.Revision.Hash)
	}
	l.release("bad1")
	l.requirePhase(rejected)
	l.release("bad0")
	l.requirePhase(rollout.Phase(rollout.Paused))
}

func TestOnlyRollbackWithKeepSpecRejects(t *testing.T) {
	for name, tt := range map[string]struct {
		fields string
		retry  string
		owner  schema.GroupVersionKind
	}{
		"DaemonSet":    {fields: production, retry: "kubectl dsplan retry --namespace demo agent "},
		"custom owner": {production, "daemonplan.dev/order='1 retry ", schema.GroupVersionKind{Group: "example.com", Version: "v1", Kind: "DaemonSet"}},
	} {
		t.Run(name, func(t *testing.T) {
			l := newTimeline(t, 4, 1, tt.fields)
			objects := l.planner.Snapshot().Objects
			l.options.Owner, l.keepsRejected = tt.owner, true
			l.planner = daemonset.NewPlanner(l.options)
			l.planner.Load(objects)
			l.crashImages("v2")
			l.release("v2")
			l.run(time.Hour)
			l.requirePhase(rejected, "failed on n00, and is rejected.", "The pods have the stable", tt.retry+l.plan.Rollout.Rejected)
			require.False(t, l.rollback)
			require.Len(t, l.nodesWith("v1"), 4)
		})
	}
	t.Run("without keepSpec", func(t *testing.T) {
		l := newTimeline(t, 4, 1, careful)
		l.crashImages("v2")
		l.release("v2")
		l.sync()
		bad := l.plan.Revision.Hash
		l.run(48 * time.Hour / 100)
		l.requirePhase(rollout.Complete, "Revision "+bad+" failed on n00, and was undone.")
		require.Equal(t, bad, l.plan.Rollout.Undone)
		l.crashImages()
		l.release("v2")
		l.run(time.Hour)
		require.Len(t, l.nodesWith("v2"), 4)
		require.Equal(t, "The update is complete.", l.plan.Rollout.Message)
	})
}

func TestRollbackNamesTheDeployTool(t *testing.T) {
	template := &metav1.FieldsV1{}
	require.NoError(t, template.UnmarshalJSON([]byte(`{"f:spec":{"f:template":{}}}`)))
	for manager, operation := range map[string]metav1.ManagedFieldsOperationType{"helm": "Apply", "kubectl-set": "Update"} {
		l := newTimeline(t, 4, 1, careful)
		l.edit(func(ds *appsv1.DaemonSet) {
			ds.ManagedFields = []metav1.ManagedFieldsEntry{{Manager: manager, Operation: operation, FieldsV1: template}}
		})
		l.crashImages("v2")
		l.release("v2")
		for steps := 0; !l.rollback; steps++ {
			require.Less(t, steps, 100)
			l.run(10 * time.Second)
		}
		require.Equal(t, operation == "Apply", strings.Contains(l.plan.Rollback.Event.Note, "managed by "+manager), l.plan.Rollback.Event.Note)
		require.True(t, strings.HasSuffix(l.plan.Rollout.Message, "dsplan abort --namespace demo agent "+l.plan.Revision.Hash), l.plan.Rollout.Message)
	}
}

func TestReturnStopsIfTheStableTemplateFails(t *testing.T) {
	for _, fields := range []string{"keepSpec: true", production, production + ", maxUnavailable: 2"} {
		l := newTimeline(t, 20, 2, "partition: 10")
		l.keepsRejected = true
		l.release("v2")
		l.run(20 * time.Minute)
		bad, since := l.plan.Revision.Hash, l.now
		l.status = func(p *corev1.Pod) string {
			if p.CreationTimestamp.After(since) || p.CreationTimestamp.Time.Equal(since) {
				return "CreateContainerConfigError: configmap not found"
			}
			return "ready"
		}
		l.setPolicy(fields)
		l.order("reject", bad)
		l.run(2 * time.Hour)
		l.requirePhase(rejected, "fail too", "ConfigMaps")
		require.Equal(t, 18, l.available(), fields)
		require.Equal(t, bad, l.plan.Rollout.Rejected)
	}
}

func TestMalformedOrder(t *testing.T) {
	l, bad := halfway(t, "", unchanged)
	l.order("reject", bad)
	for _, order := range []string{
		"retry", "retry " + bad, "2 retry", "2 Retry " + bad, "2 retry " + bad + " x", "0 retry " + bad, "-2 retry " + bad, "2.5 retry " + bad,
		"9223372036854775807 retry " + bad, "2 retry " + bad + "/2", "2 reject " + strings.Repeat("x", 5000), "2 reject \x1b[2J",
	} {
		l.annotate(rollout.OrderAnnotation, order)
		l.requirePhase(rejected, "An order is ignored", `want "NUMBER reject HASH"`)
		require.Equal(t, daemonset.InvalidOrder, l.plan.Warnings[0].Reason)
		require.EqualValues(t, 1, l.plan.Rollout.Orders)
		require.Less(t, len(l.plan.Rollout.Message), 1000)
		require.NotContains(t, l.plan.Rollout.Message, "\x1b")
	}
	l.annotate(rollout.OrderAnnotation, " 1798243200\tretry "+bad+"\n")
	l.sync()
	require.False(t, l.plan.Rollout.IsRejected())
	require.Empty(t, l.plan.Warnings)
}

func TestLateOrderMakesThePreviousRevisionStable(t *testing.T) {
	l := newTimeline(t, 3, 1, "canary: {nodes: 1}")
	l.keepsRejected = true
	l.release("v2")
	l.run(10 * time.Minute)
	l.requireUnattended("")
	l.order("reject", l.plan.Revision.Hash)
	l.run(10 * time.Minute)
	l.requirePhase(rejected)
	require.Len(t, l.nodesWith("v1"), 3)
}

func TestRejectedTemplateWithOtherNodes(t *testing.T) {
	l := newTimeline(t, 3, 1, "keepSpec: true")
	l.keepsRejected = true
	l.edit(func(ds *appsv1.DaemonSet) { ds.Spec.Template.Spec.NodeSelector = map[string]string{"typo": "x"} })
	l.run(time.Minute)
	require.Empty(t, l.nodesWith("v1"))
	l.order("reject", l.plan.Revision.Hash)
	l.run(time.Minute)
	l.requirePhase(rejected, "The pods have the stable revision")
	require.Len(t, l.nodesWith("v1"), 3)
}

// Whatever stops the return, new nodes must not get the rejected template while the stable one is known.
func TestRejectionWhileTheReturnIsStopped(t *testing.T) {
	for name, tt := range map[string]struct {
		stop  func(*timeline)
		phase rollout.Phase
	}{
		"pause":          {func(l *timeline) { l.annotate(policy.PausedAnnotation, "true") }, rejected},
		"invalid policy": {func(l *timeline) { l.setPolicy("canari: 1") }, rollout.Phase(daemonset.InvalidPolicy)},
		"unreadable record": {func(l *timeline) {
			l.editRevision(l.plan.Revision.Hash, func(r *appsv1.ControllerRevision) { r.Annotations[daemonset.RecordAnnotation] = "{" })
		}, rollout.Phase(daemonset.UnreadableRecord)},
	} {
		t.Run(name, func(t *testing.T) {
			l, bad := halfway(t, "", unchanged)
			l.annotate(rollout.OrderAnnotation, "1 reject "+bad)
			l.sync()
			tt.stop(l)
			l.join("new")
			l.run(10 * time.Minute)
			l.requirePhase(tt.phase)
			require.Equal(t, bad, l.plan.Rollout.Rejected)
			require.Len(t, l.nodesWith("v2"), 2)
			require.Contains(t, l.nodesWith("v1"), "new")
		})
	}
}

func TestRejectionOnlyStopsWithoutAStableTemplate(t *testing.T) {
	for _, damage := range []func(*appsv1.ControllerRevision){withUnknownField, withOtherLabels} {
		l, bad := halfway(t, "", unchanged)
		l.editRevision(l.plan.Rollout.Stable, damage)
		l.order("reject", bad)
		l.setPolicy("keepSpec: true")
		l.run(10 * time.Minute)
		l.requirePhase(rejected, "deleted or unusable. The update is stopped")
		require.Len(t, l.nodesWith("v2"), 3)
		require.Equal(t, 6, l.available())
	}
}
