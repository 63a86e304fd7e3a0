package main_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/daemonplan/daemonplan/daemonset/dump"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/examples/dsplan/internal/command"
)

// TestErrorsShowTheirCause checks that no flag replaces the cause with an error that only follows from it.
func TestErrorsShowTheirCause(t *testing.T) {
	obsolete := strings.Replace(healthyDaemonSet, "apps/v1", "extensions/v1beta1", 1)
	other := strings.Replace(healthyDaemonSet, `"name":"agent"`, `"name":"other"`, 1)
	files := write(t, "whole.json", healthyDaemonSet, "kindless.json", `[{"apiVersion":"apps/v1","metadata":{"name":"agent"}}]`)
	all := []string{"plan", "status", "explain", "explain node-a", "simulate", "simulate -image main=v2", "simulate -with " + files[0], "diff -with " + files[0]}
	tests := []struct {
		name, give string
		commands   []string
		want       string
	}{
		{"obsolete", obsolete + healthyNode, all, "extensions/v1beta1"},
		{"obsolete beside another", obsolete + other + healthyNode, []string{"simulate -image main=v2"}, "extensions/v1beta1"},
		{"invalid node", healthyDaemonSet + `{"apiVersion":"v1","kind":"Node","metadata":{"name":"a"},"spec":{"taints":1}}`, all, "spec.taints"},
		{"no nodes", healthyDaemonSet, []string{"status", "simulate"}, "the input has no Nodes"},
		{"no DaemonSets", healthyNode, all[:6], "has no DaemonSets"},
		{"invalid manifest", healthyDaemonSet + healthyNode, []string{"diff -with " + files[1], "simulate -with " + files[1]}, "has no kind"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			for _, command := range tt.commands {
				for _, flags := range []string{"", " -now dump", " -now dump -o json"} {
					got := dsplan(tt.give, strings.Fields(command+" -f -"+flags)...)
					assert.Equal(t, 1, got.status, command+flags)
					assert.Contains(t, got.out+got.err, tt.want, command+flags)
					assert.NotRegexp(t, "found no time|no container has", got.out+got.err, command+flags)
				}
			}
		})
	}
}

// The plugin must not ask the cluster about a manifest that it cannot read.
func TestLiveCommandsShowTheCause(t *testing.T) {
	source := command.Source{Read: func([]string) (*dump.Cluster, error) { return nil, assert.AnError }}
	for _, name := range []string{"diff", "simulate"} {
		var out strings.Builder
		streams := command.Streams{In: strings.NewReader(`[{"apiVersion":"apps/v1"}]`), Out: &out, Err: &out}
		status, err := command.RunLive(name, []string{"-with", "-"}, streams, source)
		require.NoError(t, err)
		assert.Equal(t, 1, status)
		assert.Equal(t, "dsplan: standard input: document 1: items[0]: has no kind; it may be cut off\n", out.String())
	}
}

func TestMissingTimeIsReportedOnce(t *testing.T) {
	input := healthyDaemonSet + strings.Replace(healthyDaemonSet, `"name":"agent"`, `"name":"other"`, 1) + healthyNode
	for _, command := range []string{"plan", "status", "explain", "simulate", "diff -with " + write(t, "a.json", healthyDaemonSet)[0]} {
		want := outcome{status: 1, err: "dsplan: -now dump: found no time in standard input; give a time, such as -now 2006-01-02T15:04:05Z\n"}
		assert.Equal(t, want, dsplan(input, strings.Fields(command+" -f - -now dump")...), command)
	}
}

func TestJSONHasAnObjectForEachFailedDaemonSet(t *testing.T) {
	two := healthyDaemonSet + strings.Replace(healthyDaemonSet, `"name":"agent"`, `"name":"other"`, 1)
	invalid := strings.ReplaceAll(two, "apps/v1", "extensions/v1beta1") + healthyNode
	tests := []struct{ command, give, want string }{
		{"simulate", two, "no Nodes"},
		{"status", two, "no Nodes"},
		{"simulate -image typo=v2", two + healthyNode, "no container has the name"},
		{"simulate -image main=v2", invalid, "extensions/v1beta1"},
		{"simulate", invalid, "extensions/v1beta1"},
		{"status", invalid, "extensions/v1beta1"},
		{"plan", invalid, "extensions/v1beta1"},
		{"explain", invalid, "extensions/v1beta1"},
		{"diff -with " + write(t, "a.json", two)[0], invalid, "extensions/v1beta1"},
	}
	for _, tt := range tests {
		got := dsplan(tt.give, strings.Fields(tt.command+" -f - -o json")...)
		assert.Equal(t, 1, got.status, tt.command)
		var names []string
		for line := range strings.Lines(got.out) {
			var object struct{ DaemonSet, Error string }
			require.NoError(t, json.Unmarshal([]byte(line), &object))
			assert.Contains(t, object.Error, tt.want, tt.command)
			names = append(names, object.DaemonSet)
		}
		assert.Equal(t, []string{"demo/agent", "demo/other"}, names, tt.command)
	}
}
