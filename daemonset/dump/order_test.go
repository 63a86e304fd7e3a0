package dump_test

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/daemonset/dump"
)

// TestOrderOfPaths reads side files before and after the state. The state has two names, because ReadPaths sorts the paths.
func TestOrderOfPaths(t *testing.T) {
	for name, side := range map[string]bundle{
		"placeholder":                   {"cni.yaml": ownManifest + "spec: {{ .Values }\n"},
		"invalid object":                {"cni.yaml": ownManifest + "spec: {minReadySeconds: __SECONDS__}\n"},
		"two manifests":                 {"a.yaml": ownManifest, "b.yaml": ownManifest + "spec: {minReadySeconds: 5}\n"},
		"chart in a copy of the bundle": {"Chart.yaml": "name: agent\n", "state.yaml": liveDaemonSet},
	} {
		t.Run(name, func(t *testing.T) {
			dir := bundle{"a.yaml": liveDaemonSet, "z.yaml": liveDaemonSet, "side.tar": side.tar(t), "side.zip": side.zip(t)}.dir(t)
			at := func(name string) string { return filepath.Join(dir, name) }
			for _, sidePath := range []string{at("side.tar"), at("side.zip"), side.dir(t), "-"} {
				for _, state := range []string{at("a.yaml"), at("z.yaml")} {
					for _, paths := range [][]string{{sidePath, state}, {state, sidePath}} {
						c := &dump.Cluster{}
						require.Empty(t, c.ReadPaths(strings.NewReader(side.tar(t)), paths...), paths)
						require.NoError(t, c.Err(), paths)
						require.Len(t, c.DaemonSets(), 1)
						assert.Equal(t, "live", c.DaemonSets()[0].Objects.DaemonSet.Labels["copy"])
					}
				}
			}
		})
	}
}

func TestOrderOfPathsDecidesNoTie(t *testing.T) {
	const event = "apiVersion: v1\nkind: Event\nmetadata: {name: e}\nmessage: "
	dir := bundle{"a.yaml": event + "one\n", "b.yaml": event + "two\n"}.dir(t)
	paths := []string{filepath.Join(dir, "a.yaml"), filepath.Join(dir, "b.yaml")}
	for range 2 {
		c, err := dump.Load(paths...)
		require.NoError(t, err)
		assert.Equal(t, "one", c.Events()[0].Message)
		slices.Reverse(paths)
	}
}

func TestSideFileHidesNoError(t *testing.T) {
	files := bundle{"a.yaml": ownManifest + "spec: [\n", "state.tar": bundle{"state.yaml": liveDaemonSet}.tar(t)[:1030]}
	loadForms(t, files, func(_ *dump.Cluster, err error) { require.ErrorContains(t, err, "state.tar: state.yaml: is cut off") })
}
