package command_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/rollout/policy"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"

	"github.com/daemonplan/daemonplan/examples/controller/command"
)

func TestPlans(t *testing.T) {
	invalid := daemonSet("invalid", "")
	invalid.Spec.Selector = nil
	client := newClient(node("a"), node("b"), daemonSet("agent", ""), invalid, daemonSet("other", "blue"))
	p := start(t, client, "--dry-run", "--listen=127.0.0.1:0")
	eventually(t, func() bool { return strings.Count(p.get(t, "/plans"), "\n") == 4 })
	assert.Regexp(t, `^200
NAMESPACE  NAME     LAST SYNC +CHANGES +ERROR
ops        agent    \S+Z  change 1 revision\(s\), create 2 pod\(s\)  +
ops        invalid  \S+Z  none +\S.*selector.*
$`, p.get(t, "/plans"))

	assert.Regexp(t, `(?s)^200\ndaemonset  ops/agent\n.*\ncreate  a  MissingPod\n.*\nnode  b  Run  MissingPod`, p.get(t, "/plans/ops/agent"))
	var plan daemonset.Plan
	require.NoError(t, json.Unmarshal([]byte(strings.TrimPrefix(p.get(t, "/plans/ops/agent?format=json"), "200\n")), &plan))
	assert.Len(t, plan.Nodes, 2)

	assert.Equal(t, "404\nclusterapi: DaemonSet ops/other: not found or not selected\n", p.get(t, "/plans/ops/other"))
	assert.Regexp(t, `^503\n.*selector`, p.get(t, "/plans/ops/invalid"))
	assert.Regexp(t, "^200\n", p.get(t, "/readyz"))

	require.NoError(t, client.AppsV1().DaemonSets("ops").Delete(t.Context(), "agent", metav1.DeleteOptions{}))
	eventually(t, func() bool { return !strings.Contains(p.get(t, "/plans"), "agent") })
}

// TestPlansContainNoSecrets covers the places of a DaemonSet that can contain a secret.
func TestPlansContainNoSecrets(t *testing.T) {
	ds := daemonSet("agent", "")
	ds.Annotations = map[string]string{"kubectl.kubernetes.io/last-applied-configuration": "secret"}
	ds.Spec.Template.Annotations = map[string]string{"token": "secret"}
	container := &ds.Spec.Template.Spec.Containers[0]
	container.Env = []corev1.EnvVar{{Name: "TOKEN", Value: "secret"}}
	container.Command, container.Args = []string{"agent", "secret"}, []string{"--token=secret"}
	p := start(t, newClient(node("a"), ds), "--dry-run", "--listen=127.0.0.1:0")
	eventually(t, func() bool { return strings.Contains(p.get(t, "/plans"), "agent") })
	for _, path := range []string{"/plans", "/plans/ops/agent", "/plans/ops/agent?format=json"} {
		body := p.get(t, path)
		assert.Regexp(t, "(?s)^200\n.*agent", body, path)
		assert.NotContains(t, body, "secret", path)
	}
}

// TestRolloutPlansContainNoSecrets covers the stable template in a rollback and in a new pod.
func TestRolloutPlansContainNoSecrets(t *testing.T) {
	old, ds := plantest.DaemonSet("ops/agent", plantest.Image("v1")), plantest.DaemonSet("ops/agent", plantest.Image("v2"))
	old.Spec.Template.Spec.Containers[0].Args = []string{"--token=secret"}
	for want, tt := range map[string]struct {
		policy string
		pod    *corev1.Pod
	}{
		`"rollback"`:   {"maxFailed: {pods: 1, deadline: 1s, rollback: true}", plantest.Pod(ds, "b", plantest.NotReady())},
		`"MissingPod"`: {"{canary: {nodes: 1}, keepStable: true}", plantest.Pod(old, "b")},
		`"StablePod"`:  {"{paused: true, keepStable: true}", plantest.Pod(old, "b")},
	} {
		ds.Annotations = map[string]string{policy.Annotation: tt.policy}
		s := plantest.Snapshot(ds, old, ds, node("a"), node("b"), node("c"), plantest.Pod(old, "a"), tt.pod)
		s.Now = s.Now.Add(time.Hour)
		plan, err := daemonset.Compute(s, daemonset.Options{Policy: policy.FromAnnotation(policy.Annotation)})
		require.NoError(t, err)
		body, err := json.Marshal(command.WithoutTemplates(plan))
		require.NoError(t, err)
		assert.Contains(t, string(body), want)
		assert.NotContains(t, string(body)+daemonset.Describe(plan), "secret", want)
	}
}

func TestMethodsContainNoSecrets(t *testing.T) {
	body, err := json.Marshal(command.WithoutTemplates(daemonset.Plan{
		Pulls:   []daemonset.PodPull{{Node: "pulling", Pod: &corev1.Pod{Spec: corev1.PodSpec{ServiceAccountName: "secret"}}}},
		Updates: []daemonset.PodUpdate{{Node: "patching", Patch: []byte(`{"spec":"secret"}`)}},
	}))
	require.NoError(t, err)
	assert.Regexp(t, "pulling.*patching", string(body))
	assert.NotContains(t, string(body), "secret")
}

func TestPhaseIsPublished(t *testing.T) {
	ds := daemonSet("agent", "")
	ds.Annotations = map[string]string{policy.Annotation: "canary: {nodes: 1}"}
	client := newClient(ds)
	start(t, client, "--leader-elect=false", "--listen=")
	eventually(t, func() bool { return len(events(t, client)["Complete"]) > 0 })
}

// TestHostHeader requires that a web page cannot read plans through DNS rebinding. Metrics and probes contain no secrets,
// and Prometheus may use a DNS name.
func TestHostHeader(t *testing.T) {
	p := start(t, newClient(node("a"), daemonSet("agent", "")), "--dry-run", "--listen=127.0.0.1:0")
	eventually(t, func() bool { return strings.Contains(p.get(t, "/plans"), "agent") })
	tests := []struct {
		host, path string
		want       string
	}{
		{"127.0.0.1:8080", "/plans", "200"},
		{"10.0.0.7", "/plans/ops/agent", "200"},
		{"[::1]:8080", "/plans", "200"},
		{"localhost:8080", "/plans", "200"},
		{"example.com", "/plans", "403"},
		{"example.com:8080", "/plans/ops/agent?format=json", "403"},
		{"127.0.0.1.example.com", "/plans", "403"},
		{"localhost.example.com:8080", "/plans", "403"},
		{"controller.example.com:8080", "/metrics", "200"},
		{"controller.example.com:8080", "/healthz", "200"},
		{"controller.example.com:8080", "/readyz", "200"},
	}
	for _, tt := range tests {
		assert.Equal(t, tt.want, p.getAs(t, tt.host, tt.path)[:3], "%s%s", tt.host, tt.path)
	}
}

// TestPlanDuringSync requests a plan while a sync creates a pod. The response must wait for the end of the sync.
func TestPlanDuringSync(t *testing.T) {
	client := newClient(node("a"), daemonSet("agent", ""))
	creating, release := make(chan struct{}), make(chan struct{})
	client.PrependReactor("create", "pods", func(clienttesting.Action) (bool, runtime.Object, error) {
		close(creating)
		<-release
		return false, nil, nil
	})
	p := start(t, client, "--leader-elect=false", "--listen=127.0.0.1:0")
	<-creating
	time.AfterFunc(200*time.Millisecond, func() { close(release) })
	assert.Regexp(t, `(?s)^200\n.*\nnode  a  Run  PodNotReady  \[agent-`, p.get(t, "/plans/ops/agent"))
}

func TestDryRun(t *testing.T) {
	client := newClient(node("a"), daemonSet("agent", ""))
	p := start(t, client, "--dry-run", "--listen=")
	eventually(t, func() bool { return len(events(t, client)["DryRunPlan"]) == 1 })
	_, err := client.CoreV1().Nodes().Create(t.Context(), node("b"), metav1.CreateOptions{})
	require.NoError(t, err)
	eventually(t, func() bool { return len(events(t, client)["DryRunPlan"]) == 2 })
	require.NoError(t, p.stop())
	assert.ElementsMatch(t, []string{
		"would change 1 revision(s), create 1 pod(s)",
		"would change 1 revision(s), create 2 pod(s)",
	}, events(t, client)["DryRunPlan"])
	assert.Equal(t, []string{"create events", "create nodes"}, writes(client))
}

func TestDryRunWithoutEvents(t *testing.T) {
	client := newClient(node("a"), daemonSet("agent", ""))
	p := start(t, client, "--dry-run", "--dry-run-events=false", "--listen=")
	eventually(t, func() bool { return strings.Contains(p.log.String(), `daemonset=ops/agent plan="would change 1`) })
	require.NoError(t, p.stop())
	assert.Empty(t, writes(client))
}

// writes returns the writes that the client sent, without repetitions.
func writes(client *fake.Clientset) []string {
	var list []string
	for _, action := range client.Actions() {
		if verb := action.GetVerb(); !slices.Contains([]string{"get", "list", "watch"}, verb) {
			list = append(list, verb+" "+action.GetResource().Resource)
		}
	}
	slices.Sort(list)
	return slices.Compact(list)
}

func TestPullPodsAreCountedApart(t *testing.T) {
	plan := daemonset.Plan{Deletes: []daemonset.PodDelete{{Reason: daemonset.PullEnded}, {}, {}}}
	assert.Equal(t, "delete 2 pod(s), end 1 pull(s)", command.Describe(plan))
}
