package daemonset_test

import (
	"fmt"
	"runtime"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/placement/fit"
)

// TestPlannerRevisions lets a revision appear, change and disappear. Each of these changes affects the plan.
func TestPlannerRevisions(t *testing.T) {
	states := benchPolicies()[0].states(t, 5)
	begins, recorded := states.begins, states.recorded
	own := recorded.Snapshot.Objects.Revisions[len(recorded.Snapshot.Objects.Revisions)-1]
	disown := func(r *appsv1.ControllerRevision) { r.OwnerReferences[0].UID = "other" }
	spoil := func(r *appsv1.ControllerRevision) { r.Data.Raw = []byte("{}") }
	tests := map[string]func(r *appsv1.ControllerRevision){
		"another owner has the name of the new revision": disown,
		"it also has another template":                   func(r *appsv1.ControllerRevision) { disown(r); spoil(r) },
		"an orphan":                                      func(r *appsv1.ControllerRevision) { r.OwnerReferences = nil },
		"an orphan with another name":                    func(r *appsv1.ControllerRevision) { r.Name, r.OwnerReferences = "left", nil },
		"other labels":                                   func(r *appsv1.ControllerRevision) { r.Name, r.Labels = "released", nil },
		"another number":                                 func(r *appsv1.ControllerRevision) { r.Revision += 5 },
		"other data":                                     spoil,
		"no record":                                      func(r *appsv1.ControllerRevision) { r.Annotations = nil },
		"an unreadable record":                           func(r *appsv1.ControllerRevision) { r.Annotations[daemonset.RecordAnnotation] = "" },
	}
	for name, change := range tests {
		t.Run(name, func(t *testing.T) {
			changed := own.DeepCopy()
			change(changed)
			p := newLoadedPlanner(t, begins)
			samePlan := func() daemonset.Plan { return requireSamePlan(t, p, begins.Options) }
			before := samePlan()
			p.PutRevision(changed)
			assert.NotEqual(t, before, samePlan())
			p.PutRevision(own)
			samePlan()
			p.PutRevision(changed.DeepCopy())
			samePlan()
			p.RemoveRevision(kube.KeyOf(changed))
			samePlan()
		})
	}
}

// TestPlannerWritesNewestRevision checks that the next write of the record is based on the last version of the revision.
func TestPlannerWritesNewestRevision(t *testing.T) {
	c := benchPolicies()[0].states(t, 5).recorded
	p := newLoadedPlanner(t, c)
	for i, change := range revisionChanges(t, c.Snapshot)[1:] {
		for j := range 2 { // the second time, the record stays
			revision := change.versions[1].DeepCopy()
			revision.ResourceVersion, revision.Annotations["note"] = fmt.Sprint(i, j), fmt.Sprint(j)
			p.PutRevision(revision)
			plan := requireSamePlan(t, p, c.Options)
			require.Len(t, plan.Revisions, 1)
			assert.Equal(t, revision.ResourceVersion, plan.Revisions[0].Revision.ResourceVersion)
		}
	}
}

func requireSamePlan(t *testing.T, p *loadedPlanner, o daemonset.Options) daemonset.Plan {
	t.Helper()
	got, err := p.Plan(p.state)
	require.NoError(t, err)
	o.NoNodeReports = true
	want, err := daemonset.Compute(p.Snapshot(), o)
	require.NoError(t, err)
	require.Equal(t, want, got)
	return got
}

// TestPlannerMemoryOfExcludedNodes covers one of many DaemonSets that each select a pool.
func TestPlannerMemoryOfExcludedNodes(t *testing.T) {
	gen.SkipInSmallRun(t)
	t.Run("with kube-scheduler", func(t *testing.T) { checkMemoryOfExcludedNodes(t, daemonset.Options{}) })
	t.Run("without", func(t *testing.T) {
		checkMemoryOfExcludedNodes(t, daemonset.Options{Scheduling: &fit.Options{}})
	})
}

func checkMemoryOfExcludedNodes(t *testing.T, o daemonset.Options) {
	t.Helper()
	const nodes = 20_000
	c := clusterCase(nodes, rollingUpdate(intstr.FromInt32(1), intstr.FromInt32(0)), func(int) (string, bool) { return "", false })
	c.Snapshot.Objects.DaemonSet.Spec.Template.Spec.NodeSelector = map[string]string{"pool": "gpu"}
	before := heapSize()
	p := newLoadedPlanner(t, gen.Case{Snapshot: c.Snapshot, Options: o})
	for i := range 1_000 {
		p.PutNode(&corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: c.Snapshot.Objects.Nodes[i].Name}})
	}
	assert.LessOrEqual(t, (heapSize()-before)/nodes, 120.0, "bytes per node")

	p.PutNode(plantest.Node("node-00007", plantest.Label("pool", "gpu"), plantest.Capacity("pods", "110")))
	assert.Len(t, requireSamePlan(t, p, o).Creates, 1)
	runtime.KeepAlive(c)
}

// TestPlannerKeepsNodeThatAnotherPodExcludes frees a host port, which changes neither the node nor a pod of the DaemonSet.
func TestPlannerKeepsNodeThatAnotherPodExcludes(t *testing.T) {
	o, ds := daemonset.Options{Scheduling: &fit.Options{}}, plantest.DaemonSet("ops/agent", plantest.HostPort(80))
	other := plantest.Pod(plantest.DaemonSet("shop/web", plantest.HostPort(80)), "a")
	s := plantest.Snapshot(ds, plantest.Node("a", plantest.Capacity("pods", "110")))
	s.Objects.OtherPods = []*corev1.Pod{other}
	p := newLoadedPlanner(t, gen.Case{Snapshot: s, Options: o})
	assert.Empty(t, requireSamePlan(t, p, o).Creates)

	p.RemovePod(kube.KeyOf(other))
	assert.Len(t, requireSamePlan(t, p, o).Creates, 1)
}
