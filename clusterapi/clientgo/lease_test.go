package clientgo_test

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/runtime"
	clientfake "k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"

	"github.com/daemonplan/daemonplan/clusterapi/clientgo"
)

// slowLeader is a leader whose first create of a pod waits in the API server.
type slowLeader struct {
	stop     func() error
	renew    atomic.Value  // of the type func() error; runs in each renewal of the lease
	canceled atomic.Bool   // the leader has canceled the create
	proceed  chan struct{} // lets the create succeed
	pods     atomic.Int32  // how many creates were sent
}

func startSlowLeader(t *testing.T, leaseDuration, renewDeadline time.Duration) *slowLeader {
	t.Helper()
	l := &slowLeader{proceed: make(chan struct{})}
	server, leases := newServer(t, "a"), clientfake.NewClientset()
	server.Refuse(func(r *http.Request) error {
		if r.Method != http.MethodPost || !strings.HasSuffix(r.URL.Path, "/pods") || l.pods.Add(1) > 1 {
			return nil
		}
		body, _ := io.ReadAll(r.Body) // only then does the server notice a closed connection
		r.Body = io.NopCloser(strings.NewReader(string(body)))
		select {
		case <-r.Context().Done():
			l.canceled.Store(true)
			return context.Canceled
		case <-l.proceed:
			return nil
		}
	})
	leases.PrependReactor("update", "leases", func(clienttesting.Action) (bool, runtime.Object, error) {
		var err error
		if renew, ok := l.renew.Load().(func() error); ok {
			err = renew()
		}
		return err != nil, nil, err
	})
	_, l.stop = start(t, clientgo.Config{
		Client: newClient(t, server), Driver: clusterapi.Config{Now: server.Now},
		Leader: &clientgo.LeaderConfig{
			Namespace: "ops", Name: "lease", Client: leases,
			LeaseDuration: leaseDuration, RenewDeadline: renewDeadline, RetryPeriod: 100 * time.Millisecond,
		},
	})
	require.Eventually(t, func() bool { return l.pods.Load() > 0 }, timeout, tick)
	return l
}

// requireCanceled waits less than the ten seconds that a call gets in a shutdown.
func (l *slowLeader) requireCanceled(t *testing.T) {
	t.Helper()
	require.Eventually(t, l.canceled.Load, 9*time.Second, tick, "the create continues, although another replica can be the leader")
}

func TestLostLeaseCancelsCalls(t *testing.T) {
	t.Parallel()
	l := startSlowLeader(t, time.Minute, time.Second)
	l.renew.Store(func() error { return errors.New("no access") })
	l.requireCanceled(t)
	require.ErrorIs(t, l.stop(), clientgo.ErrLeadershipLost)
}

// The elector still counts as the leader while it waits for a slow response.
func TestExpiredLeaseCancelsCallsUntilItIsRenewed(t *testing.T) {
	t.Parallel()
	l := startSlowLeader(t, 3*time.Second, 2*time.Second)
	answer := make(chan struct{})
	l.renew.Store(func() error { <-answer; return nil })
	func() {
		defer close(answer)
		l.requireCanceled(t)
		require.Never(t, func() bool { return l.pods.Load() > 1 }, 500*time.Millisecond, tick)
	}()
	require.Eventually(t, func() bool { return l.pods.Load() > 1 }, timeout, tick, "the leader continues")
	require.NoError(t, l.stop())
}

func TestShutdownWithLeaseLetsCallsFinish(t *testing.T) {
	t.Parallel()
	l := startSlowLeader(t, time.Minute, timeout)
	stopped := make(chan error, 1)
	go func() { stopped <- l.stop() }()
	require.Never(t, func() bool { return len(stopped) > 0 }, 500*time.Millisecond, tick)
	close(l.proceed)
	require.NoError(t, <-stopped)
}
