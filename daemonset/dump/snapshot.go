package dump

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
)

// Snapshot returns the snapshot of a DaemonSet at [Cluster.Time]. If the input has no times, the caller must set Now. The
// name is "namespace/name", "name", or empty for the only DaemonSet. Errors include DaemonSet.Err and that of [Cluster.Check].
func (c *Cluster) Snapshot(name string) (daemonset.Snapshot, error) {
	all := c.DaemonSets()
	found := withName(all, name)
	switch {
	case len(all) == 0:
		return daemonset.Snapshot{}, cmp.Or(c.Err(), errors.New("the dump has no DaemonSets"))
	case len(found) == 0:
		return daemonset.Snapshot{}, fmt.Errorf("the dump has no DaemonSet %s, only %s", name, listKeys(all))
	case len(found) > 1:
		return daemonset.Snapshot{}, fmt.Errorf("the dump has several DaemonSets; pass one of %s to Cluster.Snapshot", listKeys(found))
	}
	_, err := c.Check(found...)
	if err = cmp.Or(found[0].Err, err); err != nil {
		return daemonset.Snapshot{}, err
	}
	return daemonset.Snapshot{Objects: found[0].Objects, Now: c.Time()}, nil
}

func (ds *DaemonSet) key() string { return ds.Namespace + "/" + ds.Name }

// entryOf returns nil if the DaemonSet was not read.
func (c *Cluster) entryOf(ds DaemonSet) *entry {
	return c.known[identity{kind: daemonSetKind, namespace: ds.Namespace, name: ds.Name}]
}

// entries returns all objects by kind, namespace and name.
func (c *Cluster) entries() []*entry {
	return slices.SortedFunc(maps.Values(c.known), func(a, b *entry) int {
		return cmp.Or(cmp.Compare(a.id.kind, b.id.kind), cmp.Compare(a.id.namespace, b.id.namespace), cmp.Compare(a.id.name, b.id.name))
	})
}

func withName(list []DaemonSet, name string) []DaemonSet {
	return slices.DeleteFunc(slices.Clone(list), func(ds DaemonSet) bool { return name != "" && name != ds.Name && name != ds.key() })
}

func listKeys(list []DaemonSet) string {
	return listSome(inspect.Texts(list, func(ds DaemonSet) string { return ds.key() }))
}

// Time returns the newest observation in the input, which is close to the time of the dump. It is zero if there is none.
// Times that can lie in the future, such as a deletionTimestamp, do not count.
func (c *Cluster) Time() time.Time {
	var last latestTime
	for _, e := range c.entries() {
		last.add(e.object.GetCreationTimestamp())
		switch obj := e.object.(type) {
		case *corev1.Node:
			for _, condition := range obj.Status.Conditions {
				last.add(condition.LastHeartbeatTime, condition.LastTransitionTime)
			}
		case *appsv1.DaemonSet:
			for _, condition := range obj.Status.Conditions {
				last.add(condition.LastTransitionTime)
			}
		case *corev1.Pod:
			last.addPod(&obj.Status)
		case *corev1.Event:
			last.add(obj.FirstTimestamp, obj.LastTimestamp, metav1.Time(obj.EventTime))
			if obj.Series != nil {
				last.add(metav1.Time(obj.Series.LastObservedTime))
			}
		}
	}
	return last.UTC()
}

type latestTime struct{ time.Time }

func (l *latestTime) add(times ...metav1.Time) {
	for _, t := range times {
		if t.After(l.Time) {
			l.Time = t.Time
		}
	}
}

func (l *latestTime) addPod(status *corev1.PodStatus) {
	if status.StartTime != nil {
		l.add(*status.StartTime)
	}
	for _, condition := range status.Conditions {
		l.add(condition.LastProbeTime, condition.LastTransitionTime)
	}
	for _, container := range slices.Concat(status.InitContainerStatuses, status.ContainerStatuses) {
		if running := container.State.Running; running != nil {
			l.add(running.StartedAt)
		}
		if ended := cmp.Or(container.State.Terminated, container.LastTerminationState.Terminated); ended != nil {
			l.add(ended.StartedAt, ended.FinishedAt)
		}
	}
}
