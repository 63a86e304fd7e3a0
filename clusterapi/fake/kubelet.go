package fake

import (
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/placement"
)

// The durations of the simulated processes. Those of pods are up to 20 % longer, so that pods differ.
const (
	bindTime     = 100 * time.Millisecond // from the creation of a pod until the scheduler binds it
	startTime    = 2 * time.Second        // until the containers run
	readyTime    = 3 * time.Second        // until the pod is ready
	stopTime     = time.Second            // from the deletion until the containers stop, at most the grace period
	garbageTime  = time.Second            // until the garbage collector acts
	lostNodeTime = 40 * time.Second       // from the deletion of a node until its pods are deleted
)

// Outcome is what happens to a pod after the scheduler has bound it.
type Outcome uint8

// Values of Outcome.
const (
	Runs        Outcome = iota // becomes ready and stays ready
	NeverStarts                // stays Pending, as if the image did not exist
	NeverReady                 // runs, but never becomes ready
	Rejected                   // fails immediately, as if the node had not enough CPU
	Fails                      // becomes ready, and fails later
	Succeeds                   // becomes ready, and succeeds later
	Flaps                      // changes between ready and not ready
)

// PodBehavior describes how the kubelet simulates a pod. The zero value means that the pod runs and
// terminates normally.
type PodBehavior struct {
	Outcome Outcome
	After   time.Duration // how long the pod is ready before it fails, succeeds or becomes not ready
	Hangs   bool          // the pod never stops after its deletion
}

// SetPodBehavior sets a function that returns the behavior of each pod. If it is nil, all pods run
// normally. The function must always return the same result for a pod. It must not modify the pod or call
// the cluster.
func (c *Cluster) SetPodBehavior(behavior func(pod *corev1.Pod) PodBehavior) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.podBehavior = behavior
	for _, pod := range c.pods.objects {
		c.schedulePod(pod)
	}
}

// SetPodBehaviorOn sets the behavior of all pods on a node. It takes precedence over SetPodBehavior. The
// zero value removes it.
func (c *Cluster) SetPodBehaviorOn(node string, behavior PodBehavior) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.podBehaviorOn[node] = behavior
	c.schedulePodsOn(node)
}

func (c *Cluster) behaviorOf(pod *corev1.Pod) PodBehavior {
	behavior := c.podBehaviorOn[pod.Spec.NodeName]
	if behavior == (PodBehavior{}) && c.podBehavior != nil {
		return c.podBehavior(pod)
	}
	return behavior
}

// podPhase is the progress of a pod.
type podPhase uint8

const (
	podPending podPhase = iota
	podBound
	podRunning
	podReady
	podFinished
	podTerminating
	podStopped // terminating, and all containers have stopped
)

func phaseOf(pod *corev1.Pod) podPhase {
	switch {
	case pod.DeletionTimestamp != nil && kube.Finished(pod):
		return podStopped
	case pod.DeletionTimestamp != nil:
		return podTerminating
	case kube.Finished(pod):
		return podFinished
	case pod.Spec.NodeName == "":
		return podPending
	case pod.Generation > 1 && (hasNewImage(pod) || lacksImage(pod)):
		return podBound
	case kube.IsReady(pod):
		return podReady
	case pod.Status.Phase == corev1.PodRunning:
		return podRunning
	}
	return podBound
}

// podChange is a change that a simulated component makes to a pod. The function receives the stored pod. A
// nil function means that nothing changes.
type podChange struct {
	at    time.Time
	apply func(pod *corev1.Pod)
}

func (c *Cluster) editPod(at time.Time, change func(pod *corev1.Pod)) podChange {
	return podChange{at: at, apply: func(pod *corev1.Pod) { c.pods.edit(pod, change) }}
}

// schedulePod schedules the next change of a pod.
func (c *Cluster) schedulePod(pod *corev1.Pod) {
	t := task{kind: podTask, key: kube.KeyOf(pod)}
	if next := c.nextChange(pod); next.apply != nil {
		c.tasks[t] = next.at
	} else {
		delete(c.tasks, t)
	}
}

// schedulePodsOn calls schedulePod for all pods that a change of the node can affect.
func (c *Cluster) schedulePodsOn(node string) {
	for _, pod := range c.pods.objects {
		if target, ok := placement.TargetNode(pod); !ok || target == node {
			c.schedulePod(pod)
		}
	}
}

// nextChange returns the next change that a component makes to a pod.
func (c *Cluster) nextChange(pod *corev1.Pod) podChange {
	since, nodeName := c.phaseStart[pod.UID], pod.Spec.NodeName
	if nodeName == "" {
		return c.nextSchedulerChange(pod, since)
	}
	node := c.nodes.objects.get(types.NamespacedName{Name: nodeName})
	if node == nil {
		if deleted := c.deletedNodes[nodeName]; deleted.After(since) {
			since = deleted
		}
		return podChange{at: since.Add(lostNodeTime), apply: c.deleteLostPod}
	}
	if phaseOf(pod) < podFinished && !tolerates(pod, node, corev1.TaintEffectNoExecute) {
		return podChange{at: since, apply: func(pod *corev1.Pod) { c.pods.end(pod, metav1.DeleteOptions{}) }}
	}
	return c.nextKubeletChange(pod, since)
}

func (c *Cluster) nextKubeletChange(pod *corev1.Pod, since time.Time) podChange {
	health := c.nodeHealth[pod.Spec.NodeName]
	if health == Unreachable {
		return podChange{}
	}
	behavior := c.behaviorOf(pod)
	switch phaseOf(pod) {
	case podBound:
		return c.nextStart(pod, behavior, since)
	case podRunning:
		if behavior.Outcome != NeverReady && health == Healthy {
			at := since.Add(c.withJitter(pod, podRunning, readyTime))
			return c.editPod(at, c.setReady)
		}
	case podReady:
		return c.nextOutcome(behavior, since)
	case podTerminating:
		if !behavior.Hangs {
			grace := time.Duration(gracePeriod(pod, pod.DeletionGracePeriodSeconds)) * time.Second
			at := since.Add(min(grace, c.withJitter(pod, podTerminating, stopTime)))
			return c.editPod(at, func(pod *corev1.Pod) { c.finishPod(pod, corev1.PodSucceeded) })
		}
	case podStopped:
		return podChange{at: since, apply: func(pod *corev1.Pod) { c.pods.end(pod, *metav1.NewDeleteOptions(0)) }}
	case podPending, podFinished:
	}
	return podChange{}
}

func (c *Cluster) nextStart(pod *corev1.Pod, behavior PodBehavior, since time.Time) podChange {
	switch behavior.Outcome {
	case NeverStarts: // only pull pods and patched pods report the error
		if _, pulls := daemonset.PullFor(pod); lacksImage(pod) || !pulls && !hasNewImage(pod) {
			return podChange{}
		}
	case Rejected:
		return c.editPod(since, func(pod *corev1.Pod) {
			c.finishPod(pod, corev1.PodFailed)
			pod.Status.Reason = "OutOfcpu"
		})
	case Runs, NeverReady, Fails, Succeeds, Flaps:
	}
	return c.nextContainerStart(pod, behavior, since)
}

// nextOutcome returns the next change of a ready pod.
func (c *Cluster) nextOutcome(behavior PodBehavior, since time.Time) podChange {
	at := since.Add(max(0, behavior.After))
	switch behavior.Outcome {
	case Fails:
		return c.editPod(at, func(pod *corev1.Pod) { c.finishPod(pod, corev1.PodFailed) })
	case Succeeds:
		return c.editPod(at, func(pod *corev1.Pod) { c.finishPod(pod, corev1.PodSucceeded) })
	case Flaps, NeverReady:
		at = since.Add(max(time.Second, behavior.After)) // so that Run does not loop forever
		return c.editPod(at, func(pod *corev1.Pod) { c.setCondition(pod, corev1.PodReady, corev1.ConditionFalse) })
	case Runs, NeverStarts, Rejected:
	}
	return podChange{}
}

// deleteLostPod deletes a pod whose node does not exist any more, as the pod garbage collector does.
func (c *Cluster) deleteLostPod(pod *corev1.Pod) {
	if !kube.Finished(pod) {
		pod = c.pods.edit(pod, func(pod *corev1.Pod) { c.finishPod(pod, corev1.PodFailed) })
	}
	c.pods.end(pod, *metav1.NewDeleteOptions(0))
}

// withJitter extends a duration by up to 20 %.
func (c *Cluster) withJitter(pod *corev1.Pod, phase podPhase, d time.Duration) time.Duration {
	share := c.random("takes", string(pod.UID), strconv.Itoa(int(phase))).Float64()
	return d + time.Duration(float64(d)*0.2*share)
}

func (c *Cluster) finishPod(pod *corev1.Pod, phase corev1.PodPhase) {
	pod.Status.Phase = phase
	c.setCondition(pod, corev1.PodReady, corev1.ConditionFalse)
}

func (c *Cluster) setCondition(pod *corev1.Pod, name corev1.PodConditionType, status corev1.ConditionStatus) {
	condition := kube.PodCondition(pod, name)
	if condition == nil {
		pod.Status.Conditions = append(pod.Status.Conditions, corev1.PodCondition{Type: name})
		condition = kube.PodCondition(pod, name)
	}
	if condition.Status != status {
		*condition = corev1.PodCondition{Type: name, Status: status, LastTransitionTime: c.timestamp()}
	}
}
