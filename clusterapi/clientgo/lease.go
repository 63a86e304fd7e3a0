package clientgo

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"k8s.io/client-go/tools/leaderelection/resourcelock"
)

var errLeaseExpired = errors.New("the lease has expired")

// timedLock knows until when no other replica can take the lease. The elector of client-go v0.37.2 does not: it counts from the
// response to a renewal, while the other replicas count from the write.
type timedLock struct {
	resourcelock.Interface

	duration time.Duration
	renewed  atomic.Pointer[time.Time] // when the last successful write was sent; nil before the first one
}

// Create implements resourcelock.Interface.
func (l *timedLock) Create(ctx context.Context, record resourcelock.LeaderElectionRecord) error {
	return l.write(func() error { return l.Interface.Create(ctx, record) })
}

// Update implements resourcelock.Interface.
func (l *timedLock) Update(ctx context.Context, record resourcelock.LeaderElectionRecord) error {
	return l.write(func() error { return l.Interface.Update(ctx, record) })
}

func (l *timedLock) write(send func() error) error {
	sent := time.Now() //nolint:forbidigo // a lease runs in real time
	err := send()
	if err == nil {
		l.renewed.Store(&sent)
	}
	return err
}

// timeLeft is zero or less if the lease has expired.
func (l *timedLock) timeLeft() time.Duration {
	if renewed := l.renewed.Load(); renewed != nil {
		return l.duration - time.Since(*renewed) //nolint:forbidigo // as above
	}
	return 0
}

// untilExpiry returns a context that also ends when the lease expires.
func (l *timedLock) untilExpiry(ctx context.Context) (context.Context, context.CancelFunc) {
	held, cancel := context.WithCancelCause(ctx)
	go func() {
		for held.Err() == nil && l.timeLeft() > 0 {
			sleep(held, l.timeLeft())
		}
		cancel(errLeaseExpired)
	}()
	return held, func() { cancel(nil) }
}

// sleep returns after the duration, or when the context is done.
func sleep(ctx context.Context, d time.Duration) {
	limited, cancel := context.WithTimeout(ctx, d)
	defer cancel()
	<-limited.Done()
}
