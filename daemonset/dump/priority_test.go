package dump_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/daemonset/dump"
)

const (
	classHeader = "apiVersion: scheduling.k8s.io/v1\nkind: PriorityClass\n"
	classList   = "apiVersion: scheduling.k8s.io/v1\nkind: PriorityClassList\n"
	highClass   = classHeader + "metadata: {name: high}\nvalue: 9\n"
)

// classesOf returns the names and values of the classes, and fails if the input has any error.
func classesOf(t *testing.T, c *dump.Cluster, err error) (text string) {
	t.Helper()
	require.NoError(t, err)
	require.NoError(t, c.Err())
	require.NoError(t, c.Typos())
	for _, class := range c.DaemonSets()[0].Objects.PriorityClasses {
		text += fmt.Sprintf("%s%s=%d", class.Namespace, class.Name, class.Value)
	}
	return text
}

func TestFormsOfPriorityClasses(t *testing.T) {
	const bare = `{"metadata":{"name":"high"},"value":9}`
	for name, text := range map[string]string{
		"class.yaml":                             highClass + "futureField: 1\n",
		"list.yaml":                              "apiVersion: v1\nkind: List\nitems:\n" + item(highClass),
		"typed.yaml":                             classList + "items:\n- " + bare,
		"copies.yaml":                            classHeader + "metadata: {name: high}\nvalue: 1\n---\n" + classHeader + "metadata: {name: high, uid: u}\nvalue: 9\n",
		"cluster-resources/priorityclasses.json": `{"metadata":{},"items":[` + bare + `]}`,
		"resources/cluster/scheduling.k8s.io_v1_priorityclasses.json":          "[" + bare + "]",
		"yamls/cluster/scheduling.k8s.io/v1/priorityclasses.yaml":              "apiVersion: v1\nkind: List\nitems:\n" + item(highClass),
		"cluster-scoped-resources/scheduling.k8s.io/priorityclasses/high.yaml": highClass,
	} {
		files := bundle{"agent.yaml": liveDaemonSet, name: text}
		loadForms(t, files, func(c *dump.Cluster, err error) { assert.Equal(t, "high=9", classesOf(t, c, err), name) })
		dir := files.dir(t)
		c, err := dump.Load(filepath.Join(dir, "agent.yaml"), filepath.Join(dir, name))
		assert.Equal(t, "high=9", classesOf(t, c, err), name)
	}
}

func TestDamagedPriorityClassIsSkipped(t *testing.T) {
	const builtIn = classHeader + "metadata: {name: system-node-critical}\nvalue: 2000001000\n"
	for _, damaged := range []string{
		classHeader + "metadata: {name: a}\nvalue: high\n",
		classHeader + "metadata: {name: a}\nvalue: 2000000000\n",
		classHeader + "metadata: {name: a}\npreemptionPolicy: never\n",
		classHeader + "value: 1\n",
		classList,
		classList + "items: 1\n",
		classList + "items:\n- 1\n",
	} {
		c := &dump.Cluster{}
		err := c.Read("dump.yaml", strings.NewReader(strings.Join([]string{liveDaemonSet, damaged, builtIn, highClass}, "---\n")))
		assert.Equal(t, "high=9", classesOf(t, c, err), "the list must not look complete: %s", damaged)
		assert.Contains(t, strings.Join(c.Notes(), "\n"), "the PriorityClass is skipped", damaged)
	}
}

func TestDamagedFileOfPriorityClassesIsSkipped(t *testing.T) {
	const cut = "cluster-resources/priorityclasses.json"
	files := bundle{
		"agent.yaml": liveDaemonSet, cut: `{"metadata":{},"items":[{"met`,
		"list.yaml": "apiVersion: v1\nkind: List\nitems:\n" + item(highClass) + "- value: 1\n",
	}
	loadForms(t, files, func(c *dump.Cluster, err error) { assert.Empty(t, classesOf(t, c, err)) })
	dir := files.dir(t)
	c, err := dump.Load(filepath.Join(dir, "agent.yaml"), filepath.Join(dir, cut))
	assert.Empty(t, classesOf(t, c, err))
}
