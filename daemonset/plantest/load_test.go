package plantest_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
)

const fixture = `apiVersion: apps/v1
kind: DaemonSet
metadata: {name: agent}
spec:
  selector: {matchLabels: {app: agent}}
  template: {metadata: {labels: {app: agent}}}
---
{apiVersion: v1, kind: NodeList, items: [{metadata: {name: a}}, {metadata: {name: b}}]}
---
apiVersion: v1
kind: Pod
metadata: {name: p, labels: {app: agent}, ownerReferences: [{kind: DaemonSet, name: agent, controller: true}]}
spec: {nodeName: a}
`

type panicsOnFatal struct{ testing.TB }

func (panicsOnFatal) Fatalf(format string, args ...any) { panic(fmt.Sprintf(format, args...)) }

func TestLoad(t *testing.T) {
	load := func(edits ...string) (s daemonset.Snapshot, failure any) {
		defer func() { failure = recover() }()
		file := filepath.Join(t.TempDir(), "fixture.yaml")
		require.NoError(t, os.WriteFile(file, []byte(strings.NewReplacer(edits...).Replace(fixture)), 0o600))
		return plantest.Load(panicsOnFatal{t}, file), nil
	}
	for _, edits := range [][]string{nil, {"controller:", "uid: x, controller:"}, {"name: p,", "name: p, resourceVersion: '1', future: 1,"}} {
		s, failure := load(edits...)
		require.Nil(t, failure)
		require.Equal(t, plantest.Now(), s.Now)
		require.Empty(t, s.Objects.OtherPods)
		plan, err := daemonset.Compute(s, daemonset.Options{})
		require.NoError(t, err)
		require.Len(t, plan.Creates, 1)
		require.Equal(t, "b", plan.Creates[0].Node)
	}
	_, failure := load("nodeName", "nodename")
	require.Contains(t, failure, `did you mean "nodeName"?`)
	_, failure = load("DaemonSet", "Deployment")
	require.Contains(t, failure, "has no DaemonSets")
}
