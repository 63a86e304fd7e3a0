package clientgo

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"time"

	"github.com/daemonplan/daemonplan/internal/cutoff"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/uuid"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/leaderelection"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
)

// The defaults of a leader election, as in Kubernetes v1.37.2.
const (
	DefaultLeaseDuration = 15 * time.Second
	DefaultRenewDeadline = 10 * time.Second
	DefaultRetryPeriod   = 2 * time.Second
)

// ErrLeadershipLost means that the lease could not be renewed. The process should end, because another replica can be
// the leader now.
var ErrLeadershipLost = errors.New("the leadership was lost")

// LeaderConfig configures a leader election. Only the leader reconciles. It cancels its running requests as soon as its lease
// is lost or has expired. Namespace and Name are required.
type LeaderConfig struct {
	Namespace, Name string               // of the lease
	Client          kubernetes.Interface // nil means Config.Client; its rate limit must not delay the lease
	LeaseDuration   time.Duration        // zero means DefaultLeaseDuration
	RenewDeadline   time.Duration        // zero means DefaultRenewDeadline
	RetryPeriod     time.Duration        // zero means DefaultRetryPeriod
}

type election struct {
	elector  *leaderelection.LeaderElector
	lock     *timedLock
	deadline time.Duration
	retry    time.Duration
	logger   *slog.Logger
	started  chan context.Context // receives the context of the leadership
}

func newElection(cfg Config) (*election, error) {
	leader := *cfg.Leader
	if leader.Namespace == "" || leader.Name == "" {
		return nil, errors.New("clientgo: LeaderConfig needs a Namespace and a Name")
	}
	host, err := os.Hostname()
	if err != nil {
		return nil, fmt.Errorf("clientgo: the identity in the leader election: %w", err)
	}
	identity := host + "_" + string(uuid.NewUUID())
	e := &election{
		deadline: cmp.Or(leader.RenewDeadline, DefaultRenewDeadline), retry: cmp.Or(leader.RetryPeriod, DefaultRetryPeriod),
		logger: cfg.Logger, started: make(chan context.Context, 1),
	}
	duration := cmp.Or(leader.LeaseDuration, DefaultLeaseDuration)
	stored := cmp.Or(duration.Truncate(time.Second), duration) // a lease contains whole seconds
	e.lock = &timedLock{duration: stored, Interface: &resourcelock.LeaseLock{
		LeaseMeta:  metav1.ObjectMeta{Namespace: leader.Namespace, Name: leader.Name},
		Client:     cmp.Or(leader.Client, cfg.Client).CoordinationV1(),
		LockConfig: resourcelock.ResourceLockConfig{Identity: identity},
	}}
	e.elector, err = leaderelection.NewLeaderElector(leaderelection.LeaderElectionConfig{
		Name:          cfg.Name,
		Lock:          e.lock,
		LeaseDuration: duration,
		RenewDeadline: e.deadline,
		RetryPeriod:   e.retry,
		// ReleaseOnCancel would release the lease before the running syncs have ended.
		Callbacks: leaderelection.LeaderCallbacks{
			OnStartedLeading: func(ctx context.Context) { e.started <- ctx },
			OnStoppedLeading: func() {},
			OnNewLeader: func(leader string) {
				cfg.Logger.Info("leader elected", "leader", leader, "self", leader == identity)
			},
		},
	})
	if err != nil {
		return nil, fmt.Errorf("clientgo: Config.Leader: %w", err)
	}
	return e, nil
}

// run waits until this replica is the leader, and calls reconcile. It keeps the lease until reconcile returns, and then
// releases it, so that the next leader can start at once.
func (e *election) run(ctx context.Context, reconcile func(context.Context)) error {
	candidate, stop := context.WithCancel(context.WithoutCancel(ctx))
	defer stop()
	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		e.elector.Run(candidate)
	}()
	select {
	case <-ctx.Done():
		stop()
		<-stopped
		return nil
	case leading := <-e.started:
		e.lead(ctx, leading, reconcile)
		if leading.Err() != nil {
			return fmt.Errorf("clientgo: %w", ErrLeadershipLost)
		}
	}
	stop()
	<-stopped
	if err := e.release(ctx); err != nil {
		e.logger.WarnContext(ctx, "the lease was not released, so the next leader must wait until it expires", "error", err)
	}
	return nil
}

// lead calls reconcile until ctx or leading is done, and interrupts it while the lease is expired.
func (e *election) lead(ctx, leading context.Context, reconcile func(context.Context)) {
	active, stop := eitherDone(leading, ctx)
	defer stop()
	for active.Err() == nil {
		if e.lock.timeLeft() <= 0 { // the elector soon renews the lease, or gives up
			e.logger.WarnContext(ctx, "the lease has expired, so no sync runs until it is renewed")
			sleep(active, e.retry)
			continue
		}
		held, release := e.lock.untilExpiry(leading)
		working, cancel := eitherDone(held, ctx)
		reconcile(cutoff.With(working, held)) // after ctx is done, running calls can finish while the lease is held
		cancel()
		release()
	}
}

// eitherDone returns a child of parent that also ends with the other context.
func eitherDone(parent, other context.Context) (context.Context, context.CancelFunc) {
	child, cancel := context.WithCancel(parent)
	stop := context.AfterFunc(other, cancel)
	return child, func() { stop(); cancel() }
}

func (e *election) release(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), e.deadline)
	defer cancel()
	lease, _, err := e.lock.Get(ctx)
	if err == nil && lease.HolderIdentity == e.lock.Identity() {
		lease.HolderIdentity, lease.LeaseDurationSeconds = "", 1
		err = e.lock.Update(ctx, *lease)
	}
	return err
}
