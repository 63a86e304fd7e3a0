package contract

import (
	"context"
	"encoding/json"
	"strconv"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
)

func writeParts() []part {
	pods := func(s *suite) kind[*corev1.Pod] {
		return kind[*corev1.Pod]{s.pod, s.API.CreatePod, s.API.PatchPod, s.API.DeletePod}
	}
	revisions := func(s *suite) kind[*appsv1.ControllerRevision] {
		return kind[*appsv1.ControllerRevision]{s.revision, s.API.CreateRevision, s.API.PatchRevision, s.API.DeleteRevision}
	}
	return []part{
		{name: "CreatePod creates the pod", run: with(pods, testCreate)},
		{name: "PatchPod patches the metadata", run: with(pods, testPatch)},
		{name: "PatchPod and DeletePod do not change recreated pods", run: with(pods, testRecreated)},
		{name: "DeletePod uses the grace period of the pod", run: testDeletePod},
		{name: "UpdatePod changes images", run: testUpdatePod},
		{name: "CreateRevision creates the revision", run: with(revisions, testCreate)},
		{name: "CreateRevision and reads do not change the data", run: testRevisionData},
		{name: "PatchRevision patches the metadata", run: with(revisions, testPatch)},
		{name: "PatchRevision and DeleteRevision do not change recreated revisions", run: with(revisions, testRecreated)},
		{name: "DeleteRevision deletes the revision", run: testDeleteRevision},
		{name: "UpdateRevision replaces the revision", run: testUpdateRevision},
		{name: "PatchDaemonSet replaces the template", run: testPatchDaemonSet},
		{name: "UpdateStatus replaces the status", run: testUpdateStatus},
		{name: "RecordEvent publishes the event", run: testRecordEvent},
	}
}

// kind contains the methods for pods or revisions.
type kind[T object] struct {
	object func(name string, owner *appsv1.DaemonSet) T
	create func(ctx context.Context, obj T) (T, error)
	patch  func(ctx context.Context, ref daemonset.Ref, mergePatch []byte) (T, error)
	remove func(ctx context.Context, ref daemonset.Ref) error
}

func with[T object](kindOf func(s *suite) kind[T], test func(s *suite, k kind[T])) func(s *suite) {
	return func(s *suite) { test(s, kindOf(s)) }
}

func testCreate[T object](s *suite, k kind[T]) {
	s.Helper()
	s.rule = "A create stores all fields of the object, and can add defaults"
	given := k.object("one", s.daemonSet())
	result, err := k.create(s.Context(), given)
	require.NoError(s, err)
	stored := get(s, given)
	requireContains(s, given, stored)
	s.rule = ruleResult
	requireEqual(s, "the result", stored, result)
	s.rule = "A create with a name that is in use returns an AlreadyExists error, and changes nothing"
	_, err = k.create(s.Context(), given)
	require.True(s, apierrors.IsAlreadyExists(err), "another create returned %v", err)
	requireEqual(s, "the object after another create", stored, get(s, given))
}

// metadataPatch returns a merge patch that contains the UID, because clusterapi.Writer promises this.
func metadataPatch(s *suite, ref daemonset.Ref, metadata map[string]any) []byte {
	s.Helper()
	metadata["uid"] = ref.UID
	patch, err := json.Marshal(map[string]any{"metadata": metadata})
	require.NoError(s, err)
	return patch
}

// testPatch adopts and releases an object, with and without another owner. A list in a merge patch replaces
// the stored list.
func testPatch[T object](s *suite, k kind[T]) {
	s.Helper()
	controller := controllers(s.daemonSet())[0]
	owner := create(s, s.revision("owner", nil))
	other := metav1.OwnerReference{APIVersion: "apps/v1", Kind: "ControllerRevision", Name: owner.Name, UID: owner.UID}
	stored := create(s, k.object("one", nil))
	ref := refOf(stored)
	for _, owners := range [][]metav1.OwnerReference{{controller}, {}, {other, controller}, {other}, {}} {
		s.rule = ruleChange
		patch := metadataPatch(s, ref, map[string]any{
			"ownerReferences": owners, "labels": map[string]any{"old": nil, "new": "1"}, "resourceVersion": stored.GetResourceVersion(),
		})
		result, err := k.patch(s.Context(), ref, patch)
		require.NoError(s, err)
		expected := normalized(stored)
		expected.SetOwnerReferences(owners)
		expected.SetLabels(map[string]string{"app": "agent", "new": "1"})
		stale := stored.GetResourceVersion()
		stored = get(s, stored)
		expected.SetResourceVersion(stored.GetResourceVersion())
		requireEqual(s, "the patched object", expected, stored)
		s.rule = ruleNewVersion
		require.NotEqual(s, stale, stored.GetResourceVersion())
		s.rule = ruleResult
		requireEqual(s, "the result", stored, result)

		s.rule = ruleOldVersion
		_, err = k.patch(s.Context(), ref, metadataPatch(s, ref, map[string]any{"resourceVersion": stale, "labels": map[string]any{"stale": "1"}}))
		require.True(s, apierrors.IsConflict(err), "a patch with an old resource version returned %v", err)
		requireEqual(s, "the object after a conflict", stored, get(s, stored))
	}
}

func testRecreated[T object](s *suite, k kind[T]) {
	s.Helper()
	s.rule = ruleRecreated
	old := create(s, k.object("one", nil))
	s.Delete(s.T, old)
	recreated := create(s, k.object("one", nil))
	labels := map[string]any{"changed": "1"}
	writes := map[string]func() error{
		"a patch": func() error {
			_, err := k.patch(s.Context(), refOf(old), metadataPatch(s, refOf(old), map[string]any{"labels": labels}))
			return err
		},
		"a delete": func() error { return k.remove(s.Context(), refOf(old)) },
	}
	for name, write := range writes {
		err := write()
		require.True(s, apierrors.IsConflict(err), "%s of a recreated object returned %v", name, err)
		requireEqual(s, "the recreated object after "+name, recreated, get(s, recreated))
	}
	s.rule = ruleWriteMissing
	s.Delete(s.T, recreated)
	for name, write := range writes {
		err := write()
		require.True(s, apierrors.IsNotFound(err), "%s of a deleted object returned %v", name, err)
	}
}

// deleteBoundPod calls DeletePod for a bound pod, and returns the terminating pod.
func (s *suite) deleteBoundPod(pod *corev1.Pod) *corev1.Pod {
	s.Helper()
	outer := s.rule
	s.rule = "A deleted bound pod stays, with a deletion timestamp, until it has terminated"
	require.NoError(s, s.API.DeletePod(s.Context(), refOf(pod)))
	_, err := s.Get(s.T, pod)
	require.False(s, apierrors.IsNotFound(err), "DeletePod removed pod %q immediately", pod.Name)
	terminating := get(s, pod)
	require.NotNil(s, terminating.DeletionTimestamp, "pod %q is not terminating after DeletePod", pod.Name)
	s.rule = outer
	return terminating
}

// testDeletePod uses a bound pod, because the server deletes other pods immediately.
func testDeletePod(s *suite) {
	s.rule = "DeletePod deletes the pod with its own grace period. For a terminating pod it changes nothing, and returns no error"
	pod := s.pod("one", nil)
	pod.Spec.NodeName, pod.Spec.Affinity = s.node("one", corev1.NodeSpec{}).Name, nil
	terminating := s.deleteBoundPod(create(s, pod))
	require.NotNil(s, terminating.DeletionGracePeriodSeconds)
	require.Equal(s, gracePeriod, *terminating.DeletionGracePeriodSeconds, "the pod has another grace period")
	require.NoError(s, s.API.DeletePod(s.Context(), refOf(terminating)), "DeletePod of a terminating pod")
	requireEqual(s, "the terminating pod after another delete", terminating, get(s, pod))
}

// testRevisionData compares bytes, because the API server refuses updates that change the order of the keys. The
// DaemonSet controller of Kubernetes does not recognize a revision with another order.
func testRevisionData(s *suite) {
	s.rule = "The data of a revision keeps its bytes in CreateRevision and all reads"
	s.daemonSet()
	given := s.revision("one", nil)
	_, err := s.API.CreateRevision(s.Context(), given)
	require.NoError(s, err)
	requireSameData := func(source string, revision *appsv1.ControllerRevision) {
		require.Equal(s, string(given.Data.Raw), string(revision.Data.Raw), "the data from %s must have the bytes that CreateRevision received", source)
	}
	requireSameData("the API server", get(s, given))
	live, err := s.API.GetRevision(s.Context(), keyOf(given))
	require.NoError(s, err)
	requireSameData("GetRevision", live)
	for _, revision := range s.observe().Revisions {
		if revision.UID == live.UID {
			requireSameData("Observe", revision)
		}
	}
}

func testDeleteRevision(s *suite) {
	s.rule = "DeleteRevision deletes the revision"
	revision := create(s, s.revision("one", nil))
	require.NoError(s, s.API.DeleteRevision(s.Context(), refOf(revision)))
	s.requireMissing(revision)
}

func testUpdateRevision(s *suite) {
	newRevision := func() *appsv1.ControllerRevision { return create(s, s.revision("one", nil)) }
	testUpdate(s, newRevision, s.API.UpdateRevision,
		func(revision *appsv1.ControllerRevision) {
			revision.Revision = 9
			revision.Labels = map[string]string{"new": "1"}
			revision.Annotations["new"] = "1"
		},
		func(revision *appsv1.ControllerRevision) { revision.Labels, revision.Annotations = nil, nil },
	)
}

// templatePatch returns the patch of a rollback, because clusterapi.Writer promises this.
func templatePatch(s *suite, ds *appsv1.DaemonSet) []byte {
	s.Helper()
	var template map[string]any
	encoded, err := json.Marshal(ds.Spec.Template)
	require.NoError(s, err)
	require.NoError(s, json.Unmarshal(encoded, &template))
	template["$patch"] = "replace"
	patch, err := json.Marshal(map[string]any{
		"metadata": map[string]any{"uid": ds.UID, "resourceVersion": ds.ResourceVersion},
		"spec":     map[string]any{"template": template},
	})
	require.NoError(s, err)
	return patch
}

func testPatchDaemonSet(s *suite) {
	patch := func(ctx context.Context, ds *appsv1.DaemonSet) (*appsv1.DaemonSet, error) {
		return s.API.PatchDaemonSet(ctx, refOf(ds), templatePatch(s, ds))
	}
	testUpdate(s, s.daemonSet, patch,
		func(ds *appsv1.DaemonSet) {
			ds.Spec.Template.Annotations = map[string]string{"new": "1"}
			countTemplate(ds)
		},
		func(ds *appsv1.DaemonSet) {
			ds.Spec.Template.Annotations = nil // a patch without "$patch" would merge the annotations
			countTemplate(ds)
		},
	)
}

// countTemplate increments the generation, as the server does when the template changes.
func countTemplate(ds *appsv1.DaemonSet) {
	ds.Generation++
	if _, ok := ds.Annotations[appsv1.DeprecatedTemplateGeneration]; ok {
		ds.Annotations[appsv1.DeprecatedTemplateGeneration] = strconv.FormatInt(ds.Generation, 10)
	}
}

func testUpdateStatus(s *suite) {
	collisions := int32(8)
	testUpdate(s, s.daemonSet, s.API.UpdateStatus,
		func(ds *appsv1.DaemonSet) {
			ds.Status = appsv1.DaemonSetStatus{
				CurrentNumberScheduled: 1, NumberMisscheduled: 2, DesiredNumberScheduled: 3, NumberReady: 4,
				ObservedGeneration: 1, UpdatedNumberScheduled: 5, NumberAvailable: 6, NumberUnavailable: 7, CollisionCount: &collisions,
				Conditions: []appsv1.DaemonSetCondition{{
					Type: "Contract", Status: corev1.ConditionTrue, Reason: "Contract", LastTransitionTime: metav1.Unix(1700000000, 0),
				}},
			}
		},
		func(ds *appsv1.DaemonSet) { ds.Status.NumberReady, ds.Status.Conditions = 0, nil },
	)
}

// testUpdate makes all changes with a method that replaces objects. Then it tries to update a stale, a recreated and a deleted object.
func testUpdate[T object](s *suite, createOne func() T, update func(context.Context, T) (T, error), changes ...func(T)) {
	s.Helper()
	first := createOne()
	stored := first
	for _, change := range changes {
		s.rule = ruleChange
		given := normalized(stored)
		change(given)
		result, err := update(s.Context(), given)
		require.NoError(s, err)
		stored = get(s, stored)
		requireVersions(s, given, stored)
		given.SetResourceVersion(stored.GetResourceVersion())
		requireEqual(s, "the updated object", given, stored)
		s.rule = ruleResult
		requireEqual(s, "the result", stored, result)
	}
	s.rule = ruleOldVersion
	changes[0](first)
	_, err := update(s.Context(), first)
	require.True(s, apierrors.IsConflict(err), "an update with an old resource version returned %v", err)
	requireEqual(s, "the object after a conflict", stored, get(s, stored))

	s.rule = ruleRecreated
	s.Delete(s.T, stored)
	recreated := createOne()
	for _, version := range []string{stored.GetResourceVersion(), recreated.GetResourceVersion()} {
		first.SetResourceVersion(version)
		_, err = update(s.Context(), first)
		require.True(s, apierrors.IsConflict(err), "an update of a recreated object returned %v", err)
		requireEqual(s, "the recreated object", recreated, get(s, recreated))
	}
	s.rule = ruleWriteMissing
	s.Delete(s.T, recreated)
	_, err = update(s.Context(), first)
	require.True(s, apierrors.IsNotFound(err), "an update of a deleted object returned %v", err)
}

// requireVersions checks the counters after a change. The expected object still has the old resource version.
func requireVersions(s *suite, expected, stored metav1.Object) {
	s.Helper()
	s.rule = ruleNewVersion
	require.NotEqual(s, expected.GetResourceVersion(), stored.GetResourceVersion(), "the server did not store the update")
	s.rule = "The generation grows by one with each change of the spec, and with no other write"
	require.Equal(s, expected.GetGeneration(), stored.GetGeneration())
	s.rule = "A patch that changes the template also increments the annotation deprecated.daemonset.template.generation"
	require.Equal(s, expected.GetAnnotations()[appsv1.DeprecatedTemplateGeneration], stored.GetAnnotations()[appsv1.DeprecatedTemplateGeneration])
	s.rule = ruleChange
}

func testRecordEvent(s *suite) {
	s.rule = "RecordEvent publishes an event about the DaemonSet once, with its type, reason and note"
	ds := refOf(s.daemonSet())
	event := daemonset.Event{Type: corev1.EventTypeWarning, Reason: "FailedDaemonPod", Note: "Found failed daemon pod"}
	s.API.RecordEvent(s.Context(), ds, event)
	require.Equal(s, []daemonset.Event{event}, s.Events(s.T, ds))
}
