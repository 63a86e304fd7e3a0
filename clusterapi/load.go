package clusterapi

import (
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/internal/podindex"
)

// load reads everything that the plan of a DaemonSet depends on, unless events keep the planner up to date.
func (d *Driver) load(ctx context.Context, key types.NamespacedName, s *state) error {
	defer d.hold(s)()
	d.suspensions.BeginSync(key)
	if s.loaded && (d.allPods == nil || !d.allPods.NeedsLoad()) { // the load of one DaemonSet repairs the index for all
		return nil
	}
	s.loaded, s.lostEvents, s.absentLabels = false, false, labelKeys{}
	getsEvents := d.cfg.Incremental && d.mapped.Load() // otherwise each plan would be for these objects
	var load *podindex.Load
	if getsEvents && d.allPods != nil {
		load = d.allPods.BeginLoad()
		defer load.End()
	}
	var objects daemonset.Objects
	var err error
	d.unlocked(func() { objects, err = d.observe(ctx, key) })
	switch {
	case apierrors.IsNotFound(err):
		d.forget(key)
		return fmt.Errorf("clusterapi: DaemonSet %s: %w", key, ErrNotFound)
	case err != nil:
		return fmt.Errorf("clusterapi: observe %s: %w", key, err)
	case s.uid != "" && s.uid != objects.DaemonSet.UID:
		d.forget(key)
		return &PostponedError{Reason: "the DaemonSet was recreated", After: time.Millisecond}
	}
	s.uid = objects.DaemonSet.UID
	var changes podindex.Changes
	d.unlocked(func() {
		d.checkObjects(ctx, objects)
		changes = s.loadOtherPods(load, objects)
		s.planner.Load(s.needed(objects))
	})
	d.refreshViews(changes)
	s.loaded = getsEvents
	return nil
}

// observe calls Observe of the adapter. The error is NotFound only if the DaemonSet is missing.
func (d *Driver) observe(ctx context.Context, key types.NamespacedName) (objects daemonset.Objects, err error) {
	err = call(ctx, func(ctx context.Context) (err error) {
		objects, err = d.cfg.API.Observe(ctx, key)
		if apierrors.IsNotFound(err) {
			return d.confirmNotFound(ctx, key, err)
		}
		return err
	})
	switch ds := objects.DaemonSet; {
	case err != nil:
	case ds == nil || keyOf(nil, ds) != key:
		err = fmt.Errorf("%w: Observe returned no DaemonSet with this name", ErrAdapter)
	case ds.UID == "":
		err = fmt.Errorf("%w: Observe returned no DaemonSet with a UID; %s", ErrAdapter, missingUIDHint)
	}
	return objects, err
}

// confirmNotFound returns the error of Observe. If the DaemonSet exists, or that is unknown, the result no longer satisfies IsNotFound.
func (d *Driver) confirmNotFound(ctx context.Context, key types.NamespacedName, notFound error) error {
	if kube.IsAboutDaemonSet(notFound, key) {
		return notFound
	}
	switch ds, err := d.cfg.API.GetDaemonSet(ctx, key); {
	case apierrors.IsNotFound(err):
		return notFound
	case err != nil:
		return errors.Join(kube.NeverNotFound(notFound), err)
	case ds != nil && !d.cfg.Select(ds): // a cache can leave it out
		return notFound
	}
	return kube.NeverNotFound(notFound)
}

// needed returns the objects with only those pods that the DaemonSet reads.
func (s *state) needed(o daemonset.Objects) daemonset.Objects {
	lists := [][]*corev1.Pod{o.Pods}
	if s.allPods != nil {
		lists = append(lists, o.OtherPods)
	}
	o.Pods, o.OtherPods = nil, nil
	for _, list := range lists {
		for _, pod := range list {
			if s.reads(pod) {
				o.Pods = append(o.Pods, pod)
			}
		}
	}
	return o
}
