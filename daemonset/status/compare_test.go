package status_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/status"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
)

// group is a number of equal nodes. Its steps change the objects of one node.
type group struct {
	nodes int
	steps []step
}

func nodes(n int, steps ...step) group { return group{n, steps} }

// cluster returns nodes with a ready pod that tolerates all taints, before the steps.
func cluster(tb testing.TB, groups ...group) daemonset.Snapshot {
	tb.Helper()
	ds := plantest.DaemonSet("demo/agent")
	ds.Spec.Template.Spec.Tolerations = []corev1.Toleration{{Operator: corev1.TolerationOpExists}}
	return clusterOf(ds, groups...)
}

// clusterOf is like cluster, for any DaemonSet.
func clusterOf(ds *appsv1.DaemonSet, groups ...group) daemonset.Snapshot {
	s, count := plantest.Snapshot(ds, ds), 0
	for _, g := range groups {
		for range g.nodes {
			name := fmt.Sprintf("n%04d", count)
			count++
			node, pod := plantest.Node(name, plantest.Label(corev1.LabelOSStable, "linux")), plantest.Pod(ds, name)
			node.CreationTimestamp, pod.CreationTimestamp = ago(100*time.Hour), ago(time.Hour)
			node.Status.NodeInfo = corev1.NodeSystemInfo{Architecture: "amd64", KernelVersion: "6.1", KubeletVersion: "v1.36.0", ContainerRuntimeVersion: "cri-o://1"}
			one := daemonset.Objects{DaemonSet: s.Objects.DaemonSet, Nodes: []*corev1.Node{node}, Pods: []*corev1.Pod{pod}}
			for _, change := range g.steps {
				change(&one)
			}
			o := &s.Objects
			o.Nodes, o.Pods, o.OtherPods = append(o.Nodes, one.Nodes...), append(o.Pods, one.Pods...), append(o.OtherPods, one.OtherPods...)
			o.Events = append(o.Events, one.Events...)
		}
	}
	return s
}

func label(key, value string) step {
	return func(o *daemonset.Objects) { o.Nodes[0].Labels[key] = value }
}

func tainted(taint string) step {
	return func(o *daemonset.Objects) { plantest.Taint(taint)(o.Nodes[0]) }
}

func arm(o *daemonset.Objects)        { o.Nodes[0].Status.NodeInfo.Architecture = "arm64" }
func newKernel(o *daemonset.Objects)  { o.Nodes[0].Status.NodeInfo.KernelVersion = "6.8" }
func newKubelet(o *daemonset.Objects) { o.Nodes[0].Status.NodeInfo.KubeletVersion = "v1.37.0" }
func newRuntime(o *daemonset.Objects) {
	o.Nodes[0].Status.NodeInfo.ContainerRuntimeVersion = "cri-o://2"
}

func waits(reason string) step {
	return func(o *daemonset.Objects) {
		o.Pods[0].Status = corev1.PodStatus{Phase: corev1.PodRunning, ContainerStatuses: []corev1.ContainerStatus{
			{Name: "main", State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason}}},
		}}
	}
}

func outOfMemory(o *daemonset.Objects) {
	waits("CrashLoopBackOff")(o)
	o.Pods[0].Status.ContainerStatuses[0].LastTerminationState.Terminated = &corev1.ContainerStateTerminated{Reason: "OOMKilled", ExitCode: 137}
}

func refusedFor(message string) step {
	return func(o *daemonset.Objects) {
		pod := o.Pods[0]
		pod.Spec.NodeName, pod.Spec.Affinity = "", pinnedTo(pod.Spec.NodeName)
		pod.Status = corev1.PodStatus{Phase: corev1.PodPending, Conditions: []corev1.PodCondition{
			{Type: corev1.PodScheduled, Status: "False", Reason: "Unschedulable", Message: message},
		}}
	}
}

func largeRequest(o *daemonset.Objects) {
	o.Pods[0].Spec.Containers = []corev1.Container{{Name: "main", Resources: corev1.ResourceRequirements{
		Requests: corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("2Gi")},
	}}}
}

func port(number int32) []corev1.Container {
	return []corev1.Container{{Name: "main", Ports: []corev1.ContainerPort{{ContainerPort: number, HostPort: number}}}}
}

// besidePort gives the pod the host port 9100, and adds a pod of another namespace.
func besidePort(number int32, phase corev1.PodPhase) step {
	return func(o *daemonset.Objects) {
		other := &corev1.Pod{Spec: corev1.PodSpec{NodeName: o.Nodes[0].Name, Containers: port(number)}, Status: corev1.PodStatus{Phase: phase}}
		other.Namespace, other.Name = "metrics", "exporter-"+o.Nodes[0].Name
		o.Pods[0].Spec.Containers, o.OtherPods = port(9100), append(o.OtherPods, other)
	}
}

func besideOldPod(o *daemonset.Objects) {
	old := plantest.Pod(o.DaemonSet, o.Nodes[0].Name, plantest.Named("old"))
	old.Labels = map[string]string{"app": "agent", appsv1.ControllerRevisionHashLabelKey: "old"}
	old.Spec.Containers, o.Pods[0].Spec.Containers = port(9100), port(9100)
	o.Pods = append(o.Pods, old)
}

func oldRevision(o *daemonset.Objects) {
	outdated(o)
	delete(o.Pods[0].Labels, "pod-template-generation")
}

func TestComparison(t *testing.T) {
	crash, pull := waits("CrashLoopBackOff"), waits("ImagePullBackOff")
	windows, zone := label(corev1.LabelOSStable, "windows"), label(corev1.LabelTopologyZone, "b")
	full, noPort := refusedFor("1 Insufficient memory"), refusedFor("1 node(s) didn't have free ports")
	const exclude, apart, readLog = "^If the pod is not meant for these nodes", "^Start with what sets", "^Read why the container ended"
	for _, tt := range []struct {
		name           string
		give           []group
		evidence, next string // patterns for the problem of the first node
	}{
		{"system", []group{nodes(4, windows, newKernel, pull), nodes(20)}, "^fails on all 4 nodes with kubernetes.io/os=windows, works on all 20 other nodes$", "^Keep the pod off"},
		{"system with two causes", []group{nodes(1, windows, pull), nodes(1, windows, crash), nodes(2)}, "all 2 nodes with kubernetes.io/os=windows", "^Keep the pod off"},
		{"system beside a sick node", []group{nodes(1, windows, pull), nodes(1, crash), nodes(2)}, "only node with kubernetes.io/os=windows, works on 2 other", "^Keep the pod off"},
		{"system beside an equally sick node", []group{nodes(2, windows, crash), nodes(1, crash), nodes(20)}, "all 2 nodes with kubernetes.io/os=windows", "^Keep the pod off"},
		{"one node of an architecture", []group{nodes(1, arm, crash), nodes(1)}, "only node with kubernetes.io/arch=arm64, works on 1 other node$", exclude + ".*kubectl logs"},
		{"taint", []group{nodes(2, tainted("virtual=yes:NoSchedule"), full), nodes(2)}, "all 2 nodes with the taint virtual=yes:NoSchedule", exclude + ".*Otherwise request less.* to make room\\. See"},
		{"no taint", []group{nodes(6, crash), nodes(6, tainted("gpu:NoSchedule"))}, "all 6 nodes with no taints", apart},
		{"pool", []group{nodes(4, label("karpenter.sh/nodepool", "spot"), crash), nodes(12)}, "all 4 nodes with karpenter.sh/nodepool=spot", apart + ".*kubectl logs"},
		{"zone", []group{nodes(3, zone, pull), nodes(6)}, "all 3 nodes with topology.kubernetes.io/zone=b", apart},
		{"kernel", []group{nodes(3, newKernel, crash), nodes(1, crash), nodes(30)}, "all 3 nodes with the kernel 6.8, works on 30 other", apart},
		{"node image", []group{nodes(4, newKubelet, newRuntime, crash), nodes(8)}, "the runtime cri-o://2 and the kubelet v1.37.0", apart},
		{"in an update", []group{nodes(1, arm, crash), nodes(2), nodes(3, arm, oldRevision)}, `only compared node with \S+arm64, works on 2 other nodes \(not compared: 3 nodes`, "^An older revision works.*kubectl logs"},
		{"update without the platform", []group{nodes(1, arm, pull, func(o *daemonset.Objects) {
			o.Pods[0].Status.ContainerStatuses[0].State.Waiting.Message = "no match for platform in manifest"
		}), nodes(2), nodes(3, arm, oldRevision)}, "arm64", `^An older revision works.*Build it for that platform\.$`},
		{"new kind of node in an update", []group{nodes(1, arm, crash), nodes(2), nodes(3, oldRevision)}, "arm64", exclude},
		{"two architectures", []group{nodes(2, arm, crash), nodes(1, crash, func(o *daemonset.Objects) { o.Nodes[0].Status.NodeInfo.Architecture = "s390x" }), nodes(6)}, "arm64", exclude},
		{"outdated pods", []group{nodes(2, arm, oldRevision, crash), nodes(2, oldRevision)}, "all 2 nodes with kubernetes.io/arch=arm64", exclude},
		{"better advice stays", []group{nodes(2, arm, outOfMemory), nodes(2)}, "arm64", "^Raise the memory limit"},
		{"better advice stays on Windows", []group{nodes(2, windows, outOfMemory), nodes(2)}, "windows", "^Raise the memory limit"},

		{"full disk", []group{nodes(1, pull, func(o *daemonset.Objects) {
			o.Pods[0].Status.ContainerStatuses[0].State.Waiting.Message = "write /x: no space left on device"
		}), nodes(2)}, "^$", "^Free disk space on the node"},
		{"works on one such node", []group{nodes(5, arm, crash), nodes(1, arm), nodes(20)}, "^$", readLog},
		{"works nowhere", []group{nodes(2, arm, crash), nodes(2, crash)}, "^$", readLog},
		{"only an older pod works", []group{nodes(1, arm, crash), nodes(5, oldRevision)}, "^$", readLog},
		{"one node with its own kernel", []group{nodes(1, newKernel, crash), nodes(300)}, "^$", readLog},
		{"two nodes of a small zone", []group{nodes(2, zone, crash), nodes(6)}, "^$", readLog},
		{"one of many failing nodes", []group{nodes(1, arm, crash), nodes(5, crash), nodes(6)}, "^$", readLog},
		{"cordoned node", []group{nodes(1, tainted(corev1.TaintNodeUnschedulable+":NoSchedule"), crash), nodes(9)}, "^$", readLog},
		{"all others are cordoned", []group{nodes(6, crash), nodes(6, tainted(corev1.TaintNodeUnschedulable+":NoSchedule"))}, "^$", readLog},
		{"node before a reboot", []group{nodes(1, tainted("weave.works/kured-node-reboot:NoSchedule"), crash), nodes(9)}, "^$", readLog},
		{"taint that the pod would remove", []group{nodes(1, tainted("cni.example/agent-not-ready:NoSchedule"), crash), nodes(9)}, "^$", readLog},
		{"normal start", []group{nodes(2, arm, pending, young), nodes(2)}, "^$", "^$"},

		{"raised request", []group{nodes(1, largeRequest, full)}, "^the pod requests 2Gi of memory, but its template requests 0$", "^Admission has raised"},
		{"slightly raised request", []group{nodes(1, largeRequest, full, func(o *daemonset.Objects) {
			plantest.Request(corev1.ResourceMemory, "2000Mi")(o.DaemonSet)
			o.DaemonSet.Annotations = map[string]string{appsv1.DeprecatedTemplateGeneration: "7"} // so that the pod stays updated
			o.Pods[0].Labels["pod-template-generation"] = "7"
		})}, "2Gi of memory, but its template requests 2000Mi", "^Request less.* A higher priority helps too, but evicts"},
		{"another resource is missing", []group{nodes(1, largeRequest, refusedFor("1 Insufficient cpu"))}, "^$", "^Request less.* A higher priority helps too, but evicts"},
		{"request of an older template", []group{nodes(1, largeRequest, oldRevision, full)}, "^$", "^Request less.* A higher priority helps too, but evicts"},
		{"rejected for a raised request", []group{nodes(1, largeRequest, rejected, func(o *daemonset.Objects) { o.Pods[0].Status.Reason = "OutOfmemory" })}, "2Gi", "^Admission"},
		{"port holder", []group{nodes(1, besidePort(80, "Running"), besidePort(9100, "Running"), noPort)}, "9100/TCP is used by the pod metrics/exporter-n0000$", "^Give one of the two"},
		{"own port before the next rejection", []group{nodes(1, besidePort(80, "Running"), pending, func(o *daemonset.Objects) {
			for i := range 3 {
				warning(corev1.ObjectReference{Kind: "Pod", Name: fmt.Sprint("agent-bbbb", i)}, "NodePorts: taken", minute, minute)(o)
				o.Events[i].Source.Host = o.Nodes[0].Name
			}
		})}, "^$", "^Correct the pod template or the node"},
		{"port of an ended pod", []group{nodes(1, besidePort(9100, "Failed"), noPort)}, "^$", "^Use another host port"},
		{"port of another protocol", []group{nodes(1, besidePort(9100, "Running"), noPort, func(o *daemonset.Objects) { o.OtherPods[0].Spec.Containers[0].Ports[0].Protocol = "UDP" })}, "^$", "^Use another host port"},
		{"port of an init container", []group{nodes(1, besidePort(80, "Running"), noPort, func(o *daemonset.Objects) { o.OtherPods[0].Spec.InitContainers = port(9100) })}, "^$", "^Use another host port"},
		{"port on another node", []group{nodes(1, besidePort(80, "Running"), noPort), nodes(1, besidePort(9100, "Running"))}, "^$", "^Use another host port"},
		{"port of the old pod", []group{nodes(1, besideOldPod, noPort)}, "9100/TCP is used by the pod demo/old of the DaemonSet agent$", "free when that pod has terminated.$"},
		{"port of the old pod in a surge", []group{nodes(1, besideOldPod, noPort, surge)}, "the pod demo/old of the DaemonSet agent$", "instead.$"},
		{"unknown holder in a surge", []group{nodes(1, besideOldPod, noPort, surge, func(o *daemonset.Objects) { o.Pods[1].Spec.Containers = nil })}, "^$", "If the old pod"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := cluster(t, tt.give...)
			r, err := status.FromSnapshot(s, status.Options{})
			require.NoError(t, err)
			at := slices.IndexFunc(r.Problems, func(p status.Problem) bool { return p.Node == "n0000" })
			require.GreaterOrEqual(t, at, 0)
			assert.Regexp(t, tt.evidence, r.Problems[at].Evidence)
			assert.Regexp(t, tt.next, r.Problems[at].Next)

			slices.Reverse(s.Objects.Nodes)
			slices.Reverse(s.Objects.Pods)
			again, err := status.FromSnapshot(s, status.Options{})
			require.NoError(t, err)
			assert.Equal(t, r, again, "the order of the objects does not matter")
		})
	}
}

func TestHeadlineNamesTheDifference(t *testing.T) {
	r, err := status.FromSnapshot(cluster(t, nodes(2, arm, waits("CrashLoopBackOff")), nodes(3)), status.Options{})
	require.NoError(t, err)
	assert.Equal(t, "CrashLoop on 2 nodes; fails on all 2 nodes with kubernetes.io/arch=arm64, works on all 3 other nodes; 5 of 5 nodes updated, 3 available", r.Headline)
	assert.Equal(t, "CrashLoop on 2 nodes", r.MainCause)
}

// TestRandomFaultsHaveNoPattern breaks random nodes of clusters with pools, zones and versions. Each difference is a false alarm.
func TestRandomFaultsHaveNoPattern(t *testing.T) {
	gen.SkipInSmallRun(t)
	const clusters = 600
	random := rand.New(rand.NewPCG(1, 2)) //nolint:gosec // seeded on purpose
	alarms, tempting := 0, 0
	for range clusters {
		var groups []group
		size, sick, works := 4+random.IntN(30), 1+random.IntN(3), map[string]bool{}
		for i := range size {
			pool := fmt.Sprint(random.IntN(1 + size/3))
			g := nodes(1, label("agentpool", pool), label(corev1.LabelTopologyZone, fmt.Sprint(random.IntN(3))))
			if random.IntN(5) == 0 {
				g.steps = append(g.steps, newKernel)
			}
			if i >= size-sick {
				g.steps = append(g.steps, waits("CrashLoopBackOff"))
				if !works[pool] && i == size-1 {
					tempting++
				}
			} else {
				works[pool] = true
			}
			groups = append(groups, g)
		}
		r, err := status.FromSnapshot(cluster(t, groups...), status.Options{})
		require.NoError(t, err)
		if strings.Contains(status.DescribeCauses(r, -1), "fails on") {
			alarms++
		}
	}
	t.Logf("%d false alarms in %d clusters; in %d, the pod works on no node of the pool of the last sick node", alarms, clusters, tempting)
	assert.Greater(t, tempting, clusters/20)
	assert.LessOrEqual(t, alarms, clusters/100)
}

// BenchmarkComparison reports how much time the comparisons add to FromSnapshot, at 5,000 nodes with 20 labels.
func BenchmarkComparison(b *testing.B) {
	labeled := func(o *daemonset.Objects) {
		o.DaemonSet.Generation, o.DaemonSet.Status.ObservedGeneration = 50, 50
		o.Nodes[0].Status.NodeInfo.OperatingSystem = "linux"
		for i := range 17 {
			o.Nodes[0].Labels[fmt.Sprint("label-", i)] = "value"
		}
		o.Nodes[0].Labels["agentpool"], o.Nodes[0].Labels[corev1.LabelTopologyZone] = o.Nodes[0].Name[:3], o.Nodes[0].Name[4:]
	}
	crash, other := waits("CrashLoopBackOff"), label("agentpool", "other")
	for _, tt := range []struct {
		name string
		give []group
	}{
		{"healthy", []group{nodes(5000, labeled)}},
		{"just updated", []group{nodes(5000, labeled, young)}},
		{"50 sick", []group{nodes(50, labeled, crash), nodes(4950, labeled)}},
		{"one pool", []group{nodes(500, labeled, other, newKernel, crash), nodes(4500, labeled)}},
		{"half", []group{nodes(2500, labeled, other, arm, newKernel, crash), nodes(2500, labeled)}},
		{"500 ports", []group{nodes(500, labeled, besidePort(9100, "Running"), refusedFor("no free ports")), nodes(4500, labeled)}},
		{"500 requests", []group{nodes(500, labeled, largeRequest, refusedFor("Insufficient memory")), nodes(4500, labeled)}},
	} {
		s := cluster(b, tt.give...)
		compare := status.Comparisons(s, plantest.Compute(b, s))
		b.Run(tt.name, func(b *testing.B) {
			var whole, part time.Duration
			for b.Loop() {
				start := b.Elapsed()
				_, err := status.FromSnapshot(s, status.Options{})
				require.NoError(b, err)
				middle := b.Elapsed()
				compare()
				whole, part = whole+middle-start, part+b.Elapsed()-middle
			}
			b.ReportMetric(100*float64(part)/float64(whole-part), "%added")
		})
	}
}
