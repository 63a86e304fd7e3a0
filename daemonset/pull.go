package daemonset

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/rollout"
)

// PullLabel marks a pull pod. The label contains the UID of the DaemonSet, and the annotation with the same key its name.
const PullLabel = "daemonplan.dev/pull-for"

const (
	pullCommand  = "/dev/null/daemonplan-pull" // no image can contain it, because the runtime supplies /dev/null
	pullRetry    = time.Minute                 // from the creation of a rejected pull pod to its deletion
	pulledSuffix = "-p"                        // of a token; it remembers the pull, because a drain deletes the pull pod
)

// PodPull is a pod to create that pulls the new images on a node. It starts no program. The outdated pod owns it, so that
// garbage collection deletes it even if no controller runs.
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

func (e *evaluator) prePulls() bool {
	return e.attempt.Rules.Method.PrePull || e.attempt.Rules.Method.InPlace
}

// pullName returns the name of the pull pod for an outdated pod.
func (e *evaluator) pullName(outdated *corev1.Pod) string {
	sum := sha256.Sum256([]byte(outdated.Name + " " + string(outdated.UID) + " " + e.revision.Hash))
	return fmt.Sprintf("%s-pull-%x", strings.TrimRight(fmt.Sprintf("%.40s", e.ds.ref.Name), ".-"), sum[:6])
}

// pullOf returns the pull pod for an outdated pod; nil if there is none.
func (e *evaluator) pullOf(outdated *corev1.Pod) *corev1.Pod {
	if len(e.pulls) == 0 || !e.prePulls() {
		return nil
	}
	return e.pulls[e.pullName(outdated)]
}

// markNodeOf marks the node of a pull pod.
func (c *cluster) markNodeOf(pull *corev1.Pod) {
	if n := c.index[pull.Spec.NodeName]; n != nil {
		c.markChanged(n)
	}
}

func (c *cluster) specFor(n *node) *corev1.PodSpec {
	return &cmp.Or(c.ds.customize(c.options, n.obj, c.template), c.template).Spec
}

func imagesOf(spec *corev1.PodSpec) []string {
	var images []string
	for _, containers := range [...][]corev1.Container{spec.InitContainers, spec.Containers} {
		for i := range containers {
			images = append(images, containers[i].Image)
		}
	}
	return images
}

// needsImages reports whether the new pod has an image that the outdated one lacks.
func (c *cluster) needsImages(n *node, outdated *corev1.Pod) bool {
	has := imagesOf(&outdated.Spec)
	return slices.ContainsFunc(imagesOf(c.specFor(n)), func(image string) bool { return !slices.Contains(has, image) })
}

// planPull creates the pull pod for an outdated pod, unless it exists.
func (c *cluster) planPull(plan *Plan, n *node, outdated *corev1.Pod) {
	if n.outcome.update.HasFailedPull() {
		n.setReason(PullFailed)
	}
	n.setReason(Pulling)
	if c.pullOf(outdated) == nil {
		plan.Pulls = append(plan.Pulls, PodPull{Node: n.name, Pod: c.pullPod(n, outdated)})
	}
}

// hasPulled reports whether the node has the new images. A request alone is no proof, because an unready pod gets one without a pull.
func (c *cluster) hasPulled(outdated *corev1.Pod) bool {
	return rollout.PullStateOf(c.pullOf(outdated)) == rollout.PullDone ||
		c.rollout.Attempt.IsRequested(outdated) && strings.HasSuffix(outdated.Labels[rollout.RequestLabel], pulledSuffix)
}

// pullPod copies what registries and admission check. It has no labels of the template, so that no Service selects it. It has
// no priority class, so that it displaces no pod.
func (c *cluster) pullPod(n *node, outdated *corev1.Pod) *corev1.Pod {
	from := c.specFor(n).DeepCopy()
	pod := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: c.ds.ref.Namespace, Name: c.pullName(outdated),
			Labels: map[string]string{PullLabel: string(c.ds.ref.UID)}, Annotations: map[string]string{PullLabel: c.ds.ref.Name},
			OwnerReferences: []metav1.OwnerReference{{APIVersion: "v1", Kind: string(PodKind), Name: outdated.Name, UID: outdated.UID}},
		},
		Spec: corev1.PodSpec{
			NodeName: n.name, RestartPolicy: corev1.RestartPolicyNever,
			AutomountServiceAccountToken: new(bool), EnableServiceLinks: new(bool), TerminationGracePeriodSeconds: new(int64),
			ImagePullSecrets: from.ImagePullSecrets, ServiceAccountName: from.ServiceAccountName, Tolerations: from.Tolerations,
			HostNetwork: from.HostNetwork, HostUsers: from.HostUsers, OS: from.OS,
			RuntimeClassName: from.RuntimeClassName, SecurityContext: from.SecurityContext,
		},
	}
	nothing := corev1.ResourceList{corev1.ResourceCPU: {}, corev1.ResourceMemory: {}} // passes quotas and fits on full nodes
	for _, container := range slices.Concat(from.InitContainers, from.Containers) {
		if !slices.Contains(imagesOf(&pod.Spec), container.Image) {
			pod.Spec.Containers = append(pod.Spec.Containers, corev1.Container{
				Name: container.Name, Image: container.Image, ImagePullPolicy: container.ImagePullPolicy,
				Command: []string{pullCommand}, SecurityContext: container.SecurityContext,
				Resources: corev1.ResourceRequirements{Requests: nothing.DeepCopy(), Limits: nothing.DeepCopy()},
			})
		}
	}
	return pod
}

// planPullCleanup deletes the pull pods whose pod is no longer outdated or is terminating. With CRI-O they never end, and could
// take the place of the new pod. It also deletes rejected ones to try again, unless they show why the attempt has failed.
func (c *cluster) planPullCleanup(plan *Plan) {
	for _, name := range slices.Sorted(maps.Keys(c.pulls)) {
		pull := c.pulls[name]
		n := c.index[pull.Spec.NodeName]
		switch retry := pull.CreationTimestamp.Add(pullRetry); {
		case n == nil || !slices.ContainsFunc(n.pods, func(p pod) bool { return p.outdated() && c.pullOf(p.obj) == pull }):
			c.planPullDelete(plan, pull)
		case rollout.PullStateOf(pull) != rollout.PullRejected || len(c.attempt.Record.Failed) > 0:
		case retry.After(c.now):
			plan.NextChange = earlier(plan.NextChange, planTime(retry))
		default:
			c.planPullDelete(plan, pull)
		}
	}
}

func (c *cluster) planPullDelete(plan *Plan, pull *corev1.Pod) {
	if pull.DeletionTimestamp == nil && len(plan.Deletes) < c.options.burst() {
		plan.Deletes = append(plan.Deletes, PodDelete{Node: pull.Spec.NodeName, Pod: refTo(&pull.ObjectMeta), Reason: PullEnded})
	}
}
