package plantest

import (
	"encoding/binary"
	"hash/fnv"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/rand"

	"github.com/daemonplan/daemonplan/internal/hashtext"
)

// A revision hash is the FNV-32a sum of the printed Go value of a template. This file computes the hashes that other versions of
// k8s.io/api give a template.

// hashesOf returns the hash of a template in each version.
func hashesOf(template corev1.PodTemplateSpec, salt string) []string {
	var hashes []string
	for version := hashtext.Oldest; version <= hashtext.Newest; version++ {
		hashes = append(hashes, hashOf(hashtext.In(template, version)+salt))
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

// stems returns, for each version, the sum before the new fields of the PodSpec. It needs no template, because FNV can run backwards.
// Two hashes with a common stem belong to the same template. The reverse does not hold across v0.38, which changes each container.
func stems(hash, salt string) []uint32 {
	const inversePrime = 0x359c449b
	digits := strings.Map(func(r rune) rune { return '0' + rune(strings.IndexRune(hashDigits, r)) }, hash)
	number, err := strconv.ParseUint(digits, 10, 32)
	if err != nil {
		return nil
	}
	var sums []uint32
	for version := hashtext.Oldest; version <= hashtext.Newest; version++ {
		sum := uint32(number)
		for _, b := range slices.Backward([]byte(hashtext.Ending(version) + salt)) {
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
