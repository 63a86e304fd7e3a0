package dump_test

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/daemonset/dump"
)

const (
	liveDaemonSet = "apiVersion: apps/v1\nkind: DaemonSet\nmetadata: {namespace: demo, name: agent, uid: u, labels: {copy: live}}\n"
	livePod       = "apiVersion: v1\nkind: Pod\nmetadata: {namespace: demo, name: p, uid: p}\nspec: {nodeName: node-a}\n"
	ownManifest   = "apiVersion: apps/v1\nkind: DaemonSet\nmetadata: {namespace: demo, name: agent}\n"
)

// loadForms loads the files as a directory, and as archives.
func loadForms(t *testing.T, files bundle, check func(c *dump.Cluster, err error)) {
	t.Helper()
	check(dump.Load(files.dir(t)))
	for _, data := range []string{gzipped(t, files.tar(t)), files.zip(t)} {
		c := &dump.Cluster{}
		check(c, c.Read("bundle", strings.NewReader(data)))
	}
}

func TestSideFilesAreSkippedAndNamed(t *testing.T) {
	for name, text := range map[string]string{
		"run/events-of-ping.json": `{"items":[{"involvedObject":{"kind":"Pod","apiVersion":"v1"}}]}`,
		"config/pod/p.json":       `{"metadata":{"name":"p","uid":"p","ownerReferences":[{"apiVersion":"apps/v1","kind":"DaemonSet","name":"agent"}]}}`,
		"events.json":             `{"kind":"EventList","apiVersion":"v1","items":[{"metad`,
		"x/services.yaml":         "apiVersion: v1\nitems:\n- apiVersion: v1\n  kind: Service\n",
		"x/settings.json":         "{not json",
		"x/binary.yaml":           "metadata\x00" + strings.Repeat("\x01", 200),
		"etcd/nodes.json":         `{"members":[{"id":1}]}`,
		"a/nodes.json":            `[{"host":"b0","metadata_dir":"/var"}]`,
		"b/nodes.json":            `[{"metadata":{"name":"b0"},"role":"leader","status":"up"}]`,
		"c/nodes.json":            `{"apiVersion":"v1","nodes":[{"metadata":{"name":"b0"}}]}`,
		"d/nodes.json":            `{"kind":"compute#nodeList","metadata":{"page":1},"items":[{"kind":"node","id":1}]}`,
		"e/nodes.json":            "\ufeff[\"b0\", \"metadata\"]\r\n",
		"f/nodes.json":            asUTF16(`{"b0":{"apiVersion":2}}`, "\xff\xfe"),
		"a/pods.json":             "{\"Id\":\"1\",\"metadata\":{}}\n{\"Id\":\"2\"}\n",
		"b/pods.json":             `{"metadata":{"count":1},"data":[{"id":1}]}`,
		"a/pods.yaml":             "- name: a\n  metadata: {rack: 1}\n",
		"b/pods.yaml":             "whale: 3\norca: 5\n",
		"a/daemonsets.json":       `{"apiVersion":"2.1","items":[{"id":1}]}`,
		"c/pods.json":             "{}",
		"d/pods.json":             `{"kind":"Whales","items":[]}`,
		"e/pods.json":             `{"items":{"a":1}}`,
		"a/events.json":           `[{"type":"login","metadata":{"user":"a"}}]`,
		"ansible/nodes.yaml":      "all:\n  hosts: [a]\n",
		"copy/empty.tar":          string(make([]byte, 10240)),
		"copy/xz.tar":             "\xfd7zXZ\x00",
		"args/cni.yaml":           ownManifest,
		"z/cni.yaml":              ownManifest,
		"args/old.yaml":           strings.Replace(ownManifest, "apps/v1", "extensions/v1beta1", 1),
		"args/template.yaml":      ownManifest + "spec: {{ .Values }\n",
		"args/debug-pod.yaml":     "apiVersion: v1\nkind: Pod\nmetadata: {namespace: demo, name: x}\nspec: {containers: __LIST__}\n",
		"audit.json":              `{"kind":"Event","apiVersion":"audit.k8s.io/v1","responseObject":{"kind":"Pod","apiVersion":"v1","metadata":{"uid":"x`,
		"crictl/pods.json":        `{"items":[{"id":"1","metadata":{"name":"p","uid":"p","namespace":"demo"},"state":"SANDBOX_READY"}]}`,
		"Chart.yaml":              "name: agent\n",
	} {
		t.Run(name, func(t *testing.T) {
			files := bundle{"k8s/state.yaml": liveDaemonSet + "---\n" + livePod + "---\n" + nodeYAML, name: text}
			loadForms(t, files, func(c *dump.Cluster, err error) {
				require.NoError(t, err)
				require.NoError(t, c.Err())
				all := c.DaemonSets()
				require.Len(t, all, 1)
				assert.Equal(t, "live", all[0].Objects.DaemonSet.Labels["copy"])
				assert.Len(t, all[0].Objects.Pods, 1)
				assert.Len(t, all[0].Objects.Nodes, 1)
				require.Len(t, c.Notes(), 1)
				assert.Contains(t, c.Notes()[0], name)
			})
		})
	}
}

func TestNeededFilesStayErrors(t *testing.T) {
	cut := func(data string) string { return data[:len(data)*9/10] }
	many := func(n int) (text string) {
		var pods []string
		for i := range n {
			pods = append(pods, strings.ReplaceAll(livePod, ": p", fmt.Sprint(": p", i*7919)))
		}
		return strings.Join(pods, "---\n")
	}
	pods := bundle{"a.yaml": livePod, "b.log": strings.Repeat("started\n", 500)}.tar(t)
	for name, text := range map[string]string{
		"pods.json":            "",
		"x/pods.json":          "garbage",
		"x/nodes.json":         `{"apiVers`,
		"x/pods.yaml":          "NAME  READY\na  1/1\n",
		"b/pods.yaml":          "apiVersion: v1\nitems:\n- apiVers",
		"c/pods.yaml":          "items:\n- metadata:\n    name: [",
		"a/nodes.json":         `[{"host":"b0"},{"ho`,
		"more.yaml":            "apiVersion: v1\nitems:\n" + item(livePod),
		"more.json":            `{"kind":"PodList","apiVersion":"v1","metadata":{"resourceVersion":"7"},"items":[{"me`,
		"workers.yaml":         "apiVersion: v1\nkind: Node\nmetadata: {name: b\n",
		"x/pods.json.gz":       gzipped(t, podJSON)[:12],
		"small.yaml.gz":        cut(gzipped(t, many(20))),
		"large.yaml.gz":        cut(gzipped(t, many(4000))),
		"small.tgz":            cut(gzipped(t, bundle{"a.yaml": many(200)}.tar(t))),
		"large.tgz":            cut(gzipped(t, bundle{"a.yaml": many(4000)}.tar(t))),
		"cut.tar":              pods[:2000],
		"nothing.tgz":          "",
		"logs.tar.gz":          cut(gzipped(t, bundle{"a.log": strings.Repeat("started\n", 500)}.tar(t))),
		"logs.zip":             bundle{"a.log": "started"}.zip(t)[:40],
		"download.zip":         `{"error":"the link has expired"}`,
		"inner.zip":            bundle{"pods.json": "{"}.zip(t),
		"pod-manifests/p.yaml": livePod + "status: [\n",
	} {
		t.Run(name, func(t *testing.T) {
			loadForms(t, bundle{"k8s/state.yaml": liveDaemonSet, name: text}, func(_ *dump.Cluster, err error) {
				require.ErrorContains(t, err, name)
			})
		})
	}
}

func TestObjectsWithoutKindAreNotForeign(t *testing.T) {
	for _, text := range []string{
		`[{"id":"a","metadata":{"name":"a"},"status":{}}]`, `{"total":1,"items":[{"metadata":{"name":"a"},"spec":{}}]}`, "metadata: {name: a}\nspec: {}\n",
	} {
		loadForms(t, bundle{"state.yaml": liveDaemonSet, "nodes.yaml": text}, func(c *dump.Cluster, err error) {
			require.NoError(t, err)
			assert.Len(t, c.Nodes(), 1, text)
		})
	}
}

func TestCutHeadersAndMessagesAreNotForeign(t *testing.T) {
	for _, text := range []string{"apiVersion:", "apiVersion: v\n", "items:\n", "- metadata:\n    labels:\n", "rpc failed: code = Unavailable\n", "error: no route\n"} {
		loadForms(t, bundle{"state.yaml": liveDaemonSet, "pods.yaml": text}, func(c *dump.Cluster, err error) {
			assert.True(t, err != nil || c.Skipped() == 0, text)
		})
	}
}

func TestNamedFilesStayErrors(t *testing.T) {
	dir := bundle{"state.yaml": liveDaemonSet, "side.json": "{not json", "edited.yaml": ownManifest}.dir(t)
	_, err := dump.Load(filepath.Join(dir, "state.yaml"), filepath.Join(dir, "side.json"))
	require.ErrorContains(t, err, "side.json")
	c, err := dump.Load(filepath.Join(dir, "state.yaml"), filepath.Join(dir, "edited.yaml"))
	require.NoError(t, err)
	require.ErrorContains(t, c.Err(), "keep only one")
}

func TestManifestsWithoutStateStayErrors(t *testing.T) {
	loadForms(t, bundle{"a.yaml": ownManifest, "b.yaml": ownManifest + "spec: [\n"}, func(_ *dump.Cluster, err error) {
		require.ErrorContains(t, err, "b.yaml")
	})
}

func TestStateReplacesManifestsOfAnotherPath(t *testing.T) {
	dir := bundle{"args/cni.yaml": ownManifest, "k8s/state.yaml": liveDaemonSet, "ping/a.json": `{"apiVersion":1,"x":{"kind":"Pod"}}`}.dir(t)
	paths, err := filepath.Glob(filepath.Join(dir, "*"))
	require.NoError(t, err)
	c, err := dump.Load(paths...)
	require.NoError(t, err)
	require.NoError(t, c.Err())
	assert.Equal(t, "live", c.DaemonSets()[0].Objects.DaemonSet.Labels["copy"])
}

func TestPathsHideNoState(t *testing.T) {
	for _, folder := range []string{"cluster-resources", "cluster-resources/custom-resources", "resources/cluster", "yamls/longhorn", "pod-manifests", "server/manifests", "templates"} {
		files := bundle{"rest.yaml": nodeYAML}
		maps.Copy(files, bundle{folder + "/ds.yaml": liveDaemonSet, folder + "/mine.json": `{"apiVersion":"v1","kind":"Pod","metadata":{"namespace":"demo","name":"p","uid":"p"}}`})
		loadForms(t, files, func(c *dump.Cluster, err error) {
			require.NoError(t, err, folder)
			require.Len(t, c.DaemonSets(), 1, folder)
			assert.Len(t, c.DaemonSets()[0].Objects.Pods, 1, folder)
		})
	}
}

func TestBrokenLinkIsSideFile(t *testing.T) {
	dir := bundle{"state.yaml": liveDaemonSet}.dir(t)
	require.NoError(t, os.Symlink("missing", filepath.Join(dir, "settings.yaml")))
	c, err := dump.Load(dir)
	require.NoError(t, err)
	assert.Equal(t, []string{"logs and unrelated files that were skipped: 1 (could not use settings.yaml)"}, c.Notes())
}

func TestSourcesBesideStateStayErrors(t *testing.T) {
	state := bundle{"state.yaml": liveDaemonSet}.dir(t)
	_, err := dump.Load(state, bundle{"kustomization.yaml": "resources: [ds.yaml]\n", "ds.yaml": ownManifest}.dir(t))
	require.ErrorContains(t, err, "pass the output of kubectl kustomize")
}
