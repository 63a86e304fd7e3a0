package contract

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/internal/policyfields"
)

// A missing field only logs a warning. A release can read more fields than the one before it, and that must not fail a test that has passed.

// checkPolicyFields logs each field that rollout policies read, and that Observe does not return.
func (s *suite) checkPolicyFields(ds *appsv1.DaemonSet) {
	wantNode, wantPod := policyfields.Node(), policyfields.Pod()
	node := s.nodeLike(wantNode.DeepCopy())
	pod := s.podLike(wantPod.DeepCopy(), ds, node)
	if s.StartNodeDeletion != nil {
		finish := s.StartNodeDeletion(s.T, get(s, node))
		defer finish()
	} else {
		wantNode.DeletionTimestamp = nil
		s.Log("warning: rollout policies read metadata.deletionTimestamp of nodes; set Harness.StartNodeDeletion to check that Observe returns it")
	}
	objects := s.observe()
	s.logMissingFields("nodes", wantNode, find(objects.Nodes, node))
	s.logMissingFields("pods", wantPod, find(objects.Pods, pod))
}

// nodeLike stores a node with the spec and the status of the sample.
func (s *suite) nodeLike(sample *corev1.Node) *corev1.Node {
	s.Helper()
	node := s.node("all-fields", sample.Spec)
	node.Status = sample.Status
	s.UpdateStatus(s.T, node.DeepCopy())
	return node
}

// podLike stores a terminating pod with the annotations, the spec and the status of the sample.
func (s *suite) podLike(sample *corev1.Pod, owner *appsv1.DaemonSet, node *corev1.Node) *corev1.Pod {
	s.Helper()
	pod := s.pod("all-fields", owner)
	sample.Spec.NodeName, sample.Spec.TerminationGracePeriodSeconds = node.Name, pod.Spec.TerminationGracePeriodSeconds
	pod.Annotations, pod.Spec = sample.Annotations, sample.Spec
	pod = create(s, pod)
	sample.Status.QOSClass = pod.Status.QOSClass // only the server sets it
	pod.Status = sample.Status
	s.UpdateStatus(s.T, pod.DeepCopy())
	s.deleteBoundPod(pod)
	return pod
}

// find returns the observed version of an object; nil if there is none.
func find[T object](observed []T, stored T) (found T) {
	if i := slices.IndexFunc(observed, func(obj T) bool { return obj.GetUID() == stored.GetUID() }); i >= 0 {
		return observed[i]
	}
	return found
}

func (s *suite) logMissingFields(kind string, want, observed object) {
	s.Helper()
	missing, present := s.fieldsWithValue(want), s.fieldsWithValue(observed)
	maps.DeleteFunc(missing, func(path string, _ bool) bool { return present[path] })
	if len(missing) > 0 {
		s.Logf("warning: Observe does not return these fields of %s, so a rollout policy can misjudge a release; keep them in the adapter and its store: %s",
			kind, strings.Join(slices.Sorted(maps.Keys(missing)), ", "))
	}
}

// fieldsWithValue returns the paths of the fields that are not zero, without the positions in lists.
func (s *suite) fieldsWithValue(obj object) map[string]bool {
	s.Helper()
	position, paths := regexp.MustCompile(`\[\d+\]`), map[string]bool{}
	for path, value := range fieldsOf(s, obj) {
		if !slices.Contains([]string{`null`, `""`, `0`, `false`}, value) {
			paths[position.ReplaceAllString(path, "")] = true
		}
	}
	return paths
}
