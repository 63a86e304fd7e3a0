package main_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestEachFormatNamesLostNodes(t *testing.T) {
	const cluster = `---
{apiVersion: apps/v1, kind: DaemonSet, metadata: {namespace: demo, name: agent, uid: u}, spec: {selector: {matchLabels: {a: b}},
 template: {metadata: {labels: {a: b}}, spec: {nodeSelector: {tier: edge}, containers: [{name: a, image: a}]}}}}
---
{apiVersion: v1, kind: Node, metadata: {name: a}}
---
{apiVersion: v1, kind: Pod, metadata: {namespace: demo, name: p, labels: {a: b}}, spec: {nodeName: a}}
`
	for command, want := range map[string]string{
		"simulate":         "1 node loses the daemon\nnodes      0 of 0 nodes complete\nlost       1 node (a): tier must be",
		"simulate -o json": `"lost":[{"node":"a","cause":"tier must be`,
		"simulate -o html": "1 node loses the daemon",
		"plan":             "the daemon is removed from 1 of 1 nodes",
		"plan -o summary":  "1 node loses the daemon",
		"plan -o json":     `"lost":["a"]`,
	} {
		assert.Contains(t, dsplan(cluster, append(strings.Fields(command), "-f", "-")...).out, want, command)
	}
}

func TestSimulateAdvisesABudgetForDeadNodes(t *testing.T) {
	got := dsplan("", "simulate", "-f", "testdata/cases/I30-dead-node-consumes-maxunavailable.yaml", "-now", noon)
	assert.Regexp(t, `(?m)^cause +NodeDown on .*\nbudget +.*raise maxUnavailable to 2`, got.out)
}
