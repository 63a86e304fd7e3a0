package dump_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/daemonset/dump"
)

func TestDaemonSetsGetOnlyTheirEvents(t *testing.T) {
	var text strings.Builder
	text.WriteString(`apiVersion: apps/v1
kind: DaemonSet
metadata: {namespace: demo, name: agent, uid: u}
spec:
  selector: {matchLabels: {a: b}}
  template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: i}]}}
---
apiVersion: v1
kind: Pod
metadata: {namespace: demo, name: adopted, ownerReferences: [{apiVersion: apps/v1, kind: DaemonSet, name: agent, uid: u, controller: true}]}
spec: {containers: [{name: c, image: i}]}
`)
	for i, about := range []string{"demo DaemonSet agent", "demo Pod adopted", "demo Pod agent-x2x4z", "other DaemonSet agent", "demo Pod agent-two-x2x4z"} {
		f := strings.Fields(about)
		fmt.Fprintf(&text, "---\napiVersion: events.k8s.io/v1\nkind: Event\nmetadata: {namespace: %s, name: e%d}\nregarding: {kind: %s, name: %s}\n", f[0], i, f[1], f[2])
	}
	file := filepath.Join(t.TempDir(), "dump.yaml")
	require.NoError(t, os.WriteFile(file, []byte(text.String()), 0o600))
	cluster, err := dump.Load(file)
	require.NoError(t, err)
	require.Len(t, cluster.Events(), 5)
	require.Equal(t, cluster.Events()[:3], cluster.DaemonSets()[0].Objects.Events)
}
