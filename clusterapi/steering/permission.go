package steering

import (
	"context"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/internal/kube"
)

const (
	reviewInterval = time.Minute      // between two reviews while the permission is missing
	reviewTimeout  = 10 * time.Second // for one review, because other DaemonSets can wait for the worker
)

// permission is the result of the last review whether the program may write the record of a rollout. A refused write is no proof,
// because a webhook can refuse it too. The update must then stop, and not continue with fewer promises.
type permission struct {
	allowed    bool
	refused    bool // a write was forbidden since the review
	generation int64
	reviewed   time.Time
}

// mayRecord reports whether the program may update the revisions of the DaemonSet. A permission holds until a write is
// forbidden. A missing one is reviewed for each generation, and after reviewInterval.
func (s *syncer) mayRecord(ctx context.Context, ds *appsv1.DaemonSet, now time.Time) bool {
	key := kube.KeyOf(ds)
	entry, _ := s.permissions.Load(key)
	last, _ := entry.(permission)
	if last.allowed || last.generation == ds.Generation && now.Sub(last.reviewed) < reviewInterval {
		return last.allowed
	}
	ctx, cancel := context.WithTimeout(ctx, reviewTimeout)
	defer cancel()
	allowed, err := s.client.MayUpdateRevisions(ctx, ds.Namespace)
	switch {
	case apierrors.IsForbidden(err): // only a write can tell
		allowed = !last.refused
	case err != nil: // the program keeps what it has promised, also after a restart
		allowed = slices.ContainsFunc(ds.Status.Conditions, func(c appsv1.DaemonSetCondition) bool {
			return c.Type == steer.Recorded && c.Status == corev1.ConditionTrue
		})
	}
	s.permissions.Store(key, permission{allowed: allowed, generation: ds.Generation, reviewed: now})
	return allowed
}
