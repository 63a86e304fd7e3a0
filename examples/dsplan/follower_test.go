package main_test

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestWhoFollowsThePolicy changes the dump of a steered canary that awaits its approval.
func TestWhoFollowsThePolicy(t *testing.T) {
	content, err := os.ReadFile("testdata/rollouts/status-of-steered-daemonset.yaml")
	require.NoError(t, err)
	const (
		annotation = "annotations: {daemonplan.dev/rollout-policy: '{canary: {nodes: 1}, approval: manual}'}"
		condition  = "{type: Steered, status: 'True', reason: v1, message: kube-system/daemonplan-steer}"
	)
	rolling := func(conditions, manager string) string {
		managers := "\n  managedFields: [{manager: " + manager + ", subresource: status, operation: Update, fieldsType: FieldsV1, fieldsV1: {'f:status': {}}}]"
		return strings.NewReplacer("type: OnDelete", "type: RollingUpdate", condition, conditions, annotation, annotation+managers).Replace(string(content))
	}
	stock := rolling("", "kube-controller-manager")
	ofOperator := strings.Replace(string(content), annotation, "", 1)
	policy := []string{"-policy", write(t, "policy.yaml", "{canary: {nodes: 1}, approval: manual}")[0]}
	for _, tt := range []struct {
		name, dump             string
		flags                  []string
		note, status, simulate string // an empty note means none
	}{
		{"stock", stock, nil, "note: no program follows", "Progressing.*deleting", "Complete after"},
		{"stock with -policy", stock, policy, "", "AwaitingApproval", "AwaitingApproval"},
		{"our controller", rolling("", "daemonplan-controller"), nil, "", "AwaitingApproval", "AwaitingApproval"},
		{"unknown", rolling("", "k3s"), nil, "assumed: the DaemonSet controller", "AwaitingApproval", "AwaitingApproval"},
		{
			"stored problem", rolling(condition+", {type: Stalled, status: 'True', reason: NotOnDelete, message: Set it.}", "steer"), nil,
			"note: no program follows", "(?s)NotOnDelete.*rollout: Set it.", "Complete after",
		},
		{"operator", ofOperator, nil, "note: the program .* has its own rollout policy", "Waiting.*ProgramDecides", "(?s)waiting +ProgramDecides.*next +The simulation needs the rollout policy"},
		{"operator with -policy", ofOperator, policy, "", "AwaitingApproval", "AwaitingApproval"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			run := func(command string) outcome {
				return dsplan(tt.dump, append(append(strings.Fields(command), "-f", "-", "-now", "2026-03-10T12:00:00Z"), tt.flags...)...)
			}
			assert.Regexp(t, tt.status, run("status").out)
			assert.Regexp(t, tt.simulate, run("simulate").out)
			changed := write(t, "changed.yaml", strings.Replace(tt.dump, "image: 'agent:v2'", "image: 'agent:v3'", 1))[0]
			for _, command := range []string{"status", "explain", "plan", "plan -o summary", "simulate", "diff -with " + changed} {
				if got := run(command); tt.note == "" {
					assert.NotRegexp(t, "follow|own rollout policy", got.out+got.err, command)
				} else {
					assert.Regexp(t, "(?m)^"+tt.note, got.out, command)
				}
			}
			assert.Equal(t, tt.note != "", strings.Contains(run("status -o json").err, "rollout policy"), "JSON has the note beside it")
		})
	}
}
