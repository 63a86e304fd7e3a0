package e2e_test

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/examples/e2e/controlplane"
)

// TestDiagnosis causes faults with the stock controller and real kubelets. dsplan must find each cause in a dump.
func TestDiagnosis(t *testing.T) {
	plane := startPlane(t, controlplane.Options{})
	s := &fixture{t: t, ctx: t.Context(), plane: plane, client: plane.Client, ns: metav1.NamespaceDefault}
	s.controller = controllers()[1].run(t, plane, launch{})
	nodes := []kubeletNode{s.addKubelet(soundNode), s.addKubelet(fullDiskNode), s.addKubelet(networkNode), s.addKubelet(secondNetworkNode)}
	nodes[fullDiskNode].fillDisk()
	s.prepareFaults()
	s.waitForTaint(s.node(fullDiskNode), corev1.TaintNodeDiskPressure)
	for i := range nodes {
		s.waitForJSON("KubeletReady", "/api/v1/nodes/"+s.node(i))
	}
	s.createForFaults(realFault.daemonSet)
	dsplan := buildProgram(t, "../dsplan")
	for i, f := range realFaults() {
		ns := "/v1/namespaces/" + faultNamespace(i)
		s.waitForJSON(f.happened, "/apis/apps"+ns+"/daemonsets", "/api"+ns+"/pods", "/api"+ns+"/events")
	}
	s.waitForTaint(s.node(networkNode), corev1.TaintNodeNotReady)
	s.waitForTaint(s.node(secondNetworkNode), corev1.TaintNodeNotReady)
	for _, node := range nodes {
		node.assertContained(plane)
	}

	for name, events := range map[string]string{"core-events": ",events", "new-events": ",events.events.k8s.io", "no-events": ""} {
		dump, err := plane.Kubectl(s.ctx, "get", "daemonsets,nodes,pods,controllerrevisions"+events, "-A", "-o", "json")
		require.NoError(t, err)
		now := time.Now().Format(time.RFC3339)
		file := filepath.Join(t.ArtifactDir(), name+".json")
		require.NoError(t, os.WriteFile(file, []byte(dump), 0o600))
		for i, f := range realFaults() {
			if events == "" {
				f.cause = cmp.Or(f.noEvents, f.cause)
			}
			t.Run(name+"/"+f.name, func(t *testing.T) {
				t.Parallel()
				f.checkAnswers(t, dsplan, "-f", file, "-n", faultNamespace(i), "-now", now, "-deadline", "3s")
			})
		}
	}
}

func (f realFault) checkAnswers(t *testing.T, dsplan string, args ...string) {
	t.Helper()
	explained, err := exec.CommandContext(t.Context(), dsplan, append([]string{"explain"}, args...)...).Output()
	require.NoError(t, err)
	cmd := exec.CommandContext(t.Context(), dsplan, append([]string{"status"}, args...)...)
	summary, err := cmd.Output()
	wantExit := 4 // stalled
	if f.cause == "" || f.node == absentNode {
		wantExit = 0
	}
	assert.Equal(t, wantExit, cmd.ProcessState.ExitCode(), "%v: %s", err, summary)
	for _, answer := range [][]byte{summary, explained} {
		text := strings.Join(strings.Fields(string(answer)), " ")
		if f.cause == "" {
			assert.NotRegexp(t, `\b(cause|overdue|evidence|next)\b`, text)
		} else {
			assert.Regexp(t, f.cause, text)
		}
		assert.NotContains(t, text, "NodeDown", "no node fails by itself")
	}
}

// faultNamespace returns a name that does not reveal the cause.
func faultNamespace(i int) string { return fmt.Sprintf("case-%02d", i) }

func (f realFault) daemonSet(ns string) string {
	return fmt.Sprintf(`apiVersion: apps/v1, kind: DaemonSet, metadata: {name: agent, namespace: %s},
		spec: {selector: {matchLabels: {app: agent}}, template: {metadata: {labels: {app: agent}},
		spec: {nodeSelector: {%s: "%d"}, containers: [{name: main, image: "registry.example/agent:v1-%s", %s}], %s}}}`,
		ns, group, f.node, cmp.Or(f.tag, "good"), f.container, f.pod)
}

// prepareFaults creates everything except the DaemonSets.
func (s *fixture) prepareFaults() {
	s.createForFaults(func(f realFault, ns string) string {
		return fmt.Sprintf("apiVersion: v1, kind: Namespace, metadata: {name: %s, labels: {%s}}", ns, f.labels)
	})
	for i := range realFaults() {
		other := *s
		other.ns = faultNamespace(i)
		other.publishRootCA()
		s.waitForJSON(`"default"`, "/api/v1/namespaces/"+other.ns+"/serviceaccounts")
	}
	s.createForFaults(func(f realFault, ns string) string {
		return strings.Replace(f.object, "metadata: {", "metadata: {namespace: "+ns+", ", 1)
	})
	s.waitForJSON(`"used"`, "/api/v1/resourcequotas") // until then, the quota admits pods
}

// createForFaults creates an object for each fault for which the function returns fields.
func (s *fixture) createForFaults(fields func(f realFault, ns string) string) {
	var manifest strings.Builder
	for i, f := range realFaults() {
		if text := fields(f, faultNamespace(i)); text != "" {
			fmt.Fprintf(&manifest, "---\n# %s\n{%s}\n", f.name, strings.Join(strings.Fields(text), " "))
		}
	}
	_, err := s.plane.KubectlWith(s.ctx, manifest.String(), "create", "--validate=false", "-f", "-")
	require.NoError(s.t, err)
}

// waitForJSON returns when the joined answers of the API server match a regular expression.
func (s *fixture) waitForJSON(pattern string, paths ...string) {
	s.t.Helper()
	want := regexp.MustCompile("(?s)" + pattern)
	s.eventually(paths[0]+" shows "+pattern, func() (bool, string) {
		var all []byte
		for _, path := range paths {
			data, err := s.client.Discovery().RESTClient().Get().AbsPath(path).SetHeader("Accept", "application/json").DoRaw(s.ctx)
			require.NoError(s.t, err)
			all = append(all, data...)
		}
		return want.Match(all), string(all)
	})
}
