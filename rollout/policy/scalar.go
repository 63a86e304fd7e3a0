package policy

import (
	"math"
	"reflect"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/internal/yamltext"
)

// scalarForm describes the values of a type that setScalar reads. It is empty for other types.
func scalarForm(t reflect.Type) string {
	switch {
	case t.Kind() == reflect.String:
		return `a text ("" for an empty one)`
	case t == reflect.TypeFor[bool]():
		return "true or false"
	case t == reflect.TypeFor[int]():
		return "a whole number such as 2"
	case t == reflect.TypeFor[intstr.IntOrString]():
		return "a whole number or percentage such as 2 or 10%"
	case t == reflect.TypeFor[metav1.Duration]():
		return "a duration such as 10m or 1d12h"
	}
	return ""
}

// setScalar reads a single value. The type of the field decides what it means, so a text such as 1.30 stays as it is.
func setScalar(n *yaml.Node, to reflect.Value) (ok bool) {
	if n.Kind != yaml.ScalarNode {
		return false
	}
	unquoted := &yaml.Node{Kind: yaml.ScalarNode, Value: n.Value}
	switch field := to.Addr().Interface().(type) {
	case *bool:
		*field, ok = yamltext.Bool(unquoted)
	case *int:
		*field, ok = wholeNumber(unquoted)
	case *intstr.IntOrString:
		if number, isNumber := wholeNumber(unquoted); isNumber {
			*field = intstr.FromInt32(int32(number))
			return true
		}
		*field, ok = intstr.FromString(n.Value), n.Tag == "!!str"
	case *metav1.Duration:
		field.Duration, ok = parseDuration(n.Value)
	default:
		to.SetString(n.Value)
		return true
	}
	return ok
}

// wholeNumber reads a number of 32 bits. It refuses numbers such as 010, which is 8 in YAML 1.1 and 10 in YAML 1.2.
func wholeNumber(n *yaml.Node) (int, bool) {
	var number float64
	if n.ShortTag() == "!!null" || n.Decode(&number) != nil || number != math.Trunc(number) || math.Abs(number) > math.MaxInt32 {
		return 0, false
	}
	digits := strings.TrimPrefix(n.Value, "+")
	isAmbiguous := number >= 8 && strings.HasPrefix(digits, "0") && strings.Trim(digits, "01234567_") == ""
	return int(number), !isAmbiguous
}

// isOutOfRange reports whether the type takes numbers, and the value is one with more than 32 bits.
func isOutOfRange(n *yaml.Node, t reflect.Type) bool {
	number, err := strconv.ParseFloat(n.Value, 64)
	return (t == reflect.TypeFor[int]() || t == reflect.TypeFor[intstr.IntOrString]()) && err == nil && math.Abs(number) > math.MaxInt32
}

// parseDuration is time.ParseDuration with leading days of 24 hours.
func parseDuration(text string) (time.Duration, bool) {
	days, rest, hasDays := strings.Cut(text, "d")
	if !hasDays {
		d, err := time.ParseDuration(text)
		return d, err == nil
	}
	d, err := time.ParseDuration(strings.Repeat(days+"h", 24) + rest) // it adds the parts, and detects an overflow
	return d, err == nil && strings.Trim(days, "0123456789.") == ""
}
