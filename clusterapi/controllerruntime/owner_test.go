package controllerruntime_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/internal/testing/apiserver"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes/scheme"

	"github.com/daemonplan/daemonplan/clusterapi/controllerruntime"
)

// agent is a custom resource with the fields of a DaemonSet.
type agent appsv1.DaemonSet

var _ controllerruntime.Owner = (*agent)(nil)

func (a *agent) DeepCopyObject() runtime.Object { return (*agent)((*appsv1.DaemonSet)(a).DeepCopy()) }

func (a *agent) DaemonSet() *appsv1.DaemonSet {
	ds := withMetadata((*appsv1.DaemonSet)(a))
	switch a.Spec.Template.Annotations["refused-by"] {
	case "conversion":
		return nil
	case "planning":
		ds = ds.DeepCopy()
		ds.Spec.MinReadySeconds = -1
	}
	return ds
}

func (a *agent) SetDaemonSetStatus(status appsv1.DaemonSetStatus) { a.Status = status }

type agentList struct {
	metav1.TypeMeta
	metav1.ListMeta `json:"metadata"`
	Items           []agent `json:"items"`
}

func (l *agentList) DeepCopyObject() runtime.Object {
	copied := *l
	copied.Items = make([]agent, len(l.Items))
	for i := range l.Items {
		copied.Items[i] = *l.Items[i].DeepCopyObject().(*agent)
	}
	return &copied
}

// schemeWithAgent contains the type agent.
func schemeWithAgent(t *testing.T) *runtime.Scheme {
	t.Helper()
	s := runtime.NewScheme()
	require.NoError(t, scheme.AddToScheme(s))
	kind := apiserver.CustomResource
	s.AddKnownTypeWithName(kind, &agent{})
	s.AddKnownTypeWithName(kind.GroupVersion().WithKind(kind.Kind+"List"), &agentList{})
	metav1.AddToGroupVersion(s, kind.GroupVersion())
	return s
}

func TestInvalidOwner(t *testing.T) {
	s := apiserver.New(t)
	s.SetOwner(apiserver.CustomResource)
	testManager(t, s, &agent{})
	pods := fake.List[*corev1.Pod](s.Cluster, "ops")
	key := types.NamespacedName{Namespace: "ops", Name: "agent"}
	refuse := func(by string) {
		_, err := fake.Edit(s.Cluster, key, func(ds *appsv1.DaemonSet) { ds.Spec.Template.Annotations = map[string]string{"refused-by": by} })
		require.NoError(t, err)
	}
	requireEvent := func(note string) {
		require.Eventually(t, func() bool {
			return slices.ContainsFunc(s.Recorded(), func(e fake.RecordedEvent) bool {
				return e.Event.Type == corev1.EventTypeWarning && e.Event.Reason == "InvalidSpec" && strings.HasSuffix(e.Event.Note, note)
			})
		}, timeout, tick, note)
		require.Equal(t, pods, fake.List[*corev1.Pod](s.Cluster, "ops"))
	}
	refuse("conversion")
	defer startManager(t, s, &agent{})()
	requireEvent("cannot be converted to a DaemonSet")
	refuse("planning")
	requireEvent("is invalid: spec.minReadySeconds: -1 is negative")
	refuse("nothing")
	require.Eventually(t, func() bool {
		ds, err := fake.Get[*appsv1.DaemonSet](s.Cluster, key)
		return err == nil && ds.Status.ObservedGeneration == ds.Generation
	}, timeout, tick)
}
