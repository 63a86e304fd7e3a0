package e2e_test

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/daemonplan/daemonplan/examples/e2e/controlplane"
	"github.com/daemonplan/daemonplan/examples/e2e/witness"
)

// TestUnknownFields runs a controller whose k8s.io/api lacks the field bindMountOptions. Its pods would lose the option noexec.
func TestUnknownFields(t *testing.T) {
	program := buildWithOldAPI(t)
	plane := startPlane(t, controlplane.Options{FeatureGates: "VolumeBindMountOptions=true"})

	stock := controllers()[1].run(t, plane, launch{})
	existing := newFixture(t, plane, "existing", migrationNodes)
	existing.declareBindMountOptions()
	existing.createComplete(mount("noexec"))
	existing.failUpdate()
	existing.rollout("undo") // now only the revision shows that the other pods are updated
	existing.waitForStatus(complete(4))
	require.NoError(t, stock.Stop())

	kubeconfig, err := plane.Kubeconfig(controllers()[0].user, plane.Server())
	require.NoError(t, err)
	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	require.NoError(t, err)
	process := plane.Component("", "oldapi", config.Host, config.CAFile, config.BearerToken)
	process.Path = program
	start(t, process)
	existing.controller = process
	existing.waitForUnknownField()
	existing.requirePods("v1:4", 2)

	for _, sc := range unknownFieldScenarios() {
		t.Run(sc.name, func(t *testing.T) {
			t.Parallel()
			s := newFixture(t, plane, sc.name, migrationNodes)
			s.controller = process
			sc.run(s)
		})
	}
}

func unknownFieldScenarios() []scenario {
	return []scenario{
		{name: "created", description: "a new DaemonSet with the field gets no pods", run: func(s *fixture) {
			s.allowed = append(s.allowed, witness.Missing)
			s.create(mount("noexec"))
			s.waitForUnknownField()
			s.waitUntilIdle()
			require.Zero(s.t, s.witness.PodChanges())
		}},
		{name: "added", description: "updates stop while the template has the field", run: func(s *fixture) {
			s.createComplete(mount())
			s.change(mount("noexec"))
			s.waitForUnknownField()
			s.change(image("v2"))
			s.requirePods("v1:4", 0)
			s.change(mount())
			s.waitForStatus(complete(4))
			s.requirePods("v2:4", 4)
		}},
		{name: "other", description: "other DaemonSets continue", run: func(s *fixture) {
			s.createComplete(mount())
			s.completeUpdate("v2")
			s.requirePods("v2:4", 4)
			require.NotContains(s.t, s.events(), "UnknownTemplateFields")
		}},
	}
}

// buildWithOldAPI builds testdata/oldapi with the versions in the go.mod of the adapter, and returns the path of the program.
func buildWithOldAPI(t *testing.T) string {
	t.Helper()
	source, err := filepath.Abs("testdata/oldapi/main.go")
	require.NoError(t, err)
	program := filepath.Join(t.TempDir(), "oldapi")
	runIn(t, "../../clusterapi/clientgo", "env", "GOWORK=off", "go", "build", "-ldflags=-s -w", "-o", program, source)
	return program
}

// mount gives the container a volume with these bind mount options.
func mount(options ...string) func(*appsv1.DaemonSet) {
	return func(ds *appsv1.DaemonSet) {
		spec := &ds.Spec.Template.Spec
		spec.Volumes = []corev1.Volume{{Name: "data", VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}}}
		spec.Containers[0].VolumeMounts = []corev1.VolumeMount{{Name: "data", MountPath: "/data", BindMountOptions: options}}
	}
}

func (s *fixture) waitForUnknownField() {
	s.t.Helper()
	s.eventually("a warning names the unknown field", func() (bool, string) {
		list, err := s.client.CoreV1().Events(s.ns).List(s.ctx, metav1.ListOptions{FieldSelector: "type=Warning,reason=UnknownTemplateFields"})
		require.NoError(s.t, err)
		return slices.ContainsFunc(list.Items, func(e corev1.Event) bool { return strings.Contains(e.Message, "bindMountOptions") }),
			fmt.Sprint(list.Items)
	})
}

// declareBindMountOptions acts as a kubelet with the feature gate. The scheduler binds pods with the field only to such nodes.
func (s *fixture) declareBindMountOptions() {
	s.t.Helper()
	patch := []byte(`{"status": {"declaredFeatures": ["VolumeBindMountOptions"]}}`)
	for _, name := range s.nodes() {
		_, err := s.client.CoreV1().Nodes().Patch(s.ctx, name, types.MergePatchType, patch, metav1.PatchOptions{}, "status")
		require.NoError(s.t, err)
	}
}
