package daemonset_test

import (
	"fmt"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/backoff"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/expectations"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
)

// simpleCluster applies plans to a snapshot. Every write succeeds immediately, created pods become
// ready, and deleted pods disappear.
type simpleCluster struct {
	daemonset.Snapshot
	options daemonset.Options
	created int // makes names and UIDs unique
}

func converges() property {
	return property{
		name:       "converges",
		why:        "repeated syncs must end with one updated pod on every eligible node",
		situations: []string{"rolling update", "surge", "OnDelete", "waiting"},
		check: func(s *sample, seen counter) error {
			if s.skipped() {
				return nil
			}
			c := &simpleCluster{Snapshot: copySnapshot(s.Snapshot), options: s.Options}
			c.Pending = expectations.Pending{}
			endShutdowns(c.Objects.Nodes)
			// With a burst of 1 every change needs a sync, and another one to wait for the pod.
			limit := 12 + 4*(len(c.Objects.Nodes)+len(c.Objects.Pods))
			for i := range limit {
				plan, err := daemonset.Compute(c.Snapshot, c.options)
				if err != nil {
					return err
				}
				if i > 0 && plan.Empty() && plan.NextChange.IsZero() {
					return c.checkEnd(plan, seen)
				}
				seen.addIf(plan.Empty() && !plan.NextChange.IsZero(), "waiting")
				c.apply(plan, seen)
			}
			return fmt.Errorf("not complete after %d syncs", limit)
		},
	}
}

// checkEnd checks the pods of every node and the status after the last plan.
func (c *simpleCluster) checkEnd(plan daemonset.Plan, seen counter) error {
	onDelete := c.Objects.DaemonSet.Spec.UpdateStrategy.Type == appsv1.OnDeleteDaemonSetStrategyType
	seen.addIf(onDelete, "OnDelete")
	r := newReferenceCluster(gen.Case{Snapshot: c.Snapshot, Options: c.options}, plan)
	// Without eligible nodes, a percentage gives a budget of zero. Outdated pods on other nodes then
	// stay, as in Kubernetes v1.37.2.
	updates := !onDelete && r.desired() > 0
	for name, node := range r.nodes {
		switch {
		case !node.exists:
			return fmt.Errorf("%s does not exist and still has pods", name)
		case node.shouldRun && len(node.pods) != 1:
			return fmt.Errorf("%s has %d pods, want 1", name, len(node.pods))
		case !node.shouldContinue && len(node.pods) > 0:
			return fmt.Errorf("%s has %d pods, want none", name, len(node.pods))
		case len(node.pods) > 1:
			return fmt.Errorf("%s has %d pods, want at most 1", name, len(node.pods))
		case len(node.pods) == 1 && updates && !r.isUpdated(node.pods[0]):
			return fmt.Errorf("%s still has the outdated pod %s", name, node.pods[0].Name)
		}
	}
	status := c.Objects.DaemonSet.Status
	if status.NumberAvailable != status.DesiredNumberScheduled || status.ObservedGeneration < c.Objects.DaemonSet.Generation {
		return fmt.Errorf("the last status is %+v", status)
	}
	return nil
}

// apply writes everything that the plan contains, and sets the time of the next sync.
func (c *simpleCluster) apply(plan daemonset.Plan, seen counter) {
	for _, claim := range plan.Claims {
		c.applyClaim(claim)
	}
	for _, change := range plan.Revisions {
		c.applyRevision(change)
	}
	for _, r := range plan.Relabels {
		for _, pod := range c.Objects.Pods {
			if pod.UID == r.Pod.UID {
				pod.Labels[appsv1.ControllerRevisionHashLabelKey] = r.Hash
			}
		}
	}
	for _, key := range plan.Failures {
		entry, _ := c.Backoff.Sorted().Get(key)
		c.Backoff = slices.DeleteFunc(c.Backoff, func(e backoff.Entry) bool { return e.Key == key })
		c.Backoff = append(c.Backoff, c.options.Backoff.Next(entry, c.Now))
	}
	c.applyDeletes(plan, seen)
	c.applyCreates(plan, seen)
	for _, pod := range c.Objects.Pods {
		c.startPod(pod)
	}
	if plan.Status != nil {
		c.Objects.DaemonSet.Status = *plan.Status.DeepCopy()
	}
	if plan.Empty() && !plan.NextChange.IsZero() {
		c.Now = plan.NextChange
	} else {
		c.Now = c.Now.Add(time.Second)
	}
}

// applyDeletes removes deleted and terminating pods. It also removes pods of missing nodes, as pod
// garbage collection does.
func (c *simpleCluster) applyDeletes(plan daemonset.Plan, seen counter) {
	for _, d := range plan.Deletes {
		seen.addIf(d.Reason == daemonset.Outdated, "rolling update")
		c.Objects.Pods = slices.DeleteFunc(c.Objects.Pods, func(p *corev1.Pod) bool { return p.UID == d.Pod.UID })
	}
	nodes := map[string]bool{}
	for _, node := range c.Objects.Nodes {
		nodes[node.Name] = true
	}
	c.Objects.Pods = slices.DeleteFunc(c.Objects.Pods, func(p *corev1.Pod) bool {
		return p.DeletionTimestamp != nil || p.Spec.NodeName != "" && !nodes[p.Spec.NodeName]
	})
}

func (c *simpleCluster) applyCreates(plan daemonset.Plan, seen counter) {
	for _, create := range plan.Creates {
		seen.addIf(create.Reason == daemonset.SurgeStarted, "surge")
		pod := plan.Pod(create)
		c.created++
		pod.Name = fmt.Sprintf("%smade-%d", pod.GenerateName, c.created)
		pod.UID = types.UID("uid-" + pod.Name)
		pod.CreationTimestamp = metav1.NewTime(c.Now.Truncate(time.Second))
		c.Objects.Pods = append(c.Objects.Pods, pod)
	}
}

// startPod binds a pod and makes it ready, unless the pod has finished.
func (c *simpleCluster) startPod(pod *corev1.Pod) {
	if finished(pod) {
		return
	}
	pod.Spec.NodeName = nodeNameOf(pod)
	if since, ready := readiness(pod); ready && !since.IsZero() {
		return
	}
	pod.Status.Phase = corev1.PodRunning
	pod.Status.Conditions = []corev1.PodCondition{{
		Type: corev1.PodReady, Status: corev1.ConditionTrue,
		LastTransitionTime: metav1.NewTime(c.Now.Truncate(time.Second)),
	}}
}

// applyClaim adopts or releases a pod or a revision.
func (c *simpleCluster) applyClaim(claim daemonset.Claim) {
	for _, pod := range c.Objects.Pods {
		if pod.UID == claim.Ref.UID {
			c.setOwner(&pod.ObjectMeta, claim.Adopt)
		}
	}
	for _, revision := range c.Objects.Revisions {
		if revision.UID == claim.Ref.UID {
			c.setOwner(&revision.ObjectMeta, claim.Adopt)
		}
	}
}

func (c *simpleCluster) setOwner(meta *metav1.ObjectMeta, adopt bool) {
	owner := *metav1.NewControllerRef(c.Objects.DaemonSet, appsv1.SchemeGroupVersion.WithKind("DaemonSet"))
	meta.OwnerReferences = slices.DeleteFunc(meta.OwnerReferences, func(o metav1.OwnerReference) bool { return o.UID == owner.UID })
	if adopt {
		meta.OwnerReferences = append(meta.OwnerReferences, owner)
	}
}

func (c *simpleCluster) applyRevision(change daemonset.RevisionChange) {
	if change.Op != daemonset.CreateRevision {
		c.Objects.Revisions = slices.DeleteFunc(c.Objects.Revisions, func(r *appsv1.ControllerRevision) bool {
			return r.Name == change.Revision.Name && r.Namespace == change.Revision.Namespace
		})
	}
	if change.Op != daemonset.DeleteRevision {
		c.created++
		revision := change.Revision.DeepCopy()
		if revision.UID == "" {
			revision.UID = types.UID(fmt.Sprintf("uid-revision-made-%d", c.created))
		}
		c.Objects.Revisions = append(c.Objects.Revisions, revision)
	}
}
