package dump_test

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"io"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/daemonset/dump"
)

// bundle contains files by path.
type bundle map[string]string

func (b bundle) dir(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	for name, text := range b {
		path := filepath.Join(dir, name)
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o700))
		require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
	}
	return dir
}

func (b bundle) tar(t *testing.T) string {
	t.Helper()
	var out bytes.Buffer
	w := tar.NewWriter(&out)
	require.NoError(t, w.WriteHeader(&tar.Header{Name: "./", Typeflag: tar.TypeDir}))
	for _, name := range slices.Sorted(maps.Keys(b)) {
		require.NoError(t, w.WriteHeader(&tar.Header{Name: name, Size: int64(len(b[name]))}))
		_, err := io.WriteString(w, b[name])
		require.NoError(t, err)
	}
	require.NoError(t, w.Close())
	return out.String()
}

func (b bundle) zip(t *testing.T) string {
	t.Helper()
	var out bytes.Buffer
	w := zip.NewWriter(&out)
	for _, name := range slices.Sorted(maps.Keys(b)) {
		file, err := w.Create(name)
		require.NoError(t, err)
		_, err = io.WriteString(file, b[name])
		require.NoError(t, err)
	}
	require.NoError(t, w.Close())
	return out.String()
}

func gzipped(t *testing.T, text string) string {
	t.Helper()
	var out bytes.Buffer
	w := gzip.NewWriter(&out)
	_, err := io.WriteString(w, text)
	require.NoError(t, err)
	require.NoError(t, w.Close())
	return out.String()
}

func TestBundleLayouts(t *testing.T) {
	header := regexp.MustCompile(`^\{("apiVersion":"[^"]*"),"kind":"(\w+)",(.*)`)
	array := func(object string) string { return header.ReplaceAllString(object, `[{$3]`) }
	list := func(object string) string {
		return header.ReplaceAllString(object, `{"kind":"${2}List",$1,"items":[{$3]}`)
	}
	stray := strings.Replace(podYAML, "agent-aaaaa", "stray", 1)
	const other = `[{"metadata":{"name":"other","namespace":"demo"}}]`
	tests := []struct {
		name          string
		read, skipped bundle
	}{
		{
			"cluster-info",
			bundle{"nodes.json": list(nodeJSON), "demo/daemonsets.json": list(daemonSetJSON), "demo/pods.json": list(podJSON)},
			bundle{"demo/agent-aaaaa/logs.txt": stray, "pods/services.json": `{"kind":"ServiceList","apiVersion":"v1","items":[]}`},
		},
		{"must-gather", bundle{
			"image/cluster-scoped-resources/core/nodes/node-a.yaml":   nodeYAML,
			"image/namespaces/demo/apps/daemonsets.yaml":              daemonSetYAML,
			"image/namespaces/demo/core/pods.yaml":                    list(podJSON),
			"image/namespaces/demo/pods/agent-aaaaa/agent-aaaaa.yaml": podYAML,
		}, bundle{
			"timestamp":         "2026-03-10 12:00:00",
			"event-filter.html": "<html>\n" + stray,
			"image/cluster-scoped-resources/config.openshift.io/nodes.yaml": other,
			"image/namespaces/demo/pods/agent-aaaaa/a/a/logs/current.log":   stray,
			"image/audit_logs/audit.log.gz":                                 "\x1f\x8b",
		}},
		{"old Sonobuoy", bundle{
			"resources/cluster/Nodes.json":      array(nodeJSON),
			"resources/ns/demo/DaemonSets.json": array(daemonSetJSON),
			"resources/ns/demo/Pods.json":       array(podJSON),
		}, bundle{"resources/ns/pods/Services.json": other, "serverversion.json": `{"major":"1"}`}},
		{"Sonobuoy", bundle{
			"resources/cluster/core_v1_nodes.json":      list(nodeJSON),
			"resources/ns/demo/apps_v1_daemonsets.json": list(daemonSetJSON),
			"resources/ns/demo/core_v1_pods.json":       array(podJSON),
		}, bundle{"resources/ns/demo/metrics.k8s.io_v1beta1_pods.json": other, "podlogs/demo/a/logs/a.txt": "started\n" + stray}},
		{"troubleshoot", bundle{
			"cluster-resources/nodes.json":           array(nodeJSON),
			"cluster-resources/daemonsets/demo.json": list(daemonSetJSON),
			"cluster-resources/pods/demo.json":       array(podJSON),
			"cluster-resources/pods/empty.json":      "[]",
			"cluster-resources/pods/none.json":       "null",
		}, bundle{
			"analysis.json":                                                   `[{"involvedObject":{"apiVersion":"v1","kind":"Pod"}}]`,
			"cluster-resources/pods-errors.json":                              `{"secret":"forbidden"}`,
			"cluster-resources/services/pods.json":                            other,
			"cluster-resources/custom-resources/nodes.longhorn.io/nodes.json": other,
		}},
		{"support-bundle-kit", bundle{
			"supportbundle_1/yamls/cluster/v1/nodes.yaml":                   nodeYAML,
			"supportbundle_1/yamls/namespaced/demo/apps/v1/daemonsets.yaml": daemonSetYAML,
			"supportbundle_1/yamls/namespaced/demo/v1/pods.yaml":            podYAML + "  creationTimestamp: \"null\"\n",
		}, bundle{
			"metadata.yaml":                    "projectName: demo\n",
			"supportbundle_1/nodes/node-a.zip": bundle{"a.yaml": stray}.zip(t),
			"supportbundle_1/yamls/namespaced/demo/longhorn.io/v1/nodes.yaml": other,
		}},
		{
			"Rancher logs collector",
			bundle{"kubeadm/kubectl/cluster-info_dump": list(nodeJSON) + list(daemonSetJSON) + list(podJSON)},
			bundle{"rke2/kubectl/pods": "NAME READY\na 1/1\n", "rke2/pod-manifests/etcd.yaml": stray},
		},
		{"own files", bundle{
			"a.YML":         "apiVersion: v1\nkind: Secret\nx: " + strings.Repeat("x", 70_000) + "\n---\n" + nodeYAML,
			"b/windows.txt": asUTF16(daemonSetYAML, "\xff\xfe"),
			"pods.json.gz":  gzipped(t, array(podJSON)),
		}, bundle{
			"._pods.json":               "\x00\x05\x16\x07",
			"chart/templates/pods.yaml": stray + "{{ end }}\n",
			"chart/values.yaml":         "kind: DaemonSet\n",
			"b/empty.yaml":              "",
		}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			files := bundle{"history.yaml": revisionYAML}
			maps.Copy(files, tt.read)
			maps.Copy(files, tt.skipped)
			check := func(form string, c *dump.Cluster, err error) {
				require.NoError(t, err, form)
				assert.Equal(t, summaryOfAll, summarize(c.DaemonSets()), form)
				assert.Equal(t, len(tt.skipped), c.Skipped(), form)
			}
			dir := files.dir(t)
			c, err := dump.Load(dir)
			check("directory", c, err)
			paths, err := filepath.Glob(filepath.Join(dir, "*"))
			require.NoError(t, err)
			c, err = dump.Load(paths...)
			check("pattern", c, err)
			forms := bundle{"tar": files.tar(t), "tgz": gzipped(t, files.tar(t)), "zip": files.zip(t)}
			forms["nested"] = bundle{"a": gzipped(t, bundle{"b": forms["zip"]}.tar(t))}.zip(t)
			dir = forms.dir(t)
			for form, data := range forms {
				c, err = dump.Load(filepath.Join(dir, form))
				check(form, c, err)
				c = &dump.Cluster{}
				check(form+" as a stream", c, c.Read("-", iotest.HalfReader(strings.NewReader(data))))
			}
		})
	}
}

func TestBundleErrors(t *testing.T) {
	whole := bundle{"a.log": "started", "pods.json": podJSON}.tar(t)
	packed := gzipped(t, whole)
	deep := all
	for range 7 {
		deep = gzipped(t, deep)
	}
	huge := func(name string, size int64) string {
		var out bytes.Buffer
		require.NoError(t, tar.NewWriter(&out).WriteHeader(&tar.Header{Name: name, Size: size}))
		return out.String() + strings.Repeat(" ", 1<<16)
	}
	tests := []struct{ name, give, want string }{
		{"cut in a log", whole[:1026], "f: a.log: is cut off"},
		{"cut between members", whole[:1536], "f: is cut off"},
		{"cut in the padding", whole[:1500], "f: is cut off"},
		{"cut in a member", whole[:2050], "f: pods.json: is cut off"},
		{"cut gzip", packed[:len(packed)-4], "f: is cut off"},
		{"checksum", packed[:len(packed)-8] + "12345678", "f: gzip: invalid checksum"},
		{"cut zip", bundle{"pods.json": podJSON}.zip(t)[:80], "f: zip: not a valid zip file; it may be cut off"},
		{"joined archives", packed + packed, "f: has data after the end"},
		{"broken member", bundle{"a.zip": bundle{"x/pods.json": podJSON[:9]}.zip(t)}.tar(t), "f: a.zip: x/pods.json: document 1"},
		{"empty member", bundle{"nodes.json": ""}.tar(t), "f: nodes.json: is empty"},
		{"empty archive", bundle{"a.tgz": ""}.tar(t), "f: a.tgz: is empty"},
		{"list cut before the pods", bundle{"all.yaml": "apiVersion: v1\nitems:\n- apiVersion: v1\n  kind: Service\n"}.tar(t), "f: all.yaml: document 1"},
		{"YAML cut before its kind", bundle{"pods.yaml": "apiVersion: v1\nitems:\n" + item(podYAML)}.tar(t), "f: pods.yaml: document 1"},
		{"xz", "\xfd7zXZ\x00", "f: is not YAML, JSON, gzip, tar or zip"},
		{"zeros", gzipped(t, string(make([]byte, 1000))), "f: is not YAML, JSON, gzip, tar or zip"},
		{"layers", deep, "f: has more than 6 layers"},
		{"large member", huge("pods.json", 1<<30+1), "f: pods.json: is larger than 1 GiB"},
		{"large archive", huge("a.log", 33<<30), "f: a.log: unpacks to more than 32 GiB"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			require.ErrorContains(t, (&dump.Cluster{}).Read("f", strings.NewReader(tt.give)), tt.want)
		})
	}
}

func TestBundleLinks(t *testing.T) {
	dir := bundle{"all": all, "dump/a.log": ""}.dir(t)
	for name, target := range map[string]string{
		"latest": "dump", "dump/all.yaml": "../all", "dump/loop": "..", "dump/self": "self", "dump/b.log": "gone", "dump/nodes.json": os.DevNull,
	} {
		require.NoError(t, os.Symlink(target, filepath.Join(dir, name)))
	}
	c, err := dump.Load(filepath.Join(dir, "latest"))
	require.NoError(t, err)
	assert.Equal(t, summaryOfAll, summarize(c.DaemonSets()))
	assert.Equal(t, []string{"logs and unrelated files that were skipped: 5"}, c.Notes())

	require.NoError(t, os.Symlink("gone", filepath.Join(dir, "dump/pods.json")))
	_, err = dump.Load(dir)
	require.ErrorIs(t, err, os.ErrNotExist)
	assert.ErrorContains(t, err, "pods.json")
}

func TestBundleLogsNeedNoMemory(t *testing.T) {
	data := bundle{"kubelet": strings.Repeat("started\n", 1<<20)}.tar(t)
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	require.NoError(t, (&dump.Cluster{}).Read("f", strings.NewReader(data)))
	runtime.ReadMemStats(&after)
	assert.Less(t, after.TotalAlloc-before.TotalAlloc, uint64(len(data)/4))
}

func TestBundleWithQuotedNulls(t *testing.T) {
	const text = daemonSetYAML + `  template:
    metadata:
      creationTimestamp: "null"
    spec:
      nodeSelector:
        role: "null"
      containers:
      - args:
        - "null"
        - echo "null"
      volumes:
      - hostPath:
          type: "null"
`
	for path, want := range map[string]string{"yamls/namespaced/demo/apps/v1/daemonsets.yaml": "", "daemonsets.yaml": "null"} {
		c, err := dump.Load(bundle{path: text, "yamls/cluster/v1/nodes.yaml": nodeYAML + "status:\n  images:\n  - names: \"null\"\n"}.dir(t))
		require.NoError(t, err)
		require.NoError(t, c.Err())
		spec := c.DaemonSets()[0].Objects.DaemonSet.Spec.Template.Spec
		assert.Equal(t, map[string]string{"role": want}, spec.NodeSelector)
		assert.Equal(t, []string{want, `echo "null"`}, spec.Containers[0].Args)
		assert.EqualValues(t, want, *spec.Volumes[0].HostPath.Type)
	}
}
