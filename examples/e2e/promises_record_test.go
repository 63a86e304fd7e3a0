package e2e_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/rollout/policy"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func recordScenarios() []policyScenario {
	return []policyScenario{
		{"stale-approval", 3, func(s policyFixture) {
			s.install(manualCanary, wideBudget)
			s.change(image("v2"))
			hash := s.approveByHand(s.waitForPhase(steer.AwaitingApproval))
			s.waitForPhase(steer.Complete)
			s.rollout("undo")
			s.waitForPhase(steer.Complete)
			s.change(image("v2"))
			message := s.settlesIn(steer.AwaitingApproval)
			assert.Equal(s.t, "v1:2 v2:1", s.versions())
			assert.Contains(s.t, message, " "+hash+"/4")
			s.follow(message)
			s.waitForVersions("v2:3")
		}},
		{"unreadable-record", 4, badRecord("{", "unexpected end of JSON input")},
		{"newer-record", 4, badRecord(`{"version": 99}`, "version 99")},
	}
}

// approveByHand writes the approval with which a message ends into the annotation, without the checks of the plugin.
func (s *fixture) approveByHand(message string) (approval string) {
	s.t.Helper()
	approval = message[strings.LastIndex(message, " ")+1:]
	s.kubectl("", "annotate", "--overwrite", "--field-manager=dsplan", "daemonset/"+daemonSetName, policy.ApprovedAnnotation+"="+approval)
	return approval
}

// badRecord overwrites the record of a waiting canary. The approval must have no effect until the user follows the advice.
func badRecord(record, problem string) func(policyFixture) {
	return func(s policyFixture) {
		s.install(manualCanary, wideBudget)
		s.change(image("v2"))
		approve := s.waitForPhase(steer.AwaitingApproval)
		revision := daemonSetName + "-" + s.pods()[s.node(0)].Labels[appsv1.ControllerRevisionHashLabelKey]
		s.kubectl("", "annotate", "--overwrite", "controllerrevision/"+revision, daemonset.RecordAnnotation+"="+record)
		s.waitForMessage(steer.UnreadableRecord, problem)
		s.approveByHand(approve)
		s.deletePod(s.node(0)) // waits for the replacement
		message := s.settlesIn(steer.UnreadableRecord)
		assert.Equal(s.t, "v1:3 v2:1", s.versions())
		s.assertConditions("Reconciling=False Stalled=True RolledOut=False")
		s.follow(message)
		s.waitForPhase(steer.Complete)
		assert.Equal(s.t, "v2:4", s.versions())
	}
}

// TestSteerOldRole runs examples/steer with the role of the first release, which cannot write the record.
func TestSteerOldRole(t *testing.T) {
	plane := sharedPlane(t)
	_, err := plane.Kubectl(t.Context(), "apply", "-f", "testdata/released-steer-role.yaml")
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, grant(plane)) })
	controllers()[1].run(t, plane, launch{replica: "-old-role"})
	process := runSteer(t, plane, "-old-role", withoutLease)
	for _, sc := range []policyScenario{
		{"canary-crashes-node", 10, canaryCrashesNode},
		{"approved", 4, func(s policyFixture) {
			s.follow(s.startCanary())
			s.waitForPhase(steer.Complete)
			s.requirePods("v2:4", 4)
		}},
		{"undone", 4, func(s policyFixture) {
			s.startCanary()
			s.rollout("undo")
			s.waitForPhase(steer.Complete)
			s.requirePods("v1:4", 2)
		}},
	} {
		t.Run(sc.name, func(t *testing.T) {
			t.Parallel()
			s := newFixture(t, plane, "old-role-"+sc.name, sc.nodes)
			s.controller = process
			s.waitForNodes(sc.nodes)
			sc.run(policyFixture{s, appsv1.OnDeleteDaemonSetStrategyType})
			recorded := condition(s.get(), steer.Recorded)
			assert.Equal(t, corev1.ConditionFalse, recorded.Status)
			assert.Contains(t, recorded.Message, "update controllerrevisions")
			assert.False(t, slices.ContainsFunc(s.objects().Revisions, func(r *appsv1.ControllerRevision) bool {
				return metav1.HasAnnotation(r.ObjectMeta, daemonset.RecordAnnotation)
			}), "a revision has a record")
		})
	}
}
