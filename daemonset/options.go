package daemonset

import (
	"math"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/daemonplan/daemonplan/backoff"
	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/placement/fit"
	"github.com/daemonplan/daemonplan/rollout"
)

// DefaultBurst is the largest number of pods that one plan creates, and that it deletes. Kubernetes
// v1.37.2 calls it burstReplicas.
const DefaultBurst = 250

// Options change how plans are made. The zero value behaves like Kubernetes v1.37.2.
type Options struct {
	// Owner is the kind of the custom resource that owns the pods and revisions. The DaemonSet in the snapshot must then
	// have the metadata of the custom resource; plans ignore a copied annotation with the template generation. If Owner is empty
	// or apps/v1 DaemonSet, the DaemonSet is the owner.
	Owner schema.GroupVersionKind
	// Burst limits the creates and the deletes of one plan. Zero or less means DefaultBurst.
	// The same number limits its pulls, new gate requests and patches together.
	Burst     int
	Placement placement.Options
	// Backoff must be the Policy of the backoff.Store that records Plan.Failures.
	Backoff backoff.Policy
	// Policy returns the policy for the rolling updates of a DaemonSet, which can change their order, pace and extent. It
	// must be a pure function of the metadata and spec. If it is nil, the rules of Kubernetes apply, and nodes update in
	// order of name. A Planner or Driver can keep the result until the DaemonSet changes, so a value from a closure goes stale.
	// To follow a custom resource, copy its policy.Spec as JSON into an annotation of the DaemonSet, and use policy.FromAnnotation.
	//
	// If it returns an error, no node of this DaemonSet starts to update. Each waiting node has the reason InvalidPolicy,
	// and a warning and an event contain the error. Missing and failed pods are still replaced.
	//
	// With a policy, plans also write RecordAnnotation, and contain Plan.Rollout.
	Policy func(*appsv1.DaemonSet) (rollout.Policy, error)
	// CustomizePod changes the template of a new pod for its node, for example the requests by node size. It
	// must be a pure function that modifies only the template. PodCreate.Template contains the changed template.
	// The revision stays the same, so existing pods never become outdated because of this function.
	//
	// The function can add labels, but not change or remove any. If the selector excludes a pod with the added
	// labels, the pod gets none of them. Changes of nodeName, nodeSelector, affinity and tolerations have no
	// effect. Scheduling, Surge and Footprints use the changed requests.
	CustomizePod func(node *corev1.Node, template *corev1.PodTemplateSpec)
	// Scheduling makes the controller schedule its own pods, as in Kubernetes v1.12. It creates only
	// pods that fit, and binds them to their nodes. If it is nil, kube-scheduler does that.
	// Its fields Placement, Namespace, PodLabels and DeviceClasses are ignored.
	//
	// Only kube-scheduler allocates the devices of a DeviceClass. A node that lists none of an extended resource therefore gets no pod
	// that requests it. An update with maxUnavailable still deletes the outdated pod there, as on every node without room.
	Scheduling *fit.Options
	// Occupancy returns what the pods on a node use. If it is nil, every plan counts the pods in
	// Objects.OtherPods.
	Occupancy OccupancyFunc
	// Surge says what an update with maxSurge does where two pods do not fit. Plans cannot count the free devices of a DeviceClass,
	// so the second pod can stay pending. Use maxUnavailable if nodes have no spare device.
	Surge SurgePolicy
	// EmulatedVersion selects the update rules of an older Kubernetes version. Only updates follow it.
	EmulatedVersion rollout.EmulatedVersion
	// Steer plans for a cluster in which another controller creates the pods. The plan deletes only outdated pods, within
	// maxUnavailable and without Burst, whatever the update strategy. Pass it to package steer, which selects what to apply.
	// A nil Policy then means the policy in the annotations. Package clusterapi/steering sets Steer itself.
	Steer bool
	// NoRecord neither reads nor writes RecordAnnotation. A rollout then forgets removed nodes, passed stages and used approvals.
	NoRecord bool
	// NoNodeReports makes Compute leave out Plan.Nodes, as a Planner does, which saves time. The rest of the plan stays the same.
	// Packages that need the reports, such as simulate and steer, ignore it.
	NoNodeReports bool
	// KubectlFlags ends each kubectl command that a message advises, as in "--context=prod". Tools that show a plan set it, so that a
	// copied command cannot reach another cluster. The text must be quoted for a shell. Controllers leave it empty.
	KubectlFlags string
}

func (o Options) burst() int {
	if o.Steer {
		return math.MaxInt
	}
	if o.Burst <= 0 {
		return DefaultBurst
	}
	return o.Burst
}

// OccupancyFunc returns what the pods on a node use. It may count the pods of the DaemonSet too. Nil
// means an empty node. The function must be pure, and the library only reads the result.
//
// With this function, a Driver does not wait until its cache shows the pods that it has created for other DaemonSets.
// The function must therefore count a pod as soon as ClusterAPI.CreatePod returns, or two DaemonSets can take the same room.
type OccupancyFunc func(node string) *fit.Occupancy

// SurgePolicy says what an update with maxSurge does on a node without space for two pods of the DaemonSet.
// An example is a host port that both need.
type SurgePolicy uint8

// The surge policies.
const (
	// SurgeAnyway creates the pod, which then stays pending, as in Kubernetes v1.37.2. With
	// Options.Scheduling it means SurgeIfFits.
	SurgeAnyway SurgePolicy = iota
	// SurgeIfFits waits until the new pod fits. The reason is SurgeBlocked.
	SurgeIfFits
	// SurgeOrReplace deletes the outdated pod first if the new one fits then. The reason is
	// ReplacedInPlace. maxSurge limits the number of such nodes.
	SurgeOrReplace
)
