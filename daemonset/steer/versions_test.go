package steer_test

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/control"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// withNewerRevision returns a canary with manual approval. Another Kubernetes version has copied the current revision with
// one more field.
func withNewerRevision(pods, field string) daemonset.Snapshot {
	s := withAnnotations(snapshot(pods, "1"), policy.Annotation, "{canary: {nodes: 1}, approval: manual}")
	r := s.Objects.Revisions[1].DeepCopy()
	r.Name, r.Labels[appsv1.ControllerRevisionHashLabelKey], r.Revision = "agent-newer", "newer", 3
	r.Data.Raw = bytes.Replace(r.Data.Raw, []byte(`"metadata":{`), []byte(`"metadata":{`+field+","), 1)
	s.Objects.Revisions = append(s.Objects.Revisions, r)
	return s
}

func TestUpdateOfUnknownField(t *testing.T) {
	s := withNewerRevision("nn", `"later":true`)
	d, deletes := next(t, s, "steer")
	require.Equal(t, "a", deletes)
	require.Equal(t, "newer", d.Plan.Revision.Hash)

	s.Objects.Pods[0].Labels[appsv1.ControllerRevisionHashLabelKey] = "newer"
	d, _ = next(t, s, "steer")
	require.Equal(t, steer.AwaitingApproval, d.Phase)
}

func TestEqualRevisions(t *testing.T) {
	const null = `"creationTimestamp":null`
	s := withNewerRevision("noo", null)
	d, deletes := next(t, s, "steer")
	require.Empty(t, deletes)
	require.Equal(t, steer.AwaitingApproval, d.Phase)

	for _, hash := range []string{d.Plan.Revision.Hash, d.Plan.EqualHashes[0]} {
		_, deletes = next(t, withAnnotations(withNewerRevision("noo", null), policy.ApprovedAnnotation, hash), "steer")
		require.Equal(t, "b", deletes, "%s is approved", hash)
		_, err := control.Approve(withNewerRevision("noo", null), hash)
		require.NoError(t, err, "the advised command counts with either hash")

		s = withNewerRevision("noo", null)
		withConditions(s.Objects.DaemonSet, []appsv1.DaemonSetCondition{{Type: steer.Steered, Status: corev1.ConditionTrue, Reason: hash, Message: "steer"}})
		_, deletes = next(t, s, "steer")
		require.Equal(t, "b", deletes, "%s was the last complete revision", hash)
	}
}

func TestUndoSkipsEqualRevision(t *testing.T) {
	d, _ := next(t, withNewerRevision("Noo", `"creationTimestamp":null`), "steer")
	require.Contains(t, d.Plan.Events[0].Note, "dsplan abort --namespace demo agent "+d.Plan.Revision.Hash)
	require.NotContains(t, d.Plan.EqualHashes, d.Plan.Rollout.Stable, "the abort returns to the stable revision")
}
