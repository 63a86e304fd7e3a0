package e2e_test

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/examples/e2e/controlplane"
)

// manifestParts contains additional YAML fields for the places of a manifest.
type manifestParts struct{ spec, meta, pod, container, tag string }

// manifestChange is a DaemonSet that is installed, edited by hand, and then applied.
type manifestChange struct {
	name     string
	tool     string // "create" or "server"; empty for client-side apply
	edit     string // a key of manualEdits
	from, to manifestParts
	replaces bool
}

var manualEdits = map[string]string{
	"env":     "set env daemonset MODE=fast",
	"image":   "set image daemonset main=registry.example/agent:v2",
	"restart": "rollout restart daemonset",
}

func manifestChanges() []manifestChange {
	type p = manifestParts
	requests := func(list string) p { return p{container: "resources: {requests: {" + list + "}}"} }
	env := func(list string) p { return p{container: "env: [" + list + "]"} }
	port := func(fields string) p { return p{pod: "hostNetwork: true", container: "ports: [{" + fields + "}]"} }
	account, tolerant := p{pod: "serviceAccountName: default"}, p{pod: "tolerations: [{key: a, operator: Exists}]"}
	dns := p{container: "ports: [{containerPort: 53, protocol: UDP}, {containerPort: 53}]"}
	return []manifestChange{
		{name: "same"},
		{name: "defaults", to: p{pod: "dnsPolicy: ClusterFirst", container: "imagePullPolicy: IfNotPresent"}},
		{name: "default-removed", from: p{pod: "dnsPolicy: ClusterFirst"}},
		{name: "zeros", to: p{pod: "hostPID: false, volumes: []", container: "resources: null"}},
		{name: "strategy", to: p{spec: "updateStrategy: {rollingUpdate: {maxUnavailable: 2}}"}},
		{name: "on-delete", to: p{spec: "updateStrategy: {type: OnDelete}", tag: "v2"}},
		{name: "spelling", from: requests("cpu: 10m, memory: 1Mi"), to: requests("cpu: 0.01, memory: 1024Ki")},
		{name: "bytes", from: requests("memory: 1Mi"), to: requests("memory: 1048576")},
		{name: "account-removed", from: account},
		{name: "account-alias", from: account, to: p{pod: "serviceAccount: default"}},
		{name: "alias-changed", from: p{pod: "serviceAccount: default"}, to: p{pod: "serviceAccount: other"}},
		{name: "two-protocols", from: dns, to: dns},
		{name: "server-protocols", tool: "server", from: dns, to: dns},
		{name: "env-stays", edit: "env"},
		{name: "env-beside", edit: "env", from: env("{name: A}"), to: env("{name: A}")},
		{name: "image-adopted", edit: "image", to: p{tag: "v2"}},
		{name: "restart-stays", edit: "restart"},
		{name: "created-restart", tool: "create", edit: "restart"},
		{name: "created-port", tool: "create", from: port("containerPort: 91, hostPort: 91"), to: port("containerPort: 91")},
		{name: "server-restart", tool: "server", edit: "restart"},
		{name: "server-account", tool: "server", from: account},

		{name: "image", to: p{tag: "v2"}, replaces: true},
		{name: "annotation", to: p{meta: "annotations: {sum: a}"}, replaces: true},
		{name: "request", from: requests("memory: 1Mi"), to: requests("memory: 1M"), replaces: true},
		{name: "env-order", from: env("{name: A}, {name: B}"), to: env("{name: B}, {name: A}"), replaces: true},
		{name: "env-removed", from: env("{name: A}, {name: B}"), to: env("{name: A}"), replaces: true},
		{name: "toleration-removed", from: tolerant, replaces: true},
		{name: "false-pointer", to: p{container: "securityContext: {privileged: false}"}, replaces: true},
		{name: "port-removed", from: port("containerPort: 92, hostPort: 92"), to: port("containerPort: 92"), replaces: true},
		{name: "account-emptied", from: account, to: p{pod: `serviceAccountName: "", serviceAccount: ""`}, replaces: true},
		{name: "volume-source", from: p{pod: "volumes: [{name: a}]"}, to: p{pod: "volumes: [{name: a, hostPath: {path: /a}}]"}, replaces: true},
		{name: "env-null", edit: "env", to: p{container: "env: null"}, replaces: true},
		{name: "env-emptied", edit: "env", to: env(`{name: MODE, value: ""}`), replaces: true},
		{name: "image-reverted", edit: "image", replaces: true},
		{name: "restart-null", edit: "restart", from: p{meta: "annotations: null"}, to: p{meta: "annotations: null"}, replaces: true},
		{name: "created-image", tool: "create", to: p{tag: "v2"}, replaces: true},
		{name: "created-null", tool: "create", edit: "restart", to: p{meta: "annotations: null"}, replaces: true},
		{name: "server-removed", tool: "server", from: tolerant, replaces: true},
	}
}

func (c manifestChange) text(namespace string, p manifestParts) string {
	return fmt.Sprintf(`---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: %[1]s, namespace: %[2]s, labels: {edit: %[3]q}}
spec: {selector: {matchLabels: {app: %[1]s}}, template: {metadata: {labels: {app: %[1]s}, %[4]s},
  spec: {terminationGracePeriodSeconds: 0, containers: [{name: main, image: "registry.example/agent:%s", %s}], %s}}, %s}
`, c.name, namespace, c.edit, p.meta, cmp.Or(p.tag, "v1"), p.container, p.pod, p.spec)
}

// TestDiffPredictsApply requires that dsplan diff announces new pods exactly when kubectl apply causes them.
func TestDiffPredictsApply(t *testing.T) {
	dsplan, dump := buildProgram(t, "../dsplan"), filepath.Join(t.TempDir(), "dump.yaml")
	plane := startPlane(t, controlplane.Options{})
	s := newFixture(t, plane, "diff", 1)
	s.controller = controllers()[1].run(t, plane, launch{})
	kubectl := func(input, args string) string {
		out, err := plane.KubectlWith(s.ctx, input, strings.Fields(args+" -n "+s.ns)...)
		require.NoError(t, err)
		return out
	}
	from, to := map[string]string{}, map[string]string{}
	for _, c := range manifestChanges() {
		from[c.tool] += c.text(s.ns, c.from)
		to[c.tool] += c.text(s.ns, c.to)
	}
	kubectl(from[""], "apply -f -")
	kubectl(from["create"], "create -f -")
	kubectl(from["server"], "apply --server-side -f -")
	s.settledPodUIDs()
	for edit, args := range manualEdits {
		kubectl("", args+" -l edit="+edit)
	}
	before := s.settledPodUIDs()
	require.NoError(t, os.WriteFile(dump, []byte(kubectl("", "get daemonsets,nodes,pods,controllerrevisions -o yaml")), 0o600))

	cmd := exec.CommandContext(s.ctx, dsplan, "diff", "-f", dump, "-with", "-")
	cmd.Stdin = strings.NewReader(to[""] + to["create"] + to["server"])
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s", out)

	kubectl(to[""]+to["create"], "apply -f -")
	kubectl(to["server"], "apply --server-side -f -")
	s.settledPodUIDs()
	s.waitUntilIdle() // a change of spelling does not raise the generation, so no status shows that the controller saw it
	after := s.settledPodUIDs()
	for _, c := range manifestChanges() {
		_, answer, found := strings.Cut(string(out), "# "+s.ns+"/"+c.name+"\n")
		require.True(t, found, c.name)
		answer, _, _ = strings.Cut(answer, "\n# ")
		replaced := !slices.Equal(before[c.name], after[c.name])
		assert.Equal(t, c.replaces, replaced, "%s in the cluster", c.name)
		assert.Equal(t, replaced, strings.Contains(answer, "pods are replaced"), "%s: %s", c.name, answer)
		assert.Equal(t, c.name == "server-removed", strings.Contains(answer, "manifest is unknown"), "%s: %s", c.name, answer)
	}
}

// settledPodUIDs waits until each DaemonSet has finished on the only node, and returns the pods by DaemonSet.
func (s *fixture) settledPodUIDs() map[string][]types.UID {
	s.t.Helper()
	uids := map[string][]types.UID{}
	s.eventually("all DaemonSets are complete", func() (bool, string) {
		list, err := s.client.AppsV1().DaemonSets(s.ns).List(s.ctx, metav1.ListOptions{})
		require.NoError(s.t, err)
		clear(uids)
		for _, pod := range s.allPods() {
			uids[pod.Labels["app"]] = append(uids[pod.Labels["app"]], pod.UID)
		}
		for _, ds := range list.Items {
			updated := ds.Status.UpdatedNumberScheduled == 1 || ds.Spec.UpdateStrategy.Type == "OnDelete"
			if ds.Status.ObservedGeneration != ds.Generation || !updated || ds.Status.NumberAvailable != 1 || len(uids[ds.Name]) != 1 {
				return false, fmt.Sprintf("%s: %+v", ds.Name, ds.Status)
			}
		}
		return true, ""
	})
	return uids
}
