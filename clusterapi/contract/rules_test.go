package contract_test

import (
	"context"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/daemonplan/daemonplan/clusterapi/contract"
	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/daemonset"
)

// TestRulesAreDocumented finds each sentence that a failure can quote in the comments of the interfaces.
func TestRulesAreDocumented(t *testing.T) {
	read := func(name string) string {
		text, err := os.ReadFile(name)
		require.NoError(t, err)
		return strings.ReplaceAll(strings.Join(strings.Fields(strings.ReplaceAll(string(text), "//", "")), " "), `" + "`, "")
	}
	files, err := filepath.Glob("*.go")
	require.NoError(t, err)
	documentation, rules := read("../api.go"), 0
	for _, file := range files {
		for _, match := range regexp.MustCompile(`\brule\w* [=+] "([^"]+)"`).FindAllStringSubmatch(read(file), -1) {
			rules++
			for sentence := range strings.SplitSeq(match[1], ". ") {
				require.True(t, strings.Contains(documentation, sentence), "%s: %s", file, sentence)
			}
		}
	}
	require.Greater(t, rules, 30)
}

func otherPodDefects() map[string]defect {
	const part = "Observe returns other pods"
	hide := func(message string, hidden func(*corev1.Pod) bool) defect {
		return defect{part: part, message: message, adapter: changeObjects(func(o *daemonset.Objects) { o.OtherPods = slices.DeleteFunc(o.OtherPods, hidden) })}
	}
	return map[string]defect{
		"OtherPods is empty":                hide("OtherPods must contain", func(*corev1.Pod) bool { return true }),
		"OtherPods lacks other namespaces":  hide("all namespaces", func(p *corev1.Pod) bool { return p.Namespace != "default" }),
		"OtherPods lacks the own namespace": hide("default-neighbor", func(p *corev1.Pod) bool { return p.Namespace == "default" }),
		"OtherPods lacks terminating pods":  hide("default-terminating", func(p *corev1.Pod) bool { return p.DeletionTimestamp != nil }),
		"OtherPods lacks ports": {part: part, message: "hostPort", adapter: changeObjects(func(o *daemonset.Objects) {
			o.OtherPods = changed(o.OtherPods, func(p *corev1.Pod) { p.Spec.Containers[0].Ports = nil })
		})},
		"Observe drops containers":  {part: part, message: "complete specs", adapter: changePods(func(p *corev1.Pod) { p.Spec.Containers = nil })},
		"Observe drops allocatable": {part: part, message: "status.allocatable", adapter: changeNodes(func(n *corev1.Node) { n.Status.Allocatable = nil })},
	}
}

func versionDefects() map[string]defect {
	return map[string]defect{
		"every patch gives a new version": {part: "methods do not share memory", message: "A patch without a change keeps", adapter: func(a *adapter) {
			a.patchDaemonSet = func(_ context.Context, ds daemonset.Ref, _ []byte) (*appsv1.DaemonSet, error) {
				return fake.Edit(a.cluster, keyOfRef(ds), func(ds *appsv1.DaemonSet) { ds.Annotations["patched"] = "1" })
			}
		}},
		"the generation does not grow": {part: "PatchDaemonSet replaces", message: "The generation grows by one", harness: func(h *contract.Harness) {
			get := h.Get
			h.Get = func(t *testing.T, obj runtime.Object) (runtime.Object, error) {
				t.Helper()
				stored, err := get(t, obj)
				stored.(*appsv1.DaemonSet).Generation = 1
				return stored, err
			}
		}},
	}
}
