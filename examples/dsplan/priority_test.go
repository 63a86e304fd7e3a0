package main_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestPriorityClassOfManifest(t *testing.T) {
	const (
		class = "---\n{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: %s}, value: %d}\n"
		agent = `---
{apiVersion: apps/v1, kind: DaemonSet, metadata: {namespace: demo, name: agent}, spec: {selector: {matchLabels: {a: b}},
 template: {metadata: {labels: {a: b}}, spec: {priorityClassName: agents, containers: [{name: a, image: a, resources: {requests: {cpu: 1}}}]}}}}
`
		cluster = `---
{apiVersion: v1, kind: Node, metadata: {name: a}, status: {allocatable: {cpu: 1, pods: 9}}}
---
{apiVersion: v1, kind: Pod, metadata: {namespace: shop, name: cart}, spec: {nodeName: a, containers: [{name: a, resources: {requests: {cpu: 1}}}]}}
`
	)
	builtIn := fmt.Sprintf(class+class, "system-node-critical", 2000001000, "system-cluster-critical", 2000000000)
	agents := fmt.Sprintf(class, "agents", 9)
	for _, tt := range []struct{ live, with, want string }{
		{cluster + agents, agent, "preempts .*shop/cart"},
		{cluster + builtIn, agent + agents, "preempts .*shop/cart"},
		{cluster + builtIn, agent, "API server.*the PriorityClass agents does not exist"},
		{cluster + builtIn, agent + fmt.Sprintf(class, "agents", int64(3000000000)), "class agents is assumed to be 0"},
		{cluster, agent, "class agents is assumed to be 0"},
	} {
		for _, command := range []string{"diff", "simulate"} {
			got := dsplan(tt.with, command, "-f", write(t, "live.yaml", tt.live)[0], "-with", "-")
			assert.Regexp(t, tt.want, got.out, got.err)
		}
	}
}
