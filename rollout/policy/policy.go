// Package policy contains ready-made rollout policies. [rollout.All] combines them, and a [Spec] describes them in YAML.
package policy

import (
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/rollout"
)

// The reasons of nodes that wait because of a policy.
const (
	NodeDown      rollout.Reason = "NodeDown"      // see SkipDown
	Paused        rollout.Reason = "Paused"        // see Pause
	OutsideWindow rollout.Reason = "OutsideWindow" // see During
	NoCanaryNodes rollout.Reason = "NoCanaryNodes" // see CanaryNodes
	TooManyFailed rollout.Reason = "TooManyFailed" // see MaxFailed
)

// Pause stops the update. Nodes that have already started finish their update.
func Pause() rollout.Policy { return always(rollout.Pace{Partition: rollout.AllNodes, Reason: Paused}) }

// Partition leaves the outdated pod on the given number of nodes.
func Partition(nodes int) rollout.Policy { return always(rollout.Pace{Partition: nodes}) }

// MaxUnavailable starts no update on a node with an available pod while the given number of nodes are unavailable. With
// surge, nodes with a surge pod count too. Kubernetes has no such limit with surge, so a bad update can reach all nodes.
func MaxUnavailable(nodes int) rollout.Policy { return always(rollout.Pace{Budget: nodes}) }

// always returns a policy with the same pace at any time.
func always(pace rollout.Pace) rollout.Policy {
	return rollout.Policy{Update: func(rollout.Progress, time.Time) rollout.Pace { return pace }}
}

// PerGroup is [MaxUnavailable] for each group of nodes with the same value of a label, such as a zone. Nodes without the
// label are one group, too.
func PerGroup(label string, nodes int) rollout.Policy {
	p := always(rollout.Pace{PerGroup: nodes})
	p.Node = func(node *corev1.Node, _ []rollout.Pod, _ time.Time) rollout.Terms {
		return rollout.Terms{Group: label + "=" + node.Labels[label]}
	}
	return p
}

// Canary updates the given number of nodes first. The other nodes wait until the update is complete on these.
func Canary(nodes int) rollout.Policy { return always(rollout.Pace{Canary: nodes}) }

// CanaryNodes updates the selected nodes first. The other nodes wait until the update is complete on these. If the selector
// matches no node, or [SkipDown] leaves out all of them, the update does not start.
func CanaryNodes(selector labels.Selector) rollout.Policy {
	return rollout.Policy{
		Node: func(node *corev1.Node, _ []rollout.Pod, _ time.Time) rollout.Terms {
			if selector.Matches(labels.Set(node.Labels)) {
				return rollout.Terms{Rank: -1_000_000} // below zero also after All has added the rank of a wave
			}
			return rollout.Terms{}
		},
		Update: func(p rollout.Progress, _ time.Time) rollout.Pace {
			if p.Canaries == 0 {
				return rollout.Pace{Partition: rollout.AllNodes, Reason: NoCanaryNodes}
			}
			return rollout.Pace{InOrder: true}
		},
	}
}

// Waves updates the nodes of the first selector first, then those of the second selector and so on, and all others last.
// Each wave waits until the update is complete on the nodes before it.
func Waves(selectors ...labels.Selector) rollout.Policy {
	p := always(rollout.Pace{InOrder: true})
	p.Node = func(node *corev1.Node, _ []rollout.Pod, _ time.Time) rollout.Terms {
		wave := slices.IndexFunc(selectors, func(s labels.Selector) bool { return s.Matches(labels.Set(node.Labels)) })
		if wave < 0 {
			wave = len(selectors)
		}
		return rollout.Terms{Rank: wave}
	}
	return p
}

// Bake delays the end of the update on each node until the updated pod has been ready for some time. Canaries and waves
// then take longer.
func Bake(d time.Duration) rollout.Policy {
	return rollout.Policy{Node: func(_ *corev1.Node, pods []rollout.Pod, now time.Time) rollout.Terms {
		pod := updatedPod(pods, rollout.Available)
		if pod == nil {
			return rollout.Terms{}
		}
		if until := readyChanged(pod).Add(d); until.After(now) {
			return rollout.Terms{Pending: true, Until: until}
		}
		return rollout.Terms{}
	}}
}

// Approval makes the nodes after the canary or the first wave wait until a user approves the current revision. One approval
// covers all waves. The approved revisions are values of the label controller-revision-hash.
func Approval(approved ...string) rollout.Policy {
	return rollout.Policy{Node: func(_ *corev1.Node, pods []rollout.Pod, _ time.Time) rollout.Terms {
		pod := updatedPod(pods, rollout.Available)
		if pod == nil {
			return rollout.Terms{}
		}
		hashes := []string{pod.Labels[appsv1.ControllerRevisionHashLabelKey]}
		if attempt := pods[0].Attempt; attempt != nil {
			hashes = append(hashes, attempt.Hashes...)
		}
		return rollout.Terms{Pending: !slices.ContainsFunc(hashes, func(hash string) bool { return slices.Contains(approved, hash) })}
	}}
}

// SkipDown leaves out nodes that were down before the update reached them, and does not count them as unavailable. A node
// that goes down later does count, so that an update that breaks nodes stops.
func SkipDown() rollout.Policy {
	return rollout.Policy{Node: func(node *corev1.Node, pods []rollout.Pod, _ time.Time) rollout.Terms {
		i := slices.IndexFunc(node.Status.Conditions, func(c corev1.NodeCondition) bool {
			return c.Type == corev1.NodeReady && c.Status != corev1.ConditionTrue
		})
		if i < 0 {
			return rollout.Terms{}
		}
		down := node.Status.Conditions[i].LastTransitionTime.Time
		isOutdated := func(p rollout.Pod) bool { return !p.Updated }
		wasReached := func(p rollout.Pod) bool {
			return p.Updated && !p.Object.CreationTimestamp.After(down) || p.Terminating && !deletedAt(p.Object).After(down)
		}
		// If there is no outdated pod, its deletion can have taken the node down: the pod can be a network plugin.
		if slices.ContainsFunc(pods, wasReached) || !slices.ContainsFunc(pods, isOutdated) && !placement.IsShuttingDown(node) {
			return rollout.Terms{}
		}
		return rollout.Terms{Wait: NodeDown, Exempt: true}
	}}
}

// deletedAt returns when a client deleted a terminating pod. The deletion timestamp is the end of the grace period.
func deletedAt(pod *corev1.Pod) time.Time {
	at := pod.DeletionTimestamp.Time
	if grace := pod.DeletionGracePeriodSeconds; grace != nil {
		at = at.Add(-time.Duration(*grace) * time.Second)
	}
	return at
}

// MaxFailed stops the update while the given number of updated pods fail. A pod fails if its containers cannot start or
// crash repeatedly, or if it is not ready for longer than the deadline. If rollback is true, the DaemonSet then returns to
// the previous revision.
func MaxFailed(pods int, deadline time.Duration, rollback bool) rollout.Policy { //nolint:revive // as in Spec
	return rollout.Policy{
		Node: func(_ *corev1.Node, pods []rollout.Pod, now time.Time) rollout.Terms {
			pod := updatedPod(pods, rollout.NotReady)
			if pod == nil {
				return rollout.Terms{}
			}
			if until := readyChanged(pod).Add(deadline); until.After(now) && !isFailing(pod) {
				return rollout.Terms{Until: until}
			}
			return rollout.Terms{Failed: true}
		},
		Update: func(p rollout.Progress, _ time.Time) rollout.Pace {
			var pace rollout.Pace
			if p.Failed >= pods {
				pace.Partition, pace.Reason = rollout.AllNodes, TooManyFailed
				if rollback {
					pace.Rollback = TooManyFailed
				}
			}
			return pace
		},
	}
}

// updatedPod returns the updated pod of a node if it has the given health. If there are several, it returns nil.
func updatedPod(pods []rollout.Pod, health rollout.Health) *corev1.Pod {
	isUpdated := func(p rollout.Pod) bool { return p.Updated && !p.Terminating }
	i := slices.IndexFunc(pods, isUpdated)
	if i < 0 || pods[i].Health != health || slices.ContainsFunc(pods[i+1:], isUpdated) {
		return nil
	}
	return pods[i].Object
}

// readyChanged returns when the pod became ready or not ready. Without a Ready condition, it is the creation time.
func readyChanged(pod *corev1.Pod) time.Time {
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.PodReady {
			return c.LastTransitionTime.Time
		}
	}
	return pod.CreationTimestamp.Time
}

// isFailing reports whether the pod has failed, or one of its containers cannot start or crashes repeatedly.
func isFailing(pod *corev1.Pod) bool {
	containers := slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses)
	return pod.Status.Phase == corev1.PodFailed || slices.ContainsFunc(containers, func(c corev1.ContainerStatus) bool {
		w := c.State.Waiting // between two crashes a container runs, so the restarts count too
		return c.RestartCount > 1 || w != nil && w.Reason != "" && w.Reason != "ContainerCreating" && w.Reason != "PodInitializing"
	})
}
