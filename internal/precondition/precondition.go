// Package precondition passes the resource version that a patch requires from package steering to our adapters. It uses the
// context, because the released method has no such argument, and users wrap that method.
package precondition

import (
	"context"

	"k8s.io/apimachinery/pkg/types"
)

type key struct{}

// With returns a context whose patch must fail with a conflict, unless the object has this resource version.
func With(ctx context.Context, resourceVersion string) context.Context {
	return context.WithValue(ctx, key{}, resourceVersion)
}

// Of returns the required resource version. An empty one matches all versions.
func Of(ctx context.Context) string {
	version, _ := ctx.Value(key{}).(string)
	return version
}

// Metadata returns the metadata of a patch that applies only to the object with this UID, at the required resource version.
func Metadata(ctx context.Context, uid types.UID) map[string]any {
	metadata := map[string]any{"uid": uid}
	if version := Of(ctx); version != "" {
		metadata["resourceVersion"] = version
	}
	return metadata
}
