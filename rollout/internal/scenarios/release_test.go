package scenarios_test

import (
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/ptr"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

const vaultRestart = "vso.secrets.hashicorp.com/restartedAt"

// stamp writes the time to an annotation of the template.
func (l *timeline) stamp(key string) {
	l.edit(func(ds *appsv1.DaemonSet) {
		metav1.SetMetaDataAnnotation(&ds.Spec.Template.ObjectMeta, key, l.now.String())
	})
}

// abortCanaryOf returns the hash of the aborted revision.
func (l *timeline) abortCanaryOf(image string) string {
	l.keepsRejected = true
	l.release(image)
	l.run(time.Minute)
	hash := l.plan.Revision.Hash
	l.order("reject", hash)
	l.run(2 * time.Minute)
	return hash
}

func TestAbortSurvivesRestartsButNoNewChecksum(t *testing.T) {
	for key, holds := range map[string]bool{restartedAt: true, vaultRestart: true, "cattle.io/timestamp": true, "checksum/config": false} {
		l := newTimeline(t, 3, 1, production)
		l.abortCanaryOf("v2")
		l.stamp(key)
		l.run(time.Minute)
		require.Equal(t, holds, len(l.nodesWith("v2")) == 0, key)
	}
}

func TestReleasesOutliveTheirRevisions(t *testing.T) {
	l := withStableV2(t, 3, 1)
	l.edit(func(ds *appsv1.DaemonSet) { ds.Spec.RevisionHistoryLimit = ptr.To[int32](1) })
	first := l.abortCanaryOf("v3")
	l.abortCanaryOf("v4")
	require.Len(t, l.planner.Snapshot().Objects.Revisions, 2)

	l.release("v3")
	l.stamp(restartedAt)
	l.run(time.Minute)
	require.Equal(t, first, l.plan.Rollout.Rejected)
	require.Empty(t, l.nodesWith("v3"))

	l.release("v1") // with the annotation, as after helm rollback
	l.run(4 * time.Minute)
	l.requirePhase(rollout.Complete)
}

// useOlderRecord removes the digests that 13fe684e does not store.
func (l *timeline) useOlderRecord() {
	newFields := regexp.MustCompile(`"(stable|previous)Release":"[^"]*",|"rejectedReleases":\{[^}]*\},`)
	l.editRevision(l.plan.Revision.Hash, func(r *appsv1.ControllerRevision) {
		require.Len(l.t, newFields.FindAllString(r.Annotations[daemonset.RecordAnnotation], -1), 2)
		r.Annotations[daemonset.RecordAnnotation] = newFields.ReplaceAllString(r.Annotations[daemonset.RecordAnnotation], "")
	})
}

// The digest that 13fe684e stores includes the restart annotations of other programs than kubectl.
func TestRejectionByAnOlderProgramHolds(t *testing.T) {
	l := newTimeline(t, 3, 1, production)
	l.stamp(vaultRestart)
	hash := l.abortCanaryOf("v2")
	l.useOlderRecord()
	l.removeRevision("agent-" + hash)
	for _, key := range []string{restartedAt, vaultRestart} {
		l.stamp(key)
		l.run(time.Minute)
		require.Equal(t, hash, l.plan.Rollout.Rejected, key)
	}
}

func TestReleaseWithoutAPolicyIsStableIfItWorks(t *testing.T) {
	for _, c := range []struct {
		nodes, broken int
		want          string
	}{{1, 0, "v2"}, {1, 1, "v1"}, {2, 1, "v2"}, {3, 1, "v2"}, {3, 2, "v1"}} {
		l := newTimeline(t, c.nodes, 1, production)
		l.annotate(policy.Annotation, "")
		l.release("v2")
		l.run(10 * time.Minute)
		require.Empty(t, l.plan.Revisions, "the record is marked only once")
		broken := numberedNodes(c.broken)
		l.crashOn(func(node, image string) bool { return image == "v3" || image == "v2" && slices.Contains(broken, node) })
		l.run(time.Minute)

		l.keepsRejected = true
		l.setPolicy(production)
		l.run(time.Minute)
		l.release("v3")
		l.run(10 * time.Minute)
		require.Len(t, l.nodesWith(c.want), c.nodes, "%+v: %s", c, l.plan.Rollout)
	}
}

func TestOldCanaryDoesNotBecomeStableWithoutAPolicy(t *testing.T) {
	const fields = "canary: {nodes: 1}, approval: manual, keepStable: true"
	l := newTimeline(t, 4, 1, fields)
	l.release("v2")
	l.run(2 * time.Minute)
	for _, node := range l.nodesWith("v1") { // the canary then has the oldest pod
		l.deletePod(l.podsOn(node)[0])
	}
	l.run(2 * time.Minute)
	l.annotate(policy.Annotation, "")
	l.run(30 * time.Second)
	l.setPolicy(fields)
	l.run(5 * time.Minute)
	l.requirePhase(rollout.AwaitingApproval)
}

func TestRejectionWithoutADigestCoversRestartsAgain(t *testing.T) {
	l := newTimeline(t, 3, 1, production)
	hash := l.abortCanaryOf("v2")
	l.abortCanaryOf("v3")
	l.useOlderRecord()
	l.removeRevision("agent-" + hash)
	l.run(time.Minute)
	l.release("v2")
	l.run(time.Minute)
	l.stamp(restartedAt)
	l.run(time.Minute)
	require.Equal(t, hash, l.plan.Rollout.Rejected)
}
