package e2e_test

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/daemonplan/daemonplan/rollout/policy"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/examples/e2e/controlplane"
)

// installation is a program that docs/install.md installs.
type installation struct {
	plane              *controlplane.Plane
	program, namespace string
}

// TestInstall applies the files of docs/install.md, and reads the metrics that the alert rules name.
func TestInstall(t *testing.T) {
	t.Parallel()
	plane, err := controlplane.Start(t.Context(), controlplane.Options{Bare: true, Users: []controlplane.User{steerUser(), controllers()[0].user}})
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, plane.Stop()) })
	page, err := os.ReadFile("../../docs/install.md")
	require.NoError(t, err)
	blocks := regexp.MustCompile("(?s)```yaml\n(.*?)```").FindAllStringSubmatch(string(page), -1)
	require.Len(t, blocks, 4, "steer, the patch for its guard, controller and Prometheus")
	steer, controller := installation{plane, "steer", "kube-system"}, installation{plane, "controller", "daemonplan-system"}
	steer.kubectl(t, "label", "namespace", "kube-system", "pod-security.kubernetes.io/enforce=restricted")
	steer.kubectl(t, "create", "serviceaccount", "default")
	_, err = plane.Client.CoreV1().Nodes().Create(t.Context(), &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "a"}}, metav1.CreateOptions{})
	require.NoError(t, err)
	steer.kubectl(t, "patch", "node", "a", "-p", `{"spec": {"taints": null}}`)

	controller.kustomize(t, blocks[2][1])
	assert.Contains(t, controller.admitted(t, "registry.example/team/daemonplan-controller:v1").Args, "--dry-run")
	assert.NotContains(t, steer.kustomize(t, blocks[0][1]+blocks[1][1]), "guard")
	t.Run("metrics of controller", controller.testMetrics)
	t.Run("metrics of steer", steer.testMetrics)
	objects := steer.kustomize(t, blocks[0][1])
	steer.admitted(t, "registry.example/team/daemonplan-steer:v1")

	assert.ElementsMatch(t, strings.Fields(objects), strings.Fields(steer.kubectl(t, "apply", "-o=name", "-f", "../steer/manifests")))
	steer.admitted(t, "registry.example/daemonplan-steer:v0")
	controller.kubectl(t, "apply", "-f", "../controller/manifests")
	controller.admitted(t, "registry.example/daemonplan-controller:v0")
	steer.testOptionalParts(t, string(page), objects)
}

// testOptionalParts compares a kustomization that has both parts, or one of them, with the files. The objects are the required ones.
func (i installation) testOptionalParts(t *testing.T, page, objects string) {
	t.Helper()
	folders := regexp.MustCompile(`\.\./examples/steer[/\w]*`).FindAllString(page, 3)
	kustomization := "resources:\n- " + strings.Join(folders, "\n- ")
	for path, without := range map[string][]string{"": nil, "methods.yaml": {"conditions"}, "conditions.yaml": {"methods"}} {
		want := objects + i.kubectl(t, "apply", "-o=name", "-f", "../steer/manifests/optional/"+path)
		assert.ElementsMatch(t, strings.Fields(want), strings.Fields(i.kustomize(t, withoutLines(t, kustomization, without...))), path)
	}
}

func (i installation) kubectl(t *testing.T, args ...string) string {
	t.Helper()
	out, err := i.plane.Kubectl(t.Context(), args...)
	require.NoError(t, err)
	return out
}

// kustomize applies a kustomization from a folder beside examples, and returns the names of the objects.
func (i installation) kustomize(t *testing.T, kustomization string) string {
	t.Helper()
	root := t.TempDir()
	require.NoError(t, os.CopyFS(filepath.Join(root, "examples", i.program), os.DirFS("../"+i.program)))
	require.NoError(t, os.Mkdir(filepath.Join(root, "my"), 0o700))
	require.NoError(t, os.WriteFile(filepath.Join(root, "my", "kustomization.yaml"), []byte(kustomization), 0o600))
	return i.kubectl(t, "apply", "-o=name", "-k", filepath.Join(root, "my"))
}

// admitted requires that the pods of the Deployment have this image and pass the level restricted. It returns their container.
func (i installation) admitted(t *testing.T, image string) corev1.Container {
	t.Helper()
	deployment, err := i.plane.Client.AppsV1().Deployments(i.namespace).Get(t.Context(), "daemonplan-"+i.program, metav1.GetOptions{})
	require.NoError(t, err)
	pod := &corev1.Pod{ObjectMeta: deployment.Spec.Template.ObjectMeta, Spec: deployment.Spec.Template.Spec}
	pod.Name = i.program
	require.Equal(t, image, pod.Spec.Containers[0].Image)
	require.Equal(t, deployment.Name, pod.Labels["app.kubernetes.io/name"], "this is the job of the alert rules")
	pods, dryRun := i.plane.Client.CoreV1().Pods(i.namespace), metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}}
	_, err = pods.Create(t.Context(), pod, dryRun)
	require.NoError(t, err)
	pod.Spec.SecurityContext = nil
	_, err = pods.Create(t.Context(), pod, dryRun)
	require.ErrorContains(t, err, `violates PodSecurity "restricted`, "the namespace must enforce the level")
	return pod.Spec.Containers[0]
}

// testMetrics runs the program with its installed permissions. Steer continues with the DaemonSet and the pod of controller.
func (i installation) testMetrics(t *testing.T) {
	name := "daemonplan-" + i.program
	kubeconfig, err := i.plane.Kubeconfig(controlplane.ServiceAccount(i.namespace, name), i.plane.Server())
	require.NoError(t, err)
	process := i.plane.Component(name, name, "--kubeconfig="+kubeconfig, "--listen=127.0.0.1:0", "--leader-elect-resource-namespace="+i.namespace)
	start(t, process)
	rules, err := os.ReadFile("../" + i.program + "/alerts.yaml")
	require.NoError(t, err)
	names := slices.Compact(slices.Sorted(slices.Values(regexp.MustCompile(`daemonplan_\w+`).FindAllString(string(rules), -1))))
	serves := func(want ...string) {
		t.Helper()
		require.EventuallyWithT(t, func(c *assert.CollectT) { assert.Equal(c, want, scrape(c, process, names)) }, timeout, 50*time.Millisecond)
	}
	daemonSets := i.plane.Client.AppsV1().DaemonSets("default")
	patch := func(text string, subresources ...string) {
		t.Helper()
		_, err := daemonSets.Patch(t.Context(), "agent", types.MergePatchType, []byte(text), metav1.PatchOptions{}, subresources...)
		require.NoError(t, err)
	}
	setPolicy := func(value string) {
		patch(fmt.Sprintf(`{"metadata": {"annotations": {%q: %s}}}`, policy.Annotation, value))
	}
	const leader, labels = "daemonplan_leader 1", `{name="agent",namespace="default"} `
	const needsHelp, stalled = "daemonplan_rollout_needs_help" + labels, "daemonplan_rollout_stalled" + labels
	require.Len(t, names, 3, "this test must read every metric of the rules")

	if i.program == "controller" {
		i.createAgent(t)
	} else {
		patch(`{"spec": {"updateStrategy": {"type": "OnDelete"}}}`)
		patch(`{"status": {"observedGeneration": 2}}`, "status")
	}
	i.setWaiting(t, "ContainerCreating")
	setPolicy(`"noSuchField: 1"`)
	serves(leader, needsHelp+"0", stalled+"1")
	setPolicy(`"maxUnavailable: 1"`)
	serves(leader, needsHelp+"0", stalled+"0")
	i.setWaiting(t, "ImagePullBackOff")
	serves(leader, needsHelp+"1", stalled+"0")
	if i.program == "controller" {
		setPolicy("null")
	} else {
		require.NoError(t, daemonSets.Delete(t.Context(), "agent", metav1.DeleteOptions{}))
	}
	serves(leader)
}

func (i installation) createAgent(t *testing.T) {
	t.Helper()
	ds := &appsv1.DaemonSet{ObjectMeta: metav1.ObjectMeta{Name: "agent"}}
	ds.Spec.Template.Labels = map[string]string{"app": "agent"}
	ds.Spec.Selector = &metav1.LabelSelector{MatchLabels: ds.Spec.Template.Labels}
	ds.Spec.Template.Spec.Containers = []corev1.Container{{Name: "main", Image: "registry.example/agent:v1"}}
	_, err := i.plane.Client.AppsV1().DaemonSets("default").Create(t.Context(), ds, metav1.CreateOptions{})
	require.NoError(t, err)
}

// setWaiting reports why the container of the only pod waits, as a kubelet does.
func (i installation) setWaiting(t *testing.T, reason string) {
	t.Helper()
	pods := i.plane.Client.CoreV1().Pods("default")
	require.EventuallyWithT(t, func(c *assert.CollectT) {
		list, err := pods.List(t.Context(), metav1.ListOptions{})
		require.NoError(c, err)
		require.Len(c, list.Items, 1)
		state := corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason}}
		list.Items[0].Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "main", State: state}}
		_, err = pods.UpdateStatus(t.Context(), &list.Items[0], metav1.UpdateOptions{})
		require.NoError(c, err)
	}, time.Minute, 50*time.Millisecond)
}

// scrape returns the samples of the named metrics.
func scrape(c *assert.CollectT, process *controlplane.Process, names []string) []string {
	address := regexp.MustCompile(`msg=listening address=(\S+)`).FindStringSubmatch(process.Tail(1 << 20))
	require.NotNil(c, address)
	response, err := http.Get("http://" + address[1] + "/metrics")
	require.NoError(c, err)
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(response.Body)
	require.NoError(c, err)
	return regexp.MustCompile(`(?m)^(`+strings.Join(names, "|")+`)\b.*`).FindAllString(string(body), -1)
}
