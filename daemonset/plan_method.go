package daemonset

import (
	"encoding/json"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/rollout"
)

// NodeMethod says how the outdated pod of a node is updated in its turn.
type NodeMethod struct {
	rollout.Method // the parts that apply to this pod; a pod that is not ready needs no pull, for example
	// Reason says why the pod is replaced although the policy has inPlace; empty otherwise.
	Reason Reason `json:"reason,omitempty"`
}

// String returns text such as "pull, gate, replace (InitImageChanged)".
func (m *NodeMethod) String() string {
	text := "replace"
	if m.InPlace {
		text = "patch"
	} else if m.Reason != "" {
		text += " (" + string(m.Reason) + ")"
	}
	if m.Gate != "" {
		text = "gate, " + text
	}
	if m.PrePull {
		text = "pull, " + text
	}
	return text
}

// GateRequest sets or removes [rollout.RequestLabel].
type GateRequest struct {
	Node  string          `json:"node"`
	Pod   Ref             `json:"pod"`
	Token string          `json:"token,omitempty"` // empty withdraws the request
	Patch json.RawMessage `json:"patch"`           // a JSON merge patch, with the UID and the resource version
}

// PodUpdate changes the images and labels of a pod in place. If the caller cannot patch pods, it deletes the pod instead. It also
// does so if the API server says that an immutable part of the spec would change. After other refusals the pod must stay,
// because its replacement could be refused too.
type PodUpdate struct {
	Node   string          `json:"node"`
	Pod    Ref             `json:"pod"`
	Reason Reason          `json:"reason"` // as for the delete
	Patch  json.RawMessage `json:"patch"`  // a strategic merge patch, with the UID and the resource version
}

// PullLabel is a label and an annotation of each pull pod. The program that creates the pod writes them. The label contains the
// UID of the DaemonSet, and the annotation its name.
const PullLabel = "daemonplan.dev/pull-for"

// PodPull is a pod to create that pulls the new images on a node. It starts no program. The outdated pod is its controller, so
// that garbage collection and kubectl drain can remove it. Later snapshots must contain it; see [PullFor].
type PodPull struct {
	Node string      `json:"node"`
	Pod  *corev1.Pod `json:"pod"` // its name is the same in each plan
}

// PullFor returns the DaemonSet of a pull pod. It returns false for nil and for other pods.
func PullFor(pod *corev1.Pod) (Ref, bool) {
	if pod == nil || len(pod.OwnerReferences) != 1 || pod.OwnerReferences[0].Kind != string(PodKind) {
		return Ref{}, false
	}
	uid, ok := pod.Labels[PullLabel]
	return Ref{Namespace: pod.Namespace, Name: pod.Annotations[PullLabel], UID: types.UID(uid)}, ok
}
