package plantest

import (
	"cmp"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/dump"
)

// Load returns the snapshot of the only DaemonSet in a dump or a YAML fixture. For one of several, use [dump.Cluster.Snapshot].
// The time is the newest one in the files, or [Now] if they have none. Load adds missing UIDs, also to owner references.
//
// The test fails if the files cannot be read, or for [dump.Cluster.Typos]. Load logs what was skipped or seems to be missing.
func Load(tb testing.TB, paths ...string) daemonset.Snapshot {
	tb.Helper()
	return snapshotOf(tb, loadCluster(tb, paths...), "")
}

func loadCluster(tb testing.TB, paths ...string) *dump.Cluster {
	tb.Helper()
	cluster, err := dump.Load(paths...)
	must(tb, err)
	must(tb, cluster.Typos())
	notes, _ := cluster.Check(cluster.DaemonSets()...) // Snapshot returns the same error
	for _, note := range append(notes, cluster.Notes()...) {
		tb.Logf("plantest: %v: %s", paths, note)
	}
	return cluster
}

func snapshotOf(tb testing.TB, cluster *dump.Cluster, name string) daemonset.Snapshot {
	tb.Helper()
	s, err := cluster.Snapshot(name)
	must(tb, err)
	rememberObjects(s.Objects)
	if s.Now.IsZero() {
		s.Now = Now()
	}
	ds := s.Objects.DaemonSet // no other caller has this Cluster, so its objects can change
	for _, pod := range s.Objects.Pods {
		addUIDs(&pod.ObjectMeta, "pod-", ds)
	}
	for _, revision := range s.Objects.Revisions {
		addUIDs(&revision.ObjectMeta, "revision-", ds)
	}
	ds.UID = uidOf(ds)
	s.Objects.OtherPods = cluster.ObjectsOf(ds).OtherPods
	return s
}

func uidOf(ds *appsv1.DaemonSet) types.UID {
	return cmp.Or(ds.UID, types.UID("set-"+ds.Namespace+"/"+ds.Name))
}

func addUIDs(obj *metav1.ObjectMeta, prefix string, ds *appsv1.DaemonSet) {
	obj.UID = cmp.Or(obj.UID, types.UID(prefix+obj.Name))
	for i, owner := range obj.OwnerReferences {
		if (owner.UID == "" || ds.UID == "") && owner.Kind == "DaemonSet" && owner.Name == ds.Name {
			obj.OwnerReferences[i].UID = uidOf(ds)
		}
	}
}
