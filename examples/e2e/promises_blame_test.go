package e2e_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/examples/e2e/controlplane"
	"github.com/daemonplan/daemonplan/examples/e2e/witness"
)

const (
	// strictPolicy is the recommended policy with a short bake time, and without its tolerance.
	strictPolicy = "canary: {nodes: 1}\nbakeTime: 2s\nskipDownNodes: true\nmaxFailed: {pods: 1, deadline: 5m, rollback: true}"
	// tolerantPolicy is the recommended policy with a short bake time.
	tolerantPolicy = strictPolicy + "\ntolerateFailed: 2%"

	stalled   = "Reconciling=False Stalled=True RolledOut=False"
	rolledOut = "Reconciling=False Stalled=False RolledOut=True"
)

// blameScenarios check that a policy tells a bad node from a bad release.
func blameScenarios() []policyScenario {
	return []policyScenario{
		{"spot-node-tolerated", 6, spotNodeTolerated},
		{"spot-node-not-tolerated", 6, spotNodeNotTolerated},
		{"sick-node", 8, sickNode},
		{"undo-beside-sick-node", 8, func(s policyFixture) {
			s.undoBesideSickNode(tolerantPolicy)
			s.waitForMessage(steer.Complete, "left out: "+s.node(0)+" (Sick")
			s.assertConditions(rolledOut)
		}},
		{"undo-beside-sick-node-strict", 8, func(s policyFixture) {
			s.undoBesideSickNode(strictPolicy)
			s.waitForMessage(steer.Updating, "before the update, and still is: "+s.node(0)+". Repair them, or set tolerateFailed")
		}},
		{"brief-pull-error", 3, briefPullError},
		{"last-batch-crashes", 4, lastBatchCrashes},
	}
}

// installWithSickNode creates a DaemonSet whose pod crashes on the first node. That node would be the canary if it worked.
func (s policyFixture) installWithSickNode(spec string, budget int) {
	s.t.Helper()
	s.create(crashesOn("v1", s.node(0)), rollingUpdate(intstr.FromInt(budget), intstr.FromInt(0)), s.withPolicy(spec))
	s.waitForStatus(allButOneReady(8))
	s.waitUntilStable()
	s.ageNodes()
}

func allButOneReady(n int32) status {
	return status{desired: n, current: n, updated: n, ready: n - 1, available: n - 1, unavailable: 1}
}

func sickNode(s policyFixture) {
	s.allowed = append(s.allowed, witness.OverBudget) // the sick node uses no budget
	s.installWithSickNode(tolerantPolicy, 1)
	since := s.change(image("v2")).ResourceVersion
	s.waitForStatus(allButOneReady(8))
	s.waitForMessage(steer.Complete, "left out: "+s.node(0)+" (Sick: the daemon was broken there before the update")
	s.assertConditions(rolledOut)
	s.requirePods("v2:8", 8)
	s.assertNoRollback()
	assert.Equal(s.t, 2, s.worst(since), "the sick node, and one working node at a time")
}

// undoBesideSickNode returns when all working nodes are back. The budget has room for the sick node, as Kubernetes would need.
func (s policyFixture) undoBesideSickNode(spec string) {
	s.t.Helper()
	s.allowed = append(s.allowed, witness.OverBudget)              // with tolerateFailed, the sick node uses no budget
	s.installWithSickNode("maxFailed: {pods: 8, deadline: 5m}", 2) // nothing can stop the update before the undo
	s.change(image("v2"))
	s.waitForStatus(allButOneReady(8))
	s.waitUntilStable()
	since := s.change(s.withPolicy(spec)).ResourceVersion
	s.rollout("undo")
	s.requirePods("v1:8", 2*8)
	s.waitForStatus(allButOneReady(8))
	assert.LessOrEqual(s.t, s.worst(since), 3)
}

func briefPullError(s policyFixture) {
	s.install(strictPolicy)
	s.ageNodes()
	s.change(neverReady(badImage))
	s.spread(1, s.failPull)
	s.assertNoRollback()
	s.assertConditions("Reconciling=True Stalled=False RolledOut=False")
	require.Equal(s.t, "bad:1 v1:2", s.versions())
	s.eventually("the pulls work again", func() (bool, string) {
		for _, pod := range s.badPods() {
			s.annotatePod(pod, controlplane.NeverReady, "null")
		}
		return statusOf(s.get()) == complete(3), s.versions()
	})
	s.waitForPhase(steer.Complete)
	s.requirePods("bad:3", 3)
	s.assertNoRollback()
}

// reclaimUpdatedNode stops a good update halfway, and takes away the kubelet of an updated node that is not the canary.
// Only then does the deadline become short, so that a slow machine cannot fail other pods. The policy has a verb for the deadline.
func (s policyFixture) reclaimUpdatedNode(spec string) (node string) {
	s.t.Helper()
	halfway := spec + "\npartition: 3"
	s.install(fmt.Sprintf(halfway, "5m"))
	s.change(image("v2"))
	s.waitForStatus(status{desired: 6, current: 6, ready: 6, available: 6, updated: 3})
	s.waitForPhase(steer.PartitionReached)
	node = s.nodesWithV2()[2]
	s.crashNode(s.pods()[node])
	s.change(s.withPolicy(fmt.Sprintf(halfway, "2s")))
	return node
}

func spotNodeTolerated(s policyFixture) {
	const spec = "canary: {nodes: 1}\nskipDownNodes: true\nmaxFailed: {pods: 1, deadline: %s, rollback: true}\ntolerateFailed: 1"
	node := s.reclaimUpdatedNode(spec)
	s.waitForMessage(steer.PartitionReached, "left out: "+node+" (Tolerated")
	s.scaleDown(s.pods()[node])
	s.change(s.withPolicy(fmt.Sprintf(spec, "5m")))
	s.waitForPhase(steer.Complete)
	assert.Equal(s.t, "v2:5", s.versions())
	s.assertNoRollback()
}

func spotNodeNotTolerated(s policyFixture) {
	const spec = "canary: {nodes: 1}\nskipDownNodes: true\nmaxFailed: {pods: 1, deadline: %s}"
	node := s.reclaimUpdatedNode(spec)
	s.waitForMessage(steer.TooManyFailed, "went down after the update had reached them: "+node+".")
	s.change(s.withPolicy(fmt.Sprintf(spec, "2s")))
	s.scaleDown(s.pods()[node])
	s.waitForStatus(status{desired: 5, current: 5, ready: 5, available: 5, updated: 2})
	assert.Contains(s.t, s.settlesIn(steer.TooManyFailed), "went down after the update had reached them, and were then removed: "+node+".")
	s.assertConditions(stalled)
	assert.Equal(s.t, "v1:3 v2:2", s.versions())
}

func lastBatchCrashes(s policyFixture) {
	s.install("canary: {nodes: 1}\nmaxFailed: {pods: 1, deadline: 5m}")
	s.ageNodes()
	good := s.waitUntilStable()
	s.change(crashesOn("v2", s.node(3)))
	s.waitForStatus(allButOneReady(4))
	assert.Contains(s.t, s.settlesIn(steer.TooManyFailed), s.node(3))
	s.assertConditions(stalled)
	assert.Equal(s.t, good, s.stableHash())
	s.mustShell("kubectl dsplan abort agent")
	s.waitForPhase(steer.Complete)
	s.requirePods("v1:4", 2*4)
}

// assertNoRollback checks that the template has changed only once.
func (s *fixture) assertNoRollback() {
	s.t.Helper()
	assert.EqualValues(s.t, 2, s.get().Generation, "the generation")
	assert.NotContains(s.t, s.events(), daemonset.EventRolledBack)
}

// stableHash returns the stable revision in the record of the newest revision. It is empty without a record.
func (s *fixture) stableHash() string {
	s.t.Helper()
	newest := slices.MaxFunc(s.objects().Revisions, func(a, b *appsv1.ControllerRevision) int { return cmp.Compare(a.Revision, b.Revision) })
	var record rollout.Record
	require.NoError(s.t, json.Unmarshal([]byte(cmp.Or(newest.Annotations[daemonset.RecordAnnotation], "{}")), &record))
	return record.Stable
}

// waitUntilStable returns the hash of the pod on the first node, once that revision is stable.
func (s *fixture) waitUntilStable() (hash string) {
	s.t.Helper()
	hash = s.pods()[s.node(0)].Labels[appsv1.ControllerRevisionHashLabelKey]
	s.eventually("the revision "+hash+" is stable", func() (bool, string) { return s.stableHash() == hash, s.stableHash() })
	return hash
}
