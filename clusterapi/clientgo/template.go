package clientgo

import (
	"context"
	"encoding/json"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/daemonset"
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

// readTemplate requests JSON even if the client prefers Protobuf, in which unknown fields have no names.
func readTemplate(ctx context.Context, client rest.Interface, key types.NamespacedName) (clusterapi.TemplateRead, error) {
	result := client.Get().Namespace(key.Namespace).Resource("daemonsets").Name(key.Name).
		SetHeader("Accept", runtime.ContentTypeJSON).Do(ctx)
	body, err := result.Raw()
	if err != nil {
		return clusterapi.TemplateRead{}, result.Error() // contains the message of the API server
	}
	var stored struct {
		Metadata metav1.ObjectMeta
		Spec     struct{ Template json.RawMessage }
	}
	err = json.Unmarshal(body, &stored)
	return clusterapi.TemplateRead{Object: &stored.Metadata, Template: stored.Spec.Template}, err
}
