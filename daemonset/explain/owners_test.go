package explain_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/explain"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/simulate"
	"github.com/daemonplan/daemonplan/daemonset/status"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/daemonset/summary"
	"github.com/daemonplan/daemonplan/placement"
)

func firstFinding(t *testing.T, spec *corev1.PodSpec, node *corev1.Node) explain.Finding {
	t.Helper()
	findings := placement.NewMatcher(spec, placement.Options{}).Evaluate(node).Findings
	require.NotEmpty(t, findings)
	return explain.OfFinding(findings[0], spec, node)
}

func TestOwnerOfATaint(t *testing.T) {
	const program, person, toleration = "^A program probably removes", "^Removing the taint admits other pods, so ask its owner", "add a toleration"
	for key, want := range map[string]string{
		"node.cloudprovider.kubernetes.io/uninitialized":        "^The cloud controller manager removes.*" + toleration,
		"node.cilium.io/agent-not-ready":                        program,
		"ebs.csi.aws.com/agent-not-ready":                       program,
		"karpenter.sh/unregistered":                             program,
		"node.cluster.x-k8s.io/uninitialized":                   program,
		"readiness.k8s.io/network":                              program,
		"ignore-taint.cluster-autoscaler.kubernetes.io/ok":      program,
		"ToBeDeletedByClusterAutoscaler":                        "^The node is being removed[^:]*$",
		"karpenter.sh/disrupted":                                "^The node is being removed[^:]*$",
		"aws-node-termination-handler/spot-itn":                 "^The node is being removed[^:]*$",
		corev1.TaintNodeOutOfService:                            "^The node is marked as shut down[^:]*$",
		"virtual-kubelet.io/provider":                           "^Leave this as it is[^:]*$",
		"node-role.kubernetes.io/control-plane":                 "^Do not remove.*" + toleration,
		"example.com/already-taken":                             person + ".*" + toleration,
		"example.com/tls-termination":                           person,
		"aws-node-termination-handler/rebalance-recommendation": person,
		"dedicated": person,
	} {
		f := firstFinding(t, &corev1.PodSpec{}, plantest.Node("a", plantest.Taint(key+":NoSchedule")))
		assert.Regexp(t, want, f.Remedy, key)
		assert.NotNil(t, f.Toleration, "the field stays for scripts: %s", key)
	}
}

func TestOwnerOfALabel(t *testing.T) {
	const fixed, program, own = "^Do not change", "^A program probably owns.*change the node selector", "If it is your own, set"
	for label, want := range map[string]string{
		"kubernetes.io/os=windows":                  fixed,
		"beta.kubernetes.io/arch=arm64":             fixed,
		"topology.kubernetes.io/zone=b":             fixed,
		"node.kubernetes.io/instance-type=small":    fixed,
		"node-role.kubernetes.io/control-plane=":    fixed,
		"example.com/driver=paused-for-upgrade":     "^An operator has probably paused[^:]* its pause.$",
		"feature.node.kubernetes.io/pci-10de=false": program,
		"cloud.google.com/gke-nodepool=pool":        program,
		"type=web":                                  own,
		"example.com/compute-type=web":              own,
		"eks.amazonaws.com/compute-type=auto":       fixed,
		"role=web":                                  own,
		"example.com/instance-type=big":             own,
		"node-role.kubernetes.io/storage=":          own,
	} {
		key, value, _ := strings.Cut(label, "=")
		f := firstFinding(t, &corev1.PodSpec{NodeSelector: map[string]string{key: "wanted"}}, plantest.Node("a", plantest.Label(key, value)))
		assert.Regexp(t, want, f.Remedy, label)
		assert.Equal(t, want == own, strings.Contains(f.Remedy, "set the node label"), label)
		assert.Equal(t, want == fixed, f.Label == nil, label)
	}
}

func TestLabelThatNoProgramSets(t *testing.T) {
	const feature = "feature.node.kubernetes.io/usb"
	const install, check = "^No node has.*Install or repair it, or set the node label .* to yes by hand", "check that program instead"
	for _, tt := range []struct{ selected, onOtherNode, want string }{
		{feature, "pool", install},
		{feature, "nvidia.com/gpu.present", install},
		{feature, feature, check},
		{feature, "feature.node.kubernetes.io/cpu", check},
		{"nvidia.com/gpu.present", feature, install},
		{"karpenter.sh/nodepool", "pool", install},
		{corev1.LabelTopologyZone, "pool", "label each node with its true location"},
		{corev1.LabelTopologyZone, corev1.LabelTopologyRegion, "^Do not change"},
	} {
		ds := plantest.DaemonSet("demo/agent", plantest.Select(tt.selected, "yes"))
		s := plantest.Snapshot(ds, ds, plantest.Node("a"), plantest.Node("b", plantest.Label(tt.onOtherNode, "yes")))
		assert.Regexp(t, tt.want, explain.Nodes(s, plantest.Compute(t, s))[0].Findings[0].Remedy, tt)
		added, err := explain.AddedNode(s, daemonset.Options{}, plantest.Node("c"))
		require.NoError(t, err)
		assert.Regexp(t, tt.want, added.Findings[0].Remedy, tt)
	}
	alone := firstFinding(t, &corev1.PodSpec{NodeSelector: map[string]string{feature: "yes"}}, plantest.Node("a"))
	assert.Contains(t, alone.Remedy, "If it is installed, check it. Otherwise install it, or set", "one node says nothing about the others")
}

// texts returns the outputs of explain and of the summary of the status.
func texts(t *testing.T, s daemonset.Snapshot) []string {
	t.Helper()
	plan, err := steer.Preview(s, daemonset.Options{})
	require.NoError(t, err)
	progress := summary.Progress(status.FromPlan(s, plan, status.Options{}), summary.Options{})
	return []string{explain.DescribeCauses(explain.Grouped(explain.Nodes(s, plan)), 5), strings.Join(strings.Fields(progress), " ")}
}

func TestOperatorDeletesInEachText(t *testing.T) {
	old, ds := plantest.DaemonSet("demo/agent"), plantest.DaemonSet("demo/agent", plantest.OnDelete(), plantest.Image("v2"))
	ds.Status.ObservedGeneration = 1
	for _, text := range texts(t, plantest.Snapshot(ds, old, plantest.Node("a"), plantest.Pod(old, "a"))) {
		assert.Regexp(t, "delete the .*one (node )?at a time", text)
	}
	ds.OwnerReferences = []metav1.OwnerReference{{APIVersion: "example.com/v1", Kind: "Driver", Name: "gpus"}}
	for _, text := range texts(t, plantest.Snapshot(ds, old, plantest.Node("a"), plantest.Pod(old, "a"))) {
		assert.Contains(t, text, "Driver gpus owns this DaemonSet, so an operator probably deletes")
		assert.NotContains(t, text, "delete the")
	}
}

func TestEachFaultOnceWithItsDuration(t *testing.T) {
	ds := plantest.DaemonSet("demo/agent")
	s := plantest.Snapshot(ds, ds)
	for i, message := range []string{"denied", "denied", "no space left on device"} {
		name := string(rune('a' + i))
		pod := plantest.Pod(ds, "node-"+name, plantest.NotReady())
		pod.Status.Conditions[0].LastTransitionTime = metav1.NewTime(plantest.Now().Add(-47*time.Minute - time.Second))
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{
			{Name: "main", State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ErrImagePull", Message: message}}},
		}
		s.Objects.Nodes, s.Objects.Pods = append(s.Objects.Nodes, plantest.Node("node-"+name)), append(s.Objects.Pods, pod)
	}
	for _, text := range texts(t, s) {
		assert.Equal(t, 1, strings.Count(text, "denied"), text)
		assert.Regexp(t, "(?s)2 nodes.*for 47m.*denied.*node-c.*Free disk space", text)
	}
}

func TestNoEligibleNodeIsNotCalledComplete(t *testing.T) {
	ds := plantest.DaemonSet("demo/agent", plantest.Select("gpu", "yes"))
	ds.Status.ObservedGeneration = 1
	for _, s := range []daemonset.Snapshot{plantest.Snapshot(ds, ds, plantest.Node("a")), plantest.Snapshot(ds, ds)} {
		r, err := status.FromSnapshot(s, status.Options{})
		require.NoError(t, err)
		assert.Equal(t, status.Complete, r.Phase)
		result, err := simulate.Run(t.Context(), s, simulate.Options{})
		require.NoError(t, err)
		assert.Regexp(t, "^outcome +NoEligibleNodes", simulate.Summary(result))
		assert.Regexp(t, "^NoEligibleNodes", status.DescribeCauses(r, 1))
		assert.NotContains(t, summary.Progress(r, summary.Options{})+summary.Table([]status.Report{r}, summary.Options{}), "Complete")
	}
}
