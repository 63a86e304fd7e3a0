package daemonset_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/internal/ptr"
	"github.com/daemonplan/daemonplan/placement"
)

func isUpdated(ds *appsv1.DaemonSet, revisions []*appsv1.ControllerRevision, node *corev1.Node, pod *corev1.Pod) (bool, error) {
	plan, err := daemonset.Compute(daemonset.Snapshot{Now: time.Unix(1, 0), Objects: daemonset.Objects{ // any time will do
		DaemonSet: ds, Revisions: revisions, Nodes: []*corev1.Node{node}, Pods: []*corev1.Pod{pod},
	}}, daemonset.Options{})
	report, _ := plan.Node(node.Name)
	return len(report.Pods) == 1 && report.Pods[0].Updated, err
}

// TestIsUpdated asks about pods that kube-controller-manager made. The comment in the file says how.
func TestIsUpdated(t *testing.T) {
	type objects = daemonset.Objects
	eachPod := func(change func(*corev1.Pod)) func(*objects) {
		return func(o *objects) {
			for _, pod := range o.Pods {
				change(pod)
			}
		}
	}
	for _, tt := range []struct {
		name, why string
		give      func(*objects)
		want      []string // the nodes with an updated pod
	}{
		{
			"after an upgrade", "the pod on a has an old generation, and the hash of an equal revision",
			func(*objects) {},
			[]string{"a", "c", "d"},
		},
		{
			"without generations", "the hashes of both versions suffice",
			eachPod(func(p *corev1.Pod) { delete(p.Labels, "pod-template-generation") }),
			[]string{"a", "c", "d"},
		},
		{
			"without revisions", "the computed hash matches no pod, so only the generation counts",
			func(o *objects) { o.Revisions = nil },
			[]string{"c", "d"},
		},
		{
			"after a collision", "existing revisions keep their hashes",
			func(o *objects) { o.DaemonSet.Status.CollisionCount = ptr.To[int32](1) },
			[]string{"a", "c", "d"},
		},
		{
			"earlier template", "its revision is current again, although it has the lowest number",
			releaseImage("registry.example/agent:v2"),
			[]string{"b"},
		},
		{"new template", "it has no revision yet, so the newest one is outdated", releaseImage("registry.example/agent:v3"), nil},
		{
			"ineligible nodes", "the answer does not depend on placement",
			func(o *objects) {
				for _, node := range o.Nodes {
					plantest.Taint("retired:NoExecute")(node)
				}
			},
			[]string{"a", "c", "d"},
		},
		{"terminating", "the pods still run", eachPod(plantest.Terminating()), []string{"a", "c", "d"}},
		{
			"finished and terminating", "a plan ignores such pods",
			eachPod(func(p *corev1.Pod) { plantest.Failed()(p); plantest.Terminating()(p) }), nil,
		},
		{"other owner", "equal labels do not suffice", eachPod(plantest.OwnedBy("apps/v1", "DaemonSet", "other")), nil},
		{
			"deleted DaemonSet", "a plan reads no pods",
			func(o *objects) { o.DaemonSet.DeletionTimestamp = &metav1.Time{Time: plantest.Now()} }, nil,
		},
	} {
		t.Run(tt.name, func(t *testing.T) {
			o := plantest.Load(t, "testdata/upgraded-cluster.yaml").Objects
			tt.give(&o)
			var got []string
			for _, node := range o.Nodes {
				for _, pod := range o.Pods {
					updated, err := isUpdated(o.DaemonSet, o.Revisions, node, pod)
					require.NoError(t, err)
					if updated {
						target, _ := placement.TargetNode(pod)
						got = append(got, target)
					}
				}
			}
			slices.Sort(got)
			require.Equal(t, tt.want, got, tt.why)
		})
	}
}

// releaseImage changes the template, and raises its generation as an API server does.
func releaseImage(image string) func(*daemonset.Objects) {
	return func(o *daemonset.Objects) {
		plantest.Image(image)(o.DaemonSet)
		o.DaemonSet.Annotations[appsv1.DeprecatedTemplateGeneration] = "4"
	}
}
