package clusterapi

import "github.com/daemonplan/daemonplan/expectations"

// restored reports whether an object went back to an older version. Informers report such updates after etcd was restored from
// a backup.
func restored[T any, P pointer[T]](prev, cur P) bool {
	return prev != nil && cur != nil && expectations.Older(cur.GetResourceVersion(), prev.GetResourceVersion())
}

// reload makes the next sync load all objects again.
func (s *state) reload() { s.update(unload) }

func unload(s *state) { s.loaded = false }

// objectRestored stops waiting for the last write to a restored object, because the cache may never show it. The other
// expectations stay: they can belong to writes after the restore.
func (s *state) objectRestored(o expectations.Object) {
	s.reload()
	s.objects.Created(o, "") // as for a write that failed
	s.pods.Created(o, "")
}

// daemonSetRestored stops waiting for all writes for a DaemonSet. No event reports a lost create. If a pod exists after all,
// state.names prevents a duplicate.
func (d *Driver) daemonSetRestored(s *state) {
	s.reload()
	s.objects = expectations.Expectations{}
	if d.sharedPods == nil { // shared expectations also protect the resources that other DaemonSets have just taken
		*s.pods = expectations.Expectations{}
	}
}
