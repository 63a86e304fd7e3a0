package e2e_test

import (
	"fmt"
	"testing"

	"github.com/daemonplan/daemonplan/clusterapi/clientgo"
	"github.com/daemonplan/daemonplan/clusterapi/controllerruntime"
	"github.com/daemonplan/daemonplan/clusterapi/steering"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/precondition"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// TestSteeringClient checks what steering.Client promises, with both adapters.
func TestSteeringClient(t *testing.T) {
	t.Parallel()
	plane := sharedPlane(t)
	for name, newClient := range map[string]func(*rest.Config) steering.Client{
		"client-go": func(c *rest.Config) steering.Client { return &clientgo.API{Client: kubernetes.NewForConfigOrDie(c)} },
		"controller-runtime": func(c *rest.Config) steering.Client {
			direct, err := client.New(c, client.Options{})
			require.NoError(t, err)
			return &controllerruntime.API{Client: direct}
		},
	} {
		t.Run(name, func(t *testing.T) {
			s, admin := newFixture(t, plane, "steering-client", 1), newClient(plane.Config)
			stranger := rest.CopyConfig(plane.Config)
			stranger.Impersonate.UserName = "stranger"
			for c, want := range map[steering.Client]bool{admin: true, newClient(stranger): false} {
				allowed, err := c.MayUpdateRevisions(s.ctx, s.ns)
				require.NoError(t, err)
				assert.Equal(t, want, allowed)
			}

			ds := s.create(func(ds *appsv1.DaemonSet) { ds.Spec.Template.Spec.NodeSelector[pool] = "none" }) // no controller runs
			ref := daemonset.Ref{Namespace: s.ns, Name: ds.Name, UID: ds.UID}
			for _, c := range []appsv1.DaemonSetCondition{{Type: "A", Status: corev1.ConditionTrue}, {Type: "B"}, {Type: "A", Status: corev1.ConditionFalse}} {
				var err error
				ds, err = admin.PatchConditions(s.ctx, ref, []appsv1.DaemonSetCondition{c})
				require.NoError(t, err)
			}
			assert.Len(t, ds.Status.Conditions, 2)
			assert.Equal(t, corev1.ConditionFalse, condition(ds, "A").Status)
			checkVersioned(s, admin, ref, ds)
			ref.UID = "other"
			_, err := admin.PatchConditions(s.ctx, ref, ds.Status.Conditions)
			assert.True(t, apierrors.IsConflict(err), "a recreated DaemonSet: %v", err)

			node, err := s.client.CoreV1().Nodes().Get(s.ctx, s.node(0), metav1.GetOptions{})
			require.NoError(t, err)
			patch := func(r daemonset.Ref) error {
				return admin.PatchNode(s.ctx, r, fmt.Appendf(nil, `{"metadata": {"uid": %q, "labels": {"gate": %[1]q}}}`, r.UID))
			}
			require.NoError(t, patch(daemonset.Ref{Name: node.Name, UID: node.UID}))
			assert.True(t, apierrors.IsConflict(patch(daemonset.Ref{Name: node.Name, UID: "other"})))
			assert.True(t, apierrors.IsNotFound(patch(daemonset.Ref{Name: "missing", UID: "other"})))
			node, err = s.client.CoreV1().Nodes().Get(s.ctx, node.Name, metav1.GetOptions{})
			require.NoError(t, err)
			assert.EqualValues(t, node.UID, node.Labels["gate"])
		})
	}
}

func checkVersioned(s *fixture, c steering.Client, ref daemonset.Ref, ds *appsv1.DaemonSet) {
	s.t.Helper()
	conditions := []appsv1.DaemonSetCondition{{Type: "A", Status: corev1.ConditionTrue}}
	changed := s.change(image("v2"))
	_, err := c.PatchConditions(precondition.With(s.ctx, ds.ResourceVersion), ref, conditions)
	assert.True(s.t, apierrors.IsConflict(err), "a changed DaemonSet: %v", err)
	stored, err := c.PatchConditions(precondition.With(s.ctx, changed.ResourceVersion), ref, conditions)
	require.NoError(s.t, err)
	assert.Len(s.t, stored.Status.Conditions, 2)
	assert.Equal(s.t, corev1.ConditionTrue, condition(stored, "A").Status)
}
