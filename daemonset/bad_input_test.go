package daemonset_test

import (
	"math"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/ptr"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
)

// TestInvalidInput checks the errors for input without a plan. Each error names the invalid field.
func TestInvalidInput(t *testing.T) {
	tests := []struct {
		name      string
		why       string
		give      func(c *gen.Case)
		wantField string
		wantText  string
	}{
		{
			"no DaemonSet", "there is nothing to plan",
			func(c *gen.Case) { c.Snapshot.Objects.DaemonSet = nil }, "daemonSet", "is nil",
		},
		{
			"zero snapshot", "there is nothing to plan",
			func(c *gen.Case) { *c = gen.Case{} }, "daemonSet", "is nil",
		},
		{
			"empty DaemonSet", "the plan needs the name of the DaemonSet",
			func(c *gen.Case) { c.Snapshot.Objects.DaemonSet = &appsv1.DaemonSet{} }, "daemonSet.metadata.name", "is empty",
		},
		{
			"no selector", "a selector that matches nothing would release every pod",
			func(c *gen.Case) { c.Snapshot.Objects.DaemonSet.Spec.Selector = nil }, "daemonSet.spec.selector", "is missing",
		},
		{
			"selector with an invalid key", "it is unknown which pods match",
			func(c *gen.Case) {
				c.Snapshot.Objects.DaemonSet.Spec.Selector.MatchLabels = map[string]string{"not a key!": "v"}
			}, "daemonSet.spec.selector", "not a key!",
		},
		{
			"selector with an unknown operator", "it is unknown which pods match",
			func(c *gen.Case) {
				c.Snapshot.Objects.DaemonSet.Spec.Selector.MatchExpressions = []metav1.LabelSelectorRequirement{{Key: "app", Operator: "Like"}}
			}, "daemonSet.spec.selector", "Like",
		},
		{
			"selector does not match the template", "the plans would release and create pods in an endless loop",
			func(c *gen.Case) { c.Snapshot.Objects.DaemonSet.Spec.Template.Labels = nil },
			"daemonSet.spec.template.metadata.labels", "do not match",
		},
		{
			"maxUnavailable is not a percentage", "the budget is unknown",
			func(c *gen.Case) { setBudget(c, intstr.FromString("abc%"), intstr.FromInt32(0)) },
			"daemonSet.spec.updateStrategy.rollingUpdate.maxUnavailable", "abc%",
		},
		{
			"maxSurge is not a percentage", "the budget is unknown",
			func(c *gen.Case) { setBudget(c, intstr.FromInt32(0), intstr.FromString("abc%")) },
			"daemonSet.spec.updateStrategy.rollingUpdate.maxSurge", "abc%",
		},
		{
			"negative maxUnavailable", "a budget cannot be negative",
			func(c *gen.Case) { setBudget(c, intstr.FromInt32(-1), intstr.FromInt32(0)) },
			"daemonSet.spec.updateStrategy.rollingUpdate.maxUnavailable", "-1",
		},
		{
			"negative maxSurge", "a budget cannot be negative",
			func(c *gen.Case) { setBudget(c, intstr.FromInt32(1), intstr.FromString("-3%")) },
			"daemonSet.spec.updateStrategy.rollingUpdate.maxSurge", "-3%",
		},
		{
			"maxUnavailable is neither a number nor a string", "the budget is unknown",
			func(c *gen.Case) { setBudget(c, intstr.IntOrString{Type: 7}, intstr.FromInt32(0)) },
			"daemonSet.spec.updateStrategy.rollingUpdate.maxUnavailable", "neither",
		},
		{
			"unknown update strategy", "the default strategy could replace pods by mistake",
			func(c *gen.Case) { c.Snapshot.Objects.DaemonSet.Spec.UpdateStrategy.Type = "Recreate" },
			"daemonSet.spec.updateStrategy.type", "Recreate",
		},
		{
			"negative minReadySeconds", "a duration cannot be negative",
			func(c *gen.Case) { c.Snapshot.Objects.DaemonSet.Spec.MinReadySeconds = -1 },
			"daemonSet.spec.minReadySeconds", "-1",
		},
		{
			"negative revisionHistoryLimit", "a number of revisions cannot be negative",
			func(c *gen.Case) { c.Snapshot.Objects.DaemonSet.Spec.RevisionHistoryLimit = ptr.To(int32(-1)) },
			"daemonSet.spec.revisionHistoryLimit", "-1",
		},
		{
			"no time", "all pods would count as unavailable, and an update would delete them at once",
			func(c *gen.Case) { c.Snapshot.Now = time.Time{} }, "now", "is not set",
		},
		{
			"pod of a DaemonSet without a UID", "every node would get a second pod",
			func(c *gen.Case) { c.Snapshot.Objects.DaemonSet.UID, c.Snapshot.Objects.Revisions = "", nil },
			"daemonSet.metadata.uid", "is empty",
		},
		{
			"revision of a DaemonSet without a UID", "the plan would create the current revision again",
			func(c *gen.Case) { c.Snapshot.Objects.DaemonSet.UID, c.Snapshot.Objects.Pods = "", nil },
			"daemonSet.metadata.uid", "is empty",
		},
		{
			"nil node", "the plan could miss an eligible node",
			func(c *gen.Case) { c.Snapshot.Objects.Nodes = append(c.Snapshot.Objects.Nodes, nil) }, "nodes[1]", "is nil",
		},
		{
			"node without a name", "pods are pinned to the name of a node",
			func(c *gen.Case) { c.Snapshot.Objects.Nodes = append(c.Snapshot.Objects.Nodes, &corev1.Node{}) }, "nodes[1]", "has no name",
		},
		{
			"nil pod", "the plan could create the same pod again",
			func(c *gen.Case) { c.Snapshot.Objects.Pods = append(c.Snapshot.Objects.Pods, nil) }, "pods[1]", "is nil",
		},
		{
			"nil revision", "the plan could create the current revision again",
			func(c *gen.Case) {
				c.Snapshot.Objects.Revisions = append([]*appsv1.ControllerRevision{nil}, c.Snapshot.Objects.Revisions...)
			},
			"controllerRevisions[0]", "is nil",
		},
		{
			"two nodes with the same name", "it is unknown which one is newer",
			func(c *gen.Case) {
				c.Snapshot.Objects.Nodes = append(c.Snapshot.Objects.Nodes, c.Snapshot.Objects.Nodes[0])
			},
			"nodes", "node-00",
		},
		{
			"two pods with the same name", "the plan would delete one of them as an excess pod",
			func(c *gen.Case) {
				c.Snapshot.Objects.Pods = append(c.Snapshot.Objects.Pods, c.Snapshot.Objects.Pods[0])
			},
			"pods", "agent-017",
		},
		{
			"two revisions with the same name", "the plan would delete one of them as a duplicate",
			func(c *gen.Case) {
				c.Snapshot.Objects.Revisions = append(c.Snapshot.Objects.Revisions, c.Snapshot.Objects.Revisions[0])
			},
			"controllerRevisions", "agent-",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			c := plainCase()
			tt.give(&c)
			plan, err := daemonset.Compute(c.Snapshot, c.Options)
			var invalid *daemonset.InvalidError
			require.ErrorAs(t, err, &invalid, tt.why)
			assert.Equal(t, tt.wantField, invalid.Field)
			assert.ErrorContains(t, err, tt.wantText)
			assert.ErrorContains(t, err, tt.wantField)
			assert.Equal(t, daemonset.Plan{}, plan)
		})
	}
}

func setBudget(c *gen.Case, maxUnavailable, maxSurge intstr.IntOrString) {
	c.Snapshot.Objects.DaemonSet.Spec.UpdateStrategy.RollingUpdate = &appsv1.RollingUpdateDaemonSet{
		MaxUnavailable: &maxUnavailable, MaxSurge: &maxSurge,
	}
}

// makeOutdated gives the pod of a plainCase the hash of another revision.
func makeOutdated(c *gen.Case) {
	c.Snapshot.Objects.Pods[0].Labels[appsv1.ControllerRevisionHashLabelKey] = outdatedHash
}

// TestUnusualInput checks plans for input that is unusual or that an API server rejects, but that does
// not prevent a plan.
func TestUnusualInput(t *testing.T) {
	tests := []struct {
		name string
		why  string
		give func(c *gen.Case)
		want string // start of a line in the description of the plan
	}{
		{
			"no rollingUpdate", "the API default is a maxUnavailable of 1",
			func(c *gen.Case) {
				makeOutdated(c)
				c.Snapshot.Objects.DaemonSet.Spec.UpdateStrategy.RollingUpdate = nil
			},
			"delete  node-00  agent-017  Outdated\n",
		},
		{
			"no update strategy", "the API default is RollingUpdate",
			func(c *gen.Case) {
				makeOutdated(c)
				c.Snapshot.Objects.DaemonSet.Spec.UpdateStrategy = appsv1.DaemonSetUpdateStrategy{}
			}, "delete  node-00  agent-017  Outdated\n",
		},
		{
			"maxUnavailable and maxSurge are 0", "the update continues with a maxUnavailable of 1",
			func(c *gen.Case) { makeOutdated(c); setBudget(c, intstr.FromInt32(0), intstr.FromInt32(0)) },
			"delete  node-00  agent-017  Outdated\n",
		},
		{
			"largest maxUnavailable", "all nodes can update at once",
			func(c *gen.Case) { makeOutdated(c); setBudget(c, intstr.FromInt32(math.MaxInt32), intstr.FromInt32(0)) },
			"delete  node-00  agent-017  Outdated\n",
		},
		{
			"largest maxSurge", "all nodes can update at once",
			func(c *gen.Case) { makeOutdated(c); setBudget(c, intstr.FromInt32(0), intstr.FromInt32(math.MaxInt32)) },
			"create  node-00  SurgeStarted\n",
		},
		{
			"largest percentage", "all nodes can update at once",
			func(c *gen.Case) {
				makeOutdated(c)
				setBudget(c, intstr.FromString("9223372036854775807%"), intstr.FromInt32(0))
			},
			"delete  node-00  agent-017  Outdated\n",
		},
		{
			"no revisionHistoryLimit", "the API default is 10, and there are only three old revisions",
			func(c *gen.Case) { c.Snapshot.Objects.DaemonSet.Spec.RevisionHistoryLimit = nil },
			"node  node-00  Run  [agent-017 updated Live Available]\n",
		},
		{
			"largest revisionHistoryLimit", "all revisions are kept",
			func(c *gen.Case) {
				c.Snapshot.Objects.DaemonSet.Spec.RevisionHistoryLimit = ptr.To(int32(math.MaxInt32))
			},
			"node  node-00  Run  [agent-017 updated Live Available]\n",
		},
		{
			"largest minReadySeconds", "the pod becomes available after 68 years",
			func(c *gen.Case) { c.Snapshot.Objects.DaemonSet.Spec.MinReadySeconds = math.MaxInt32 },
			"node  node-00  Run  MinReadySeconds until 2094-",
		},
		{
			"empty selector", "it matches all pods, so the DaemonSet is skipped",
			func(c *gen.Case) { c.Snapshot.Objects.DaemonSet.Spec.Selector = &metav1.LabelSelector{} },
			"reason  SelectsEverything\n",
		},
		{
			"pod without a status", "the pod is not ready",
			func(c *gen.Case) { c.Snapshot.Objects.Pods[0].Status = corev1.PodStatus{} },
			"node  node-00  Run  PodNotReady  [agent-017 updated Live NotReady]\n",
		},
		{
			"empty pod", "the selector does not match, so the DaemonSet does not own the pod",
			func(c *gen.Case) { c.Snapshot.Objects.Pods[0] = &corev1.Pod{} },
			"create  node-00  MissingPod\n",
		},
		{
			"pod without labels", "the selector no longer matches",
			func(c *gen.Case) { c.Snapshot.Objects.Pods[0].Labels = nil },
			"release  Pod agent-017  SelectorMismatch\n",
		},
		{
			"pod without a UID", "the name is enough to delete the pod",
			func(c *gen.Case) { makeOutdated(c); c.Snapshot.Objects.Pods[0].UID = "" },
			"delete  node-00  agent-017  Outdated\n",
		},
		{
			"node without labels", "the template requires no labels",
			func(c *gen.Case) { c.Snapshot.Objects.Nodes[0].Labels = nil },
			"node  node-00  Run  [agent-017",
		},
		{
			"node selector with an empty value", "a missing label is different from an empty value",
			func(c *gen.Case) {
				c.Snapshot.Objects.Nodes[0].Labels = nil
				c.Snapshot.Objects.DaemonSet.Spec.Template.Spec.NodeSelector = map[string]string{"zone": ""}
			}, "delete  node-00  agent-017  NodeUnsuitable\n",
		},
		{
			"no nodes", "the pod is bound to a missing node",
			func(c *gen.Case) { c.Snapshot.Objects.Nodes = nil },
			"warning  Pod agent-017  PodOnMissingNode  node-00\n",
		},
		{
			"only a DaemonSet", "its first revision is missing",
			func(c *gen.Case) { c.Snapshot.Objects = daemonset.Objects{DaemonSet: c.Snapshot.Objects.DaemonSet} },
			"history  create  agent-",
		},
		{
			"revision with nil data", "the revision contains no template",
			func(c *gen.Case) { c.Snapshot.Objects.Revisions[0].Data.Raw = nil },
			"warning  ControllerRevision agent-",
		},
		{
			"revision with empty data", "the revision contains no template",
			func(c *gen.Case) { c.Snapshot.Objects.Revisions[0].Data.Raw = []byte{} },
			"warning  ControllerRevision agent-",
		},
		{
			"revision with incomplete JSON", "the revision contains no template",
			func(c *gen.Case) { c.Snapshot.Objects.Revisions[0].Data.Raw = []byte(`{"spec":{"templ`) },
			"warning  ControllerRevision agent-",
		},
		{
			"revision with deeply nested JSON", "decoding must not exhaust the stack",
			func(c *gen.Case) {
				c.Snapshot.Objects.Revisions[0].Data.Raw = []byte(strings.Repeat(`{"spec":`, 1<<17))
			},
			"warning  ControllerRevision agent-",
		},
		{
			"revision with the largest number", "the current revision cannot get a higher number",
			func(c *gen.Case) { c.Snapshot.Objects.Revisions[0].Revision = math.MaxInt64 },
			"revision  agent-",
		},
		{
			"time in the year 9999", "the pod has been ready for a long time",
			func(c *gen.Case) {
				c.Snapshot.Now = time.Date(9999, time.December, 31, 23, 59, 59, 0, time.UTC)
				c.Snapshot.Objects.DaemonSet.Spec.MinReadySeconds = 10
			}, "node  node-00  Run  [agent-017 updated Live Available]\n",
		},
		{
			"largest collisionCount", "any count can be part of the hash",
			func(c *gen.Case) {
				c.Snapshot.Objects.Revisions = nil
				c.Snapshot.Objects.DaemonSet.Status.CollisionCount = ptr.To(int32(math.MaxInt32))
			}, "history  create  agent-",
		},
		{
			"wrong numbers in the status", "the plan counts the pods again",
			func(c *gen.Case) {
				c.Snapshot.Objects.DaemonSet.Status.NumberReady = math.MaxInt32
				c.Snapshot.Objects.DaemonSet.Status.NumberUnavailable = math.MinInt32
			}, "status  desired=1 current=1 ready=1 updated=1 available=1 unavailable=0 ",
		},
		{
			"label of 1 MiB", "labels have no maximum length",
			func(c *gen.Case) {
				c.Snapshot.Objects.Nodes[0].Labels = map[string]string{"big": strings.Repeat("x", 1<<20)}
			},
			"node  node-00  Run  [agent-017",
		},
		{
			"annotation of 1 MiB", "the revision gets the annotations of the DaemonSet",
			func(c *gen.Case) {
				c.Snapshot.Objects.DaemonSet.Annotations = map[string]string{"big": strings.Repeat("x", 1<<20)}
				c.Snapshot.Objects.Revisions = nil
			}, "history  create  agent-",
		},
		{
			"negative burst", "the default applies",
			func(c *gen.Case) { makeOutdated(c); c.Options.Burst = -1 },
			"delete  node-00  agent-017  Outdated\n",
		},
		{
			"largest number of pending creates", "the plan waits until the deadline",
			func(c *gen.Case) {
				c.Snapshot.Pending.Creates = math.MaxInt
				c.Snapshot.Pending.Deadline = c.Snapshot.Now.Add(time.Minute)
			}, "reason  WritesPending\n",
		},
		{
			"negative number of pending creates", "no writes are pending",
			func(c *gen.Case) { makeOutdated(c); c.Snapshot.Pending.Creates = -1 },
			"delete  node-00  agent-017  Outdated\n",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			c := plainCase()
			tt.give(&c)
			plan, err := daemonset.Compute(c.Snapshot, c.Options)
			require.NoError(t, err, tt.why)
			_, err = textOf(plan)
			require.NoError(t, err)
			text := daemonset.Describe(plan)
			assert.True(t, strings.Contains("\n"+text, "\n"+tt.want), "%s\nwant a line that starts with\n%s\nin\n%.4000s", tt.why, tt.want, text)
		})
	}
}

// TestLongNames checks names around the maximum length in the API, and far above it.
func TestLongNames(t *testing.T) {
	for _, length := range []int{63, 252, 253, 254, 4096} {
		c := plainCase()
		name := strings.Repeat("n", length)
		c.Snapshot.Objects.Nodes[0].Name = name
		c.Snapshot.Objects.DaemonSet.Name = name
		c.Snapshot.Objects.Pods, c.Snapshot.Objects.Revisions = nil, nil
		plan, err := daemonset.Compute(c.Snapshot, c.Options)
		require.NoError(t, err)
		require.Len(t, plan.Creates, 1)
		pod := plan.Pod(plan.Creates[0])
		assert.LessOrEqual(t, len(pod.GenerateName), max(253, length), "an API server rejects longer names")
		assert.True(t, strings.HasPrefix(pod.GenerateName, name))
		assert.Equal(t, name, nodeNameOf(pod))
	}
}
