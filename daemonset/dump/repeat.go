package dump

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"strconv"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
)

var (
	errNoOrder   = errors.New("it is unknown which one is newer; keep only one")
	errOtherUID  = errors.New("the UIDs differ; use the files of one cluster at one time")
	errOtherSpec = errors.New("the spec changed between them; use the files of one time")
)

// compareCopies returns a positive number if a is the better copy, a negative one if b is, and 0 if that is unknown.
// Bundles list some objects twice, seconds apart. If a DaemonSet was edited or a Node was replaced in between, the pods of
// both times would give a wrong plan.
func compareCopies(a, b object) (int, error) {
	if a.GetUID() == "" || b.GetUID() == "" {
		return 0, nil
	}
	if a.GetUID() != b.GetUID() {
		return compareRecreated(a, b)
	}
	if _, ok := a.(*appsv1.DaemonSet); ok && a.GetGeneration() != b.GetGeneration() {
		return 0, errOtherSpec
	}
	versionA, errA := strconv.ParseUint(a.GetResourceVersion(), 10, 64)
	versionB, errB := strconv.ParseUint(b.GetResourceVersion(), 10, 64)
	switch {
	case errA != nil || errB != nil:
		return 0, errNoOrder
	case versionA != versionB:
		return cmp.Compare(versionA, versionB), nil
	}
	return cmp.Compare(redactions(b), redactions(a)), nil
}

// compareRecreated orders only pods, because StatefulSets and kubelets often create a pod again with the same name.
func compareRecreated(a, b object) (int, error) {
	createdA, createdB := a.GetCreationTimestamp().Time, b.GetCreationTimestamp().Time
	if _, ok := a.(*corev1.Pod); !ok || createdA.IsZero() || createdB.IsZero() {
		return 0, errOtherUID
	}
	return createdA.Compare(createdB), nil
}

// redactions counts the values that troubleshoot has hidden.
func redactions(obj object) int {
	text, _ := json.Marshal(obj) // it was read from JSON
	return bytes.Count(text, []byte(redacted))
}
