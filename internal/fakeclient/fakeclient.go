// Package fakeclient lets our adapters work with the fake clients of client-go and controller-runtime, which store a new object
// without a UID and a creation time.
package fakeclient

import (
	"context"
	"crypto/rand"
	"encoding/json"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
)

type object[T any] interface {
	*T
	metav1.Object
}

// Complete returns a created object, and first patches it if it has no UID. An API server never causes that patch.
// A reactor of a test can store nothing, or refuse the patch. The create has still succeeded, so the result is then unchanged.
func Complete[T any, P object[T]](ctx context.Context, created P, patch func(context.Context, daemonset.Ref, []byte) (P, error)) P {
	if created == nil || created.GetUID() != "" {
		return created
	}
	metadata := map[string]any{"uid": rand.Text()}
	if created.GetCreationTimestamp().Time.IsZero() {
		metadata["creationTimestamp"] = metav1.Now()
	}
	text, _ := json.Marshal(map[string]any{"metadata": metadata}) // only a string and a time
	patched, err := patch(ctx, daemonset.Ref{Namespace: created.GetNamespace(), Name: created.GetName()}, text)
	if err != nil || patched == nil || patched.GetUID() == "" {
		return created
	}
	return patched
}
