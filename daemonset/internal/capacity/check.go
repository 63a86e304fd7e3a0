package capacity

import (
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"

	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/placement/fit"
)

// Result says what happens to a pod on a node.
type Result int

// The results.
const (
	Fits     Result = iota
	Preempts        // the pod fits when Answer.Victims are deleted
	NoRoom          // the pod stays pending
	Rejected        // the kubelet fails the pod
)

// Answer is the result of a check.
type Answer struct {
	Result   Result
	Findings []placement.Finding // what the node lacks before any preemption
	Victims  []*corev1.Pod       // also for Rejected, because the scheduler preempts before the kubelet decides
	Refusal  string              // why the API server refuses the pod; the result is then NoRoom, because no pod starts
	After    time.Time           // when the terminating pods are deleted whose room the pod needs; zero if it needs none
}

// Cause describes the findings, with the amounts that are missing.
func (a Answer) Cause() string {
	if a.Refusal != "" {
		return a.Refusal
	}
	var parts []string
	for _, f := range a.Findings {
		text := f.Detail
		if c := f.Contention; c != nil && f.Code == placement.InsufficientResources {
			missing := c.Requested.DeepCopy()
			missing.Sub(c.Free)
			text = "insufficient " + c.Subject + ": " + c.Requested.String() + " requested, " + missing.String() + " missing"
		}
		parts = append(parts, text)
	}
	return strings.Join(parts, "; ")
}

// Pod checks nodes for one spec.
type Pod struct {
	cluster   *Cluster
	spec      *corev1.PodSpec
	matcher   *fit.Matcher
	requests  corev1.ResourceList
	resources []corev1.ResourceName // the keys of requests
	refusal   string                // see Answer.Refusal
}

// ForTemplate is ForPod for a pod that does not exist yet. It adds what admission has added to the pods of the snapshot.
func (c *Cluster) ForTemplate(labels map[string]string, spec *corev1.PodSpec) *Pod {
	if class := spec.RuntimeClassName; class != nil && spec.Overhead == nil && c.admission.runtimes[*class] == nil {
		c.notes["No pod in the input shows the overhead of the runtime class "+*class+". It is assumed to have none."] = true
	}
	for _, r := range c.admission.raises {
		c.notes["The pod "+c.admission.own.Name+" "+r.String()+". If admission raises the requests of new pods too, they may not fit."] = true
	}
	p := c.ForPod(labels, c.admission.admit(spec))
	p.refusal = c.admission.classes.refusal(p.spec)
	return p
}

// ForPod returns a Pod for a spec that has passed admission. With a node name, only the kubelet decides.
func (c *Cluster) ForPod(labels map[string]string, spec *corev1.PodSpec) *Pod {
	hasPodAffinity := spec.Affinity != nil && (spec.Affinity.PodAffinity != nil || spec.Affinity.PodAntiAffinity != nil)
	hasClaim := slices.ContainsFunc(spec.Volumes, func(v corev1.Volume) bool { return v.PersistentVolumeClaim != nil || v.Ephemeral != nil })
	if hasPodAffinity || hasClaim || len(spec.TopologySpreadConstraints)+len(spec.ResourceClaims)+len(spec.SchedulingGates) > 0 {
		c.notes["Pod affinity, topology spread, scheduling gates and claims of volumes or devices are not checked."] = true
	}
	anywhere := *spec
	anywhere.NodeName, anywhere.NodeSelector, anywhere.Affinity, anywhere.Volumes = "", nil, nil, nil
	options := fit.Options{CriticalResources: true, PodLabels: labels}
	if c.NoScheduler {
		options.DeviceClasses = []*resourcev1.DeviceClass{}
	}
	requests := fit.Requests(spec)
	return &Pod{
		cluster: c, spec: spec, matcher: fit.NewMatcher(&anywhere, options),
		requests: requests, resources: slices.Sorted(maps.Keys(requests)),
	}
}

// Spec returns the spec after admission. The caller must not modify it.
func (p *Pod) Spec() *corev1.PodSpec { return p.spec }

// Check returns what happens to the pod on an eligible node. The pods in beside are those of the DaemonSet that stay there,
// such as the old pod during a surge.
func (p *Pod) Check(node *corev1.Node, beside ...*corev1.Pod) Answer {
	if p.refusal != "" {
		return Answer{Result: NoRoom, Refusal: p.refusal, Findings: []placement.Finding{}}
	}
	return p.checkAdmitted(node, beside)
}

// checkAdmitted is Check for a pod that the API server has accepted.
func (p *Pod) checkAdmitted(node *corev1.Node, beside []*corev1.Pod) Answer {
	if p.spec.OS != nil && node.Status.NodeInfo.OperatingSystem == "" && node.Labels[corev1.LabelOSStable] == "" {
		p.cluster.notes["The input lacks the operating system of some nodes. It is assumed to be that of spec.os."] = true
	}
	pods := p.rivals(node, p.neighbors(node, beside))
	used := fit.NewOccupancy(pods...)
	lacks, refusals := p.evaluate(node, used)
	var a Answer
	if len(lacks) > 0 {
		after := p.awaitTerminating(node, used)
		if lacks, _ = p.evaluate(node, used); len(lacks) > 0 {
			a = p.preempt(node, used, pods, lacks)
		}
		a.After = after
	}
	switch {
	case a.Result == NoRoom && p.spec.NodeName != "":
		a.Result = Rejected
	case len(refusals) > 0 && p.spec.NodeName != "": // the kubelet checks these before it preempts
		a = Answer{Result: Rejected, Findings: refusals}
	case a.Result != NoRoom && len(refusals) > 0:
		a.Result, a.Findings = Rejected, refusals
	}
	return a
}

// neighbors returns the pods that use room on a node. The scheduler keeps room for a nominated pod, unless its priority is lower.
func (p *Pod) neighbors(node *corev1.Node, beside []*corev1.Pod) []*corev1.Pod {
	priority, _ := p.cluster.admission.priority(p.spec)
	return slices.DeleteFunc(slices.Concat(p.cluster.others[node.Name], beside), func(other *corev1.Pod) bool {
		return other.Spec.NodeName == "" && (p.spec.NodeName != "" || other.Status.NominatedNodeName == "" || p.priorityOf(other) < priority)
	})
}

// awaitTerminating removes terminating pods until there is room, and returns when. A pod that is over a minute late stays.
func (p *Pod) awaitTerminating(node *corev1.Node, used *fit.Occupancy) (gone time.Time) {
	pods := slices.DeleteFunc(slices.Clone(p.cluster.others[node.Name]), func(pod *corev1.Pod) bool {
		return pod.DeletionTimestamp == nil || p.cluster.now.Sub(pod.DeletionTimestamp.Time) > time.Minute
	})
	slices.SortStableFunc(pods, func(a, b *corev1.Pod) int { return a.DeletionTimestamp.Compare(b.DeletionTimestamp.Time) })
	for _, pod := range pods {
		used.Remove(pod)
		gone = pod.DeletionTimestamp.Time
		if lacks, _ := p.evaluate(node, used); len(lacks) == 0 {
			break
		}
	}
	return gone
}

// evaluate returns the findings that stop the scheduler, and those that only the kubelet checks.
func (p *Pod) evaluate(node *corev1.Node, used *fit.Occupancy) (lacks, refusals []placement.Finding) {
	for _, f := range p.matcher.Evaluate(node, used).Findings {
		switch {
		case f.Code == placement.NodeDiskPressure || f.Code == placement.NodePIDPressure || f.Code == placement.NodeMemoryPressure,
			f.Code == placement.OSMismatch:
			refusals = append(refusals, f)
		case f.Code == placement.NodeFeatureMissing:
			lacks = append(lacks, f)
		case f.Code == placement.FitUnknown:
			p.cluster.notes["The pod is assumed to fit where "+f.Detail+"."] = true
		case f.Contention == nil:
		case f.Code == placement.InsufficientResources && !shows(node, corev1.ResourceName(f.Contention.Subject)):
			p.cluster.unknownNodes[node.Name] = true
		default:
			lacks = append(lacks, f)
		}
	}
	return lacks, refusals
}

// shows reports whether the amount of a resource is known. A node that lists resources has no other huge pages.
// Package fit has already decided whether a device is unknown.
func shows(node *corev1.Node, name corev1.ResourceName) bool {
	list := node.Status.Allocatable
	if list == nil {
		list = node.Status.Capacity
	}
	_, listed := list[name]
	optional := strings.Contains(string(name), "/") || strings.HasPrefix(string(name), corev1.ResourceHugePagesPrefix)
	return listed || optional && len(list) > 0
}
