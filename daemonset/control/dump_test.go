package control_test

import (
	"bytes"
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/control"
	"github.com/daemonplan/daemonplan/daemonset/dump"
)

// Package dump turns unknown fields into annotations, which must not reach a cluster.
func TestAbortFromDump(t *testing.T) {
	const plain, unknown = `"containers":`, `"later":"on","containers":`
	for text, wantErr := range map[string]string{plain: "", unknown: "a dump that lacks its field spec.later"} {
		s := throughDump(t, canary(), plain, text)
		change, err := control.Abort(s)
		require.NoError(t, err)
		after, err := change.ApplyTo(s)
		require.NoError(t, err, "a preview keeps working")
		require.Equal(t, "agent:v1", after.Objects.DaemonSet.Spec.Template.Spec.Containers[0].Image)

		rest, _ := change.AfterOrder(nil)
		for _, c := range []control.Change{change, rest} {
			patch, err := c.Patch(s.Objects.DaemonSet)
			if wantErr != "" {
				require.ErrorContains(t, err, wantErr)
				continue
			}
			require.NoError(t, err)
			require.Contains(t, string(patch), "agent:v1")
		}
	}
}

// throughDump writes the objects as JSON, replaces some text, and reads them again.
func throughDump(t *testing.T, s daemonset.Snapshot, old, replacement string) daemonset.Snapshot {
	t.Helper()
	var cluster dump.Cluster
	for _, items := range []any{[]any{s.Objects.DaemonSet}, s.Objects.Nodes, s.Objects.Pods, s.Objects.Revisions} {
		text, err := json.Marshal(map[string]any{"apiVersion": "v1", "kind": "List", "items": items})
		require.NoError(t, err)
		require.NoError(t, cluster.Read("list.json", bytes.NewReader(bytes.ReplaceAll(text, []byte(old), []byte(replacement)))))
	}
	read, err := cluster.Snapshot("demo/agent")
	require.NoError(t, err)
	return read
}
