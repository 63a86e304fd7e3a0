// Package cutoff tells the Driver from when another replica can be the leader. It uses the context, because the released methods
// have no such argument, and users wrap these methods.
package cutoff

import "context"

type key struct{}

// With returns a context whose running calls are canceled as soon as leading is done. Otherwise they get some time to finish.
func With(ctx, leading context.Context) context.Context {
	return context.WithValue(ctx, key{}, leading)
}

// Of returns the context that With has added, or one that is never done.
func Of(ctx context.Context) context.Context {
	if leading, ok := ctx.Value(key{}).(context.Context); ok {
		return leading
	}
	return context.WithoutCancel(ctx)
}
