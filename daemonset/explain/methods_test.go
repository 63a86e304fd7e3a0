package explain_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/explain"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/status"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/daemonset/summary"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// edit changes the objects after their first plan.
type edit func(*daemonset.Objects, daemonset.Plan)

// methodCase is an update of the nodes a and b from v1 to v2.
type methodCase struct {
	name, policy string
	updated      int
	template     func(t *corev1.PodTemplateSpec, version string)
	edit         edit
	phase        status.Phase
	want         string
}

func (c methodCase) build(t *testing.T) (daemonset.Snapshot, daemonset.Plan) {
	t.Helper()
	version := func(v string) *appsv1.DaemonSet {
		ds := plantest.DaemonSet("demo/agent", plantest.Image("agent:"+v))
		metav1.SetMetaDataAnnotation(&ds.ObjectMeta, policy.Annotation, c.policy)
		if c.template != nil {
			c.template(&ds.Spec.Template, v)
		}
		return ds
	}
	v1, v2 := version("v1"), version("v2")
	s := plantest.Snapshot(v2, v1, v2, plantest.Node("a"), plantest.Node("b"))
	for i, node := range s.Objects.Nodes {
		pod := plantest.Pod(v1, node.Name)
		if i < c.updated {
			pod = plantest.Pod(v2, node.Name)
		}
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "main", ContainerID: "old", Ready: true}}
		s.Objects.Pods = append(s.Objects.Pods, pod)
	}
	compute := func() daemonset.Plan {
		p, err := daemonset.Compute(s, daemonset.Options{Policy: policy.FromAnnotation(policy.Annotation)})
		require.NoError(t, err)
		return p
	}
	if c.edit != nil {
		c.edit(&s.Objects, compute())
	}
	return s, compute()
}

func minutesAgo(n int) metav1.Time {
	return metav1.NewTime(plantest.Now().Add(-time.Duration(n) * time.Minute))
}

func pulled(age int, s corev1.PodStatus) edit {
	return func(o *daemonset.Objects, p daemonset.Plan) {
		pod := p.Pulls[0].Pod
		pod.CreationTimestamp, pod.Status = minutesAgo(age), s
		o.Pods = append(o.Pods, pod)
	}
}

func requested(age int) edit {
	return func(o *daemonset.Objects, p daemonset.Plan) {
		o.Pods[0].Labels[rollout.RequestLabel] = p.Requests[0].Token
		o.Pods[0].Annotations = map[string]string{rollout.RequestTimeAnnotation: minutesAgo(age).Format(time.RFC3339)}
	}
}

func held(ready time.Duration) edit {
	return func(o *daemonset.Objects, _ daemonset.Plan) {
		plantest.Label("example.com/drained", "working")(o.Nodes[0])
		plantest.ReadyFor(ready)(o.Pods[0])
	}
}

func refused(age int, reason, message string) edit {
	return func(o *daemonset.Objects, _ daemonset.Plan) {
		o.Events = []*corev1.Event{{
			InvolvedObject: corev1.ObjectReference{Kind: "DaemonSet", Namespace: "demo", Name: "agent"},
			Reason:         reason, Message: message, FirstTimestamp: minutesAgo(age),
		}}
	}
}

// patched stops a container that has crashed often with its old image.
func patched(age int) edit {
	return func(o *daemonset.Objects, _ daemonset.Plan) {
		text := fmt.Sprintf(`{"time":%q,"containers":[{"name":"main","id":"old","restarts":9}]}`, minutesAgo(age).Format(time.RFC3339))
		o.Pods[0].Annotations = map[string]string{rollout.PatchAnnotation: text}
		c := &o.Pods[0].Status.ContainerStatuses[0]
		c.RestartCount = 9
		c.State.Terminated = &corev1.ContainerStateTerminated{ContainerID: "old", ExitCode: 143, StartedAt: minutesAgo(age + 1), FinishedAt: minutesAgo(age)}
	}
}

func stalled(write clusterapi.Verb, cause string) edit {
	message := fmt.Sprintf("The old pod stays, because the API server refuses to %s p: %s", write, cause)
	return func(o *daemonset.Objects, _ daemonset.Plan) {
		o.DaemonSet.Status.Conditions = []appsv1.DaemonSetCondition{
			{Type: daemonset.Stalled, Status: corev1.ConditionTrue, Message: message, LastTransitionTime: minutesAgo(11)},
		}
	}
}

func refusedNow(cause string) edit {
	return func(o *daemonset.Objects, p daemonset.Plan) {
		stalled(clusterapi.CreatePull, cause)(o, p)
		o.DaemonSet.Status.Conditions[0].LastTransitionTime = minutesAgo(0)
	}
}

// failLast stores the record of a running update, and then lets a pod fail when all are updated.
func failLast(o *daemonset.Objects, p daemonset.Plan) {
	for _, c := range p.Revisions {
		o.Revisions[c.Revision.Revision-1] = c.Revision
	}
	o.Pods[0].Labels[rollout.FailedLabel], o.Pods[1].Labels[appsv1.ControllerRevisionHashLabelKey] = p.Revision.Hash, p.Revision.Hash
}

func methodCases() []methodCase {
	const pull, gate, inPlace, steps = "prePull: true", "gate: example.com/drained", "inPlace: true", "{steps: [1], analysis: external}"
	done := corev1.PodStatus{Phase: corev1.PodFailed, ContainerStatuses: []corev1.ContainerStatus{{ImageID: "id"}}}
	bad := corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{
		{Name: "main", State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ErrImagePull", Message: "not found"}}},
	}}
	full, long := corev1.PodStatus{Phase: corev1.PodFailed, Reason: "OutOfpods"}, `"registry.example/`+strings.Repeat("team/", 20)+`agent:v2": `
	platform := *bad.DeepCopy()
	platform.ContainerStatuses[0].State.Waiting.Message = "failed to pull and unpack image " + long + "failed to resolve reference " + long +
		"no match for platform in manifest: not found"
	fail := func(o *daemonset.Objects, p daemonset.Plan) { o.Pods[0].Labels[rollout.FailedLabel] = p.Revision.Hash }
	replaced := func(name, reason string, change func(*corev1.PodTemplateSpec, string)) methodCase {
		return methodCase{name, inPlace, 0, change, nil, status.Progressing, "method: pull, replace (" + reason + ")"}
	}
	return []methodCase{
		{"a running pull", pull, 0, nil, pulled(1, corev1.PodStatus{}), status.Waiting, "): Pulling on node a\n"},
		{"a slow pull", pull, 0, nil, pulled(11, corev1.PodStatus{}), status.Stalled, "Pulling on node a"},
		{"a bad tag", pull, 0, nil, pulled(1, bad), status.Stalled, "PullFailed (ErrImagePull) on node a"},
		{"a new error", pull, 0, nil, pulled(0, bad), status.Waiting, "Node a cannot pull"},
		{"another CPU", pull, 0, nil, pulled(1, platform), status.Stalled, "does not exist for the CPU"},
		{"a briefly full node", pull, 0, nil, pulled(0, full), status.Waiting, "rejects its pull pod (OutOfpods)"},
		{"a full node", pull, 0, nil, pulled(6, full), status.Stalled, "0 to delete"},
		{"a new refusal", pull, 0, nil, refusedNow("exceeded quota"), status.Stalled, "remove prePull"},
		{"a quota", pull, 0, nil, refused(11, "FailedPull", "exceeded quota"), status.Stalled, "CreateRefused (ResourceQuota)"},
		{"a forbidden pull", pull, 0, nil, refused(0, "FailedPull", `cannot create resource "pods"`), status.Stalled, "CreateRefused (Forbidden)"},
		{"a forbidden request", gate, 0, nil, refused(0, "FailedPatch", `cannot patch resource "pods"`), status.Stalled, "PatchRefused (Forbidden)"},
		{"no events", gate, 0, nil, stalled(clusterapi.SetRequest, `cannot patch resource "pods"`), status.Stalled, "PatchRefused (Forbidden)"},
		{"a quota without events", pull, 0, nil, stalled(clusterapi.CreatePull, "exceeded quota"), status.Stalled, "CreateRefused (ResourceQuota)"},
		{"a failed last pod", steps, 1, nil, failLast, status.Stalled, "AnalysisFailed on node a"},
		{"a new request", gate, 0, nil, requested(1), status.Waiting, "GateClosed on 1 node"},
		{"a silent gate", gate, 0, nil, requested(11), status.Stalled, "GateClosed on node a"},
		{"the last gate", gate, 2, nil, held(time.Minute), status.Waiting, "GateHeld on 1 node"},
		{"a forgotten gate", gate, 2, nil, held(time.Hour), status.Stalled, "GateHeld on node a"},
		{"no verdict", steps, 1, nil, nil, status.Waiting, "kubectl dsplan verdict"},
		{"a failed verdict", steps, 1, nil, fail, status.Stalled, "AnalysisFailed on node a"},
		{"a patch", inPlace, 0, nil, pulled(1, done), status.Progressing, "patching 1 pod"},
		{"a new patch", inPlace, 1, nil, patched(1), status.Waiting, "NotReady on node a for 1m, overdue in 9m"},
		{"a slow patch", inPlace, 1, nil, patched(11), status.Stalled, "NotReady on node a"},
		replaced("a restart", "NotOnlyImages", func(t *corev1.PodTemplateSpec, v string) { t.Annotations = map[string]string{"at": v} }),
		replaced("a newer server", "RevisionUnknown", func(t *corev1.PodTemplateSpec, _ string) {
			t.Annotations = map[string]string{"unknown-field/spec.new": "1"}
		}),
		replaced("an init image", "InitImageChanged", func(t *corev1.PodTemplateSpec, v string) {
			t.Spec.InitContainers = []corev1.Container{{Name: "init", Image: v}}
		}),
		replaced("a container without status", "PodDiffers", func(t *corev1.PodTemplateSpec, _ string) {
			t.Spec.InitContainers = []corev1.Container{{Name: "init", Image: "init"}}
		}),
		replaced("a readiness gate", "NeedsNewPod", func(t *corev1.PodTemplateSpec, _ string) {
			t.Spec.ReadinessGates = []corev1.PodReadinessGate{{ConditionType: "up"}}
		}),
		replaced("a startup probe", "ProbeNotRepeated", func(t *corev1.PodTemplateSpec, _ string) {
			t.Spec.Containers[0].StartupProbe = &corev1.Probe{}
		}),
		replaced("a hook", "HasPreStopHook", func(t *corev1.PodTemplateSpec, _ string) {
			t.Spec.Containers[0].Lifecycle = &corev1.Lifecycle{PreStop: &corev1.LifecycleHandler{}}
		}),
		replaced("a variable", "ReadsChangedLabel", func(t *corev1.PodTemplateSpec, _ string) {
			field := &corev1.ObjectFieldSelector{FieldPath: "metadata.labels['controller-revision-hash']"}
			t.Spec.Containers[0].Env = []corev1.EnvVar{{Name: "HASH", ValueFrom: &corev1.EnvVarSource{FieldRef: field}}}
		}),
	}
}

func TestMethodsAreShown(t *testing.T) {
	var all strings.Builder
	for _, tt := range methodCases() {
		s, p := tt.build(t)
		r := status.FromPlan(s, p, status.Options{})
		text := status.DescribeCauses(r, -1) + explain.Describe(explain.Nodes(s, p)[0])
		assert.Equal(t, tt.phase, r.Phase, tt.name)
		assert.Contains(t, text+r.Rollout.Message+summary.Plan(p, summary.Options{}), tt.want, tt.name)
		if tt.template == nil { // the gallery has the others
			text = strings.ReplaceAll(text, p.Revision.Hash, "HASH")
			fmt.Fprintf(&all, "# %s\n%s\n", tt.name, pullName.ReplaceAllString(text, "-pull"))
		}
	}
	plantest.GoldenText(t, "testdata/methods/shown.txt", all.String())
}

func TestSteeringShowsTheSameMethods(t *testing.T) {
	var all strings.Builder
	for _, tt := range methodCases() {
		s, p := tt.build(t)
		s.Objects.DaemonSet.Spec.UpdateStrategy.Type = appsv1.OnDeleteDaemonSetStrategyType
		steered, err := steer.Preview(s, daemonset.Options{})
		require.NoError(t, err)
		if steered.Reason == daemonset.UnknownTemplateFields {
			continue
		}
		if tt.name == "a newer server" { // only steering would create a pull pod from a part of the template
			assert.Contains(t, explain.Describe(explain.Nodes(s, steered)[0]), "method: replace (RevisionUnknown)")
			continue
		}
		assert.Equal(t, explain.Describe(explain.Nodes(s, p)[0]), explain.Describe(explain.Nodes(s, steered)[0]), tt.name)
		assert.Equal(t, tt.phase, status.FromPlan(s, steered, status.Options{}).Phase, tt.name)
		all.WriteString(summary.Plan(steered, summary.Options{}))
	}
	for _, line := range []string{
		"patch +Outdated +1 pod +a", "pull +the new images +1 node +a", "delete +PullEnded +1 pull pod +a", "0 to delete, 1 to patch",
		"send +a request to the gate +1 node +a", "method +pull, patch +2 nodes", "wait +AnalysisFailed +1 node +a",
	} {
		assert.Regexp(t, line, all.String())
	}
}

// pullName matches the part of a name that depends on the version of k8s.io/api.
var pullName = regexp.MustCompile(`-pull-[0-9a-f]{12}`)
