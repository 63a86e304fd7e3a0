package errorrates_test

import (
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/clusterapi/fake"
)

// The ends of the messages of a kubelet that does not get an answer about the image.
const (
	rateLimit = "toomanyrequests: You have reached your pull rate limit"
	dnsDown   = "dial tcp: lookup registry.example on 192.0.2.53:53: server misbehaving"
	noRoute   = "dial tcp 192.0.2.1:443: connect: no route to host"
)

// stayFull leaves no room for a pull pod, even after the end of the mishap.
func (n *node) stayFull() func() {
	n.setObstacles(obstacles{noRoom: true})
	return func() {}
}

// reportPodLimit gives a rejected pull pod, which can be nil, the reason of a full node. A pull pod requests no CPU.
func (n *node) reportPodLimit(pod *corev1.Pod) {
	if pod == nil || !n.noRoom || pod.Status.Reason != "OutOfcpu" {
		return
	}
	pod, err := fake.Get[*corev1.Pod](n.cluster, types.NamespacedName{Namespace: pod.Namespace, Name: pod.Name})
	if err == nil {
		pod.Status.Reason = "OutOfpods"
		_, err = fake.UpdateStatus(n.cluster, pod)
		require.NoError(n.tb, err)
	}
}
