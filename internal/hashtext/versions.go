package hashtext

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/util/dump"
)

// The minor versions of k8s.io/api that this package knows.
const (
	Oldest = 35
	Newest = 38
)

// newField is a field that only some versions have.
type newField struct {
	types        string // the structs that have it
	name, goType string
	first, last  int
	before       string // the printed text that follows it
}

// newFields lists the fields of each struct in their order.
func newFields() []newField {
	return []newField{
		{"PodSpec", "WorkloadRef", "*v1.WorkloadReference", 35, 35, "}"},
		{"PodSpec", "SchedulingGroup", "*v1.PodSchedulingGroup", 36, Newest, "}"},
		{"PodSpec", "EvictionResponders", "[]v1.EvictionResponder", 37, Newest, "}"},
		{"PodSpec", "PodNetwork", "*v1.PodNetwork", 38, Newest, "}"},
		{"SecretVolumeSource ConfigMapVolumeSource ProjectedVolumeSource DownwardAPIVolumeSource", "DefaultUser", "*int64", 37, Newest, "}"},
		{"ServiceAccountTokenProjection ClusterTrustBundleProjection PodCertificateProjection", "User", "*int64", 37, Newest, "}"},
		{"KeyToPath DownwardAPIVolumeFile", "User", "*int64", 37, Newest, "}"},
		{"EmptyDirVolumeSource", "Mode", "*int32", 37, Newest, "}"},
		{"VolumeMount", "BindMountOptions", "[]string", 37, Newest, "}"},
		{"HTTPGetAction", "Protocol", "*v1.HTTPProtocol", 37, Newest, "}"},
		{"GRPCAction", "Mode", "*v1.GRPCProbeMode", 37, Newest, "}"},
		{"Container", "HostCgroupNamespace", "*bool", 38, Newest, " Stdin:"},
		{"SecurityContext", "CgroupOptions", "*v1.CgroupOptions", 38, Newest, "}"},
		{"SeccompProfile", "OCI", "*v1.SecurityProfileOCI", 38, Newest, "}"},
	}
}

func fieldsOf(typeName string) []newField {
	return slices.DeleteFunc(newFields(), func(f newField) bool { return !slices.Contains(strings.Fields(f.types), typeName) })
}

func (f newField) isIn(version int) bool { return f.first <= version && version <= f.last }

func (f newField) empty() string { return " " + f.name + ":(" + f.goType + ")<nil>" }

// In returns the text of a decoded template in a minor version of k8s.io/api. It can be wrong for a quantity of 100Ti or more.
func In(template corev1.PodTemplateSpec, version int) string {
	return strings.NewReplacer(edits(reflect.ValueOf(template), version)...).Replace(dump.ForHash(template))
}

// Ending returns how the text ends in a version, if the new fields of the PodSpec are empty.
func Ending(version int) string {
	var end strings.Builder
	for _, f := range fieldsOf("PodSpec") {
		if f.isIn(version) {
			end.WriteString(f.empty())
		}
	}
	return end.String() + "}}"
}

// edits returns pairs for a strings.Replacer that turns the printed value into that of a version.
func edits(v reflect.Value, version int) []string {
	var pairs []string
	switch v = reflect.Indirect(v); {
	case !v.IsValid() || !v.CanInterface():
	case v.Kind() == reflect.Slice || v.Kind() == reflect.Map:
		for _, element := range v.Seq2() {
			pairs = append(pairs, edits(element, version)...)
		}
	case v.Kind() == reflect.Struct:
		for i := range v.NumField() {
			pairs = append(pairs, edits(v.Field(i), version)...)
		}
		_, printed, _ := strings.Cut(dump.ForHash(v.Interface()), ")")
		if q, ok := reflect.TypeAssert[resource.Quantity](v); ok {
			return []string{printed, withCache(printed, q, version)}
		}
		return []string{printed, withFields(strings.NewReplacer(pairs...).Replace(printed), v.Type(), version)}
	}
	return pairs
}

// withFields adds and removes the empty fields of a printed struct.
func withFields(text string, t reflect.Type, version int) string {
	fields := fieldsOf(t.Name())
	for _, f := range slices.Backward(fields) {
		if at := strings.LastIndex(text, f.before); !f.isIn(version) {
			text = strings.TrimSuffix(text[:at], f.empty()) + text[at:]
		}
	}
	for _, f := range fields {
		if _, has := t.FieldByName(f.name); !has && f.isIn(version) {
			at := strings.LastIndex(text, f.before)
			text = text[:at] + f.empty() + text[at:]
		}
	}
	return text
}

// withCache replaces the text that a printed quantity has cached. Before v0.38, that is missing if a binary number is a multiple of 8.
func withCache(printed string, q resource.Quantity, version int) string {
	text := q.String()
	cache := "(string)" + text
	if number, _ := strconv.Atoi(strings.TrimRight(text, "KMGTPEi")); version >= 38 {
		code := slices.Index([]resource.Format{"", resource.DecimalExponent, resource.BinarySI, resource.DecimalSI}, q.Format)
		cache = fmt.Sprintf("(resource.cachedString){str:%s format:(resource.formatCode)%d}", cache, code)
	} else if q.Format == resource.BinarySI && number%8 == 0 {
		cache = "(string)"
	}
	value, _, _ := strings.Cut(printed, " s:")
	return value + " s:" + cache + printed[strings.LastIndex(printed, " Format:"):]
}
