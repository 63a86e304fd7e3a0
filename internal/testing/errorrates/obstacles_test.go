package errorrates_test

import (
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/clusterapi/fake"
)

// The ends of the messages of a kubelet.
const (
	noSpace      = "failed to extract layer: write /var/lib/containerd/tmp: no space left on device"
	unauthorized = "failed to authorize: failed to fetch oauth token: unexpected status: 401 Unauthorized"
	notFound     = "not found"
	noPlatform   = "no match for platform in manifest: not found"
	registryDown = "unexpected status from HEAD request: 503 Service Unavailable"
	lowOnDisk    = "The node was low on resource: ephemeral-storage. "
	hasPressure  = "Pod was rejected: The node had condition: [DiskPressure]. "
)

// obstacles keep new pods from starting on a node. The node has the old image already.
type obstacles struct {
	pullError string // of the new image
	pressure  bool   // the kubelet evicts the daemon, and rejects all pods
	noRoom    bool   // the kubelet rejects a pod beside the daemon
}

func isPull(pod *corev1.Pod) bool { return pod.Labels["daemonplan.dev/pull-for"] != "" }

func (n *node) setObstacles(o obstacles) {
	n.obstacles = o
	switch d := n.daemon; {
	case d == nil || d.ended:
	case o.pressure:
		n.evict(lowOnDisk)
	case !d.started:
		n.meetObstacles()
	}
	n.directKubelet()
}

// meetObstacles decides whether the daemon, which has not started yet, can do so.
func (n *node) meetObstacles() {
	d := n.daemon
	d.hindered = n.pressure || n.errorOfPull(d.image) != ""
	switch {
	case n.pressure:
		n.next(step, func() { n.evict(hasPressure) })
	case d.hindered:
		n.next(step, func() {
			if n.report(n.failedPull(d.image), 0); n.pullError == "" && !n.failsInEveryVersion() {
				n.noteHarm()
			}
		})
	default:
		n.next(step, func() {})
	}
}

// errorOfPull returns why the node does not get an image; empty if it does.
func (n *node) errorOfPull(image string) string {
	if image == oldImage {
		return ""
	}
	if r := n.releaseOf(image); n.pullError == "" && !r.isGood() && r.breaks(n) {
		return r.pullError
	}
	return n.pullError
}

func (n *node) evict(message string) {
	n.editStatus(func(s *corev1.PodStatus) { s.Phase, s.Reason, s.Message = corev1.PodFailed, "Evicted", message })
}

func (n *node) failedPull(image string) corev1.ContainerState {
	state := waiting("ErrImagePull")
	state.Waiting.Message = `failed to pull and unpack image "` + image + `": ` + n.errorOfPull(image)
	return state
}

func (n *node) pullOutcome() fake.Outcome {
	switch {
	case n.pressure || n.noRoom:
		return fake.Rejected
	case n.errorOfPull(newImage) != "":
		return fake.NeverStarts
	}
	return fake.Runs
}

// reportPull adds the message to the error of a pull pod, which can be nil.
func (n *node) reportPull(pod *corev1.Pod) {
	if pod == nil || len(pod.Status.ContainerStatuses) == 0 {
		return
	}
	if w := pod.Status.ContainerStatuses[0].State.Waiting; w == nil || w.Message != "" {
		return
	}
	pod, err := fake.Get[*corev1.Pod](n.cluster, types.NamespacedName{Namespace: pod.Namespace, Name: pod.Name})
	if err == nil {
		pod.Status.ContainerStatuses[0].State = n.failedPull(newImage)
		_, err = fake.UpdateStatus(n.cluster, pod)
		require.NoError(n.tb, err)
	}
}
