package clusterapi

import (
	"context"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/daemonset"
)

// ClusterAPI connects the Driver to an API server. An adapter implements its three reads and ten
// writes, and makes no decisions. The package clusterapi/contract tests an implementation.
//
// A wrapper that embeds this interface, such as a logger, hides the optional methods of [PodUpdater] and [PullPodLister]. The
// Driver then deletes pods that it should patch, so pass these methods on.
//
// The following rules apply to all methods:
//
//   - Several goroutines can call the methods at the same time.
//   - Methods do not modify or keep their arguments. The caller owns the results, except those of Observe.
//   - Errors satisfy the functions of k8s.io/apimachinery/pkg/api/errors, such as IsNotFound.
//   - Without an error, a method that returns a pointer returns an object.
//   - If the context is done, a method returns an error, even if the server does not answer. A write that
//     was not sent by then is never sent.
//   - If Options.Owner is the kind of a custom resource, the adapter reads and writes this resource instead of a
//     DaemonSet. It converts the resource to a DaemonSet with the same metadata, and writes the status back.
//     If it cannot convert the resource, it leaves the spec empty. [Driver.Sync] then publishes a Warning event.
type ClusterAPI interface {
	Reader
	Writer
}

// PodUpdater is an optional part of a [ClusterAPI], for policies with inPlace. Without it, the Driver deletes the pod instead.
// A type that wraps a ClusterAPI must pass this method on.
type PodUpdater interface {
	// UpdatePod applies a strategic merge patch to the images and metadata of the pod, and returns the pod as stored. It merges
	// containers by name. The patch contains the UID and the resource version, and the rules of [Writer] apply.
	// The Driver deletes the pod after an Invalid error whose causes forbid a change of the spec.
	UpdatePod(ctx context.Context, pod daemonset.Ref, strategicPatch []byte) (*corev1.Pod, error)
}

// PullPodLister is an optional part of a [ClusterAPI] whose Observe also returns pull pods that have a controller. With it, the
// outdated pod becomes the controller of its pull pod. Without it, pull pods have no controller, and kubectl drain needs --force
// while one is unfinished. A type that wraps a ClusterAPI should pass this method on.
type PullPodLister interface {
	// ListsPullPods reports whether Observe returns the pods with [daemonset.PullLabel], even if they have a controller.
	ListsPullPods() bool
}

// Reader reads the objects that a plan needs.
//
// A read of an object that does not exist returns a NotFound error.
// GetDaemonSet and GetRevision return the stored object, even if the caches are stale.
type Reader interface {
	// Observe returns the DaemonSet and everything else that its plan reads. It can read from caches, and
	// the caches can be older than the last writes of the Driver. The Driver does not modify the objects.
	//
	// Once the caches are up to date, Observe returns no deleted objects.
	//
	// Nodes must contain all nodes. Pods must contain all pods that the DaemonSet owns and the orphans in
	// its namespace, including terminating and finished pods. Revisions must contain all
	// ControllerRevisions of the namespace. More pods and revisions are allowed.
	//
	// The DaemonSet and the revisions must be complete except for managedFields, because the Driver writes
	// them back. Nodes need their name, UID, labels, taints and the conditions that placement.IsShuttingDown reads.
	// Pods need their metadata, node name, node affinity, phase and Ready condition. Options.Scheduling and
	// Options.Surge also read OtherPods, the complete specs of pods, and the allocatable resources and all conditions
	// of nodes. For the operating system and the features of a node, they read nodeInfo and declaredFeatures.
	// Options.CustomizePod can read all fields of nodes, and Options.Policy all fields of nodes and pods.
	// For inPlace, nodes need their kubelet version, because kubelets before v1.32 ignore the patch of a sidecar.
	// Without the version, sidecars are patched.
	//
	// With Options.Scheduling or Options.Surge, OtherPods must contain the pods of other owners in all namespaces.
	// This includes pinned and terminating pods. A bound pod that is in Pods need not be repeated. Do not filter them by the nodes
	// of the DaemonSet, because an incremental Driver uses them for all DaemonSets.
	//
	// Every rollout policy needs the annotations and creation times of revisions. Policies read the creation time of nodes, and their
	// Ready condition with its transition time. Policies read the deletion grace period of pods, and the restart counts and
	// waiting states of all containers. Their deadlines and bake times count from the creation time of pods, and from the
	// transition time of the Ready condition. To tell a bad release from a bad node, they read the deletion timestamp of nodes, the
	// reason and message of pods, and the state and last state of containers. They also read whether a node is unschedulable.
	//
	// Pull pods count as orphans, unless the adapter is a [PullPodLister]. For prePull and inPlace, pods need their readiness
	// gates, and the name, image, container ID, image ID, readiness and state of each container.
	//
	// StoredTemplate should be set, and must then belong to the UID and generation of the returned DaemonSet. Without it, new
	// pods can lack fields that are newer than k8s.io/api. [TemplateCache] supplies it, and Observe returns its errors.
	//
	// If the DaemonSet does not exist, or a filter of the cache hides it, Observe returns an error of apierrors.NewNotFound. If a NotFound
	// error is about other objects, or can come from a proxy, the Driver confirms it with GetDaemonSet.
	Observe(ctx context.Context, key types.NamespacedName) (daemonset.Objects, error)

	// GetDaemonSet returns the DaemonSet from the API server, never from a cache.
	GetDaemonSet(ctx context.Context, key types.NamespacedName) (*appsv1.DaemonSet, error)

	// GetRevision returns the ControllerRevision from the API server, never from a cache.
	GetRevision(ctx context.Context, key types.NamespacedName) (*appsv1.ControllerRevision, error)
}

// Writer writes single objects.
//
// A recreated object has the same name and another UID. A write to a recreated object returns a Conflict error, and changes
// nothing. A patch, update or delete returns a NotFound error if no object has the name. [PatchError] helps
// adapters with patches.
//
// These rules also bind a server or a store that takes the place of the API server:
//
//   - A create stores all fields of the object, and can add defaults.
//   - A patch or an update changes only what it requests. A list in a merge patch replaces the stored list.
//   - A write that returns an object returns it as stored. TypeMeta and managedFields can differ.
//   - A write that changes an object gives it a new resource version.
//   - A patch without a change keeps the resource version.
//   - The generation grows by one with each change of the spec, and with no other write.
//   - A create with a name that is in use returns an AlreadyExists error, and changes nothing.
//   - A write with an old resource version returns a Conflict error, and changes nothing.
//   - The data of a revision keeps its bytes in CreateRevision and all reads, including the order of the keys.
type Writer interface {
	// CreatePod creates the pod, and returns it as stored. The pod always has a name. If another pod has
	// this name, CreatePod returns an AlreadyExists error.
	CreatePod(ctx context.Context, pod *corev1.Pod) (*corev1.Pod, error)

	// PatchPod applies a JSON merge patch (RFC 7396) to the metadata of the pod, and returns the pod as
	// stored. The patch always contains the UID. If it also contains a resource version and the stored one
	// differs, PatchPod returns a Conflict error.
	PatchPod(ctx context.Context, pod daemonset.Ref, mergePatch []byte) (*corev1.Pod, error)

	// DeletePod deletes the pod with its own grace period. For a terminating pod it changes nothing, and
	// returns no error. A deleted bound pod stays, with a deletion timestamp, until it has terminated.
	DeletePod(ctx context.Context, pod daemonset.Ref) error

	// CreateRevision creates the revision, and returns it as stored. If another revision has this name,
	// CreateRevision returns an AlreadyExists error.
	CreateRevision(ctx context.Context, revision *appsv1.ControllerRevision) (*appsv1.ControllerRevision, error)

	// UpdateRevision replaces the revision, and returns it as stored. If the stored resource version
	// differs, it returns a Conflict error.
	UpdateRevision(ctx context.Context, revision *appsv1.ControllerRevision) (*appsv1.ControllerRevision, error)

	// PatchRevision does for a revision what PatchPod does for a pod.
	PatchRevision(ctx context.Context, revision daemonset.Ref, mergePatch []byte) (*appsv1.ControllerRevision, error)

	// DeleteRevision deletes the revision.
	DeleteRevision(ctx context.Context, revision daemonset.Ref) error

	// PatchDaemonSet applies a strategic merge patch to the DaemonSet, and returns the DaemonSet as stored. The patch
	// replaces spec.template, as kubectl rollout undo does, and contains the UID and the resource version. If the
	// stored resource version differs, PatchDaemonSet returns a Conflict error. The Driver calls it only if a rollout
	// policy requests a rollback, and never for a custom resource.
	//
	// A patch that changes the template also increments the annotation
	// deprecated.daemonset.template.generation, if the DaemonSet has it.
	PatchDaemonSet(ctx context.Context, ds daemonset.Ref, strategicMergePatch []byte) (*appsv1.DaemonSet, error)

	// UpdateStatus replaces the status of the DaemonSet, and returns the DaemonSet as stored. If the
	// stored resource version differs, it returns a Conflict error. The Driver does not change the
	// metadata and the spec, so an adapter can send the whole object.
	UpdateStatus(ctx context.Context, ds *appsv1.DaemonSet) (*appsv1.DaemonSet, error)

	// RecordEvent publishes an event about the DaemonSet once, with its type, reason and note.
	// RecordEvent must not wait for the network. If an event
	// cannot be published, it is lost. The Driver limits notes to 1 KiB, because an API server refuses longer ones.
	RecordEvent(ctx context.Context, about daemonset.Ref, event daemonset.Event)
}
