package e2e_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/daemonplan/daemonplan/examples/drain/gate"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
)

// drainedLabel returns a gate for each fixture, because each DaemonSet needs its own label.
func (s *fixture) drainedLabel() string { return "example.com/" + s.ns }

// gate runs examples/drain. Node 0 has a workload with a disruption budget, and the program. A person has cordoned node 1.
func (r *methodRunner) gate(t *testing.T) {
	t.Helper()
	s, nodes := r.start(t, 2, "inPlace: true", pullAlways)
	s.change(r.policy("inPlace: true\ngate: " + s.drainedLabel()))
	d, before := newDrainFixture(s), s.uids()
	s.changeNode(s.node(1), func(node *corev1.Node) { node.Spec.Unschedulable = true })
	blocked := func() bool { return strings.Contains(fmt.Sprint(d.err), "disruption budget") }
	released := func() bool { return d.state(0) == "" && d.state(1) == "cordon" }
	token := func() string { return s.pods()[s.node(0)].Labels[rollout.RequestLabel] }

	s.change(image("v2"))
	d.until("the budget blocks the drain", blocked)
	assert.Equal(t, []string{"cordon ours working", "cordon"}, []string{d.state(0), d.state(1)})
	s.change(image("v1"))
	d.until("the withdrawn request releases the node", released)
	s.waitForEnd()

	s.change(image("v3"))
	d.until("the budget blocks the drain again", blocked)
	old := token()
	s.change(image("v4-4s"))
	s.eventually("the request changes", func() (bool, string) { now := token(); return now != "" && now != old, now })
	d.until("the budget still blocks", blocked)
	assert.True(t, d.has("workload"))
	assert.Len(t, slices.Concat(nodes[0].runs(), nodes[1].runs()), 2, "no daemon has stopped")

	require.NoError(t, s.client.PolicyV1().PodDisruptionBudgets(s.ns).Delete(s.ctx, "workload", metav1.DeleteOptions{}))
	d.until("the first node is released", func() bool { return d.state(0) == "" })
	down, _ := nodes[0].outage() // the new container runs already
	assert.True(t, slices.ContainsFunc(nodes[0].journal(), func(e runtimeEvent) bool {
		return e.Pod == "workload" && e.Action == "stop" && e.Time.Before(down)
	}), "the workload stops before the daemon")
	d.until("both nodes are patched", func() bool { return s.versions() == "v4-4s:2" && released() })
	s.waitForEnd()
	assert.Equal(t, before, s.uids())

	s.change(r.policy("gate: " + s.drainedLabel()))
	s.change(image("v5"))
	d.until("both pods are replaced", func() bool { return s.versions() == "v5:2" && released() })
	s.waitForEnd()
	assert.Zero(t, countSamePods(before, s.uids()))
	assert.True(t, d.has("daemonplan-drain"))
}

type drainFixture struct {
	*fixture
	account kubernetes.Interface // with the role of the example
	err     error                // of the last Sync
}

// drainAccount returns a client with the role of the example.
func (s *fixture) drainAccount() kubernetes.Interface {
	s.kubectl("", "apply", "--server-side", "-f", "../drain/role.yaml")
	s.kubectl("", "create", "clusterrolebinding", s.ns, "--clusterrole=daemonplan-drain", "--user="+s.ns)
	return s.clientOf(s.ns)
}

func (s *fixture) clientOf(user string) kubernetes.Interface {
	config := rest.CopyConfig(s.plane.Config)
	config.Impersonate.UserName = user
	return kubernetes.NewForConfigOrDie(config)
}

func newDrainFixture(s *fixture) *drainFixture {
	account := s.drainAccount()
	owner, err := s.client.CoreV1().ConfigMaps(s.ns).Create(s.ctx, &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: "owner"}}, metav1.CreateOptions{})
	require.NoError(s.t, err)
	for _, name := range []string{"workload", "daemonplan-drain"} {
		_, err := s.client.CoreV1().Pods(s.ns).Create(s.ctx, &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{
				Name: name, Labels: map[string]string{"app.kubernetes.io/name": name},
				OwnerReferences: []metav1.OwnerReference{*metav1.NewControllerRef(owner, corev1.SchemeGroupVersion.WithKind("ConfigMap"))},
			},
			Spec: corev1.PodSpec{NodeName: s.node(0), Containers: []corev1.Container{{Name: "main", Image: "registry.example/other:v1"}}},
		}, metav1.CreateOptions{})
		require.NoError(s.t, err)
	}
	s.kubectl("", "create", "pdb", "workload", "--selector=app.kubernetes.io/name=workload", "--min-available=1")
	s.kubectl("", "wait", "pdb/workload", "--for=jsonpath={.status.currentHealthy}=1", "--timeout=2m")
	return &drainFixture{fixture: s, account: account}
}

// until uses a new Gate for each Sync, like a program that restarts all the time.
func (d *drainFixture) until(what string, done func() bool) {
	d.t.Helper()
	d.eventually(what, func() (bool, string) {
		time.Sleep(250 * time.Millisecond)
		d.err = gate.Gate{Client: d.account, Namespace: d.ns, Name: daemonSetName, Label: d.drainedLabel()}.Sync(d.ctx, time.Now())
		first, second := d.state(0), d.state(1)
		require.True(d.t, strings.HasPrefix(second, "cordon"), "the cordon of the person stays")
		require.True(d.t, first == "" || second == "cordon", "two nodes are held: %q, %q", first, second)
		return done(), fmt.Sprintf("%q, %q, %v, %s", first, second, d.err, condition(d.get(), "Reconciling").Message)
	})
}

// state returns text such as "cordon ours working".
func (d *drainFixture) state(i int) string {
	node, err := d.client.CoreV1().Nodes().Get(d.ctx, d.node(i), metav1.GetOptions{})
	require.NoError(d.t, err)
	text := node.Labels[d.drainedLabel()]
	if metav1.HasAnnotation(node.ObjectMeta, d.drainedLabel()) {
		text = "ours " + text
	}
	if node.Spec.Unschedulable {
		text = "cordon " + text
	}
	return strings.TrimSpace(text)
}

func (d *drainFixture) has(name string) bool {
	return slices.ContainsFunc(d.allPods(), func(pod corev1.Pod) bool { return pod.Name == name && pod.DeletionTimestamp == nil })
}
