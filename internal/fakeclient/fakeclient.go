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

// Complete returns a created object, and first patches it if it has no UID. An API server never causes that patch.
func Complete[T metav1.Object](ctx context.Context, created T, patch func(context.Context, daemonset.Ref, []byte) (T, error)) (T, error) {
	if created.GetUID() != "" {
		return created, nil
	}
	metadata := map[string]any{"uid": rand.Text()}
	if created.GetCreationTimestamp().Time.IsZero() {
		metadata["creationTimestamp"] = metav1.Now()
	}
	text, _ := json.Marshal(map[string]any{"metadata": metadata}) // only a string and a time
	return patch(ctx, daemonset.Ref{Namespace: created.GetNamespace(), Name: created.GetName()}, text)
}
