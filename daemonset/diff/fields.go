package diff

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/daemonplan/daemonplan/daemonset/internal/defaults"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// Field is a field of the spec or the rollout policy that differs. Before and After are JSON. They are empty if the field does not
// exist, and long values are cut.
type Field struct {
	Path   string `json:"path"` // such as spec.template.spec.containers[agent].image
	Before string `json:"before,omitempty"`
	After  string `json:"after,omitempty"`
}

// fields returns the fields that differ, sorted by path. A missing field equals its default.
func fields(before, after *appsv1.DaemonSet) (list []Field) {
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

// policyValue returns the rollout policy as a JSON value, which is nil without a policy, and the text of an invalid one.
func policyValue(ds *appsv1.DaemonSet) any {
	text, ok := ds.Annotations[policy.Annotation]
	if !ok {
		return nil
	}
	spec, err := policy.Parse([]byte(text))
	if err != nil {
		return text
	}
	value, _ := runtime.DefaultUnstructuredConverter.ToUnstructured(&spec)
	return value
}

// compareValues appends the fields that differ below a path.
func compareValues(path string, before, after any, list *[]Field) {
	a, aFormat := members(before)
	b, bFormat := members(after)
	if aFormat == "" || bFormat == "" {
		from, _ := before.([]any)
		to, _ := after.([]any)
		if from != nil && to != nil {
			compareLists(path, from, to, list)
		} else if from, to := jsonText(before), jsonText(after); from != to {
			*list = append(*list, newField(path, from, to))
		}
		return
	}
	found := len(*list)
	for _, key := range sets.List(sets.KeySet(a).Union(sets.KeySet(b))) {
		compareValues(path+fmt.Sprintf(aFormat, key), a[key], b[key], list)
	}
	if from, to := order(before), order(after); len(*list) == found && !slices.Equal(from, to) {
		*list = append(*list, newField(path+"[*].name", jsonText(from), jsonText(to)))
	}
}

// newField cuts long values. It leaves out their common start, which could hide the difference.
func newField(path, before, after string) Field {
	const context = 40
	common := 0
	for common < min(len(before), len(after)) && before[common] == after[common] {
		common++
	}
	if skip := common - context; skip > 0 && plain.Clip(before)+plain.Clip(after) != before+after {
		before, after = "..."+strings.ToValidUTF8(before[skip:], ""), "..."+strings.ToValidUTF8(after[skip:], "")
	}
	return Field{Path: path, Before: plain.Clip(before), After: plain.Clip(after)}
}

// compareLists compares elements without names. Those that only move because of others are no change.
// A removed element has its old number in the path, and all others have the new one.
func compareLists(path string, before, after []any, list *[]Field) {
	common := commonLengths(before, after)
	for i, j := 0, 0; i < len(before) || j < len(after); {
		switch {
		case i < len(before) && j < len(after) && (reflect.DeepEqual(before[i], after[j]) || common(i, j) == common(i+1, j+1)):
			compareValues(fmt.Sprintf("%s[%d]", path, j), before[i], after[j], list)
			i, j = i+1, j+1
		case j == len(after) || i < len(before) && common(i, j) == common(i+1, j):
			compareValues(fmt.Sprintf("%s[%d]", path, i), before[i], nil, list)
			i++
		default:
			compareValues(fmt.Sprintf("%s[%d]", path, j), nil, after[j], list)
			j++
		}
	}
}

// commonLengths returns the length of the longest common subsequence of a[i:] and b[j:]. For huge lists it is always zero.
func commonLengths(a, b []any) func(i, j int) int {
	const mostPairs = 1 << 20
	if len(a)*len(b) > mostPairs {
		return func(int, int) int { return 0 }
	}
	row := len(b) + 1
	lengths := make([]int, (len(a)+1)*row)
	for i := range slices.Backward(a) {
		for j := range slices.Backward(b) {
			at := i*row + j
			if lengths[at] = max(lengths[at+1], lengths[at+row]); reflect.DeepEqual(a[i], b[j]) {
				lengths[at] = lengths[at+row+1] + 1
			}
		}
	}
	return func(i, j int) int { return lengths[i*row+j] }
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
// names of its elements, which must all differ. For other values, the format is empty.
func members(value any) (values map[string]any, format string) {
	switch value := value.(type) {
	case map[string]any:
		return value, ".%s"
	case []any:
		byName := map[string]any{}
		for i, name := range order(value) {
			byName[name] = value[i]
		}
		if len(byName) == len(value) && byName[""] == nil {
			return byName, "[%s]"
		}
	}
	return nil, ""
}

func jsonText(value any) string {
	if value == nil {
		return ""
	}
	text, _ := json.Marshal(value) // empty after an error
	return string(text)
}
