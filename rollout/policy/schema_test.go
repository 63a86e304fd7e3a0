package policy_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/rollout/policy"
)

type schema struct {
	Ref                        string `json:"$ref"`
	Type, AdditionalProperties any
	Properties, Definitions    map[string]*schema
	Items                      *schema
	AnyOf                      []*schema // the first one is that of the Go type
}

// TestSchema checks that Spec and the schema have the same fields and types.
func TestSchema(t *testing.T) {
	data, err := os.ReadFile("policy.schema.json")
	require.NoError(t, err)
	var root schema
	require.NoError(t, json.Unmarshal(data, &root))
	kinds := map[reflect.Kind]string{reflect.Bool: "boolean", reflect.Int: "integer", reflect.String: "string", reflect.Slice: "array", reflect.Map: "object"}
	var compare func(s *schema, of reflect.Type, at string)
	compare = func(s *schema, of reflect.Type, at string) {
		require.NotNil(t, s, "the schema lacks %s", at)
		switch {
		case s.Ref != "":
			compare(root.Definitions[path.Base(s.Ref)], of, at)
		case s.AnyOf != nil:
			compare(s.AnyOf[0], of, at)
		case of.Kind() == reflect.Pointer:
			compare(s, of.Elem(), at)
		case of == reflect.TypeFor[intstr.IntOrString]():
			require.Equal(t, root.Definitions["nodes"], s, at)
		case of == reflect.TypeFor[metav1.Duration]():
			require.Equal(t, root.Definitions["duration"], s, at)
		case of.Kind() == reflect.Struct:
			var names []string
			for _, field := range reflect.VisibleFields(of) {
				name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
				names = append(names, name)
				compare(s.Properties[name], field.Type, at+"."+name)
			}
			require.ElementsMatch(t, names, slices.Collect(maps.Keys(s.Properties)), at)
			require.Equal(t, false, s.AdditionalProperties, at)
		default:
			require.Contains(t, kinds, of.Kind(), "Parse cannot read %s; see scalar.go", at)
			require.Contains(t, fmt.Sprint(s.Type), kinds[of.Kind()], at)
			if of.Kind() == reflect.Slice {
				compare(s.Items, of.Elem(), at+"[]")
			}
		}
	}
	compare(&root, reflect.TypeFor[policy.Spec](), "Spec")
}
