package rollout

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/internal/kube"
)

// Node is a node with the pods of the DaemonSet on it.
type Node struct {
	Name string
	// Object is the node itself. Only a [Policy] reads it. If it is nil, the policy has no terms for the node, and [Decide]
	// says which policies then wait.
	Object *corev1.Node
	// Eligible means that the node should run a pod. Updates without surge do not read it, and replace
	// outdated pods on all nodes. With a [Policy], always set it, because only eligible nodes count for the [Progress].
	Eligible bool
	// SurgeFit says whether an updated pod can run next to the outdated one. Only updates with surge
	// read it.
	SurgeFit SurgeFit
	// Pods are the pods on the node, in any order. They include failed and succeeded pods, which Kubernetes
	// counts as unavailable.
	Pods []Pod
	// ShuttingDown means that the node takes no step. It uses as much of the budget as without the shutdown.
	ShuttingDown bool
	// Missing means that the node needs a pod, and that Rules.KeepStable applies. If the node takes its step, the pod has the
	// current template. Otherwise it has the stable one.
	Missing bool
	// Role says which templates select the node, if Rules.KeepStable applies. The node is eligible if one of them does.
	Role StableRole
	// Pull is the pod that pulls the new images for the outdated pod; nil if there is none. See Method.PrePull.
	Pull *corev1.Pod
}

// StableRole compares where the current template and the stable one run.
type StableRole uint8

// The values of StableRole.
const (
	Unchanged   StableRole = iota // both templates select the node, or none
	OnlyCurrent                   // only the current template selects the node
	OnlyStable                    // only the stable template selects the node
)

// Pod is a pod of the DaemonSet.
type Pod struct {
	Name    string
	UID     types.UID
	Updated bool // the pod has the current revision; otherwise it is outdated
	Health  Health
	// Terminating means that the pod has a deletion timestamp. Only a [Policy] reads such pods.
	Terminating bool
	// Object is the pod itself. Only a [Policy] reads it.
	Object *corev1.Pod
	// Attempt is the running update. Only a [Policy] reads it. If it is nil, the policy knows only the pod.
	Attempt *Attempt
}

// available reports whether there is a pod and it is available.
func (p *Pod) available() bool { return p != nil && p.Health == Available }

// ready reports whether there is a pod and it is ready. An available pod is ready too.
func (p *Pod) ready() bool { return p != nil && p.Health != NotReady }

// SurgeFit says whether two pods of the DaemonSet can run on a node at the same time. They cannot if
// both need the same host port, for example.
type SurgeFit uint8

// The values of SurgeFit. Kubernetes always assumes the first one.
const (
	FitsAlongside   SurgeFit = iota // an updated pod can run next to the outdated one
	FitsAfterDelete                 // an updated pod can run after the outdated one is deleted
	DoesNotFit                      // an updated pod could not run even then
)

// Health is the readiness of a pod. The zero value is NotReady.
type Health uint8

// The values of Health. Any other value counts as not available.
const (
	NotReady  Health = iota
	Ready            // but not yet for minReadySeconds
	Available        // ready for minReadySeconds
)

// HealthOf returns the health of a pod at the time now. If the health is Ready, availableAt is the time at
// which the pod becomes available. Otherwise availableAt is zero.
//
// If the Ready condition has no time and minReadySeconds is set, the pod never becomes available, as in
// Kubernetes v1.37.2. Then availableAt is zero, too. After a [Patch], only the new containers count.
// HealthOf replaces IsPodAvailable and IsPodReady of Kubernetes.
func HealthOf(pod *corev1.Pod, minReadySeconds int32, now time.Time) (health Health, availableAt time.Time) {
	ready := kube.PodCondition(pod, corev1.PodReady)
	if ready == nil || ready.Status != corev1.ConditionTrue {
		return NotReady, time.Time{}
	}
	since, finished := afterPatch(pod, ready.LastTransitionTime.Time)
	if !finished {
		return NotReady, time.Time{}
	}
	if minReadySeconds == 0 {
		return Available, time.Time{}
	}
	if since.IsZero() {
		return Ready, time.Time{}
	}
	if at := since.Add(time.Duration(minReadySeconds) * time.Second); at.After(now) {
		return Ready, at
	}
	return Available, time.Time{}
}

// String returns the name of the constant, or "Health(n)" for another value.
func (h Health) String() string {
	if names := [...]string{"NotReady", "Ready", "Available"}; int(h) < len(names) {
		return names[h]
	}
	return fmt.Sprintf("Health(%d)", uint8(h))
}

// MarshalText returns the name of the constant. Any other value is an error.
func (h Health) MarshalText() ([]byte, error) {
	if h > Available {
		return nil, fmt.Errorf("%s is not a health", h)
	}
	return []byte(h.String()), nil
}

// UnmarshalText sets h to the constant with that name. Any other text is an error and does not
// change h.
func (h *Health) UnmarshalText(text []byte) error {
	for known := NotReady; known <= Available; known++ {
		if string(text) == known.String() {
			*h = known
			return nil
		}
	}
	return fmt.Errorf("%q is not a health", text)
}
