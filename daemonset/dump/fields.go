package dump

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
)

// unknown is a field or an enum value that the Go types lack.
type unknown struct {
	path   string         // such as "spec.taints[0].effect"
	name   string         // the field or the value
	in     reflect.Type   // the struct or the enum
	parent map[string]any // has the field; nil for a value
}

// findUnknown compares decoded JSON with a type. A field with the value null has no meaning.
func findUnknown(value any, t reflect.Type, path string) []unknown {
	var found []unknown
	switch value := value.(type) {
	case string:
		if values := enumValues(t); len(values) > 0 && value != "" && !slices.Contains(values, value) {
			found = append(found, unknown{path: path, name: value, in: t})
		}
	case []any:
		for i, element := range value {
			found = append(found, findUnknown(element, t, fmt.Sprintf("%s[%d]", path, i))...)
		}
	case map[string]any:
		return findUnknownMembers(value, t, path)
	}
	return found
}

func findUnknownMembers(value map[string]any, t reflect.Type, path string) []unknown {
	var found []unknown
	fields := fieldsOf(t)
	for _, name := range slices.Sorted(maps.Keys(value)) {
		if field, ok := fields[name]; ok {
			found = append(found, findUnknown(value[name], field, childPath(path, name))...)
		} else if fields != nil && value[name] != nil {
			found = append(found, unknown{path: childPath(path, name), name: name, in: t, parent: value})
		}
	}
	return found
}

func childPath(path, name string) string { return strings.TrimPrefix(path+"."+name, ".") }

// fieldsOf returns the JSON fields of a struct, with their types behind pointers and slices. It is nil for other types.
func fieldsOf(t reflect.Type) map[string]reflect.Type {
	if t.Kind() != reflect.Struct || reflect.PointerTo(t).Implements(reflect.TypeFor[json.Unmarshaler]()) {
		return nil
	}
	fields := map[string]reflect.Type{}
	for i := range t.NumField() {
		field := t.Field(i)
		for field.Type.Kind() == reflect.Pointer || field.Type.Kind() == reflect.Slice {
			field.Type = field.Type.Elem()
		}
		if name, _, _ := strings.Cut(field.Tag.Get("json"), ","); name != "" {
			fields[name] = field.Type
		} else {
			maps.Copy(fields, fieldsOf(field.Type))
		}
	}
	return fields
}

// enumValues returns the values of an enum in Kubernetes v1.38. It is empty for other types.
func enumValues(t reflect.Type) []string {
	if t.PkgPath() == "" {
		return nil
	}
	return strings.Fields(map[string]string{
		"ConditionStatus":               "True False Unknown",
		"DaemonSetUpdateStrategyType":   "RollingUpdate OnDelete",
		"DNSPolicy":                     "ClusterFirst ClusterFirstWithHostNet Default None",
		"HostPathType":                  "Directory DirectoryOrCreate File FileOrCreate Socket CharDevice BlockDevice",
		"LabelSelectorOperator":         "In NotIn Exists DoesNotExist",
		"MountPropagationMode":          "None HostToContainer Bidirectional",
		"NodeSelectorOperator":          "In NotIn Exists DoesNotExist Gt Lt",
		"PodPhase":                      "Pending Running Succeeded Failed Unknown",
		"PreemptionPolicy":              "PreemptLowerPriority Never",
		"Protocol":                      "TCP UDP SCTP",
		"PullPolicy":                    "Always IfNotPresent Never",
		"RestartPolicy":                 "Always OnFailure Never",
		"SeccompProfileType":            "RuntimeDefault Localhost Unconfined OCI",
		"TaintEffect":                   "NoSchedule PreferNoSchedule NoExecute",
		"TerminationMessagePolicy":      "File FallbackToLogsOnError",
		"TolerationOperator":            "Equal Exists Gt Lt",
		"UnsatisfiableConstraintAction": "DoNotSchedule ScheduleAnyway",
		"URIScheme":                     "HTTP HTTPS",
	}[t.Name()])
}

// describe names the mistake and the right form. The root is the type of the whole object.
func (u unknown) describe(root reflect.Type) string {
	const newer = " (if this is no mistake, dsplan may be older than the cluster)"
	if u.parent == nil {
		return fmt.Sprintf("%s: unknown value %q; want one of %s", u.path, u.name, strings.Join(enumValues(u.in), ", ")) + newer
	}
	text, names := fmt.Sprintf("unknown field %q; ", u.path), slices.Sorted(maps.Keys(fieldsOf(u.in)))
	if i := slices.IndexFunc(names, func(known string) bool { return isMisspelled(u.name, known) }); i >= 0 {
		return text + fmt.Sprintf("did you mean %q?", names[i]) + newer
	}
	places := slices.DeleteFunc(placesOf(u.name, root, ""), func(place string) bool { return !isMisplaced(u.path, place) })
	anyContainer := strings.NewReplacer("initContainers", "containers", "ephemeralContainers", "containers").Replace
	if distinct := slices.Compact(inspect.Texts(places, anyContainer)); len(distinct) == 1 {
		nearest := slices.MinFunc(places, func(a, b string) int { return editDistance(u.path, a) - editDistance(u.path, b) })
		return text + "it belongs at " + nearest + newer
	}
	return text + "the fields here are " + listSome(names) + newer
}

// isMisspelled allows the wrong case, two swapped letters, or one letter too many or too few. Other differences can make another word,
// as in minSurge and maxSurge. So can one letter of an acronym, as in hostIP and hostIPC.
func isMisspelled(name, known string) bool {
	letters := func(text string) string { return string(slices.Sorted(slices.Values([]byte(text)))) }
	distance, endsInAcronym := editDistance(name, known), strings.TrimRightFunc(known, unicode.IsUpper) != known
	return distance == 0 || distance == 1 && len(name) != len(known) && !endsInAcronym || distance == 2 && letters(name) == letters(known)
}

// isMisplaced reports whether a field is indented one level too much or too little, or is below another parent with the same name.
// Elsewhere, an equal name has another meaning.
func isMisplaced(path, place string) bool {
	parentsOf := func(path string) []string {
		names := strings.Split("."+indexPattern.ReplaceAllString(path, ""), ".")
		return names[:len(names)-1]
	}
	have, want := parentsOf(path), parentsOf(place)
	shared := min(len(have), len(want))
	return slices.Equal(have[:shared], want[:shared]) && max(len(have), len(want)) <= shared+1 || have[len(have)-1] == want[len(want)-1]
}

var indexPattern = regexp.MustCompile(`\[\d+\]`)

// placesOf returns the paths of all fields with a name.
func placesOf(name string, t reflect.Type, path string) []string {
	var places []string
	fields := fieldsOf(t)
	for _, field := range slices.Sorted(maps.Keys(fields)) {
		if field == name {
			places = append(places, childPath(path, field))
		}
		places = append(places, placesOf(name, fields[field], childPath(path, field))...)
	}
	return places
}

// editDistance counts the bytes to add, remove or replace. It ignores the case, and the end of very long text.
func editDistance(text, known string) int {
	const longest = 256
	text, known = strings.ToLower(text[:min(len(text), longest)]), strings.ToLower(known)
	row := make([]int, len(known)+1)
	for j := range row {
		row[j] = j
	}
	for i := range len(text) {
		diagonal := row[0]
		row[0]++
		for j := range len(known) {
			if text[i] != known[j] {
				diagonal++
			}
			diagonal, row[j+1] = row[j+1], min(diagonal, row[j]+1, row[j+1]+1)
		}
	}
	return row[len(known)]
}
