package status_test

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/rand"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/internal/ptr"
	"github.com/daemonplan/daemonplan/placement/fit"
	"github.com/daemonplan/daemonplan/rollout"
)

const noPorts = "0/6 nodes are available: 1 node(s) didn't have free ports for the requested pod ports."

func indexOf(o *daemonset.Objects) int {
	i, _ := strconv.Atoi(o.Nodes[0].Name[1:])
	return i
}

func ageOf(o *daemonset.Objects) time.Duration { return time.Hour + time.Duration(indexOf(o))*minute }

// fill replaces the words in braces with values that differ on each node.
func fill(o *daemonset.Objects, text string) string {
	i, sum := indexOf(o), sha256.Sum256([]byte(o.Nodes[0].Name+text))
	at := ago(ageOf(o))
	return strings.NewReplacer(
		"{node}", o.Nodes[0].Name, "{pod}", o.Pods[0].Name, "{n}", fmt.Sprint(1+7*i), "{ip}", fmt.Sprintf("10.%d.%d.7", i, sum[0]),
		"{random}", rand.SafeEncodeString(fmt.Sprintf("%x", sum)[:5]), "{id}", fmt.Sprintf("%x", sum),
		"{uid}", fmt.Sprintf("%x-%x-%x-%x-%x", sum[:4], sum[4:6], sum[6:8], sum[8:10], sum[10:16]), "{port}", fmt.Sprint(40000+i),
		"{klog}", at.Format("E0102 15:04:05.000000"), "{unix}", fmt.Sprint(at.Unix()), "{duration}", (time.Duration(1+i) * 873 * time.Millisecond).String(),
		"{word}", string([]byte{'a' + sum[0]%26, 'a' + sum[1]%26, 'a' + sum[2]%26}),
	).Replace(text)
}

func varied(with func(string) step, text string) step {
	return func(o *daemonset.Objects) { with(fill(o, text))(o) }
}

// individual gives the pod its own name, version and age.
func individual(o *daemonset.Objects) {
	plantest.Named(fill(o, "agent-{random}"))(o.Pods[0])
	o.Pods[0].ResourceVersion, o.Pods[0].CreationTimestamp = fill(o, "8{n}"), ago(ageOf(o))
	plantest.Capacity(corev1.ResourcePods, "110")(o.Nodes[0])
}

func withoutNode(o *daemonset.Objects) { o.Pods[0].Spec.NodeName = "" }
func nodeDeleted(o *daemonset.Objects) { o.Nodes = nil }
func unready(o *daemonset.Objects)     { plantest.NotReady()(o.Pods[0]) }
func terminating(o *daemonset.Objects) { o.Pods[0].DeletionTimestamp = ptr.To(ago(ageOf(o) / 2)) }

func waitsWith(reason, message string) step {
	return func(o *daemonset.Objects) {
		waits(reason)(o)
		o.Pods[0].Status.ContainerStatuses[0].State.Waiting.Message = fill(o, message)
	}
}

func crashes(code int32, log string) step {
	return func(o *daemonset.Objects) {
		waitsWith("CrashLoopBackOff", "back-off {duration} restarting failed container=main pod={pod}_demo({uid})")(o)
		c := &o.Pods[0].Status.ContainerStatuses[0]
		c.RestartCount = int32(1 + indexOf(o))
		c.LastTerminationState.Terminated = &corev1.ContainerStateTerminated{Reason: "Error", ExitCode: code, Message: fill(o, log), FinishedAt: ago(ageOf(o) / 60)}
	}
}

func failsWith(reason, message string) step {
	return func(o *daemonset.Objects) {
		o.Pods[0].Status = corev1.PodStatus{Phase: corev1.PodFailed, Reason: reason, Message: fill(o, message)}
	}
}

func reports(text string) step {
	return func(o *daemonset.Objects) {
		varied(eventOnPod, text)(o)
		o.Events[0].Count, o.Events[0].LastTimestamp = int32(1+indexOf(o)), ago(ageOf(o)/200)
	}
}

func refuses(text string) step {
	return warning(corev1.ObjectReference{Kind: "DaemonSet", Name: "agent"}, text, time.Hour, 0)
}

func nodeSays(kind corev1.NodeConditionType, value corev1.ConditionStatus, message string) step {
	return func(o *daemonset.Objects) {
		others := slices.DeleteFunc(o.Nodes[0].Status.Conditions, func(c corev1.NodeCondition) bool { return c.Type == kind })
		nodeHas(kind, value, ageOf(o), fill(o, message))(o)
		o.Nodes[0].Status.Conditions = append(o.Nodes[0].Status.Conditions, others...)
	}
}

// beside adds another pod with the spec of the daemon pod.
func beside(name string) step {
	return func(o *daemonset.Objects) {
		o.OtherPods = append(o.OtherPods, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "metrics", Name: fill(o, name)}, Spec: o.Pods[0].Spec})
	}
}

func heldBy(kind, owner, pod string, number int32) step {
	return func(o *daemonset.Objects) {
		o.Pods[0].Spec.Containers = port(number)
		beside(pod)(o)
		plantest.OwnedBy("v1", kind, fill(o, owner))(o.OtherPods[0])
	}
}

func of(name string, steps ...step) fault { return fault{name: name, steps: steps} }

func faults() []fault { return slices.Concat(podFaults(), updateFaults(), placementFaults()) }

func podFaults() []fault {
	return []fault{
		of("NodeDown", unready, nodeSays(corev1.NodeReady, "False", "PLEG is not healthy: pleg was last seen active {duration} ago; threshold is 3m0s")),
		of("NodeDown and leaving", unready, nodeSays(corev1.NodeReady, "Unknown", ""), varied(tainted, "ToBeDeletedByClusterAutoscaler={unix}:NoSchedule")),
		of("StillTerminating", terminating, reports(`FailedKillPod: failed to "KillPodSandbox" for "{uid}": sandbox "{id}": pid {n} is busy`)),
		of("Failing by eviction", failsWith("Evicted", "The node was low on resource: memory. Threshold quantity: 100Mi, available: {n}Ki.")),
		of("Failing by rejection", failsWith("OutOfcpu", "Pod was rejected: Node didn't have enough resource: cpu, requested: 900, used: 3{n}, capacity: 4000")),
		of("Failing under pressure", nodeSays(corev1.NodeDiskPressure, "True", ""), noPod),
		of("Unscheduled without room", largeRequest, varied(refusedFor, "0/{n} nodes are available: 1 Insufficient memory, {n} node(s) didn't match.")),
		of("Unscheduled without a claim", varied(refusedFor, `waiting for the persistentvolumeclaim "{pod}-data"`)),
		of("Unscheduled beside a DaemonSet", heldBy("DaemonSet", "gauge", "gauge-{random}", 7410), refusedFor(noPorts)),
		of("Unscheduled beside a StatefulSet", heldBy("StatefulSet", "gauge", "gauge-{n}", 7410), refusedFor(noPorts)),
		of("Unscheduled beside static pods", heldBy("Node", "{node}", "gauge-{node}", 7410), refusedFor(noPorts)),
		of("ImagePull", waits("ImagePullBackOff"), reports(`Failed: Failed to pull image "agent:v1": read tcp {ip}:{port}->10.1.1.1:443: timeout after {duration}`)),
		of("CrashLoop", crashes(1, "{klog} {n} main.go:17] {node} has no lease after {n} attempts")),
		of("CrashLoop with a long log", crashes(1, strings.Repeat("{klog} {n} main.go:17] no answer from {ip} after {duration}\n", 30))),
		of("CrashLoop with a short ID", crashes(1, "link veth{n}a2b is down")),
		of("CrashLoop with JSON", crashes(1, `{"ts":{unix}.5,"pid":{n},"request":"K{n}ZP","msg":"failed with {n} retries"}`)),
		of("BadConfig", waitsWith("CreateContainerError", `name "main_{pod}_demo_{uid}_{n}" is reserved for "{id}"`)),
		of("NotStarted without a volume", pending, reports(`FailedMount: MountVolume.SetUp failed for volume "kube-api-access-{random}" : timed out`)),
		of("NotStarted without a sandbox", pending, reports(`FailedCreatePodSandBox: sandbox "{id}": no IP addresses available in range set: {ip}-{ip}`)),
		of("NotReady", unready, reports(`Unhealthy: Readiness probe failed: Get "http://{ip}:8080/ready": {n} peers are down`)),
		{name: "NoReadyTime", template: plantest.MinReady(minute), steps: []step{func(o *daemonset.Objects) {
			o.Pods[0].Status.Conditions[0].LastTransitionTime = metav1.Time{}
		}}},
		of("NodeNotFound", nodeDeleted),
		of("NodeMissing", refusedFor(""), nodeDeleted),
		of("PodWithoutNode", pending, withoutNode),
		of("CreateRefused", varied(refuses, `FailedCreate: pods "{pod}" is forbidden: exceeded quota: small`), noPod),
		of("DeleteRefused", oldRevision, varied(refuses, `FailedDelete: admission webhook "guard" denied the request for {pod}`)),
		of("NotCreated", noPod, func(o *daemonset.Objects) { o.DaemonSet.Status.DesiredNumberScheduled++ }),
		of("ControllerIdle", noPod, stored(0, 0)),
		of("Churn", young, func(o *daemonset.Objects) {
			o.DaemonSet.Generation, o.DaemonSet.CreationTimestamp = 50, ago(time.Hour)
			o.DaemonSet.Annotations = map[string]string{appsv1.DeprecatedTemplateGeneration: "50"}
		}),
	}
}

func updateFaults() []fault {
	pulls := func(change step) func(*daemonset.Objects, daemonset.Plan) {
		return func(o *daemonset.Objects, p daemonset.Plan) {
			for i, pull := range p.Pulls {
				one := &daemonset.Objects{Nodes: o.Nodes[i:], Pods: []*corev1.Pod{pull.Pod}}
				pull.Pod.CreationTimestamp = ago(ageOf(one) / 4)
				change(one)
				o.Pods = append(o.Pods, pull.Pod)
			}
		}
	}
	return []fault{
		{name: "Pulling", policy: "prePull: true", then: pulls(pending)},
		{name: "PullFailed", policy: "prePull: true", then: pulls(waitsWith("ErrImagePull", "429 Too Many Requests from {ip}, retry in {duration}"))},
		{name: "PatchRefused", policy: "gate: drained", steps: []step{varied(refuses, `FailedPatch: pods "{pod}" is forbidden: cannot patch resource "pods"`)}},
		{name: "GateClosed", policy: "gate: drained", then: func(o *daemonset.Objects, p daemonset.Plan) {
			for i, r := range p.Requests {
				o.Pods[i].Labels[rollout.RequestLabel] = r.Token
			}
		}},
		{name: "GateHeld", policy: "gate: drained", then: func(o *daemonset.Objects, p daemonset.Plan) {
			for i, r := range p.Requests {
				o.Nodes[i].Labels["drained"], o.Pods[i].Labels[appsv1.ControllerRevisionHashLabelKey] = r.Token, p.Revision.Hash
			}
		}},
		{name: "AnalysisFailed", policy: "{steps: [1], analysis: external}", then: func(o *daemonset.Objects, p daemonset.Plan) {
			for _, c := range p.Revisions {
				o.Revisions[c.Revision.Revision-1] = c.Revision
			}
			for _, pod := range o.Pods {
				pod.Labels[rollout.FailedLabel], pod.Labels[appsv1.ControllerRevisionHashLabelKey] = p.Revision.Hash, p.Revision.Hash
			}
		}},
	}
}

func placementFaults() []fault {
	options := &fit.Options{NodeConditions: true, ExcludedLabels: []string{"lease"}, PersistentVolumes: []*corev1.PersistentVolume{{
		ObjectMeta: metav1.ObjectMeta{Name: "pv", Labels: map[string]string{corev1.LabelTopologyZone: "b"}},
		Spec:       corev1.PersistentVolumeSpec{ClaimRef: &corev1.ObjectReference{Namespace: "demo", Name: "data"}},
	}}}
	unfit := func(name string, template plantest.DaemonSetOption, steps ...step) fault {
		return fault{name: name, template: template, fit: options, steps: append(steps, noPod)}
	}
	labeled := func(key, value string) step {
		return varied(func(v string) step { return label(key, v) }, value)
	}
	has := func(name corev1.ResourceName, amount string) step {
		return func(o *daemonset.Objects) { plantest.Capacity(name, fill(o, amount))(o.Nodes[0]) }
	}
	volume := func(source corev1.VolumeSource) plantest.DaemonSetOption {
		return func(ds *appsv1.DaemonSet) {
			ds.Spec.Template.Spec.Volumes = []corev1.Volume{{Name: "data", VolumeSource: source}}
		}
	}
	requires := func(operator corev1.NodeSelectorOperator) plantest.DaemonSetOption {
		affinity := pinnedTo("other")
		affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution.NodeSelectorTerms[0].MatchFields[0].Operator = operator
		return plantest.Affinity(affinity)
	}
	restartsAll := func(ds *appsv1.DaemonSet) {
		ds.Spec.Template.Spec.Containers[0].RestartPolicyRules = []corev1.ContainerRestartRule{{Action: corev1.ContainerRestartRuleActionRestartAllContainers}}
	}
	return []fault{
		unfit("NodeNameMismatch", func(ds *appsv1.DaemonSet) { ds.Spec.Template.Spec.NodeName = "other" }),
		unfit("NodeSelectorMismatch", plantest.Select("rack", "none"), labeled("rack", "{word}")),
		unfit("NodeAffinityMismatch", requires(corev1.NodeSelectorOpIn)),
		unfit("InvalidNodeAffinity", requires("Near")),
		unfit("UntoleratedNoScheduleTaint", nil, varied(tainted, "ToBeDeletedByClusterAutoscaler={unix}:NoSchedule")),
		unfit("UntoleratedNoExecuteTaint", nil, varied(tainted, "reserved={uid}:NoExecute")),
		unfit("NoRoom", plantest.Request(corev1.ResourceMemory, "2Gi"), has(corev1.ResourceMemory, "{n}Mi")),
		unfit("HostPortTaken", plantest.HostPort(7410), beside("gauge-{random}")),
		unfit("InsufficientResources", plantest.Request(corev1.ResourceCPU, "2"), has(corev1.ResourceCPU, "2.{n}"), beside("{word}-{random}")),
		unfit("InvalidRequest", plantest.Request("gpu", "1")),
		unfit("NodeLabelPresence", nil, labeled("lease", "{uid}")),
		unfit("OSMismatch", func(ds *appsv1.DaemonSet) { ds.Spec.Template.Spec.OS = &corev1.PodOS{Name: corev1.Windows} }),
		unfit("NodeFeatureMissing", restartsAll, newKubelet),
		unfit("FitUnknown", restartsAll, func(o *daemonset.Objects) { o.Nodes[0].Status.NodeInfo.KubeletVersion = "" }),
		unfit("VolumeConflict", volume(corev1.VolumeSource{GCEPersistentDisk: &corev1.GCEPersistentDiskVolumeSource{PDName: "d"}}), beside("db-{random}")),
		unfit("VolumeZoneMismatch", volume(corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: "data"}}), label(corev1.LabelTopologyZone, "a")),
		unfit("VolumeCountExceeded", volume(corev1.VolumeSource{AzureDisk: &corev1.AzureDiskVolumeSource{DiskName: "d"}}), has("attachable-volumes-azure-disk", "0")),
		unfit("NodeShuttingDown", nil, nodeSays("GracefulNodeShutdownInProgress", "True", ""), nodeSays("DrainInProgress", "True", "")),
		unfit("NodeMemoryPressure", nil, nodeSays(corev1.NodeMemoryPressure, "True", "{n}Mi free")),
		unfit("NodeDiskPressure", nil, nodeSays(corev1.NodeDiskPressure, "True", "{n}Mi free")),
		unfit("NodePIDPressure", nil, nodeSays(corev1.NodePIDPressure, "True", "{n} free")),
		unfit("NodeNotReady", nil, nodeSays(corev1.NodeReady, "False", "silent for {duration}")),
		unfit("NodeNetworkUnavailable", nil, nodeSays(corev1.NodeNetworkUnavailable, "True", "no route to {ip}")),
	}
}
