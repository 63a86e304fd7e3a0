package daemonset_test

import (
	"bytes"
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
)

const metadataKey, oldNull = `"metadata":{`, `"creationTimestamp":null,`

// insertAfter returns JSON as another Kubernetes version writes it.
func insertAfter(t *testing.T, data []byte, place, text string) []byte {
	t.Helper()
	require.Contains(t, string(data), place)
	return bytes.Replace(data, []byte(place), []byte(place+text), 1)
}

func storedTemplate(t *testing.T, ds *appsv1.DaemonSet) []byte {
	t.Helper()
	data, err := json.Marshal(ds.Spec.Template)
	require.NoError(t, err)
	return data
}

func TestUnknownTemplateFields(t *testing.T) {
	for _, tt := range []struct{ name, place, give, want string }{
		{"in the spec", `"spec":{`, `"later":true,`, "spec.template.spec.later"},
		{"false can differ from the default", `"spec":{`, `"later":false,`, "spec.template.spec.later"},
		{"empty object", metadataKey, `"later":{},`, "spec.template.metadata.later"},
		{"in a list", `"containers":[{`, `"b":1,"a":["x"],`, "spec.template.spec.containers[0].a, spec.template.spec.containers[0].b"},
		{"in an embedded type", `"spec":{`, `"volumes":[{"name":"v","emptyDir":{"later":1}}],`, "spec.template.spec.volumes[0].emptyDir.later"},
		{"null", `"spec":{`, `"later":null,`, ""},
		{"known field with its default", `"spec":{`, `"hostNetwork":false,`, ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			ds := plantest.DaemonSet("demo/agent")
			s := plantest.Snapshot(ds, ds, plantest.Node("a"), plantest.Pod(ds, "a"), plantest.Node("b"))
			s.Objects.StoredTemplate = insertAfter(t, storedTemplate(t, ds), tt.place, tt.give)
			plan, err := daemonset.Compute(s, daemonset.Options{})
			require.NoError(t, err)
			require.Empty(t, plan.Deletes)
			if tt.want == "" {
				require.Len(t, plan.Creates, 1)
				require.Empty(t, plan.Warnings)
				return
			}
			require.Equal(t, daemonset.UnknownTemplateFields, plan.Reason)
			require.Empty(t, plan.Creates)
			require.Empty(t, plan.Revisions)
			require.Equal(t, tt.want, plan.Warnings[0].Detail)
			require.Contains(t, plan.Events[0].Note, tt.want)
		})
	}
}

// Until kube-controller-manager has created the revision, no policy can apply, and even a current pod looks outdated.
func TestSteeringWaitsForRevisionWithUnknownField(t *testing.T) {
	for _, policy := range []string{"{paused: true}", "{canary: {nodes: 1}}", "{}"} {
		v1 := plantest.DaemonSet("demo/agent")
		v2 := plantest.DaemonSet("demo/agent", plantest.Image("agent:v2"), plantest.OnDelete(), plantest.Policy(policy))
		s := plantest.Snapshot(v2, v1, plantest.Node("a"), plantest.Node("b"), plantest.Pod(v1, "a"), plantest.Pod(v1, "b", plantest.NotReady()))
		s.Objects.StoredTemplate = insertAfter(t, storedTemplate(t, v2), `"spec":{`, `"later":true,`)
		plan, err := daemonset.Compute(s, daemonset.Options{Steer: true})
		require.NoError(t, err)
		require.Empty(t, plan.Deletes, policy)
		require.Len(t, plan.Nodes, 2)
		for _, node := range plan.Nodes {
			require.Equal(t, daemonset.UnknownTemplateFields, node.Reason, policy)
		}
	}
}

func TestRemovedUnknownField(t *testing.T) {
	ds := plantest.DaemonSet("demo/agent")
	s := plantest.Snapshot(ds, ds, plantest.Node("a"))
	r := s.Objects.Revisions[0]
	r.Name, r.Data.Raw = "agent-newer", insertAfter(t, r.Data.Raw, metadataKey, `"later":true,`)
	s.Objects.StoredTemplate = storedTemplate(t, ds)
	plan, err := daemonset.Compute(s, daemonset.Options{})
	require.NoError(t, err)
	require.Len(t, plan.Creates, 1, "the stored template takes precedence over the newest revision")
}

func TestRevisionHasTheBytesOfTheServer(t *testing.T) {
	ds := plantest.DaemonSet("demo/agent")
	want := insertAfter(t, plantest.Snapshot(ds, ds).Objects.Revisions[0].Data.Raw, metadataKey, oldNull)
	s := plantest.Snapshot(ds)
	s.Objects.StoredTemplate = insertAfter(t, storedTemplate(t, ds), metadataKey, oldNull)
	plan, err := daemonset.Compute(s, daemonset.Options{})
	require.NoError(t, err)
	require.Equal(t, string(want), string(plan.Revisions[0].Revision.Data.Raw))
}

func TestInvalidStoredTemplate(t *testing.T) {
	for _, give := range []string{"null", "[]", "{", `{"spec":{"containers":7}}`} {
		s := plantest.Snapshot(plantest.DaemonSet("demo/agent"))
		s.Objects.StoredTemplate = []byte(give)
		_, err := daemonset.Compute(s, daemonset.Options{})
		require.ErrorContains(t, err, "invalid storedTemplate", give)
	}
}

// After an undo, kube-controller-manager knows the pod on node a neither by its hash nor by its template generation.
func TestRelabelForHandBack(t *testing.T) {
	v1, v2 := plantest.DaemonSet("demo/agent"), plantest.DaemonSet("demo/agent", plantest.Image("agent:v2"))
	s := plantest.Snapshot(v2, v1, v2, plantest.Node("a"), plantest.Node("b"), plantest.Node("c"),
		plantest.Pod(v2, "a"), plantest.Pod(v2, "b"), plantest.Pod(v1, "c"))
	s.Objects.DaemonSet.Annotations = map[string]string{appsv1.DeprecatedTemplateGeneration: "4"}
	s.Objects.Pods[1].Labels["pod-template-generation"] = "4"
	v133, v134 := s.Objects.Revisions[1], s.Objects.Revisions[1].DeepCopy()
	v134.Revision, s.Objects.Revisions = 3, append(s.Objects.Revisions, v134)
	v133.Data.Raw = insertAfter(t, v133.Data.Raw, metadataKey, oldNull)
	v134.Name, v134.Labels[appsv1.ControllerRevisionHashLabelKey] = "agent-v134", "v134"
	s.Objects.StoredTemplate = storedTemplate(t, v2)
	plan, err := daemonset.Compute(s, daemonset.Options{})
	require.NoError(t, err)
	require.Equal(t, []daemonset.Relabel{{Pod: daemonset.Ref{Namespace: "demo", Name: "agent-a", UID: "pod-agent-a"}, Hash: "v134"}}, plan.Relabels)
}

// After an upgrade, kube-controller-manager would recognize none of the revisions.
func TestRevisionIsWrittenAgainAfterUpgrade(t *testing.T) {
	ds := plantest.DaemonSet("demo/agent")
	s := plantest.Snapshot(ds, ds, plantest.Node("a"), plantest.Pod(ds, "a"))
	old := s.Objects.Revisions[0]
	want := old.Data.Raw
	old.Data.Raw = insertAfter(t, want, metadataKey, oldNull)
	s.Objects.StoredTemplate = storedTemplate(t, ds)
	plan, err := daemonset.Compute(s, daemonset.Options{})
	require.NoError(t, err)
	require.Empty(t, plan.Deletes)
	require.Equal(t, want, plan.Revisions[0].Revision.Data.Raw)

	s.Objects.Revisions = append(s.Objects.Revisions, plan.Revisions[0].Revision)
	plan, err = daemonset.Compute(s, daemonset.Options{})
	require.NoError(t, err)
	require.True(t, plan.Empty(), daemonset.Describe(plan))
}
