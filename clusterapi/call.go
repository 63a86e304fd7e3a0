package clusterapi

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/cutoff"
)

const (
	// callTimeout is the time limit for one call. An API server works on a request for a minute at most, and the
	// client can delay the request by its own rate limit.
	callTimeout = 2 * time.Minute
	// shutdownTimeout is how long a running call may continue after the context of its sync is done. The Driver
	// waits for the response, because a canceled create can still have taken effect. It does not wait once another replica can be
	// the leader; see package cutoff.
	shutdownTimeout = 10 * time.Second
)

// ErrAdapter means that a ClusterAPI broke its contract. In tests, the cause is often an object without a UID in a fake client.
var ErrAdapter = errors.New("the adapter broke the contract of ClusterAPI")

const missingUIDHint = "in a test, a fake client sets no UID, so set metadata.uid of each object"

// call runs one call with its time limit. It does not start the call if ctx is done.
func call(ctx context.Context, f func(context.Context) error) error {
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	limited, cancel := context.WithTimeout(context.WithoutCancel(ctx), callTimeout)
	defer cancel()
	defer context.AfterFunc(ctx, func() {
		time.AfterFunc(shutdownTimeout, cancel) //nolint:forbidigo // limits a wait, and decides nothing
	})()
	defer context.AfterFunc(cutoff.Of(ctx), cancel)()
	return f(limited)
}

// callForObject calls a method that returns an object, and checks that it is the requested one. An empty name or
// UID in ref matches every object.
func callForObject[A, T any, P pointer[T]](ctx context.Context, ref daemonset.Ref, method func(context.Context, A) (P, error), argument A) (P, error) {
	var got P
	err := call(ctx, func(ctx context.Context) (err error) {
		got, err = method(ctx, argument)
		return err
	})
	if err != nil {
		return nil, err
	}
	if got == nil {
		return nil, fmt.Errorf("%w: neither an object nor an error was returned", ErrAdapter)
	}
	if got.GetUID() == "" {
		return nil, fmt.Errorf(`%w: %T %s/%s with UID "" was returned; %s`, ErrAdapter, got, got.GetNamespace(), got.GetName(), missingUIDHint)
	}
	if got.GetNamespace() != ref.Namespace || got.GetName() != ref.Name || ref.UID != "" && got.GetUID() != ref.UID {
		return nil, fmt.Errorf("%w: %T %s/%s with UID %q was returned instead of %s/%s with UID %q",
			ErrAdapter, got, got.GetNamespace(), got.GetName(), got.GetUID(), ref.Namespace, ref.Name, ref.UID)
	}
	return got, nil
}

// callPatch is callForObject for a method that patches the object.
func callPatch[T any, P pointer[T]](ctx context.Context, ref daemonset.Ref, method func(context.Context, daemonset.Ref, []byte) (P, error), patch []byte) (P, error) {
	return callForObject(ctx, ref, func(ctx context.Context, patch []byte) (P, error) { return method(ctx, ref, patch) }, patch)
}
