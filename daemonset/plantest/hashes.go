package plantest

import (
	"encoding/binary"
	"hash/fnv"
	"reflect"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/dump"
	"k8s.io/apimachinery/pkg/util/rand"
)

// A revision hash is the FNV-32a sum of the printed Go value of a template, so even an empty new field changes it.
// This file computes the hashes that other versions of k8s.io/api give a template.

// endings contains the last fields of a printed struct in v0.35, v0.36 and v0.37.
type endings [3]string

func podSpecEndings() endings {
	const group = " SchedulingGroup:(*v1.PodSchedulingGroup)<nil>"
	return endings{" WorkloadRef:(*v1.WorkloadReference)<nil>", group, group + " EvictionResponders:([]v1.EvictionResponder)<nil>"}
}

func endingsOf(typeName string) endings {
	switch typeName {
	case "PodSpec":
		return podSpecEndings()
	case "SecretVolumeSource", "ConfigMapVolumeSource", "ProjectedVolumeSource", "DownwardAPIVolumeSource":
		return endings{2: " DefaultUser:(*int64)<nil>"}
	case "ServiceAccountTokenProjection", "ClusterTrustBundleProjection", "PodCertificateProjection", "KeyToPath", "DownwardAPIVolumeFile":
		return endings{2: " User:(*int64)<nil>"}
	case "EmptyDirVolumeSource":
		return endings{2: " Mode:(*int32)<nil>"}
	case "VolumeMount":
		return endings{2: " BindMountOptions:([]string)<nil>"}
	case "HTTPGetAction":
		return endings{2: " Protocol:(*v1.HTTPProtocol)<nil>"}
	case "GRPCAction":
		return endings{2: " Mode:(*v1.GRPCProbeMode)<nil>"}
	}
	return endings{}
}

// edits returns pairs for a strings.Replacer that turns the printed value into that of a version.
func edits(v reflect.Value, version int) []string {
	var pairs []string
	if v = reflect.Indirect(v); v.Kind() == reflect.Slice {
		for i := range v.Len() {
			pairs = append(pairs, edits(v.Index(i), version)...)
		}
	}
	if v.Kind() != reflect.Struct || !v.CanInterface() {
		return pairs
	}
	for i := range v.NumField() {
		pairs = append(pairs, edits(v.Field(i), version)...)
	}
	ends := endingsOf(v.Type().Name())
	if ends == (endings{}) {
		return pairs
	}
	_, printed, _ := strings.Cut(dump.ForHash(v.Interface()), ")")
	text := strings.TrimSuffix(strings.NewReplacer(pairs...).Replace(printed), "}")
	for _, end := range ends {
		text = strings.TrimSuffix(text, end)
	}
	return []string{printed, text + ends[version] + "}"}
}

// hashesOf returns the hash of a template in each version.
func hashesOf(template corev1.PodTemplateSpec, salt string) []string {
	var hashes []string
	for version := range len(endings{}) {
		text := strings.NewReplacer(edits(reflect.ValueOf(template), version)...).Replace(dump.ForHash(template))
		hashes = append(hashes, hashOf(text+salt))
	}
	return hashes
}

// salts returns what a hash covers after the template: nothing, or a collision count up to 3.
func salts() []string {
	all := []string{""}
	for count := range uint64(4) {
		all = append(all, string(binary.LittleEndian.AppendUint64(nil, count)))
	}
	return all
}

func sumOf(text string) uint32 {
	sum := fnv.New32a()
	sum.Write([]byte(text))
	return sum.Sum32()
}

func hashOf(text string) string {
	return rand.SafeEncodeString(strconv.FormatUint(uint64(sumOf(text)), 10))
}

// stems returns, for each version, the sum before the ending of the PodSpec. It needs no template, because FNV can run backwards.
// Two hashes with a common stem belong to the same template.
func stems(hash, salt string) []uint32 {
	const inversePrime = 0x359c449b
	digits := strings.Map(func(r rune) rune { return '0' + rune(strings.IndexRune(hashDigits, r)) }, hash)
	number, err := strconv.ParseUint(digits, 10, 32)
	if err != nil {
		return nil
	}
	var sums []uint32
	for _, end := range podSpecEndings() {
		sum := uint32(number)
		for _, b := range slices.Backward([]byte(end + "}}" + salt)) {
			sum = sum*inversePrime ^ uint32(b)
		}
		sums = append(sums, sum)
	}
	return sums
}

// hashDigits are the characters of a hash for the digits 0 to 9.
const hashDigits = "456789bcdf"

func shareStem(a, b string) bool {
	return slices.ContainsFunc(salts(), func(salt string) bool {
		others := stems(b, salt)
		return slices.ContainsFunc(stems(a, salt), func(sum uint32) bool { return slices.Contains(others, sum) })
	})
}
