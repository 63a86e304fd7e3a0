package controllerruntime

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"reflect"
	"strings"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/kube"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// storedTemplate returns the value of Objects.StoredTemplate.
func (a *API) storedTemplate(ctx context.Context, ds *appsv1.DaemonSet) (json.RawMessage, error) {
	if a.Live == nil || ds == nil {
		return nil, nil
	}
	return a.templates.Get(ctx, ds, func(ctx context.Context) (clusterapi.TemplateRead, error) {
		stored := &unstructured.Unstructured{}
		read := clusterapi.TemplateRead{Object: stored}
		kind, err := a.Client.GroupVersionKindFor(a.newObject())
		if err != nil {
			return read, err
		}
		stored.SetGroupVersionKind(kind)
		if err := a.Live.Get(ctx, a.storedKey(client.ObjectKeyFromObject(ds)), stored); err != nil {
			return read, kube.OnlyObjectNotFound(err)
		}
		for _, template := range templatesIn(reflect.TypeOf(a.newObject()), map[string]any{"spec": stored.Object["spec"]}) {
			raw, err := json.Marshal(template)
			if err != nil {
				return read, err
			}
			unknown, err := daemonset.UnknownFields(raw)
			if err != nil {
				return read, err
			}
			// Owner.DaemonSet can change the template, so the JSON of a custom resource must never become a revision.
			if a.Owner == nil || len(unknown) > 0 {
				read.Template = raw
				break
			}
		}
		return read, nil
	})
}

// templatesIn returns the parts of a JSON value that the Go type declares as a PodTemplateSpec or PodSpec, each as a template.
// It follows structs and pointers.
func templatesIn(t reflect.Type, value any) []any {
	object, ok := value.(map[string]any)
	switch {
	case !ok:
		return nil
	case t.Kind() == reflect.Pointer:
		return templatesIn(t.Elem(), object)
	case t == reflect.TypeFor[corev1.PodTemplateSpec]():
		return []any{object}
	case t == reflect.TypeFor[corev1.PodSpec]():
		return []any{map[string]any{"spec": object}}
	case t.Kind() != reflect.Struct:
		return nil
	}
	var found []any
	for i := range t.NumField() {
		field := t.Field(i)
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		if field.Anonymous && name == "" {
			found = append(found, templatesIn(field.Type, embeddedMembers(t, i, object))...)
		} else {
			found = append(found, templatesIn(field.Type, object[cmp.Or(name, field.Name)])...)
		}
	}
	return found
}

// embeddedMembers returns the members of a JSON object that remain for one embedded field of a struct.
func embeddedMembers(t reflect.Type, embedded int, object map[string]any) map[string]any {
	rest := maps.Clone(object)
	for _, field := range reflect.VisibleFields(t) {
		if field.Index[0] != embedded {
			name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
			delete(rest, cmp.Or(name, field.Name))
		}
	}
	return rest
}
