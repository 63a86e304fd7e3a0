package clusterapi

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/kube"
)

// invalidInterval is the time between events about one generation. By default, an API server deletes events after an hour.
const invalidInterval = 30 * time.Minute

// reportInvalid publishes why a custom resource cannot be planned. DaemonSets need no event, because the API server validates them.
func (d *Driver) reportInvalid(ctx context.Context, o *Observation, err error) {
	var invalid *daemonset.InvalidError
	if d.cfg.DryRun || !kube.IsCustomOwner(d.cfg.Options.Owner) || !errors.As(err, &invalid) {
		return
	}
	ds := o.DaemonSet()
	field, ok := strings.CutPrefix(invalid.Field, "daemonSet.")
	if !ok || !d.invalidEventDue(o.state, ds.Generation, o.Now()) {
		return
	}
	problem := fmt.Sprintf("is invalid: %s: %v", field, invalid.Err)
	if reflect.ValueOf(ds.Spec).IsZero() {
		problem = "cannot be converted to a DaemonSet"
	}
	d.cfg.API.RecordEvent(ctx, daemonset.Ref{Namespace: ds.Namespace, Name: ds.Name, UID: ds.UID}, daemonset.Event{
		Type: corev1.EventTypeWarning, Reason: "InvalidSpec",
		Note: truncate(fmt.Sprintf("No pod is created or deleted, because the %s %s", d.cfg.Options.Owner.Kind, problem)),
	})
}

// invalidEventDue reports whether to publish an event now, and then remembers it.
func (d *Driver) invalidEventDue(s *state, generation int64, now time.Time) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if generation == s.invalidGeneration && now.Sub(s.invalidAt) < invalidInterval {
		return false
	}
	s.invalidGeneration, s.invalidAt = generation, now
	return true
}
