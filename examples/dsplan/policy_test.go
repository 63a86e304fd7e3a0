package main_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

// agentWith returns the manifest of a DaemonSet with OnDelete or RollingUpdate, and further metadata.
func agentWith(strategy, image, metadata string) string {
	return fmt.Sprintf(`apiVersion: apps/v1
kind: DaemonSet
metadata: {namespace: demo, name: agent, %s}
spec:
  updateStrategy: {type: %s}
  selector: {matchLabels: {app: agent}}
  template: {metadata: {labels: {app: agent}}, spec: {containers: [{name: main, image: %q}]}}
`, metadata, strategy, image)
}

// withPods adds two nodes with ready pods of the present template to a DaemonSet with the UID u.
func withPods(ds string) string {
	const owned = `namespace: demo, labels: {app: agent, controller-revision-hash: v1}, ownerReferences: [{apiVersion: apps/v1, kind: DaemonSet, name: agent, uid: u, controller: true}]`
	ds += `---
{apiVersion: apps/v1, kind: ControllerRevision, metadata: {name: agent-v1, ` + owned + `}, revision: 1,
 data: {spec: {template: {$patch: replace, metadata: {labels: {app: agent}}, spec: {containers: [{name: main, image: "agent:v1"}]}}}}}
`
	for _, name := range []string{"a", "b"} {
		ds += fmt.Sprintf(`---
{apiVersion: v1, kind: Node, metadata: {name: %[1]s}}
---
{apiVersion: v1, kind: Pod, metadata: {name: agent-%[1]s, uid: %[1]s, %[2]s}, spec: {nodeName: %[1]s},
 status: {phase: Running, conditions: [{type: Ready, status: "True", lastTransitionTime: "2026-03-01T00:00:00Z"}]}}
`, name, owned)
	}
	return ds
}

func runOn(dump, command string) outcome {
	return dsplan(dump, append(strings.Fields(command), "-f", "-")...)
}

func TestEachCommandWarnsOfTypos(t *testing.T) {
	for give, want := range map[string]string{
		"annotations: {daemonplan.dev/rolloutpolicy: production}":               `"daemonplan.dev/rolloutpolicy" has no effect`,
		"annotations: {daemonplan.dev/rollout-policy: 'waves: [{pool: test}]'}": "no node has the label pool=test",
		"annotations: {daemonplan.dev/rollout-policy: 'maxUnavailable: 120%'}":  "maxUnavailable of the rollout policy is 120%",
		`annotations: {"daemonplan.dev/rollout-policy\n": production}`:          `"daemonplan.dev/rollout-policy\n" has no effect`,
	} {
		healthy, wrong := withPods(agentWith("OnDelete", "agent:v1", "uid: u")), withPods(agentWith("OnDelete", "agent:v1", "uid: u, "+give))
		with := " -with " + write(t, "new.yaml", agentWith("OnDelete", "agent:v1", give))[0]
		for command, dump := range map[string]string{
			"status": wrong, "plan": wrong, "explain": wrong, "explain a": wrong, "simulate": wrong, "diff" + with: healthy, "simulate" + with: healthy,
		} {
			got := runOn(dump, command)
			assert.Contains(t, got.out, want, command)
			assert.Zero(t, got.status, command+got.out+got.err)
			assert.Contains(t, runOn(dump, command+" -o json").err, want, command)
		}
	}
}

func TestManifestDropsPolicy(t *testing.T) {
	const annotation = "annotations: {daemonplan.dev/rollout-policy: '{canary: {nodes: 1}, approval: manual}'}"
	setBy := func(manager string) string {
		return withPods(agentWith("RollingUpdate", "agent:v1", "uid: u, "+annotation+", managedFields: [{manager: "+manager+
			", fieldsV1: {'f:metadata': {'f:annotations': {'f:daemonplan.dev/rollout-policy': {}}}, 'f:spec': {'f:selector': {}, 'f:template': {}}}}]"))
	}
	with := " -with " + write(t, "new.yaml", agentWith("RollingUpdate", "agent:v2", ""))[0]
	const removed = `policy: {"approval":"manual","canary":{"nodes":1}} -> (removed)`
	for _, manager := range []string{"helm, operation: Update", "kubectl, operation: Apply"} {
		assert.Contains(t, runOn(setBy(manager), "diff"+with).out, removed)
		assert.Contains(t, runOn(setBy(manager), "diff -o json"+with).out, `"policy":[{"path":"policy","before":`)
		got := runOn(setBy(manager), "simulate"+with)
		assert.Contains(t, got.out, "Complete after")
		assert.Contains(t, got.err, "the manifest removes the rollout policy")
	}
	assert.Contains(t, runOn(agentWith("RollingUpdate", "agent:v1", annotation), "diff"+with).out, removed, "two manifests")
	helm := withPods(agentWith("RollingUpdate", "agent:v1", "uid: u, "+strings.Replace(annotation, "{", "{meta.helm.sh/release-name: agent, ", 1)))
	assert.Regexp(t, `(?s)-> \(removed\).*assumed:.*metadata.annotations.daemonplan.dev/rollout-policy`, runOn(helm, "diff"+with).out, "no managed fields")
	for _, command := range []string{"diff", "simulate"} {
		const doubt = "the manifest lacks the rollout policy"
		assert.Contains(t, runOn(withPods(agentWith("RollingUpdate", "agent:v1", "uid: u, "+annotation)), command+with).err, doubt)
		onlyStatus := "uid: u, managedFields: [{manager: daemonplan-controller, subresource: status}], " // as in older dumps of the plugin
		assert.Contains(t, runOn(withPods(agentWith("RollingUpdate", "agent:v1", onlyStatus+annotation)), command+with).err, doubt)
		assert.NotContains(t, runOn(setBy("helm"), command+with).err, doubt)
	}

	byHand := setBy("kubectl-annotate, operation: Update")
	assert.NotContains(t, runOn(byHand, "diff"+with).out, "(removed)")
	got := runOn(byHand, "simulate"+with)
	assert.Contains(t, got.out, "AwaitingApproval")
	assert.NotContains(t, got.err, "removes")
}

func TestManifestWithInvalidPolicy(t *testing.T) {
	for give, want := range map[string]string{"rollout-policy: 'bakeTme: 1m'": "bakeTme", "paused: soon": "must be true or false", "rollout-policy: 'keepStable: true'": "impossible with steering"} {
		with := " -with " + write(t, "new.yaml", agentWith("OnDelete", "agent:v2", "annotations: {daemonplan.dev/"+give+"}"))[0]
		for _, command := range []string{"diff", "diff -o json", "simulate"} {
			got := runOn(withPods(agentWith("RollingUpdate", "agent:v1", "uid: u")), command+with)
			assert.Equal(t, 1, got.status, command)
			assert.Regexp(t, "(?s)demo/agent.*"+want, got.out+got.err, command)
		}
	}
}
