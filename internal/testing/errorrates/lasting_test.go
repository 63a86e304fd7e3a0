package errorrates_test

import (
	"errors"
	"slices"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/clusterapi/fake"
)

// This file has the mishaps that can keep an update waiting, although no pod of the release is broken.

// flapInTurn makes the old pods of the last third of the nodes unready in turn, for a minute each and without restarts.
// New pods are not affected.
func (n *node) flapInTurn() func() {
	ordered := n.inOrder()
	flapping := ordered[len(ordered)-min(max(len(ordered)/3, 2), len(ordered)):]
	isOver := false
	var turn func(minute int)
	turn = func(minute int) {
		for i, other := range flapping {
			other.oldFailsProbe = !isOver && i == minute%max(len(flapping), 2)
			other.directKubelet()
		}
		if !isOver {
			n.after(time.Minute, func() { turn(minute + 1) })
		}
	}
	turn(0)
	return func() { isOver = true }
}

// refuseCreates deletes the pod of the node, and lets the API server refuse each new one there.
func (n *node) refuseCreates() func() {
	refusal := apierrors.NewForbidden(corev1.Resource("pods"), "", errors.New("the request is above the limit"))
	n.client.Inject(fake.Fault{Call: fake.CreatePod, Node: n.name, Times: -1, Err: refusal})
	n.refusal = refusal
	n.deletePod()
	return n.client.ClearFaults
}

// deleteSlowly does what Karpenter does. A finalizer keeps the Node while its machine ends, and until the cloud has confirmed that.
func (n *node) deleteSlowly() func() {
	edit := func(change func(*corev1.Node)) {
		_, err := fake.Edit(n.cluster, types.NamespacedName{Name: n.name}, change)
		require.NoError(n.tb, err)
	}
	edit(func(obj *corev1.Node) {
		obj.Finalizers = []string{"karpenter.sh/termination"}
		obj.Spec.Taints = append(obj.Spec.Taints, corev1.Taint{Key: "karpenter.sh/disrupted", Effect: corev1.TaintEffectNoSchedule})
	})
	require.NoError(n.tb, fake.Delete[*corev1.Node](n.cluster, types.NamespacedName{Name: n.name}, metav1.DeleteOptions{}))
	n.after(3*time.Minute, func() { n.loseContact() })
	return func() {
		edit(func(obj *corev1.Node) { obj.Finalizers = nil })
		n.addSuccessor()
	}
}

// spoilSharedConfig lets every version crash for longer than a pipeline should wait in silence.
func (n *node) spoilSharedConfig() func() { return n.crashAllVersions(long) }

// loseSpreadZone cuts off every third node, as in a cluster whose names say nothing about zones.
func (n *node) loseSpreadZone() func() {
	ordered := n.inOrder()
	return n.cutOff(func(other *node) int { return slices.Index(ordered, other) % zones })
}
