// Package fit answers whether a pod of a template can run on a node together with the other pods
// there:
//
//	matcher := fit.NewMatcher(&template.Spec, fit.Options{})
//	result := matcher.Evaluate(node, fit.NewOccupancy(podsOnNode...))
//
// Callers need it if they schedule their pods without kube-scheduler, or if they ask how many pods
// fit. The answers are those of the DaemonSet controller in Kubernetes v1.12, which scheduled its
// own pods. Host ports and volumes are counted as in the scheduler of Kubernetes v1.37.2.
//
// Requests and declared features follow v1.38, whatever the version of the cluster. The overhead of a RuntimeClass thus counts
// once, although the scheduler of v1.37.2 counts it twice for a running pod. Limits for swap and pids are no requests.
// A container that was removed from a running pod, which is alpha in v1.38, counts only through the totals in the status.
//
// Node pressure has the same effect as in the kubelet of v1.37.2. It never prevents a critical pod. Disk and PID pressure
// prevent all other pods. Memory pressure prevents only best-effort pods that do not tolerate it, and daemon pods tolerate
// it by default. For ordinary pods, set [placement.Options.NoDaemonTolerations] and [Options.CriticalResources].
//
// The node must have the operating system of spec.os, if it names its own in its status or in the label kubernetes.io/os.
// It must declare a feature for each of these, and an old kubelet declares none:
//
//   - restart rules with RestartAllContainers, and hostNetwork with hostUsers false
//   - a pod certificate with an ML-DSA key, a limit for pids, and the seccomp type OCI
//   - bindMountOptions, which a program sees only if it is built with k8s.io/api v0.37 or later
//   - cgroupOptions, hostCgroupNamespace and the podNetwork Isolated, which need k8s.io/api v0.38
//
// # Unknown answers
//
// A pod requests example.com/gpu, and a node lists none. The pod can still fit, because a DeviceClass can supply the
// resource. The finding is then [placement.FitUnknown], unless [Options.DeviceClasses] or the replaced pod shows the answer.
// With a kubelet before v1.34, the pod does not fit.
// A needed feature is unknown too, if the node has neither declared features nor a kubelet version.
//
// The decision is Suspend, because the kubelet would start a bound pod without its device. Callers that leave the binding to
// kube-scheduler can ignore these findings.
//
// # Limits
//
// The package does not check pod affinity, topology spread constraints and these three features of
// the scheduler:
//
//   - CSI migration. A gcePersistentDisk and similar volumes count against the limit of their own kind.
//   - Ephemeral volumes of the template, because their claims do not exist before the pod.
//   - Dynamic resource allocation. A pod with spec.resourceClaims waits until another controller allocates them.
//     The free devices of a class are not counted.
package fit

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/placement/internal/text"
)

// Options select what a [Matcher] checks. The zero value uses only the template, the node and its
// pods.
type Options struct {
	// Placement contains the options for the rules of package placement.
	Placement placement.Options

	// Namespace is the namespace of the pods and of their persistent volume claims.
	Namespace string

	// PodLabels are the labels of the template. The kubelet rejects a pod whose label kubernetes.io/os names another system.
	PodLabels map[string]string

	// DeviceClasses are all device classes of the cluster. Their extended resources are not checked on a node that lists none,
	// so the caller or kube-scheduler must allocate the devices. Nil means that the classes are unknown, and an empty list
	// that there are none. Nil elements are ignored. Plans and footprints ignore this field, because the
	// controller allocates no devices.
	DeviceClasses []*resourcev1.DeviceClass

	// PersistentVolumes are the volumes that claims are bound to. Without the volume of a claim, a
	// Matcher cannot check its zone, its limit on the node, and whether only one pod may use it.
	// Nil elements are ignored.
	PersistentVolumes []*corev1.PersistentVolume

	// CSINodes say how many volumes of each CSI driver a node can attach. For other nodes the limit
	// is in the allocatable resources, as attachable-volumes-csi-DRIVER. Nil elements are ignored.
	CSINodes []*storagev1.CSINode

	// RequiredLabels are the keys of labels that a node must have, with any value. ExcludedLabels
	// are the keys of labels that it must not have.
	RequiredLabels, ExcludedLabels []string

	// NodeConditions also checks conditions under which the kubelet admits a daemon pod: Ready and, without host network,
	// NetworkUnavailable. Critical pods then also wait under pressure, and all best-effort pods under memory pressure.
	// Existing pods stay.
	NodeConditions bool

	// CriticalResources also checks the resources of critical pods, as kube-scheduler does before it preempts other pods.
	CriticalResources bool
}

// Matcher evaluates nodes for one pod template. It is safe for concurrent use. It keeps references
// to the template and the options, which the caller must not modify.
type Matcher struct {
	options                 Options
	placement               *placement.Matcher
	requests                []amount // none if resources are not checked
	critical                bool
	stoppedByMemoryPressure bool // memory pressure prevents the pod
	hostNetwork             bool
	systems, features       []need
	ports                   []hostPort
	disks                   []disk
	claimed                 []claimedVolume
	attached                map[diskKind]sets.Set[string]       // what attachedVolumes returns for disks
	attachedKinds           []diskKind                          // the keys of attached, sorted
	volumes                 map[string]*corev1.PersistentVolume // by namespace and name of the claim
	csiNodes                map[string]*storagev1.CSINode       // by name
}

// NewMatcher returns a Matcher for pods with this spec. A nil spec means an empty one. It fills in
// the defaults of the API server, but nothing that admission adds, such as the overhead of a
// RuntimeClass.
//
// It checks the resources of critical pods only with Options.CriticalResources. These have the priority class
// system-node-critical or system-cluster-critical, or a priority as high as theirs.
func NewMatcher(spec *corev1.PodSpec, options Options) *Matcher {
	if spec == nil {
		spec = &corev1.PodSpec{}
	}
	m := &Matcher{
		options:                 options,
		placement:               placement.NewMatcher(spec, options.Placement),
		critical:                isCritical(spec),
		stoppedByMemoryPressure: isBestEffort(spec) && (options.NodeConditions || !toleratesMemoryPressure(spec, options.Placement)),
		hostNetwork:             spec.HostNetwork,
		systems:                 neededSystems(spec, options.PodLabels),
		features:                neededFeatures(spec),
		ports:                   hostPorts(spec),
		disks:                   disksOf(spec.Volumes, options.Namespace, ""),
		volumes:                 volumesByClaim(options.PersistentVolumes),
		csiNodes:                map[string]*storagev1.CSINode{},
	}
	if !m.critical || options.CriticalResources {
		m.requests = amountsOf(Requests(spec))
	}
	m.claimed = claimedVolumes(m.disks, m.volumes)
	m.attached = m.attachedVolumes(m.disks)
	m.attachedKinds = slices.Sorted(maps.Keys(m.attached))
	for _, node := range options.CSINodes {
		if node != nil {
			m.csiNodes[node.Name] = node
		}
	}
	return m
}

// Err returns the invalid requirements of the required node affinity, as [placement.Matcher.Err]
// does.
func (m *Matcher) Err() error { return m.placement.Err() }

// Evaluate returns whether a pod can run on node together with the pods in occupancy, and the
// findings that prevent it. It ignores the pods in own, so that callers can pass the pods that the
// new one replaces. A nil occupancy means an empty node. It does not modify its arguments. No pod fits
// on a node that has not reported its resources yet, except critical pods.
//
// The decision is the strictest one that follows from a finding. Suspend means that the node is
// eligible, but that the pod does not fit now. Findings are about resources, host ports, the rules
// of package placement, required and excluded labels, operating system, features, volumes and node conditions, in this order.
//
// A taken host port gives Suspend, not Exclude, if a pod in own is ready. All other pods that claim the port must
// then be pending and not older.
//
// A running pod in own leaves the devices in its status.extendedResourceClaimStatus to the new pod, if Options.DeviceClasses is nil.
func (m *Matcher) Evaluate(node *corev1.Node, occupancy *Occupancy, own ...*corev1.Pod) placement.Result {
	if node == nil {
		return placement.Result{}
	}
	others := occupancy.Clone()
	for _, pod := range own {
		others.Remove(pod)
	}
	findings := slices.Concat(
		m.checkResources(node, others.pods, own),
		limit(m.checkHostPorts(others.pods)),
		m.placement.Evaluate(node).Findings,
		limit(m.checkLabels(node)),
		m.checkSupport(node),
		limit(m.checkVolumeConflicts(others.pods)),
		limit(m.checkVolumeZones(node)),
		limit(m.checkVolumeLimits(node, others.pods)),
		m.checkConditions(node),
	)
	for _, decision := range []placement.Decision{placement.Exclude, placement.Keep, placement.Suspend} {
		if slices.ContainsFunc(findings, func(f placement.Finding) bool { return m.decisionOf(f.Code, others.pods, own) == decision }) {
			return placement.Result{Decision: decision, Findings: findings}
		}
	}
	return placement.Result{Decision: placement.Run}
}

// limit keeps the first ten findings of a check. One more contains the number of the others.
func limit(findings []placement.Finding) []placement.Finding {
	if len(findings) <= text.MaxFindings {
		return findings
	}
	next := &findings[text.MaxFindings]
	*next = placement.Finding{Code: next.Code, Field: next.Field, Detail: text.More(len(findings) - text.MaxFindings)}
	return findings[:text.MaxFindings+1]
}

// Decide returns the decision of [Matcher.Evaluate] without the findings.
func (m *Matcher) Decide(node *corev1.Node, occupancy *Occupancy, own ...*corev1.Pod) placement.Decision {
	if m.placement.Decide(node) == placement.Exclude {
		return placement.Exclude // most DaemonSets exclude many nodes, and the other checks cost more
	}
	return m.Evaluate(node, occupancy, own...).Decision
}
