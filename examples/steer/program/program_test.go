package program_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/daemonplan/daemonplan/clusterapi/clientgo"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/rollout/policy"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes/fake"
	"k8s.io/client-go/kubernetes/scheme"

	"github.com/daemonplan/daemonplan/examples/steer/manifests"
	"github.com/daemonplan/daemonplan/examples/steer/program"
)

func newDaemonSet(annotations map[string]string) *appsv1.DaemonSet {
	app := map[string]string{"app": "agent"}
	return &appsv1.DaemonSet{
		ObjectMeta: metav1.ObjectMeta{Namespace: "ops", Name: "agent", UID: "agent", Generation: 1, Annotations: annotations},
		Spec: appsv1.DaemonSetSpec{
			Selector:       &metav1.LabelSelector{MatchLabels: app},
			UpdateStrategy: appsv1.DaemonSetUpdateStrategy{Type: appsv1.OnDeleteDaemonSetStrategyType},
			Template:       corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: app}},
		},
		Status: appsv1.DaemonSetStatus{
			ObservedGeneration: 1,
			Conditions:         []appsv1.DaemonSetCondition{{Type: "Other", Status: corev1.ConditionTrue}},
		},
	}
}

// start runs the program until the end of the test, in a cluster with two outdated pods.
func start(t *testing.T, ds *appsv1.DaemonSet, dryRun bool) (*fake.Clientset, http.Handler) {
	t.Helper()
	objects := []runtime.Object{ds}
	for _, name := range []string{"a", "b"} {
		pod := &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{
				Namespace: ds.Namespace, Name: name, UID: types.UID(name), Labels: map[string]string{"app": "agent", appsv1.ControllerRevisionHashLabelKey: "old"},
				OwnerReferences: []metav1.OwnerReference{*metav1.NewControllerRef(ds, appsv1.SchemeGroupVersion.WithKind("DaemonSet"))},
			},
			Spec:   corev1.PodSpec{NodeName: name},
			Status: corev1.PodStatus{Phase: corev1.PodRunning, Conditions: []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}},
		}
		objects = append(objects, pod, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name, UID: types.UID(name)}})
	}
	cfg := clientgo.Config{Client: fake.NewClientset(objects...), Trim: true}
	cfg.Driver.DryRun = dryRun
	cfg.Driver.Options.Policy = policy.FromAnnotation(policy.Annotation)
	program.New().Configure(&cfg)
	controller, err := clientgo.New(cfg)
	require.NoError(t, err)
	ctx, cancel := context.WithCancel(t.Context())
	stopped := make(chan error, 1)
	go func() { stopped <- controller.Run(ctx) }()
	t.Cleanup(func() {
		cancel()
		require.NoError(t, <-stopped)
	})
	require.Eventually(t, func() bool { return controller.Ready() == nil }, time.Minute, time.Millisecond)
	return cfg.Client.(*fake.Clientset), controller.Handler()
}

// look returns the names of the pods, and the reasons of the true conditions.
func look(t *testing.T, client *fake.Clientset) string {
	t.Helper()
	pods, err := client.CoreV1().Pods("ops").List(t.Context(), metav1.ListOptions{})
	require.NoError(t, err)
	ds, err := client.AppsV1().DaemonSets("ops").Get(t.Context(), "agent", metav1.GetOptions{})
	require.NoError(t, err)
	var parts []string
	for i := range pods.Items {
		parts = append(parts, pods.Items[i].Name)
	}
	for _, c := range ds.Status.Conditions {
		if c.Status == corev1.ConditionTrue {
			parts = append(parts, fmt.Sprintf("%s=%s", c.Type, c.Reason))
		}
	}
	slices.Sort(parts)
	return strings.Join(parts, " ")
}

func TestSync(t *testing.T) {
	client, handler := start(t, newDaemonSet(map[string]string{policy.Annotation: "maxUnavailable: 1"}), false)
	want := "Other= Reconciling=Updating Steered=None b"
	require.Eventually(t, func() bool { return look(t, client) == want }, time.Minute, time.Millisecond, "deletes one pod")
	metrics := httptest.NewRecorder()
	handler.ServeHTTP(metrics, httptest.NewRequest(http.MethodGet, "/metrics", http.NoBody))
	require.Contains(t, metrics.Body.String(), `daemonplan_steered_phase{name="agent",namespace="ops",phase="Updating"} 1`)
	ds := newDaemonSet(nil)
	ds.Status.Conditions = append(ds.Status.Conditions, appsv1.DaemonSetCondition{Type: "Steered", Status: corev1.ConditionTrue})
	_, err := client.AppsV1().DaemonSets("ops").Update(t.Context(), ds, metav1.UpdateOptions{})
	require.NoError(t, err)
	require.Eventually(t, func() bool { return look(t, client) == "Other= b" }, time.Minute, time.Millisecond, "removes its conditions")
}

// TestNoWrites starts a dry run, and the program for a DaemonSet without a policy.
func TestNoWrites(t *testing.T) {
	steered := map[string]string{policy.Annotation: ""}
	dryRun, _ := start(t, newDaemonSet(steered), true)
	withoutPolicy, _ := start(t, newDaemonSet(nil), false)
	for _, client := range []*fake.Clientset{dryRun, withoutPolicy} {
		require.Never(t, func() bool { return look(t, client) != "Other= a b" }, 300*time.Millisecond, 20*time.Millisecond)
	}
}

// TestPermissions checks that the program cannot change what runs. The tests of examples/e2e show that the permissions suffice.
func TestPermissions(t *testing.T) {
	var granted []string
	for document := range strings.SplitSeq(string(manifests.Steer), "\n---\n") {
		object, _, err := scheme.Codecs.UniversalDeserializer().Decode([]byte(document), nil, nil)
		require.NoError(t, err)
		var rules []rbacv1.PolicyRule
		switch o := object.(type) {
		case *rbacv1.ClusterRole:
			rules = o.Rules
		case *rbacv1.Role:
			rules = o.Rules
		}
		for _, rule := range rules {
			granted = append(granted, strings.Join(rule.Resources, ",")+": "+strings.Join(rule.Verbs, ","))
		}
	}
	assert.Equal(t, []string{
		"nodes: list,watch", "pods: list,watch,delete", "daemonsets: get,list,watch", "controllerrevisions: list,watch,update",
		"daemonsets/status: patch", "events: create,patch", "leases: create", "leases: get,update",
	}, granted)
}

func TestRunsOnLinux(t *testing.T) {
	documents := strings.Split(string(manifests.Steer), "\n---\n")
	var deployment appsv1.Deployment
	_, _, err := scheme.Codecs.UniversalDeserializer().Decode([]byte(documents[len(documents)-1]), nil, &deployment)
	require.NoError(t, err)
	assert.Equal(t, "linux", deployment.Spec.Template.Spec.NodeSelector[corev1.LabelOSStable])
}

// TestComparisonTolerations plans with the options that the command line sets.
func TestComparisonTolerations(t *testing.T) {
	t.Setenv("KUBECONFIG", filepath.Join(t.TempDir(), "none"))
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/version" {
			stop() // the program is configured
		}
		fmt.Fprint(w, "{}")
	}))
	defer server.Close()
	p := program.New()
	require.Zero(t, p.Run(ctx, []string{"--server=" + server.URL, "--listen="}, io.Discard, io.Discard))

	ds := newDaemonSet(map[string]string{policy.Annotation: ""})
	ds.Spec.Template.Spec.Tolerations = []corev1.Toleration{{Key: "level", Operator: corev1.TolerationOpGt, Value: "1"}}
	node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "a"}}
	node.Spec.Taints = []corev1.Taint{{Key: "level", Value: "5", Effect: corev1.TaintEffectNoExecute}}
	plan, err := p.Plan(daemonset.Snapshot{Now: time.Now(), Objects: daemonset.Objects{DaemonSet: ds, Nodes: []*corev1.Node{node}}}, daemonset.Options{})
	require.NoError(t, err)
	require.Len(t, plan.Nodes, 1)
	assert.Equal(t, placement.Run, plan.Nodes[0].Placement.Decision)
}
