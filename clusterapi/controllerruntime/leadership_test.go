package controllerruntime_test

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	kubefake "k8s.io/client-go/kubernetes/fake"
	"k8s.io/client-go/rest"
	kubetesting "k8s.io/client-go/testing"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
	"sigs.k8s.io/controller-runtime/pkg/config"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/metrics/server"
)

// slowLeader is a manager with a lease, whose first create of a pod waits in the API server.
type slowLeader struct {
	stop                    context.CancelFunc
	ended                   chan error
	proceed                 chan struct{}
	sent, canceled, refused atomic.Bool // the last one makes renewals of the lease fail
}

// managerOption changes a manager. The context ends with the signal for a shutdown.
type managerOption func(signal context.Context, o *manager.Options)

func baseContexts() map[string]managerOption {
	return map[string]managerOption{
		"default": func(context.Context, *manager.Options) {},
		"signal": func(signal context.Context, o *manager.Options) {
			o.BaseContext = func() context.Context { return signal }
		},
	}
}

func startSlowLeader(t *testing.T, changes ...managerOption) *slowLeader {
	t.Helper()
	l := &slowLeader{ended: make(chan error, 1), proceed: make(chan struct{})}
	s, leases := serverWithMine(t), kubefake.NewClientset()
	s.Refuse(func(r *http.Request) error {
		if r.Method == http.MethodPost && strings.HasSuffix(r.URL.Path, "/pods") {
			r.Body = io.NopCloser(bytes.NewReader(must(io.ReadAll(r.Body)))) // only then does the server notice a closed connection
			l.sent.Store(true)
			select {
			case <-r.Context().Done():
				l.canceled.Store(true)
			case <-l.proceed:
			}
		}
		return nil
	})
	leases.PrependReactor("update", "leases", func(kubetesting.Action) (bool, runtime.Object, error) {
		return l.refused.Load(), nil, errors.New("no access")
	})
	skip, deadline, retry := true, time.Second, 100*time.Millisecond
	options := manager.Options{
		MapperProvider: func(*rest.Config, *http.Client) (meta.RESTMapper, error) { return mapper(), nil },
		Metrics:        server.Options{BindAddress: "0"},
		Controller:     config.Controller{SkipNameValidation: &skip},
		LeaderElection: true, RenewDeadline: &deadline, RetryPeriod: &retry,
		LeaderElectionResourceLockInterface: &resourcelock.LeaseLock{
			LeaseMeta: metav1.ObjectMeta{Namespace: "ops", Name: "lease"}, Client: leases.CoordinationV1(),
			LockConfig: resourcelock.ResourceLockConfig{Identity: "me"},
		},
	}
	ctx, stop := context.WithCancel(t.Context())
	l.stop = stop
	for _, change := range changes {
		change(ctx, &options)
	}
	mgr := must(manager.New(configFor(s), options))
	require.NoError(t, setupController(mgr))
	go func() { l.ended <- mgr.Start(ctx) }()
	require.Eventually(t, l.sent.Load, timeout, tick)
	return l
}

func TestLostLeaseCancelsCalls(t *testing.T) {
	for name, base := range baseContexts() {
		t.Run(name, func(t *testing.T) {
			l := startSlowLeader(t, base)
			l.refused.Store(true)
			require.ErrorContains(t, <-l.ended, "leader election lost")
			require.Eventually(t, l.canceled.Load, 8*time.Second, tick, "only in a shutdown does a call get ten seconds")
		})
	}
}

func TestShutdownWithLeaseLetsCallsFinish(t *testing.T) {
	for name, base := range baseContexts() {
		t.Run(name, func(t *testing.T) {
			l := startSlowLeader(t, base)
			l.stop()
			require.Never(t, l.canceled.Load, 500*time.Millisecond, tick)
			close(l.proceed)
			require.NoError(t, <-l.ended)
		})
	}
}

// After its GracefulShutdownTimeout, the manager gives up the lease.
func TestEndOfShutdownCancelsCalls(t *testing.T) {
	for name, base := range baseContexts() {
		t.Run(name, func(t *testing.T) {
			limit := 300 * time.Millisecond
			l := startSlowLeader(t, base, func(_ context.Context, o *manager.Options) { o.GracefulShutdownTimeout = &limit })
			l.stop()
			require.ErrorIs(t, <-l.ended, context.DeadlineExceeded)
			require.Eventually(t, l.canceled.Load, 8*time.Second, tick)
		})
	}
}
