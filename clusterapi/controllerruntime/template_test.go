package controllerruntime_test

import (
	"context"
	"net/http"
	"testing"

	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/internal/testing/apiserver"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	clientfake "sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/daemonplan/daemonplan/clusterapi/controllerruntime"
)

// TestTemplateIsReadOnceAsJSON uses a client that prefers Protobuf.
func TestTemplateIsReadOnceAsJSON(t *testing.T) {
	s, accepted := apiserver.New(t), make(chan string, 10)
	ds, err := fake.Create(s.Cluster, plantest.DaemonSet("ops/agent"))
	require.NoError(t, err)
	s.Refuse(func(r *http.Request) error {
		accepted <- r.Header.Get("Accept")
		return nil
	})
	config := configFor(s)
	config.ContentType = runtime.ContentTypeProtobuf
	live, err := client.New(config, client.Options{Mapper: mapper()})
	require.NoError(t, err)
	api := &controllerruntime.API{Client: clientfake.NewClientBuilder().WithObjects(ds).Build(), Live: live}
	for range 3 {
		objects, err := api.Observe(t.Context(), client.ObjectKeyFromObject(ds))
		require.NoError(t, err)
		require.Contains(t, string(objects.StoredTemplate), `"creationTimestamp":null`)
	}
	require.Len(t, accepted, 1)
	require.NotContains(t, <-accepted, "protobuf")
}

// inlineOwner is a custom resource whose spec embeds a pod spec.
type inlineOwner struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata"`
	Spec              struct {
		corev1.PodSpec `json:",inline"`
		Size           string `json:"size"`
	} `json:"spec"`
}

func (o *inlineOwner) DeepCopyObject() runtime.Object {
	copied := *o
	copied.ObjectMeta, copied.Spec.PodSpec = *o.DeepCopy(), *o.Spec.DeepCopy()
	return &copied
}

func (o *inlineOwner) DaemonSet() *appsv1.DaemonSet {
	ds := plantest.DaemonSet("ops/agent")
	ds.ObjectMeta, ds.Spec.Template.Spec.Hostname = o.ObjectMeta, o.Spec.Hostname
	return ds
}

func (*inlineOwner) SetDaemonSetStatus(appsv1.DaemonSetStatus) {}

// withSpecField adds a field to the spec of unstructured objects.
type withSpecField struct {
	client.Reader
	name string
}

func (r withSpecField) Get(ctx context.Context, key client.ObjectKey, object client.Object, _ ...client.GetOption) error {
	if err := r.Reader.Get(ctx, key, object); err != nil {
		return err
	}
	return unstructured.SetNestedField(object.(*unstructured.Unstructured).Object, "x", "spec", r.name)
}

func TestOwnerWithPodSpec(t *testing.T) {
	owner := &inlineOwner{ObjectMeta: metav1.ObjectMeta{Namespace: "ops", Name: "agent", UID: "1"}}
	kinds := schemeWithAgent(t)
	kinds.AddKnownTypeWithName(apiserver.CustomResource.GroupVersion().WithKind("Inline"), owner)
	c := clientfake.NewClientBuilder().WithScheme(kinds).WithObjects(owner).Build()
	for field, unknown := range map[string]bool{"size": false, "hostname": false, "future": true} {
		api := &controllerruntime.API{Client: c, Live: withSpecField{c, field}, Owner: &inlineOwner{}}
		objects, err := api.Observe(t.Context(), client.ObjectKeyFromObject(owner))
		require.NoError(t, err)
		require.Equal(t, unknown, objects.StoredTemplate != nil, field)
	}
}
