package e2e_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/examples/e2e/controlplane"
)

const argoFolder = gitopsFolder + "argocd/"

// skipWithNetwork skips the test if another machine could reach a server. The controller of Argo CD serves its metrics on all addresses.
func skipWithNetwork(t *testing.T) {
	t.Helper()
	interfaces, err := net.Interfaces()
	require.NoError(t, err)
	for _, i := range interfaces {
		if i.Flags&net.FlagUp != 0 && i.Flags&net.FlagLoopback == 0 {
			t.Skipf("the interface %s is up; run this test with .ci/only-loopback", i.Name)
		}
	}
}

// startArgoCD returns a control plane with Redis, the repo server and the application controller. They can use their default ports,
// because the test has its own network.
func startArgoCD(t *testing.T) *controlplane.Plane {
	t.Helper()
	skipWithNetwork(t)
	argocd, redis, home := toolPath(t, "argocd"), toolPath(t, "redis-server"), t.TempDir()
	plane := startPlane(t, controlplane.Options{})
	s := newFixture(t, plane, "argocd", 0)
	s.runAsUser(".", `kubectl create -f testdata/argocd.yaml; kubectl wait --for=condition=Established crd --all
echo '{"apiVersion": "argoproj.io/v1alpha1", "kind": "AppProject", "metadata": {"name": "default"},
  "spec": {"sourceRepos": ["*"], "destinations": [{"server": "*", "namespace": "*"}]}}' | kubectl create -n argocd -f -`)
	kubeconfig, err := plane.Kubeconfig(controlplane.Admin(), plane.Server())
	require.NoError(t, err)
	run := func(name, path string, args ...string) {
		start(t, &controlplane.Process{Name: name, Path: path, Args: args, Log: filepath.Join(plane.Folder(), name+".log"), Env: []string{
			"ARGOCD_BINARY_NAME=" + name, "ARGOCD_FAKE_IN_CLUSTER=true", "ARGOCD_GPG_ENABLED=false", "KUBECONFIG=" + kubeconfig,
			"HOME=" + home, "TMPDIR=" + home, "ARGOCD_ASK_PASS_SOCK=" + filepath.Join(home, "askpass"),
			"PATH=" + binariesOf("kustomize") + string(os.PathListSeparator) + os.Getenv("PATH"),
		}})
	}
	const useRedis = "--redis=127.0.0.1:6379"
	run("redis", redis, "--bind", "127.0.0.1", "--save", "", "--dir", home)
	run("argocd-repo-server", argocd, useRedis, "--address=127.0.0.1", "--metrics-address=127.0.0.1", "--disable-tls",
		"--revision-cache-expiration=20s")
	run("argocd-application-controller", argocd, useRedis, "--namespace=argocd", "--repo-server=127.0.0.1:8081", "--repo-server-plaintext",
		"--app-resync=20", "--app-resync-jitter=0") // by default, a missed refresh takes almost the timeout of the tests
	return plane
}

// argoApp is an Application with its own Git repository, which is a copy of argoFolder. Beside the DaemonSet, the repository has
// two ConfigMaps that show the release. One is in a later sync wave. The other changes its name, so that Argo CD must prune it.
type argoApp struct {
	policyFixture
	repository string
}

// newArgoApp returns an Application that is not installed yet, so that a test can change its files.
func newArgoApp(s policyFixture, spec string) argoApp {
	a := argoApp{s, copyOf(s.t, argoFolder)}
	s.adaptDaemonSet(a.repository+"agent/daemonset.yaml", spec)
	a.replace("agent/kustomization.yaml", "resources:", "resources:\n  - markers.yaml")
	a.replace("application.yaml", `https://git\S+`, "file://"+filepath.Clean(a.repository))
	a.replace("application.yaml", "name: agent", "name: "+s.ns)
	a.replace("application.yaml", "namespace: agent", "namespace: "+s.ns)
	return a
}

// install follows the manual, and returns when the release v1 is stable.
func (a argoApp) install() argoApp {
	a.t.Helper()
	a.git("init", "--initial-branch=main")
	a.writeRelease("v1")
	a.git("add", ".")
	a.git("commit", "--message=install")
	a.runAsUser(a.repository, deployPageBlock(a.fixture, "argocd-cm"))
	a.t.Cleanup(func() {
		require.NoError(a.t, a.client.CoreV1().RESTClient().Delete().AbsPath(a.path()).Do(context.Background()).Error())
	})
	a.waitForSuccess("v1")
	a.waitUntilStable()
	a.ageNodes()
	return a
}

func (a argoApp) path() string {
	return "/apis/argoproj.io/v1alpha1/namespaces/argocd/applications/" + a.ns
}

func (a argoApp) replace(file, pattern, by string) {
	a.t.Helper()
	replaceInFile(a.t, a.repository+file, pattern, by)
}

func (a argoApp) git(args ...string) string {
	a.t.Helper()
	return toolOutput(a.t, "git", append([]string{"-C", a.repository, "-c", "user.name=test", "-c", "user.email=test@example.com"}, args...)...)
}

func (a argoApp) writeRelease(version string) {
	a.setRelease(a.repository+"agent/", version)
	writeText(a.t, a.repository+"agent/markers.yaml", fmt.Sprintf(`apiVersion: v1
kind: ConfigMap
metadata: {name: first-%[1]s, labels: {release: %[1]s}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: later, labels: {release: %[1]s}, annotations: {argocd.argoproj.io/sync-wave: "1"}}
`, version))
}

func (a argoApp) release(version string) {
	a.writeRelease(version)
	a.commit()
}

func (a argoApp) revert() {
	a.git("revert", "--no-commit", "HEAD")
	a.commit()
}

// commit also tells Argo CD about the commit, as a webhook does.
func (a argoApp) commit() {
	a.git("commit", "--all", "--message=change")
	head := strings.TrimSpace(a.git("rev-parse", "HEAD"))
	a.patch(`{"metadata": {"annotations": {"argocd.argoproj.io/refresh": "normal"}}}`)
	a.eventually("Argo CD has seen the commit", func() (bool, string) {
		status := a.status()
		return status.Sync.Revision == head, fmt.Sprintf("%+v", status)
	})
}

func (a argoApp) patch(patch string) {
	require.NoError(a.t, a.client.CoreV1().RESTClient().Patch(types.MergePatchType).AbsPath(a.path()).Body([]byte(patch)).Do(a.ctx).Error())
}

// argoStatus is a part of the status of an Application.
type argoStatus struct {
	Sync           struct{ Status, Revision string }
	Health         struct{ Status string }
	Conditions     []struct{ Message string }
	OperationState struct{ Phase, Message string }
}

func (a argoApp) status() argoStatus {
	text, err := a.client.CoreV1().RESTClient().Get().AbsPath(a.path()).DoRaw(a.ctx)
	require.NoError(a.t, err)
	var application struct{ Status argoStatus }
	require.NoError(a.t, json.Unmarshal(text, &application))
	return application.Status
}

// waitFor returns when the Application has this health, and its last sync has this phase.
func (a argoApp) waitFor(health, phase string) {
	a.t.Helper()
	a.eventually(health+" and "+phase, func() (bool, string) {
		status := a.status()
		return status.Health.Status == health && status.OperationState.Phase == phase, fmt.Sprintf("%+v", status)
	})
}

// waitForSuccess returns when Argo CD reports success. All pods and the later wave must then have the release.
func (a argoApp) waitForSuccess(version string) {
	a.t.Helper()
	a.eventually("the Application is synced", func() (bool, string) {
		status := a.status()
		return status.Sync.Status == "Synced", fmt.Sprintf("%+v", status)
	})
	a.waitFor("Healthy", "Succeeded")
	require.Equal(a.t, fmt.Sprint(version, ":", len(a.nodes())), a.versions())
	a.requireWaves(version, version)
	a.requireNoSyncGivenUp()
}

// requireWaves requires the releases that the two sync waves have applied, and that the first one has pruned.
func (a argoApp) requireWaves(first, later string) {
	a.t.Helper()
	list, err := a.client.CoreV1().ConfigMaps(a.ns).List(a.ctx, metav1.ListOptions{LabelSelector: "release"})
	require.NoError(a.t, err)
	var releases []string
	for _, configMap := range list.Items {
		releases = append(releases, configMap.Labels["release"])
	}
	require.Equal(a.t, []string{first, later}, releases)
}

// requireNoSyncGivenUp fails if a sync has used up its retries. Without retry.refresh, a revert or a hotfix waits for that.
func (a argoApp) requireNoSyncGivenUp() {
	a.t.Helper()
	failed := metav1.ListOptions{FieldSelector: "type=Warning,reason=OperationCompleted,involvedObject.name=" + a.ns}
	list, err := a.client.CoreV1().Events("argocd").List(a.ctx, failed)
	require.NoError(a.t, err)
	require.Empty(a.t, list.Items)
}
