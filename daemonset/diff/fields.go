package diff

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/daemonplan/daemonplan/daemonset/internal/defaults"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
)

// Field is a field of the spec that differs. Before and After are JSON. They are empty if the field does not exist, and
// long values are cut.
type Field struct {
	Path   string `json:"path"` // such as spec.template.spec.containers[agent].image
	Before string `json:"before,omitempty"`
	After  string `json:"after,omitempty"`
}

// fields returns the fields that differ, sorted by path. A missing field equals its default. If one of the DaemonSets is
// nil, the result is empty.
func fields(before, after *appsv1.DaemonSet) []Field {
	if before == nil || after == nil {
		return nil
	}
	var list []Field
	compareValues("spec", specValue(before), specValue(after), &list)
	return list
}

// specValue returns the spec with defaults as a JSON value. If the spec has no JSON form, the value is empty.
func specValue(ds *appsv1.DaemonSet) map[string]any {
	ds = ds.DeepCopy()
	defaults.Set(ds)
	value, _ := runtime.DefaultUnstructuredConverter.ToUnstructured(&ds.Spec)
	return value
}

// compareValues appends the fields that differ below a path.
func compareValues(path string, before, after any, list *[]Field) {
	a, aFormat := members(before)
	b, bFormat := members(after)
	if aFormat == "" || bFormat == "" {
		if from, to := jsonText(before), jsonText(after); from != to {
			*list = append(*list, Field{Path: path, Before: from, After: to})
		}
		return
	}
	keys := append(slices.Sorted(maps.Keys(a)), slices.Sorted(maps.Keys(b))...)
	slices.SortFunc(keys, func(x, y string) int { return cmp.Or(cmp.Compare(number(x), number(y)), cmp.Compare(x, y)) })
	found := len(*list)
	for _, key := range slices.Compact(keys) {
		compareValues(path+fmt.Sprintf(aFormat, key), a[key], b[key], list)
	}
	if from, to := order(before), order(after); len(*list) == found && !slices.Equal(from, to) {
		*list = append(*list, Field{Path: path + "[*].name", Before: jsonText(from), After: jsonText(to)})
	}
}

// order returns the names of the elements of a list. Another order alone makes another template.
func order(value any) []string {
	var names []string
	elements, _ := value.([]any)
	for _, element := range elements {
		fields, _ := element.(map[string]any)
		name, _ := fields["name"].(string)
		names = append(names, name)
	}
	return names
}

// members returns the members of an object or list, and the format of their keys in a path. The keys of a list are the
// names of its elements, or their numbers if not all have different names. For other values, the format is empty.
func members(value any) (values map[string]any, format string) {
	switch value := value.(type) {
	case map[string]any:
		return value, ".%s"
	case []any:
		byName, byNumber := map[string]any{}, map[string]any{}
		for i, element := range value {
			fields, _ := element.(map[string]any)
			if name, ok := fields["name"].(string); ok {
				byName[name] = element
			}
			byNumber[strconv.Itoa(i)] = element
		}
		if len(byName) == len(value) {
			return byName, "[%s]"
		}
		return byNumber, "[%s]"
	}
	return nil, ""
}

// number returns the number of a list element, so that element 2 is before element 10. For other keys, it returns -1.
func number(key string) int {
	n, err := strconv.Atoi(key)
	if err != nil {
		return -1
	}
	return n
}

func jsonText(value any) string {
	if value == nil {
		return ""
	}
	text, err := json.Marshal(value)
	if err != nil {
		return ""
	}
	return plain.Clip(string(text))
}
