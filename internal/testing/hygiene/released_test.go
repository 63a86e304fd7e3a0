package hygiene_test

import (
	"cmp"
	"go/constant"
	"go/types"
	"math"
	"os"
	"reflect"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestReleased requires the names in testdata/released.txt, which users and stored data depend on. Never remove or change a
// line. After the package, a line has one of these:
//
//   - "json", a field and its key, as in plans, snapshots, reports and policies.
//   - "const", an exported constant and its value, such as an annotation, a condition or a reason.
//   - "text", and a word of the output that has no exported constant.
func TestReleased(t *testing.T) {
	found := map[string]bool{}
	for _, s := range load(t, root, "./backoff", "./expectations", "./placement/...", "./rollout/...", "./daemonset/...", "./clusterapi/...") {
		for _, name := range visibleNames(s) {
			found[strings.TrimPrefix(s.path, module+"/")+" "+name] = true
		}
	}
	released, err := os.ReadFile("testdata/released.txt")
	require.NoError(t, err)
	require.NotEmpty(t, released)
	for line := range strings.Lines(string(released)) {
		assert.True(t, found[strings.TrimSpace(line)], "removed or changed: %s", line)
	}
}

func visibleNames(s source) []string {
	var names []string
	for _, expression := range s.info.Types {
		if v := expression.Value; v != nil && v.Kind() == constant.String {
			names = append(names, "text "+v.ExactString())
		}
	}
	for _, object := range s.info.Defs {
		switch o := object.(type) {
		case *types.Const:
			names = append(names, "const "+o.Name()+" "+valueOf(o))
		case *types.TypeName:
			names = append(names, jsonKeys(o)...)
		}
	}
	return names
}

// valueOf returns the same text on all architectures.
func valueOf(c *types.Const) string {
	if value := c.Val().ExactString(); value != strconv.Itoa(math.MaxInt) {
		return value
	}
	return "math.MaxInt"
}

func jsonKeys(name *types.TypeName) []string {
	fields, ok := name.Type().Underlying().(*types.Struct)
	if !ok {
		return nil
	}
	var keys []string
	for i := range fields.NumFields() {
		key, _, _ := strings.Cut(reflect.StructTag(fields.Tag(i)).Get("json"), ",")
		keys = append(keys, "json "+name.Name()+"."+fields.Field(i).Name()+" "+cmp.Or(key, "(untagged)"))
	}
	return keys
}
