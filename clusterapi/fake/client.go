package fake

import (
	"context"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/placement"
)

// Client simulates a process that uses the cluster. It implements clusterapi.ClusterAPI and steering.Client. Use
// [Cluster.NewClient] to create one. It is safe for concurrent use.
type Client struct {
	cluster *Cluster

	// The mutex of the cluster protects the following fields.
	nodes      objectList[*corev1.Node]
	daemonSets objectList[*appsv1.DaemonSet]
	revisions  objectList[*appsv1.ControllerRevision]
	pods       objectList[*corev1.Pod]
	caches     Handlers // update the lists above
	lags       map[Kind]Lag
	pending    []Event // writes that the caches do not show yet
	events     []Event // that Events has not returned yet
	deliveries int     // calls of Events with chaos
	observeAll bool
	crashed    bool
	faults     []*Fault
	chaos      Chaos
	chaosCalls map[request]int
	writes     int
}

var _ clusterapi.ClusterAPI = (*Client)(nil)

// NewClient returns a client with current caches. Close it after use, because the cluster collects events
// for it.
func (c *Cluster) NewClient() *Client {
	c.mu.Lock()
	defer c.mu.Unlock()
	cl := &Client{cluster: c, lags: map[Kind]Lag{}, chaosCalls: map[request]int{}}
	cl.caches = Handlers{
		Node: cl.nodes.update, DaemonSet: cl.daemonSets.update, Revision: cl.revisions.update, Pod: cl.pods.update,
	}
	cl.pending = slices.Concat(c.nodes.adds(), c.daemonSets.adds(), c.revisions.adds(), c.pods.adds())
	cl.showVisible()
	c.clients = append(c.clients, cl)
	return cl
}

// Close stops the process. Its calls then return [ErrCrashed].
func (cl *Client) Close() {
	cl.cluster.mu.Lock()
	defer cl.cluster.mu.Unlock()
	cl.close()
}

func (cl *Client) close() {
	cl.crashed, cl.pending, cl.events = true, nil, nil
	cl.cluster.clients = slices.DeleteFunc(cl.cluster.clients, func(other *Client) bool { return other == cl })
}

// ObserveAllPods makes Observe also return the pods of all namespaces in Objects.OtherPods. Drivers with
// Options.Scheduling or Options.Surge need them.
func (cl *Client) ObserveAllPods() {
	cl.cluster.mu.Lock()
	defer cl.cluster.mu.Unlock()
	cl.observeAll = true
}

// Observe returns the objects from the caches, sorted by name. Callers must not modify the objects.
func (cl *Client) Observe(ctx context.Context, key types.NamespacedName) (daemonset.Objects, error) {
	return call(ctx, cl, request{call: Observe, key: key}, func() (daemonset.Objects, error) {
		cl.showVisible()
		ds := cl.daemonSets.get(key)
		if ds == nil {
			return daemonset.Objects{}, apierrors.NewNotFound(cl.cluster.daemonSets.resource, key.Name)
		}
		objects := daemonset.Objects{
			DaemonSet: ds,
			Nodes:     cl.nodes.in(""),
			Revisions: cl.revisions.in(key.Namespace),
		}
		for _, pod := range cl.pods {
			if pod.Namespace != key.Namespace {
				continue
			}
			if owner := metav1.GetControllerOfNoCopy(pod); owner == nil || owner.UID == ds.UID || pod.Labels[daemonset.PullLabel] == string(ds.UID) {
				objects.Pods = append(objects.Pods, pod)
			}
		}
		if cl.observeAll {
			objects.OtherPods = append([]*corev1.Pod{}, cl.pods.in("")...) // nil would mean that they were not read
		}
		return objects, nil
	})
}

// GetDaemonSet returns the DaemonSet from the server.
func (cl *Client) GetDaemonSet(ctx context.Context, key types.NamespacedName) (*appsv1.DaemonSet, error) {
	return call(ctx, cl, request{call: GetDaemonSet, key: key}, func() (*appsv1.DaemonSet, error) {
		return copied(cl.cluster.daemonSets.find(key, "", ""))
	})
}

// GetRevision returns the revision from the server.
func (cl *Client) GetRevision(ctx context.Context, key types.NamespacedName) (*appsv1.ControllerRevision, error) {
	return call(ctx, cl, request{call: GetRevision, key: key}, func() (*appsv1.ControllerRevision, error) {
		return copied(cl.cluster.revisions.find(key, "", ""))
	})
}

// CreatePod creates the pod.
func (cl *Client) CreatePod(ctx context.Context, pod *corev1.Pod) (*corev1.Pod, error) {
	r := request{call: CreatePod, key: kube.KeyOf(pod)}
	r.node, _ = placement.TargetNode(pod)
	return call(ctx, cl, r, func() (*corev1.Pod, error) { return copied(cl.cluster.pods.create(copyOf(pod))) })
}

// PatchPod patches the metadata of the pod.
func (cl *Client) PatchPod(ctx context.Context, pod daemonset.Ref, mergePatch []byte) (*corev1.Pod, error) {
	return call(ctx, cl, requestFor(PatchPod, pod), func() (*corev1.Pod, error) {
		return copied(cl.cluster.pods.patch(pod, mergePatch))
	})
}

// DeletePod deletes the pod.
func (cl *Client) DeletePod(ctx context.Context, pod daemonset.Ref) error {
	_, err := call(ctx, cl, requestFor(DeletePod, pod), func() (struct{}, error) {
		return struct{}{}, cl.cluster.pods.remove(keyOfRef(pod), *metav1.NewPreconditionDeleteOptions(string(pod.UID)))
	})
	return err
}

// CreateRevision creates the revision.
func (cl *Client) CreateRevision(ctx context.Context, revision *appsv1.ControllerRevision) (*appsv1.ControllerRevision, error) {
	return call(ctx, cl, request{call: CreateRevision, key: kube.KeyOf(revision)}, func() (*appsv1.ControllerRevision, error) {
		return copied(cl.cluster.revisions.create(copyOf(revision)))
	})
}

// UpdateRevision replaces the revision.
func (cl *Client) UpdateRevision(ctx context.Context, revision *appsv1.ControllerRevision) (*appsv1.ControllerRevision, error) {
	return call(ctx, cl, request{call: UpdateRevision, key: kube.KeyOf(revision)}, func() (*appsv1.ControllerRevision, error) {
		return copied(cl.cluster.revisions.update(copyOf(revision)))
	})
}

// PatchRevision patches the metadata of the revision.
func (cl *Client) PatchRevision(ctx context.Context, revision daemonset.Ref, mergePatch []byte) (*appsv1.ControllerRevision, error) {
	return call(ctx, cl, requestFor(PatchRevision, revision), func() (*appsv1.ControllerRevision, error) {
		return copied(cl.cluster.revisions.patch(revision, mergePatch))
	})
}

// DeleteRevision deletes the revision.
func (cl *Client) DeleteRevision(ctx context.Context, revision daemonset.Ref) error {
	_, err := call(ctx, cl, requestFor(DeleteRevision, revision), func() (struct{}, error) {
		return struct{}{}, cl.cluster.revisions.remove(keyOfRef(revision), *metav1.NewPreconditionDeleteOptions(string(revision.UID)))
	})
	return err
}

// PatchDaemonSet replaces the template of the DaemonSet. It supports only patches that contain the whole template.
func (cl *Client) PatchDaemonSet(ctx context.Context, ref daemonset.Ref, patch []byte) (*appsv1.DaemonSet, error) {
	return call(ctx, cl, requestFor(PatchDaemonSet, ref), func() (*appsv1.DaemonSet, error) {
		return copied(cl.cluster.replaceTemplate(ref, patch))
	})
}

// UpdateStatus replaces the status of the DaemonSet.
func (cl *Client) UpdateStatus(ctx context.Context, ds *appsv1.DaemonSet) (*appsv1.DaemonSet, error) {
	return call(ctx, cl, request{call: UpdateDaemonSetStatus, key: kube.KeyOf(ds)}, func() (*appsv1.DaemonSet, error) {
		return copied(cl.cluster.daemonSets.updateStatus(copyOf(ds)))
	})
}

// RecordedEvent is an event that a client published.
type RecordedEvent struct {
	About daemonset.Ref
	Event daemonset.Event
}

// RecordEvent stores the event for [Cluster.Recorded].
func (cl *Client) RecordEvent(ctx context.Context, about daemonset.Ref, event daemonset.Event) {
	_, _ = call(ctx, cl, requestFor(RecordEvent, about), func() (struct{}, error) { // events can be lost
		cl.cluster.recorded = append(cl.cluster.recorded, RecordedEvent{About: about, Event: event})
		return struct{}{}, nil
	})
}

// Recorded returns the events that all clients recorded, oldest first.
func (c *Cluster) Recorded() []RecordedEvent {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.recorded)
}

func keyOfRef(ref daemonset.Ref) types.NamespacedName {
	return types.NamespacedName{Namespace: ref.Namespace, Name: ref.Name}
}

func requestFor(method Call, about daemonset.Ref) request {
	return request{call: method, key: keyOfRef(about)}
}
