package clientgo

import (
	"context"
	"encoding/json"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/kube"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
)

// Observe implements clusterapi.Reader. It adds Objects.StoredTemplate to the objects of the caches, which takes one request
// for each generation of a DaemonSet. With a fake clientset, the field stays nil.
func (a API) Observe(ctx context.Context, key types.NamespacedName) (daemonset.Objects, error) {
	ds, err := a.daemonSet(ctx, key)
	if err != nil {
		return daemonset.Objects{}, err
	}
	var template json.RawMessage
	if client := a.restClient(); client != nil {
		template, err = a.templates.Get(ctx, ds, func(ctx context.Context) (clusterapi.TemplateRead, error) {
			return readTemplate(ctx, client, key)
		})
		if err != nil {
			return daemonset.Objects{}, err
		}
	}
	objects, err := a.objectsOf(ds) // after the request, which can be slow
	objects.StoredTemplate = template
	return objects, err
}

// restClient returns nil if the client has no API server.
func (a *API) restClient() rest.Interface {
	if a.Client == nil {
		return nil
	}
	client := a.Client.AppsV1().RESTClient()
	if client == (*rest.RESTClient)(nil) { // from a fake clientset
		return nil
	}
	return client
}

// storedDaemonSet is the part of a DaemonSet that readTemplate needs.
type storedDaemonSet struct {
	Metadata metav1.ObjectMeta
	Spec     struct{ Template json.RawMessage }
}

// readTemplate reads the DaemonSet from the API server. If the role allows no get, it uses a list, which every informer needs.
func readTemplate(ctx context.Context, client rest.Interface, key types.NamespacedName) (clusterapi.TemplateRead, error) {
	daemonSets := func() *rest.Request { return client.Get().Namespace(key.Namespace).Resource("daemonsets") }
	var stored storedDaemonSet
	err := readJSON(ctx, daemonSets().Name(key.Name), &stored)
	if apierrors.IsForbidden(err) {
		var list struct{ Items []storedDaemonSet }
		err = readJSON(ctx, daemonSets().Param("fieldSelector", "metadata.name="+key.Name), &list)
		if len(list.Items) > 0 { // otherwise the empty UID shows that the cache is stale
			stored = list.Items[0]
		}
	}
	return clusterapi.TemplateRead{Object: &stored.Metadata, Template: stored.Spec.Template}, err
}

// readJSON requests JSON even if the client prefers Protobuf, in which unknown fields have no names.
func readJSON(ctx context.Context, request *rest.Request, into any) error {
	result := request.SetHeader("Accept", runtime.ContentTypeJSON).Do(ctx)
	body, err := result.Raw()
	if err != nil {
		return kube.OnlyObjectNotFound(result.Error()) // contains the message of the API server
	}
	return json.Unmarshal(body, into)
}
