package main_test

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestBundles runs the command in the line "# run:" of each file. Both outputs together must match each "# want:", and no "# never:".
func TestBundles(t *testing.T) {
	t.Chdir("testdata/bundles")
	files, err := filepath.Glob("*.yaml")
	require.NoError(t, err)
	require.Len(t, files, 15)
	for _, file := range files {
		t.Run(file, func(t *testing.T) {
			header := headerOf(t, file)
			got := dsplan("", strings.Fields(strings.ReplaceAll(header["run"][0], "{}", file))[1:]...)
			require.NotEmpty(t, got.out, got.err)
			checkHeader(t, header, got.out+strings.ReplaceAll(got.err, file, "FILE"))
		})
	}
}

func TestNoStateIsNeverComplete(t *testing.T) {
	t.Chdir("testdata/bundles")
	for _, input := range []string{"server-down", "no-nodes.yaml", "two-manifests.yaml"} {
		for _, command := range []string{"status", "status -o json", "simulate", "simulate -o json"} {
			got := dsplan("", append(strings.Fields(command), "-f", input)...)
			assert.Equal(t, 1, got.status, "%s %s", command, input)
			assert.NotContains(t, got.out, "Complete")
			assert.Contains(t, got.out+got.err, "the input has no Nodes, so the state of the DaemonSet is unknown")
		}
	}
}

// The archive is cut off in a log, which a Node follows.
func TestCutArchiveIsAnError(t *testing.T) {
	got := dsplan("", "status", "-f", "testdata/bundles/cut-tar")
	assert.Equal(t, 1, got.status)
	assert.Empty(t, got.out)
	assert.Contains(t, got.err, "n2.tar: kubelet.log: is cut off")
}

func TestHealthyDumpGetsOneShortNote(t *testing.T) {
	t.Chdir("testdata")
	for _, input := range []string{"bundles/pass-bundle", "bundles/bundle-collector-events", "bundles/bundle-own-manifest", "files/cluster-info", "files/cluster-info.txt"} {
		got := dsplan("", "status", "-f", input, "-now", "2027-01-01T00:00:00Z")
		assert.Zero(t, got.status, input)
		assert.Regexp(t, regexp.MustCompile(`^dsplan: .{1,240}\n$`), got.err, input)
	}
}

func TestTwoManifestsAssumeNothing(t *testing.T) {
	const after = "testdata/bundles/two-manifests/new.yaml"
	got := dsplan(textOf(t, after)+"      hostPID: true\n", "diff", "-f", "-", "-with", after)
	assert.Contains(t, got.out, "hostPID: true -> (none)")
	assert.NotContains(t, got.out, "assumed")
}

func TestOrderOfPathsDoesNotMatter(t *testing.T) {
	side := filepath.Dir(write(t, "cni.yaml", "apiVersion: apps/v1\nkind: DaemonSet\nmetadata: {name: x\n")[0])
	const state = "testdata/bundles/pass-bundle"
	for _, paths := range [][]string{{side, state}, {state, side}} {
		got := dsplan("", "status", "-f", paths[0], "-f", paths[1])
		assert.Zero(t, got.status, got.err)
		assert.Contains(t, got.err, "could not use cni.yaml")
	}
}

func TestTwoManifestsWithOneTemplate(t *testing.T) {
	const after = "testdata/bundles/two-manifests/new.yaml"
	got := dsplan(textOf(t, after)+"  minReadySeconds: 5\n", "diff", "-f", "-", "-with", after)
	assert.Equal(t, "# demo/agent\ntemplate: unchanged\n  spec.minReadySeconds: 5 -> (none)\n", got.out)
}
