package e2e_test

import (
	"testing"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/rollout/policy"
	"github.com/stretchr/testify/assert"
	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// TestPolicy updates DaemonSets whose annotation contains a rollout policy.
func TestPolicy(t *testing.T) {
	t.Parallel()
	plane, process := controlledPlane(t)
	all := rollingUpdate(intstr.FromString("100%"), intstr.FromInt(0))
	withPolicy := func(text string) func(*appsv1.DaemonSet) {
		return func(ds *appsv1.DaemonSet) { ds.Annotations = map[string]string{policy.Annotation: text} }
	}
	for _, sc := range []scenario{
		{
			name: "canary", description: "the other nodes update when the canary has been ready for the bake time", nodes: 3,
			run: func(s *fixture) {
				s.create(all, withPolicy("canary: {nodes: 1}\nbakeTime: 5s"))
				s.waitForStatus(complete(3))
				since := s.change(image("v2")).ResourceVersion
				s.waitForStatus(complete(3))
				assert.Equal(s.t, "0=v2 1=v2 2=v2", s.images())
				assert.Equal(s.t, 2, s.worst(since), "first one node updates, then the two others")
			},
		},
		{
			name: "rollback", description: "a failed update returns to the previous template", nodes: 3,
			run: func(s *fixture) {
				s.create(all, withPolicy("canary: {nodes: 1}\nmaxFailed: {pods: 1, deadline: 3s, rollback: true}"))
				s.waitForStatus(complete(3))
				before := s.uids()
				s.change(neverReady("v2"))
				s.waitForEvent(daemonset.EventRolledBack)
				s.waitForStatus(complete(3))
				assert.Equal(s.t, "0=v1 1=v1 2=v1", s.images())
				assert.Equal(s.t, 2, countSamePods(before, s.uids()), "only the canary was updated")
				assert.EqualValues(s.t, 3, s.get().Generation, "one update by the user, and one rollback")
			},
		},
		{
			name: "invalid-policy", description: "an invalid policy stops updates, and deleted pods are still replaced", nodes: 2,
			run: func(s *fixture) {
				s.create(all, withPolicy("canaries: 1"))
				s.waitForStatus(complete(2))
				s.change(image("v2"))
				s.waitForEvent(daemonset.EventInvalidPolicy)
				s.deletePod(s.node(0))
				s.eventually("the deleted pod was replaced", func() (bool, string) { return s.images() == "0=v2 1=v1", s.images() })
				s.change(withPolicy(""))
				s.waitForStatus(complete(2))
			},
		},
	} {
		t.Run(sc.name, func(t *testing.T) {
			t.Parallel()
			s := newFixture(t, plane, sc.name, sc.nodes)
			s.controller = process
			sc.run(s)
		})
	}
}
