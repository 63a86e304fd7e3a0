package daemonset_test

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/backoff"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
)

// referenceCluster is a second, simple implementation of the planning rules. The tests compare its
// results with the plans of package daemonset. The two implementations share no code.
//
// Only the hashes of the current template come from the plan, because TestUpstreamConformance checks
// the history.
type referenceCluster struct {
	ds      *appsv1.DaemonSet
	hashes  []string // of the revisions with the current template
	now     time.Time
	backoff backoff.Entries
	nodes   map[string]*referenceNode

	adopted, released []string // names of pods, sorted

	// Creates are names of nodes, and deletes are names of pods. A budget or the number of available
	// pods limits only the second pair, which is in order of node name.
	creates, deletes               map[string]bool
	limitedCreates, limitedDeletes []string

	failed, succeeded int // deleted pods that failed or succeeded
	backoffEnds       []time.Time
}

// referenceNode is a node that exists or that a pod names.
type referenceNode struct {
	exists                    bool
	shouldRun, shouldContinue bool
	pods                      []*corev1.Pod // if only one can stay, it is the first one
	waits                     bool          // a backoff prevents the creation of a pod
	shuttingDown              bool          // only finished pods are deleted, and none is created
}

// newReferenceCluster plans one sync.
func newReferenceCluster(c gen.Case, plan daemonset.Plan) *referenceCluster {
	objects := c.Snapshot.Objects
	r := &referenceCluster{
		ds: objects.DaemonSet, hashes: append([]string{plan.Revision.Hash}, plan.EqualHashes...), now: c.Snapshot.Now, backoff: c.Snapshot.Backoff,
		nodes:   map[string]*referenceNode{},
		creates: map[string]bool{}, deletes: map[string]bool{},
	}
	for _, node := range objects.Nodes {
		shouldRun, shouldContinue := referencePlacement(&r.ds.Spec.Template.Spec, node, c.Options.Placement.ComparisonTolerations)
		r.nodes[node.Name] = &referenceNode{
			exists: true, shouldRun: shouldRun, shouldContinue: shouldContinue, shuttingDown: referenceShutdown(node),
		}
	}
	for _, pod := range objects.Pods {
		if r.claim(pod) {
			r.addPod(pod)
		}
	}
	slices.Sort(r.adopted)
	slices.Sort(r.released)
	for _, node := range r.nodes {
		slices.SortFunc(node.pods, func(a, b *corev1.Pod) int {
			boundFirst := strings.Compare(b.Spec.NodeName, a.Spec.NodeName) // a pod that is not bound has no node name
			return cmp.Or(boundFirst, a.CreationTimestamp.Compare(b.CreationTimestamp.Time), strings.Compare(a.Name, b.Name))
		})
	}
	r.plan()
	return r
}

// claim reports whether the DaemonSet owns the pod. It records the pods to adopt and to release.
func (r *referenceCluster) claim(pod *corev1.Pod) bool {
	if pod.Namespace != r.ds.Namespace {
		return false
	}
	selected := referenceSelects(r.ds.Spec.Selector, pod.Labels)
	for _, owner := range pod.OwnerReferences {
		if owner.Controller == nil || !*owner.Controller {
			continue
		}
		if owner.UID != r.ds.UID || owner.Name != r.ds.Name || owner.Kind != "DaemonSet" {
			return false
		}
		if !selected {
			r.released = append(r.released, pod.Name)
		}
		return selected
	}
	if !selected || pod.DeletionTimestamp != nil {
		return false
	}
	r.adopted = append(r.adopted, pod.Name)
	return true
}

// addPod adds a pod to its node. Terminating pods that have finished no longer occupy the node.
func (r *referenceCluster) addPod(pod *corev1.Pod) {
	name := nodeNameOf(pod)
	if name == "" || finished(pod) && pod.DeletionTimestamp != nil {
		return
	}
	if r.nodes[name] == nil {
		r.nodes[name] = &referenceNode{}
	}
	r.nodes[name].pods = append(r.nodes[name].pods, pod)
}

// nodeNameOf returns the node to which a pod is bound or pinned; empty if there is none.
func nodeNameOf(pod *corev1.Pod) string {
	if pod.Spec.NodeName != "" || pod.Spec.Affinity == nil {
		return pod.Spec.NodeName
	}
	for _, term := range pod.Spec.Affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution.NodeSelectorTerms {
		for _, field := range term.MatchFields {
			if field.Operator == corev1.NodeSelectorOpIn && len(field.Values) == 1 {
				return field.Values[0]
			}
		}
	}
	return ""
}

func finished(pod *corev1.Pod) bool {
	return pod.Status.Phase == corev1.PodFailed || pod.Status.Phase == corev1.PodSucceeded
}

func (r *referenceCluster) desired() int {
	count := 0
	for _, node := range r.nodes {
		if node.shouldRun {
			count++
		}
	}
	return count
}

func (r *referenceCluster) hasCurrentHash(pod *corev1.Pod) bool {
	return slices.Contains(r.hashes, pod.Labels["controller-revision-hash"])
}

// isUpdated reports whether a pod has the current hash or the legacy generation of the template.
func (r *referenceCluster) isUpdated(pod *corev1.Pod) bool {
	if r.hasCurrentHash(pod) {
		return true
	}
	generation, err := strconv.Atoi(r.ds.Annotations["deprecated.daemonset.template.generation"])
	return err == nil && pod.Labels["pod-template-generation"] == strconv.Itoa(generation)
}

// readiness reports whether a pod is ready, and since when.
func readiness(pod *corev1.Pod) (since time.Time, ready bool) {
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue {
			return c.LastTransitionTime.Time, true
		}
	}
	return time.Time{}, false
}

func (r *referenceCluster) isAvailable(pod *corev1.Pod) bool {
	since, ready := readiness(pod)
	if !ready || r.ds.Spec.MinReadySeconds == 0 {
		return ready
	}
	return !since.IsZero() && !since.Add(time.Duration(r.ds.Spec.MinReadySeconds)*time.Second).After(r.now)
}

// plan runs the manage step. If that step changes nothing, plan also runs the rolling update.
func (r *referenceCluster) plan() {
	for _, name := range slices.Sorted(maps.Keys(r.nodes)) {
		r.manage(name, r.nodes[name])
	}
	managed := len(r.creates) > 0 || len(r.deletes) > 0
	if r.ds.Spec.UpdateStrategy.Type == appsv1.OnDeleteDaemonSetStrategyType {
		return
	}
	maxUnavailable, maxSurge := r.budget(r.desired())
	for name, node := range r.nodes {
		updated, outdated := r.podsByRevision(node)
		if maxSurge > 0 && node.shouldRun && len(updated) == 0 && len(outdated) == 1 && !node.waits {
			node.waits = !r.canCreate(name)
		}
	}
	if managed {
		return
	}
	if maxSurge > 0 {
		r.updateWithSurge(maxSurge)
	} else {
		r.update(maxUnavailable)
	}
}

// manage creates the missing pod of a node, and deletes failed and excess pods.
func (r *referenceCluster) manage(name string, node *referenceNode) {
	switch {
	case !node.exists:
		for _, pod := range node.pods {
			if pod.Spec.NodeName == "" {
				r.deletes[pod.Name] = true
			}
		}
		return
	case !node.shouldContinue:
		for _, pod := range node.pods {
			if pod.DeletionTimestamp == nil {
				r.deletes[pod.Name] = true
			}
		}
		return
	case node.shuttingDown:
		r.deleteFinished(name, node)
		return
	case node.shouldRun && len(node.pods) == 0:
		if r.canCreate(name) {
			r.creates[name] = true
		}
		return
	}
	deletes := len(r.deletes)
	live := r.deleteFinished(name, node)
	_, maxSurge := r.budget(1)
	switch {
	case maxSurge == 0 && len(live) > 1:
		for _, pod := range live[1:] {
			r.deletes[pod.Name] = true
		}
	case maxSurge > 0 && len(live) == 0 && node.shouldRun:
		if (!node.waits || len(r.deletes) > deletes) && r.canCreate(name) {
			r.creates[name] = true
		}
	case maxSurge > 0 && len(live) > 1:
		r.keepTwo(live)
	}
}

// deleteFinished deletes succeeded and failed pods, and returns the live ones.
func (r *referenceCluster) deleteFinished(name string, node *referenceNode) (live []*corev1.Pod) {
	var failed []*corev1.Pod
	for _, pod := range node.pods {
		switch {
		case pod.DeletionTimestamp != nil:
		case pod.Status.Phase == corev1.PodFailed:
			failed = append(failed, pod)
		case pod.Status.Phase == corev1.PodSucceeded:
			r.succeeded++
			r.deletes[pod.Name] = true
		default:
			live = append(live, pod)
		}
	}
	slices.SortFunc(failed, func(a, b *corev1.Pod) int { return strings.Compare(a.Name, b.Name) })
	for i, pod := range failed {
		delay, end := r.backoffOf(name, false)
		switch {
		case end.After(r.now):
			node.waits = true
			r.backoffEnds = append(r.backoffEnds, end)
		case i == 0:
			r.failed++
			r.deletes[pod.Name] = true
		default: // the delete of the first pod starts a new backoff
			node.waits = true
			r.backoffEnds = append(r.backoffEnds, r.now.Add(min(max(2*delay, time.Second), 15*time.Minute)))
		}
	}
	return live
}

// canCreate reports whether no backoff for creations is running on the node.
func (r *referenceCluster) canCreate(node string) bool {
	_, end := r.backoffOf(node, true)
	if end.After(r.now) {
		r.backoffEnds = append(r.backoffEnds, end)
		return false
	}
	return true
}

// backoffOf returns the backoff of a node for creations, or for failed pods, and its end; zero if there is none.
func (r *referenceCluster) backoffOf(node string, create bool) (delay time.Duration, end time.Time) {
	for _, entry := range r.backoff {
		owned := entry.Key.Owner == r.ds.UID && entry.Key.Generation == r.ds.Status.ObservedGeneration
		if owned && entry.Key.Node == node && entry.Key.Create == create && r.now.Sub(entry.Since) <= 30*time.Minute {
			return entry.Delay, entry.Since.Add(entry.Delay)
		}
	}
	return 0, time.Time{}
}

// keepTwo keeps the first pod with the current hash and the first other pod. It also deletes that
// other pod if the pod is not ready or no longer needed.
func (r *referenceCluster) keepTwo(live []*corev1.Pod) {
	var current, other []*corev1.Pod
	for _, pod := range live {
		if r.hasCurrentHash(pod) {
			current = append(current, pod)
		} else {
			other = append(other, pod)
		}
	}
	for _, pods := range [][]*corev1.Pod{current, other} {
		for i, pod := range pods {
			if i > 0 {
				r.deletes[pod.Name] = true
			}
		}
	}
	if len(current) == 0 || len(other) == 0 {
		return
	}
	if _, ready := readiness(other[0]); !ready || r.isAvailable(current[0]) {
		r.deletes[other[0].Name] = true
	}
}

// status returns the status that the DaemonSet should have.
func (r *referenceCluster) status() appsv1.DaemonSetStatus {
	s := *r.ds.Status.DeepCopy()
	s.DesiredNumberScheduled = int32(r.desired())
	s.CurrentNumberScheduled, s.NumberMisscheduled, s.NumberReady = 0, 0, 0
	s.NumberAvailable, s.UpdatedNumberScheduled = 0, 0
	for _, node := range r.nodes {
		if !node.exists || len(node.pods) == 0 {
			continue
		}
		first := node.pods[0]
		if !node.shouldRun {
			s.NumberMisscheduled++
			continue
		}
		s.CurrentNumberScheduled++
		if _, ready := readiness(first); ready {
			s.NumberReady++
		}
		if r.isAvailable(first) {
			s.NumberAvailable++
		}
		if r.isUpdated(first) {
			s.UpdatedNumberScheduled++
		}
	}
	s.NumberUnavailable = s.DesiredNumberScheduled - s.NumberAvailable
	return s
}
