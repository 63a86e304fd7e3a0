package command_test

import (
	"cmp"
	"os"
	"reflect"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/examples/dsplan/internal/command"
)

// TestReleasedKeys requires the JSON keys in testdata/released.txt, which scripts depend on. Never remove or change a line.
func TestReleasedKeys(t *testing.T) {
	found := map[string]bool{}
	for name, output := range command.Outputs {
		addKeys(found, name+" ", reflect.TypeOf(output))
	}
	released, err := os.ReadFile("testdata/released.txt")
	require.NoError(t, err)
	require.NotEmpty(t, released)
	for line := range strings.Lines(string(released)) {
		assert.True(t, found[strings.TrimSpace(line)], "removed or changed: %s", line)
	}
}

// addKeys adds the path and the Go kind of each value in a type. It does not enter the types of other projects.
func addKeys(found map[string]bool, path string, t reflect.Type) {
	switch kind := t.Kind(); {
	case kind == reflect.Pointer:
		addKeys(found, path, t.Elem())
	case kind == reflect.Slice:
		addKeys(found, path+"[]", t.Elem())
	case kind == reflect.Map:
		addKeys(found, path+".*", t.Elem())
	case kind == reflect.Struct && strings.Contains(t.PkgPath(), "daemonplan"):
		for field := range t.Fields() {
			key, _, _ := strings.Cut(field.Tag.Get("json"), ",")
			if field.Anonymous && key == "" {
				addKeys(found, path, field.Type)
			} else if field.IsExported() && key != "-" {
				addKeys(found, path+"."+cmp.Or(key, field.Name), field.Type)
			}
		}
	default:
		found[path+" "+kind.String()] = true
	}
}
