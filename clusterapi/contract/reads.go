package contract

import (
	"slices"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/daemonset"
)

func readParts() []part {
	return []part{
		{name: "Observe returns the DaemonSet and all nodes", run: testObserveNodes},
		{name: "Observe returns all pods", run: testObservePods},
		{name: "Observe returns all revisions", run: testObserveRevisions},
		{name: "Observe returns what rollout policies read", run: testObserveForPolicies},
		{name: "Observe returns pull pods and containers", run: testObservePull},
		{name: "Observe returns other pods", run: testObserveOtherPods},
		{name: "Observe does not return deleted objects", run: testObserveDeleted},
		{name: "GetDaemonSet and GetRevision return the stored objects", run: testReadsFromServer},
		{name: "reads return NotFound errors", run: testReadsNotFound},
		{name: "GetDaemonSet and GetRevision do not read from a cache", run: testReadsWithStaleCache, needs: PauseCache},
	}
}

// observe returns the objects after Sync.
func (s *suite) observe() daemonset.Objects {
	s.Helper()
	s.Sync(s.T)
	return s.observeCache()
}

func (s *suite) observeCache() daemonset.Objects {
	s.Helper()
	objects, err := s.API.Observe(s.Context(), types.NamespacedName{Namespace: s.Namespace, Name: "agent"})
	require.NoError(s, err)
	require.NotNil(s, objects.DaemonSet, "Observe returned no DaemonSet")
	return objects
}

// requireObserved checks that a list contains an object with all fields that plans read.
func requireObserved[T object](s *suite, objects []T, expected T, fields func(T) T) {
	s.Helper()
	i := slices.IndexFunc(objects, func(obj T) bool { return obj.GetUID() == expected.GetUID() })
	if i < 0 {
		require.Fail(s, "missing object", "Observe did not return %T %q", expected, expected.GetName())
	}
	requireEqual(s, "the observed "+expected.GetName(), fields(expected), fields(objects[i]))
}

func testObserveNodes(s *suite) {
	s.rule = ruleComplete
	ds := s.daemonSet()
	nodes := []*corev1.Node{
		s.node("empty", corev1.NodeSpec{}),
		s.node("cordoned", corev1.NodeSpec{Unschedulable: true}),
		s.node("tainted", corev1.NodeSpec{Taints: []corev1.Taint{
			{Key: "example.com/contract", Value: "yes", Effect: corev1.TaintEffectNoSchedule},
			{Key: "example.com/contract", Effect: corev1.TaintEffectPreferNoSchedule},
		}}),
		s.node("shutting-down", corev1.NodeSpec{}),
	}
	shuttingDown := nodes[3].DeepCopy()
	shuttingDown.Status.Conditions = []corev1.NodeCondition{
		{Type: corev1.NodeReady, Status: corev1.ConditionFalse},
		{Type: shutdownCondition, Status: corev1.ConditionTrue},
		{Type: drainCondition, Status: corev1.ConditionTrue},
	}
	s.UpdateStatus(s.T, shuttingDown)
	objects := s.observe()
	requireEqual(s, "the observed DaemonSet", get(s, ds), objects.DaemonSet)
	s.rule = "Nodes must contain all nodes. Nodes need their name, UID, labels, taints and the conditions that placement.IsShuttingDown reads"
	for _, node := range nodes {
		requireObserved(s, objects.Nodes, get(s, node), nodeFields)
	}
}

// testObservePods uses a bound pod with a grace period, because every server keeps it until its kubelet
// confirms the deletion.
func testObservePods(s *suite) {
	s.rule = "Pods must contain all pods that the DaemonSet owns and the orphans in its namespace, including terminating and finished pods. " +
		"Pods need their metadata, node name, node affinity, phase and Ready condition"
	ds := s.daemonSet()
	bound := func(pod *corev1.Pod) {
		pod.Spec.NodeName, pod.Spec.Affinity = s.node(pod.Name, corev1.NodeSpec{}).Name, nil
	}
	phase := func(phase corev1.PodPhase) func(pod *corev1.Pod) {
		return func(pod *corev1.Pod) { pod.Status.Phase = phase }
	}
	tests := []struct {
		name   string
		owner  *appsv1.DaemonSet
		change func(pod *corev1.Pod)
	}{
		{"pinned", ds, func(*corev1.Pod) {}},
		{"bound", ds, bound},
		{"relabeled", ds, func(pod *corev1.Pod) { pod.Labels = map[string]string{"app": "other"} }},
		{"orphan", nil, func(*corev1.Pod) {}},
		{"relabeled-orphan", nil, func(pod *corev1.Pod) { pod.Labels = nil }},
		{"failed", ds, phase(corev1.PodFailed)},
		{"succeeded", ds, phase(corev1.PodSucceeded)},
		{"ready", ds, phase(corev1.PodRunning)},
		{"terminating-pod", ds, bound},
	}
	for _, test := range tests {
		pod := s.pod(test.name, test.owner)
		test.change(pod)
		stored := create(s, pod)
		if stored.Status.Phase = pod.Status.Phase; stored.Status.Phase != "" {
			stored.Status.Conditions = []corev1.PodCondition{
				{Type: corev1.ContainersReady, Status: corev1.ConditionFalse},
				{Type: corev1.PodReady, Status: corev1.ConditionTrue, LastTransitionTime: metav1.Unix(1700000000, 0)},
			}
			s.UpdateStatus(s.T, stored)
		}
		if test.name == "terminating-pod" {
			s.deleteBoundPod(stored)
		}
	}
	objects := s.observe()
	for _, test := range tests {
		requireObserved(s, objects.Pods, get(s, s.pod(test.name, nil)), podFields)
	}
}

func testObserveRevisions(s *suite) {
	s.rule = ruleComplete + ". Revisions must contain all ControllerRevisions of the namespace"
	ds := s.daemonSet()
	other := &appsv1.DaemonSet{ObjectMeta: metav1.ObjectMeta{Name: "other", UID: "00000000-0000-4000-8000-000000000001"}}
	revisions := []*appsv1.ControllerRevision{
		create(s, s.revision("owned", ds)), create(s, s.revision("orphan", nil)), create(s, s.revision("other", other)),
	}
	objects := s.observe()
	for _, revision := range revisions {
		requireObserved(s, objects.Revisions, revision, func(r *appsv1.ControllerRevision) *appsv1.ControllerRevision { return r })
	}
}

func testObserveDeleted(s *suite) {
	s.rule = ruleDeleted
	ds, node := s.daemonSet(), s.node("deleted", corev1.NodeSpec{})
	pod, revision := create(s, s.pod("deleted", nil)), create(s, s.revision("deleted", nil))
	s.observe()
	s.Delete(s.T, node)
	s.Delete(s.T, pod)
	s.Delete(s.T, revision)
	objects := s.observe()
	requireNotObserved(s, objects.Nodes, node)
	requireNotObserved(s, objects.Pods, pod)
	requireNotObserved(s, objects.Revisions, revision)
	s.rule = ruleReadMissing
	s.Delete(s.T, ds)
	s.Sync(s.T)
	_, err := s.API.Observe(s.Context(), keyOf(ds))
	require.True(s, apierrors.IsNotFound(err), "Observe of a deleted DaemonSet returned %v", err)
}

func requireNotObserved[T object](s *suite, objects []T, deleted T) {
	s.Helper()
	observed := slices.ContainsFunc(objects, func(obj T) bool { return obj.GetUID() == deleted.GetUID() })
	require.False(s, observed, "Observe returned a deleted %T", deleted)
}

func testReadsNotFound(s *suite) {
	s.rule = ruleReadMissing
	key := types.NamespacedName{Namespace: s.Namespace, Name: "missing"}
	_, err := s.API.Observe(s.Context(), key)
	require.True(s, apierrors.IsNotFound(err), "Observe returned %v", err)
	_, err = s.API.GetDaemonSet(s.Context(), key)
	require.True(s, apierrors.IsNotFound(err), "GetDaemonSet returned %v", err)
	_, err = s.API.GetRevision(s.Context(), key)
	require.True(s, apierrors.IsNotFound(err), "GetRevision returned %v", err)
}

func testReadsFromServer(s *suite) {
	s.rule = ruleLive
	s.requireLive(s.daemonSet(), create(s, s.revision("one", nil)))
}

// requireLive compares the results of GetDaemonSet and GetRevision with the server.
func (s *suite) requireLive(ds *appsv1.DaemonSet, revision *appsv1.ControllerRevision) {
	s.Helper()
	liveDaemonSet, err := s.API.GetDaemonSet(s.Context(), keyOf(ds))
	require.NoError(s, err)
	requireEqual(s, "the result of GetDaemonSet", get(s, ds), liveDaemonSet)
	liveRevision, err := s.API.GetRevision(s.Context(), keyOf(revision))
	require.NoError(s, err)
	requireEqual(s, "the result of GetRevision", get(s, revision), liveRevision)
}

func testReadsWithStaleCache(s *suite) {
	s.rule = ruleLive
	ds, revision := s.daemonSet(), create(s, s.revision("one", nil))
	s.observe()
	s.PauseCache(s.T)
	ds.Status.NumberReady = 7
	_, err := s.API.UpdateStatus(s.Context(), ds)
	require.NoError(s, err)
	revision.Revision = 7
	_, err = s.API.UpdateRevision(s.Context(), revision)
	require.NoError(s, err)
	require.Zero(s, s.observeCache().DaemonSet.Status.NumberReady, "Harness.PauseCache has no effect")
	s.requireLive(ds, revision)
}
