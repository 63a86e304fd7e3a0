package conformance

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/rollout"
)

func (c Case) compute(objects daemonset.Objects) (daemonset.Plan, error) {
	s := daemonset.Snapshot{Objects: objects, Now: c.Now, Backoff: c.Backoff}
	return daemonset.Compute(s, daemonset.Options{Burst: c.Burst})
}

// Compare describes the differences between the plan and the stock sync. An empty diff means that they are equal.
// otherChoice contains the names that the plan chose or left out differently than all runs of the stock sync.
func (c Case) Compare() (diff, otherChoice string) {
	plan, err := c.compute(c.Snapshot)
	if err == nil && c.preferRevision(plan) {
		plan, err = c.compute(c.Snapshot)
	}
	if err != nil {
		return fmt.Sprintf("no plan: %v", err), ""
	}
	want := c.Want
	if want.Error != "" && plan.Reason != daemonset.RevisionCollision {
		if want, err = c.withoutMissingNodes(plan); err != nil {
			return err.Error(), ""
		}
	}
	var diffs []string
	compare := func(field string, want, got any) {
		if d := cmp.Diff(want, got, cmpopts.EquateEmpty()); d != "" {
			diffs = append(diffs, field+":\n"+d)
		}
	}
	alternatives := c.alternatives(plan)
	wrongCreates, otherCreates := want.CreateOnNodes.compare(createdNodes(plan), alternatives)
	wrongDeletes, otherDeletes := want.DeletePods.compare(deletedPods(plan), alternatives)
	compare("createOnNodes", "", wrongCreates)
	compare("deletePods", "", wrongDeletes)
	compare("status", want.Status, plan.Status)
	compare("events", want.Events, eventReasons(plan))
	var created []Revision
	if want.RevisionCreated != nil {
		created = append(created, *want.RevisionCreated)
	}
	compare("revisionCreated", created, revisions(plan, daemonset.CreateRevision))
	compare("revisionUpdated", lastByName(want.RevisionUpdated), lastByName(revisions(plan, daemonset.UpdateRevision)))
	compare("revisionDeleted", c.uniqueNames(want.RevisionDeleted), c.uniqueNames(deletedRevisions(plan)))
	compare("podPatched", distinct(want.PodPatched), distinct(patchedPods(plan)))
	compare("revisionPatched", distinct(want.RevisionPatched), distinct(claimed(plan, daemonset.RevisionKind)))
	compare("requeueAfter", "", c.planAgainTooLate(plan))
	if want.CreatedTemplate != nil {
		compare("createdTemplate", *want.CreatedTemplate, createdTemplate(plan, want.CreatedNode))
	}
	return strings.Join(diffs, "\n"), otherCreates + otherDeletes
}

// preferRevision changes the case if the plan keeps another duplicate revision than Kubernetes. Kubernetes can keep any
// revision with the highest number. After the change, the plan prefers the same revision because of its age.
func (c *Case) preferRevision(plan daemonset.Plan) bool {
	if !slices.Contains(c.Want.RevisionDeleted, plan.Revision.Name) {
		return false
	}
	i := slices.IndexFunc(c.Snapshot.Revisions, func(r *appsv1.ControllerRevision) bool { return r.Name == plan.Revision.Name })
	kept := c.Snapshot.Revisions[i].DeepCopy()
	for _, change := range plan.Revisions {
		if change.Reasons[0] == daemonset.DuplicateRevision && !slices.Contains(c.Want.RevisionDeleted, change.Revision.Name) {
			if kept.Revision != change.Revision.Revision {
				return false
			}
			kept.CreationTimestamp.Time = change.Revision.CreationTimestamp.Add(time.Second)
			c.Snapshot.Revisions = slices.Clone(c.Snapshot.Revisions)
			c.Snapshot.Revisions[i] = kept
			return true
		}
	}
	return false
}

// withoutMissingNodes returns the answer for a sync that failed because of a missing node. Kubernetes then stops the
// rolling update. The creates and deletes of the answer come from a plan for fewer pods. If a missing node has only one pod,
// the plan excludes this pod. Kubernetes counts a missing node with several pods.
func (c Case) withoutMissingNodes(full daemonset.Plan) (Answer, error) {
	want := c.Want
	onMissing, pods := map[string]bool{}, map[string]int{} // pods of the DaemonSet, and their number by node
	for _, w := range full.Warnings {
		onMissing[w.Ref.Name] = w.Reason == daemonset.PodOnMissingNode
	}
	for _, pod := range c.Snapshot.Pods {
		if onMissing[pod.Name] && pod.DeletionTimestamp == nil {
			pods[pod.Spec.NodeName]++
		}
	}
	reduced := c.Snapshot
	reduced.Pods = slices.DeleteFunc(slices.Clone(c.Snapshot.Pods), func(pod *corev1.Pod) bool {
		return onMissing[pod.Name] && pods[pod.Spec.NodeName] <= 1
	})
	if len(reduced.Pods) == len(c.Snapshot.Pods) {
		return want, fmt.Errorf("the stock sync failed for another reason than a missing node: %s", want.Error)
	}
	plan, err := c.compute(reduced)
	exactly := func(names []string) Choice {
		return Choice{Count: len(names), Always: names, Ever: names}
	}
	want.CreateOnNodes, want.DeletePods = exactly(createdNodes(plan)), exactly(deletedPods(plan))
	// A failed sync deletes no old revisions, so there is nothing to compare.
	want.RevisionDeleted = deletedRevisions(full)
	return want, err
}

// compare returns what is wrong with the names that a plan chose. It accepts a name that no run chose, and the absence of
// a name that all runs chose, if the name is an alternative. It returns these names as other.
func (w Choice) compare(got []string, alternatives map[string]bool) (wrong, other string) {
	if len(got) != w.Count {
		return fmt.Sprintf("want %d of %v, got %v", w.Count, w.Ever, got), ""
	}
	missing := slices.DeleteFunc(slices.Clone(w.Always), func(name string) bool { return slices.Contains(got, name) })
	added := slices.DeleteFunc(slices.Clone(got), func(name string) bool { return slices.Contains(w.Ever, name) })
	for _, name := range append(missing, added...) {
		if !alternatives[name] {
			return fmt.Sprintf("want %v and some of %v, got %v", w.Always, w.Ever, got), ""
		}
	}
	if len(missing)+len(added) > 0 {
		other = fmt.Sprintf(" %v instead of %v", added, missing)
	}
	return "", other
}

// uniqueNames replaces the name of a revision with its number if several revisions have this number. Kubernetes can
// delete any of them.
func (c Case) uniqueNames(deleted []string) []string {
	count, numbers := map[int64]int{}, map[string]int64{}
	for _, r := range c.Snapshot.Revisions {
		count[r.Revision]++
		numbers[r.Name] = r.Revision
	}
	unique := slices.Clone(deleted)
	for i, name := range unique {
		if number := numbers[name]; count[number] > 1 {
			unique[i] = fmt.Sprint(number)
		}
	}
	slices.Sort(unique)
	return unique
}

// alternatives returns the names of nodes and pods that Kubernetes can choose instead of others. The reasons are an
// update budget, a burst, and several failed pods on a node.
func (c Case) alternatives(plan daemonset.Plan) map[string]bool {
	result := map[string]bool{}
	deferred := plan.Deferred != (daemonset.Deferred{})
	for _, n := range plan.Nodes {
		if deferred || isChoice(n.Reason) {
			result[n.Name] = true
			for _, p := range n.Pods {
				result[p.Ref.Name] = true
			}
		}
		addFailed(n, result)
	}
	for _, d := range plan.Deletes {
		if isChoice(d.Reason) {
			result[d.Pod.Name] = true
		}
	}
	for _, pod := range c.Snapshot.Pods {
		if deferred && pod.Spec.NodeName == "" { // can be pinned to a missing node, for which the plan has no report
			result[pod.Name] = true
		}
	}
	if len(result) > 0 {
		addOnMissingNodes(plan, result)
	}
	return result
}

// addOnMissingNodes adds the pods on missing nodes, because Kubernetes counts them.
func addOnMissingNodes(plan daemonset.Plan, names map[string]bool) {
	for _, w := range plan.Warnings {
		if w.Reason == daemonset.PodOnMissingNode {
			names[w.Ref.Name] = true
		}
	}
}

// addFailed adds failed pods that Kubernetes can delete instead of another pod. This is possible if the node has several
// failed pods, or if Kubernetes counts the pod as available because its condition Ready is true.
func addFailed(n daemonset.NodeReport, names map[string]bool) {
	failed := slices.DeleteFunc(slices.Clone(n.Pods), func(p daemonset.PodReport) bool {
		return p.State != daemonset.Failed
	})
	for _, p := range failed {
		if len(failed) > 1 || !p.Updated && p.Health == rollout.Available {
			names[p.Ref.Name] = true
		}
	}
}

// isChoice reports whether a plan gives this reason to some of several equal nodes or pods.
func isChoice(reason daemonset.Reason) bool {
	switch reason {
	case daemonset.Outdated, daemonset.SurgeStarted, daemonset.LeftIneligibleNode,
		daemonset.BudgetExhausted, daemonset.AvailabilityShort, daemonset.BurstExceeded:
		return true
	}
	return false
}

func eventReasons(plan daemonset.Plan) []string {
	var reasons []string
	for _, e := range plan.Events {
		reasons = append(reasons, e.Type+" "+e.Reason)
	}
	slices.Sort(reasons)
	return reasons
}

// planAgainTooLate compares Plan.NextChange with the time of the next stock sync. The plan may be earlier, because
// Kubernetes waits longer than necessary. It returns the problem, or an empty string.
func (c Case) planAgainTooLate(plan daemonset.Plan) string {
	for _, text := range c.Want.RequeueAfter {
		delay, err := time.ParseDuration(text)
		if err != nil {
			return err.Error()
		}
		if plan.NextChange.IsZero() || plan.NextChange.After(c.Now.Add(delay)) {
			return fmt.Sprintf("Kubernetes syncs again after %s, but the next change is %v", delay, plan.NextChange)
		}
	}
	return ""
}
