// Package hashtext prints a pod template for its revision hash. The text is the Go value, so even an empty new field of k8s.io/api
// changes it. The package can also give the text of other versions.
package hashtext

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/dump"
)

var pinned int //nolint:gochecknoglobals // only TestMain sets it

// Of returns the text that Kubernetes hashes, if it is built with the same k8s.io/api.
func Of(template corev1.PodTemplateSpec) string {
	if pinned != 0 {
		return In(template, pinned)
	}
	return dump.ForHash(template) // deprecated in v0.37, but its replacement would be another direct dependency
}

// PinForTests makes Of give the text of v0.37 in every version. Some tests of this repository need the hashes of their files,
// because hashes decide about collisions and the names of pods.
func PinForTests() {
	const version = 37
	if sample := (corev1.PodTemplateSpec{}); In(sample, version) != Of(sample) { // with v0.37 itself, the tests keep the path of the programs
		pinned = version
	}
}
