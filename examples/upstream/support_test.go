package upstream_test

import (
	"context"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/placement/fit"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/version"
	"k8s.io/component-helpers/nodedeclaredfeatures"
	"k8s.io/component-helpers/nodedeclaredfeatures/features"
	"k8s.io/kubernetes/pkg/kubelet/lifecycle"
	"k8s.io/kubernetes/pkg/scheduler/framework"

	"github.com/daemonplan/daemonplan/examples/upstream"
)

const (
	supportPairs = 5000
	gpu          = "example.com/gpu"
	implicitGPU  = resourcev1.ResourceDeviceClassPrefix + "gpu"
)

// emptyPair returns a pod without needs, and a node with room for it.
func emptyPair() (*corev1.Pod, *corev1.Node) {
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: "agent", UID: "agent"}}
	pod.Spec.InitContainers, pod.Spec.Containers = []corev1.Container{{Name: "i"}}, []corev1.Container{{Name: "c"}}
	node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "n", Labels: map[string]string{}}}
	node.Status.Allocatable = corev1.ResourceList{"pods": amountOf("10")}
	node.Status.NodeInfo = corev1.NodeSystemInfo{KubeletVersion: "v1.37.2", OperatingSystem: runtime.GOOS}
	return pod, node
}

func (g generator) anyContainer(pod *corev1.Pod) *corev1.Container {
	return choose(g, &pod.Spec.InitContainers[0], &pod.Spec.Containers[0])
}

// filterNames returns the findings in the form of Filters.Evaluate.
func filterNames(r placement.Result) []string {
	var names []string
	for _, f := range r.Findings {
		names = append(names, upstream.FilterName(f))
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func requireCases(t *testing.T, count map[string]int, cases ...string) {
	t.Helper()
	for _, name := range cases {
		assert.Greater(t, count[name], supportPairs/200, "%q is too rare", name)
	}
	t.Log(count)
}

// kubeletAdmits runs the general admission of a kubelet on this machine.
func kubeletAdmits(ctx context.Context, pod *corev1.Pod, node *corev1.Node) lifecycle.PodAdmitResult {
	return lifecycle.NewPredicateAdmitHandler(
		func(context.Context, bool) (*corev1.Node, error) { return node.DeepCopy(), nil },
		lifecycle.NewAdmissionFailureHandlerStub(),
		func(*framework.NodeInfo, *lifecycle.PodAdmitAttributes) error { return nil },
	).Admit(ctx, &lifecycle.PodAdmitAttributes{Pod: pod})
}

func TestFitSystemLikeStockKubelet(t *testing.T) {
	g, count := generator{rand.New(rand.NewPCG(1, 37))}, map[string]int{}
	fields := map[string]string{lifecycle.PodOSNotSupported: "spec.os", lifecycle.PodOSSelectorNodeLabelDoesNotMatch: "metadata.labels"}
	for range supportPairs {
		pod, node := emptyPair()
		if g.oneIn(2) {
			pod.Spec.OS = &corev1.PodOS{Name: choose(g, corev1.Linux, corev1.Windows, corev1.OSName(runtime.GOOS))}
		}
		if g.oneIn(3) {
			pod.Labels = map[string]string{corev1.LabelOSStable: choose(g, runtime.GOOS, "windows", "Linux", "")}
		}
		node.Labels[corev1.LabelOSStable] = runtime.GOOS
		if g.oneIn(3) {
			node.Labels[corev1.LabelOSStable] = choose(g, "windows", "plan9")
			count["wrong label"]++
		} else if g.oneIn(2) {
			node.Status.NodeInfo.OperatingSystem = ""
			count["only label"]++
		}
		want := kubeletAdmits(t.Context(), pod, node)
		got := fit.NewMatcher(&pod.Spec, fit.Options{PodLabels: pod.Labels}).Evaluate(node, nil)
		require.Equal(t, want.Admit, got.Decision == placement.Run, "%s\n%s\n%s", got, asJSON(pod), asJSON(node))
		if !want.Admit {
			require.Equal(t, placement.OSMismatch, got.Findings[0].Code)
			require.Equal(t, fields[want.Reason], got.Findings[0].Field)
		}
		count[want.Reason]++
	}
	requireCases(t, count, "", "wrong label", "only label", lifecycle.PodOSNotSupported, lifecycle.PodOSSelectorNodeLabelDoesNotMatch)
}

// featurePair returns a pod that can need features, and a node that declares some.
func (g generator) featurePair() (*corev1.Pod, *corev1.Node) {
	pod, node := emptyPair()
	if g.oneIn(2) {
		action := choose(g, corev1.ContainerRestartRuleActionRestart, corev1.ContainerRestartRuleActionRestartAllContainers)
		g.anyContainer(pod).RestartPolicyRules = []corev1.ContainerRestartRule{{Action: corev1.ContainerRestartRuleActionRestart}, {Action: action}}
	}
	if g.oneIn(2) {
		g.anyContainer(pod).VolumeMounts = []corev1.VolumeMount{{}, {BindMountOptions: choose(g, nil, []string{}, []string{"noexec"})}}
	}
	pod.Spec.HostNetwork, pod.Spec.HostUsers = g.oneIn(2), choose(g, nil, new(true), new(false))
	if g.oneIn(4) {
		node.Status.NodeInfo.KubeletVersion = "v1.35.0"
		return pod, node
	}
	for _, f := range features.AllFeatures {
		if g.oneIn(2) {
			node.Status.DeclaredFeatures = append(node.Status.DeclaredFeatures, f.Name())
		}
	}
	slices.Sort(node.Status.DeclaredFeatures)
	return pod, node
}

func TestFitFeaturesLikeStockSchedulerAndKubelet(t *testing.T) {
	require.Len(t, features.AllFeatures, 9, "if pods can need a new feature, add it to package fit and to featurePair")
	for _, f := range features.AllFeatures {
		require.Nil(t, f.MaxVersion(), "newer nodes do not declare %s, so package fit must compare versions", f.Name())
	}
	scheduler, err := upstream.NewFilters(t.Context())
	require.NoError(t, err)
	g, count, known := generator{rand.New(rand.NewPCG(2, 37))}, map[string]int{}, nodedeclaredfeatures.DefaultFramework
	for range supportPairs {
		pod, node := g.featurePair()
		want, err := scheduler.Evaluate(t.Context(), upstream.Input{Pod: pod, Node: node})
		require.NoError(t, err)
		got := fit.NewMatcher(&pod.Spec, fit.Options{}).Evaluate(node, nil)
		require.Equal(t, want, filterNames(got), "%s\n%s", asJSON(pod), asJSON(node))

		kubelet := lifecycle.NewDeclaredFeaturesAdmitHandler(known, known.TryMap(node.Status.DeclaredFeatures), version.MustParse("1.37.2"))
		admission := kubelet.Admit(t.Context(), &lifecycle.PodAdmitAttributes{Pod: pod})
		require.Equal(t, admission.Admit, got.Decision == placement.Run)
		for _, f := range features.AllFeatures {
			missing := strings.Contains(admission.Message, f.Name())
			require.Equal(t, missing, strings.Contains(got.String(), f.Name()), "%s: %s", admission.Message, got)
			if missing {
				count[f.Name()]++
			}
		}
		_, bare := emptyPair()
		switch {
		case !admission.Admit && len(node.Status.DeclaredFeatures) == 0:
			count["declares nothing"]++
		case admission.Admit && fit.NewMatcher(&pod.Spec, fit.Options{}).Decide(bare, nil) != placement.Run:
			count["declares all"]++
		}
	}
	requireCases(t, count, "declares nothing", "declares all",
		"RestartAllContainersOnContainerExits", "UserNamespacesHostNetworkSupport", "VolumeBindMountOptions")
}

// deviceInput returns pods that request one kind of device. A device plugin or a class can supply it.
func (g generator) deviceInput() (upstream.Input, corev1.ResourceName) {
	name := choose[corev1.ResourceName](g, gpu, gpu, gpu, corev1.ResourceName(implicitGPU), "a.kubernetes.io/gpu")
	pod, node := emptyPair()
	g.anyContainer(pod).Resources.Limits = corev1.ResourceList{name: amountOf(choose(g, "0", "1", "2"))}
	if g.oneIn(2) {
		node.Status.Allocatable[name] = amountOf(choose(g, "0", "1", "2"))
	}
	in := upstream.Input{Pod: pod, Node: node, DeviceClasses: []*resourcev1.DeviceClass{}}
	if !g.oneIn(4) {
		in.DeviceClasses = append(in.DeviceClasses, &resourcev1.DeviceClass{
			ObjectMeta: metav1.ObjectMeta{Name: choose(g, "gpu", "other")},
			Spec:       resourcev1.DeviceClassSpec{ExtendedResourceName: choose(g, nil, new(gpu), new(gpu), new("example.com/other"))},
		})
	}
	if g.oneIn(2) {
		other, _ := emptyPair()
		other.Name, other.UID, other.Status.Phase = "other", "other", corev1.PodRunning
		other.Spec.Containers[0].Resources.Limits = corev1.ResourceList{name: amountOf("1")}
		other.Status.ExtendedResourceClaimStatus = choose(g, nil, &corev1.PodExtendedResourceClaimStatus{
			ResourceClaimName: "claim", RequestMappings: []corev1.ContainerExtendedResourceRequest{{ContainerName: "c", ResourceName: string(name)}},
		})
		in.OtherPods = append(in.OtherPods, other)
	}
	return in, name
}

// With the classes, fit agrees with the scheduler. Without them, the answer is unknown exactly if a class can change it.
func TestFitDevicesLikeStockScheduler(t *testing.T) {
	scheduler, err := upstream.NewFilters(t.Context())
	require.NoError(t, err)
	stock := func(in upstream.Input, classes ...*resourcev1.DeviceClass) []string {
		in.DeviceClasses = classes
		reasons, err := scheduler.Evaluate(t.Context(), in)
		require.NoError(t, err)
		return reasons
	}
	supplier := &resourcev1.DeviceClass{ObjectMeta: metav1.ObjectMeta{Name: "gpu"}, Spec: resourcev1.DeviceClassSpec{ExtendedResourceName: new(gpu)}}
	g, count := generator{rand.New(rand.NewPCG(3, 37))}, map[string]int{}
	for range supportPairs {
		in, name := g.deviceInput()
		ours := func(classes []*resourcev1.DeviceClass) []string {
			return filterNames(fit.NewMatcher(&in.Pod.Spec, fit.Options{DeviceClasses: classes}).Evaluate(in.Node, fit.NewOccupancy(in.OtherPods...)))
		}
		want, without := stock(in, in.DeviceClasses...), stock(in)
		require.Equal(t, want, ours(in.DeviceClasses), asJSON(in))
		if slices.Equal(without, stock(in, supplier)) {
			require.Equal(t, want, ours(nil), asJSON(in))
		} else {
			require.Equal(t, []string{string(placement.FitUnknown)}, ours(nil), asJSON(in))
			count["unknown"]++
		}
		listed, found := in.Node.Status.Allocatable[name]
		alone := upstream.Input{Pod: in.Pod, Node: in.Node}
		switch {
		case len(want) < len(without) && found:
			count["class beside a zero"]++
		case len(want) < len(without):
			count[string(name)]++
		case len(want) > 0 && len(stock(alone)) == 0 && in.OtherPods[0].Status.ExtendedResourceClaimStatus != nil:
			count["a claim counts against the plugin"]++
		case len(want) > 0 && !listed.IsZero():
			count["too few"]++
		case len(want) > 0:
			count["no class"]++
		}
	}
	requireCases(t, count, "unknown", gpu, implicitGPU, "class beside a zero", "a claim counts against the plugin", "too few", "no class")
}

// This is why an unknown device gives Suspend, and why Options.Scheduling uses no device classes.
func TestFitWaitsBecauseStockKubeletAdmitsWithoutDevice(t *testing.T) {
	pod, node := emptyPair()
	pod.Spec.Containers[0].Resources.Requests = corev1.ResourceList{gpu: amountOf("1")}
	assert.True(t, kubeletAdmits(t.Context(), pod, node).Admit)
	assert.Equal(t, placement.Suspend, fit.NewMatcher(&pod.Spec, fit.Options{}).Decide(node, nil))
}
